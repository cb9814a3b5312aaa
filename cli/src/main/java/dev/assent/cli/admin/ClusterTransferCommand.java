package dev.assent.cli.admin;

import dev.assent.cli.Command;
import dev.assent.cli.ExitCode;
import dev.assent.coordinator.admin.client.ClusterReconfigurer;
import dev.assent.protocol.coordinator.NodeId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code cluster transfer} command, which moves shard leadership to one node or spreads it evenly. */
@picocli.CommandLine.Command(
        name = "transfer",
        description = {
            "Transfers the leadership of one or all shards to a node, or spreads the leaders across the nodes.",
            "Each shard is drained first, so no transaction aborts unless it outlasts node.drain-timeout."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the node is the leader, or the leaders are spread evenly",
            "1:the transfer was rejected, or the node did not become the leader",
            "3:a majority of the members is unreachable"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./assent cluster transfer node-2 --shard 0 --nodes 10.0.0.1:7101",
            "  ./assent cluster transfer --spread"
        })
final class ClusterTransferCommand extends Command {
    @Mixin
    private NodeOptions targets = new NodeOptions();

    @Parameters(paramLabel = "NODE", arity = "0..1", description = "ID of the new leader.")
    private String node = "";

    @Option(names = "--spread", description = "Spread the leaders evenly across all members. Use instead of NODE.")
    private boolean spread;

    @Option(
            names = "--shard",
            paramLabel = "N",
            description = "The shard to transfer, counted from 0. Default: all shards.")
    private @Nullable Integer shard;

    @Override
    protected ExitCode run() {
        if (spread != node.isEmpty() || (spread && shard != null)) {
            throw usageError(
                    "The target of the transfer is missing or ambiguous.",
                    "Specify either a node, or --spread without other arguments.");
        }
        return spread ? spread() : transfer();
    }

    private ExitCode spread() {
        ClusterReconfigurer.Outcome outcome = ClusterChangeSupport.apply(
                targets, targets.addresses(), progress(), ClusterReconfigurer::balanceLeaders);
        print(
                ClusterChangeSupport.json(outcome),
                outcome.isChanged()
                        ? "The leaders are spread across the nodes."
                        : "The leaders are already spread across the nodes. Nothing was changed.");
        return ExitCode.OK;
    }

    private ExitCode transfer() {
        NodeId id = ClusterChangeSupport.nodeId(node);
        Optional<Integer> only = Optional.ofNullable(shard);
        ClusterReconfigurer.Outcome outcome = ClusterChangeSupport.apply(
                targets, targets.addresses(), progress(), cluster -> cluster.transfer(id, only));
        String what = only.map(number -> "shard " + number).orElse("every shard");
        print(
                ClusterChangeSupport.json(outcome),
                "Node " + id + (outcome.isChanged() ? " leads " : " already leads ") + what + ".");
        return ExitCode.OK;
    }
}
