package dev.assent.simulation.simulator.deadlock;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.deadlock.DeadlockMessage;
import dev.assent.protocol.deadlock.LockWait;
import dev.assent.protocol.deadlock.TransactionKey;
import dev.assent.protocol.deadlock.WaitGraph;
import dev.assent.protocol.deadlock.WaitReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the real {@link WaitGraph} against transactions that lock rows in three databases, in virtual milliseconds.
 * Pools reuse sessions, branches prepare early, observations are not atomic, and a stranger reports false waits. In a
 * rough run, messages are also lost, late and reordered, statements give up, and the detector moves. The checks:
 *
 * <ul>
 *   <li>The statement of every victim was on a real cycle.
 *   <li>No prepared branch fails.
 *   <li>In a calm run, each cycle has only one victim.
 *   <li>Every transaction ends, although none has a timeout.
 * </ul>
 */
final class DeadlockSimulation {

    private static final ClusterId CLUSTER = ClusterId.parse("sim-cluster1");
    private static final InstanceId STRANGER = new InstanceId("stranger0000");
    private static final int TRANSACTIONS = 24;
    private static final int DATABASES = 3;
    private static final long ROUGH_MILLIS = 30_000;
    private static final long END_MILLIS = 200_000;

    private final Random random;
    private final boolean isRough;
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
    private final List<Process> processes = new ArrayList<>();
    private final List<Tx> open = new ArrayList<>();

    /** The transactions that requested each row. The first holds it. */
    private final Map<Row, List<Tx>> queues = new LinkedHashMap<>();

    private final Set<Long> statementsOnCycle = new LinkedHashSet<>();
    private WaitGraph graph = new WaitGraph(0);
    private long now;
    private long lastNumber;
    private int ended;
    private int victims;
    private String violation = "";

    /** @param violation empty if all checks passed */
    record Result(String violation, int victims) {}

    private record Event(long at, long order, Runnable action) {}

    private record Row(int database, int number) {}

    private static final class Process {
        final InstanceId id;
        final int database;
        final ResourceName resource;
        final Deque<String> idleSessions = new ArrayDeque<>();
        final List<Branch> branches = new ArrayList<>();
        long round;

        Process(int number) {
            id = new InstanceId("process0000" + number);
            database = number % DATABASES;
            resource = new ResourceName("db-" + database);
        }
    }

    private final class Branch {
        final Tx tx;
        final Process process;
        final BranchId id;
        final long openedAt = now;
        String session;
        long statement;
        boolean isPrepared;

        Branch(Tx tx, Process process) {
            this.tx = tx;
            this.process = process;
            id = new BranchId(process.resource, process.id, ++lastNumber);
            session = process.idleSessions.isEmpty() ? "" + lastNumber : process.idleSessions.pop();
        }

        void returnSession() {
            if (!session.equals(id.toString())) {
                process.idleSessions.push(session);
                session = id.toString();
            }
        }
    }

    private static final class Tx {
        final TransactionKey key;
        final Deque<Row> plan = new ArrayDeque<>();
        final Map<Integer, Branch> branches = new LinkedHashMap<>();

        @Nullable
        Row awaited;

        Tx(TransactionKey key) {
            this.key = key;
        }

        Branch at(Row row) {
            return Optional.ofNullable(branches.get(row.database())).orElseThrow();
        }
    }

    private DeadlockSimulation(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        isRough = seed % 4 != 0;
    }

    static Result run(long seed) {
        DeadlockSimulation simulation = new DeadlockSimulation(seed);
        simulation.run();
        return new Result(simulation.violation, simulation.victims);
    }

    private void run() {
        IntStream.range(0, 2 * DATABASES).mapToObj(Process::new).forEach(processes::add);
        processes.forEach(process -> every(isRough ? 200 + random.nextInt(1_500) : 400, () -> observe(process, false)));
        every(50, () -> graph.detect(nanos()).forEach(this::send));
        every(400, () -> reportAsStranger(0));
        int rows = 1 + random.nextInt(3);
        IntStream.range(0, TRANSACTIONS).forEach(seq -> after(random.nextInt(15_000), () -> begin(seq, rows)));
        if (isRough) {
            after(random.nextInt(20_000), () -> graph = new WaitGraph(random.nextBoolean() ? 1L << 32 : -(1L << 32)));
        }
        while (ended < TRANSACTIONS && violation.isEmpty() && now < END_MILLIS) {
            Event next = events.remove();
            now = next.at();
            next.action().run();
        }
        check(ended == TRANSACTIONS, "a deadlock was never resolved");
    }

    // ---- transactions and databases ----

    private void begin(int seq, int rows) {
        Tx tx = new Tx(new TransactionKey(new TransactionId(CLUSTER, seq % 2, 1, seq), random.nextLong()));
        // One row in each database, so that no cycle lies within a database, which would resolve it itself.
        IntStream.range(0, 3)
                .map(i -> random.nextInt(DATABASES))
                .distinct()
                .forEach(database -> tx.plan.add(new Row(database, random.nextInt(rows))));
        open.add(tx);
        step(tx);
    }

    private void step(Tx tx) {
        Row row = tx.plan.poll();
        if (!open.contains(tx)) {
            return;
        } else if (row == null) {
            tx.branches.values().forEach(this::prepare);
            after(random.nextInt(600), () -> end(tx));
            return;
        }
        Branch branch = new Branch(tx, processes.get(row.database() + DATABASES * random.nextInt(2)));
        branch.process.branches.add(branch);
        tx.branches.put(row.database(), branch);
        branch.statement = ++lastNumber;
        tx.awaited = row;
        queue(row).add(tx);
        if (isFaulty() && random.nextInt(3) > 0) {
            after(random.nextInt(3_000), () -> giveUp(tx, row));
        }
        grant();
    }

    /** Ends a wait with a lock timeout, which the application may survive. */
    private void giveUp(Tx tx, Row row) {
        if (row.equals(tx.awaited)) {
            queue(row).remove(tx);
            endStatement(tx, row);
            if (random.nextBoolean()) {
                end(tx);
            }
        }
    }

    private void endStatement(Tx tx, Row row) {
        tx.awaited = null;
        tx.at(row).statement = 0;
        if (random.nextInt(3) == 0) {
            prepare(tx.at(row));
        }
        after(random.nextInt(900), () -> step(tx));
    }

    private void prepare(Branch branch) {
        branch.isPrepared = true;
        if (branch.process.database == 0) {
            branch.returnSession();
        }
    }

    private void end(Tx tx) {
        if (open.remove(tx)) {
            ended++;
            tx.awaited = null;
            queues.values().forEach(queue -> queue.remove(tx));
            for (Branch branch : tx.branches.values()) {
                branch.statement = 0;
                branch.returnSession();
                branch.process.branches.remove(branch);
            }
            grant();
        }
    }

    private void grant() {
        queues.forEach((row, queue) -> {
            if (!queue.isEmpty() && row.equals(queue.get(0).awaited)) {
                endStatement(queue.get(0), row);
            }
        });
        for (Tx tx : open) {
            if (tx.awaited != null && isOnCycle(tx)) {
                statementsOnCycle.add(tx.at(tx.awaited).statement);
            }
        }
    }

    private boolean isOnCycle(Tx start) {
        Tx tx = start;
        for (int i = 0; i < TRANSACTIONS && tx.awaited != null; i++) {
            tx = queue(tx.awaited).get(0);
            if (tx.equals(start)) {
                return true;
            }
        }
        return false;
    }

    private List<Tx> queue(Row row) {
        return queues.computeIfAbsent(row, none -> new ArrayList<>());
    }

    /** Like PostgreSQL, database 0 shows later waiters as blocked only by other waiters. */
    private List<LockWait> lockWaits(int database) {
        List<LockWait> waits = new ArrayList<>();
        queues.forEach((row, queue) -> {
            for (int waiter = 1; row.database() == database && waiter < queue.size(); waiter++) {
                for (int ahead = database == 0 && waiter > 1 ? 1 : 0; ahead < waiter; ahead++) {
                    waits.add(new LockWait(
                            queue.get(waiter).at(row).session, queue.get(ahead).at(row).session));
                }
            }
        });
        return waits;
    }

    // ---- reports and victims ----

    private void observe(Process process, boolean isAnswer) {
        long round = process.round;
        List<Branch> slow = process.branches.stream()
                .filter(it -> isRough || now - it.openedAt >= 400)
                .toList();
        List<Long> runningBefore = slow.stream().map(it -> it.statement).toList();
        if (slow.isEmpty() && !isAnswer) {
            return;
        }
        after(delay(), () -> {
            List<LockWait> waits = lockWaits(process.database);
            after(delay(), () -> {
                List<WaitReport.Branch> branches = slow.stream()
                        .map(it -> new WaitReport.Branch(
                                it.tx.key,
                                it.id,
                                it.session,
                                now - it.openedAt,
                                runningBefore.contains(it.statement) ? it.statement : 0))
                        .toList();
                WaitReport report = WaitReport.of(process.resource, round, branches, waits);
                transmit(() -> graph.report("service", process.id, report, nanos()));
            });
        });
    }

    /** Claims that every holder waits for its waiters, with the right xids and guessed tokens. */
    private void reportAsStranger(long round) {
        List<WaitReport.Nested> claims = new ArrayList<>();
        for (Tx tx : open) {
            if (tx.awaited != null) {
                claims.add(new WaitReport.Nested(
                        new TransactionKey(queue(tx.awaited).get(0).key.xid(), 0),
                        new TransactionKey(tx.key.xid(), 0)));
            }
        }
        graph.report("stranger", STRANGER, WaitReport.ofNested(round, claims), nanos());
    }

    private void send(WaitGraph.Send send) {
        Optional<Process> to =
                processes.stream().filter(it -> it.id.equals(send.to())).findFirst();
        if (send.message() instanceof DeadlockMessage.Victim victim) {
            check(statementsOnCycle.contains(victim.statement()), victim.xid() + " is a victim without a cycle");
            transmit(() -> List.copyOf(to.orElseThrow().branches).stream()
                    .filter(branch -> branch.id.equals(victim.branch()) && victim.appliesTo(branch.statement))
                    .forEach(this::fail));
        } else if (send.message() instanceof DeadlockMessage.ReportWanted wanted) {
            to.ifPresentOrElse(
                    process -> transmit(() -> {
                        process.round = wanted.round();
                        observe(process, true);
                    }),
                    () -> reportAsStranger(wanted.round()));
        }
    }

    private void fail(Branch branch) {
        check(!branch.isPrepared, "the prepared branch " + branch.id + " is a victim");
        check(isRough || isOnCycle(branch.tx), branch.tx.key + " is the second victim of its cycle");
        victims++;
        end(branch.tx);
    }

    // ---- time and network ----

    private boolean isFaulty() {
        return isRough && now < ROUGH_MILLIS;
    }

    private int delay() {
        return random.nextInt(isFaulty() && random.nextInt(8) == 0 ? 900 : 20);
    }

    private void transmit(Runnable delivery) {
        int copies = isFaulty() && random.nextInt(10) == 0 ? 2 * random.nextInt(2) : 1;
        IntStream.range(0, copies).forEach(copy -> after(delay(), delivery));
    }

    private void every(int millis, Runnable action) {
        after(millis + random.nextInt(10), () -> {
            action.run();
            every(millis, action);
        });
    }

    private void after(long millis, Runnable action) {
        events.add(new Event(now + millis, ++lastNumber, action));
    }

    private long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(now);
    }

    private void check(boolean condition, String otherwise) {
        if (!condition && violation.isEmpty()) {
            violation = otherwise;
        }
    }
}
