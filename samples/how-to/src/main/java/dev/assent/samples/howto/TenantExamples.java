package dev.assent.samples.howto;

import dev.assent.sdk.AssentBuilder;
import dev.assent.sdk.tcc.TccContext;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import javax.sql.DataSource;

/** Examples of a service with a schema per tenant. */
final class TenantExamples {
    private TenantExamples() {}

    // begin connection
    static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    static Connection connect(DataSource db) throws SQLException {
        String tenant = Objects.requireNonNull(TENANT.get(), "no tenant");
        Connection connection = db.getConnection();
        try {
            connection.setSchema(tenant); // MariaDB and MySQL: setCatalog
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }
    // end

    static void register(AssentBuilder builder) {
        // begin builder
        builder.tccContextValue("tenant", TENANT::get, TENANT::set);
        // end
    }

    static String store(String tenant) {
        // begin put
        TccContext.current().put("tenant", tenant); // in Try
        String stored = TccContext.current().get("tenant").orElseThrow(); // in Confirm or Cancel
        // end
        return stored;
    }
}
