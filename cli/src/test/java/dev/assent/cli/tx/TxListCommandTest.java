package dev.assent.cli.tx;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.cli.CommandRunner;
import dev.assent.cli.ExitCode;
import dev.assent.cli.Terminal;
import dev.assent.cli.node.CoordinatorCommands;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import dev.assent.proto.v1.ListTransactionsRequest;
import dev.assent.proto.v1.ListTransactionsResponse;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TxListCommandTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private ListTransactionsResponse answer = ListTransactionsResponse.getDefaultInstance();
    private Server node;

    @BeforeEach
    void start() throws IOException {
        node = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new CoordinatorServiceGrpc.CoordinatorServiceImplBase() {
                    @Override
                    public void listTransactions(
                            ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> asker) {
                        asker.onNext(answer);
                        asker.onCompleted();
                    }
                })
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        node.shutdownNow();
    }

    @Test
    void listFailsIfNoReachableNodeIsALeader() {
        assertThat(list()).isEqualTo(ExitCode.UNREACHABLE.code());
        assertThat(text(out)).isEmpty();
        assertThat(text(err)).contains("None of the reachable nodes leads a shard.", "Specify all nodes with --nodes");
    }

    @Test
    void leaderWithoutTransactionsGivesAnEmptyList() {
        answer = ListTransactionsResponse.newBuilder().addShards(0).build();
        assertThat(list()).isZero();
        assertThat(text(out).lines()).containsExactly("No transactions.", "Shards that responded: [0]");
        assertThat(text(err)).isEmpty();
    }

    private int list() {
        Terminal terminal = new Terminal(stream(out), stream(err), false, false);
        return new CommandRunner(terminal)
                .run(CoordinatorCommands.create(), "tx", "list", "--nodes", "127.0.0.1:" + node.getPort());
    }

    private static PrintStream stream(ByteArrayOutputStream bytes) {
        return new PrintStream(bytes, true, StandardCharsets.UTF_8);
    }

    private static String text(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
