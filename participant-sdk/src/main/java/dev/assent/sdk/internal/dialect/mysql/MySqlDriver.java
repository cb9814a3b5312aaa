package dev.assent.sdk.internal.dialect.mysql;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the configuration and session state of the MySQL and MariaDB drivers, without a round trip. Uses reflection,
 * since the application provides the driver. Other drivers are not inspected.
 */
final class MySqlDriver {
    private static final String DRIVER_CONNECTION = "com.mysql.cj.jdbc.JdbcConnection";
    private static final String SETTINGS = "com.mysql.cj.conf.PropertySet";

    private static final String MARIADB_CONNECTION = "org.mariadb.jdbc.Connection";

    // Status flags that the server sends with every response. Only MariaDB sends the last.
    private static final int IN_TRANSACTION = 1;
    private static final int NO_BACKSLASH_ESCAPES = 1 << 9;
    private static final int ANSI_QUOTES = 1 << 15;

    private record Getter(Class<?> driver, Method method) {}

    /** Keyed by the class of a connection's metadata, which reveals the driver's class loader through any pool. */
    private static final ClassValue<List<Getter>> SESSION_ID = new ClassValue<>() {
        @Override
        protected List<Getter> computeValue(Class<?> metaData) {
            return Stream.concat(
                            getter(metaData, MARIADB_CONNECTION, "getThreadId"),
                            getter(metaData, DRIVER_CONNECTION, "getId"))
                    .toList();
        }

        private Stream<Getter> getter(Class<?> metaData, String className, String name) {
            try {
                Class<?> driver = Class.forName(className, false, metaData.getClassLoader());
                return Stream.of(new Getter(driver, driver.getMethod(name)));
            } catch (ClassNotFoundException | NoSuchMethodException notThisDriver) {
                return Stream.empty();
            }
        }
    };

    private MySqlDriver() {}

    /** Returns the quotes in which a backslash escapes under the session's sql_mode, or empty for other drivers. */
    static Optional<String> escapingQuotes(Connection connection) throws SQLException {
        int status;
        try {
            Object driver = driver(connection, MARIADB_CONNECTION);
            if (driver != null) {
                status = (Integer) get(get(driver, "getContext"), "getServerStatus");
            } else {
                driver = driver(connection, DRIVER_CONNECTION);
                if (driver == null) {
                    return Optional.empty();
                }
                Object session = get(get(driver, "getSession"), "getServerSession");
                status = (Integer) get(session, "getStatusFlags")
                        | ((Boolean) get(session, "isNoBackslashEscapesSet") ? NO_BACKSLASH_ESCAPES : 0)
                        | ((Boolean) get(session, "useAnsiQuotedIdentifiers") ? ANSI_QUOTES : 0);
            }
        } catch (ReflectiveOperationException otherVersion) {
            return Optional.empty();
        }
        if ((status & NO_BACKSLASH_ESCAPES) != 0) {
            return Optional.of(MySqlStatementPolicy.WITH_NO_BACKSLASH_ESCAPES);
        }
        return Optional.of(
                (status & ANSI_QUOTES) != 0 ? MySqlStatementPolicy.WITH_ANSI_QUOTES : MySqlStatementPolicy.BY_DEFAULT);
    }

    /** Returns whether the server last reported an open transaction to MariaDB's driver. False for other drivers. */
    static boolean reportsTransaction(Connection connection) throws SQLException {
        Object driver = driver(connection, MARIADB_CONNECTION);
        try {
            return driver != null
                    && ((Integer) get(get(driver, "getContext"), "getServerStatus") & IN_TRANSACTION) != 0;
        } catch (ReflectiveOperationException otherVersion) {
            return false;
        }
    }

    /** Returns the session ID that the server sent when the driver connected, or an empty string for other drivers. */
    static String sessionId(Connection connection) throws SQLException {
        try {
            for (Getter getter : SESSION_ID.get(connection.getMetaData().getClass())) {
                if (connection.isWrapperFor(getter.driver())) {
                    return String.valueOf(getter.method().invoke(connection.unwrap(getter.driver())));
                }
            }
            return "";
        } catch (ReflectiveOperationException otherVersion) {
            return "";
        }
    }

    private static @Nullable Object driver(Connection connection, String className) throws SQLException {
        try {
            Class<?> type = Class.forName(
                    className, false, connection.getMetaData().getClass().getClassLoader());
            return connection.isWrapperFor(type) ? connection.unwrap(type) : null;
        } catch (ClassNotFoundException notThisDriver) {
            return null;
        }
    }

    private static Object get(Object target, String getter) throws ReflectiveOperationException {
        return target.getClass().getMethod(getter).invoke(target);
    }

    /** Returns whether the driver reconnects automatically after losing its session. */
    static boolean isReconnecting(Connection internal) throws SQLException {
        ClassLoader loader = internal.getMetaData().getClass().getClassLoader();
        try {
            Class<?> driver = Class.forName(DRIVER_CONNECTION, false, loader);
            if (!internal.isWrapperFor(driver)) {
                return false;
            }
            Object settings = driver.getMethod("getPropertySet").invoke(internal.unwrap(driver));
            Properties known = (Properties) Class.forName(SETTINGS, false, loader)
                    .getMethod("exposeAsProperties")
                    .invoke(settings);
            return Boolean.parseBoolean(known.getProperty("autoReconnect"));
        } catch (ClassNotFoundException | NoSuchMethodException | IllegalAccessException notThisDriver) {
            return false;
        } catch (InvocationTargetException e) {
            throw new SQLException("Could not read the driver's autoReconnect setting.", e);
        }
    }
}
