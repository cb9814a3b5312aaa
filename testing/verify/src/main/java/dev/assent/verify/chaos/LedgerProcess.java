package dev.assent.verify.chaos;

import com.zaxxer.hikari.HikariDataSource;
import dev.assent.samples.shop.Responses;
import dev.assent.samples.shop.ShopProcess;
import dev.assent.testkit.PreparedBranches;
import dev.assent.verify.chaos.v1.LedgerGrpc;
import dev.assent.verify.chaos.v1.LookRequest;
import dev.assent.verify.chaos.v1.LookResponse;
import dev.assent.verify.chaos.v1.ReserveRequest;
import dev.assent.verify.chaos.v1.ReserveResponse;
import dev.assent.verify.chaos.v1.WriteRequest;
import dev.assent.verify.chaos.v1.WriteResponse;
import io.grpc.stub.StreamObserver;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs a ledger service as a process. Takes the same arguments as {@link ShopProcess}. */
final class LedgerProcess {
    private LedgerProcess() {}

    public static void main(String[] arguments) throws Exception {
        AtomicReference<@Nullable DataSource> pool = new AtomicReference<>();
        ShopProcess.serve(
                arguments,
                opened -> {
                    pool.set(opened);
                    LedgerTables.create(opened);
                },
                (assent, db) -> new Ledger(
                        db, assent.proxy(Reservations.class, new Reservations.InTables(db)), (HikariDataSource)
                                Objects.requireNonNull(pool.get(), "pool")));
    }

    private static final class Ledger extends LedgerGrpc.LedgerImplBase {
        private final DataSource db;
        private final Reservations reservations;
        private final HikariDataSource pool;

        Ledger(DataSource db, Reservations reservations, HikariDataSource pool) {
            this.db = db;
            this.reservations = reservations;
            this.pool = pool;
        }

        @Override
        public void write(WriteRequest request, StreamObserver<WriteResponse> caller) {
            Responses.respond(caller, () -> {
                try (Connection connection = db.getConnection()) {
                    long position =
                            LedgerTables.write(connection, request.getEntry(), request.getNumber(), request.getCents());
                    return WriteResponse.newBuilder().setPosition(position).build();
                }
            });
        }

        @Override
        public void reserve(ReserveRequest request, StreamObserver<ReserveResponse> caller) {
            Responses.respond(caller, () -> {
                reservations.reserve(request.getEntry(), request.getCents());
                return ReserveResponse.getDefaultInstance();
            });
        }

        @Override
        public void look(LookRequest request, StreamObserver<LookResponse> caller) {
            Responses.respond(caller, this::residue);
        }

        private LookResponse residue() throws SQLException {
            LookResponse.Builder found = LookResponse.newBuilder();
            int inUse = pool.getHikariPoolMXBean().getActiveConnections();
            found.addAllLeftovers(Collections.nCopies(inUse, "connection"));
            try (Connection connection = pool.getConnection()) {
                PreparedBranches.in(connection).forEach(name -> found.addLeftovers("prepared:" + name));
                LedgerTables.rows(connection, "SELECT xid FROM assent_branch")
                        .forEach(xid -> found.addLeftovers("evidence:" + xid));
                LedgerTables.rows(connection, "SELECT xid FROM assent_acceptor WHERE xid <> 'ticket-key'")
                        .forEach(xid -> found.addLeftovers("acceptor:" + xid));
                LedgerTables.rows(connection, "SELECT id FROM held").forEach(id -> found.addLeftovers("held:" + id));
            }
            return found.build();
        }
    }
}
