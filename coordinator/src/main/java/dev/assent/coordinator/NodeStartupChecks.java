package dev.assent.coordinator;

import dev.assent.coordinator.admin.client.StaleLogCheck;
import dev.assent.coordinator.config.HostCheck;
import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.config.NodeSettings;
import dev.assent.coordinator.fault.FaultHook;
import dev.assent.coordinator.fault.NodeFaults;
import dev.assent.coordinator.replication.storage.NodeIdentity;
import dev.assent.coordinator.replication.storage.NodeStorage;
import dev.assent.coordinator.replication.storage.ReplicationException;
import dev.assent.coordinator.util.Problem;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.fault.ActiveFault;
import dev.assent.protocol.fault.FaultInjector;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that run before a node starts. Each error names the setting to fix. */
final class NodeStartupChecks {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStartupChecks.class);

    private NodeStartupChecks() {}

    /** Checks all ports and the directory up front. A partly started node would vote without serving clients. */
    static void requireUsableHost(NodeConfig config) throws NodeStartException {
        List<String> problems = new ArrayList<>();
        HostCheck.of(config.node()).forEach((setting, problem) -> problems.add(setting + ": " + problem + "."));
        if (!problems.isEmpty()) {
            throw new NodeStartException(new Problem(
                    "Node '" + config.node().id() + "' cannot start.",
                    String.join("\n", problems),
                    "Free the ports, fix the directory, or change these settings. node.listen-host must be an"
                            + " address of this machine."));
        }
    }

    /** Warns if the node is reachable without TLS. This is not an error, because the network may be private. */
    static void warnOfOpenPorts(NodeConfig config) {
        NodeSettings node = config.node();
        boolean isOpen =
                !new InetSocketAddress(node.listenHost(), 0).getAddress().isLoopbackAddress();
        if (isOpen && config.tls().isEmpty()) {
            LOG.warn(
                    "TLS is off: any host that reaches these ports can complete transactions and write the Raft log."
                            + " Configure the tls section: clientPort={}, raftPort={}",
                    node.clientPort(),
                    node.raftPort());
        }
    }

    /** Checks that the configuration matches the data directory's identity, which never changes. */
    static void requireMatchingIdentity(NodeIdentity identity, NodeConfig config) throws NodeStartException {
        requireSame("node.id", identity.node().value(), config.node().id().value());
        requireSame("cluster.name", identity.cluster().name(), config.cluster().name());
        requireSame(
                "cluster.shards",
                Integer.toString(identity.shards()),
                Integer.toString(config.cluster().shards()));
    }

    /**
     * Checks that the node was not removed. A removed node's votes no longer count and its log is no longer updated.
     */
    static void requireNotRemoved(NodeStorage storage, NodeConfig config) throws NodeStartException {
        if (storage.isRemoved()) {
            throw new NodeStartException(new Problem(
                    "Node '" + config.node().id() + "' was removed from its cluster.",
                    "A node ID cannot be reused, and this node's data is out of date.",
                    "To bring this machine back, give it a new node.id and an empty node.data-directory, start it, and"
                            + " run ./assent cluster add."));
        }
    }

    /**
     * Fetches this node's commit indexes from its peers and records them, so that the storage refuses to open shorter
     * logs.
     *
     * <p>A copied data directory is usable only once a serving peer has verified it. If all members were old copies, none
     * would know of later entries. Branches would then be rolled back although their transaction committed elsewhere.
     *
     * @return the reason to wait and call again, or empty if the logs may be opened
     * @throws NodeStartException if the directory is a copy and the node has no peer to wait for
     */
    static Optional<Problem> verifyLogs(NodeStorage storage, NodeIdentity identity, NodeConfig config)
            throws NodeStartException, ReplicationException, IOException {
        Map<NodeId, String> others = new TreeMap<>();
        for (Member member : config.cluster().members()) {
            others.put(member.id(), member.clientAddress());
        }
        storage.lastMembers().forEach((node, at) -> {
            if (!at.client().isEmpty()) {
                others.put(node, at.client());
            }
        });
        others.remove(identity.node());
        StaleLogCheck.PeerWatermarks known = StaleLogCheck.fetch(config, identity.cluster(), others.values());
        storage.setPeerWatermarks(known.logs());
        if (known.isServing() || !storage.isCopy()) {
            return Optional.empty();
        }
        Problem unverified = new Problem(
                "The data directory " + config.node().dataDirectory()
                        + " is a copy, and no serving member was reachable to verify that it is current.",
                "A cluster that is restored from old copies has lost decisions. It would roll back"
                        + " branches of transactions that committed in other databases.",
                "If other members still have their original directories, start enough of them to elect a"
                        + " leader. Otherwise, if you are sure that this is the latest"
                        + " state because the node or cluster was stopped and moved, delete the file 'place'"
                        + " in the directory. Do not start from backups: create a new"
                        + " cluster instead (see 'Backups' in docs/how-to/operations.md).");
        if (others.isEmpty()) {
            throw new NodeStartException(unverified);
        }
        return Optional.of(unverified);
    }

    private static void requireSame(String setting, String initialized, String configured) throws NodeStartException {
        if (!initialized.equals(configured)) {
            throw new NodeStartException(new Problem(
                    "The data directory belongs to " + setting + " '" + initialized + "', but the configuration has '"
                            + configured + "'.",
                    "This setting cannot change after the node is initialized.",
                    "Set " + setting + " to '" + initialized
                            + "', or use another data directory (node.data-directory)."));
        }
    }

    /**
     * Injects the fault from the system property, unless the caller installed a fault hook.
     *
     * @param active empty if the configuration does not permit fault injection
     */
    static void addFault(FaultHook installed, Optional<NodeFaults> active) throws NodeStartException {
        String asked = System.getProperty(FaultInjector.PROPERTY, "");
        if (asked.isEmpty() || installed != FaultHook.NONE) {
            return;
        }
        if (active.isEmpty()) {
            throw new NodeStartException(new Problem(
                    "The system property " + FaultInjector.PROPERTY + " is set.",
                    "Fault injection requires development mode.",
                    "Remove the property, or set development: true if this cluster may lose its data."));
        }
        try {
            ActiveFault unused = active.get().add(asked);
        } catch (IllegalArgumentException e) {
            throw new NodeStartException(
                    new Problem(
                            "The system property " + FaultInjector.PROPERTY + " is invalid: " + e.getMessage() + ".",
                            "",
                            "Correct or remove the property."),
                    e);
        }
    }
}
