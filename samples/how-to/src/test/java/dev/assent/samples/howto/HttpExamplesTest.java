package dev.assent.samples.howto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.assent.sdk.Assent;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.testkit.LocalCluster;
import dev.assent.testkit.junit.AssentCluster;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** Verifies the HTTP examples of the documentation. */
@AssentCluster(nodes = 1)
class HttpExamplesTest {
    private final HttpClient client = HttpClient.newHttpClient();

    private static void update(DataSource db, String sql) throws SQLException {
        try (Connection connection = db.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static int left(DataSource db) throws SQLException {
        try (Connection connection = db.getConnection();
                Statement statement = connection.createStatement();
                ResultSet left = statement.executeQuery("SELECT quantity FROM shelf")) {
            left.next();
            return left.getInt(1);
        }
    }

    @Test
    void httpWorkCommitsAndRollsBackWithTheTransaction(LocalCluster cluster) throws Exception {
        JdbcDataSource pool = new JdbcDataSource();
        pool.setURL("jdbc:h2:mem:over-http;DB_CLOSE_DELAY=-1");
        update(pool, "CREATE TABLE shelf (quantity INT CHECK (quantity >= 0)) AS SELECT 3");
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try (Assent stock = Assent.builder("stock")
                        .coordinators(cluster.addresses())
                        .development(true)
                        .resource("stock-db", pool)
                        .start();
                Assent shop = Assent.connect(cluster.addresses())) {
            DataSource db = stock.dataSource("stock-db");
            HttpExamples.serve(stock, server, exchange -> {
                String quantity = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                try {
                    update(db, "UPDATE shelf SET quantity = quantity - " + quantity);
                    return 204;
                } catch (SQLException e) {
                    return 409;
                }
            });
            server.start();
            URI shelf = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/shelf");

            shop.run(
                    tx -> assertThat(HttpExamples.post(shop, client, shelf, "1").statusCode())
                            .isEqualTo(204));
            assertThat(left(db)).isEqualTo(2);

            assertThatThrownBy(() -> shop.run(tx -> {
                        HttpExamples.post(shop, client, shelf, "1");
                        // The caller ignores the error status.
                        HttpExamples.post(shop, client, shelf, "2");
                    }))
                    .isInstanceOf(TransactionAbortedException.class)
                    .hasMessageContaining("status 409");
            assertThat(left(db)).isEqualTo(2);
        } finally {
            server.stop(0);
        }
    }
}
