package dev.assent.simulation.simulator;

import dev.assent.api.AbortReason;
import dev.assent.api.InstanceId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.initiator.InitiatorCore;
import dev.assent.protocol.initiator.InitiatorEffect;
import dev.assent.protocol.initiator.InitiatorInput;
import dev.assent.protocol.initiator.InitiatorSettings;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.IdRange;
import java.util.ArrayList;
import java.util.List;

/**
 * Scripts that give every possible input to a production initiator core, in every state of the initiator and of its
 * transaction.
 */
final class InitiatorScripts {
    private static final long SECOND = 1_000_000_000;
    private static final long LEASE_NANOS = 1_000 * SECOND;
    private static final long TERM = 2;
    private static final InstanceId SELF = new InstanceId("i".repeat(InstanceId.LENGTH));
    private static final TransactionId OWN = new TransactionId(ClusterModel.CLUSTER, 0, TERM, 0);
    private static final AbortCause CAUSE = AbortCause.of(AbortReason.ROLLED_BACK);
    private static final long UNUSED_REQUEST_NUMBER = 99;

    private final CoverageRecorder coverage;
    private InitiatorCore core = fresh();
    private long nowNanos;
    private long question;

    InitiatorScripts(CoverageRecorder coverage) {
        this.coverage = coverage;
    }

    List<ScriptResult> all() {
        List<ScriptResult> all = new ArrayList<>();
        for (StateInputPair pair : CoreStateMachine.BEGINNING.pairs()) {
            restart();
            on(new InitiatorInput.LeaderReady(0, TERM));
            if (pair.state().equals("WAITING")) {
                on(sample("BeginRequested"));
            }
            all.add(drive(CoreStateMachine.BEGINNING, pair));
        }
        for (StateInputPair pair : CoreStateMachine.BEGUN.pairs()) {
            if (!CoreStateMachine.BEGUN.impossible().containsKey(pair)) {
                restart();
                bring(pair.state(), isAnswer(pair.input()));
                all.add(drive(CoreStateMachine.BEGUN, pair));
            }
        }
        return all;
    }

    private ScriptResult drive(CoreStateMachine machine, StateInputPair pair) {
        if (pair.input().equals("Tick")) {
            nowNanos = Math.max(nowNanos, Math.min(core.nextDeadlineNanos(), nowNanos + LEASE_NANOS));
        }
        List<InitiatorEffect> effects = on(sample(pair.input()));
        InitiatorStateReader states = new InitiatorStateReader(core);
        states.refresh();
        String after = machine == CoreStateMachine.BEGINNING
                ? states.hasWaitingCaller() ? "WAITING" : "IDLE"
                : states.of(new InitiatorInput.XidExposed(OWN)).get(0);
        return new ScriptResult(machine, pair, "", after, List.copyOf(effects));
    }

    private static InitiatorCore fresh() {
        return new InitiatorCore(ClusterModel.CLUSTER, SELF, InitiatorSettings.DEFAULTS);
    }

    private void restart() {
        core = fresh();
        nowNanos = SECOND;
        question = UNUSED_REQUEST_NUMBER;
    }

    private List<InitiatorEffect> on(InitiatorInput input) {
        coverage.before(core, input);
        List<InitiatorEffect> effects = core.on(input, nowNanos);
        effects.forEach(effect -> {
            if (effect instanceof InitiatorEffect.SendRequest ask) {
                question = ask.number();
            }
        });
        return effects;
    }

    // ---- reaching the state ----

    private void bring(String state, boolean isAsked) {
        on(new InitiatorInput.LeaderReady(0, TERM));
        switch (state) {
            case "UNKNOWN" -> {}
            case "ASKED" -> on(new InitiatorInput.OutcomeRequested(OWN));
            case "UNEXPOSED" -> unseen(isAsked);
            case "OPENED" -> {
                unseen(true);
                on(new InitiatorInput.Answered(question, new Answer.Begun(OWN, SECOND)));
            }
            case "EXPOSED" -> {
                unseen(isAsked);
                on(new InitiatorInput.XidExposed(OWN));
            }
            case "STALE" -> {
                unseen(isAsked);
                on(new InitiatorInput.LeaderReady(0, TERM + 1));
            }
            case "ENDING" -> ending();
            case "SETTLED" -> {
                ending();
                on(new InitiatorInput.Answered(question, new Answer.Committed(List.of())));
            }
            default -> throw new AssertionError("No script leads to " + state);
        }
    }

    /**
     * Begins a transaction that the application has not used yet.
     *
     * @param isAsked whether its ID range is about to be returned, so that the core asks the leader to open the
     *     transaction
     */
    private void unseen(boolean isAsked) {
        on(sample("BeginRequested"));
        on(sample("Leased"));
        if (isAsked) {
            nowNanos += LEASE_NANOS * 8 / 10;
            on(new InitiatorInput.Tick());
        }
    }

    private void ending() {
        unseen(false);
        on(new InitiatorInput.XidExposed(OWN));
        on(sample("CommitRequested"));
    }

    // ---- the input ----

    private InitiatorInput sample(String name) {
        return switch (name) {
            case "BeginRequested" -> new InitiatorInput.BeginRequested(1, 3_600 * SECOND, SECOND);
            case "XidExposed" -> new InitiatorInput.XidExposed(OWN);
            case "CommitRequested" ->
                new InitiatorInput.CommitRequested(OWN, AnswerMode.AFTER_APPLY, new CallCounts(List.of(), true));
            case "RollbackRequested" -> new InitiatorInput.RollbackRequested(OWN, CAUSE);
            case "OutcomeRequested" -> new InitiatorInput.OutcomeRequested(OWN);
            case "Leased" -> new InitiatorInput.Leased(0, new Command.Lease(new IdRange(TERM, 0), LEASE_NANOS));
            case "LeaderReady" -> new InitiatorInput.LeaderReady(0, TERM + 1);
            case "DrainAnnounced" -> new InitiatorInput.DrainAnnounced(0, new Command.Draining(TERM, 1, true));
            case "Tick" -> new InitiatorInput.Tick();
            default -> new InitiatorInput.Answered(question, answer(name));
        };
    }

    private static boolean isAnswer(String input) {
        for (Class<?> type : Answer.class.getPermittedSubclasses()) {
            if (type.getSimpleName().equals(input)) {
                return true;
            }
        }
        return false;
    }

    private static Answer answer(String name) {
        return switch (name) {
            case "Begun" -> new Answer.Begun(OWN, SECOND);
            case "Committed" -> new Answer.Committed(List.of());
            case "Aborted" -> new Answer.Aborted(CAUSE);
            case "Pending" -> new Answer.Pending();
            case "Mixed" -> new Answer.Mixed(List.of());
            case "Hazard" -> new Answer.Hazard(List.of());
            case "OutcomeExpired" -> new Answer.OutcomeExpired();
            case "Done" -> new Answer.Done();
            case "Refused" -> new Answer.Refused(Answer.Reason.STALE_BEGIN, 0, "over");
            default -> throw new AssertionError("No sample input for " + name);
        };
    }
}
