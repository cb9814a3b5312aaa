package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.assent.api.AbortReason;
import dev.assent.api.TransactionId;
import dev.assent.databases.MariaDbServer;
import dev.assent.databases.MySqlServer;
import dev.assent.databases.PostgresServer;
import dev.assent.proto.tls.CertificateIdentity;
import dev.assent.proto.tls.TlsFiles;
import dev.assent.proto.tls.TlsMaterial;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.Hello;
import dev.assent.proto.v1.InstanceMessage;
import dev.assent.proto.v1.NodeMessage;
import dev.assent.proto.v1.ParticipantServiceGrpc;
import dev.assent.proto.v1.Waits;
import dev.assent.samples.shop.DatabaseAddress;
import dev.assent.sdk.Assent;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.Propagation;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.sdk.TransactionOptions;
import dev.assent.sdk.TransactionalAction;
import dev.assent.sdk.tcc.TccAction;
import dev.assent.testkit.ClusterCertificates;
import dev.assent.testkit.LocalCluster;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests deadlocks between real databases. Each service has its own SDK instance and streams, and the cluster has two
 * shards and TLS. {@code -Ddeadlock.tries=100} also measures the time to resolve a deadlock.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(180)
class DeadlockTest {

    /** Long enough that no timeout can end a deadlock. */
    private static final TransactionOptions PATIENT = TransactionOptions.timeout(Duration.ofMinutes(5));

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Map<LedgerDatabase, Service> services = new EnumMap<>(LedgerDatabase.class);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private Path directory;
    private Path serviceCertificate;
    private Path strangerCertificate;
    private LocalCluster cluster;
    private Assent client;

    /** @param millis the time from the moment at which all first steps were done until all transactions had ended */
    private record Ending(List<TransactionId> xids, List<Throwable> failures, long millis) {}

    private interface Step {
        void run() throws Exception;
    }

    private record Transfer(Assent initiator, Step first, Step second) {}

    /** Adds a cent to an account. */
    private final class Service {
        final String resource;
        final DatabaseAddress address;
        final Ledger ledger;
        final Assent assent;
        final ManagedChannel channel;
        final TccAction<Integer, SQLException> reserve;

        Service(String name, DatabaseAddress address) throws IOException {
            this.resource = name + "-db";
            this.address = address;
            ledger = open(new Ledger(address, name, 16));
            assent = open(Assent.builder(name)
                    .coordinators(cluster.addresses())
                    .development(true)
                    .tls(serviceCertificate)
                    .resource(resource, ledger.pool())
                    .start());
            reserve = assent.tcc("reserve", Integer.class)
                    .confirm(account -> {})
                    .cancel(account -> {})
                    .build((TccAction<Integer, SQLException>) this::update);
            Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                    .addService(TextCall.service(this::handle))
                    .intercept(assent.serverInterceptor())
                    .build()
                    .start();
            channel = Grpc.newChannelBuilder("127.0.0.1:" + server.getPort(), InsecureChannelCredentials.create())
                    .build();
            opened.push(() -> TextCall.stop(channel, server));
        }

        private String handle(String request) {
            try {
                if (request.equals("try")) {
                    reserve.run(0);
                } else {
                    update(0);
                }
            } catch (SQLException e) {
                // Like many services, this one does not pass the cause on.
                throw new IllegalStateException("internal error", request.equals("try") ? e : null);
            }
            if (request.equals("last")) {
                GlobalTransaction.required().voteEarly();
            }
            return "";
        }

        void update(int account) throws SQLException {
            try (Connection connection = assent.dataSource(resource).getConnection();
                    Statement statement = connection.createStatement()) {
                statement.executeUpdate("UPDATE account SET cents = cents + 1 WHERE number = " + account);
            }
        }

        Step call(String request) {
            return () -> TextCall.send(ClientInterceptors.intercept(channel, client.clientInterceptor()), request, 300);
        }
    }

    @BeforeAll
    void start(@TempDir Path temporary) {
        directory = temporary;
        ClusterCertificates certificates = new ClusterCertificates(directory.resolve("certificates"));
        serviceCertificate = certificates.issueService("ledgers", "h2-db", "postgresql-db", "mariadb-db", "mysql-db");
        strangerCertificate = certificates.issueService("stranger");
        cluster = open(LocalCluster.start(directory.resolve("cluster"), 1, 2, certificates));
        client = open(Assent.builder("client")
                .coordinators(cluster.addresses())
                .development(true)
                .tls(serviceCertificate)
                .start());
    }

    @AfterAll
    void stop() throws Exception {
        threads.shutdownNow();
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, MARIADB", "H2, POSTGRESQL"})
    void oppositeOrderInCalledServicesHasOneVictim(LedgerDatabase one, LedgerDatabase other) throws Exception {
        oppositeOrder(service(one), service(other), "update");
    }

    @Test
    @Tag("full")
    void victimMayWaitInMariaDb() throws Exception {
        oppositeOrder(service(LedgerDatabase.MARIADB), service(LedgerDatabase.H2), "update");
    }

    @Test
    @Tag("full")
    void victimMayWaitInMySql() throws Exception {
        oppositeOrder(service(LedgerDatabase.MYSQL), service(LedgerDatabase.POSTGRESQL), "update");
    }

    @Test
    void preparedBranchesAreBlockers() throws Exception {
        oppositeOrder(service(LedgerDatabase.POSTGRESQL), service(LedgerDatabase.MARIADB), "last");
    }

    @ParameterizedTest
    @Tag("full")
    @EnumSource(names = {"H2", "MYSQL"})
    void preparedBranchesAreBlockersInOtherDatabases(LedgerDatabase other) throws Exception {
        oppositeOrder(service(LedgerDatabase.POSTGRESQL), service(other), "last");
    }

    @Test
    @Tag("full")
    void tryIsAVictimAndDoesNotRunAgain() throws Exception {
        Service one = service(LedgerDatabase.POSTGRESQL);
        Service other = service(LedgerDatabase.MARIADB);

        Ending ending = run(
                new Transfer(client, one.call("update"), other.call("try")),
                new Transfer(client, other.call("update"), one.call("try")));

        assertOneVictim(ending, one, other);
    }

    /** Each blocked statement runs in another instance of the service than the branch that it waits for. */
    @Test
    void waiterAndBlockerMayBeInDifferentInstances() throws Exception {
        Service one = service(LedgerDatabase.POSTGRESQL);
        Service other = service(LedgerDatabase.MARIADB);
        Service oneAgain = new Service("postgresql", one.address);
        Service otherAgain = new Service("mariadb", other.address);

        Ending ending = run(
                new Transfer(client, one.call("update"), otherAgain.call("update")),
                new Transfer(client, other.call("update"), oneAgain.call("update")));

        assertOneVictim(ending, one, other);
    }

    @Test
    void victimThatIgnoresTheErrorCannotCommit() throws Exception {
        Service one = service(LedgerDatabase.POSTGRESQL);
        Service other = service(LedgerDatabase.MARIADB);
        Assent both = open(Assent.builder("both")
                .coordinators(cluster.addresses())
                .development(true)
                .tls(serviceCertificate)
                .resource(one.resource, one.ledger.pool())
                .resource(other.resource, other.ledger.pool())
                .start());
        List<SQLException> ignored = new CopyOnWriteArrayList<>();
        Step first = () -> updateIgnoringFailure(both, one, ignored);
        Step second = () -> updateIgnoringFailure(both, other, ignored);

        Ending ending = run(new Transfer(both, first, second), new Transfer(both, second, first));

        assertOneVictim(ending, one, other);
        assertThat(ignored)
                .singleElement()
                .extracting(SQLException::getSQLState)
                .isEqualTo("40001");
    }

    private static void updateIgnoringFailure(Assent assent, Service service, List<SQLException> ignored) {
        try (Connection connection = assent.dataSource(service.resource).getConnection();
                Statement statement = connection.createStatement()) {
            statement.executeUpdate("UPDATE account SET cents = cents + 1 WHERE number = 0");
        } catch (SQLException e) {
            ignored.add(e);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUIRED", "NOT_SUPPORTED"})
    void nestedTransactionThatWaitsForItsOuterOneIsNotRetryable(Propagation between) throws Exception {
        Service service = service(LedgerDatabase.POSTGRESQL);
        long before = service.ledger.cents();

        service.assent.run(PATIENT, outer -> {
            service.update(0);
            TransactionOptions nested = PATIENT.withPropagation(Propagation.REQUIRES_NEW);
            List<Throwable> abort = new ArrayList<>();
            service.assent.run(
                    PATIENT.withPropagation(between),
                    middle -> abort.add(catchThrowable(() -> service.assent.run(nested, inner -> service.update(0)))));
            TransactionAbortedException aborted = abortIn(abort.get(0));
            assertThat(aborted.reason()).isEqualTo(AbortReason.SELF_DEADLOCK);
            assertThat(aborted.isRetryable()).isFalse();
        });

        assertThat(service.ledger.cents()).isEqualTo(before + 1);
    }

    /**
     * A stranger also claims that the holder waits for each waiter. A deadlock on other rows of the same databases shows
     * that the detector has evaluated the queue.
     */
    @Test
    void longQueueOnOneRowHasNoVictim() throws Exception {
        Service one = service(LedgerDatabase.POSTGRESQL);
        Service other = service(LedgerDatabase.MARIADB);
        List<CompletableFuture<Optional<Throwable>>> queue = new ArrayList<>();

        try (GlobalTransaction holder = one.assent.begin(PATIENT)) {
            one.update(1);
            List<TransactionId> waiters = new CopyOnWriteArrayList<>();
            IntStream.range(0, 10)
                    .forEach(i -> queue.add(start(one.assent, tx -> {
                        waiters.add(tx.xid());
                        one.update(1);
                    })));
            await().atMost(Duration.ofMinutes(1)).until(() -> one.ledger.connectionsInUse() > queue.size());
            claimAsStranger(holder.xid(), waiters);
            assertOneVictim(
                    run(
                            new Transfer(client, one.call("update"), other.call("update")),
                            new Transfer(client, other.call("update"), one.call("update"))),
                    one,
                    other);
            holder.commit();
        }

        assertThat(queue).allSatisfy(waiter -> assertThat(waiter.join()).isEmpty());
    }

    /** Reports waits with the right xids and a guessed join token, and confirms them on request. */
    private void claimAsStranger(TransactionId outer, List<TransactionId> inner) throws IOException {
        TlsMaterial stranger = TlsFiles.in(strangerCertificate).read();
        String nonce = "0123456789abcdef";
        CompletableFuture<Boolean> isAccepted = new CompletableFuture<>();
        Waits.Builder claims = Waits.newBuilder();
        inner.forEach(xid -> claims.addNestedBuilder().setOuter(guessed(outer)).setInner(guessed(xid)));
        LongFunction<InstanceMessage.Builder> report = round -> InstanceMessage.newBuilder()
                .addFrames(Frame.newBuilder()
                        .setKind(Frame.Kind.WAITS)
                        .setWaits(claims.clone().setRound(round)));
        ManagedChannel channel = Grpc.newChannelBuilder(cluster.address(0), stranger.credentials())
                .build();
        opened.push(channel::shutdownNow);
        CompletableFuture<StreamObserver<InstanceMessage>> sent = new CompletableFuture<>();
        StreamObserver<InstanceMessage> stream = ParticipantServiceGrpc.newStub(channel)
                .connect(new StreamObserver<>() {
                    @Override
                    public void onNext(NodeMessage message) {
                        isAccepted.complete(true);
                        message.getFramesList().stream()
                                .filter(Frame::hasWaits)
                                .forEach(wanted -> sent.join()
                                        .onNext(report.apply(wanted.getWaits().getRound())
                                                .build()));
                    }

                    @Override
                    public void onError(Throwable closed) {
                        isAccepted.completeExceptionally(closed);
                    }

                    @Override
                    public void onCompleted() {}
                });
        stream.onNext(report.apply(0)
                .setHello(Hello.newBuilder()
                        .setOldestVersion(1)
                        .setNewestVersion(1)
                        .setNonce(nonce)
                        .setInstance(CertificateIdentity.instanceId(stranger.identity(), nonce)))
                .build());
        sent.complete(stream);
        isAccepted.join();
    }

    private static Waits.Transaction.Builder guessed(TransactionId xid) {
        return Waits.Transaction.newBuilder()
                .setShard(xid.shard())
                .setTerm(xid.term())
                .setSeq(xid.seq());
    }

    /** Prints the times instead of asserting them, because they depend on the machine. */
    @Test
    @Timeout(3_600)
    @EnabledIfSystemProperty(named = "deadlock.tries", matches = "\\d+")
    void measure() throws Exception {
        String[] names =
                System.getProperty("deadlock.databases", "POSTGRESQL,MARIADB").split(",", -1);
        Service one = service(LedgerDatabase.valueOf(names[0]));
        Service other = service(LedgerDatabase.valueOf(names[1]));
        List<Long> millis = new ArrayList<>();
        for (int i = 0; i < Integer.getInteger("deadlock.tries"); i++) {
            millis.add(oppositeOrder(one, other, "update").millis());
        }
        System.out.printf(
                "%d deadlocks with one victim each, %d within 3 s. Milliseconds: %s%n",
                millis.size(),
                millis.stream().filter(it -> it <= 3_000).count(),
                millis.stream().sorted().toList());
    }

    private Ending oppositeOrder(Service one, Service other, String firstRequest) throws Exception {
        long before = one.ledger.cents() + other.ledger.cents();

        Ending ending = run(
                new Transfer(client, one.call(firstRequest), other.call("update")),
                new Transfer(client, other.call(firstRequest), one.call("update")));

        assertOneVictim(ending, one, other);
        assertThat(one.ledger.cents() + other.ledger.cents()).isEqualTo(before + 2);
        return ending;
    }

    private static void assertOneVictim(Ending ending, Service one, Service other) {
        assertThat(ending.failures()).hasSize(1);
        TransactionAbortedException aborted = abortIn(ending.failures().get(0));
        assertThat(aborted.reason()).as("%s", aborted).isEqualTo(AbortReason.DEADLOCK);
        assertThat(aborted.isRetryable()).isTrue();
        assertThat(aborted.detail()).contains(one.resource, other.resource);
        ending.xids().forEach(xid -> assertThat(aborted.detail()).contains(xid.toString()));
    }

    private static TransactionAbortedException abortIn(Throwable thrown) {
        return Stream.concat(Stream.of(thrown), Stream.of(thrown.getSuppressed()))
                .filter(TransactionAbortedException.class::isInstance)
                .map(TransactionAbortedException.class::cast)
                .findFirst()
                .orElseThrow(() -> new AssertionError("The transaction did not abort.", thrown));
    }

    /** Runs the transfers in different shards. Each starts its second step when all have done their first. */
    private Ending run(Transfer... transfers) {
        AtomicLong closedNanos = new AtomicLong();
        CyclicBarrier barrier = new CyclicBarrier(transfers.length, () -> closedNanos.set(System.nanoTime()));
        List<TransactionId> xids = new CopyOnWriteArrayList<>();
        List<CompletableFuture<Optional<Throwable>>> running = new ArrayList<>();
        for (Transfer transfer : transfers) {
            int shard = running.size();
            TransactionalAction<Exception> work = tx -> {
                xids.add(tx.xid());
                transfer.first().run();
                barrier.await(1, TimeUnit.MINUTES);
                transfer.second().run();
            };
            running.add(CompletableFuture.supplyAsync(() -> runInShard(transfer.initiator(), shard, work), threads));
            // The second transfer is the younger one, and therefore usually the victim.
            await().pollInterval(Duration.ofMillis(5))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> barrier.getNumberWaiting() > shard || closedNanos.get() != 0);
        }
        List<Throwable> failures =
                running.stream().flatMap(it -> it.join().stream()).toList();
        return new Ending(xids, failures, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - closedNanos.get()));
    }

    private static Optional<Throwable> runInShard(Assent initiator, int shard, TransactionalAction<Exception> work) {
        boolean[] hasRun = {false};
        Throwable thrown = null;
        while (!hasRun[0] && thrown == null) {
            thrown = catchThrowable(() -> initiator.run(PATIENT, tx -> {
                hasRun[0] = tx.xid().shard() == shard;
                if (hasRun[0]) {
                    work.run(tx);
                }
            }));
        }
        return Optional.ofNullable(thrown);
    }

    private CompletableFuture<Optional<Throwable>> start(Assent initiator, TransactionalAction<Exception> work) {
        return CompletableFuture.supplyAsync(
                () -> Optional.ofNullable(catchThrowable(() -> initiator.run(PATIENT, work))), threads);
    }

    private Service service(LedgerDatabase product) throws IOException, SQLException {
        if (!services.containsKey(product)) {
            assumeThat(
                            switch (product) {
                                case H2 -> Optional.<String>empty();
                                case POSTGRESQL -> PostgresServer.whyUnavailable();
                                case MARIADB -> MariaDbServer.whyUnavailable();
                                case MYSQL -> MySqlServer.whyUnavailable();
                            })
                    .isEmpty();
            DatabaseAddress address = open(new LedgerServer(product, directory)).create("ledger");
            String url = address.url() + (product == LedgerDatabase.H2 ? ";LOCK_TIMEOUT=300000" : "");
            String name = product.name().toLowerCase(Locale.ROOT);
            services.put(product, new Service(name, new DatabaseAddress(url, address.user(), address.password())));
        }
        return Objects.requireNonNull(services.get(product));
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }
}
