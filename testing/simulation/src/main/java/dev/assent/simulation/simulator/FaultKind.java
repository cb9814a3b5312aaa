package dev.assent.simulation.simulator;

/** The kinds of random faults. In each run, a kind is off, rare or frequent. The shrinker can disable each kind. */
public enum FaultKind {
    /** A node crashes and restarts from its disk. */
    NODE_CRASH(0, 0),
    /** A node crashes between two steps that have no fault point. */
    NODE_CRASH_AT_STEP(500, 5_000),
    /** A node stops gracefully: it drains its shards, transfers their leaderships, closes and restarts. */
    NODE_STOPPED(0, 0),
    /** A participant crashes, and may restart. */
    PROCESS_CRASH(0, 0),
    /** A participant stops and disconnects gracefully from every node. */
    PROCESS_STOPPED(0, 0),
    /** A participant crashes between two steps that have no fault point. */
    PROCESS_CRASH_AT_STEP(300, 3_000),
    /** A new incarnation of a participant starts while the old one still runs. */
    INSTANCE_MOVED(0, 0),
    /** A node or a participant pauses and then continues. */
    PAUSE(0, 0),
    /** Clocks drift and jump forward. */
    CLOCK(0, 0),
    /** A message is lost. */
    MESSAGE_LOST(1_000, 30_000),
    /** A message arrives twice. */
    MESSAGE_DOUBLED(2_000, 50_000),
    /** A message is overtaken by later ones. */
    MESSAGE_OVERTAKEN(2_000, 50_000),
    /** A message is delayed. */
    MESSAGE_LATE(2_000, 30_000),
    /** A stream between a participant and a node breaks. */
    STREAM_BROKEN(0, 0),
    /** A frame that was read before its stream closed is delivered after the close. */
    FRAME_AFTER_CLOSE(100_000, 600_000),
    /** The network is partitioned in both directions. */
    PARTITION(0, 0),
    /** The network is partitioned in one direction. */
    ONE_WAY_PARTITION(0, 0),
    /** A healthy leader loses its leadership. */
    LEADERSHIP_LOST(0, 0),
    /** A deposed leader learns of its successor late, so two nodes act as leaders. */
    LEADERSHIP_DOUBLED(200_000, 700_000),
    /** The leadership is lost and won again in the same term. */
    LEADERSHIP_REGAINED(0, 0),
    /** An append enters the log late, possibly in a later term than the one in which it was requested. */
    APPEND_LATE(10_000, 150_000),
    /** An append is definitely refused. */
    APPEND_REFUSED(5_000, 60_000),
    /** The result of an append is unknown. The replica steps down without involving its shard loop. */
    APPEND_UNANSWERED(3_000, 30_000),
    /** An append stays uncommitted for a long time, usually until a leader change resolves it. */
    APPEND_UNCERTAIN(3_000, 40_000),
    /** A shard loop learns late of a won or lost leadership, while entries continue to be applied. */
    LEADERSHIP_NEWS_LATE(50_000, 500_000),
    /** A leader tries to step down and remains the leader. */
    STEP_DOWN_FAILED(100_000, 500_000),
    /** A node can no longer write its log. Its shard loops stop one by one, and then the node stops. */
    LOG_FAILED(0, 0),
    /** A replica applies entries late. */
    REPLICA_LAGS(20_000, 200_000),
    /** A lagging replica receives a snapshot instead of the entries. */
    SNAPSHOT_INSTALLED(300_000, 800_000),
    /** The core receives applied records long after the replicated state does. */
    INBOX_LATE(3_000, 50_000),
    /** A database restarts: open local transactions are lost, prepared ones are kept. */
    DATABASE_DOWN(0, 0),
    /** A database crashes during or soon after the completion of a prepared branch. */
    DATABASE_CRASH_AT_STEP(1_500, 15_000),
    /** A database is slow to sync its commits. */
    FORCE_SLOW(20_000, 250_000),
    /** A database crashes during a slow sync and loses changes that were already visible. */
    DATABASE_CRASH_BEFORE_FORCE(300_000, 800_000),
    /** A database operation is slow. */
    STEP_SLOW(3_000, 40_000),
    /** A database operation fails without an effect. */
    STEP_FAILED(2_000, 30_000),
    /** A database operation is reported as failed, but took effect. */
    STEP_DONE_THOUGH_FAILED(2_000, 30_000),
    /** A database operation is reported as failed, and takes effect much later. */
    STEP_DONE_LATE(1_500, 25_000),
    /** The response to a database operation or a scan is delayed. */
    ANSWER_LATE(3_000, 40_000),
    /** A database is slow to complete a prepared branch, and no other session can complete it meanwhile. */
    FINISH_SLOW(10_000, 150_000),
    /** No database connection is available. */
    NO_CONNECTION(2_000, 20_000),
    /** A database notices a lost connection late. */
    CONNECTION_LINGERS(50_000, 500_000),
    /** A database is restored or fails over, and loses its latest acknowledged commits. */
    COMMITS_LOST(0, 0),
    /** An operator commits or rolls back a prepared branch heuristically. */
    HEURISTIC(10_000, 100_000),
    /** An operator abandons a branch. */
    ABANDONED(50_000, 400_000),
    /** A client sends messages about transactions that do not exist or belong to another shard. */
    XID_FORGED(0, 0),
    /** An application begins and rolls back transactions until an ID range is exhausted. */
    NUMBERS_USED_UP(0, 0),
    /** A client queries the outcome of every ID in a range. */
    BLOCK_GUESSED(0, 0),
    /** The application never completes its transaction. */
    INITIATOR_GONE(10_000, 100_000),
    /** The initiator repeats its commit or rollback, or requests a rollback after the commit. */
    INITIATOR_REPEATS(20_000, 150_000),
    /** A client queries the outcome at a random time. */
    OUTCOME_ASKED(30_000, 250_000),
    /** A call between services, or its response, is lost. */
    CALL_LOST(5_000, 60_000),
    /** A caller times out early or crashes, and the handler is cancelled during the call. */
    CALL_CANCELLED(20_000, 120_000),
    /** A transport retries a call, possibly at another instance. */
    CALL_REPEATED(10_000, 100_000),
    /** A business call fails. */
    CALL_FAILED(10_000, 80_000),
    /** An operator transfers a leadership: the leader drains its shard, and the transfer then succeeds or fails. */
    LEADERSHIP_TRANSFERRED(0, 0);

    private final int rarePerMillion;
    private final int frequentPerMillion;

    FaultKind(int rarePerMillion, int frequentPerMillion) {
        this.rarePerMillion = rarePerMillion;
        this.frequentPerMillion = frequentPerMillion;
    }

    /** Returns the ordinal, which is an input of every draw. */
    @SuppressWarnings("EnumOrdinal")
    int number() {
        return ordinal();
    }

    /** Returns the probability per opportunity, in parts per million. Zero for faults that are scheduled by time. */
    int perMillion(Level level) {
        return switch (level) {
            case OFF -> 0;
            case RARE -> rarePerMillion;
            case FREQUENT -> frequentPerMillion;
        };
    }

    /** Returns whether the fault is scheduled at random instants instead of drawn at each opportunity. */
    boolean isTimed() {
        return frequentPerMillion == 0;
    }

    /** The frequency of a kind of fault in one run. */
    public enum Level {
        OFF,
        RARE,
        FREQUENT
    }
}
