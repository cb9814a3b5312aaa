package dev.assent.cli.doctor;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.proto.tls.TlsMaterial;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.threephase.AcceptorState;
import dev.assent.sdk.internal.jdbc.pool.PoolSizesByServer;
import dev.assent.sdk.internal.jdbc.sql.DatabaseErrors;
import dev.assent.sdk.internal.runtime.StartupInspection;
import dev.assent.sdk.spi.dialect.PreparedTransaction;
import dev.assent.sdk.spi.dialect.StartupContext;
import dev.assent.sdk.spi.dialect.StartupProblem;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks databases and queries the cluster about their prepared transactions.
 *
 * <p>Running services prepare and complete branches concurrently. The prepared transactions are therefore listed twice,
 * and only those that remain after the cluster has responded are reported.
 */
final class DatabaseInspector implements AutoCloseable {
    private final DoctorConfig config;
    private final JdbcDrivers drivers;
    private final ClusterQueries coordinators;
    private final List<Connection> connections = new ArrayList<>();
    private final Map<ResourceName, StartupInspection> surveys = new LinkedHashMap<>();
    private final Map<ResourceName, List<StartupProblem>> problems = new LinkedHashMap<>();
    private final Map<ResourceName, String> unreachable = new LinkedHashMap<>();

    DatabaseInspector(DoctorConfig config, JdbcDrivers drivers, Optional<TlsMaterial> certificate) {
        this.config = config;
        this.drivers = drivers;
        this.coordinators = new ClusterQueries(config.nodes(), certificate);
    }

    InspectionResult run() {
        PoolSizesByServer pools = new PoolSizesByServer();
        config.targets().forEach(target -> survey(target, pools));
        Optional<ClusterId> cluster = coordinators.cluster();
        Map<BranchRef, PreparedStatus> known = new HashMap<>();
        for (PreparedTransaction each :
                prepared().values().stream().flatMap(List::stream).toList()) {
            each.branch().ifPresent(branch -> known.computeIfAbsent(branch, ref -> status(ref.xid(), cluster)));
        }
        List<Finding> findings = new ArrayList<>();
        prepared()
                .forEach((resource, listed) -> listed.stream()
                        // Skip branches prepared between the two listings: they are still in progress.
                        .filter(each -> each.branch().map(known::containsKey).orElse(true))
                        .map(each -> finding(
                                resource, each, each.branch().map(known::get).orElse(PreparedStatus.NOT_OURS)))
                        .forEach(findings::add));
        return new InspectionResult(
                cluster,
                problems,
                unreachable,
                cluster.isPresent() ? List.of() : config.nodes(),
                List.copyOf(findings));
    }

    private void survey(DatabaseTarget target, PoolSizesByServer pools) {
        try {
            Connection connection = drivers.connect(target);
            connections.add(connection);
            StartupContext scope = new StartupContext(target.resource(), config.development(), target.poolSize());
            StartupInspection survey = new StartupInspection(connection, scope, pools);
            surveys.put(target.resource(), survey);
            problems.put(target.resource(), new ArrayList<>(survey.problems()));
        } catch (SQLException e) {
            unreachable.put(target.resource(), reason(e));
        }
    }

    private static String reason(SQLException failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("no reason given");
    }

    /**
     * Lists the prepared transactions of each database. A transaction that several resources on one server list is
     * counted once, for its own resource if that resource is being checked.
     */
    private Map<ResourceName, List<PreparedTransaction>> prepared() {
        Map<ResourceName, List<PreparedTransaction>> listed = new LinkedHashMap<>();
        surveys.forEach((resource, survey) -> listed.put(resource, list(resource, survey)));
        Set<String> seen = new HashSet<>();
        listed.forEach((resource, all) -> all.stream()
                .filter(each -> belongsTo(resource, each))
                .forEach(each -> seen.add(serverScopedName(resource, each))));
        listed.replaceAll((resource, all) -> all.stream()
                .filter(each -> belongsTo(resource, each) || seen.add(serverScopedName(resource, each)))
                .toList());
        return listed;
    }

    private static boolean belongsTo(ResourceName resource, PreparedTransaction transaction) {
        return transaction
                .branch()
                .filter(branch -> branch.branch().resource().equals(resource))
                .isPresent();
    }

    private String serverScopedName(ResourceName resource, PreparedTransaction transaction) {
        StartupInspection survey = surveys.get(resource);
        return (survey == null ? "" : survey.server()) + " " + transaction.name();
    }

    /** Lists a database's prepared transactions. If the query fails, records a problem and returns an empty list. */
    private List<PreparedTransaction> list(ResourceName resource, StartupInspection survey) {
        try {
            return survey.prepared();
        } catch (SQLException e) {
            add(
                    resource,
                    new StartupProblem(
                            "Could not list the prepared transactions of resource '" + resource + "': " + reason(e)
                                    + ".",
                            "Recovery cannot list them either, so in-doubt branches would hold their locks"
                                    + " indefinitely.",
                            "Grant the missing privilege to the database user."));
            return List.of();
        }
    }

    private void add(ResourceName resource, StartupProblem problem) {
        List<StartupProblem> known = problems.computeIfAbsent(resource, unused -> new ArrayList<>());
        if (!known.contains(problem)) {
            known.add(problem);
        }
    }

    private PreparedStatus status(TransactionId xid, Optional<ClusterId> cluster) {
        if (config.nodes().isEmpty()) {
            return PreparedStatus.NOT_ASKED;
        }
        if (cluster.isEmpty()) {
            return PreparedStatus.NO_ANSWER;
        }
        if (xid.cluster().equals(cluster.get())) {
            return coordinators.stateOf(xid).map(PreparedStatus::ofState).orElse(PreparedStatus.NO_ANSWER);
        }
        return xid.cluster().name().equals(cluster.get().name()) ? PreparedStatus.OTHER_LIFE : PreparedStatus.FOREIGN;
    }

    private Finding finding(ResourceName resource, PreparedTransaction transaction, PreparedStatus status) {
        boolean isKnownToCluster = status == PreparedStatus.IN_PROGRESS
                || status == PreparedStatus.COMMITTED
                || status == PreparedStatus.ABORTED;
        CommitEvidence evidence = isKnownToCluster
                ? CommitEvidence.NONE
                : transaction.branch().map(branch -> evidence(branch.xid())).orElse(CommitEvidence.NONE);
        Optional<String> cleanupSql = isKnownToCluster
                ? Optional.empty()
                : transaction
                        .branch()
                        .flatMap(branch -> Optional.ofNullable(surveys.get(resource))
                                .flatMap(survey -> survey.acceptorDeletionSql(branch)));
        return new Finding(resource, transaction, status, evidence, cleanupSql);
    }

    private CommitEvidence evidence(TransactionId xid) {
        Set<ResourceName> committedIn = new TreeSet<>();
        // Several resources can share a database. The map counts each branch once.
        Map<BranchId, AcceptorState> acceptors = new HashMap<>();
        surveys.forEach((resource, survey) -> {
            try {
                if (survey.hasProofOfCommit(xid)) {
                    committedIn.add(resource);
                }
                acceptors.putAll(survey.acceptors(xid));
            } catch (SQLException e) {
                // A database without Assent's tables has no evidence. The startup checks already report the missing
                // tables.
                if (!DatabaseErrors.isMissingTable(e)) {
                    add(resource, unreadable(resource, e));
                }
            }
        });
        return CommitEvidence.of(committedIn, acceptors);
    }

    private static StartupProblem unreadable(ResourceName resource, SQLException failure) {
        return new StartupProblem(
                "Could not read the committed transactions of resource '" + resource + "': " + reason(failure) + ".",
                "A transaction that appears uncommitted may be committed in that database.",
                "Fix this before you roll back any transaction.");
    }

    @Override
    public void close() {
        coordinators.close();
        for (Connection connection : connections) {
            try {
                connection.close();
            } catch (SQLException e) {
                // The connection was only used for reading, so nothing is lost.
                continue;
            }
        }
    }
}
