package dev.assent.sdk.internal.threephase;

import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.Vote;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.deadlock.WaitReport;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import dev.assent.protocol.threephase.LocalBranchStatus;
import dev.assent.sdk.internal.concurrent.CoordinatorLink;
import dev.assent.sdk.internal.concurrent.KeyedExecutor;
import dev.assent.sdk.internal.threephase.AcceptorTable.Change;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the branches of this process that have joined a three-phase commit. It intercepts the messages of all branches
 * to the coordinator. It converts the votes of joined branches to acceptor votes, and notifies code that waits for a
 * branch to complete. Thread-safe.
 */
public final class ThreePhaseBranches implements CoordinatorLink {
    private final CoordinatorLink link;
    private final AcceptorTableExecutor rows;
    private final Map<BranchRef, Joined> joined = new ConcurrentHashMap<>();
    private final Map<BranchRef, CompletableFuture<BranchReport>> completions = new ConcurrentHashMap<>();

    /** @param vote null until the branch has voted */
    private record Joined(LocalBranchStatus status, Notice.@Nullable Joined vote) {}

    /** @param acceptors the acceptor tables of the resources that support 3PC */
    public ThreePhaseBranches(CoordinatorLink link, Map<ResourceName, AcceptorTable> acceptors, KeyedExecutor workers) {
        this.link = link;
        this.rows = new AcceptorTableExecutor(acceptors, workers);
    }

    AcceptorTableExecutor rows() {
        return rows;
    }

    /** Adds a branch that has an acceptor row and is about to prepare. */
    void add(BranchRef branch) {
        joined.put(branch, new Joined(LocalBranchStatus.PREPARING, null));
    }

    boolean contains(BranchRef branch) {
        return joined.containsKey(branch);
    }

    /** Removes a branch whose acceptor row was deleted. */
    void remove(BranchRef branch) {
        joined.remove(branch);
    }

    Optional<LocalBranchStatus> localStatus(BranchRef branch) {
        return Optional.ofNullable(joined.get(branch)).map(Joined::status);
    }

    /** Resends the branch's vote, if it has voted. */
    void resendVote(BranchRef branch) {
        Joined known = joined.get(branch);
        if (known != null && known.vote() != null) {
            link.send(branch.xid().shard(), known.vote());
        }
    }

    /**
     * Returns a future that completes when the branch next reports its completion, or a failed Confirm or Cancel, which
     * will be resent.
     *
     * @param complete starts the completion; runs immediately
     */
    CompletableFuture<BranchReport> ended(BranchRef branch, Runnable complete) {
        CompletableFuture<BranchReport> end = completions.computeIfAbsent(branch, b -> new CompletableFuture<>());
        complete.run();
        return end;
    }

    // ---- messages from branches to the coordinator ----

    @Override
    public boolean send(int shard, Notice notice) {
        if (notice instanceof Notice.Voted voted) {
            BranchRef branch = new BranchRef(voted.xid(), voted.branch());
            if (joined.containsKey(branch)) {
                voted(branch, new Notice.Joined(voted.xid(), voted.branch(), voted.vote(), voted.calls()));
                return true;
            }
        } else if (notice instanceof Notice.Reported reported) {
            reported(reported);
        }
        return link.send(shard, notice);
    }

    @Override
    public void report(WaitReport report) {
        link.report(report);
    }

    @Override
    public void requestTimings(TransactionId xid) {
        link.requestTimings(xid);
    }

    @Override
    public void request(int shard, long number, Request request) {
        link.request(shard, number, request);
    }

    private void voted(BranchRef branch, Notice.Joined vote) {
        if (vote.vote() instanceof Vote.ReadOnly) {
            // Record the read-only vote first. Otherwise another process would later mistake the branch for one that
            // has disappeared.
            rows.withRow(
                    branch,
                    table -> {
                        boolean unused =
                                table.change(branch, row -> new Change<>(row.isAbsent() ? row : row.readOnly(), true));
                        recordAndSendVote(branch, new Joined(LocalBranchStatus.READ_ONLY, vote));
                    },
                    AcceptorTableExecutor.IGNORE_FAILURE);
        } else {
            recordAndSendVote(
                    branch,
                    new Joined(
                            vote.vote() instanceof Vote.Yes ? LocalBranchStatus.PREPARED : LocalBranchStatus.GONE,
                            vote));
        }
    }

    private void recordAndSendVote(BranchRef branch, Joined next) {
        joined.replace(branch, next);
        resendVote(branch);
    }

    private void reported(Notice.Reported reported) {
        BranchRef branch = new BranchRef(reported.xid(), reported.branch());
        if (reported.report() != BranchReport.NOT_MINE) {
            ended(branch, reported.report());
        } else if (branch.branch().isTcc()) {
            // This process has not declared the operation, or not yet. The Confirm or Cancel is resent as after a
            // failure.
            ended(branch, BranchReport.BUSY);
        }
    }

    private void ended(BranchRef branch, BranchReport report) {
        if (report != BranchReport.BUSY) {
            joined.computeIfPresent(branch, (b, known) -> new Joined(LocalBranchStatus.GONE, known.vote()));
        }
        CompletableFuture<BranchReport> waiting = completions.remove(branch);
        if (waiting != null) {
            waiting.complete(report);
        }
    }
}
