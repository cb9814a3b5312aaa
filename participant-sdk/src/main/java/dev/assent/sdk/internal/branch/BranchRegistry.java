package dev.assent.sdk.internal.branch;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the branches of this participant instance that have not completed. At most one branch per transaction and
 * resource accepts work, so a service that is called twice sees its own earlier writes. Thread-safe.
 */
final class BranchRegistry {
    /** Includes the token, so that a call with a guessed ID gets its own branch, which the leader refuses. */
    private record Key(TransactionId xid, long token, ResourceName resource) {}

    private final Map<Key, CompletableFuture<LocalBranch>> working = new ConcurrentHashMap<>();
    private final Map<BranchId, LocalBranch> byId = new ConcurrentHashMap<>();

    /** Opens a branch. Only the first of several concurrent callers runs it. */
    @FunctionalInterface
    interface Opener {
        LocalBranch open() throws SQLException;
    }

    /**
     * Returns the branch that accepts work for a transaction and resource. Opens the branch, or waits for the caller
     * that is already opening it.
     */
    LocalBranch branchAt(TransactionId xid, long token, ResourceName resource, Duration timeout, Opener opener)
            throws SQLException {
        Key key = new Key(xid, token, resource);
        CompletableFuture<LocalBranch> created = new CompletableFuture<>();
        CompletableFuture<LocalBranch> existing = working.putIfAbsent(key, created);
        if (existing != null) {
            return await(existing, key, timeout);
        }
        try {
            LocalBranch branch = opener.open();
            created.complete(branch);
            if (branch.closed().isPresent()) {
                // The branch was closed before the future completed, so retire() could not find it.
                working.remove(key, created);
            }
            return branch;
        } catch (SQLException | RuntimeException | Error e) {
            working.remove(key, created);
            created.completeExceptionally(e);
            throw e;
        }
    }

    /** Registers a branch by its ID. Call this before the core learns about the branch. */
    void add(LocalBranch branch) {
        byId.put(branch.id(), branch);
    }

    @Nullable
    LocalBranch find(BranchId id) {
        return byId.get(id);
    }

    /** Returns the vote tracker of a branch, or empty if the branch has completed. */
    Optional<VoteTracker> voteTracker(BranchId id) {
        return Optional.ofNullable(find(id)).map(LocalBranch::voteTracker);
    }

    /** Returns a snapshot of the branches that have not completed. */
    Collection<LocalBranch> all() {
        return List.copyOf(byId.values());
    }

    /** Stops routing work to a branch. The next use of its resource opens a new branch. */
    void retire(LocalBranch branch) {
        working.computeIfPresent(
                new Key(branch.ref().xid(), branch.joinToken(), branch.id().resource()),
                (key, future) -> future.isDone() && !future.isCompletedExceptionally() && future.join() == branch
                        ? null
                        : future);
    }

    /** Removes a completed branch. */
    void remove(BranchId id) {
        LocalBranch branch = byId.get(id);
        if (branch != null) {
            retire(branch);
            branch.onCompleted();
            // Remove it last, so that a shutdown that waits for this branch also waits for its callbacks.
            byId.remove(id);
        }
    }

    int size() {
        return byId.size();
    }

    private static LocalBranch await(CompletableFuture<LocalBranch> existing, Key key, Duration timeout)
            throws SQLException {
        try {
            return existing.get(Math.max(1, timeout.toMillis()), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            // The opening caller throws the original exception. This caller needs its own stack trace.
            throw new SQLException(
                    "Could not open a branch of transaction " + key.xid + " at resource " + key.resource + ".",
                    e.getCause());
        } catch (TimeoutException e) {
            throw new SQLException(
                    "Timed out: another call of transaction " + key.xid
                            + " is still waiting for a connection of resource " + key.resource + ".",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("Interrupted while waiting for a connection of resource " + key.resource + ".", e);
        }
    }
}
