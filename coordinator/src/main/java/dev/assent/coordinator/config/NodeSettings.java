package dev.assent.coordinator.config;

import dev.assent.protocol.coordinator.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings specific to one node.
 *
 * @param id the ID of one of the cluster's members
 * @param listenHost the interface to listen on; default 127.0.0.1
 * @param clientPort the gRPC port for applications, participants and the CLI
 * @param raftPort the port for Raft traffic
 * @param dataDirectory holds the identity, Raft log and snapshots; must be persistent and not shared
 * @param httpPort the port for metrics and the readiness probe; if empty, the node collects no metrics
 * @param logFormat the format of the log
 * @param drainTimeout the longest time that a planned leader change waits for open transactions; default 20 s
 */
public record NodeSettings(
        NodeId id,
        String listenHost,
        int clientPort,
        int raftPort,
        Path dataDirectory,
        Optional<Integer> httpPort,
        LogFormat logFormat,
        Duration drainTimeout) {
    /** The default listen address, which keeps a new installation off the network. */
    public static final String LOOPBACK = "127.0.0.1";

    public NodeSettings {
        ValueType.HOST.parse(listenHost);
        Member.checkPort("client port", clientPort);
        Member.checkPort("raft port", raftPort);
        if (clientPort == raftPort) {
            throw new IllegalArgumentException("client and raft port are both " + clientPort);
        }
    }

    /** Creates settings without an HTTP port and with a text log. */
    public NodeSettings(NodeId id, String listenHost, int clientPort, int raftPort, Path dataDirectory) {
        this(
                id,
                listenHost,
                clientPort,
                raftPort,
                dataDirectory,
                Optional.empty(),
                LogFormat.TEXT,
                ConfigValues.defaults().get(ConfigKeys.DRAIN_TIMEOUT));
    }
}
