package dev.assent.protocol.coordinator;

import static dev.assent.protocol.coordinator.Names.A1;
import static dev.assent.protocol.coordinator.Names.A2;
import static dev.assent.protocol.coordinator.Names.B1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.Decision;
import dev.assent.protocol.Transcript;
import dev.assent.protocol.Vote;
import dev.assent.protocol.coordinator.ThreePhaseTransaction.PreCommitting.Stage;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.ProtocolKind;
import dev.assent.protocol.threephase.AcceptorAnswer;
import dev.assent.protocol.threephase.Proposal;
import dev.assent.protocol.threephase.Proposer;
import dev.assent.protocol.threephase.Quorums;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Visits every pair of transaction state and input, and records the results in a transcript. Fails for a state or input
 * without a sample, and for a rejected pair that is not listed as impossible.
 */
class TransactionTransitionTableTest {
    private static final long NOW = 1_000_000_000;
    private static final TransactionId X = Names.xid(ShardScenario.TERM, 7);
    private static final BranchId B2 = Names.branch("b", Names.Q1, 2);
    private static final Proposal FIRST = new Proposal(Proposal.FIRST, Decision.COMMIT);
    private static final RequestId R1 = new RequestId("", 1);
    private static final RequestId R2 = new RequestId("", 2);

    private static final String NO_DECISION = "only DECIDING has a decision record in flight";
    private static final String NO_END = "only a logged decision, DECIDING or ENDING can be ended";
    private static final String NO_PRE_COMMIT = "only a transaction that its branches decide receives it";
    private static final String NOT_DECIDED = "such a record is valid only for decided or aborted transactions";

    /** The pairs that no input can produce, with the reason. Each raises an assertion that stops the shard. */
    private static final Map<String, String> IMPOSSIBLE = new LinkedHashMap<>();

    static {
        for (Class<?> state : List.of(
                Transaction.Active.class,
                Transaction.Preparing.class,
                ThreePhaseTransaction.CollectingVotes.class,
                Transaction.Committing.class,
                Transaction.Ending.class,
                Transaction.Aborting.class,
                ThreePhaseTransaction.LoggedAborting.class)) {
            IMPOSSIBLE.put(pair(state, TransactionInput.DecisionApplied.class), NO_DECISION);
        }
        for (Class<?> state : List.of(
                Transaction.Active.class,
                Transaction.Preparing.class,
                ThreePhaseTransaction.CollectingVotes.class,
                ThreePhaseTransaction.PreCommitting.class,
                Transaction.Aborting.class)) {
            IMPOSSIBLE.put(pair(state, TransactionInput.EndApplied.class), NO_END);
        }
        for (Class<?> state : List.of(
                Transaction.Active.class,
                Transaction.Preparing.class,
                ThreePhaseTransaction.CollectingVotes.class,
                Transaction.Deciding.class,
                ThreePhaseTransaction.PreCommitting.class)) {
            IMPOSSIBLE.put(pair(state, TransactionInput.BranchClosed.class), NOT_DECIDED);
            IMPOSSIBLE.put(pair(state, TransactionInput.BranchAbandoned.class), NOT_DECIDED);
        }
        for (Class<?> state : List.of(
                Transaction.Active.class,
                Transaction.Preparing.class,
                ThreePhaseTransaction.CollectingVotes.class,
                Transaction.Deciding.class,
                Transaction.Committing.class,
                Transaction.Ending.class,
                Transaction.Aborting.class,
                ThreePhaseTransaction.LoggedAborting.class)) {
            IMPOSSIBLE.put(pair(state, TransactionInput.PreCommitApplied.class), NO_PRE_COMMIT);
            IMPOSSIBLE.put(pair(state, TransactionInput.AbortApplied.class), NO_PRE_COMMIT);
        }
    }

    private static String pair(Class<?> state, Class<?> input) {
        return state.getSimpleName() + " × " + input.getSimpleName();
    }

    @Test
    void everyPairIsVisitedOrImpossibleForAReason() {
        StringBuilder table = new StringBuilder();
        TreeSet<String> impossible = new TreeSet<>();
        states().forEach((stateName, state) -> inputs().forEach((inputName, input) -> {
            String pair = pair(state.getClass(), input.getClass());
            String line = stateName + " × " + inputName + " → ";
            if (IMPOSSIBLE.containsKey(pair)) {
                impossible.add(pair);
                assertThatThrownBy(() -> TransactionStateMachine.step(state, input, context()))
                        .as(line)
                        .isInstanceOf(AssertionError.class)
                        .hasMessageStartingWith("Unexpected input in state");
                table.append(line)
                        .append("impossible: ")
                        .append(IMPOSSIBLE.get(pair))
                        .append('\n');
            } else {
                TransactionStep step = TransactionStateMachine.step(state, input, context());
                assertThat(TransactionStateMachine.step(state, input, context()))
                        .as("the step is deterministic")
                        .isEqualTo(step);
                table.append(line).append(result(state, step)).append('\n');
                step.effects()
                        .forEach(e ->
                                table.append("   out ").append(Names.show(e)).append('\n'));
            }
        }));
        assertThat(impossible).isEqualTo(new TreeSet<>(IMPOSSIBLE.keySet()));
        Transcript.assertMatches(table.toString(), "coordinator", "every-pair");
    }

    @Test
    void everyStateAndInputHasASample() {
        assertThat(states().values().stream().map(Object::getClass).toList())
                .containsAll(Stream.of(Transaction.class, ThreePhaseTransaction.class)
                        .flatMap(type -> Arrays.stream(type.getPermittedSubclasses()))
                        .filter(Class::isRecord)
                        .toList());
        assertThat(inputs().values().stream().map(Object::getClass).toList())
                .containsAll(Arrays.asList(TransactionInput.class.getPermittedSubclasses()));
    }

    private static String result(Transaction before, TransactionStep step) {
        return step.next()
                .map(after -> after.equals(before) ? "unchanged" : Names.show(after))
                .orElse("over");
    }

    private static TransactionStepContext context() {
        ReplicatedState state = new ReplicatedState();
        state.apply(1, new LogRecord.ClusterCreated(Names.CLUSTER, Names.SHARD, 1));
        InstanceRegistry instances = new InstanceRegistry(10 * NOW);
        instances.opened(session(Names.P1, "a"), NOW);
        instances.opened(session(Names.P2, "a"), NOW);
        instances.opened(session(Names.Q1, "b"), NOW);
        return new TransactionStepContext(
                ShardSettings.DEFAULTS, state, instances, TransactionHistory.NONE, ShardScenario.TERM, true, NOW);
    }

    private static Input.SessionOpened session(dev.assent.api.InstanceId instance, String resource) {
        return new Input.SessionOpened(instance, Names.show(instance), List.of(new ResourceName(resource)));
    }

    private static Map<String, Transaction> states() {
        EnlistedBranch silent = EnlistedBranch.enlisted(A1);
        EnlistedBranch yes = EnlistedBranch.enlisted(B1).voted(Vote.YES, 1);
        EnlistedBranch alsoYes = silent.voted(Vote.YES, 1);
        List<WaitingRequest> waiters = List.of(new WaitingRequest(R1, AnswerMode.AFTER_APPLY));
        PhaseTwoBranch sentA = PhaseTwoBranch.sent(A1);
        PhaseTwoBranch unvotedA = PhaseTwoBranch.aborted(silent);
        PhaseTwoBranch doneB = PhaseTwoBranch.sent(B1).with(PhaseTwoBranch.Progress.ACKNOWLEDGED);
        RetrySchedule due = new RetrySchedule(1, NOW);
        RetrySchedule later = new RetrySchedule(1, 2 * NOW);
        Map<String, Transaction> states = new LinkedHashMap<>();
        states.put("Active", new Transaction.Active(X, List.of(silent, yes), 2 * NOW));
        states.put("Active, all voted", new Transaction.Active(X, List.of(alsoYes, yes), 2 * NOW));
        states.put("Active, timeout due", new Transaction.Active(X, List.of(silent), NOW));
        states.put("Preparing", preparing(List.of(silent, yes), waiters, 2 * NOW, later));
        states.put("Preparing, repeat due", preparing(List.of(silent, yes), waiters, 2 * NOW, due));
        states.put("Preparing, timeout due", preparing(List.of(silent, yes), waiters, NOW, later));
        states.put("Deciding", new Transaction.Deciding(X, List.of(alsoYes, yes), waiters));
        states.put("Committing", committing(List.of(sentA, doneB), waiters, 2 * NOW, later));
        states.put("Committing, answer and repeat due", committing(List.of(sentA, doneB), waiters, NOW, due));
        states.put(
                "Committing, contradicted",
                committing(List.of(sentA.with(PhaseTwoBranch.Progress.CONTRADICTS)), waiters, 2 * NOW, due));
        states.put(
                "Committing, abandoned",
                committing(List.of(sentA.with(PhaseTwoBranch.Progress.ABANDONED)), List.of(), 2 * NOW, due));
        states.put("Ending", new Transaction.Ending(X, List.of(A1, B1)));
        states.put("Ending without a YES", new Transaction.Ending(X, List.of()));
        states.put("Aborting", aborting(List.of(unvotedA, doneB), 2 * NOW, later));
        states.put("Aborting, voted, repeat due", aborting(List.of(sentA), 2 * NOW, due));
        states.put("Aborting, resend deadline passed", aborting(List.of(sentA), NOW, due));
        states.put(
                "CollectingVotes",
                new ThreePhaseTransaction.CollectingVotes(preparing(List.of(silent, yes), waiters, 2 * NOW, later)));
        states.put(
                "CollectingVotes, repeat due",
                new ThreePhaseTransaction.CollectingVotes(preparing(List.of(silent, yes), waiters, 2 * NOW, due)));
        for (Stage stage : Stage.values()) {
            states.put("PreCommitting, " + stage, preCommitting(waiters, stage, due));
        }
        states.put(
                "LoggedAborting",
                new ThreePhaseTransaction.LoggedAborting(aborting(List.of(sentA, doneB), Long.MAX_VALUE, due), false));
        states.put(
                "LoggedAborting, ending",
                new ThreePhaseTransaction.LoggedAborting(aborting(List.of(doneB), Long.MAX_VALUE, due), true));
        return states;
    }

    private static Transaction preCommitting(List<WaitingRequest> waiters, Stage stage, RetrySchedule retry) {
        Proposer proposer = Proposer.first(new Quorums(3));
        return new ThreePhaseTransaction.PreCommitting(
                X, List.of(A1, B1, B2), waiters, NOW, proposer, new TreeSet<>(List.of(B1, B2)), stage, retry);
    }

    private static Transaction.Preparing preparing(
            List<EnlistedBranch> of, List<WaitingRequest> waiters, long deadline, RetrySchedule retry) {
        return new Transaction.Preparing(X, of, Names.callCounts(A1, B1), waiters, deadline, false, retry);
    }

    private static Transaction committing(
            List<PhaseTwoBranch> of, List<WaitingRequest> waiters, long answer, RetrySchedule retry) {
        return new Transaction.Committing(X, of, waiters, answer, retry);
    }

    private static Transaction.Aborting aborting(List<PhaseTwoBranch> of, long until, RetrySchedule retry) {
        return new Transaction.Aborting(X, of, AbortCause.of(AbortReason.ROLLED_BACK), until, retry);
    }

    private static Map<String, TransactionInput> inputs() {
        Map<String, TransactionInput> inputs = new LinkedHashMap<>();
        inputs.put("Begun", new TransactionInput.Begun(R2));
        inputs.put("Enlisted known", new TransactionInput.Enlisted(Names.P1, A1));
        inputs.put("Enlisted new", new TransactionInput.Enlisted(Names.P1, A2));
        inputs.put("Voted YES", new TransactionInput.Voted(Names.P1, A1, Vote.YES, 1));
        inputs.put("Voted YES, other calls", new TransactionInput.Voted(Names.P1, A1, Vote.YES, 2));
        inputs.put("Voted NO", new TransactionInput.Voted(Names.P1, A1, Vote.no("full"), 1));
        inputs.put("Voted YES with a row", new TransactionInput.Voted(Names.P1, A1, Vote.YES, 1, true));
        inputs.put("Voted READ_ONLY", new TransactionInput.Voted(Names.P1, A1, Vote.READ_ONLY, 1));
        inputs.put("Voted by an unknown branch", new TransactionInput.Voted(Names.P1, A2, Vote.no("full"), 1));
        inputs.put("DecisionQueried known", new TransactionInput.DecisionQueried(Names.P1, A1));
        inputs.put("DecisionQueried new", new TransactionInput.DecisionQueried(Names.P1, A2));
        for (BranchReport report : BranchReport.values()) {
            inputs.put("Reported " + report, new TransactionInput.Reported(Names.P1, A1, report));
        }
        inputs.put("Reported DONE by another", new TransactionInput.Reported(Names.P2, A1, BranchReport.DONE));
        inputs.put(
                "CommitRequested",
                new TransactionInput.CommitRequested(R2, AnswerMode.AFTER_APPLY, Names.callCounts(A1, B1)));
        inputs.put(
                "CommitRequested after decision",
                new TransactionInput.CommitRequested(R2, AnswerMode.AFTER_DECISION, Names.callCounts(A1, B1)));
        inputs.put(
                "RollbackRequested",
                new TransactionInput.RollbackRequested(R2, AbortCause.of(AbortReason.CALL_FAILED)));
        inputs.put("OutcomeRequested", new TransactionInput.OutcomeRequested(R2));
        inputs.put("RetryRequested", new TransactionInput.RetryRequested(R2));
        inputs.put(
                "CommitRequested in three phases",
                new TransactionInput.CommitRequested(
                        R2, AnswerMode.AFTER_APPLY, Names.callCounts(A1, B1), ProtocolKind.THREE_PHASE));
        inputs.put("AcceptorAnswered accepted", answered(new AcceptorAnswer.Accepted(FIRST)));
        inputs.put("AcceptorAnswered outbid", answered(new AcceptorAnswer.Outbid(5, Optional.of(FIRST))));
        inputs.put("AcceptorAnswered refuses to join", answered(new AcceptorAnswer.RefusedToJoin()));
        inputs.put("AcceptorAnswered knows COMMIT", answered(new AcceptorAnswer.DecisionKnown(Decision.COMMIT)));
        inputs.put("AcceptorAnswered knows ABORT", answered(new AcceptorAnswer.DecisionKnown(Decision.ABORT)));
        inputs.put("PreCommitApplied", new TransactionInput.PreCommitApplied());
        inputs.put("AbortApplied", new TransactionInput.AbortApplied());
        inputs.put("DecisionApplied", new TransactionInput.DecisionApplied());
        inputs.put("EndApplied", new TransactionInput.EndApplied());
        inputs.put("BranchClosed", new TransactionInput.BranchClosed(A1));
        inputs.put("BranchAbandoned", new TransactionInput.BranchAbandoned(A1));
        inputs.put("InstanceLost", new TransactionInput.InstanceLost(Names.P1));
        inputs.put("InstanceReconnected", new TransactionInput.InstanceReconnected(Names.P1));
        inputs.put("TimerFired", new TransactionInput.TimerFired());
        return inputs;
    }

    private static TransactionInput answered(AcceptorAnswer answer) {
        return new TransactionInput.AcceptorAnswered(Names.P1, A1, answer);
    }
}
