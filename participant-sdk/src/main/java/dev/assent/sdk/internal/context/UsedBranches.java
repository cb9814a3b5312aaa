package dev.assent.sdk.internal.context;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.api.RollbackReason;
import dev.assent.api.RollbackReason.Kind;
import dev.assent.protocol.rpc.Command;
import dev.assent.sdk.internal.branch.BranchDriver;
import dev.assent.sdk.internal.branch.LocalBranch;
import dev.assent.sdk.internal.concurrent.CoordinatorLink;
import dev.assent.sdk.spi.resource.AttemptStatus;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The branches that one transaction context uses. Thread-safe. */
final class UsedBranches {
    // Guarded by this.
    private final Map<ResourceKey, LocalBranch> used = new LinkedHashMap<>();
    private final Map<LocalBranch, Long> changes = new HashMap<>();
    private final Set<BranchId> committedTries = new LinkedHashSet<>();
    private boolean isPastFailure;
    private @Nullable SQLException unhandledFailure;

    /**
     * Identifies a resource. The driver is part of the key because two services in one process may use the same
     * resource name in one context.
     */
    record ResourceKey(BranchDriver driver, ResourceName resource) {}

    synchronized Optional<LocalBranch> at(ResourceKey place) {
        return Optional.ofNullable(used.get(place));
    }

    synchronized void add(ResourceKey place, LocalBranch branch) {
        used.put(place, branch);
    }

    /** Records that new work starts in the given resource, or in another service if empty. */
    synchronized void workStarted(Optional<ResourceKey> where) {
        if (where.isEmpty()) {
            onFailureHandled();
        }
        isPastFailure |= used.entrySet().stream()
                .anyMatch(each -> each.getValue().lastFailure().isPresent()
                        && where.filter(each.getKey()::equals).isEmpty());
    }

    /**
     * Returns the exception of a database, unless other work followed it. Later work may have failed for another
     * reason.
     */
    synchronized Optional<SQLException> lastFailure() {
        return isPastFailure
                ? Optional.empty()
                : used.values().stream()
                        .flatMap(branch -> branch.lastFailure().stream())
                        .findFirst();
    }

    /** Records the end of a statement, with its failure unless an explicit attempt handles that. */
    synchronized void onStatementEnded(LocalBranch branch, boolean hasChanged, @Nullable SQLException failure) {
        unhandledFailure = failure;
        if (hasChanged) {
            changes.merge(branch, 1L, Long::sum);
        }
    }

    /** Records that the application continued with other work, or rolled back, after any failed statement. */
    synchronized void onFailureHandled() {
        unhandledFailure = null;
    }

    synchronized Optional<SQLException> unhandledFailure() {
        return Optional.ofNullable(unhandledFailure);
    }

    /** Returns the number of statements that may have changed data in branches other than the given one. */
    synchronized long changesOutside(@Nullable LocalBranch branch) {
        long count = 0;
        for (Map.Entry<LocalBranch, Long> each : changes.entrySet()) {
            count += each.getKey() == branch ? 0 : each.getValue();
        }
        return count;
    }

    synchronized List<LocalBranch> all() {
        return List.copyOf(used.values());
    }

    synchronized void onCommittedExternally(BranchId tccBranch) {
        committedTries.add(tccBranch);
    }

    /** Returns the branches and Tries in which application code may have committed work. Blocks on the databases. */
    List<BranchId> committedExternally() {
        List<BranchId> found = new ArrayList<>();
        all().stream().filter(LocalBranch::isCommittedExternally).forEach(branch -> found.add(branch.id()));
        synchronized (this) {
            found.addAll(committedTries);
        }
        return found;
    }

    synchronized boolean isEmpty() {
        return used.isEmpty();
    }

    /**
     * Undoes an attempt in every branch, as far as possible. Returns the reason that some work remains, or empty.
     * Blocks on the databases.
     */
    Optional<String> undo(AttemptStatus attempt) {
        Optional<String> obstacle = Optional.empty();
        for (LocalBranch branch : all()) {
            Optional<String> mine = branch.undo(attempt);
            obstacle = obstacle.or(() -> mine);
        }
        return obstacle;
    }

    /**
     * Releases all branches.
     *
     * @param failure the reason that they must not commit, or empty
     * @param votesEarly whether no other call will use them
     */
    void release(Optional<RollbackReason> failure, boolean votesEarly) {
        for (LocalBranch branch : all()) {
            failure.map(RollbackReason::detail).ifPresent(branch::markRollbackOnly);
            if (failure.isEmpty() && votesEarly) {
                branch.voteEarly();
            }
            branch.onCallLeft();
        }
    }

    /**
     * Returns a future that completes when every enlistment is answered, with the reason that the transaction cannot
     * commit, or empty.
     */
    CompletableFuture<Optional<RollbackReason>> enlisted() {
        return CompletableFuture.allOf(
                        all().stream().map(LocalBranch::enlistment).toArray(CompletableFuture<?>[]::new))
                .thenApply(answered -> failureReason());
    }

    /** Returns a future that completes once a request sent over the link can no longer overtake the enlistments. */
    CompletableFuture<Void> announced(CoordinatorLink link) {
        return CompletableFuture.allOf(all().stream()
                .map(branch -> branch.usesLink(link) ? branch.announcement() : branch.enlistment())
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Returns the currently known reason that a branch cannot commit, or empty. Never waits. */
    Optional<RollbackReason> failureReason() {
        for (LocalBranch branch : all()) {
            Optional<Command.Refusal> refusal = enlistmentRefusal(branch);
            Optional<RollbackReason> reason = branch.closed()
                    .map(state -> branchFailed("branch " + branch.id() + ": " + state, refusal))
                    .or(() -> refusal.map(why -> refused(branch.id(), why)));
            if (reason.isPresent()) {
                return reason;
            }
        }
        return Optional.empty();
    }

    /**
     * Returns a reason that names a refused enlistment, or empty. Ignores refusals because the transaction had already
     * aborted.
     */
    Optional<RollbackReason> refused() {
        return all().stream()
                .flatMap(
                        branch -> enlistmentRefusal(branch)
                                .filter(why -> why != Command.Refusal.ABORTED)
                                .map(why -> refused(branch.id(), why))
                                .stream())
                .findFirst();
    }

    /** Returns the reason if a branch was chosen as a deadlock victim, or empty. */
    Optional<RollbackReason> deadlock() {
        return all().stream().flatMap(branch -> branch.deadlock().stream()).findFirst();
    }

    private static RollbackReason branchFailed(String detail, Optional<Command.Refusal> refusal) {
        RollbackReason reason = RollbackReason.of(Kind.BRANCH_FAILED, detail);
        return refusal.map(why -> reason.withAbortReason(why.abortReason())).orElse(reason);
    }

    /** Returns whether the coordinator has aborted some branches, and none has ended for a reason of its own. */
    boolean areAborted() {
        List<LocalBranch> all = all();
        return all.stream().anyMatch(LocalBranch::isAborted)
                && all.stream()
                        .allMatch(
                                branch -> branch.isAborted() || branch.closed().isEmpty());
    }

    private static Optional<Command.Refusal> enlistmentRefusal(LocalBranch branch) {
        return branch.enlistment().getNow(Optional.empty());
    }

    private static RollbackReason refused(BranchId id, Command.Refusal refusal) {
        String hint = refusal == Command.Refusal.DENIED ? " (the header assent-token is missing or wrong)" : "";
        return branchFailed("branch " + id + " was refused: " + refusal + hint, Optional.of(refusal));
    }
}
