package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.fixtures.Ports;
import dev.assent.fixtures.TcpProxy;
import dev.assent.proto.net.ConnectionAdmission;
import dev.assent.proto.peer.v1.AskRequest;
import dev.assent.proto.peer.v1.PeerServiceGrpc;
import dev.assent.proto.tls.IdentityTrustManager;
import dev.assent.proto.tls.TlsFiles;
import dev.assent.proto.tls.TlsMaterial;
import dev.assent.proto.v1.Decision;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.protocol.threephase.AcceptorAnswer;
import dev.assent.protocol.threephase.TicketKey;
import dev.assent.sdk.Assent;
import dev.assent.sdk.AssentBuilder;
import dev.assent.sdk.CommitProtocol;
import dev.assent.sdk.ThreePhaseAccess;
import dev.assent.sdk.TransactionOptions;
import dev.assent.sdk.internal.threephase.PeerService;
import dev.assent.sdk.internal.threephase.PeerTransport;
import dev.assent.testkit.Await;
import dev.assent.testkit.ClientOutcome;
import dev.assent.testkit.ClusterCertificates;
import dev.assent.testkit.LocalCluster;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Attacks the 3PC port as a client and as a server. The stranger has a valid certificate, but no part in the transaction. */
@Timeout(300)
class PeerSecurityTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final AtomicInteger forgedAnswers = new AtomicInteger();

    @TempDir
    Path directory;

    private ClusterCertificates certificates;
    private Path stranger;
    private int hostilePort;

    /** Starts the stranger's server, which claims that every transaction has aborted. */
    @BeforeEach
    void startHostileServer() throws IOException {
        certificates = new ClusterCertificates(directory.resolve("certs"));
        stranger = certificates.issueService("stranger", "stranger-db");
        PeerService lying = new PeerService(
                request -> {
                    forgedAnswers.incrementAndGet();
                    return CompletableFuture.completedFuture(List.of(new AcceptorAnswer.RefusedToJoin()));
                },
                TIMEOUT);
        hostilePort = closing(new PeerTransport(Optional.of(TlsFiles.in(stranger))))
                .serve(new InetSocketAddress(LOOPBACK, 0), lying);
    }

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    /** Threat T10. The transaction is accepted but not decided, and no node is left. */
    @Test
    void forgedQuestionsAndAnswersCannotSplitATransaction() throws Exception {
        Path ofOrders = certificates.issueService("orders", "orders-db");
        Path ofPayments = certificates.issueService("payments", "payments-db");
        LocalCluster cluster = closing(LocalCluster.start(directory.resolve("cluster"), 1, certificates));
        Victim orders = new Victim("orders", ofOrders, cluster);
        Victim payments = new Victim("payments", ofPayments, cluster);
        List<Victim> victims = List.of(orders, payments);
        CompletableFuture<TransactionId> begun = new CompletableFuture<>();
        CompletableFuture<List<BranchId>> enlisted = new CompletableFuture<>();
        CompletableFuture<Integer> crashed = cluster.crashAt(FaultPoint.DECISION_BEFORE_APPEND);
        Assent client = closing(Assent.builder("client")
                .coordinators(cluster.addresses())
                .tls(certificates.client())
                .beginTimeout(TIMEOUT)
                .closeTimeout(Duration.ZERO)
                .start());
        TransactionOptions options = TransactionOptions.timeout(TIMEOUT).withProtocol(CommitProtocol.THREE_PHASE);
        var unused = CompletableFuture.runAsync(
                () -> ClientOutcome.transact(client, "one", options, tx -> {
                    begun.complete(tx.xid());
                    victims.forEach(victim -> TextCall.send(
                            ClientInterceptors.intercept(victim.service.channel(), client.clientInterceptor()),
                            "write one"));
                    enlisted.complete(Await.value(
                            "both branches enlist",
                            TIMEOUT,
                            () -> Optional.of(cluster.transaction(tx.xid()).getBranchesList())
                                    .filter(all -> all.size() == 2)
                                    .map(all -> all.stream()
                                            .map(it -> BranchId.parse(it.getBranch()))
                                            .sorted()
                                            .toList())));
                }),
                work -> new Thread(work).start());
        crashed.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        TransactionId xid = begun.get();
        List<BranchId> branches = enlisted.get();

        // Each victim's advertised address leads to the stranger's server.
        Await.that(
                "the victims dial repeatedly",
                TIMEOUT,
                () -> forgedAnswers.get() > 0 || victims.stream().allMatch(victim -> victim.dials.get() >= 3));
        assertThat(forgedAnswers).hasValue(0);

        Path impostor = new ClusterCertificates(directory.resolve("other-authority")).issueService("payments");
        TicketKey guessed = new TicketKey(new byte[TicketKey.SIZE]);
        TicketKey leaked = new TicketKey(orders.service.ledger().ticketKey());
        AskRequest abort = learn(xid, branches, 0, Decision.DECISION_ABORT, leaked);
        assertThat(orders.ask(InsecureChannelCredentials.create(), abort)).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(orders.ask(credentials(Optional.empty()), abort)).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(orders.ask(credentials(Optional.of(impostor)), abort)).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(orders.ask(credentials(Optional.of(stranger)), abort)).isEqualTo(Status.Code.PERMISSION_DENIED);
        // A stolen or revoked certificate is not enough either.
        assertThat(orders.ask(
                        credentials(Optional.of(payments.certificate)),
                        learn(xid, branches, 0, Decision.DECISION_ABORT, guessed)))
                .isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(payments.ask(
                        credentials(Optional.of(stranger)), learn(xid, branches, 1, Decision.DECISION_COMMIT, leaked)))
                .isEqualTo(Status.Code.PERMISSION_DENIED);
        TransactionId next = new TransactionId(xid.cluster(), xid.shard(), xid.term(), xid.seq() + 1);
        AskRequest withoutRow = learn(next, branches, 0, Decision.DECISION_ABORT, guessed).toBuilder()
                .setInquire(3)
                .build();
        assertThat(orders.ask(credentials(Optional.of(stranger)), withoutRow)).isEqualTo(Status.Code.PERMISSION_DENIED);
        for (Victim victim : victims) {
            assertThat(victim.service.ledger().inDoubt()).hasSize(1);
            assertThat(victim.service.ledger().commitMarkers()).containsExactly(xid.toString());
        }

        victims.forEach(victim -> victim.isHijacked = false);
        Await.that(
                "both branches commit without a node",
                TIMEOUT,
                () -> victims.stream()
                        .allMatch(
                                victim -> victim.service.ledger().committedIds().contains("one")));
        assertThat(forgedAnswers).hasValue(0);
    }

    @Test
    void floodsHoldFewConnectionsAndLogNoStackTraces() throws Exception {
        List<String> logged = new CopyOnWriteArrayList<>();
        Handler recorder = new Handler() {
            @Override
            public void publish(LogRecord record) {
                if (record.getLevel().intValue() >= Level.INFO.intValue()
                        && Thread.currentThread().getName().equals("assent-peers")) {
                    logged.add(record.getLoggerName() + ": " + record.getMessage());
                }
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger root = Logger.getLogger("");
        root.addHandler(recorder);
        opened.push(() -> root.removeHandler(recorder));

        List<Socket> idle = new ArrayList<>();
        for (int i = 0; i < 3 * ConnectionAdmission.MAX_PENDING_PER_ADDRESS; i++) {
            idle.add(closing(new Socket(LOOPBACK, hostilePort)));
        }
        // The server accepts in order, so it has processed all idle connections once it has answered a later one.
        ManagedChannel channel = channel(hostilePort, credentials(Optional.of(stranger)));
        byte[] malformed = {-1, -1, -1};
        Await.that("a new client is served", TIMEOUT, () -> {
            channel.resetConnectBackoff();
            return send(channel, new byte[0]) == Status.Code.INVALID_ARGUMENT;
        });
        assertThat(idle.stream().filter(PeerSecurityTest::isOpen))
                .hasSizeLessThanOrEqualTo(ConnectionAdmission.MAX_PENDING_PER_ADDRESS);

        assertThat(send(channel, malformed)).isNotEqualTo(Status.Code.OK);
        assertThat(send(channel, new byte[20 << 10])).isIn(Status.Code.RESOURCE_EXHAUSTED, Status.Code.CANCELLED);
        assertThat(send(channel(hostilePort, InsecureChannelCredentials.create()), malformed))
                .isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(send(channel(hostilePort, credentials(Optional.empty())), malformed))
                .isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(send(channel, new byte[0])).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(logged).isEmpty();
    }

    @Test
    @Tag("full")
    void portPresentsARenewedCertificateWithoutARestart() throws Exception {
        X509Certificate renewed = certificates.store().renew("service/stranger").certificate();
        TlsMaterial client = TlsFiles.in(certificates.client()).read();
        List<X509Certificate> presented = new CopyOnWriteArrayList<>();
        ChannelCredentials recording = TlsChannelCredentials.newBuilder()
                .keyManager(client.keyManager())
                .trustManager(IdentityTrustManager.ignoringHostName(client::trustManager, presented::addAll))
                .build();

        Await.that("the port presents the renewed certificate", TIMEOUT, () -> {
            ManagedChannel channel = channel(hostilePort, recording);
            Status.Code code = send(channel, new byte[0]);
            channel.shutdownNow();
            return code == Status.Code.INVALID_ARGUMENT && presented.contains(renewed);
        });
    }

    private static boolean isOpen(Socket socket) {
        try {
            socket.setSoTimeout(1);
            return socket.getInputStream().read() >= 0;
        } catch (IOException e) {
            return e instanceof SocketTimeoutException;
        }
    }

    /** A service whose peers reach it through a proxy, which at first leads to the stranger. */
    private final class Victim {

        private final Path certificate;
        private final int port = Ports.free(1).get(0);
        private final AtomicInteger dials = new AtomicInteger();
        private volatile boolean isHijacked = true;
        private final LedgerParticipant service;

        Victim(String name, Path certificate, LocalCluster cluster) {
            this.certificate = certificate;
            TcpProxy proxy = closing(new TcpProxy(caller -> {
                dials.incrementAndGet();
                return new TcpProxy.Route(isHijacked ? hostilePort : port, (isToServer, bytes, count) -> {});
            }));
            AssentBuilder builder = ThreePhaseAccess.withShortTimeouts(Assent.builder(name), port)
                    .threePhaseCommit("127.0.0.1:" + port, "127.0.0.1:" + proxy.port())
                    .coordinators(cluster.addresses())
                    .closeTimeout(Duration.ZERO)
                    .tls(certificate);
            service = closing(new LedgerParticipant(new Ledger(directory, name), name, builder, 0, new ArmedFault()));
        }

        Status.Code ask(ChannelCredentials credentials, AskRequest request) {
            return send(channel(port, credentials), request.toByteArray());
        }
    }

    private static AskRequest learn(
            TransactionId xid, List<BranchId> branches, int target, Decision decision, TicketKey key) {
        return AskRequest.newBuilder()
                .setXid(xid.toString())
                .setBranch(branches.get(target).toString())
                .setCaller(branches.get(1 - target).toString())
                .addAllAcceptors(branches.stream().map(BranchId::toString).toList())
                .setTicket(ByteString.copyFrom(key.ticket(xid, branches).bytes()))
                .setLearn(decision)
                .build();
    }

    /** Returns credentials that present the certificate in the directory, if any, to every server of the cluster. */
    private ChannelCredentials credentials(Optional<Path> certificate) throws IOException {
        X509ExtendedTrustManager chains = TlsFiles.in(stranger).read().trustManager();
        TlsChannelCredentials.Builder builder = TlsChannelCredentials.newBuilder()
                .trustManager(IdentityTrustManager.ignoringHostName(() -> chains, chain -> {}));
        if (certificate.isPresent()) {
            builder.keyManager(TlsFiles.in(certificate.get()).read().keyManager());
        }
        return builder.build();
    }

    private ManagedChannel channel(int port, ChannelCredentials credentials) {
        ManagedChannel channel =
                Grpc.newChannelBuilder("127.0.0.1:" + port, credentials).build();
        opened.push(channel::shutdownNow);
        return channel;
    }

    private static Status.Code send(ManagedChannel channel, byte[] request) {
        MethodDescriptor.Marshaller<InputStream> raw = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(InputStream value) {
                return value;
            }

            @Override
            public InputStream parse(InputStream stream) {
                return stream;
            }
        };
        Throwable failure = catchThrowable(() -> ClientCalls.blockingUnaryCall(
                channel,
                PeerServiceGrpc.getAskMethod().toBuilder(raw, raw).build(),
                CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                new ByteArrayInputStream(request)));
        return failure == null ? Status.Code.OK : Status.fromThrowable(failure).getCode();
    }

    private <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }
}
