package dev.assent.protocol.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.Vote;
import dev.assent.protocol.access.AuditedAction;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.access.Identity;
import dev.assent.protocol.access.Role;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.JoinKey;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import dev.assent.protocol.threephase.AcceptorAnswer;
import dev.assent.protocol.threephase.Proposal;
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
    private final TransactionHistory history = new TransactionHistory(1_000, () -> 0, TransactionHistory.Listener.NONE);
    private final ShardCore core = new ShardCore(
            new ShardIdentity(Names.CLUSTER, Names.SHARD, new NodeId("n1"), 1, new JoinKey(1, 2)),
            ShardSettings.DEFAULTS,
            state,
            history);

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
        core.on(new Input.SessionOpened(instance, instance.toString(), resources, List.of(), caller(service)), 0);
        return instance;
    }

    private static Caller caller(String service) {
        return new Caller(new Identity(service), Role.SERVICE, List.of(new ResourceName(service)));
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

    private Answer begin(String service, Optional<TransactionId> xid) {
        Input begin = new Input.RequestReceived(ID, new Request.Begin(xid, 0), "", caller(service), Optional.empty());
        return ((Effect.Reply) core.on(begin, 0).get(0)).answer();
    }

    /** A second stream can end the session while the node still decodes a message of the first. */
    @Test
    void messageThatArrivesAfterItsSessionEndedHasNoRights() {
        notice(connect("a", 1), new Notice.IdRangeRequested(), 0);
        TransactionId unused = Names.xid(TERM, 0);
        InstanceId gone = connect("b", 1);
        core.on(new Input.SessionClosed(gone, true), 0);

        notice(gone, new Notice.Voted(unused, Names.branch("b", gone, 1), Vote.YES, 1), 0);

        assertThat(begin("a", Optional.of(unused))).isInstanceOf(Answer.Begun.class);
        assertThat(reportCommitted(gone, "a", 0)).isEmpty();
        assertThat(notice(gone, new Notice.IdRangeRequested(), 0)).isEmpty();
    }

    private void reportCancel(InstanceId from, InstanceId named, int number, BranchReport report) {
        BranchId branch = Names.branch("b", named, BranchId.FIRST_TCC_NUMBER + number);
        notice(from, new Notice.Reported(Names.xid(TERM - 1, 0), branch, report), 0);
    }

    private List<Effect> reportCancel(InstanceId from, String resource, int seq, BranchReport report) {
        BranchId branch = Names.branch(resource, from, BranchId.FIRST_TCC_NUMBER);
        return notice(from, new Notice.Reported(Names.xid(TERM - 1, seq), branch, report), 0);
    }

    @Test
    void inventedCancelsDoNotBypassTheQuotaOfFindings() {
        InstanceId liar = connect("b", 1);

        for (int seq = 0; seq < AccessGate.MAX_REPORTED_FINDINGS + 10; seq++) {
            reportCancel(liar, "b", seq, BranchReport.BUSY);
            apply(reportCancel(liar, "b", seq, BranchReport.FOUND_COMMITTED));
        }

        assertThat(state.heuristicsCount()).isEqualTo(AccessGate.MAX_REPORTED_FINDINGS);
    }

    @Test
    void fillingATenthOfTheShardDoesNotHideFailingCancelsOfOthers() {
        int tenth = ShardSettings.DEFAULTS.maxTransactions() / 10;
        IntStream.range(0, tenth).forEach(i -> begin("b", Optional.empty()));
        InstanceId honest = connect("a", 1);

        IntStream.range(0, 100).forEach(seq -> reportCancel(honest, "a", seq, BranchReport.BUSY));

        assertThat(core.transactionCount() - tenth).isEqualTo(32);
    }

    /** The owner sends these messages when it serves a stranger's call with a guessed ID. */
    @Test
    void messageWithoutATokenDoesNotCloseTheSendersOwnUnusedId() {
        InstanceId owner = connect("a", 1);
        notice(owner, new Notice.IdRangeRequested(), 0);
        TransactionId queried = Names.xid(TERM, 0);
        TransactionId vetoed = Names.xid(TERM, 1);

        core.on(new Input.RequestReceived(ID, new Request.OutcomeQuery(queried), "", caller("a"), Optional.empty()), 0);
        notice(owner, new Notice.Voted(vetoed, Names.branch("a", owner, 1), Vote.no("failed"), 1), 0);

        assertThat(List.of(begin("a", Optional.of(queried)), begin("a", Optional.of(vetoed))))
                .hasOnlyElementsOfType(Answer.Begun.class);
    }

    @Test
    void branchCannotDirectCommandsAtAnotherService() {
        InstanceId victim = connect("a", 1);

        reportCancel(connect("b", 1), victim, 0, BranchReport.BUSY);

        assertThat(core.on(new Input.Tick(), 3_000_000_000L)).isEmpty();
    }

    @Test
    void repeatedTccBranchIdLeavesNoChargeBehind() {
        BranchId branch = Names.branch("b", Names.Q1, BranchId.FIRST_TCC_NUMBER);
        List<Transaction.Active> both = IntStream.range(0, 2)
                .mapToObj(seq ->
                        new Transaction.Active(Names.xid(TERM, seq), List.of(EnlistedBranch.enlisted(branch)), 0))
                .toList();
        MemoryAccounting memory = new MemoryAccounting();

        both.forEach(tx -> memory.add(Optional.empty(), tx));
        both.forEach(tx -> memory.remove(Optional.empty(), tx));

        assertThat(memory.bytesOf(Names.Q1)).isZero();
    }

    @Test
    void inventedCancelsCannotMakeATimelineGrow() {
        InstanceId liar = connect("b", 1);

        for (int number = 0; number < 2 * CallCounts.MAX_BRANCHES; number++) {
            reportCancel(liar, liar, number, BranchReport.BUSY);
            reportCancel(liar, liar, number, BranchReport.DONE);
        }

        assertThat(history.all())
                .singleElement()
                .extracting(Timeline::branchCount)
                .isEqualTo(CallCounts.MAX_BRANCHES);
    }

    @Test
    void unacknowledgedCommitsStillCountAfterALeaderChange() {
        BranchId silent = Names.branch("b", connect("b", 1), 1);
        BranchId honest = Names.branch("a", connect("a", 1), 1);
        List<TransactionId> xids = IntStream.range(0, ShardSettings.DEFAULTS.maxTransactions() / 2)
                .mapToObj(seq -> Names.xid(TERM, seq))
                .toList();
        xids.forEach(xid -> state.apply(TERM, new LogRecord.CommitDecided(xid, List.of(honest, silent), 0)));
        LogRecord started =
                ((Effect.Append) core.on(new Input.LeadershipWon(), 0).get(0)).record();
        core.on(new Input.Applied(TERM + 1, started, state.apply(TERM + 1, started)), 0);
        xids.forEach(xid -> notice(honest.instance(), new Notice.Reported(xid, honest, BranchReport.DONE), 0));

        assertThat(begin("b", Optional.empty())).isInstanceOf(Answer.Refused.class);
        assertThat(begin("a", Optional.empty())).isInstanceOf(Answer.Begun.class);

        xids.forEach(xid -> notice(silent.instance(), new Notice.Reported(xid, silent, BranchReport.DONE), 0));
        assertThat(begin("b", Optional.empty())).isInstanceOf(Answer.Begun.class);
    }

    /** The node adds the tickets of all branches to a Terminate command. */
    @Test
    void strangerCannotObtainTheTicketsOfAThreePhaseCommit() {
        BranchId first = Names.branch("a", connect("a", 1), 1);
        BranchId second = Names.branch("b", connect("b", 1), 1);
        BranchId invented = Names.branch("c", connect("c", 1), 1);
        TransactionId xid = Names.xid(TERM, 0);
        state.apply(TERM, new LogRecord.PreCommitStarted(xid, List.of(first, second)));
        LogRecord started =
                ((Effect.Append) core.on(new Input.LeadershipWon(), 0).get(0)).record();
        core.on(new Input.Applied(TERM + 1, started, state.apply(TERM + 1, started)), 0);
        AcceptorAnswer outbid = new AcceptorAnswer.Outbid(Proposal.FIRST + 1, Optional.empty());
        notice(first.instance(), new Notice.AcceptorAnswered(xid, first, outbid), 0);

        assertThat(notice(second.instance(), new Notice.DecisionQueried(xid, second), 0))
                .containsExactly(
                        new Effect.Send(second.instance(), new Command.Terminate(xid, second, List.of(first, second))));
        assertThat(notice(invented.instance(), new Notice.DecisionQueried(xid, invented), 0))
                .containsExactly(new Effect.Send(
                        invented.instance(), new Command.BranchAnswer(xid, invented, Command.Verdict.PENDING)));
    }

    @Test
    void brokenStreamsOfOneIdentityAreNotAllRemembered() {
        core.on(new Input.SessionClosed(connect("a", 1), false), 0);

        for (int number = 0; number < InstanceRegistry.MAX_DISCONNECTED + 10; number++) {
            core.on(new Input.SessionClosed(connect("b", number), false), 0);
        }

        assertThat(core.canonical().lines().filter(line -> line.startsWith("  instance ")))
                .anyMatch(line -> line.startsWith("  instance a1x"))
                .size()
                .isEqualTo(InstanceRegistry.MAX_DISCONNECTED + 1);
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
