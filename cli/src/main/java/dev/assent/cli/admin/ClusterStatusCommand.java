package dev.assent.cli.admin;

import dev.assent.cli.Command;
import dev.assent.cli.ExitCode;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.admin.client.ClusterSurvey;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Mixin;

/** The {@code cluster status} command, which shows nodes and shards. */
@picocli.CommandLine.Command(
        name = "status",
        description = {
            "Shows the nodes, the shard leaders, and the lag and disk usage of each replica.",
            "One reachable node is enough: the command also queries the members that this node reports."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:every shard has a ready leader",
            "1:a shard has no leader, or the cluster is not initialized",
            "3:no node is reachable"
        },
        footerHeading = "%nExample:%n",
        footer = "  ./assent cluster status --config node-1.yaml --json")
final class ClusterStatusCommand extends Command {
    private static final Duration DEADLINE = Duration.ofSeconds(3);

    @Mixin
    private NodeOptions targets = new NodeOptions();

    @Override
    protected ExitCode run() {
        Set<String> addresses = targets.addresses();
        ClusterSurvey survey;
        boolean isInsecure;
        try (AdminChannels channels = targets.connect(DEADLINE)) {
            survey = ClusterSurvey.of(addresses, channels::admin);
            isInsecure = channels.isPlaintext();
        }
        if (survey.nodes().stream().allMatch(node -> node.view().isEmpty())) {
            Map<String, String> failures = new LinkedHashMap<>();
            survey.nodes().forEach(node -> failures.put(node.address(), node.trouble()));
            throw UnreachableError.explained(failures, targets.certificate());
        }
        ClusterStatusReport view = new ClusterStatusReport(survey, isInsecure);
        print(view.json(), view.text(terminal()));
        return view.isServing() ? ExitCode.OK : ExitCode.FAILED;
    }
}
