package dev.assent.simulation.simulator;

import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.protocol.rpc.Command;
import dev.assent.simulation.simulator.FaultEffect.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Executes the effects of a shard loop one by one at the end of an iteration. */
final class ShardOutbox {
    private final ShardReplica replica;
    private final SimulatedNode node;
    private final ClusterModel model;
    private final int shard;
    private final LoopThread thread;
    private final Runnable stepsDown;
    private final List<Effect> waiting = new ArrayList<>();
    private final ArrayDeque<Effect.Send> prepares = new ArrayDeque<>();
    private final List<Command> preparesOnTheirWay = new ArrayList<>();
    private int preparesSent;
    private int sent;

    /**
     * Creates an empty outbox.
     *
     * @param stepsDown runs when the core requests a step-down
     */
    ShardOutbox(ShardReplica replica, LoopThread thread, Runnable stepsDown) {
        this.replica = replica;
        this.node = replica.node;
        this.model = node.model;
        this.shard = replica.group.shard;
        this.thread = thread;
        this.stepsDown = stepsDown;
    }

    void add(Effect effect) {
        waiting.add(effect);
    }

    /** Drops unsent leader announcements, which would otherwise follow the loss of the leadership. */
    void dropAnnouncements() {
        waiting.removeIf(Effect.AnnounceReady.class::isInstance);
    }

    void clear() {
        waiting.clear();
        prepares.clear();
        preparesOnTheirWay.clear();
        preparesSent = 0;
        sent = 0;
    }

    /** Executes the next step. Returns false if none is left. */
    boolean step() {
        if (sent < waiting.size()) {
            executeAtFaultPoint(waiting.get(sent));
            return true;
        }
        Effect.Send prepare = prepares.peek();
        if (prepare == null) {
            clear();
            return false;
        }
        if (!thread.at(FaultPoint.PREPARE_SENT, prepare).isHalt()) {
            prepares.remove();
        } else if (!node.isAlive && preparesOnTheirWay.size() == preparesSent) {
            node.inFlightAtCrash.prepares(preparesOnTheirWay);
        }
        return true;
    }

    private void executeAtFaultPoint(Effect effect) {
        Kind effectKind = effect instanceof Effect.StepDown || effect instanceof Effect.Drained
                ? Kind.PROCEEDS
                : thread.atPointOrStep(ShardLoopFaultPoints.before(effect), effect);
        if (effectKind.isHalt()) {
            return;
        }
        sent++;
        if (effectKind != Kind.DROPPED) {
            deliver(effect);
        }
        if (effectKind == Kind.DUPLICATED && !ShardLoopFaultPoints.comesOnce(effect)) {
            deliver(effect);
        }
    }

    private void deliver(Effect effect) {
        if (effect instanceof Effect.Send send) {
            model.trace(node, () -> "  sends " + send.to() + " " + send.command());
            boolean isOnItsWay = node.send(send.to(), shard, send.command());
            model.checker.onCommandSent(send);
            if (send.command() instanceof Command.Prepare) {
                prepares.add(send);
                preparesSent++;
                if (isOnItsWay) {
                    preparesOnTheirWay.add(send.command());
                }
            }
        } else if (effect instanceof Effect.Reply reply) {
            model.trace(node, () -> "  answers " + reply.request() + " " + reply.answer());
            node.reply(reply.request(), reply.answer());
        } else if (effect instanceof Effect.AnnounceReady ready) {
            model.trace(node, () -> "leads shard " + shard + " in term " + ready.term());
            if (replica.state.decisions().stream().anyMatch(this::isOfAnotherLeader)) {
                model.goals.reach(CoverageGoal.LEADER_CHANGED_AFTER_DECISION);
            }
            node.announceReady(shard, ready.term());
        } else if (effect instanceof Effect.Drained drained) {
            node.drained(replica, drained);
        } else if (effect instanceof Effect.StepDown) {
            stepsDown.run();
        }
    }

    private boolean isOfAnotherLeader(LogRecord.CommitDecided decided) {
        return model.checker.of(decided.xid()).decidedByLoop != replica.loop;
    }
}
