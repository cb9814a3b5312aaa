package dev.assent.cli.cert;

import dev.assent.api.ResourceName;
import dev.assent.coordinator.config.ClusterSettings;
import dev.assent.coordinator.config.Member;
import dev.assent.protocol.coordinator.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code cert init} command, which writes everything that a new secured cluster needs. */
@Command(
        name = "init",
        description = "Creates a certificate authority and access.yaml, and issues certificates for the nodes, the"
                + " services and the user 'admin'. Each node's directory also gets a complete node.yaml.",
        footerHeading = "%nExample:%n",
        footer = {
            "  ./assent cert init --cluster shop --node n1=10.0.0.1 --node n2=10.0.0.2 --node n3=10.0.0.3 \\",
            "      --service orders=orders-db --service payments=payments-db"
        })
final class CertInitCommand extends StoreCommand {
    private static final Pattern NODE =
            Pattern.compile("([^=]+)=(?:\\[([^]]+)]|([^:\\[]+))(?::(\\d{1,5}):(\\d{1,5}))?");
    private static final int CLIENT_PORT = 7101;
    private static final int RAFT_PORT = 7201;

    @Option(
            names = "--cluster",
            required = true,
            paramLabel = "NAME",
            description = "The cluster's name, which is also the trust domain of the identities.")
    private String cluster = "";

    @Option(
            names = "--node",
            required = true,
            arity = "1..*",
            paramLabel = "ID=HOST",
            description = "A node and the host at which it is reached. Append :CLIENT-PORT:RAFT-PORT to replace the"
                    + " ports 7101 and 7201, which count up for nodes on the same host.")
    private List<String> nodes = new ArrayList<>();

    @Option(
            names = "--service",
            arity = "1..*",
            paramLabel = "NAME=RESOURCE,…",
            description = "A service and the resources that it serves. Give only NAME for a service without any.")
    private List<String> services = new ArrayList<>();

    @Mixin
    private Validity validity = new Validity();

    @Override
    void execute() throws IOException {
        // Validate everything first, so that a mistake leaves no partial directory.
        Duration duration = validity.duration();
        ClusterSettings settings = new ClusterSettings(cluster, 1, members(), false);
        Map<String, List<String>> resources = resourcesByService();

        CertificateStore store = CertificateStore.create(root, cluster).withValidity(duration);
        for (Member member : settings.members()) {
            Path directory = store.issueNode(member.id().value(), List.of(member.host()));
            CertificateStore.write(directory.resolve("node.yaml"), configuration(settings, member));
        }
        for (Map.Entry<String, List<String>> service : resources.entrySet()) {
            store.issueService(service.getKey(), service.getValue());
        }
        Path admin = store.issueUser("admin", "admin");
        List<String> addresses =
                settings.members().stream().map(Member::clientAddress).toList();
        show(store, store.issued(), """
            Keep %1$s/authority private. Copy each other directory to its holder (scp -r follows the link to access.yaml).
            Start each node:        ./assent server --config %1$s/node/ID/node.yaml
            Initialize the cluster: ./assent cluster init --nodes %2$s --certs %3$s
            In each service:        .coordinators("%2$s").tls(Path.of("%1$s/service/NAME"))
            For later commands:     export ASSENT_NODES=%2$s ASSENT_CERTS=%3$s\
            """.formatted(root, String.join(",", addresses), admin));
    }

    private List<Member> members() {
        List<Member> members = new ArrayList<>();
        for (String node : nodes) {
            Matcher form = NODE.matcher(node);
            if (!form.matches()) {
                throw new IllegalArgumentException("'" + node + "' is not ID=HOST or ID=HOST:CLIENT-PORT:RAFT-PORT");
            }
            String host = form.group(2) != null ? form.group(2) : form.group(3);
            int earlier =
                    (int) members.stream().filter(it -> it.host().equals(host)).count();
            boolean hasPorts = form.group(4) != null;
            members.add(new Member(
                    new NodeId(form.group(1)),
                    host,
                    hasPorts ? Integer.parseInt(form.group(4)) : CLIENT_PORT + earlier,
                    hasPorts ? Integer.parseInt(form.group(5)) : RAFT_PORT + earlier));
        }
        return members;
    }

    private Map<String, List<String>> resourcesByService() {
        Map<String, List<String>> resources = new LinkedHashMap<>();
        for (String service : services) {
            String[] parts = service.split("=", 2);
            List<String> serves = parts.length == 1 ? List.of() : List.of(parts[1].split(",", -1));
            serves.forEach(ResourceName::new);
            if (resources.put(CertificateStore.checkName(parts[0]), serves) != null) {
                throw new IllegalArgumentException("the service " + parts[0] + " is given twice");
            }
        }
        return resources;
    }

    private static String configuration(ClusterSettings settings, Member self) {
        StringBuilder members = new StringBuilder();
        for (Member member : settings.members()) {
            members.append("    - {id: \"%s\", host: \"%s\", client-port: %s, raft-port: %s}\n"
                    .formatted(member.id(), member.host(), member.clientPort(), member.raftPort()));
        }
        boolean isLoopback = self.host().matches("localhost|::1|127(\\.\\d+){3}");
        return """
            # Paths are relative to this file. docs/reference/configuration.md lists every setting.
            cluster:
              name: "%s"
              shards: 1
              members:
            %snode:
              id: "%s"
              listen-host: "%s"
              # Must be on persistent storage.
              data-directory: data
              # Serves /metrics and /ready, without TLS or authentication.
              # http-port: 7301
            tls:
              certificate: tls.crt
              key: tls.key
              authorities: ca.crt
              access: access.yaml
            """.formatted(settings.name(), members, self.id(), isLoopback ? self.host() : "0.0.0.0");
    }
}
