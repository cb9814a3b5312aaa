package dev.assent.simulation.simulator;

import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.simulation.simulator.FaultEffect.Kind;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Models the loop of a shard on one node. An iteration feeds all arrived inputs to the core, fires due timers, submits
 * batches, and then sends the outputs. At each fault point the node can crash, and the thread can pause or throw. ADR
 * 15 explains why the simulator does not run the production class.
 */
final class SimulatedShardLoop {
    private final ShardReplica replica;
    private final SimulatedNode node;
    private final ClusterModel model;
    private final int shard;
    private final SimulatedBatcher batches;
    private final ArrayDeque<Object> inbox = new ArrayDeque<>();
    private final WakeUpTimer alarm;

    private final LoopThread thread;
    private final BatchSubmitter submissions;
    private final ShardOutbox outbox;
    private final ShardInputObserver observer;
    private final HostileParticipant hostile;

    // The remaining work of the current iteration. The thread can pause between any two steps.
    private final ArrayDeque<Object> arrivals = new ArrayDeque<>();
    private final ArrayDeque<AppliedRecord> applied = new ArrayDeque<>();
    private Stage stage = Stage.NONE;

    private record AppliedRecord(Input.Applied record, boolean isOwn) {}

    /** The stages of an iteration, in order. */
    private enum Stage {
        NONE,
        ARRIVALS,
        TIME,
        BATCHES,
        GIVING_UP,
        OUTBOX
    }

    private long stalledUntilNanos;
    private boolean isRaftLeader;
    private long stepDownAgainAtNanos = Long.MAX_VALUE;
    /** The leadership for which the loop last requested a step-down. */
    private SimulatedRaftGroup.@Nullable Tail givenUp;
    /** Whether the leadership was lost and not regained. The next field tracks messages in that period. */
    private boolean hasLost;

    private boolean hasReceivedMessages;
    private boolean isStopped;

    SimulatedShardLoop(ShardReplica replica) {
        this.replica = replica;
        this.node = replica.node;
        this.model = node.model;
        this.shard = replica.group.shard;
        this.batches = new SimulatedBatcher(model.parameters.log());
        this.alarm = new WakeUpTimer(node, this::turn);
        this.thread = new LoopThread(node, this::onFailure);
        this.submissions = new BatchSubmitter(replica, batches, thread);
        this.outbox = new ShardOutbox(replica, thread, this::onStepDownRequested);
        this.observer = new ShardInputObserver(replica);
        this.hostile = new HostileParticipant(replica);
    }

    void offer(Input input) {
        arrived(input);
    }

    void applied(LogEntry entry, List<Input.Applied> records) {
        if (model.faults.shouldInject(FaultKind.INBOX_LATE, node.rng)) {
            long late = model.random.between(RandomPurpose.AMOUNT, node.rng, 5, 1_500) * ModelParameters.MILLI;
            stalledUntilNanos = Math.max(stalledUntilNanos, model.nowNanos + late);
        }
        observer.applied(records.size());
        arrived(new LoopEvent.Applied(entry, records));
    }

    /** Handles the crash of the node. */
    void nodeDied() {
        observer.stopsLeading();
    }

    void refused(long batch) {
        arrived(new LoopEvent.Refused(batch));
    }

    void won() {
        arrived(new LoopEvent.Won(false));
    }

    void wonAgain() {
        arrived(new LoopEvent.Won(true));
    }

    void logFailed() {
        arrived(new LoopEvent.LogFailed());
    }

    void lost() {
        arrived(new LoopEvent.Lost());
    }

    private void arrived(Object item) {
        if (!isStopped) {
            inbox.add(item);
            wake();
        }
    }

    void wake() {
        alarm.set(Math.max(model.nowNanos + 20 * ModelParameters.MICRO, stalledUntilNanos));
    }

    // ---- one iteration ----

    /** Resumes a paused iteration, or starts one with the inputs that have arrived. */
    private void turn() {
        if (isStopped) {
            return;
        }
        if (stage == Stage.NONE) {
            arrivals.addAll(inbox);
            inbox.clear();
            stage = Stage.ARRIVALS;
        }
        while (stage != Stage.NONE && node.isAlive && !isStopped && !thread.isHeld()) {
            step();
        }
        if (thread.isHeld()) {
            alarm.set(thread.heldUntilNanos());
        } else if (node.isAlive && !isStopped) {
            long core = node.virtualNanos(replica.core.nextDeadlineNanos());
            long own = Math.min(batches.nextDeadlineNanos(), stepDownAgainAtNanos);
            alarm.set(Math.max(Math.min(core, own), model.nowNanos + 1));
            if (!inbox.isEmpty()) {
                wake();
            }
        }
    }

    private void step() {
        switch (stage) {
            case ARRIVALS -> arrival();
            case TIME -> time();
            case BATCHES -> stage = submissions.step() ? Stage.BATCHES : Stage.GIVING_UP;
            case GIVING_UP -> giveUpIfUncertain();
            case OUTBOX -> stage = outbox.step() ? Stage.OUTBOX : Stage.NONE;
            case NONE -> throw new AssertionError("No iteration is in progress");
        }
    }

    private void arrival() {
        if (!applied.isEmpty()) {
            record();
            return;
        }
        Object item = arrivals.peek();
        if (item == null) {
            stage = Stage.TIME;
            return;
        }
        Kind effectKind = thread.at(ShardLoopFaultPoints.before(item), item);
        if (effectKind.isHalt()) {
            return;
        }
        arrivals.remove();
        if (effectKind != Kind.DROPPED) {
            process(item);
        }
        if (effectKind == Kind.DUPLICATED && !ShardLoopFaultPoints.comesOnce(item)) {
            process(item);
        }
    }

    private void record() {
        AppliedRecord next = applied.element();
        FaultPoint point = next.isOwn ? ShardLoopFaultPoints.beforeApplied(next.record) : null;
        if (!thread.at(point, next.record.record()).isHalt()) {
            applied.remove();
            feed(next.record);
        } else if (!node.isAlive) {
            observer.crashedBefore(next.record);
        }
    }

    private void time() {
        if (replica.core.nextDeadlineNanos() <= node.clockNanos()) {
            feed(new Input.Tick());
        }
        stage = Stage.BATCHES;
    }

    private void giveUpIfUncertain() {
        if (batches.uncertainAtNanos() <= model.nowNanos) {
            if (thread.at(FaultPoint.LEADER_LOST, replica).isHalt()) {
                return;
            }
            if (batches.isResultUnknown(model.nowNanos)) {
                model.goals.reach(CoverageGoal.LEADER_GAVE_UP_UNCERTAIN);
            }
            leadershipEnded();
            stepDown();
        } else if (stepDownAgainAtNanos <= model.nowNanos) {
            if (replica.leading() == givenUp && givenUp != null) {
                model.goals.reach(CoverageGoal.STEP_DOWN_REPEATED);
            }
            stepDown();
        }
        stage = Stage.OUTBOX;
    }

    private void stepDown() {
        givenUp = replica.leading();
        replica.stepDown();
        stepDownAgainAtNanos = isRaftLeader ? model.nowNanos + ModelParameters.SECOND : Long.MAX_VALUE;
    }

    /** Steps down at the core's request. */
    private void onStepDownRequested() {
        batches.clear();
        node.announceLost(shard);
        stepDown();
    }

    /** Handles an exception. The core may be halfway through a step, so the shard stops now and its node soon. */
    private void onFailure() {
        model.goals.reach(CoverageGoal.LOOP_BROKE_DOWN);
        stopPermanently();
        replica.stepDown();
        node.endsSoon();
    }

    private void process(Object item) {
        if (item instanceof Input input) {
            feed(input);
        } else if (item instanceof LoopEvent.Applied event) {
            boolean isOwn = event.entry().loop == replica.loop;
            if (isOwn) {
                batches.applied(event.entry().batch);
            }
            event.records().forEach(record -> applied.add(new AppliedRecord(record, isOwn)));
        } else if (item instanceof LoopEvent.Refused refused) {
            batches.refused(refused.batch(), model.nowNanos);
        } else if (item instanceof LoopEvent.Won won) {
            if (won.isAgain() && hasReceivedMessages) {
                model.goals.reach(CoverageGoal.MESSAGE_BETWEEN_LOST_AND_WON);
            }
            hasLost = false;
            isRaftLeader = true;
            stepDownAgainAtNanos = Long.MAX_VALUE;
            feed(new Input.LeadershipWon());
        } else if (item instanceof LoopEvent.Lost) {
            hasLost = true;
            hasReceivedMessages = false;
            isRaftLeader = false;
            stepDownAgainAtNanos = Long.MAX_VALUE;
            leadershipEnded();
        } else if (item instanceof LoopEvent.LogFailed) {
            model.goals.reach(CoverageGoal.LOOP_ENDED);
            stopPermanently();
        }
    }

    /** Stops the loop permanently. Pending records and answers are dropped, and no further input is accepted. */
    private void stopPermanently() {
        model.trace(node, () -> "stops the loop of shard " + shard);
        observer.stopsLeading();
        isStopped = true;
        inbox.clear();
        arrivals.clear();
        applied.clear();
        batches.clear();
        outbox.clear();
        node.announceLost(shard);
    }

    private void leadershipEnded() {
        batches.clear();
        outbox.dropAnnouncements();
        node.announceLost(shard);
        feed(new Input.LeadershipLost());
        batches.clear();
    }

    private void feed(Input input) {
        observer.before(input);
        model.coverage.before(replica.core, input, node.clockNanos());
        List<Effect> effects = replica.core.on(hostile.authenticated(input), node.clockNanos());
        model.coverage.after(effects);
        observer.after(input, effects);
        hostile.maybeAttack(node.clockNanos());
        hasReceivedMessages |= hasLost && input instanceof Input.NoticeReceived;
        if (model.isTraced() && !(input instanceof Input.SessionRenewed) && !(input instanceof Input.Tick)) {
            boolean isRelevant = !(input instanceof Input.Applied) || replica.core.isReady();
            if (isRelevant) {
                model.trace(node, () -> "shard " + shard + " receives " + input);
            }
        }
        for (Effect effect : effects) {
            if (effect instanceof Effect.Append append) {
                batches.add(append.record(), model.nowNanos);
            } else {
                outbox.add(effect);
            }
        }
    }
}
