package dev.assent.cli.node;

import dev.assent.cli.CommandRunner;
import dev.assent.cli.admin.AuditCommand;
import dev.assent.cli.admin.ClusterCommand;
import dev.assent.cli.admin.FaultsCommand;
import dev.assent.cli.cert.CertCommand;
import dev.assent.cli.console.ConsoleCommand;
import dev.assent.cli.tx.TxCommand;
import java.util.List;
import org.slf4j.bridge.SLF4JBridgeHandler;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The main class of the {@code server}, {@code dev}, {@code tx}, {@code cluster} and {@code faults} commands. */
@Command(
        name = "./assent",
        description = "A coordinator for transactions that span services.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            ServerCommand.class,
            CertCommand.class,
            DevCommand.class,
            ConsoleCommand.class,
            TxCommand.class,
            AuditCommand.class,
            ClusterCommand.class,
            FaultsCommand.class
        },
        footerHeading = "%nExample:%n",
        footer = "  ./assent cluster status")
public final class CoordinatorCommands {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean help;

    private CoordinatorCommands() {}

    /** Runs the command in the arguments and exits the JVM with its exit code. */
    public static void main(String[] arguments) {
        enableCommonPool();
        shortenDnsCaching();
        // Libraries that use java.util.logging would otherwise print stack traces directly to standard error.
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        CommandRunner.main(create(), arguments);
    }

    /**
     * Enables the JDK's common pool on machines with at most two processors. Ratis submits work to that pool for each
     * log entry, and without the pool the JDK starts a thread per task. Must run before the pool is first used.
     */
    private static void enableCommonPool() {
        String threads = "java.util.concurrent.ForkJoinPool.common.parallelism";
        if (System.getProperty(threads) == null && Runtime.getRuntime().availableProcessors() <= 2) {
            System.setProperty(threads, "2");
        }
    }

    /**
     * Shortens DNS caching. gRPC and the JDK each cache a lookup for 30 seconds. A node that restarts with a new
     * address, as Kubernetes pods do, would otherwise be unreachable for up to a minute.
     */
    private static void shortenDnsCaching() {
        for (String seconds : List.of("networkaddress.cache.ttl", "sun.net.inetaddr.ttl")) {
            if (System.getProperty(seconds) == null) {
                System.setProperty(seconds, "5");
            }
        }
    }

    /** Returns the root command, for use with {@link CommandRunner}. */
    public static Object create() {
        return new CoordinatorCommands();
    }
}
