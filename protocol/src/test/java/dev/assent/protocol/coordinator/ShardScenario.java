package dev.assent.protocol.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.Transcript;
import dev.assent.protocol.Vote;
import dev.assent.protocol.coordinator.Effect.Append;
import dev.assent.protocol.coordinator.Effect.Reply;
import dev.assent.protocol.coordinator.Effect.Send;
import dev.assent.protocol.coordinator.Input.Applied;
import dev.assent.protocol.coordinator.LogRecord.ClusterCreated;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Drives one shard's core and replica step by step and records a transcript. A twin core and a fresh copy receive the
 * same inputs and must produce the same effects, and the copy must not affect the original.
 */
final class ShardScenario {
    static final long TERM = 5;

    private final StringBuilder text = new StringBuilder();
    private final ReplicatedState state = new ReplicatedState();
    private final ReplicatedState twinState = new ReplicatedState();
    private final ShardCore core;
    private final ShardCore twin;
    private final TransactionHistory history;
    private final List<LogRecord> appended = new ArrayList<>();
    private List<Effect> last = List.of();
    private long nowNanos;
    private long entryTerm = TERM;

    private ShardScenario(ShardSettings settings, TransactionHistory history) {
        this.history = history;
        ShardIdentity identity = new ShardIdentity(Names.CLUSTER, Names.SHARD, new NodeId("n1"), 77);
        core = new ShardCore(identity, settings, state, history);
        twin = new ShardCore(identity, settings, twinState);
    }

    /** Creates a follower that has applied the shard's first record. */
    static ShardScenario follower(ShardSettings settings) {
        return follower(settings, TransactionHistory.NONE);
    }

    private static ShardScenario follower(ShardSettings settings, TransactionHistory history) {
        ShardScenario scenario = new ShardScenario(settings, history);
        scenario.entryTerm = 1;
        return scenario.applied(new ClusterCreated(Names.CLUSTER, Names.SHARD, 1));
    }

    static ShardScenario follower() {
        return follower(ShardSettings.DEFAULTS);
    }

    /**
     * Creates the leader of term 5, with p1 and p2 serving a, q1 serving b, and range 5/0 leased to i1. The setup is
     * not recorded.
     */
    static ShardScenario ready() {
        return ready(ShardSettings.DEFAULTS);
    }

    static ShardScenario ready(ShardSettings settings) {
        return ready(settings, TransactionHistory.NONE);
    }

    static ShardScenario ready(ShardSettings settings, TransactionHistory history) {
        ShardScenario scenario = follower(settings, history).sessions().wins(TERM);
        scenario.receive(Names.I1, new Notice.IdRangeRequested());
        return scenario.clearTranscript();
    }

    /** Returns the default settings with another transaction memory limit. */
    static ShardSettings withTransactionBytes(long maxTransactionBytes) {
        ShardSettings d = ShardSettings.DEFAULTS;
        return new ShardSettings(
                d.timeoutNanos(),
                d.timeoutCapNanos(),
                d.prepareTimeoutNanos(),
                d.applyWaitNanos(),
                d.sessionLeaseNanos(),
                d.leaseNanos(),
                d.retryNanos(),
                d.abortResendNanos(),
                d.outcomeMemoryBytes(),
                d.outcomeRetentionNanos(),
                d.forgetEveryNanos(),
                d.maxTransactions(),
                maxTransactionBytes);
    }

    ShardScenario sessions() {
        return opened(Names.P1, "p-one", "a")
                .opened(Names.P2, "p-two", "a")
                .opened(Names.Q1, "q-one", "b")
                .opened(Names.I1, "i-one");
    }

    /** Wins the leadership and becomes ready in this term. */
    ShardScenario wins(long term) {
        entryTerm = term;
        return in(new Input.LeadershipWon()).applied();
    }

    /** Sets the term of the entries that are applied from now on. */
    ShardScenario entryTerm(long term) {
        entryTerm = term;
        return this;
    }

    // ---- inputs ----

    ShardScenario in(Input input) {
        text.append("t=")
                .append(millis())
                .append("ms in ")
                .append(Names.show(input))
                .append('\n');
        ShardCore copy = core.copy(ReplicatedState.of(state.snapshot()));
        assertThat(copy.canonical()).isEqualTo(core.canonical());
        last = core.on(input, nowNanos);
        List<Effect> ofCopy = copy.on(input, nowNanos);
        assertThat(copy.canonical()).isEqualTo(core.canonical());
        assertThat(twin.on(input, nowNanos)).as("same inputs, same effects").isEqualTo(ofCopy);
        if (history == TransactionHistory.NONE) {
            // A copy keeps no history, so it would answer a late request with another cause.
            assertThat(ofCopy).as("effects of a copy").isEqualTo(last);
        }
        assertThat(twin.canonical()).as("same inputs, same state").isEqualTo(core.canonical());
        for (Effect effect : last) {
            text.append("   out ").append(Names.show(effect)).append('\n');
            if (effect instanceof Append append) {
                appended.add(append.record());
            }
        }
        return this;
    }

    /** Applies the records appended so far, in order, and notifies the core. */
    ShardScenario applied() {
        List<LogRecord> records = List.copyOf(appended);
        appended.clear();
        records.forEach(this::applied);
        return this;
    }

    /** Applies a record and notifies the core. */
    ShardScenario applied(LogRecord record) {
        return in(new Applied(entryTerm, record, appliedSilently(record)));
    }

    /** Applies a record to the replica without notifying the core. */
    boolean appliedSilently(LogRecord record) {
        boolean isValid = state.apply(entryTerm, record);
        assertThat(twinState.apply(entryTerm, record)).isEqualTo(isValid);
        return isValid;
    }

    /** Drops the appended records, so that they never reach the log. */
    ShardScenario vanished() {
        appended.clear();
        return this;
    }

    /** Advances time and ticks at every deadline. */
    ShardScenario after(long millis) {
        long untilNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
        while (core.nextDeadlineNanos() <= untilNanos) {
            nowNanos = Math.max(nowNanos, core.nextDeadlineNanos());
            int before = text.length();
            in(new Input.Tick());
            if (last.isEmpty()) {
                text.setLength(before);
            }
        }
        nowNanos = untilNanos;
        return this;
    }

    /** Advances time while these instances keep renewing their sessions. */
    ShardScenario afterHeartbeats(long millis, InstanceId... instances) {
        for (long passed = 0; passed < millis; passed += 1_000) {
            for (InstanceId instance : instances) {
                core.on(new Input.SessionRenewed(instance), nowNanos);
                twin.on(new Input.SessionRenewed(instance), nowNanos);
            }
            after(Math.min(1_000, millis - passed));
        }
        return this;
    }

    ShardScenario opened(InstanceId instance, String name, String... resources) {
        return in(new Input.SessionOpened(
                instance, name, Arrays.stream(resources).map(ResourceName::new).toList()));
    }

    /** Reconnects instances of resource a, which now allow a second instance. */
    ShardScenario allowingSecondInstance(InstanceId... instances) {
        List<ResourceName> resources = List.of(new ResourceName("a"));
        for (InstanceId instance : instances) {
            in(new Input.SessionOpened(instance, Names.show(instance), resources, resources));
        }
        return clearTranscript();
    }

    ShardScenario receive(InstanceId from, Notice notice) {
        return in(new Input.NoticeReceived(from, notice));
    }

    ShardScenario enlist(TransactionId xid, BranchId branch) {
        return receive(branch.instance(), new Notice.Enlist(xid, branch, 0));
    }

    ShardScenario vote(TransactionId xid, BranchId branch, Vote vote) {
        return receive(branch.instance(), new Notice.Voted(xid, branch, vote, 1));
    }

    ShardScenario queryDecision(TransactionId xid, BranchId branch) {
        return receive(branch.instance(), new Notice.DecisionQueried(xid, branch));
    }

    ShardScenario report(TransactionId xid, BranchId branch, BranchReport report) {
        return receive(branch.instance(), new Notice.Reported(xid, branch, report));
    }

    ShardScenario done(TransactionId xid, BranchId branch) {
        return report(xid, branch, BranchReport.DONE);
    }

    ShardScenario queryRow(TransactionId xid, BranchId branch) {
        return receive(branch.instance(), new Notice.RowQueried(xid, branch));
    }

    ShardScenario request(long number, Request request) {
        return in(new Input.RequestReceived(new RequestId("", number), request));
    }

    ShardScenario begin(long number, TransactionId xid) {
        return request(number, new Request.Begin(Optional.of(xid), 0));
    }

    ShardScenario commit(long number, TransactionId xid, CallCounts callCounts) {
        return request(number, new Request.Commit(xid, AnswerMode.AFTER_APPLY, callCounts));
    }

    ShardScenario rollback(long number, TransactionId xid) {
        return request(number, new Request.Rollback(xid, AbortCause.of(AbortReason.ROLLED_BACK)));
    }

    ShardScenario outcome(long number, TransactionId xid) {
        return request(number, new Request.OutcomeQuery(xid));
    }

    // ---- common setups ----

    /** Enlists the branches and requests the commit. */
    ShardScenario preparing(TransactionId xid, BranchId... branches) {
        for (BranchId branch : branches) {
            enlist(xid, branch);
        }
        return commit(100, xid, Names.callCounts(branches));
    }

    /** Collects a YES from every branch, without applying the decision. */
    ShardScenario deciding(TransactionId xid, BranchId... branches) {
        preparing(xid, branches);
        for (BranchId branch : branches) {
            vote(xid, branch, Vote.YES);
        }
        return this;
    }

    ShardScenario committing(TransactionId xid, BranchId... branches) {
        return deciding(xid, branches).applied();
    }

    ShardScenario ended(TransactionId xid, BranchId... branches) {
        committing(xid, branches);
        for (BranchId branch : branches) {
            done(xid, branch);
        }
        return applied();
    }

    // ---- results ----

    List<Effect> last() {
        return last;
    }

    List<Answer> answers() {
        return last.stream()
                .filter(Reply.class::isInstance)
                .map(effect -> ((Reply) effect).answer())
                .toList();
    }

    List<Command> commands() {
        return last.stream()
                .filter(Send.class::isInstance)
                .map(effect -> ((Send) effect).command())
                .toList();
    }

    ReplicatedState state() {
        return state;
    }

    ShardCore core() {
        return core;
    }

    long nowNanos() {
        return nowNanos;
    }

    String stateOf(TransactionId xid) {
        return core.view(xid, nowNanos).map(TransactionView::state).orElse("-");
    }

    /** Clears the transcript, so that the setup is not part of it. */
    ShardScenario clearTranscript() {
        text.setLength(0);
        return this;
    }

    ShardScenario line(String line) {
        text.append(line).append('\n');
        return this;
    }

    String text() {
        return text.toString();
    }

    /** Compares the transcript with the file named after the calling test. */
    void assertTranscript() {
        String name = StackWalker.getInstance()
                .walk(frames -> frames.skip(1).findFirst().orElseThrow().getMethodName());
        Transcript.assertMatches(text(), "coordinator", name);
    }

    private long millis() {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos);
    }
}
