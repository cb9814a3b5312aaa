package dev.assent.simulation.simulator;

import static dev.assent.simulation.simulator.ScriptedShard.A;
import static dev.assent.simulation.simulator.ScriptedShard.B;
import static dev.assent.simulation.simulator.ScriptedShard.P;
import static dev.assent.simulation.simulator.ScriptedShard.Q;
import static dev.assent.simulation.simulator.ScriptedShard.TERM;

import dev.assent.api.TransactionId;
import dev.assent.protocol.Vote;
import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.HeuristicKind;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Scripts that give every possible input to a transaction in a production shard core, in every state. */
final class TransactionScripts {
    private final CoverageRecorder coverage;

    TransactionScripts(CoverageRecorder coverage) {
        this.coverage = coverage;
    }

    List<ScriptResult> all() {
        List<ScriptResult> all = new ArrayList<>();
        for (StateInputPair pair : CoreStateMachine.TRANSACTION.pairs()) {
            if (!CoreStateMachine.TRANSACTION.impossible().containsKey(pair)) {
                for (String variant : variants(pair.input())) {
                    all.add(drive(pair, variant));
                }
            }
        }
        return all;
    }

    /**
     * Attempts the impossible pairs that the log, the memory or the timers should prevent. The recorded coverage shows
     * whether they did.
     */
    void tryTheImpossible() {
        for (StateInputPair pair : CoreStateMachine.TRANSACTION.impossible().keySet()) {
            boolean isOver = Set.of("COMMITTED", "ABORTED", "ELSEWHERE").contains(pair.state());
            boolean isTimely = Set.of("InstanceLost", "InstanceReconnected", "TimerFired", "Abandoned")
                    .contains(pair.input());
            if (isOver || isTimely) {
                drive(pair, "");
            }
        }
    }

    private static List<String> variants(String input) {
        return switch (input) {
            case "Voted" -> List.of("YES", "NO", "READ_ONLY");
            case "Reported" -> List.of("DONE", "NOTHING_FOUND", "FOUND_COMMITTED", "NOT_MINE");
            default -> List.of("");
        };
    }

    private ScriptResult drive(StateInputPair pair, String variant) {
        ScriptedShard shard = new ScriptedShard(coverage);
        TransactionId xid = bring(shard, pair);
        List<Effect> effects = give(shard, xid, pair, variant);
        return new ScriptResult(CoreStateMachine.TRANSACTION, pair, variant, shard.stateOf(xid), List.copyOf(effects));
    }

    // ---- reaching the state ----

    private static TransactionId bring(ScriptedShard shard, StateInputPair pair) {
        boolean isRecord = pair.input().equals("Ended") || pair.input().equals("HeuristicFound");
        boolean isListed = pair.state().equals("COMMITTING") || pair.state().equals("ENDING");
        if (isRecord && isListed && !pair.toString().equals("ENDING × Ended")) {
            // The current leader cannot have appended this record here, but a deposed leader's record can arrive late.
            TransactionId xid = shard.resumed();
            if (pair.state().equals("ENDING")) {
                shard.done(xid);
            }
            return xid;
        }
        shard.leads();
        TransactionId xid = shard.xid(3);
        switch (pair.state()) {
            case "ACTIVE" -> shard.active(xid);
            case "PREPARING" -> shard.preparing(xid);
            case "DECIDING" -> {
                if (pair.input().equals("Ended")) {
                    shard.decidingWithoutEffect(xid);
                } else {
                    shard.deciding(xid);
                }
            }
            case "COMMITTING" -> shard.committing(xid);
            case "ENDING" -> shard.ending(xid);
            case "COMMITTED" -> committed(shard, xid, pair.input());
            case "ABORTING" -> shard.aborting(xid);
            case "ABORTED" -> shard.aborted(xid);
            case "EXPIRED" -> {
                shard.expired(xid);
                boolean isOfAborted =
                        pair.input().equals("HeuristicFound") || pair.input().equals("Settled");
                return isOfAborted ? shard.xid(4) : xid;
            }
            case "UNKNOWN" -> {}
            case "ELSEWHERE" -> {
                return new TransactionId(ClusterModel.CLUSTER, 1, TERM, 3);
            }
            default -> throw new AssertionError("No script leads to " + pair.state());
        }
        return xid;
    }

    /** Commits the transaction. For Settled, one branch must have been rolled back heuristically. */
    private static void committed(ScriptedShard shard, TransactionId xid, String input) {
        if (input.equals("Settled")) {
            shard.committing(xid);
            shard.applied(TERM, ScriptedShard.heuristic(xid, HeuristicKind.ROLLED_BACK));
            shard.done(xid);
            shard.applied(TERM, new LogRecord.Ended(xid));
        } else {
            shard.committed(xid);
        }
    }

    // ---- the input ----

    private List<Effect> give(ScriptedShard shard, TransactionId xid, StateInputPair pair, String variant) {
        return switch (pair.input()) {
            case "InstanceLost" -> shard.on(new Input.SessionClosed(Q, true));
            case "InstanceReconnected" -> shard.opens(Q, "b");
            case "TimerFired" -> shard.ticks();
            case "CommitDecided" -> shard.applied(TERM, ScriptedShard.decision(xid));
            case "Ended" -> shard.applied(TERM, new LogRecord.Ended(xid));
            case "HeuristicFound" -> shard.applied(TERM, ScriptedShard.heuristic(xid, kindIn(pair.state())));
            case "Abandoned" -> shard.applied(TERM, new LogRecord.Abandoned(xid, A, "ops", "gone"));
            case "Settled" -> settled(shard, xid, pair.state());
            case "Begin", "Commit", "Rollback", "OutcomeQuery", "Retry", "Abandon", "Settle" ->
                shard.asked(request(xid, pair.input()));
            default -> shard.receive(P, notice(xid, pair.input(), variant));
        };
    }

    private static HeuristicKind kindIn(String state) {
        boolean isListed = state.equals("COMMITTING") || state.equals("ENDING");
        return isListed ? HeuristicKind.ROLLED_BACK : HeuristicKind.COMMITTED;
    }

    private static List<Effect> settled(ScriptedShard shard, TransactionId xid, String state) {
        if (state.equals("COMMITTING")) {
            shard.applied(TERM, new LogRecord.Abandoned(xid, A, "ops", "gone"));
        } else if (!state.equals("COMMITTED")) {
            shard.applied(TERM, ScriptedShard.heuristic(xid, kindIn(state)));
        }
        return shard.applied(TERM, new LogRecord.Settled(xid, A, "ops", "looked"));
    }

    static Request request(TransactionId xid, String name) {
        return switch (name) {
            case "Begin" -> new Request.Begin(Optional.of(xid), 0);
            case "Commit" -> ScriptedShard.commit(xid);
            case "Rollback" -> new Request.Rollback(xid, ScriptedShard.ROLLED_BACK);
            case "OutcomeQuery" -> new Request.OutcomeQuery(xid);
            case "Retry" -> new Request.Retry(xid);
            case "Audit" -> new Request.Audit();
            case "Abandon" -> new Request.Abandon(xid, B, "ops", "gone");
            case "Settle" -> new Request.Settle(xid, B, "ops", "looked");
            default -> throw new AssertionError("No sample request for " + name);
        };
    }

    static Notice notice(TransactionId xid, String name, String variant) {
        return switch (name) {
            case "Enlist" -> new Notice.Enlist(xid, A, 0);
            case "Voted" -> new Notice.Voted(xid, A, vote(variant), 1);
            case "DecisionQueried" -> new Notice.DecisionQueried(xid, A);
            case "Reported" ->
                new Notice.Reported(xid, A, variant.isEmpty() ? BranchReport.DONE : BranchReport.valueOf(variant));
            case "RowQueried" -> new Notice.RowQueried(xid, A);
            default -> throw new AssertionError("No sample message for " + name);
        };
    }

    private static Vote vote(String variant) {
        return switch (variant) {
            case "NO" -> Vote.no("full");
            case "READ_ONLY" -> Vote.READ_ONLY;
            default -> Vote.YES;
        };
    }
}
