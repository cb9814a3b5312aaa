package dev.assent.protocol.deadlock;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The waits that one participant instance observed in one resource, or among the transactions that it began. A report
 * replaces the previous one of the same instance and resource.
 *
 * @param resource empty in a report of nested transactions
 * @param round the last {@link DeadlockMessage.ReportWanted#round} that arrived before the observation began, or 0
 */
public record WaitReport(
        Optional<ResourceName> resource, long round, List<Branch> branches, List<LockWait> waits, List<Nested> nested) {

    /** The maximum length of each list. */
    public static final int MAX_ENTRIES = 1_000;

    /**
     * A branch, or a TCC Try, that may hold locks.
     *
     * @param session as in {@link LockWait#blocker}
     * @param statement the number of the application's statement that waits for a lock, or 0 if none does
     */
    public record Branch(TransactionKey transaction, BranchId id, String session, long ageMillis, long statement) {

        public Branch {
            LockWait.checkSession(session);
        }
    }

    /** A transaction that cannot end before a transaction that it began with {@code REQUIRES_NEW}. */
    public record Nested(TransactionKey outer, TransactionKey inner) {}

    public WaitReport {
        branches = List.copyOf(branches);
        waits = List.copyOf(waits);
        nested = List.copyOf(nested);
        if (Math.max(branches.size(), Math.max(waits.size(), nested.size())) > MAX_ENTRIES) {
            throw new IllegalArgumentException("a list of a wait report may have at most " + MAX_ENTRIES + " entries");
        }
        if (resource.isEmpty() && !waits.isEmpty()) {
            throw new IllegalArgumentException("a wait report with lock waits must name its resource");
        }
        for (Branch branch : branches) {
            if (!resource.equals(Optional.of(branch.id().resource()))) {
                throw new IllegalArgumentException("a wait report may list only branches of its resource");
            }
        }
    }

    /** Returns the report of nested transactions. */
    public static WaitReport ofNested(long round, List<Nested> nested) {
        return new WaitReport(Optional.empty(), round, List.of(), List.of(), bounded(nested));
    }

    /**
     * Returns the report of a resource, with only the waits that explain why its statements are blocked.
     *
     * @param branches the branches, each with the statement that ran both before and after {@code allWaits} was read
     * @param allWaits the waits of the whole database
     */
    public static WaitReport of(ResourceName resource, long round, List<Branch> branches, List<LockWait> allWaits) {
        Map<String, Set<String>> blockers = towardHolders(allWaits);
        Deque<String> pending = new ArrayDeque<>();
        List<Branch> reported = new ArrayList<>();
        for (Branch it : branches) {
            boolean isBlocked = it.statement() != 0 && blockers.containsKey(it.session());
            reported.add(new Branch(
                    it.transaction(), it.id(), it.session(), it.ageMillis(), isBlocked ? it.statement() : 0));
            if (isBlocked) {
                pending.add(it.session());
            }
        }
        List<LockWait> waits = new ArrayList<>();
        while (!pending.isEmpty()) {
            String waiter = pending.poll();
            for (String blocker : blockers.getOrDefault(waiter, new TreeSet<>())) {
                waits.add(new LockWait(waiter, blocker));
                pending.add(blocker);
            }
            blockers.remove(waiter);
        }
        // The branches of a deadlock only grow older, so they eventually fit.
        reported.sort(Comparator.comparingLong(Branch::ageMillis).reversed());
        return new WaitReport(Optional.of(resource), round, bounded(reported), bounded(waits), List.of());
    }

    /**
     * Returns each waiter's blockers on its shortest paths to a session that does not wait. A queue of n sessions has
     * n&sup2;/2 waits, of which n remain. Cycles within the database disappear, because the database resolves them.
     */
    private static Map<String, Set<String>> towardHolders(List<LockWait> waits) {
        Map<String, List<String>> waitersOf = new TreeMap<>();
        waits.forEach(it -> waitersOf
                .computeIfAbsent(it.blocker(), none -> new ArrayList<>())
                .add(it.waiter()));
        Set<String> level = new TreeSet<>(waitersOf.keySet());
        waits.forEach(it -> level.remove(it.waiter()));
        Map<String, Set<String>> blockers = new TreeMap<>();
        while (!level.isEmpty()) {
            Map<String, Set<String>> next = new TreeMap<>();
            for (String blocker : level) {
                for (String waiter : waitersOf.getOrDefault(blocker, List.of())) {
                    if (!blockers.containsKey(waiter)) {
                        next.computeIfAbsent(waiter, none -> new TreeSet<>()).add(blocker);
                    }
                }
            }
            blockers.putAll(next);
            level.clear();
            level.addAll(next.keySet());
        }
        return blockers;
    }

    private static <T> List<T> bounded(List<T> entries) {
        return entries.subList(0, Math.min(MAX_ENTRIES, entries.size()));
    }

    /** Returns the number of entries in all lists. */
    public int size() {
        return branches.size() + waits.size() + nested.size();
    }
}
