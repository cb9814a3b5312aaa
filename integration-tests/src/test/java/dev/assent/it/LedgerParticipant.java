package dev.assent.it;

import dev.assent.sdk.Assent;
import dev.assent.sdk.AssentBuilder;
import dev.assent.sdk.FaultHookAccess;
import dev.assent.sdk.GlobalTransaction;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import javax.sql.DataSource;

/** A ledger behind a gRPC server, with its own SDK instance. It can run in any JVM. */
final class LedgerParticipant implements AutoCloseable {
    private final Ledger ledger;
    private final ArmedFault faults;
    private final Assent assent;
    private final Server server;
    private final ManagedChannel channel;

    /**
     * Starts serving immediately.
     *
     * @param name the name of the ledger's file; the resource is {@code <name>-db}
     * @param port the port, or 0 for an ephemeral port
     */
    LedgerParticipant(Path directory, String name, String coordinators, int port) {
        this(
                new Ledger(directory, name),
                name,
                Assent.builder(name).coordinators(coordinators),
                port,
                new ArmedFault());
    }

    /**
     * Serves a ledger of any database and closes it on close. The faults can be armed before the start.
     *
     * @param process the builder with all settings except the resource
     */
    LedgerParticipant(Ledger ledger, String name, AssentBuilder process, int port, ArmedFault faults) {
        this.faults = faults;
        this.ledger = ledger;
        assent = FaultHookAccess.install(faults, process)
                .development(true)
                .instanceName(name + "-1")
                .resource(name + "-db", ledger.pool())
                .start();
        DataSource db = assent.dataSource(name + "-db");
        server = serve(port, text -> work(db, text));
        channel = Grpc.newChannelBuilder("127.0.0.1:" + server.getPort(), InsecureChannelCredentials.create())
                .build();
    }

    private Server serve(int port, TextCall.Handler handler) {
        try {
            return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
                    .addService(TextCall.service(handler))
                    .intercept(assent.serverInterceptor())
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String work(DataSource db, String text) throws SQLException {
        String[] words = text.split(" ", -1);
        switch (words[0]) {
            case "write" -> Ledger.write(db, words[1]);
            case "write-last" -> {
                Ledger.write(db, words[1]);
                GlobalTransaction.required().voteEarly();
            }
            case "touch" -> ledger.touch(List.of(words).subList(1, words.length));
            case "end" -> ledger.completeManually(words[1], words[2].equals("commit"));
            case "move" -> Ledger.move(db, words[1], Integer.parseInt(words[2]), Long.parseLong(words[3]));
            case "read" -> Ledger.read(db);
            case "arm" -> faults.arm(words[1]);
            case "disarm" -> faults.disarm();
            case "hold", "held", "release" -> {
                return faults.breakpoints().execute(words);
            }
            case "entries" -> {
                return String.join(" ", ledger.committedIds());
            }
            case "in-doubt" -> {
                return String.join(" ", ledger.inDoubt());
            }
            case "evidence" -> {
                return String.join(" ", ledger.commitMarkers());
            }
            case "ticket-key" -> {
                return HexFormat.of().formatHex(ledger.ticketKey());
            }
            case "in-use" -> {
                return Integer.toString(ledger.connectionsInUse());
            }
            default -> throw new IllegalArgumentException("Unknown command: " + text);
        }
        return "done";
    }

    Ledger ledger() {
        return ledger;
    }

    /** Returns the fault hook of this participant. */
    ArmedFault faults() {
        return faults;
    }

    int port() {
        return server.getPort();
    }

    /** Returns a channel that does not propagate transactions. */
    ManagedChannel channel() {
        return channel;
    }

    @Override
    public void close() {
        TextCall.stop(channel, server);
        assent.close();
        ledger.close();
    }
}
