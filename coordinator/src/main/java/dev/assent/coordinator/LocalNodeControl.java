package dev.assent.coordinator;

import dev.assent.coordinator.admin.ClusterIdentity;
import dev.assent.coordinator.admin.ClusterPlan;
import dev.assent.coordinator.admin.NodeControl;
import dev.assent.coordinator.admin.NodeCounts;
import dev.assent.coordinator.admin.ShardStatus;
import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.fault.NodeFaults;
import dev.assent.coordinator.replication.NodeMembership;
import dev.assent.coordinator.replication.storage.MemberAddresses;
import dev.assent.coordinator.replication.storage.NodeIdentity;
import dev.assent.coordinator.replication.storage.NodeStorage;
import dev.assent.coordinator.replication.storage.ReplicationException;
import dev.assent.protocol.coordinator.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Implements the operations that admin calls perform on the local node. */
final class LocalNodeControl implements NodeControl {
    /** The node internals that the admin operations need. */
    interface Internals {
        /** Starts serving. The storage now has an identity. */
        void serve(NodeStorage opened) throws ReplicationException;

        /** Stops the node after an unrecoverable failure. */
        void fail(String reason);

        /** Records the known commit indexes of all members in the storage. */
        void recordCommitIndexes();

        /** See {@link NodeControl#isUpToDate}. */
        boolean isUpToDate();

        /** Returns the membership, or empty until the node is initialized and its logs are open. */
        Optional<NodeMembership> membership();

        /** Drains a shard and transfers its leadership. The node must have a {@link #membership}. */
        CompletableFuture<Integer> transfer(int shard, NodeId to);

        List<ShardStatus> shards();

        Optional<NodeFaults> faults();

        NodeCounts counts();
    }

    private final NodeConfig config;
    private final NodeStorage storage;
    private final Internals internals;
    private volatile @Nullable String startFailure;

    LocalNodeControl(NodeConfig config, NodeStorage storage, Internals internals) {
        this.config = config;
        this.storage = storage;
        this.internals = internals;
    }

    @Override
    public Optional<ClusterIdentity> identity() {
        return storage.identity().map(this::known);
    }

    private ClusterIdentity known(NodeIdentity identity) {
        List<Member> members = config.cluster().members().stream()
                .filter(member -> identity.members().containsKey(member.id()))
                .toList();
        ClusterPlan plan = new ClusterPlan(identity.cluster().name(), identity.shards(), members);
        return new ClusterIdentity(plan, identity.cluster().incarnation());
    }

    @Override
    public Optional<Set<NodeId>> knownMembers() {
        return storage.identity().isEmpty()
                ? Optional.of(Set.of())
                : internals.membership().map(NodeMembership::membersEver);
    }

    @Override
    public Map<Integer, Long> watermarksOf(NodeId member) throws ReplicationException {
        internals.recordCommitIndexes();
        return storage.watermarksOf(member);
    }

    @Override
    public boolean isUpToDate() {
        return internals.isUpToDate();
    }

    @Override
    public void initialize(ClusterIdentity identity) throws ReplicationException {
        enter(identity, false);
    }

    @Override
    public void join(ClusterIdentity identity) throws ReplicationException {
        enter(identity, true);
    }

    private void enter(ClusterIdentity identity, boolean isJoining) throws ReplicationException {
        SortedMap<NodeId, String> members = new TreeMap<>();
        identity.plan().members().forEach(member -> members.put(member.id(), member.raftAddress()));
        storage.initialize(new NodeIdentity(
                config.node().id(), identity.id(), identity.plan().shards(), members, isJoining));
        serve(identity);
    }

    private void serve(ClusterIdentity identity) throws ReplicationException {
        String reason = "an internal error";
        try {
            internals.serve(storage);
            reason = "";
        } catch (ReplicationException e) {
            reason = String.valueOf(e.getMessage());
            throw e;
        } finally {
            if (!reason.isEmpty()) {
                startFailure = "the node joined " + identity.id() + " but could not start serving: " + reason;
            }
        }
    }

    @Override
    public void stopIfStartFailed() {
        String reason = startFailure;
        if (reason != null) {
            internals.fail(reason);
        }
    }

    @Override
    public CompletableFuture<Boolean> addMember(int shard, Member added) {
        return membership().add(shard, added.id(), new MemberAddresses(added.raftAddress(), added.clientAddress()));
    }

    @Override
    public CompletableFuture<Boolean> removeMember(int shard, NodeId removed) {
        return membership().remove(shard, removed);
    }

    @Override
    public CompletableFuture<Integer> transferLeadership(int shard, NodeId to) {
        return internals.transfer(shard, to);
    }

    private NodeMembership membership() {
        return internals.membership().orElseThrow(() -> new IllegalStateException("The node is not initialized."));
    }

    @Override
    public List<ShardStatus> shards() {
        return internals.shards();
    }

    @Override
    public Optional<NodeFaults> faults() {
        return internals.faults();
    }

    @Override
    public NodeCounts counts() {
        return internals.counts();
    }
}
