package dev.assent.samples.shop;

import com.zaxxer.hikari.HikariDataSource;
import dev.assent.sdk.Assent;
import dev.assent.sdk.AssentBuilder;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * Runs one shop service as a process, and prints {@code READY} when the service accepts calls.
 *
 * <p>Arguments: {@code <orders|inventory|payments> <port> <coordinators> <database address file> [<host:port> [<host:port>]]}.
 * The optional arguments are the 3PC peer address and its advertised form. If the system property {@value #CERTIFICATES}
 * names a certificate directory, the service uses TLS and runs in production mode.
 *
 * <p>All Assent setup is in {@link #serve}: the resource, its data source and the interceptor.
 */
public final class ShopProcess {
    /** The system property that names the certificate directory of a process. */
    public static final String CERTIFICATES = "shop.certificates";

    private ShopProcess() {}

    public static void main(String[] arguments) throws Exception {
        serve(arguments, pool -> createTables(arguments[0], pool), serviceOf(arguments[0]));
    }

    /** Creates the tables of a service. */
    public interface Schema {
        void createIn(DataSource pool) throws Exception;
    }

    /** Creates the gRPC service of a process. */
    public interface ServiceFactory {
        /**
         * Creates the service.
         *
         * @param db a data source whose connections join the transactions of incoming calls
         */
        BindableService of(Assent assent, DataSource db);
    }

    /** Runs a service with the given schema and implementation until the process is stopped. */
    public static void serve(String[] arguments, Schema schema, ServiceFactory factory) throws Exception {
        String service = arguments[0];
        int port = Integer.parseInt(arguments[1]);
        HikariDataSource pool = ShopDatabase.open(DatabaseAddress.read(Path.of(arguments[3])), service);
        schema.createIn(pool);

        String resource = service + "-db";
        AssentBuilder builder = Assent.builder(service)
                .coordinators(arguments[2])
                .instanceName(service + "-1")
                .resource(resource, pool);
        String certificates = System.getProperty(CERTIFICATES);
        if (certificates == null) {
            builder.development(true);
        } else {
            builder.tls(Path.of(certificates));
        }
        if (arguments.length > 4) {
            builder.threePhaseCommit(arguments[4], arguments.length > 5 ? arguments[5] : "");
        }
        Assent assent = builder.start();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
                .addService(factory.of(assent, assent.dataSource(resource)))
                .addService(new BranchesService(resource, pool))
                .intercept(assent.serverInterceptor())
                .build()
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server, assent, pool), "stop"));
        System.out.println("READY " + server.getPort());
        server.awaitTermination();
    }

    private static void createTables(String service, DataSource pool) throws Exception {
        switch (service) {
            case "orders" -> ShopDatabase.createOrders(pool);
            case "inventory" -> ShopDatabase.createInventory(pool);
            case "payments" -> ShopDatabase.createPayments(pool);
            default -> throw new IllegalArgumentException("Unknown service: " + service);
        }
    }

    private static ServiceFactory serviceOf(String service) {
        return switch (service) {
            case "orders" -> (assent, db) -> new OrdersService(db);
            case "inventory" -> InventoryService::new;
            default -> PaymentsService::new;
        };
    }

    private static void stop(Server server, Assent assent, HikariDataSource pool) {
        server.shutdown();
        try {
            server.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        assent.close();
        pool.close();
    }
}
