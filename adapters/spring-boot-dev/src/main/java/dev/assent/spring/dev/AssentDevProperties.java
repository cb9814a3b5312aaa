package dev.assent.spring.dev;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The settings of the embedded coordinator. Applications with the same port share one coordinator.
 *
 * @param port Loopback port of the embedded coordinator.
 * @param raftPort Loopback port of the embedded coordinator's Raft server. By default, 100 above the coordinator's port.
 * @param directory Directory that keeps the coordinator's log between runs. It must be the same in all applications that
 *     share the port. By default, .assent/dev/PORT in the user's home directory.
 */
@ConfigurationProperties("assent.dev")
public record AssentDevProperties(
        @DefaultValue("7100") int port,
        @Nullable Integer raftPort,
        @Nullable Path directory) {}
