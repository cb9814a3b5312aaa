package dev.assent.sdk.internal.dialect.postgres;

import dev.assent.sdk.spi.dialect.StartupProblem;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the configuration and session state of the PostgreSQL JDBC driver, which the server cannot report. Uses
 * reflection, since the application provides the driver. Other drivers are not checked.
 */
final class PostgresDriver {
    private static final String DRIVER_CONNECTION = "org.postgresql.PGConnection";

    /** Keyed by the class of a connection's metadata, which reveals the driver's class loader through any pool. */
    private static final ClassValue<Optional<Method>> PARAMETER_STATUS = new ClassValue<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> metaData) {
            try {
                return Optional.of(Class.forName(DRIVER_CONNECTION, false, metaData.getClassLoader())
                        .getMethod("getParameterStatus", String.class));
            } catch (ClassNotFoundException | NoSuchMethodException notThisDriver) {
                return Optional.empty();
            }
        }
    };

    /** Keyed by the class of the driver's connection. */
    private static final ClassValue<Optional<Method>> TRANSACTION_STATE = getter("getTransactionState");

    private static final ClassValue<Optional<Method>> BACKEND_PID = getter("getBackendPID");

    private PostgresDriver() {}

    private static ClassValue<Optional<Method>> getter(String name) {
        return new ClassValue<>() {
            @Override
            protected Optional<Method> computeValue(Class<?> session) {
                try {
                    return Optional.of(session.getMethod(name));
                } catch (NoSuchMethodException notThisDriver) {
                    return Optional.empty();
                }
            }
        };
    }

    /** Returns whether the server last reported that no transaction is open. Needs no round trip. False for other drivers. */
    static boolean isIdle(Connection connection) throws SQLException {
        Object session = session(connection);
        Optional<Method> state = session == null ? Optional.empty() : TRANSACTION_STATE.get(session.getClass());
        try {
            return state.isPresent()
                    && String.valueOf(state.get().invoke(session)).equals("IDLE");
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new SQLException("Could not read the transaction state from the driver.", e);
        }
    }

    /**
     * Returns a session setting as the server last reported it to the driver. Needs no round trip.
     *
     * @return null if the server does not report this setting, or the driver is not the PostgreSQL JDBC driver
     */
    static @Nullable String reported(Connection connection, String setting) throws SQLException {
        Optional<Method> status = PARAMETER_STATUS.get(connection.getMetaData().getClass());
        Object session = session(connection, status);
        if (status.isEmpty() || session == null) {
            return null;
        }
        try {
            return (String) status.get().invoke(session, setting);
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new SQLException("Could not read the reported value of " + setting + " from the driver.", e);
        }
    }

    /**
     * Returns the driver's connection object, which identifies a session regardless of pool wrappers.
     *
     * @return null if the driver is not the PostgreSQL JDBC driver
     */
    static @Nullable Object session(Connection connection) throws SQLException {
        return session(connection, PARAMETER_STATUS.get(connection.getMetaData().getClass()));
    }

    private static @Nullable Object session(Connection connection, Optional<Method> ofDriver) throws SQLException {
        if (ofDriver.isEmpty()) {
            return null;
        }
        Class<?> driver = ofDriver.get().getDeclaringClass();
        return connection.isWrapperFor(driver) ? connection.unwrap(driver) : null;
    }

    /**
     * Checks the driver's settings.
     *
     * @param subject the start of each problem's text
     */
    static List<StartupProblem> problems(Connection internal, String subject) throws SQLException {
        List<StartupProblem> problems = new ArrayList<>();
        if (setting(internal, "getAutosave")
                .filter(value -> !value.equals("never"))
                .isPresent()) {
            problems.add(new StartupProblem(
                    subject + "is reached with autosave = "
                            + setting(internal, "getAutosave").orElse("") + ".",
                    "The driver hides failed statements from the transaction, so a branch could vote YES with part of"
                            + " its work missing.",
                    "Remove autosave from the URL and the properties of the pool."));
        }
        if (setting(internal, "getPreferQueryMode").filter("simple"::equals).isPresent()) {
            problems.add(new StartupProblem(
                    subject + "is reached with preferQueryMode = simple.",
                    "The driver inlines parameter values into the SQL, where an escaping bug lets a value end one"
                            + " statement and start another.",
                    "Remove preferQueryMode from the URL and the properties of the pool."));
        }
        return problems;
    }

    /** Returns the server's source file that raised a warning, or empty if the driver does not report it. */
    static Optional<String> sourceFile(SQLWarning warning) {
        try {
            Object message =
                    warning.getClass().getMethod("getServerErrorMessage").invoke(warning);
            return Optional.ofNullable(
                    (String) message.getClass().getMethod("getFile").invoke(message));
        } catch (ReflectiveOperationException notThisDriver) {
            return Optional.empty();
        }
    }

    /** Returns the backend PID that the driver received at connect time, or empty for other drivers. */
    static Optional<String> backendPid(Connection internal) throws SQLException {
        Object session = session(internal);
        Optional<Method> pid = session == null ? Optional.empty() : BACKEND_PID.get(session.getClass());
        try {
            return pid.isEmpty()
                    ? Optional.empty()
                    : Optional.of(String.valueOf(pid.get().invoke(session)));
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new SQLException("Could not read the backend PID from the driver.", e);
        }
    }

    private static Optional<String> setting(Connection internal, String getter) throws SQLException {
        try {
            Class<?> driver = Class.forName(
                    DRIVER_CONNECTION, false, internal.getMetaData().getClass().getClassLoader());
            if (!internal.isWrapperFor(driver)) {
                return Optional.empty();
            }
            Method method = driver.getMethod(getter);
            return Optional.of(
                    String.valueOf(method.invoke(internal.unwrap(driver))).toLowerCase(Locale.ROOT));
        } catch (ClassNotFoundException | NoSuchMethodException | IllegalAccessException notThisDriver) {
            return Optional.empty();
        } catch (InvocationTargetException e) {
            throw new SQLException("Could not read the driver's configuration (" + getter + ").", e);
        }
    }
}
