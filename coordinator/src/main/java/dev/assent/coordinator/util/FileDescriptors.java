package dev.assent.coordinator.util;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** The file descriptors of this process. A node's ports use at most half, so that its Raft log can always open files. */
public final class FileDescriptors {
    private FileDescriptors() {}

    /** Returns the maximum number of open files, or {@link Long#MAX_VALUE} if it is unknown. */
    public static long limit() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }
}
