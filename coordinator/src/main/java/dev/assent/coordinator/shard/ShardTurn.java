package dev.assent.coordinator.shard;

import dev.assent.protocol.coordinator.CoordinatorCore;
import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.coordinator.RequestId;
import dev.assent.protocol.coordinator.ShardIdentity;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.protocol.rpc.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Runs one iteration of the shard loop: passes the inputs to the core and executes the effects. It has no thread or
 * queue, so tests can drive it directly. Not thread-safe.
 *
 * <p>Each iteration submits the batch first, because every commit waits for it. Replies and commands follow. The core
 * emits them only after the records that they depend on are applied and valid.
 */
final class ShardTurn {
    /** The interval at which a step-down is retried while Raft still reports this node as the leader. */
    private static final long STEP_DOWN_AGAIN_NANOS = 1_000_000_000L;

    private final ShardIdentity identity;
    private final CoordinatorCore core;
    private final ShardPorts ports;
    private final Clocks clocks;
    private final Batcher batcher;
    private final FaultProbe faults;
    private final List<Effect> outbox = new ArrayList<>();
    private final List<CompletableFuture<Effect.Drained>> drains = new ArrayList<>();
    private long nowNanos;
    private int effectCount;
    private boolean isRaftLeader;
    private long stepDownAgainAtNanos = Long.MAX_VALUE;
    private long readyTerm;

    ShardTurn(ShardIdentity identity, CoordinatorCore core, ShardPorts ports, LoopSettings settings, Clocks clocks) {
        this.identity = identity;
        this.core = core;
        this.ports = ports;
        this.clocks = clocks;
        this.batcher = new Batcher(settings);
        this.faults = new FaultProbe(ports.faults());
    }

    /** Returns the term in which this node is the ready leader, or 0. */
    long readyTerm() {
        return readyTerm;
    }

    /** Returns the time of the next iteration if nothing arrives, or {@link Long#MAX_VALUE} if none is needed. */
    long nextDeadlineNanos() {
        long own = Math.min(batcher.nextDeadlineNanos(), stepDownAgainAtNanos);
        return Math.min(own, core.nextDeadlineNanos());
    }

    /** Processes the items and executes the resulting effects. */
    void run(List<InboxItem> items) {
        nowNanos = clocks.monotonicNanos().getAsLong();
        effectCount = 0;
        for (InboxItem item : items) {
            process(item);
        }
        // Tick after the inputs, so that an input that arrived in time wins over a deadline that passed while it was
        // queued.
        if (core.nextDeadlineNanos() <= nowNanos) {
            feed(new Input.Tick());
        }
        submitBatch();
        stepDownIfBatchTimedOut();
        deliver();
        for (InboxItem item : items) {
            if (item instanceof InboxItem.Arrived arrived) {
                arrived.done().run();
            }
        }
        ports.observer()
                .turnEnded(
                        identity.shard(),
                        items.size(),
                        effectCount,
                        clocks.monotonicNanos().getAsLong() - nowNanos);
    }

    /** Steps down permanently and discards all pending records and replies. */
    void abandon() {
        batcher.clear();
        outbox.clear();
        ports.log().stepDown();
        endReadiness();
        ports.commandSender().flush();
    }

    private void process(InboxItem item) {
        if (item instanceof InboxItem.Arrived arrived) {
            arrived.inputs().forEach(this::feed);
        } else if (item instanceof InboxItem.BatchApplied applied) {
            applied(applied);
        } else if (item instanceof InboxItem.BatchRefused refused) {
            if (refused.loop() == identity.loop()) {
                batcher.refused(refused.number(), nowNanos);
            }
        } else if (item instanceof InboxItem.LeadershipWon) {
            faults.at(FaultPoint.LEADER_ELECTED);
            isRaftLeader = true;
            stepDownAgainAtNanos = Long.MAX_VALUE;
            feed(new Input.LeadershipWon());
        } else if (item instanceof InboxItem.LeadershipLost) {
            isRaftLeader = false;
            stepDownAgainAtNanos = Long.MAX_VALUE;
            leadershipEnded();
        } else if (item instanceof InboxItem.Drain drain) {
            drains.add(drain.result());
            feed(new Input.DrainRequested(drain.timeoutNanos()));
        } else if (item instanceof InboxItem.Query<?> asked) {
            asked.answerFrom(core, nowNanos);
        } else if (item instanceof InboxItem.LogFailed failed) {
            throw new LogFailedException(failed.cause());
        }
    }

    private void applied(InboxItem.BatchApplied batch) {
        boolean isOwn = batch.loop() == identity.loop();
        if (isOwn) {
            batcher.applied(batch.number(), nowNanos);
        }
        for (Input.Applied record : batch.records()) {
            if (isOwn) {
                faults.ownApplied(record);
            }
            feed(record);
        }
    }

    private void leadershipEnded() {
        faults.at(FaultPoint.LEADER_LOST);
        batcher.clear();
        // An unsent announcement from this iteration would otherwise follow the loss of leadership.
        outbox.removeIf(Effect.AnnounceReady.class::isInstance);
        endReadiness();
        feed(new Input.LeadershipLost());
        // Records that the core has just appended must not enter a later term.
        batcher.clear();
    }

    private void endReadiness() {
        readyTerm = 0;
        ports.commandSender().announceLost();
    }

    private void feed(Input input) {
        faults.beforeInput(input);
        ports.observer().input(identity.shard(), input, nowNanos);
        List<Effect> effects = core.on(input, nowNanos);
        effectCount += effects.size();
        for (Effect effect : effects) {
            ports.observer().effect(identity.shard(), effect, nowNanos);
            if (effect instanceof Effect.Append append) {
                batcher.add(stamped(append.record()), nowNanos);
            } else {
                outbox.add(effect);
            }
        }
    }

    private LogRecord stamped(LogRecord record) {
        if (record instanceof LogRecord.Audited audited) {
            return audited.at(clocks.wallMillis().getAsLong());
        }
        return record instanceof LogRecord.CommitDecided decided
                ? new LogRecord.CommitDecided(
                        decided.xid(), decided.branches(), clocks.wallMillis().getAsLong())
                : record;
    }

    private void submitBatch() {
        batcher.next(nowNanos).ifPresent(batch -> {
            faults.beforeAppend(batch.records());
            ports.log().append(identity.loop(), batch.number(), batch.records());
            ports.observer().batchSubmitted(identity.shard(), batch.records());
            faults.appended(batch.records());
        });
    }

    /**
     * Steps down if a batch has had no result for too long. This leader cannot decide anything, and the next leader's
     * log resolves the batch.
     */
    private void stepDownIfBatchTimedOut() {
        if (batcher.uncertainAtNanos() <= nowNanos) {
            leadershipEnded();
            stepDown();
        } else if (stepDownAgainAtNanos <= nowNanos) {
            stepDown();
        }
    }

    private void stepDown() {
        ports.log().stepDown();
        stepDownAgainAtNanos = isRaftLeader ? nowNanos + STEP_DOWN_AGAIN_NANOS : Long.MAX_VALUE;
    }

    private void deliver() {
        for (Effect effect : outbox) {
            faults.beforeDelivery(effect);
            deliver(effect);
        }
        outbox.clear();
        ports.commandSender().flush();
        faults.flushed();
    }

    private void deliver(Effect effect) {
        if (effect instanceof Effect.Send send) {
            ports.commandSender().send(send.to(), send.command());
        } else if (effect instanceof Effect.Reply reply) {
            reply(reply.request(), reply.answer());
        } else if (effect instanceof Effect.AnnounceReady ready) {
            readyTerm = ready.term();
            ports.commandSender().announceReady(ready.term());
        } else if (effect instanceof Effect.Drained drained) {
            // Complete asynchronously, so that the transfer cannot block the shard thread.
            drains.forEach(result -> result.completeAsync(() -> drained));
            drains.clear();
        } else if (effect instanceof Effect.StepDown) {
            batcher.clear();
            endReadiness();
            stepDown();
        }
    }

    private void reply(RequestId request, Answer answer) {
        if (request.origin().equals(UnaryReplySink.ORIGIN)) {
            ports.replies().reply(request, answer);
        } else {
            ports.commandSender().reply(request, answer);
        }
    }

    /** Thrown when the Raft log can no longer be written or applied. */
    static final class LogFailedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        LogFailedException(String cause) {
            super(cause);
        }
    }
}
