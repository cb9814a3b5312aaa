package dev.assent.sdk.internal.dialect.h2;

import dev.assent.sdk.spi.dialect.StartupContext;
import dev.assent.sdk.spi.dialect.StartupProblem;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The startup checks for an H2 database. */
final class H2StartupChecks {
    private static final int MIN_MAJOR = 2;
    private static final int MIN_MINOR = 5;
    private static final int MIN_MINOR_IN_MEMORY = 3;
    private static final Pattern IN_MEMORY = Pattern.compile("(nio)?mem(FS|LZF):", Pattern.CASE_INSENSITIVE);

    private H2StartupChecks() {}

    static List<StartupProblem> check(Connection internal, StartupContext scope) throws SQLException {
        List<StartupProblem> problems = new ArrayList<>();
        DatabaseMetaData metaData = internal.getMetaData();
        String resource = "The H2 database of resource '" + scope.resource() + "' ";
        int major = metaData.getDatabaseMajorVersion();
        int minor = metaData.getDatabaseMinorVersion();
        // An in-memory database keeps no vote in any version, and Spring Boot 3.5 to 4.1 select 2.3 or 2.4 for tests.
        int minMinor = scope.development() && isInMemory(internal) ? MIN_MINOR_IN_MEMORY : MIN_MINOR;
        if (major < MIN_MAJOR || (major == MIN_MAJOR && minor < minMinor)) {
            problems.add(new StartupProblem(
                    resource + "has version " + major + "." + minor + ".",
                    "Prepared transactions are tested with version 2.5 and later. Older versions may lose a vote.",
                    "Use H2 " + MIN_MAJOR + "." + MIN_MINOR + " or later."));
        }
        if (!scope.development() && isInMemory(internal)) {
            problems.add(new StartupProblem(
                    resource + "is in memory.",
                    "Votes do not survive the process: a committed transaction would be lost here but kept in other"
                            + " databases.",
                    "Use a file database, or set development(true) for tests."));
        }
        if (!scope.development() && !isInMemory(internal) && isSet(internal, "REUSE_SPACE", true)) {
            problems.add(new StartupProblem(
                    resource + "reuses the space of its file.",
                    "After a crash, H2 may not find data that it wrote into a gap of the file, even after a"
                            + " sync. A vote or a commit would be lost.",
                    "Add ;REUSE_SPACE=FALSE to the URL of every pool that opens the database, and compact the"
                            + " file occasionally while no branch is in doubt."));
        }
        if (!scope.development() && isSet(internal, "DEFRAG_ALWAYS", false)) {
            problems.add(new StartupProblem(
                    resource + "is defragmented whenever it is closed (DEFRAG_ALWAYS).",
                    "Defragmenting commits every in-doubt branch, including those that must be rolled back.",
                    "Remove DEFRAG_ALWAYS from the URL, and compact the file occasionally while no branch is"
                            + " in doubt."));
        }
        if (!isAdmin(internal)) {
            problems.add(new StartupProblem(
                    resource + "is used by a user without ADMIN.",
                    "Recovery cannot list or complete in-doubt branches, and votes cannot be synced to disk.",
                    "ALTER USER \"" + metaData.getUserName() + "\" ADMIN TRUE, or use another user."));
        }
        return problems;
    }

    /**
     * Fails unless the user has ADMIN. Without it, H2 returns an empty list of prepared transactions instead of an
     * error.
     */
    static void requireAdmin(Connection internal) throws SQLException {
        if (!isAdmin(internal)) {
            throw new SQLException("H2 lists prepared transactions only for users with ADMIN.");
        }
    }

    private static boolean isAdmin(Connection internal) throws SQLException {
        try (Statement statement = internal.createStatement();
                ResultSet result = statement.executeQuery("SELECT IS_ADMIN FROM INFORMATION_SCHEMA.USERS"
                        + " WHERE USER_NAME = CURRENT_USER AND RAND() >= 0")) {
            return result.next() && result.getBoolean(1);
        }
    }

    /**
     * Returns a boolean setting of the open database.
     *
     * @param defaultValue the value to assume if H2 does not list the setting
     */
    private static boolean isSet(Connection internal, String setting, boolean defaultValue) throws SQLException {
        try (Statement statement = internal.createStatement();
                ResultSet result = statement.executeQuery("SELECT SETTING_VALUE FROM INFORMATION_SCHEMA.SETTINGS"
                        + " WHERE SETTING_NAME = '" + setting + "'")) {
            return result.next() ? result.getBoolean(1) : defaultValue;
        }
    }

    /** Returns whether the database is in memory, including H2's in-memory file systems. */
    private static boolean isInMemory(Connection internal) throws SQLException {
        try (Statement statement = internal.createStatement();
                ResultSet result = statement.executeQuery("CALL DATABASE_PATH()")) {
            String path = result.next() ? result.getString(1) : null;
            return path == null || IN_MEMORY.matcher(path).find();
        }
    }
}
