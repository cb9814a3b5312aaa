package dev.assent.coordinator.config;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Checks settings against this machine, and collects the problems so that they can be reported together. */
public final class HostCheck {
    private final Map<String, String> problems = new LinkedHashMap<>();

    HostCheck() {}

    /** Returns the problems with the node's ports and data directory, by the path of the setting. */
    public static Map<String, String> of(NodeSettings node) {
        HostCheck check = new HostCheck();
        check.port(ConfigKeys.CLIENT_PORT, node.listenHost(), node.clientPort());
        check.port(ConfigKeys.RAFT_PORT, node.listenHost(), node.raftPort());
        node.httpPort().ifPresent(port -> check.port(ConfigKeys.HTTP_PORT, node.listenHost(), port));
        check.directory(node.dataDirectory());
        return check.problems();
    }

    Map<String, String> problems() {
        return problems;
    }

    void port(ConfigKey<Integer> key, String host, int port) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(host, port));
        } catch (IOException e) {
            problems.put(key.path(), "cannot listen on " + Member.address(host, port) + ": " + e.getMessage());
        }
    }

    void directory(Path directory) {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
            problems.put(
                    ConfigKeys.DATA_DIRECTORY.path(),
                    "cannot use " + directory + ": " + existing + " is not a writable directory");
        }
    }
}
