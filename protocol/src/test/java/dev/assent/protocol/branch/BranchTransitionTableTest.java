package dev.assent.protocol.branch;

import static dev.assent.protocol.branch.BranchScenario.OWN;
import static dev.assent.protocol.branch.BranchScenario.OWN_REF;
import static dev.assent.protocol.branch.BranchScenario.SELF;
import static dev.assent.protocol.branch.BranchScenario.TERM;
import static dev.assent.protocol.branch.BranchScenario.XID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.protocol.Transcript;
import dev.assent.protocol.Vote;
import dev.assent.protocol.branch.BranchState.End;
import dev.assent.protocol.branch.BranchState.ResendSchedule;
import dev.assent.protocol.branch.BranchState.RetryState;
import dev.assent.protocol.branch.TwoPhaseBranch.Attributes;
import dev.assent.protocol.branch.TwoPhaseBranch.BranchStep;
import dev.assent.protocol.branch.TwoPhaseBranch.BranchStepContext;
import dev.assent.protocol.branch.TwoPhaseBranch.EarlyVote;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Command.Refusal;
import dev.assent.protocol.rpc.Command.Verdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Visits every pair of branch state and input. Fails for a state or input without a sample, and for an ignored input
 * without a reason.
 */
class BranchTransitionTableTest {
    private static final long NOW = 1_000;

    /** The inputs that no single branch receives, with the reason. */
    private static final Map<Class<?>, String> NOT_FOR_A_BRANCH = Map.of(
            BranchInput.Opened.class,
            "creates a branch",
            BranchInput.PreparedListed.class,
            "finds branches that are not in memory",
            BranchInput.CommitMarkersListed.class,
            "concerns commit markers of ended branches",
            BranchInput.OfTcc.class,
            "is about a TCC branch",
            BranchInput.CommittedExternally.class,
            "the core only reports it to the leader",
            BranchInput.FencesListed.class,
            "is about TCC branches",
            Command.Draining.class,
            "is for the initiator",
            Command.Lease.class,
            "is for the initiator",
            Command.RowAnswer.class,
            "concerns the commit marker of an ended branch",
            Command.Forget.class,
            "concerns the commit marker of an ended branch");

    /** The reason that each input may be ignored. */
    private static final Map<String, String> IGNORE_REASONS = new LinkedHashMap<>();

    static {
        String doubled = "the operation is not in flight, so this is a duplicate result";
        IGNORE_REASONS.put("CommitMarkerWritten", doubled);
        IGNORE_REASONS.put("NothingWritten", doubled);
        IGNORE_REASONS.put("Prepared", doubled);
        IGNORE_REASONS.put("PrepareFailed", doubled);
        IGNORE_REASONS.put("Committed", doubled);
        IGNORE_REASONS.put("NothingFound", doubled);
        IGNORE_REASONS.put("RolledBack", doubled);
        IGNORE_REASONS.put("FoundCommitted", doubled);
        IGNORE_REASONS.put("Busy", doubled);
        IGNORE_REASONS.put("LastCall", "the branch has voted, or is ending without a vote");
        IGNORE_REASONS.put("MarkedRollbackOnly", "the branch has voted, or is ending without a vote");
        IGNORE_REASONS.put("EnlistAcknowledged", "already acknowledged, or too late");
        IGNORE_REASONS.put("EnlistRefused CLOSED", "an acknowledged branch ignores this refusal");
        IGNORE_REASONS.put("EnlistRefused ABORTED", "the branch is being resolved or has ended");
        IGNORE_REASONS.put("EnlistRefused NOT_LEADER", "not final while the xid's term may still be current");
        IGNORE_REASONS.put("Prepare", "the vote follows when the operation or call in flight has ended");
        IGNORE_REASONS.put("CommitBranch", "ignored without a YES vote; no second operation while completing");
        IGNORE_REASONS.put("AbortBranch", "already completing or ended, so no second operation");
        for (Verdict verdict : Verdict.values()) {
            IGNORE_REASONS.put(
                    "BranchAnswer " + verdict,
                    verdict == Verdict.NOT_LEADER || verdict == Verdict.ABANDON
                            ? "the timer or the next leader triggers another query"
                            : "no query is pending in this state");
        }
        IGNORE_REASONS.put("LeaderReady same", "nothing to resend to the same leader");
        IGNORE_REASONS.put("LeaderReady later", "the branch is ending, or its prepare may be a vote by now");
        IGNORE_REASONS.put("Tick", "nothing is due while an operation is in flight or after the end");
    }

    @Test
    void everyPairIsHandledOrIgnoredForAReason() {
        StringBuilder table = new StringBuilder();
        TreeSet<String> ignoredInputs = new TreeSet<>();
        for (Map.Entry<String, BranchState> state : states().entrySet()) {
            for (Map.Entry<String, BranchInput> input : inputs().entrySet()) {
                TwoPhaseBranch branch = new TwoPhaseBranch(OWN_REF, facts(state.getValue()), state.getValue());
                long leader = input.getKey().equals("LeaderReady later") ? TERM + 1 : TERM;
                BranchStepContext context = new BranchStepContext(SELF, BranchSettings.DEFAULTS, leader, NOW);
                BranchStep step = branch.on(input.getValue(), context);
                table.append(state.getKey())
                        .append(" × ")
                        .append(input.getKey())
                        .append(" → ");
                if (step.effects().isEmpty() && step.next().equals(branch)) {
                    ignoredInputs.add(input.getKey());
                    String reason = IGNORE_REASONS.get(input.getKey());
                    assertThat(reason)
                            .as("reason that %s is ignored in %s", input.getKey(), state.getKey())
                            .isNotNull();
                    table.append("nothing: ").append(reason);
                } else {
                    table.append(step.next().state().getClass().getSimpleName())
                            .append(' ')
                            .append(names(step));
                }
                table.append('\n');
            }
        }
        assertThat(ignoredInputs).as("reasons without a pair").containsAll(IGNORE_REASONS.keySet());
        Transcript.assertMatches(table.toString(), "branch", "every-pair");
    }

    @Test
    void everyStateAndInputHasASample() {
        assertThat(states().values().stream().<Class<?>>map(Object::getClass).toList())
                .containsAll(Arrays.asList(BranchState.class.getPermittedSubclasses()).stream()
                        .filter(type -> type.getSimpleName().length() > 0)
                        .toList());
        List<Class<?>> sampled = new ArrayList<>(NOT_FOR_A_BRANCH.keySet());
        inputs().values().forEach(input -> {
            sampled.add(input.getClass());
            if (input instanceof BranchInput.CommandReceived received) {
                sampled.add(received.command().getClass());
            }
        });
        assertThat(sampled).contains(BranchInput.class.getPermittedSubclasses());
        // The nested sealed type holds 3PC commands, which a two-phase branch does not handle.
        assertThat(sampled)
                .containsAll(Arrays.stream(Command.class.getPermittedSubclasses())
                        .filter(Class::isRecord)
                        .toList());
    }

    private static List<String> names(BranchStep step) {
        return step.effects().stream()
                .map(effect -> effect instanceof BranchEffect.SendNotice tell
                        ? tell.notice().getClass().getSimpleName()
                        : effect.getClass().getSimpleName())
                .toList();
    }

    private static Attributes facts(BranchState state) {
        boolean isNew = state instanceof BranchState.Active active && active.enlisting() != ResendSchedule.STOPPED;
        boolean isVoted = state instanceof BranchState.InDoubt || state instanceof BranchState.Committing;
        Optional<Vote> vote = isVoted ? Optional.of(Vote.YES) : Optional.empty();
        return new Attributes(10 * NOW, 2, 1, !isNew, Optional.empty(), vote, EarlyVote.NO);
    }

    private static Map<String, BranchState> states() {
        Map<String, BranchState> states = new LinkedHashMap<>();
        states.put("Active, not acknowledged", new BranchState.Active(new ResendSchedule(1, NOW)));
        states.put("Active", new BranchState.Active(ResendSchedule.STOPPED));
        states.put("AwaitingCalls", new BranchState.AwaitingCalls(NOW));
        states.put("WritingCommitMarker", new BranchState.WritingCommitMarker(false));
        states.put("WritingCommitMarker, abort requested", new BranchState.WritingCommitMarker(true));
        states.put("Preparing", new BranchState.Preparing(false));
        states.put("Preparing, abort requested", new BranchState.Preparing(true));
        states.put("InDoubt", new BranchState.InDoubt(0, false, 0, new ResendSchedule(1, NOW), Optional.empty()));
        states.put(
                "InDoubt, found, in its grace period",
                new BranchState.InDoubt(0, true, 2 * NOW, new ResendSchedule(0, 2 * NOW), Optional.empty()));
        states.put("Committing", new BranchState.Committing(RetryState.first(0)));
        states.put("Committing, busy", new BranchState.Committing(new RetryState(1, 0, NOW, "in use")));
        states.put("RollingBackPrepared", new BranchState.RollingBackPrepared(RetryState.first(0)));
        states.put(
                "RollingBackPrepared, busy", new BranchState.RollingBackPrepared(new RetryState(1, 0, NOW, "in use")));
        states.put("RollingBack", new BranchState.RollingBack(Optional.empty(), false));
        states.put("RollingBack, commanded", new BranchState.RollingBack(Optional.empty(), true));
        states.put("RollingBack, read only", new BranchState.RollingBack(Optional.of(Vote.READ_ONLY), false));
        for (End end : End.values()) {
            states.put("Ended " + end, new BranchState.Ended(end));
        }
        return states;
    }

    private static Map<String, BranchInput> inputs() {
        Map<String, BranchInput> inputs = new LinkedHashMap<>();
        inputs.put("CallEntered", new BranchInput.CallEntered(OWN));
        inputs.put("CallLeft", new BranchInput.CallLeft(OWN));
        inputs.put("LastCall", new BranchInput.LastCall(OWN));
        inputs.put("MarkedRollbackOnly", new BranchInput.MarkedRollbackOnly(OWN, "undone"));
        putCommand(inputs, "EnlistAcknowledged", new Command.EnlistAcknowledged(XID, OWN));
        putCommand(inputs, "EnlistRefused CLOSED", new Command.EnlistRefused(XID, OWN, Refusal.CLOSED));
        putCommand(inputs, "EnlistRefused ABORTED", new Command.EnlistRefused(XID, OWN, Refusal.ABORTED));
        putCommand(inputs, "EnlistRefused NOT_LEADER", new Command.EnlistRefused(XID, OWN, Refusal.NOT_LEADER));
        putCommand(inputs, "Prepare", new Command.Prepare(XID, OWN));
        putCommand(inputs, "CommitBranch", new Command.CommitBranch(XID, OWN));
        putCommand(inputs, "AbortBranch", new Command.AbortBranch(XID, OWN));
        for (Verdict verdict : Verdict.values()) {
            putCommand(inputs, "BranchAnswer " + verdict, new Command.BranchAnswer(XID, OWN, verdict));
        }
        inputs.put("LeaderReady same", new BranchInput.LeaderReady(0, TERM));
        inputs.put("LeaderReady later", new BranchInput.LeaderReady(0, TERM + 1));
        inputs.put("CommitMarkerWritten", new BranchInput.CommitMarkerWritten(OWN));
        inputs.put("NothingWritten", new BranchInput.NothingWritten(OWN));
        inputs.put("Prepared", new BranchInput.Prepared(OWN));
        inputs.put("PrepareFailed", new BranchInput.PrepareFailed(OWN, "failed"));
        inputs.put("Committed", new BranchInput.Committed(OWN_REF));
        inputs.put("NothingFound", new BranchInput.NothingFound(OWN_REF));
        inputs.put("RolledBack", new BranchInput.RolledBack(OWN_REF));
        inputs.put("FoundCommitted", new BranchInput.FoundCommitted(OWN_REF));
        inputs.put("Busy", new BranchInput.Busy(OWN_REF, "in use"));
        inputs.put("Tick", new BranchInput.Tick());
        return inputs;
    }

    private static void putCommand(Map<String, BranchInput> inputs, String name, Command command) {
        inputs.put(name, new BranchInput.CommandReceived(command));
    }
}
