package dev.assent.coordinator.config;

import dev.assent.protocol.coordinator.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The complete, immutable configuration of a node.
 *
 * @param cluster the cluster that the node belongs to or will be initialized for
 * @param node the settings specific to this node
 * @param transactions the transaction timeouts and limits
 * @param sessions the session and ID range leases
 * @param outcomes the retention of outcomes
 * @param raft the Raft settings
 * @param tls the TLS settings; empty disables encryption and authentication
 */
public record NodeConfig(
        ClusterSettings cluster,
        NodeSettings node,
        TransactionSettings transactions,
        SessionSettings sessions,
        OutcomeSettings outcomes,
        RaftSettings raft,
        Optional<TlsSettings> tls) {

    public NodeConfig {
        if (cluster.member(node.id()).isEmpty()) {
            throw new IllegalArgumentException("node " + node.id() + " is not among the members " + cluster.members());
        }
    }

    /**
     * Returns the configuration for a node of a development cluster with one shard and default settings. The node
     * listens on 127.0.0.1 at the ports of its member entry.
     *
     * @throws IllegalArgumentException if {@code id} is not among the members, or the name or a member is invalid
     */
    public static NodeConfig development(String clusterName, NodeId id, List<Member> members, Path dataDirectory) {
        ClusterSettings cluster = new ClusterSettings(clusterName, 1, members, true);
        Member self = cluster.member(id)
                .orElseThrow(() -> new IllegalArgumentException("node " + id + " is not among the members"));
        ConfigValues defaults = ConfigValues.defaults();
        return new NodeConfig(
                cluster,
                new NodeSettings(id, NodeSettings.LOOPBACK, self.clientPort(), self.raftPort(), dataDirectory),
                TransactionSettings.of(defaults),
                SessionSettings.of(defaults),
                OutcomeSettings.of(defaults),
                RaftSettings.of(defaults),
                Optional.empty());
    }

    /** Returns a copy with the given cluster settings. */
    public NodeConfig with(ClusterSettings changed) {
        return new NodeConfig(changed, node, transactions, sessions, outcomes, raft, tls);
    }

    /** Returns a copy with the given transaction settings. */
    public NodeConfig with(TransactionSettings changed) {
        return new NodeConfig(cluster, node, changed, sessions, outcomes, raft, tls);
    }

    /** Returns a copy with the given session settings. */
    public NodeConfig with(SessionSettings changed) {
        return new NodeConfig(cluster, node, transactions, changed, outcomes, raft, tls);
    }

    /** Returns a copy with the given outcome settings. */
    public NodeConfig with(OutcomeSettings changed) {
        return new NodeConfig(cluster, node, transactions, sessions, changed, raft, tls);
    }

    /** Returns a copy with the given Raft settings. */
    public NodeConfig with(RaftSettings changed) {
        return new NodeConfig(cluster, node, transactions, sessions, outcomes, changed, tls);
    }

    /** Returns a copy with TLS enabled. */
    public NodeConfig with(TlsSettings added) {
        return new NodeConfig(cluster, node, transactions, sessions, outcomes, raft, Optional.of(added));
    }

    /** Returns a copy that listens on other ports than the advertised ports, for use behind a proxy. */
    public NodeConfig listeningAt(int clientPort, int raftPort) {
        return with(new NodeSettings(
                node.id(),
                node.listenHost(),
                clientPort,
                raftPort,
                node.dataDirectory(),
                node.httpPort(),
                node.logFormat(),
                node.drainTimeout()));
    }

    /** Returns a copy that serves metrics and the readiness probe on the port. */
    public NodeConfig withHttpPort(int port) {
        return with(new NodeSettings(
                node.id(),
                node.listenHost(),
                node.clientPort(),
                node.raftPort(),
                node.dataDirectory(),
                Optional.of(port),
                node.logFormat(),
                node.drainTimeout()));
    }

    private NodeConfig with(NodeSettings moved) {
        return new NodeConfig(cluster, moved, transactions, sessions, outcomes, raft, tls);
    }

    /** Returns a copy with the given drain timeout. */
    public NodeConfig withDrainTimeout(Duration timeout) {
        return with(new NodeSettings(
                node.id(),
                node.listenHost(),
                node.clientPort(),
                node.raftPort(),
                node.dataDirectory(),
                node.httpPort(),
                node.logFormat(),
                timeout));
    }

    /** Returns this node's member entry, which has its advertised addresses. */
    public Member self() {
        return cluster.member(node.id()).orElseThrow();
    }
}
