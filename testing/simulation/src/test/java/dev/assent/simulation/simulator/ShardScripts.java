package dev.assent.simulation.simulator;

import static dev.assent.simulation.simulator.ScriptedShard.I;
import static dev.assent.simulation.simulator.ScriptedShard.P;
import static dev.assent.simulation.simulator.ScriptedShard.TERM;

import dev.assent.api.TransactionId;
import dev.assent.protocol.access.AuditedAction;
import dev.assent.protocol.access.Identity;
import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.HeuristicKind;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.rpc.IdRange;
import dev.assent.protocol.rpc.Notice;
import java.util.ArrayList;
import java.util.List;

/** Scripts that give every input to a production shard core in every state, for a transaction that it has not seen. */
final class ShardScripts {
    private final CoverageRecorder coverage;

    ShardScripts(CoverageRecorder coverage) {
        this.coverage = coverage;
    }

    List<ScriptResult> all() {
        List<ScriptResult> all = new ArrayList<>();
        for (StateInputPair pair : CoreStateMachine.SHARD.pairs()) {
            all.add(drive(pair, ""));
            if (pair.input().equals("LeaderStarted")) {
                all.add(drive(pair, "of the next term"));
                all.add(drive(pair, "own, stale"));
            } else if (pair.input().equals("CommitDecided")) {
                all.add(drive(pair, "of the current term, stale"));
            }
        }
        return all;
    }

    private ScriptResult drive(StateInputPair pair, String variant) {
        ScriptedShard shard = new ScriptedShard(coverage);
        if (pair.state().equals("AWAITING")) {
            shard.awaits();
        } else if (pair.state().equals("READY")) {
            shard.leads();
        }
        List<Effect> effects = give(shard, pair.input(), variant);
        return new ScriptResult(CoreStateMachine.SHARD, pair, variant, shard.shardState(), List.copyOf(effects));
    }

    private static List<Effect> give(ScriptedShard shard, String input, String variant) {
        TransactionId xid = shard.xid(3);
        if (variant.equals("of the current term, stale")) {
            return shard.on(new Input.Applied(TERM, ScriptedShard.decision(xid), false));
        }
        return switch (input) {
            case "LeadershipWon" -> shard.on(new Input.LeadershipWon());
            case "LeadershipLost" -> shard.on(new Input.LeadershipLost());
            case "SessionOpened" -> shard.opens(P, "a");
            case "SessionRenewed" -> shard.on(new Input.SessionRenewed(P));
            case "SessionClosed" -> shard.on(new Input.SessionClosed(P, false));
            case "DrainRequested" -> shard.on(new Input.DrainRequested(1_000_000_000));
            case "DrainCanceled" -> shard.on(new Input.DrainCanceled());
            case "DrainReported" -> shard.receive(I, new Notice.DrainReported(TERM, 1, false));
            case "Tick" -> shard.ticks();
            case "IdRangeRequested" -> shard.receive(I, new Notice.IdRangeRequested());
            case "IdRangeReturned" -> shard.receive(I, new Notice.IdRangeReturned(IdRange.of(xid)));
            case "LeaderStarted" -> started(shard, variant);
            case "ClusterCreated",
                    "CommitDecided",
                    "Ended",
                    "Forgotten",
                    "HeuristicFound",
                    "Abandoned",
                    "Settled",
                    "Audited" -> shard.applied(shard.core.isReady() ? TERM : 1, record(xid, input));
            case "Enlist", "Voted", "DecisionQueried", "Reported", "RowQueried" ->
                shard.receive(P, TransactionScripts.notice(xid, input, ""));
            default -> shard.asked(TransactionScripts.request(xid, input));
        };
    }

    private static List<Effect> started(ScriptedShard shard, String variant) {
        if (variant.equals("of the next term")) {
            return shard.applied(TERM + 1, new LogRecord.LeaderStarted(new NodeId("n2"), 9));
        } else if (variant.equals("own, stale")) {
            return shard.on(new Input.Applied(TERM, ScriptedShard.ownStart(), false));
        }
        return shard.applied(TERM, ScriptedShard.ownStart());
    }

    private static LogRecord record(TransactionId xid, String name) {
        return switch (name) {
            case "ClusterCreated" -> new LogRecord.ClusterCreated(ClusterModel.CLUSTER, ScriptedShard.SHARD, 1);
            case "CommitDecided" ->
                ScriptedShard.decision(new TransactionId(ClusterModel.CLUSTER, ScriptedShard.SHARD, 1, 3));
            case "Ended" -> new LogRecord.Ended(xid);
            case "Forgotten" -> new LogRecord.Forgotten(IdRange.of(xid));
            case "HeuristicFound" -> ScriptedShard.heuristic(xid, HeuristicKind.ROLLED_BACK);
            case "Abandoned" -> new LogRecord.Abandoned(xid, ScriptedShard.A, "ops", "gone");
            case "Settled" -> new LogRecord.Settled(xid, ScriptedShard.A, "ops", "looked");
            case "Audited" -> new LogRecord.Audited(1, new Identity("ops"), new AuditedAction("transfer", "n2", ""));
            default -> throw new AssertionError("No sample record for " + name);
        };
    }
}
