package dev.assent.sdk.internal.branch;

import dev.assent.api.ResourceName;
import dev.assent.protocol.Vote;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.deadlock.DeadlockMessage;
import dev.assent.protocol.deadlock.LockWait;
import dev.assent.protocol.deadlock.TransactionKey;
import dev.assent.protocol.deadlock.WaitReport;
import dev.assent.sdk.internal.concurrent.CoordinatorLink;
import dev.assent.sdk.internal.concurrent.Timers;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the branches and lock waits of one resource, and fails the statements of victims. Thread-safe. */
final class ResourceWaits {

    private static final Logger LOG = LoggerFactory.getLogger(ResourceWaits.class);

    private final ResourceName resource;
    private final LockHolder.Database database;
    private final WaitReporter<Watched> reporter;

    // Used only by observe(), whose calls never overlap.
    private Set<Running> runningBefore = Set.of();
    private boolean isFailing;

    /** A branch or a Try. Compared by identity, because a Try can run twice under one ID. */
    private static final class Watched {
        final BranchRef ref;
        final long token;
        final Supplier<@Nullable LockHolder> holder;
        final Consumer<Vote.No> onVictim;

        Watched(BranchRef ref, long token, Supplier<@Nullable LockHolder> holder, Consumer<Vote.No> onVictim) {
            this.ref = ref;
            this.token = token;
            this.holder = holder;
            this.onVictim = onVictim;
        }
    }

    private record Running(LockHolder holder, long statement) {}

    ResourceWaits(ResourceName resource, LockHolder.Database database, CoordinatorLink link) {
        this.resource = resource;
        this.database = database;
        this.reporter = new WaitReporter<>(link, this::observe);
    }

    /** See {@link BranchDriver#watchLocks}. */
    Runnable watch(BranchRef ref, long token, Supplier<@Nullable LockHolder> holder, Consumer<Vote.No> onVictim) {
        Watched watched = new Watched(ref, token, holder, onVictim);
        reporter.watch(watched);
        return () -> reporter.forget(watched);
    }

    void on(DeadlockMessage message) {
        if (message instanceof DeadlockMessage.ReportWanted wanted) {
            reporter.onReportWanted(wanted.round());
        } else if (message instanceof DeadlockMessage.Victim victim) {
            for (Watched each : reporter.watched()) {
                if (each.ref.equals(new BranchRef(victim.xid(), victim.branch()))) {
                    Timers.BLOCKING.execute(() -> fail(each, victim));
                }
            }
        }
    }

    void close() {
        reporter.close();
    }

    private static void fail(Watched watched, DeadlockMessage.Victim victim) {
        LockHolder holder = watched.holder.get();
        try {
            if (holder != null) {
                Vote.No vote = new Vote.No(victim.cycle(), Optional.of(victim.error()));
                holder.failStatement(victim, () -> watched.onVictim.accept(vote));
            }
        } catch (SQLException | RuntimeException e) {
            LOG.warn("Could not cancel the statement of a deadlock victim: branch={}", watched.ref, e);
        }
    }

    private Optional<WaitReport> observe(long round, List<WaitReporter.Aged<Watched>> slow) {
        Set<Running> running = new HashSet<>();
        for (WaitReporter.Aged<Watched> each : slow) {
            LockHolder holder = each.work().holder.get();
            long statement = holder == null ? 0 : holder.statementNumber();
            if (holder != null && statement != 0) {
                running.add(new Running(holder, statement));
            }
        }
        // A series of short statements causes no query.
        boolean isAnySlow = running.stream().anyMatch(runningBefore::contains);
        runningBefore = running;
        return (isAnySlow ? lockWaits() : Optional.of(List.<LockWait>of()))
                .map(waits -> WaitReport.of(resource, round, branches(slow, running), waits));
    }

    /** Describes the branches. A statement counts only if it also ran before the database was queried. */
    private static List<WaitReport.Branch> branches(List<WaitReporter.Aged<Watched>> slow, Set<Running> before) {
        List<WaitReport.Branch> branches = new ArrayList<>();
        for (WaitReporter.Aged<Watched> each : slow) {
            Watched work = each.work();
            LockHolder holder = work.holder.get();
            String owner = holder == null ? "" : holder.lockOwner();
            if (holder != null && !owner.isEmpty()) {
                long statement = holder.statementNumber();
                branches.add(new WaitReport.Branch(
                        new TransactionKey(work.ref.xid(), work.token),
                        work.ref.branch(),
                        owner,
                        each.ageMillis(),
                        before.contains(new Running(holder, statement)) ? statement : 0));
            }
        }
        return branches;
    }

    private Optional<List<LockWait>> lockWaits() {
        try {
            Optional<List<LockWait>> waits = database.lockWaits();
            if (isFailing) {
                LOG.info("Lock waits are readable again: resource={}", resource);
            }
            isFailing = false;
            return waits;
        } catch (SQLException | RuntimeException e) {
            if (!isFailing) {
                LOG.warn(
                        "Could not read lock waits, so only timeouts end deadlocks: resource={}, cause={}",
                        resource,
                        e.toString());
            }
            isFailing = true;
            return Optional.of(List.of());
        }
    }
}
