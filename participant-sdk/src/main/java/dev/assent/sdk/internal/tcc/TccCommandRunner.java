package dev.assent.sdk.internal.tcc;

import dev.assent.api.Outcome;
import dev.assent.api.ResourceName;
import dev.assent.protocol.DatabaseError;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.FenceCommand;
import dev.assent.protocol.branch.FenceState;
import dev.assent.protocol.branch.TccEffect;
import dev.assent.protocol.branch.TccInput;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.sdk.internal.branch.OutageLog;
import dev.assent.sdk.internal.context.TccInvocation;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.internal.context.TransactionMdc;
import dev.assent.sdk.internal.jdbc.sql.DatabaseErrors;
import io.grpc.Context;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Executes Confirm, Cancel and the other fence commands, and answers each exactly once. Application code may overrun
 * its timeout and ignore the interrupt. The command is then answered anyway, and only its thread is lost until the code
 * returns. That branch is left to other instances. Once several threads hang, all Confirms and Cancels are left to
 * other instances, so that the pool is never exhausted. Thread-safe.
 */
final class TccCommandRunner {
    private static final Logger LOG = LoggerFactory.getLogger(TccCommandRunner.class);

    /**
     * The number of times that a command for an undeclared operation is silently left to other instances. The command
     * is resent after 1, 2, 4 … seconds, and this process queries its row about every 7 seconds. One more delivery
     * suggests that no instance has declared the operation.
     */
    static final int MAX_SILENT_SKIPS = 5;

    /** The maximum number of hung Confirms and Cancels. A lane has several times as many threads. */
    static final int MAX_HANGING = 8;

    private final OutageLog outages = new OutageLog("TCC commands");
    private final TccDriver driver;
    private final Executor callbacks;
    private final TccOperationRegistry operations;
    private final Set<BranchRef> hanging = ConcurrentHashMap.newKeySet();

    TccCommandRunner(TccDriver driver, TccOperationRegistry operations, Executor callbacks) {
        this.callbacks = callbacks;
        this.driver = driver;
        this.operations = operations;
    }

    /** Executes a command on the calling thread, which may never return. */
    void execute(TccEffect.Execute obey, Consumer<TccInput> answer) {
        BranchRef ref = obey.branch();
        boolean mayHang = obey.command() == FenceCommand.CONFIRM || obey.command() == FenceCommand.CANCEL;
        if (!mayHang) {
            new Run(obey, answer).start();
        } else if (hanging.contains(ref)) {
            answer.accept(new TccInput.Busy(
                    ref, "an earlier run of the command hangs in this process and ignores interrupts"));
        } else if (hanging.size() >= MAX_HANGING) {
            answer.accept(new TccInput.Busy(ref, "Confirms or Cancels of " + hanging + " hang in this process"));
        } else {
            new Run(obey, answer).start();
        }
    }

    private final class Run implements TccFence.Callback {
        private final TccEffect.Execute obey;
        private final BranchRef ref;
        private final Consumer<TccInput> answer;
        private boolean isAnswered;

        // Confined to the thread that runs the command.
        private @Nullable TccInvocation started;
        private Outcome localOutcome = Outcome.ABORTED;

        Run(TccEffect.Execute obey, Consumer<TccInput> answer) {
            this.obey = obey;
            this.ref = obey.branch();
            this.answer = answer;
        }

        void start() {
            TccInput end = driver.spans().finishing(obey, this::runCommand);
            if (claimAnswer(false)) {
                answer.accept(end);
            } else {
                hanging.remove(ref);
            }
            if (started != null) {
                started.completed(ref.xid(), localOutcome, callbacks);
            }
        }

        /** Claims the right to answer, and returns false if the command was already answered. */
        private synchronized boolean claimAnswer(boolean isHanging) {
            boolean isFirst = !isAnswered;
            isAnswered = true;
            if (isFirst && isHanging) {
                hanging.add(ref);
            }
            return isFirst;
        }

        @Override
        public boolean isForCaller() {
            return obey.isForCaller();
        }

        @Override
        public void onTimeout() {
            if (claimAnswer(true)) {
                String why = "its " + commandName() + " timed out, and is interrupted and rolled back";
                LOG.warn("A TCC command timed out: branch={} reason={}", ref, why);
                answer.accept(new TccInput.Busy(ref, why));
            }
        }

        private String commandName() {
            return obey.command() == FenceCommand.CONFIRM ? "Confirm" : "Cancel";
        }

        private TccInput runCommand() {
            boolean isConfirm = obey.command() == FenceCommand.CONFIRM;
            try (TransactionMdc.Entry entry = TransactionMdc.enter(ref.xid())) {
                driver.faultPoint(
                        isConfirm ? FaultPoint.COMMIT_BEFORE_DATABASE : FaultPoint.ABORT_BEFORE_DATABASE, ref);
                BranchReport report = driver.fences(ref.branch().resource()).execute(ref, obey.command(), this);
                localOutcome = report == BranchReport.DONE ? Outcome.COMMITTED : Outcome.HAZARD;
                outages.succeeded(ref.branch().resource());
                if (isConfirm && report == BranchReport.DONE) {
                    driver.faultPoint(FaultPoint.COMMIT_DURABLE, ref);
                } else if (obey.command() == FenceCommand.CANCEL && report == BranchReport.DONE) {
                    driver.faultPoint(FaultPoint.CANCEL_DURABLE, ref);
                }
                return new TccInput.Executed(ref, report);
            } catch (TccOperationRegistry.UndeclaredException e) {
                return undeclared(String.valueOf(e.getMessage()));
            } catch (Throwable e) {
                // Catch errors too: without an answer, the branch would wait for this step until the process exits.
                boolean isTransient =
                        DatabaseErrors.of(e).filter(DatabaseError::isTransient).isPresent();
                // A transient failure is retried every second, so warn at attempts 1, 2, 4 and so on.
                boolean isDue = !isTransient || Integer.bitCount(obey.attempt()) == 1;
                // A failure to reach another system from inside the command is not an outage of this database.
                boolean isOutage =
                        e instanceof SQLException && outages.failed(ref.branch().resource(), e);
                LOG.atLevel(isDue && !isOutage ? Level.WARN : Level.DEBUG)
                        .setCause(obey.attempt() == 1 || LOG.isDebugEnabled() ? e : null)
                        .log(
                                "A TCC command failed and will be retried: branch={} command={} attempt={} error={}",
                                ref,
                                obey.command(),
                                obey.attempt(),
                                e.toString());
                return new TccInput.Busy(ref, e.toString(), isTransient);
            }
        }

        private TccInput undeclared(String why) {
            boolean shouldReport = obey.attempt() > MAX_SILENT_SKIPS;
            if (shouldReport) {
                LOG.warn(
                        "No instance executes a pending TCC command: branch={} command={} reason={}",
                        ref,
                        commandName(),
                        why);
            }
            return obey.isForCaller() ? new TccInput.Busy(ref, why) : new TccInput.Undeclared(ref, why, shouldReport);
        }

        @Override
        public void run(FencedTransaction work, FenceEntry row) throws Exception {
            StoredTryCall stored = StoredTryCall.decode(row.arguments());
            ResourceName resource = ref.branch().resource();
            TccOperation operation = operations.get(resource, stored.operation());
            TccCall call =
                    new TccCall(ref.xid(), ref.branch(), obey.attempt(), row.state() == FenceState.TRIED, row.result());
            TccInvocation invocation =
                    new TccInvocation(resource, commandName() + " of " + operation.name(), work::handle);
            started = invocation;
            Context context = invocation.bindTo(TransactionContext.grpcContextWithoutTransaction());
            Context before = context.attach();
            try {
                boolean isConfirm = obey.command() == FenceCommand.CONFIRM;
                if (isConfirm) {
                    operation.confirm(call, stored.arguments());
                } else {
                    operation.cancel(call, stored.arguments());
                }
                invocation.awaitTasks();
                driver.faultPoint(isConfirm ? FaultPoint.CONFIRM_BEFORE_COMMIT : FaultPoint.CANCEL_BEFORE_COMMIT, ref);
                // From here on, a failure leaves it unknown whether the commit took effect.
                localOutcome = Outcome.HAZARD;
            } finally {
                context.detach(before);
            }
        }
    }
}
