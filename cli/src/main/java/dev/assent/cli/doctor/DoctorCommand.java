package dev.assent.cli.doctor;

import dev.assent.api.ResourceName;
import dev.assent.cli.CertificateOption;
import dev.assent.cli.Command;
import dev.assent.cli.CommandRunner;
import dev.assent.cli.ExitCode;
import dev.assent.sdk.internal.session.ClusterSession;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.logging.LogManager;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code doctor} command, which checks databases and lists their prepared transactions. */
@picocli.CommandLine.Command(
        name = "doctor",
        header = "Checks a database's settings and finds orphaned prepared branches.",
        description = {
            "",
            "Runs the startup checks of a service and lists the prepared transactions. For transactions that the"
                    + " cluster does not know or that belong to another cluster, shows their age and the SQL statements"
                    + " that complete them. Changes nothing.",
            ""
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:no problems, and no prepared transaction is orphaned",
            "1:a service would refuse to start, or a prepared transaction is orphaned",
            "2:invalid usage or configuration",
            "3:a database or the cluster is unreachable, so the report may be incomplete"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./assent doctor --config doctor.yaml",
            "  ./assent doctor --jdbc jdbc:postgresql://127.0.0.1/orders --user orders --nodes 127.0.0.1:7101"
        })
public final class DoctorCommand extends Command {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "YAML file that lists the coordinators and the database of each resource.")
    private @Nullable Path file;

    @Option(
            names = "--jdbc",
            paramLabel = "URL",
            description = "Check a single database, at the URL that its service uses.")
    private String url = "";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "With --jdbc: the service's database user. The password is read from ASSENT_DB_PASSWORD.")
    private String user = "";

    @Option(
            names = "--resource",
            paramLabel = "NAME",
            description = "With --jdbc: the resource name that services use. Default: ${DEFAULT-VALUE}.")
    private String resource = "database";

    @Option(names = "--development", description = "Allow development-only setups, such as in-memory databases.")
    private boolean development;

    @Option(
            names = "--nodes",
            paramLabel = "HOST:PORT,…",
            description = "Client addresses of the cluster's nodes. Default: the addresses in the file, or else the"
                    + " environment variable ASSENT_NODES. Without addresses, no cluster is queried.")
    private String nodes = "";

    @Option(
            names = "--driver",
            paramLabel = "JAR",
            description = "A JDBC driver to use instead of the bundled drivers (H2, PostgreSQL, MariaDB, MySQL).")
    private List<Path> drivers = List.of();

    @Mixin
    private CertificateOption certificate = new CertificateOption();

    private final Map<String, String> environment;

    /** Creates a command that reads the environment of this process. */
    public DoctorCommand() {
        this(System.getenv());
    }

    DoctorCommand(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Runs the command and exits the JVM with its exit code. */
    public static void main(String... arguments) {
        // Keep log output from JDBC drivers and gRPC out of the report.
        System.setProperty("assent.log.level", "OFF");
        LogManager.getLogManager().reset();
        CommandRunner.main(new DoctorCommand(), arguments);
    }

    @Override
    protected ExitCode run() {
        DoctorConfig config = config();
        List<String> errors = ClusterSession.validateAddresses(config.nodes());
        if (!errors.isEmpty()) {
            throw usageError(
                    "The node addresses are invalid: " + String.join("; ", errors) + ".",
                    "Use comma-separated host:port pairs.");
        }
        for (Path driver : drivers) {
            if (!Files.isReadable(driver)) {
                throw usageError("--driver: cannot read the file " + driver + ".", "Specify the driver's jar file.");
            }
        }
        try (JdbcDrivers loader = new JdbcDrivers(drivers);
                DatabaseInspector examination =
                        new DatabaseInspector(config, loader, certificate.read(environment, Optional.empty()))) {
            InspectionResult examined = examination.run();
            DoctorReport report = new DoctorReport(examined);
            print(report.json(), report.text(terminal()));
            if (examined.isIncomplete()) {
                return ExitCode.UNREACHABLE;
            }
            return examined.isHealthy() ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    private DoctorConfig config() {
        if ((file == null) == url.isBlank()) {
            throw usageError(
                    "The databases to check are missing or ambiguous.", "Specify either --config FILE or --jdbc URL.");
        }
        DoctorConfig given = file == null ? configFromOptions() : DoctorFile.read(file, environment);
        String addresses =
                nodes.isBlank() && given.nodes().isEmpty() ? environment.getOrDefault("ASSENT_NODES", "") : nodes;
        return new DoctorConfig(
                addresses.isBlank() ? given.nodes() : List.of(addresses.strip().split("\\s*,\\s*")),
                development || given.development(),
                given.targets());
    }

    private DoctorConfig configFromOptions() {
        if (!url.startsWith("jdbc:")) {
            throw usageError(
                    "--jdbc is not a JDBC URL.",
                    "Use a URL that starts with 'jdbc:', such as jdbc:postgresql://127.0.0.1/orders.");
        }
        try {
            String password = environment.getOrDefault("ASSENT_DB_PASSWORD", "");
            return new DoctorConfig(
                    List.of(),
                    development,
                    List.of(new DatabaseTarget(
                            new ResourceName(resource),
                            new DatabaseAddress.Url(url),
                            user,
                            password,
                            OptionalInt.empty())));
        } catch (IllegalArgumentException e) {
            throw usageError("--resource: " + e.getMessage() + ".", "Use the resource name that the services use.");
        }
    }
}
