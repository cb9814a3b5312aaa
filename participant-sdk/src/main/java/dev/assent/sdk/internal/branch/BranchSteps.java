package dev.assent.sdk.internal.branch;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.protocol.Vote;
import dev.assent.protocol.branch.BranchInput;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.FenceRow;
import dev.assent.protocol.fault.FaultContext;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.sdk.internal.fault.FaultHook;
import dev.assent.sdk.spi.resource.PhaseTwoOutcome;
import dev.assent.sdk.spi.resource.Resource;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs the blocking resource operations and converts each result into an input for the core. Exceptions in prepare and
 * phase two become inputs too, because a branch would otherwise wait indefinitely.
 */
final class BranchSteps {
    private static final Logger LOG = LoggerFactory.getLogger(BranchSteps.class);

    private final Map<ResourceName, Resource> resources;
    private final TccBranchHandler tcc;
    private final Duration prepareTimeout;
    private final FaultHook faults;
    private final RecoveryThrottle throttle;
    private final Map<BranchId, Integer> phaseTwoFailures = new ConcurrentHashMap<>();
    private final OutageLog outages = new OutageLog("commits, rollbacks and recovery");

    BranchSteps(
            Map<ResourceName, Resource> resources,
            TccBranchHandler tcc,
            Duration prepareTimeout,
            FaultHook faults,
            RecoveryThrottle throttle) {
        this.resources = Map.copyOf(resources);
        this.tcc = tcc;
        this.prepareTimeout = prepareTimeout;
        this.faults = faults;
        this.throttle = throttle;
    }

    BranchInput writeCommitMarker(LocalBranch branch) {
        return preparing(branch, () -> {
            injectFault(FaultPoint.PREPARE_BEFORE_EVIDENCE, branch.ref());
            Optional<String> running = awaitIdle(branch);
            if (running.isPresent()) {
                return new BranchInput.PrepareFailed(
                        branch.id(),
                        "a statement was still running " + prepareTimeout.toMillis() + " ms after the prepare request: "
                                + running.get());
            }
            return resourceOf(branch.ref()).writeCommitMarker(branch.resourceBranch(), branch.isAwaited())
                    ? new BranchInput.CommitMarkerWritten(branch.id())
                    : new BranchInput.NothingWritten(branch.id());
        });
    }

    BranchInput prepare(LocalBranch branch) {
        return preparing(branch, () -> {
            injectFault(FaultPoint.PREPARE_BEFORE_DURABLE, branch.ref());
            resourceOf(branch.ref()).prepare(branch.resourceBranch());
            injectFault(FaultPoint.PREPARE_DURABLE, branch.ref());
            return new BranchInput.Prepared(branch.id());
        });
    }

    BranchInput rollBack(LocalBranch branch) {
        try {
            try {
                injectFault(FaultPoint.ABORT_BEFORE_DATABASE, branch.ref());
            } finally {
                // Roll back even after an injected fault. Nothing else would return the connection.
                resourceOf(branch.ref()).rollBack(branch.resourceBranch());
            }
        } catch (RuntimeException | Error e) {
            // The connection may be in any state. Unprepared work is rolled back when the connection ends.
            LOG.warn("Could not roll back a branch: branch={}, cause={}", branch.ref(), e.toString());
        }
        return new BranchInput.RolledBack(branch.ref());
    }

    BranchInput commitPrepared(BranchRef branch) {
        return completing(branch, () -> {
            injectFault(FaultPoint.COMMIT_BEFORE_DATABASE, branch);
            PhaseTwoOutcome answer = resourceOf(branch).commitPrepared(branch);
            if (answer == PhaseTwoOutcome.COMMITTED) {
                injectFault(FaultPoint.COMMIT_DURABLE, branch);
            }
            return answer;
        });
    }

    BranchInput rollBackPrepared(BranchRef branch) {
        return completing(branch, () -> {
            injectFault(FaultPoint.ABORT_BEFORE_DATABASE, branch);
            return resourceOf(branch).rollBackPrepared(branch);
        });
    }

    Optional<BranchInput> listPrepared(ResourceName resource) {
        return throttle.measureLatency(
                resource,
                () -> recovering(resource, "list prepared branches", () -> {
                    List<BranchRef> prepared = resourceNamed(resource).listPrepared();
                    outages.succeeded(resource);
                    faults.at(FaultPoint.RECOVERY_LISTED);
                    return Optional.of(new BranchInput.PreparedListed(resource, prepared));
                }));
    }

    /** Lists commit markers. Returns empty if the scan failed or was throttled. */
    Optional<BranchInput> listCommitMarkers(ResourceName resource) {
        return throttled(
                resource,
                "list commit markers",
                () -> Optional.of(new BranchInput.CommitMarkersListed(
                        resource, resourceNamed(resource).listCommitMarkers())));
    }

    /** Lists fence rows. Returns empty if the scan failed or was throttled. */
    Optional<BranchInput> listFences(ResourceName resource) {
        return throttled(resource, "list fence rows", () -> {
            FencePage unfinished = tcc.list(resource, true);
            List<FenceRow> rows = new ArrayList<>(unfinished.rows());
            rows.addAll(tcc.list(resource, false).rows());
            return Optional.of(new BranchInput.FencesListed(resource, rows, unfinished.range()));
        });
    }

    /** Scans for stuck branches of other resources. Always returns empty, because the scan only logs warnings. */
    Optional<BranchInput> scanOtherResources(ResourceName resource) {
        return throttled(resource, "scan TCC branches of other resources", () -> {
            resourceNamed(resource).scanOtherResources();
            return Optional.empty();
        });
    }

    void deleteRows(ResourceName resource, List<BranchRef> rows) {
        recovering(resource, "delete commit markers", () -> {
            List<BranchRef> markers =
                    rows.stream().filter(row -> !row.branch().isTcc()).toList();
            List<BranchRef> fences =
                    rows.stream().filter(row -> row.branch().isTcc()).toList();
            if (!markers.isEmpty()) {
                resourceNamed(resource).deleteCommitMarkers(markers);
            }
            if (!fences.isEmpty()) {
                tcc.remove(resource, fences);
            }
            return Optional.empty();
        });
    }

    Resource resourceNamed(ResourceName resource) {
        Resource database = resources.get(resource);
        if (database == null) {
            throw new IllegalArgumentException("This participant does not serve resource " + resource + ".");
        }
        return database;
    }

    private void injectFault(FaultPoint point, BranchRef branch) {
        faults.at(point, () -> FaultContext.of(branch.xid(), branch.branch()));
    }

    private Optional<String> awaitIdle(LocalBranch branch) {
        try {
            return branch.resourceBranch().awaitIdle(prepareTimeout)
                    ? Optional.empty()
                    : Optional.of(branch.resourceBranch().runningStatement().orElse("a driver call"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("unknown, because the participant is shutting down");
        }
    }

    private Resource resourceOf(BranchRef branch) {
        return resourceNamed(branch.branch().resource());
    }

    private BranchInput preparing(LocalBranch branch, Callable<BranchInput> step) {
        try {
            return step.call();
        } catch (RuntimeException | Error e) {
            LOG.warn("Could not prepare a branch: branch={}, cause={}", branch.ref(), e.toString());
            return new BranchInput.PrepareFailed(branch.id(), e.toString());
        } catch (Exception e) {
            return new BranchInput.PrepareFailed(
                    branch.id(),
                    new Vote.No(describe(e), resourceOf(branch.ref()).errorOf(e)));
        }
    }

    /** Returns the log level of a failure in phase two, which is retried every second. Failures 1, 2, 4 … are warnings, unless the database is unavailable. */
    private Level countFailure(BranchRef branch, Throwable failure) {
        if (outages.failed(branch.branch().resource(), failure)) {
            return Level.DEBUG;
        }
        return Integer.bitCount(phaseTwoFailures.merge(branch.branch(), 1, Integer::sum)) == 1
                ? Level.WARN
                : Level.DEBUG;
    }

    private BranchInput completing(BranchRef branch, Callable<PhaseTwoOutcome> step) {
        try {
            PhaseTwoOutcome outcome = step.call();
            phaseTwoFailures.remove(branch.branch());
            outages.succeeded(branch.branch().resource());
            return switch (outcome) {
                case COMMITTED -> new BranchInput.Committed(branch);
                case NOTHING_FOUND -> new BranchInput.NothingFound(branch);
                case ROLLED_BACK -> new BranchInput.RolledBack(branch);
                case FOUND_COMMITTED -> new BranchInput.FoundCommitted(branch);
            };
        } catch (RuntimeException | Error e) {
            LOG.atLevel(countFailure(branch, e))
                    .log(
                            "Unexpected failure while completing a branch, retrying: branch={}, cause={}",
                            branch,
                            e.toString());
            return new BranchInput.Busy(branch, e.toString());
        } catch (Exception e) {
            LOG.atLevel(countFailure(branch, e))
                    .log("Could not complete a branch, retrying: branch={}, cause={}", branch, e.getMessage());
            return new BranchInput.Busy(branch, describe(e));
        }
    }

    /** Returns the failure's message and those of its SQL causes. Never empty, although a driver may omit the message. */
    private static String describe(Throwable e) {
        String text = e.getMessage() == null ? e.toString() : e.getMessage();
        if (!(e.getCause() instanceof SQLException first)) {
            return text;
        }
        // Wrappers often repeat their cause's message, and the leader keeps only the start of the text.
        String cause = describe(first);
        return cause.startsWith(text) ? cause : text + "; caused by: " + cause;
    }

    /** Calls a resource on behalf of a caller that expects JDBC exceptions. */
    static <T> T translating(Callable<T> call) throws SQLException {
        try {
            return call.call();
        } catch (SQLException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new SQLException(describe(e), e);
        }
    }

    private Optional<BranchInput> throttled(
            ResourceName resource, String description, Callable<Optional<BranchInput>> scan) {
        return throttle.scanIfDue(resource, description, () -> recovering(resource, description, scan));
    }

    private Optional<BranchInput> recovering(
            ResourceName resource, String description, Callable<Optional<BranchInput>> step) {
        try {
            return step.call();
        } catch (Exception | Error e) {
            LOG.atLevel(outages.failed(resource, e) ? Level.DEBUG : Level.WARN)
                    .log(
                            "A recovery step failed, retrying later: resource={}, step={}, cause={}",
                            resource,
                            description,
                            e.toString());
            return Optional.empty();
        }
    }
}
