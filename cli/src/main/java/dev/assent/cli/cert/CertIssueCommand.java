package dev.assent.cli.cert;

import dev.assent.coordinator.config.Member;
import dev.assent.protocol.coordinator.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code cert issue} command. */
@Command(
        name = "issue",
        description = "Issues a key and a certificate, and adds the holder's grant to access.yaml.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./assent cert issue service payments --serves payments-db",
            "  ./assent cert issue user ann --role operator --days 30",
            "  ./assent cert issue node n4 --host 10.0.0.4"
        })
final class CertIssueCommand extends StoreCommand {
    enum Kind {
        NODE,
        SERVICE,
        USER
    }

    @Parameters(index = "0", paramLabel = "KIND", description = "node, service or user.")
    private Kind kind = Kind.SERVICE;

    @Parameters(index = "1", paramLabel = "NAME", description = "The node's ID, or the name of the service or user.")
    private String name = "";

    @Option(names = "--serves", split = ",", paramLabel = "RESOURCE", description = "The resources of a service.")
    private List<String> serves = new ArrayList<>();

    @Option(names = "--role", paramLabel = "ROLE", description = "The role of a user: viewer, operator or admin.")
    private String role = "";

    @Option(names = "--host", split = ",", paramLabel = "HOST", description = "The host names or addresses of a node.")
    private List<String> hosts = new ArrayList<>();

    @Mixin
    private Validity validity = new Validity();

    @Override
    void execute() throws IOException {
        if (hosts.isEmpty() == (kind == Kind.NODE)
                || role.isEmpty() == (kind == Kind.USER)
                || (!serves.isEmpty() && kind != Kind.SERVICE)) {
            throw new IllegalArgumentException(
                    "a node requires --host, a user requires --role, and only a service takes --serves");
        }
        for (String host : hosts) {
            if (!Member.isDiallable(Member.address(host, 1))) {
                throw new IllegalArgumentException("'" + host + "' is not a valid host");
            }
        }
        CertificateStore store = open().withValidity(validity.duration());
        Path directory = switch (kind) {
            case NODE -> store.issueNode(new NodeId(name).value(), hosts);
            case SERVICE -> store.issueService(name, serves);
            case USER -> store.issueUser(name, role);
        };
        show(
                store,
                List.of(store.current(kind.name().toLowerCase(Locale.ROOT) + "/" + name)),
                "Copy " + directory + " to its holder"
                        + (kind == Kind.NODE ? "." : ", and " + store.accessFile() + " to every node."));
    }
}
