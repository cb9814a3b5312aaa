package dev.assent.verify.chaos;

import dev.assent.samples.demo.ShopSecurity;
import dev.assent.samples.shop.ShopProcess;
import dev.assent.sdk.Assent;
import dev.assent.sdk.TransactionOptions;
import dev.assent.testkit.ClientOutcome;
import dev.assent.verify.chaos.v1.LedgerGrpc;
import dev.assent.verify.chaos.v1.LedgerGrpc.LedgerBlockingStub;
import dev.assent.verify.chaos.v1.ReserveRequest;
import dev.assent.verify.chaos.v1.WriteRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs initiator threads as a process. Arguments: {@code <name> <threads> <seed> <directory> <coordinators> <ledger
 * port>...}.
 *
 * <p>Each thread runs transactions until the file {@value #STOP} appears in the directory. A transaction writes an
 * entry to every ledger and moves money from the first ledger to the others. After a retryable abort, the thread
 * retries in a new transaction.
 */
final class LoadProcess {
    static final String STOP = "load-stops";
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** The maximum number of attempts per operation. */
    private static final int ATTEMPTS = 5;

    private static final TransactionOptions OPTIONS = TransactionOptions.timeout(Duration.ofSeconds(10));

    /** Half of the transactions use plain two-phase commit. */
    private static final List<TransactionKind> KINDS = List.of(
            TransactionKind.TWO_PHASE,
            TransactionKind.TWO_PHASE,
            TransactionKind.TWO_PHASE,
            TransactionKind.THREE_PHASE,
            TransactionKind.RESERVED,
            TransactionKind.MIXED);

    private final String name;
    private final int threads;
    private final long seed;
    private final Path stop;
    private final Assent assent;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<LedgerBlockingStub> ledgers = new ArrayList<>();
    private final History history;

    private LoadProcess(String[] arguments, Assent assent, History history) {
        this.name = arguments[0];
        this.threads = Integer.parseInt(arguments[1]);
        this.seed = Long.parseLong(arguments[2]);
        this.stop = Path.of(arguments[3]).resolve(STOP);
        this.assent = assent;
        this.history = history;
        for (String port : List.of(arguments).subList(5, arguments.length)) {
            ManagedChannel channel = Grpc.newChannelBuilder("127.0.0.1:" + port, InsecureChannelCredentials.create())
                    .build();
            channels.add(channel);
            ledgers.add(LedgerGrpc.newBlockingStub(channel).withInterceptors(assent.clientInterceptor()));
        }
    }

    public static void main(String[] arguments) throws Exception {
        Optional<Path> certificate = Optional.ofNullable(System.getProperty(ShopProcess.CERTIFICATES))
                .map(Path::of);
        try (Assent assent = ShopSecurity.connect(arguments[4], certificate);
                History history = new History(Path.of(arguments[3]).resolve(History.PREFIX + arguments[0]))) {
            LoadProcess load = new LoadProcess(arguments, assent, history);
            List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < load.threads; i++) {
                int number = i;
                Thread thread = new Thread(() -> load.runUntilStopped(number), "initiator-" + i);
                threads.add(thread);
                thread.start();
            }
            for (Thread thread : threads) {
                thread.join();
            }
        }
        // Exit explicitly: channels to the ledgers may still be waiting to connect.
        System.exit(0);
    }

    /** The parameters of an operation. They are chosen once, so that a retry does the same work. */
    private record Operation(TransactionKind kind, int number, long cents, boolean fails) {
        static Operation random(Random random) {
            return new Operation(
                    KINDS.get(random.nextInt(KINDS.size())),
                    random.nextInt(LedgerTables.NUMBERS),
                    1 + random.nextInt(100),
                    random.nextInt(20) == 0);
        }
    }

    private void runUntilStopped(int thread) {
        Random random = new Random(seed * 31 + thread);
        for (int i = 0; !Files.exists(stop); i++) {
            Operation next = Operation.random(random);
            boolean isOver = false;
            for (int attempt = 1; !isOver && attempt <= ATTEMPTS && !Files.exists(stop); attempt++) {
                ClientOutcome reported =
                        attempt(AttemptIds.id(name + "-" + thread + "-" + i, attempt, next.kind()), next);
                isOver = !reported.isRetryable();
                if (!reported.isCommitted() && !next.fails()) {
                    // Back off: a failed process takes time to return.
                    LockSupport.parkNanos(RETRY_DELAY_NANOS);
                    channels.forEach(ManagedChannel::resetConnectBackoff);
                }
            }
        }
    }

    private ClientOutcome attempt(String id, Operation operation) {
        long beganNanos = System.nanoTime();
        history.invoke(id);
        ClientOutcome reported = ClientOutcome.transact(
                assent, id, OPTIONS.withProtocol(operation.kind().protocol()), tx -> {
                    history.begun(id, tx.xid());
                    write(id, operation);
                    if (operation.fails()) {
                        throw new IllegalStateException("deliberate application failure");
                    }
                });
        history.completed(reported, (System.nanoTime() - beganNanos) / 1_000);
        return reported;
    }

    private void write(String id, Operation operation) {
        long share = -operation.cents() * (ledgers.size() - 1);
        for (int i = 0; i < ledgers.size(); i++) {
            LedgerBlockingStub ledger = ledgers.get(i).withDeadlineAfter(8, TimeUnit.SECONDS);
            if (operation.kind().appendsTo(i)) {
                var unused = ledger.write(WriteRequest.newBuilder()
                        .setEntry(id)
                        .setNumber(operation.number())
                        .setCents(share)
                        .build());
            } else {
                var unused = ledger.reserve(
                        ReserveRequest.newBuilder().setEntry(id).setCents(share).build());
            }
            share = operation.cents();
        }
    }
}
