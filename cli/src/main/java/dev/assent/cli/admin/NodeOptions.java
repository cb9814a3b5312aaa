package dev.assent.cli.admin;

import dev.assent.cli.CertificateOption;
import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.config.TlsSettings;
import dev.assent.coordinator.util.Problem;
import dev.assent.proto.tls.TlsMaterial;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select the nodes that a command connects to. */
public final class NodeOptions {
    /** The client addresses that {@code dev} and the reference configuration use. */
    static final List<String> DEFAULT_ADDRESSES = List.of("127.0.0.1:7101", "127.0.0.1:7102", "127.0.0.1:7103");

    private static final Pattern ADDRESS = Pattern.compile("([A-Za-z0-9._-]+|\\[[0-9A-Fa-f:]+]):\\d{1,5}");

    @ArgGroup(exclusive = true)
    private @Nullable Selection selection;

    @Mixin
    private CertificateOption certificate = new CertificateOption();

    /** The two mutually exclusive ways to specify nodes. */
    static final class Selection {
        @Option(
                names = "--nodes",
                paramLabel = "HOST:PORT,…",
                description =
                        "Comma-separated client addresses of nodes. Default: the environment variable ASSENT_NODES, or"
                                + " else 127.0.0.1 with ports 7101, 7102 and 7103.")
        private String nodes = "";

        @Option(
                names = "--config",
                paramLabel = "FILE",
                arity = "1..*",
                description = "Node configuration files. The command contacts the members that they list.")
        private List<Path> configs = List.of();
    }

    /** Loads the files given with {@code --config}. Returns an empty list if there are none. */
    List<NodeConfig> configs() {
        return selection == null
                ? List.of()
                : selection.configs.stream().map(ConfigFiles::load).toList();
    }

    /** Returns the distinct client addresses of the nodes, in the given order. */
    public Set<String> addresses() {
        return addresses(System.getenv());
    }

    Set<String> addresses(Map<String, String> environment) {
        Set<String> addresses = new LinkedHashSet<>();
        if (selection != null && !selection.configs.isEmpty()) {
            configs()
                    .forEach(config -> config.cluster().members().stream()
                            .map(Member::clientAddress)
                            .forEach(addresses::add));
            return addresses;
        }
        String fromEnvironment = environment.getOrDefault("ASSENT_NODES", "");
        if (selection != null && !selection.nodes.isBlank()) {
            addresses.addAll(List.of(selection.nodes.split(",")));
        } else if (!fromEnvironment.isBlank()) {
            addresses.addAll(List.of(fromEnvironment.split(",")));
        } else {
            addresses.addAll(DEFAULT_ADDRESSES);
        }
        addresses.forEach(NodeOptions::validateAddress);
        return addresses;
    }

    /**
     * Returns channels to the nodes. They use TLS if there is a {@link #certificate}.
     *
     * @param deadline the timeout of each call
     */
    public AdminChannels connect(Duration deadline) {
        return certificate()
                .map(own -> new AdminChannels(deadline, own.credentials()))
                .orElseGet(() -> new AdminChannels(deadline));
    }

    /** Returns the caller's certificate, or else that of the node in {@code --config}, which can only read the status. */
    public Optional<TlsMaterial> certificate() {
        return certificate.read(
                System.getenv(),
                configs().stream().findFirst().flatMap(NodeConfig::tls).map(TlsSettings::files));
    }

    /**
     * Validates a node address.
     *
     * @throws CommandFailedException if the address is not a valid {@code host:port}
     */
    static void validateAddress(String address) {
        if (!ADDRESS.matcher(address).matches()) {
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    new Problem(
                            "'" + address + "' is not a valid node address.",
                            "",
                            "Use comma-separated host:port pairs, such as 127.0.0.1:7101,127.0.0.1:7102."));
        }
        if (!Member.isDiallable(address)) {
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    new Problem(
                            "The host name in '" + address + "' is invalid.",
                            "A host name contains only letters, digits, dashes and dots, and has a letter after its"
                                    + " last dot.",
                            "Give that host another name or an alias, or use its IP address."));
        }
    }
}
