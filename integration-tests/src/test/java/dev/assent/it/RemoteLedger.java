package dev.assent.it;

import dev.assent.fixtures.Ports;
import dev.assent.sdk.Assent;
import dev.assent.testkit.ChildJvm;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A ledger in a separate process that can be killed at a fault point and restarted on the same port. */
final class RemoteLedger implements RemoteDatabaseProbe, AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private final Path directory;
    private final String name;
    private final String coordinators;
    private final int port;
    private int incarnations;
    private ChildJvm process;
    private ManagedChannel channel;

    /** Starts the process and waits until it is ready. */
    RemoteLedger(Path directory, String name, String coordinators) {
        this.directory = directory;
        this.name = name;
        this.coordinators = coordinators;
        this.port = Ports.free(1).get(0);
        this.process = launch();
        this.channel = dial();
        process.awaitLine("READY", START_TIMEOUT);
    }

    /** Waits for the process to exit, then restarts it. */
    void restart() {
        process.awaitExit(START_TIMEOUT);
        process.close();
        channel.shutdownNow();
        process = launch();
        channel = dial();
        process.awaitLine("READY", START_TIMEOUT);
    }

    private ChildJvm launch() {
        incarnations++;
        return ChildJvm.start(
                name,
                directory.resolve(name + "-run-" + incarnations + ".log"),
                List.of("-Xmx256m"),
                ParticipantProcess.class.getName(),
                List.of(name, Integer.toString(port), coordinators, directory.toString()));
    }

    private ManagedChannel dial() {
        return Grpc.newChannelBuilder("127.0.0.1:" + port, InsecureChannelCredentials.create())
                .build();
    }

    /** Arms a fault in the process. See {@link ArmedFault}. */
    void arm(String fault) {
        TextCall.send(channel, "arm " + fault);
    }

    void kill() {
        process.kill();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Returns a channel that propagates the caller's transaction. */
    Channel channel(Assent caller) {
        return ClientInterceptors.intercept(channel, caller.clientInterceptor());
    }

    @Override
    public String query(String request) {
        return TextCall.send(channel, request);
    }

    /** Returns the last output lines of the current process, for failure messages. */
    String tail() {
        return process.tail();
    }

    @Override
    public String toString() {
        return name;
    }

    @Override
    public void close() {
        channel.shutdownNow();
        process.close();
    }
}
