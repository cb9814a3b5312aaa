package dev.assent.cli.console;

import dev.assent.cli.Command;
import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.cli.Json;
import dev.assent.cli.admin.NodeOptions;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.util.Problem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code console} command, which serves the web console until it is stopped. */
@picocli.CommandLine.Command(
        name = "console",
        description = {
            "Serves a web console for a cluster, and prints its link. Press Ctrl-C to stop it.",
            "The console uses your certificate, so your role and the audit log apply. With a certificate, each link"
                    + " works once, and the command then prints the next."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"1:the address is not available", "2:an option or the certificate is invalid"},
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./assent console",
            "  ./assent console --nodes node-1:7101 --certs certs/user/ann",
            "  ./assent console --listen 0.0.0.0 --host-name assent.example.com --certs certs/user/viewer"
        })
public final class ConsoleCommand extends Command {
    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "The console's port; 0 picks a free one. Default: 7400.")
    private int port = 7400;

    @Option(
            names = "--listen",
            paramLabel = "ADDRESS",
            description =
                    "The address to listen on. Any but a loopback address makes the console read-only and turns off"
                            + " its login, so put it behind a proxy that has one. Default: 127.0.0.1.")
    private String listen = "127.0.0.1";

    @Option(
            names = "--host-name",
            paramLabel = "NAME",
            description = "A further name by which browsers address the console. May be repeated.")
    private List<String> hostNames = List.of();

    @Override
    protected ExitCode run() throws InterruptedException {
        if (port < 0 || port > 65_535) {
            throw usageError("--port is " + port + ".", "Use a number from 0 to 65535.");
        }
        InetSocketAddress address = new InetSocketAddress(listen, port);
        if (address.isUnresolved()) {
            throw usageError("Cannot resolve --listen " + listen + ".", "Use an IP address of this machine.");
        }
        Set<String> names =
                hostNames.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
        Set<String> addresses = nodes.addresses();
        AdminChannels channels = nodes.connect(ClusterWatcher.DEADLINE);
        Console.Settings settings = new Console.Settings(
                address,
                names,
                nodes.certificate(),
                link -> printLine(
                        Json.object().put("console", link), "Signed in. The link for another browser is " + link));
        try (Console console = Console.start(settings, channels, addresses)) {
            printLine(
                    Json.object().put("console", console.url()).put("readOnly", console.isReadOnly()),
                    "Open " + console.url() + (console.isReadOnly() ? " (read-only)" : "") + "\nPress Ctrl-C to stop.");
            new CountDownLatch(1).await();
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CommandFailedException(
                    ExitCode.FAILED,
                    new Problem(
                            "Could not listen on " + listen + ":" + port + ": " + e.getMessage() + ".",
                            "",
                            "Choose another port with --port."),
                    e);
        }
    }
}
