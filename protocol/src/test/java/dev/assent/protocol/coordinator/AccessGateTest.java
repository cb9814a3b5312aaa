package dev.assent.protocol.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.AbortReason;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.access.AuditedAction;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.access.Identity;
import dev.assent.protocol.access.Role;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.JoinKey;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the quotas and the audit order, which a cluster reaches too slowly. ThreatsTest covers the other rules. */
class AccessGateTest {
    private static final long TERM = 5;
    private static final RequestId ID = new RequestId("", 1);
    private static final Caller ANN = new Caller(new Identity("ann"), Role.OPERATOR, List.of());

    private final ReplicatedState state = new ReplicatedState();
    private final ShardCore core = new ShardCore(
            new ShardIdentity(Names.CLUSTER, Names.SHARD, new NodeId("n1"), 1, new JoinKey(1, 2)),
            ShardSettings.DEFAULTS,
            state);

    @BeforeEach
    void lead() {
        state.apply(TERM, new LogRecord.ClusterCreated(Names.CLUSTER, Names.SHARD, 1));
        apply(core.on(new Input.LeadershipWon(), 0));
    }

    private List<Effect> apply(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.Append.class::isInstance)
                .map(effect -> ((Effect.Append) effect).record())
                .flatMap(record -> core.on(new Input.Applied(TERM, record, state.apply(TERM, record)), 0).stream())
                .toList();
    }

    /** Connects an instance of the service, which serves the resource of the same name. */
    private InstanceId connect(String service, int number) {
        InstanceId instance = Names.instance(service + number + "x");
        List<ResourceName> resources = List.of(new ResourceName(service));
        Caller caller = new Caller(new Identity(service), Role.SERVICE, resources);
        core.on(new Input.SessionOpened(instance, instance.toString(), resources, List.of(), caller), 0);
        return instance;
    }

    private List<Effect> notice(InstanceId from, Notice notice, long nowNanos) {
        return core.on(new Input.NoticeReceived(from, notice), nowNanos);
    }

    private List<Effect> reportCommitted(InstanceId from, String resource, int seq) {
        return notice(
                from,
                new Notice.Reported(
                        Names.xid(TERM - 1, seq), Names.branch(resource, from, 1), BranchReport.FOUND_COMMITTED),
                0);
    }

    @Test
    void falseFindingsOfOneResourceDoNotHideThoseOfAnother() {
        InstanceId liar = connect("a", 1);
        IntStream.range(0, 10_000).forEach(seq -> apply(reportCommitted(liar, "a", seq)));

        assertThat(state.heuristicsCount()).isEqualTo(AccessGate.MAX_REPORTED_FINDINGS);
        assertThat(reportCommitted(connect("b", 1), "b", 0)).singleElement().isInstanceOf(Effect.Append.class);
    }

    private int leaseAll(String service, long nowNanos) {
        return IntStream.range(0, 100)
                .mapToObj(number -> connect(service, number))
                .mapToInt(instance -> IntStream.range(0, 64)
                        .map(i -> notice(instance, new Notice.IdRangeRequested(), nowNanos)
                                .size())
                        .sum())
                .sum();
    }

    @Test
    void leasesOfAnIdentityAreLimitedInRateAndNumber() {
        int burst = leaseAll("a", 0);
        int later = IntStream.rangeClosed(1, 6)
                .map(i -> leaseAll("a", i * 5_000_000_000L))
                .sum();

        assertThat(burst).isEqualTo(1_000);
        assertThat(burst + later).isEqualTo(IdRangeLeases.MAX_OPEN_PER_IDENTITY);
        assertThat(leaseAll("b", 40_000_000_000L)).isPositive();
    }

    private List<Effect> audited(Request request) {
        return core.on(
                new Input.RequestReceived(ID, request, "", ANN, Optional.of(new AuditedAction("act", "it", "why"))), 0);
    }

    @Test
    void operatorIsAnsweredOnlyAfterTheAuditRecordIsApplied() {
        notice(connect("a", 1), new Notice.IdRangeRequested(), 0);
        TransactionId xid = Names.xid(TERM, 0);
        AbortCause cause = AbortCause.of(AbortReason.OPERATOR, "ann: why");

        List<Effect> effects = audited(new Request.Rollback(xid, cause));

        assertThat(effects).singleElement().isInstanceOf(Effect.Append.class);
        assertThat(apply(effects)).containsExactly(new Effect.Reply(ID, new Answer.Aborted(cause)));
        assertThat(core.audit()).extracting(LogRecord.Audited::identity).containsExactly(ANN.identity());
    }

    @Test
    void refusedActionIsNotAudited() {
        assertThat(audited(new Request.Retry(Names.xid(TERM, 0))))
                .singleElement()
                .isInstanceOf(Effect.Reply.class);
    }

    @Test
    void deposedLeaderReleasesTheWaitingOperator() {
        audited(new Request.Audit());

        assertThat(core.on(new Input.LeadershipLost(), 0))
                .singleElement()
                .isInstanceOfSatisfying(
                        Effect.Reply.class, reply -> assertThat(reply.answer()).isInstanceOf(Answer.Refused.class));
    }
}
