package dev.assent.sdk.internal.threephase;

import dev.assent.api.BranchId;
import dev.assent.protocol.Decision;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.threephase.AcceptorAddresses;
import dev.assent.protocol.threephase.AcceptorAnswer;
import dev.assent.protocol.threephase.AcceptorInput;
import dev.assent.protocol.threephase.AcceptorState;
import dev.assent.protocol.threephase.TerminationEffect;
import dev.assent.protocol.threephase.TerminationInput;
import dev.assent.protocol.threephase.TerminationTimeouts;
import dev.assent.sdk.internal.concurrent.Core;
import dev.assent.sdk.internal.concurrent.CoreDriver;
import dev.assent.sdk.internal.threephase.AcceptorStepRunner.StepResult;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Drives the 3PC termination protocol for branches that have not received a decision. Performs the effects of
 * {@link TerminationCore}: requests to the coordinator, to this process's acceptors and to peers. Thread-safe; never
 * blocks.
 */
final class TerminationDriver {
    private final AcceptorTableExecutor rows;
    private final AcceptorStepRunner steps;
    private final ThreePhaseBranches joined;
    private final PeerAccess peerAccess;
    private final CoreDriver<TerminationCore.Input, TerminationCore.Effect> driver;
    private final AcceptorRecoveryScanner scanner = new AcceptorRecoveryScanner();
    /** The acceptor rows of the undecided branches, which hold the addresses of their peers. */
    private final Map<BranchRef, AcceptorRow> open = new ConcurrentHashMap<>();
    /** The branches whose outcome the coordinator no longer remembers. */
    private final Set<BranchRef> forgotten = ConcurrentHashMap.newKeySet();
    /**
     * The results of the branches whose decision was applied here. A decision is applied once, although it arrives
     * repeatedly.
     */
    private final Map<BranchRef, Notice.RowState> done = new ConcurrentHashMap<>();

    /**
     * The access to peers.
     *
     * @param address the address at which peers reach this process; empty if there is none
     */
    record PeerAccess(PeerClient peers, String address) {}

    /**
     * The timing of the protocol.
     *
     * @param scanIntervalNanos the interval between scans for orphaned acceptor rows
     */
    public record Times(TerminationTimeouts termination, long scanIntervalNanos) {}

    TerminationDriver(
            AcceptorTableExecutor rows,
            AcceptorStepRunner steps,
            ThreePhaseBranches joined,
            PeerAccess peerAccess,
            Times times,
            CoreDriver.Clocks clocks) {
        this.rows = rows;
        this.steps = steps;
        this.joined = joined;
        this.peerAccess = peerAccess;
        TerminationCore core = new TerminationCore(
                times.termination(), times.scanIntervalNanos(), clocks.clock().nowNanos());
        this.driver = new CoreDriver<>(
                "Terminations",
                Core.of(core::on, core::nextDeadlineNanos),
                new TerminationCore.Input.Tick(),
                this::perform,
                clocks);
    }

    void start() {
        driver.start();
    }

    void stop() {
        driver.stop();
    }

    /** Starts tracking a branch that has joined and does not know the decision. */
    void track(BranchRef branch, AcceptorRow row) {
        open.put(branch, row);
        driver.submit(new TerminationCore.Input.Begun(branch, row.acceptors()));
    }

    /**
     * Queries a leader that has become ready. The leader is queried long before the peers, because only it knows
     * whether all peers have completed and forgotten the transaction. That happens to a branch in a restored database.
     */
    void leaderReady(int shard) {
        open.keySet().stream().filter(branch -> branch.xid().shard() == shard).forEach(this::queryLeader);
    }

    private void queryLeader(BranchRef branch) {
        joined.send(branch.xid().shard(), new Notice.DecisionQueried(branch.xid(), branch.branch()));
    }

    void submit(BranchRef branch, TerminationInput what) {
        driver.submit(new TerminationCore.Input.BranchEvent(branch, what));
    }

    /**
     * Handles a step that the coordinator did not request. If the row now holds the decision, all peers must learn it.
     */
    void onPeerStep(BranchRef branch, StepResult result) {
        open.computeIfPresent(branch, (b, row) -> result.isGone() ? row : result.after());
        if (result.after().state() instanceof AcceptorState.Decided decided) {
            submit(branch, new TerminationInput.DecisionLearned(decided.value()));
        }
    }

    /** Stops tracking a branch because the coordinator knows the decision and sends it to all branches. */
    void settled(BranchRef branch) {
        open.remove(branch);
        done.remove(branch);
        driver.submit(new TerminationCore.Input.Settled(branch));
    }

    /**
     * Stops tracking a branch whose outcome the coordinator has forgotten. The peers may have forgotten it too, and
     * would be mistaken for branches that never joined. The branch stays in doubt until an operator resolves it.
     */
    void forgotten(BranchRef branch) {
        forgotten.add(branch);
        settled(branch);
    }

    /** Discards all state of a branch whose acceptor row was deleted. */
    void onRowDeleted(BranchRef branch) {
        settled(branch);
        forgotten.remove(branch);
        joined.remove(branch);
        scanner.rowDeleted(branch);
    }

    /**
     * Handles the coordinator's request that this branch run the termination protocol. First stores the current peer
     * addresses from the request in the row.
     */
    void onTerminate(Command.Terminate terminate) {
        BranchRef branch = new BranchRef(terminate.xid(), terminate.branch());
        AcceptorRow known = open.get(branch);
        if (known != null && withCurrentPeers(known, terminate).equals(known)) {
            submit(branch, new TerminationInput.TerminationRequested());
            return;
        }
        rows.withRow(
                branch,
                table -> {
                    AcceptorRow row = table.change(branch, before -> {
                        AcceptorRow next = withCurrentPeers(before, terminate);
                        return new AcceptorTable.Change<>(next, next);
                    });
                    if (row.state() instanceof AcceptorState.Undecided) {
                        if (open.replace(branch, row) == null) {
                            track(branch, row);
                        }
                        submit(branch, new TerminationInput.TerminationRequested());
                    } else if (open.containsKey(branch)) {
                        submit(branch, new TerminationInput.TerminationRequested());
                    } else if (row.state() instanceof AcceptorState.Decided decided) {
                        report(branch, new AcceptorAnswer.DecisionKnown(decided.value()));
                    }
                },
                AcceptorTableExecutor.IGNORE_FAILURE);
    }

    private static AcceptorRow withCurrentPeers(AcceptorRow row, Command.Terminate terminate) {
        boolean isOpen = row.state() instanceof AcceptorState.Undecided;
        return isOpen && row.acceptors().equals(terminate.acceptors()) ? row.withPeers(terminate.peers()) : row;
    }

    /** Returns whether the coordinator was asked if the row may be deleted. */
    boolean isDeletionQueryPending(BranchRef branch) {
        return scanner.isDeletionQueryPending(branch);
    }

    // ---- effects ----

    private void perform(TerminationCore.Effect effect) {
        if (effect instanceof TerminationCore.Effect.Scan) {
            rows.forEachTable(this::recoverOrphanedRows);
        } else if (effect instanceof TerminationCore.Effect.Ended ended) {
            open.remove(ended.branch());
        } else if (effect instanceof TerminationCore.Effect.BranchEffect branchEffect) {
            AcceptorRow row = open.get(branchEffect.branch());
            if (row != null) {
                perform(branchEffect.branch(), row, branchEffect.payload());
            }
        }
    }

    private void perform(BranchRef branch, AcceptorRow row, TerminationEffect effect) {
        if (effect instanceof TerminationEffect.QueryLeader) {
            queryLeader(branch);
        } else if (effect instanceof TerminationEffect.Report report) {
            report(branch, new AcceptorAnswer.DecisionKnown(report.value()));
            // The process that wrote the decision may have crashed before applying it to the branch.
            finish(branch);
        } else if (effect instanceof TerminationEffect.SendToAcceptor ask) {
            BranchId asked = row.acceptors().get(ask.acceptor());
            Consumer<List<AcceptorAnswer>> answered =
                    answers -> answers.forEach(it -> submit(branch, new TerminationInput.Answered(ask.acceptor(), it)));
            if (asked.equals(branch.branch())) {
                askOwnAcceptor(branch, ask.input(), answered);
            } else {
                askPeer(branch, row, ask, answered);
            }
        }
    }

    private void report(BranchRef branch, AcceptorAnswer answer) {
        joined.send(branch.xid().shard(), new Notice.AcceptorAnswered(branch.xid(), branch.branch(), answer));
    }

    private void askOwnAcceptor(BranchRef branch, AcceptorInput input, Consumer<List<AcceptorAnswer>> answered) {
        steps.step(branch, input, result -> {
            if (result.isGone()) {
                // Another process has completed the branch.
                onRowDeleted(branch);
                return;
            }
            onPeerStep(branch, result);
            steps.performAction(
                    branch, result, () -> answered.accept(result.step().answers()));
        });
    }

    private void askPeer(
            BranchRef branch,
            AcceptorRow row,
            TerminationEffect.SendToAcceptor ask,
            Consumer<List<AcceptorAnswer>> answered) {
        BranchId asked = row.acceptors().get(ask.acceptor());
        Optional<AcceptorAddresses.Servers> servers = row.peers().of(asked.resource());
        List<String> addresses = row.addressesOf(asked.resource());
        if (servers.isEmpty() || addresses.isEmpty()) {
            return;
        }
        PeerRequest request = new PeerRequest(
                new BranchRef(branch.xid(), asked),
                branch.branch(),
                row.acceptors(),
                servers.get().ticket(),
                peerAccess.address(),
                ask.input());
        // A failed request is treated like a lost response.
        CompletableFuture<Void> unused = peerAccess
                .peers()
                .ask(
                        request,
                        new PeerClient.Target(addresses, servers.get().identities()),
                        Duration.ofNanos(ask.withinNanos()))
                .thenAccept(answered);
    }

    // ---- recovery of orphaned rows ----

    private void recoverOrphanedRows(AcceptorTable table) throws SQLException {
        for (AcceptorTable.Entry found : scanner.scan(table, open::containsKey)) {
            BranchRef branch = found.branch();
            if (found.row().state() instanceof AcceptorState.Decided decided) {
                // This row may be the only record of the decision.
                track(branch, found.row());
                submit(branch, new TerminationInput.DecisionLearned(decided.value()));
            } else if (found.row().state() instanceof AcceptorState.Refused) {
                finish(branch);
            } else if (!forgotten.contains(branch)) {
                track(branch, found.row());
                queryLeader(branch);
            }
        }
    }

    /**
     * Applies the decision in the row, unless that was already done, and asks the coordinator whether the row may be
     * deleted.
     */
    private void finish(BranchRef branch) {
        Notice.RowState known = done.get(branch);
        if (known != null) {
            queryDeletion(branch, known);
            return;
        }
        steps.step(branch, new AcceptorInput.Restarted(), result -> {
            if (result.isGone()) {
                onRowDeleted(branch);
                return;
            }
            boolean isCommitted = result.after().state().equals(new AcceptorState.Decided(Decision.COMMIT));
            steps.performAction(
                    branch,
                    result,
                    () -> queryDeletion(branch, isCommitted ? Notice.RowState.COMMITTED : Notice.RowState.CANCELLED),
                    // Either the branch was completed without its row, and its commit marker was deleted with the
                    // transaction, or the coordinator keeps the heuristic record.
                    () -> queryDeletion(branch, Notice.RowState.CANCELLED));
        });
    }

    private void queryDeletion(BranchRef branch, Notice.RowState state) {
        done.put(branch, state);
        joined.send(branch.xid().shard(), scanner.deletionQuery(branch, state));
    }
}
