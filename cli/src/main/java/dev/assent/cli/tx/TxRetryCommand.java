package dev.assent.cli.tx;

import dev.assent.cli.ExitCode;
import dev.assent.coordinator.util.Problem;
import dev.assent.proto.v1.BranchView;
import dev.assent.proto.v1.TransactionView;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The {@code tx retry} command, which immediately resends a transaction's decision to its branches. */
@picocli.CommandLine.Command(
        name = "retry",
        description = {
            "Resends the decision to the transaction's branches immediately, and waits 5 s for their acknowledgments.",
            "The coordinator also retries automatically, with a backoff of up to 30 s. This command skips that wait."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:every branch has acknowledged",
            "1:a branch has not acknowledged, or the transaction is undecided",
            "2:the reason is missing, or --confirm is missing or too low",
            "3:the leader of the transaction's shard is unreachable"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./assent tx retry shop-x7k2m9q1.0.3.1042 --reason \"payments is back\"",
            "  ./assent tx retry --state STUCK --confirm 250 --reason \"ticket 4711\""
        })
final class TxRetryCommand extends TxActionCommand {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    TxRetryCommand() {
        super(TxAction.RETRY);
    }

    /** Accepts any state: a repeated decision is harmless, and the leader refuses the others. */
    @Override
    List<TxAction.Target> targets(TransactionView view) {
        return List.of(new TxAction.Target(view, BranchView.getDefaultInstance()));
    }

    @Override
    Problem notApplicable(TransactionView view) {
        throw new AssertionError("A retry has a target in every state: " + view.getState());
    }

    @Override
    ExitCode report(TxAction.Target target, TransactionClient client) {
        long deadlineNanos = System.nanoTime() + TIMEOUT_NANOS;
        TransactionView view = client.view(target.seen().getXid());
        while (isWaiting(view) && System.nanoTime() < deadlineNanos) {
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
            view = client.view(view.getXid());
        }
        String end = isWaiting(view) ? "Not every branch has acknowledged.\n" : "Every branch has acknowledged.\n";
        print(TransactionFormatter.json(view), end + TransactionFormatter.details(view, terminal()));
        return isWaiting(view) ? ExitCode.FAILED : ExitCode.OK;
    }

    private static boolean isWaiting(TransactionView view) {
        return view.getBranchesList().stream().anyMatch(BranchStates::isUnacknowledged);
    }
}
