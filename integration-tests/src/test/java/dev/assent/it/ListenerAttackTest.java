package dev.assent.it;

import static dev.assent.it.AttackedNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.assent.coordinator.util.FileDescriptors;
import dev.assent.proto.net.ConnectionAdmission;
import dev.assent.proto.v1.Frame;
import dev.assent.sdk.Assent;
import dev.assent.testkit.ClientOutcome;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Attacks every port of a node with TLS. After each attack, the node must commit, be ready and have logged little. */
@TestInstance(Lifecycle.PER_CLASS)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc and more than one loopback address")
class ListenerAttackTest {
    private static final int MAX_LOG_CHARACTERS = 1_000_000;

    private final List<Socket> sockets = new ArrayList<>();
    private final AtomicLong entries = new AtomicLong();
    AttackedNode node;
    private Ledger ledger;
    private Assent service;
    private int logBefore;

    boolean isTls() {
        return true;
    }

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        node = new AttackedNode(directory, isTls());
        ledger = new Ledger(directory, "orders");
        service = node.orders()
                .development(true)
                .resource("orders-db", ledger.pool())
                .start();
        assertThat(write().isCommitted()).isTrue();
    }

    @AfterAll
    void stop() {
        service.close();
        ledger.close();
        node.close();
    }

    @BeforeEach
    void markLog() throws IOException {
        logBefore = node.log().length();
    }

    @AfterEach
    void assertUnharmed() throws IOException {
        try {
            node.assertHealthy();
            ClientOutcome last = write();
            assertThat(last.isCommitted()).as(last.detail()).isTrue();
            String log = node.log().substring(logBefore);
            assertThat(log.length()).isLessThan(MAX_LOG_CHARACTERS);
            assertThat(log.lines())
                    .as("stack traces and forged lines")
                    .noneMatch(line -> line.matches("(\\tat |ERROR forged).*"));
        } finally {
            closeSockets();
        }
    }

    private ClientOutcome write() {
        String id = "entry-" + entries.incrementAndGet();
        return ClientOutcome.transact(service, id, () -> Ledger.write(service.dataSource("orders-db"), id));
    }

    interface Attack {
        void run() throws Exception;
    }

    void assertAllCommitDuring(Attack attack) throws Exception {
        try (Writers honest = new Writers(1, number -> {
            LockSupport.parkNanos(20_000_000);
            return write();
        })) {
            attack.run();
            honest.awaitCommits(2, TIMEOUT);
            honest.stop();
            assertThat(honest.outcomes()).allMatch(ClientOutcome::isCommitted);
        }
    }

    @Test
    void idleConnectionsTakeNeitherTheDescriptorsNorTheSlotsOfOthers_T11() throws Exception {
        assumeTrue(FileDescriptors.limit() > 6_000, "the test needs 6,000 file descriptors");
        for (int port : List.of(node.clientPort, node.httpPort, node.raftPort)) {
            closeSockets();
            assertAllCommitDuring(() -> {
                for (int i = 0; i < 5_000; i++) {
                    connect(2 + i % 50, port, i % 2 == 0 || isTls() ? new byte[0] : Attacker.preface());
                    if (i % 500 == 499) {
                        assertThat(openFiles()).isLessThan(AttackedNode.FILE_LIMIT / 2);
                    }
                }
            });
            assertThat(node.readiness()).isEqualTo(200);
            try (Assent newcomer = node.orders().start()) {
                newcomer.run(tx -> {});
            }
        }
        node.restartFollower();
    }

    @Test
    void handshakesBeyondTheRateCostNothing_T12() throws Exception {
        byte[] hello = isTls() ? clientHello() : Attacker.preface();
        assertAllCommitDuring(() -> {
            for (int port : List.of(node.clientPort, node.raftPort)) {
                long startNanos = System.nanoTime();
                closeSockets();
                for (int i = 0; i < 1_000; i++) {
                    connect(100, port, hello);
                }
                int answered = (int)
                        sockets.stream().filter(ListenerAttackTest::isAnswered).count();
                double seconds = (System.nanoTime() - startNanos) / 1e9 + ConnectionAdmission.BURST_SECONDS;
                assertThat(answered).isBetween(1, 1 + (int) (seconds * ConnectionAdmission.RATE_PER_ADDRESS));
            }
        });
    }

    @Test
    void oneByteRequestsAndIdleConnectionsDoNotBlockTheProbe() throws Exception {
        for (int port : List.of(node.clientPort, node.raftPort, node.httpPort)) {
            for (int i = 0; i < 1_000; i++) {
                connect(110 + i % 5, port, new byte[] {(byte) i}).close();
            }
        }
        for (int i = 0; i < 200; i++) {
            connect(1, node.httpPort, new byte[0]);
        }

        assertThat(node.readiness()).isEqualTo(200);
    }

    @Test
    void someMutatedMessagesDoNoHarm_T13() throws Exception {
        fuzz(3_000, 1);
    }

    @Test
    @Tag("full")
    void manyMutatedMessagesDoNoHarm_T13() throws Exception {
        // Both modes decode messages with the same code, so one long run is enough.
        fuzz(isTls() ? 100_000 : 15_000, Long.getLong("seed", 2));
    }

    private void fuzz(int messages, long seed) throws Exception {
        ManagedChannel client = Grpc.newChannelBuilderForAddress("127.0.0.1", node.clientPort, node.stranger())
                .directExecutor()
                .build();
        ManagedChannel raft = Grpc.newChannelBuilderForAddress("127.0.0.1", node.raftPort, node.stranger())
                .directExecutor()
                .build();
        try {
            Fuzzer fuzzer = new Fuzzer(client, raft, isTls(), seed);
            if (isTls()) {
                assertAllCommitDuring(() -> fuzzer.send(messages));
            } else {
                // Without TLS, every client is an operator and may abort any transaction.
                fuzzer.send(messages);
            }
            assertThat(fuzzer.internalErrors).isEmpty();
            assertThat(fuzzer.received)
                    .as("the messages reach the shard's core")
                    .contains(Frame.Kind.ENLIST_ACKNOWLEDGED, Frame.Kind.RESULT, Frame.Kind.ABORT_BRANCH);
        } finally {
            client.shutdownNow();
            raft.shutdownNow();
        }
    }

    /** Connects from 127.0.0.HOST and sends the bytes. */
    Socket connect(int host, int port, byte[] bytes) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.bind(new InetSocketAddress("127.0.0." + host, 0));
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        // Reset on close, so that thousands of ports do not stay in TIME_WAIT.
        socket.setSoLinger(true, 0);
        socket.connect(new InetSocketAddress("127.0.0.1", port));
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException closed) {
            // The node may close the connection.
        }
        return socket;
    }

    private static boolean isAnswered(Socket socket) {
        try (socket) {
            return socket.getInputStream().read() >= 0;
        } catch (IOException reset) {
            return false;
        }
    }

    private void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    private long openFiles() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("/proc", Long.toString(node.pid()), "fd"))) {
            return files.count();
        }
    }

    private static byte[] clientHello() throws Exception {
        SSLEngine client = SSLContext.getDefault().createSSLEngine();
        client.setUseClientMode(true);
        SSLParameters parameters = client.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        client.setSSLParameters(parameters);
        ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), hello);
        return Arrays.copyOf(hello.array(), hello.position());
    }
}
