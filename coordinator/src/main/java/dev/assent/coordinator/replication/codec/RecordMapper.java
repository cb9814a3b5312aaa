package dev.assent.coordinator.replication.codec;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.proto.log.v1.Abandoned;
import dev.assent.proto.log.v1.AbortDecided;
import dev.assent.proto.log.v1.Audited;
import dev.assent.proto.log.v1.Block;
import dev.assent.proto.log.v1.ClusterCreated;
import dev.assent.proto.log.v1.CommitDecided;
import dev.assent.proto.log.v1.HeuristicFound;
import dev.assent.proto.log.v1.LeaderStarted;
import dev.assent.proto.log.v1.PreCommit;
import dev.assent.proto.log.v1.PreCommitStarted;
import dev.assent.proto.log.v1.Settled;
import dev.assent.proto.log.v1.TransactionNumber;
import dev.assent.protocol.Decision;
import dev.assent.protocol.access.AuditedAction;
import dev.assent.protocol.access.Identity;
import dev.assent.protocol.coordinator.HeuristicKind;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.coordinator.StateSnapshot;
import dev.assent.protocol.rpc.IdRange;
import java.util.Optional;

/**
 * Converts the records of one shard's log to and from {@code assent.log.v1} messages, for both entries and snapshots.
 * Validates all input and throws {@link IllegalArgumentException} if it is invalid.
 */
final class RecordMapper {
    private final ClusterId cluster;
    private final int shard;

    RecordMapper(ClusterId cluster, int shard) {
        this.cluster = cluster;
        this.shard = shard;
    }

    TransactionNumber number(TransactionId xid) {
        RecordValidator.check(
                xid.shard() == shard && xid.cluster().equals(cluster),
                xid + " does not belong to the log of shard " + shard + " of " + cluster);
        return TransactionNumber.newBuilder()
                .setTerm(xid.term())
                .setSeq(xid.seq())
                .build();
    }

    TransactionId xid(TransactionNumber number) {
        return new TransactionId(cluster, shard, number.getTerm(), number.getSeq());
    }

    static Block block(IdRange block) {
        return Block.newBuilder()
                .setTerm(block.term())
                .setNumber(block.number())
                .build();
    }

    static IdRange block(Block block) {
        RecordValidator.checkBlock(block.getTerm(), block.getNumber());
        return new IdRange(block.getTerm(), block.getNumber());
    }

    ClusterCreated toMessage(LogRecord.ClusterCreated created) {
        checkOwn(created);
        return ClusterCreated.newBuilder()
                .setCluster(created.cluster().toString())
                .setShard(created.shard())
                .setShards(created.shards())
                .build();
    }

    LogRecord.ClusterCreated fromMessage(ClusterCreated message) {
        var created = new LogRecord.ClusterCreated(
                ClusterId.parse(message.getCluster()), message.getShard(), message.getShards());
        RecordValidator.checked(created);
        checkOwn(created);
        return created;
    }

    private void checkOwn(LogRecord.ClusterCreated created) {
        RecordValidator.check(
                created.shard() == shard && created.cluster().equals(cluster),
                "the log belongs to shard " + created.shard() + " of cluster " + created.cluster()
                        + ", but this node expects shard " + shard + " of cluster " + cluster);
    }

    static LeaderStarted toMessage(LogRecord.LeaderStarted started) {
        return LeaderStarted.newBuilder()
                .setNode(started.node().value())
                .setLoop(started.loop())
                .build();
    }

    static LogRecord.LeaderStarted fromMessage(LeaderStarted message) {
        return new LogRecord.LeaderStarted(new NodeId(message.getNode()), message.getLoop());
    }

    CommitDecided toMessage(LogRecord.CommitDecided decided) {
        CommitDecided.Builder message =
                CommitDecided.newBuilder().setXid(number(decided.xid())).setAtMillis(decided.atMillis());
        decided.branches().forEach(branch -> message.addBranches(branch.toString()));
        return message.build();
    }

    LogRecord.CommitDecided fromMessage(CommitDecided message) {
        var decided = new LogRecord.CommitDecided(
                xid(message.getXid()),
                message.getBranchesList().stream().map(BranchId::parse).toList(),
                message.getAtMillis());
        RecordValidator.checked(decided);
        return decided;
    }

    PreCommitStarted toMessage(LogRecord.PreCommitStarted started) {
        PreCommitStarted.Builder message = PreCommitStarted.newBuilder().setXid(number(started.xid()));
        started.branches().forEach(branch -> message.addBranches(branch.toString()));
        return message.build();
    }

    LogRecord.PreCommitStarted fromMessage(PreCommitStarted message) {
        var started = new LogRecord.PreCommitStarted(
                xid(message.getXid()),
                message.getBranchesList().stream().map(BranchId::parse).toList());
        RecordValidator.checked(started);
        return started;
    }

    AbortDecided toMessage(LogRecord.AbortDecided aborted) {
        return AbortDecided.newBuilder().setXid(number(aborted.xid())).build();
    }

    PreCommit toMessage(StateSnapshot.PreCommit preCommit) {
        RecordValidator.checked(preCommit.started());
        PreCommit.Builder message = PreCommit.newBuilder().setStarted(toMessage(preCommit.started()));
        preCommit
                .decision()
                .ifPresent(decision -> message.setDecision(
                        switch (decision) {
                            case COMMIT -> dev.assent.proto.log.v1.Decision.DECISION_COMMIT;
                            case ABORT -> dev.assent.proto.log.v1.Decision.DECISION_ABORT;
                        }));
        return message.build();
    }

    StateSnapshot.PreCommit fromMessage(PreCommit message) {
        Optional<Decision> decision = switch (message.getDecision()) {
            case DECISION_UNSPECIFIED -> Optional.empty();
            case DECISION_COMMIT -> Optional.of(Decision.COMMIT);
            case DECISION_ABORT -> Optional.of(Decision.ABORT);
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown decision");
        };
        return new StateSnapshot.PreCommit(fromMessage(message.getStarted()), decision);
    }

    HeuristicFound toMessage(LogRecord.HeuristicFound found) {
        return HeuristicFound.newBuilder()
                .setXid(number(found.xid()))
                .setBranch(found.branch().toString())
                .setKind(
                        switch (found.kind()) {
                            case COMMITTED -> dev.assent.proto.log.v1.HeuristicKind.HEURISTIC_COMMITTED;
                            case ROLLED_BACK -> dev.assent.proto.log.v1.HeuristicKind.HEURISTIC_ROLLED_BACK;
                        })
                .build();
    }

    LogRecord.HeuristicFound fromMessage(HeuristicFound message) {
        HeuristicKind kind = switch (message.getKind()) {
            case HEURISTIC_COMMITTED -> HeuristicKind.COMMITTED;
            case HEURISTIC_ROLLED_BACK -> HeuristicKind.ROLLED_BACK;
            default -> throw new IllegalArgumentException("unknown heuristic kind");
        };
        return new LogRecord.HeuristicFound(xid(message.getXid()), BranchId.parse(message.getBranch()), kind);
    }

    Abandoned toMessage(LogRecord.Abandoned abandoned) {
        return Abandoned.newBuilder()
                .setXid(number(abandoned.xid()))
                .setBranch(abandoned.branch().toString())
                .setOperator(abandoned.operator())
                .setReason(abandoned.reason())
                .build();
    }

    LogRecord.Abandoned fromMessage(Abandoned message) {
        var abandoned = new LogRecord.Abandoned(
                xid(message.getXid()), BranchId.parse(message.getBranch()), message.getOperator(), message.getReason());
        RecordValidator.checked(abandoned);
        return abandoned;
    }

    Settled toMessage(LogRecord.Settled settled) {
        return Settled.newBuilder()
                .setXid(number(settled.xid()))
                .setBranch(settled.branch().toString())
                .setOperator(settled.operator())
                .setReason(settled.reason())
                .build();
    }

    LogRecord.Settled fromMessage(Settled message) {
        var settled = new LogRecord.Settled(
                xid(message.getXid()), BranchId.parse(message.getBranch()), message.getOperator(), message.getReason());
        RecordValidator.checked(settled);
        return settled;
    }

    static Audited toMessage(LogRecord.Audited audited) {
        return Audited.newBuilder()
                .setAtMillis(audited.atMillis())
                .setIdentity(audited.identity().name())
                .setAction(audited.action().name())
                .setTarget(audited.action().target())
                .setReason(audited.action().reason())
                .build();
    }

    static LogRecord.Audited fromMessage(Audited message) {
        var audited = new LogRecord.Audited(
                message.getAtMillis(),
                new Identity(message.getIdentity()),
                new AuditedAction(message.getAction(), message.getTarget(), message.getReason()));
        RecordValidator.checked(audited);
        return audited;
    }
}
