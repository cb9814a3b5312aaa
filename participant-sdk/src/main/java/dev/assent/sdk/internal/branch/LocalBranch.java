package dev.assent.sdk.internal.branch;

import dev.assent.api.BranchId;
import dev.assent.api.RollbackReason;
import dev.assent.protocol.DatabaseError;
import dev.assent.protocol.Vote;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.rpc.Command;
import dev.assent.sdk.internal.concurrent.CoordinatorLink;
import dev.assent.sdk.spi.resource.AttemptStatus;
import dev.assent.sdk.spi.resource.BranchListener;
import dev.assent.sdk.spi.resource.ResourceBranch;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A branch that this participant instance opened, with its progress through the protocol. Thread-safe. */
public final class LocalBranch {
    private static final Logger LOG = LoggerFactory.getLogger(LocalBranch.class);

    private final BranchRef ref;
    private final BranchLogContext logContext;
    private final BranchSpans spans;
    private final ResourceBranch resourceBranch;
    private final long joinToken;
    private final BranchDriver driver;
    private final CompletableFuture<Optional<Command.Refusal>> enlistment = new CompletableFuture<>();
    private final CompletableFuture<Void> announcement = new CompletableFuture<>();
    private final CompletableFuture<Void> completion = new CompletableFuture<>();
    private volatile boolean isAwaited;
    private volatile @Nullable String closed;
    private final VoteTracker voteTracker = new VoteTracker();
    private volatile boolean votesEarly;
    private volatile boolean mayBePrepared;
    private volatile boolean isPrepared;
    private volatile boolean isAborted;
    private volatile @Nullable RollbackReason deadlock;

    LocalBranch(BranchRef ref, long joinToken, ResourceBranch resourceBranch, BranchDriver driver) {
        this.joinToken = joinToken;
        this.ref = ref;
        this.logContext = BranchLogContext.of(ref);
        this.spans = new BranchSpans(ref);
        this.resourceBranch = resourceBranch;
        this.driver = driver;
    }

    /** Returns the branch ID, which is never reused. */
    public BranchId id() {
        return ref.branch();
    }

    long joinToken() {
        return joinToken;
    }

    BranchRef ref() {
        return ref;
    }

    /** Returns the logging context for threads that work in this branch. */
    public BranchLogContext logContext() {
        return logContext;
    }

    /** Returns the recorder of this branch's spans. */
    public BranchSpans spans() {
        return spans;
    }

    ResourceBranch resourceBranch() {
        return resourceBranch;
    }

    /**
     * Returns whether the resource was asked to prepare the branch. It may have done so even if it reported a failure.
     */
    boolean mayBePrepared() {
        return mayBePrepared;
    }

    /** Records that the resource is about to be asked to prepare the branch. */
    void onPrepare() {
        mayBePrepared = true;
    }

    /** Returns whether the branch is prepared, as far as this instance knows. */
    boolean isPrepared() {
        return isPrepared;
    }

    void setPrepared(boolean prepared) {
        isPrepared = prepared;
    }

    /** Returns whether the coordinator reported that the transaction aborted. */
    public boolean isAborted() {
        return isAborted;
    }

    void markAborted() {
        isAborted = true;
    }

    VoteTracker voteTracker() {
        return voteTracker;
    }

    /**
     * Returns a future that completes with empty when the coordinator acknowledges the branch, or with its refusal.
     * Dependent actions run on the thread that drives the core and must be short.
     */
    public CompletableFuture<Optional<Command.Refusal>> enlistment() {
        return enlistment;
    }

    /**
     * Returns a future that completes when the enlistment was sent to the leader, or answered. Later requests to that
     * leader find the branch enlisted, unless a connection breaks in between.
     */
    public CompletableFuture<Void> announcement() {
        return announcement;
    }

    /**
     * Returns whether this branch's messages use the given link, and are therefore ordered with other requests on it.
     */
    public boolean usesLink(CoordinatorLink link) {
        return driver.usesLink(link);
    }

    /** Records the coordinator's response to the enlistment. */
    void onEnlistmentAnswered(Optional<Command.Refusal> refusal) {
        enlistment.complete(refusal);
        announcement.complete(null);
    }

    /** Returns the database exception that prevents the branch from committing, if there is one. */
    public Optional<SQLException> failure() {
        return resourceBranch.failure().filter(SQLException.class::isInstance).map(SQLException.class::cast);
    }

    /** Returns the failure of the application's last statement in this branch, or empty if that statement succeeded. */
    public Optional<SQLException> lastFailure() {
        return resourceBranch
                .lastFailure()
                .filter(SQLException.class::isInstance)
                .map(SQLException.class::cast);
    }

    /** Returns whether application code may have committed work of this aborted branch. May block. */
    public boolean isCommittedExternally() {
        return resourceBranch.isCommittedExternally();
    }

    /** Returns a description of the branch's state once it accepts no more work, or empty while it is open. */
    public Optional<String> closed() {
        return Optional.ofNullable(closed);
    }

    /**
     * Returns a new connection handle for the application.
     *
     * @throws SQLException if the branch accepts no more work
     */
    public Connection handle(BranchListener listener) throws SQLException {
        String state = closed;
        if (state != null) {
            throw new SQLException("Branch " + ref + " accepts no more work: " + state);
        }
        return (Connection) resourceBranch.handle(listener);
    }

    /**
     * Undoes the work that an attempt did in this branch. Blocks on the database.
     *
     * @return the reason the work could not be undone, in which case the branch must not commit; empty on success
     */
    public Optional<String> undo(AttemptStatus attempt) {
        try {
            return resourceBranch.undo(attempt)
                    ? Optional.empty()
                    : Optional.of("its work in branch " + id()
                            + " cannot be undone separately, because other work overlapped with it or is still"
                            + " running");

        } catch (RuntimeException | Error e) {
            // Return this like any other failure: the caller must still end its call and leave the branch.
            LOG.error("Unexpected failure while undoing an attempt: branch={}", ref, e);
            return Optional.of("undoing its work in branch " + id() + " failed: " + e);
        } catch (Exception e) {
            return Optional.of("undoing its work in branch " + id() + " failed: " + e.getMessage());
        }
    }

    /** Records that a call starts to use the branch. */
    public void onCallEntered() {
        driver.onCallEntered(id());
    }

    /** Records that a call stops using the branch. */
    public void onCallLeft() {
        driver.onCallLeft(id());
    }

    /**
     * Declares that no new call will use the branch, so that it prepares and votes when the current calls end. Call
     * this before {@link #onCallLeft} of the declaring call.
     */
    public void voteEarly() {
        votesEarly = true;
        driver.voteEarly(id());
    }

    /** Returns whether a call declared that it is the last to use the branch. */
    public boolean votesEarly() {
        return votesEarly;
    }

    /**
     * Registers an action that runs when the branch has completed in any way. The action must not block. Call this before
     * {@link #onCallLeft} of the registering call.
     *
     * @param awaitsDecision whether the branch takes part in phase two even if it wrote nothing
     */
    public void onCompletion(Runnable action, boolean awaitsDecision) {
        if (awaitsDecision) {
            isAwaited = true;
        }
        CompletableFuture<Void> unused = completion.thenRun(action);
    }

    /** Returns whether a callback waits for the commit. */
    boolean isAwaited() {
        return isAwaited;
    }

    /** Marks the branch rollback-only. The first reason is kept. */
    public void markRollbackOnly(String reason) {
        markRollbackOnly(Vote.no(reason));
    }

    /** Marks the branch rollback-only with the vote that it will cast. The first vote is kept. */
    public void markRollbackOnly(Vote.No vote) {
        if (deadlock == null) {
            deadlock = deadlockIn(vote).orElse(null);
        }
        driver.markRollbackOnly(id(), vote);
    }

    /** Returns the reason behind the vote of a deadlock victim, or empty for any other vote. */
    public static Optional<RollbackReason> deadlockIn(Vote.No vote) {
        return vote.error()
                .flatMap(DatabaseError::deadlock)
                .map(RollbackReason.of(RollbackReason.Kind.BRANCH_FAILED, vote.reason())::withAbortReason);
    }

    /** Returns the reason if a statement of this branch was chosen as a deadlock victim, or empty. */
    public Optional<RollbackReason> deadlock() {
        return Optional.ofNullable(deadlock);
    }

    void close(String state) {
        closed = state;
        resourceBranch.close(state);
    }

    /** Releases threads that wait for the enlistment of a completed branch, which will never be acknowledged. */
    void onCompleted() {
        onEnlistmentAnswered(Optional.of(Command.Refusal.ABORTED));
        completion.complete(null);
    }
}
