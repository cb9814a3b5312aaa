package dev.assent.sdk.internal.runtime;

import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.deadlock.DeadlockMessage;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import dev.assent.sdk.internal.branch.BranchDriver;
import dev.assent.sdk.internal.fault.CommandFaultFilter;
import dev.assent.sdk.internal.fault.FaultHook;
import dev.assent.sdk.internal.session.SessionListener;
import dev.assent.sdk.internal.threephase.AcceptorDriver;
import dev.assent.sdk.internal.transaction.InitiatorDriver;
import io.grpc.Channel;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes session events from the cluster to the protocol drivers. The drivers are created once the cluster ID is known,
 * because the ID determines which transaction IDs and prepared branches they handle. Events arrive on one thread; the
 * query methods are thread-safe.
 *
 * <p>If the databases contain 3PC branches at startup, provisional drivers run until a node responds. They complete
 * those branches through the 3PC termination protocol, and refuse branches that this instance should hold but does not.
 * They take the cluster ID only from the databases, because a peer's request may be meant for an earlier process at the
 * same address. When the first node responds, from any cluster incarnation, new drivers replace the provisional drivers
 * and start from scratch.
 */
public final class SessionDispatcher implements SessionListener {
    private static final Logger LOG = LoggerFactory.getLogger(SessionDispatcher.class);

    private final Function<ClusterId, Drivers> driverFactory;
    private final FaultHook faults;
    private final CommandFaultFilter commands;
    private final Consumer<Channel> onConnected;
    private final CompletableFuture<Drivers> drivers = new CompletableFuture<>();
    private final Map<Integer, Long> leaderTerms = new HashMap<>();
    // Set only if 3PC rows were found at startup, and cleared once the cluster is known.
    private volatile @Nullable Drivers provisional;
    private volatile @Nullable Drivers latest;
    private volatile String rejectionReason = "";
    private volatile boolean isClosed;

    /**
     * The protocol drivers for one cluster.
     *
     * @param branches empty if the instance has no resources
     * @param acceptors receives each command before the branch driver does; empty if three-phase commit is disabled
     */
    public record Drivers(
            InitiatorDriver initiator, Optional<BranchDriver> branches, Optional<AcceptorDriver> acceptors) {
        void start() {
            initiator.start();
            recover();
        }

        void recover() {
            branches.ifPresent(BranchDriver::start);
            acceptors.ifPresent(AcceptorDriver::start);
        }

        void stopRecovering() {
            acceptors.ifPresent(AcceptorDriver::stop);
            branches.ifPresent(BranchDriver::stop);
        }

        void afterPendingInput(Runnable work) {
            afterBranchInput(() -> initiator.afterPendingInput(work));
        }

        /**
         * Runs the work after the branch driver has processed all earlier input and sent the resulting messages, on any
         * thread.
         */
        void afterBranchInput(Runnable work) {
            branches.ifPresentOrElse(driver -> driver.afterwards(work), work);
        }

        void dispatch(Command command) {
            if (acceptors.isPresent()) {
                acceptors.get().onCommand(command);
            } else {
                branches.ifPresent(driver -> driver.onCommand(command));
            }
        }
    }

    /**
     * Creates a dispatcher.
     *
     * @param driverFactory creates the drivers; must not block
     * @param onConnected called for each new connection to a node; must not block
     */
    public SessionDispatcher(
            Function<ClusterId, Drivers> driverFactory, FaultHook faults, Consumer<Channel> onConnected) {
        this.driverFactory = driverFactory;
        this.faults = faults;
        this.commands = new CommandFaultFilter(faults);
        this.onConnected = onConnected;
    }

    /**
     * Starts provisional drivers that recover the branches of a cluster incarnation until a node responds. They cannot
     * begin transactions. Call this method before the first session event.
     */
    void recoverProvisionally(ClusterId cluster) {
        LOG.info(
                "Found three-phase commit rows. If no coordinator responds, in-doubt branches are completed with the"
                        + " other participants: cluster={}",
                cluster);
        Drivers current = driverFactory.apply(cluster);
        latest = current;
        provisional = current;
        current.recover();
    }

    /** Returns a future of the drivers. It is a copy, so the caller may complete or cancel it. */
    CompletableFuture<Drivers> whenKnown() {
        return drivers.copy();
    }

    /** Waits for the drivers, and returns empty if the cluster is not known within the timeout. */
    Optional<Drivers> await(Duration timeout) throws InterruptedException {
        try {
            return Optional.of(drivers.get(Math.max(0, timeout.toNanos()), TimeUnit.NANOSECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException("Could not initialize the SDK for the cluster.", e.getCause());
        }
    }

    /** Returns the drivers, or empty if they do not exist yet. */
    Optional<Drivers> ifKnown() {
        return drivers.isDone() && !drivers.isCompletedExceptionally() ? Optional.of(drivers.join()) : Optional.empty();
    }

    /** Returns the active branch driver, which may be provisional. */
    Optional<BranchDriver> activeBranchDriver() {
        Drivers before = provisional;
        return (before == null ? ifKnown() : Optional.of(before)).flatMap(Drivers::branches);
    }

    /** Returns the human-readable reason a node rejected this instance, or an empty string. */
    public String rejectionReason() {
        return rejectionReason;
    }

    /** Ignores all further events, because the executors are shutting down, and cancels all waits for answers. */
    void close() {
        isClosed = true;
        ifKnown().ifPresent(current -> current.initiator().close());
        ifKnown().flatMap(Drivers::branches).ifPresent(BranchDriver::stopReportingWaits);
    }

    /** Stops all drivers after a core has failed. The future completes when their database steps have ended. */
    CompletableFuture<Void> abandon() {
        isClosed = true;
        Optional<Drivers> current = Optional.ofNullable(latest);
        current.ifPresent(it -> it.initiator().abandon());
        current.flatMap(Drivers::acceptors).ifPresent(AcceptorDriver::stop);
        return current.flatMap(Drivers::branches)
                .map(BranchDriver::abandon)
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private Optional<Drivers> driversIfOpen() {
        return isClosed ? Optional.empty() : ifKnown();
    }

    @Override
    public void clusterKnown(ClusterId cluster, int shardCount) {
        if (isClosed) {
            return;
        }
        LOG.info("Connected to cluster: cluster={}, shards={}", cluster, shardCount);
        try {
            Drivers before = provisional;
            if (before != null) {
                before.stopRecovering();
            }
            Drivers current = driverFactory.apply(cluster);
            latest = current;
            current.start();
            drivers.complete(current);
            provisional = null;
        } catch (RuntimeException e) {
            drivers.completeExceptionally(e);
            LOG.error("Could not initialize the SDK: cluster={}", cluster, e);
        }
    }

    @Override
    public void connected(Channel node) {
        onConnected.accept(node);
    }

    @Override
    public void leaderReady(int shard, long term) {
        Long before = leaderTerms.put(shard, term);
        if (before != null) {
            faults.at(FaultPoint.SESSION_LOST);
        }
        driversIfOpen().ifPresent(current -> {
            current.branches().ifPresent(branches -> branches.leaderReady(shard, term));
            current.acceptors().ifPresent(acceptors -> acceptors.leaderReady(shard));
            // The branches must enlist with the new leader before a commit request is resent.
            current.afterBranchInput(() -> current.initiator().onLeaderReady(shard, term));
        });
    }

    @Override
    public void commandReceived(int shard, Command command) {
        driversIfOpen().ifPresent(current -> {
            if (command instanceof Command.Lease lease) {
                current.initiator().onLease(shard, lease);
            } else if (command instanceof Command.Draining draining) {

                current.initiator().onDraining(shard, draining);
            } else {
                commands.pass(command, current::dispatch);
            }
        });
    }

    @Override
    public void answerReceived(long number, Answer answer) {
        driversIfOpen().ifPresent(current -> current.initiator().onAnswer(number, answer));
    }

    @Override
    public void deadlockMessageReceived(DeadlockMessage message) {
        driversIfOpen().ifPresent(current -> {
            if (message instanceof DeadlockMessage.ReportWanted wanted
                    && wanted.resource().isEmpty()) {
                current.initiator().nestedWaits().onReportWanted(wanted.round());
            } else {
                current.branches().ifPresent(branches -> branches.onDeadlockMessage(message));
            }
        });
    }

    @Override
    public void timingsReceived(TransactionId xid, long voteMicros, long logMicros) {
        driversIfOpen().ifPresent(current -> current.initiator().onTimings(xid, voteMicros, logMicros));
    }

    @Override
    public void whenProcessed(Runnable resumeReading) {
        driversIfOpen().ifPresentOrElse(current -> current.afterPendingInput(resumeReading), resumeReading);
    }

    @Override
    public void refusedPermanently(String reason, String detail) {
        rejectionReason = reason + ": " + detail + remedy(reason);
        LOG.error("A coordinator rejected this instance: reason={}", rejectionReason);
    }

    /** Returns advice to append to a rejection reason, or an empty string if the reason needs none. */
    private static String remedy(String reason) {
        return reason.equals("UNIMPLEMENTED")
                ? ". The address does not offer the participant service. Pass the nodes' client ports to"
                        + " coordinators(…), not their Raft ports"
                : "";
    }
}
