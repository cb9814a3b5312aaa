package dev.assent.sdk.internal.jdbc.connection;

import static dev.assent.sdk.internal.jdbc.JdbcFixture.queryString;
import static dev.assent.sdk.internal.jdbc.JdbcFixture.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.assent.sdk.internal.jdbc.JdbcFixture;
import dev.assent.sdk.internal.jdbc.TestDatabase;
import dev.assent.sdk.spi.resource.AttemptStatus;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Savepoint;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/** Tests that the state which PostgreSQL ends with a transaction ends with the application's work unit. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionScopeTest {
    private static final String ALL = "SELECT coalesce(current_setting('app.all', true), '')";
    private static final String TRANSACTION_LOCKS =
            "SELECT count(*) FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'transactionid'";

    private JdbcFixture bench;
    private JdbcBranch branch;
    private Connection connection;
    private List<AttemptStatus> attempts = List.of();

    @BeforeAll
    void createTables(@TempDir Path directory) throws SQLException {
        bench = new JdbcFixture(TestDatabase.POSTGRESQL, directory).withAccounts();
        bench.execute("""
            DROP ROLE IF EXISTS tenant_user;
            CREATE ROLE tenant_user;
            CREATE TABLE doc AS SELECT unnest(ARRAY['a', 'b']) AS tenant;
            ALTER TABLE doc ENABLE ROW LEVEL SECURITY;
            CREATE POLICY own ON doc USING (
                current_setting('app.all', true) = 'on' OR tenant = current_setting('app.tenant', true));
            GRANT USAGE ON SCHEMA public TO tenant_user;
            GRANT ALL ON doc, account TO tenant_user;
            CREATE FUNCTION see_all() RETURNS text LANGUAGE sql AS $$SELECT set_config('app.all', 'on', true)$$;
            CREATE FUNCTION log_in() RETURNS text LANGUAGE plpgsql AS $$BEGIN RETURN see_all(); END$$;
            CREATE FUNCTION put(k text) RETURNS text LANGUAGE sql AS $$SELECT set_config(k, 'on', true)$$;
            CREATE FUNCTION on_visit() RETURNS trigger LANGUAGE plpgsql
                AS $$BEGIN SET LOCAL app."all" = 'on'; RETURN NEW; END$$;
            CREATE TABLE visit (id int);
            CREATE TRIGGER on_visit BEFORE INSERT ON visit FOR EACH ROW EXECUTE FUNCTION on_visit();
            CREATE FUNCTION spend() RETURNS int LANGUAGE sql AS 'UPDATE account SET amount = 0 RETURNING 1';
            CREATE TABLE card (account int REFERENCES account DEFERRABLE INITIALLY DEFERRED);
            CREATE FUNCTION require_public() RETURNS trigger LANGUAGE plpgsql
                AS $$BEGIN ASSERT current_schema() = 'public'; RETURN NULL; END$$;
            CREATE CONSTRAINT TRIGGER in_public AFTER INSERT ON card DEFERRABLE INITIALLY DEFERRED
                FOR EACH ROW EXECUTE FUNCTION require_public();
            CREATE SCHEMA elsewhere;
            CREATE TABLE loan (account int REFERENCES account DEFERRABLE)\
            """);
    }

    @AfterAll
    void dropRole() throws SQLException {
        bench.execute("DROP OWNED BY tenant_user; DROP ROLE tenant_user");
        bench.close();
    }

    @BeforeEach
    void open() throws SQLException {
        attempts = List.of();
        branch = bench.open();
        connection = bench.handle(branch, () -> attempts);
        connection.setAutoCommit(false);
    }

    @AfterEach
    void rollBack() {
        bench.resource.rollBack(branch);
    }

    private void assertFails(String sql, String sqlState) {
        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> run(connection, sql))
                .satisfies(thrown -> assertThat(thrown.getSQLState()).isEqualTo(sqlState));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT set_config('app.all', 'on', true)",
                "select pg_catalog.SET_CONFIG('App.All'::text, concat('o', 'n'), 't')",
                "/* ' */ SET LOCAL app.\"all\" TO 'on'",
                "DO $$BEGIN EXECUTE 'SET LOCAL \"app.all\" = ''on'''; END$$",
                "SELECT log_in()",
                "INSERT INTO visit VALUES (1)",
            })
    void nextWorkUnitReadsOnlyItsOwnTenant(String seeAll) throws SQLException {
        run(connection, "SET LOCAL ROLE tenant_user");
        connection.commit();
        run(connection, seeAll);
        assertThat(queryString(connection, ALL)).isEqualTo("on");
        connection.commit();

        run(connection, "SELECT set_config('role', 'tenant_user', true)");
        run(connection, "SET LOCAL app.tenant = 'a'");
        assertThat(queryString(connection, "SELECT string_agg(tenant, ',') FROM doc"))
                .isEqualTo("a");
    }

    @Test
    void settingNamedByParameterEndsWithItsAutoCommitStatement() throws SQLException {
        connection.setAutoCommit(true);
        try (PreparedStatement set = connection.prepareStatement("SELECT '?', ?, set_config(?, ?, ?)")) {
            set.setInt(1, 1);
            set.setString(2, "app.all");
            set.setString(3, "on");
            set.setBoolean(4, true);
            set.execute();
        }
        assertThat(queryString(connection, ALL)).isEmpty();
    }

    @Test
    void sessionValueReturnsWhenLocalValueEnds() throws SQLException {
        run(connection, "SELECT set_config('app.all', 'session', false)");
        run(connection, "SELECT see_all()");
        connection.commit();
        assertThat(queryString(connection, ALL)).isEqualTo("session");
    }

    @Test
    void undoOfAttemptDoesNotBringEndedSettingBack() throws SQLException {
        run(connection, "SELECT see_all()");
        AttemptStatus attempt = new AttemptStatus();
        attempts = List.of(attempt);
        run(connection, "SELECT 1");
        connection.commit();
        assertThat(queryString(connection, ALL)).isEmpty();
        assertThat(attempt.fail()).isTrue();
        assertThat(branch.undo(attempt)).isTrue();
        attempts = List.of();
        assertThat(queryString(connection, ALL)).isEmpty();
    }

    @Test
    void otherConnectionIsRefusedWhileLocalSettingIsInEffect() throws SQLException {
        run(connection, "SELECT see_all()");
        try (Connection other = bench.handle(branch)) {
            assertThatExceptionOfType(SQLFeatureNotSupportedException.class).isThrownBy(() -> run(other, ALL));
            connection.commit();
            assertThat(queryString(other, ALL)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT put('app.all')",
                "SELECT set_config('app.' || 'all', 'on', true)",
                "SET LOCAL transaction_read_only = on"
            })
    void workAfterSettingThatCannotBeEndedIsRefused(String sql) throws SQLException {
        run(connection, sql);
        run(connection, "SELECT 1");
        connection.commit();
        assertThatExceptionOfType(SQLFeatureNotSupportedException.class).isThrownBy(() -> run(connection, ALL));
    }

    @Test
    void localRoleEndsBeforeTheVote() throws SQLException {
        run(connection, "SELECT set_config('role', 'tenant_user', true)");
        JdbcFixture.set(connection, 2, 7);
        connection.commit();
        bench.prepare(branch);
        bench.resource.commitPrepared(branch.ref(), branch);
        assertThat(bench.amount(2)).isEqualTo(7);
    }

    @Test
    void laterWorkUnitCannotRepairDeferredViolation() throws SQLException {
        run(connection, "INSERT INTO card VALUES (3)");
        connection.commit();
        assertFails("INSERT INTO account VALUES (3, 0)", "23503");
        assertThatExceptionOfType(SQLException.class).isThrownBy(() -> bench.prepare(branch));
    }

    @Test
    void constraintModesReturnToTheirDefaults() throws SQLException {
        run(connection, "SET CONSTRAINTS ALL DEFERRED");
        connection.commit();
        run(connection, "INSERT INTO card VALUES (3)");
        assertFails("INSERT INTO loan VALUES (3)", "23503");
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO account VALUES (3, 0)", "SELECT spend()", "SELECT * FROM account FOR UPDATE"})
    void readOnlyConnectionCannotWrite(String write) throws SQLException {
        JdbcFixture.set(connection, 1, 5);
        connection.commit();
        connection.setReadOnly(true);
        run(connection, "SELECT see_all()");
        assertFails(write, "25006");
        connection.rollback();
        connection.setReadOnly(false);
        JdbcFixture.set(connection, 1, JdbcFixture.amount(connection, 1) + 1);
        assertThat(JdbcFixture.amount(connection, 1)).isEqualTo(6);
    }

    @Test
    void readOnlyConnectionCopiesOutButNotIn() throws Exception {
        connection.setReadOnly(true);
        CopyManager copy = connection.unwrap(PGConnection.class).getCopyAPI();
        assertThat(copy.copyOut("COPY account TO STDOUT", new StringWriter())).isEqualTo(2);
        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> copy.copyIn("COPY account FROM STDIN", new StringReader("3\t0\n")))
                .satisfies(thrown -> assertThat(thrown.getSQLState()).isEqualTo("25006"));
    }

    @Test
    void deferredTriggerRunsInTheSchemaOfItsWorkUnit() throws SQLException {
        run(connection, "INSERT INTO card VALUES (1)");
        bench.handle(branch).setSchema("elsewhere");
        connection.commit();
        assertThat(queryString(connection, "SELECT count(*) FROM card")).isEqualTo("1");
    }

    @Test
    void settingsCannotChangeWhileAnOpenUnitPostponesTheChecksOfAnEndedOne() throws SQLException {
        run(connection, "INSERT INTO card VALUES (1)");
        Connection other = bench.handle(branch);
        other.setAutoCommit(true);
        run(other, "INSERT INTO card VALUES (2)");
        assertThatExceptionOfType(SQLFeatureNotSupportedException.class)
                .isThrownBy(() -> connection.setSchema("elsewhere"));
    }

    // PostgreSQL does not undo a SET CONSTRAINTS from a subtransaction that was released.
    @Test
    void constraintModeEndsWithAWorkUnitThatWasRolledBack() throws SQLException {
        JdbcFixture.set(connection, 1, 5);
        connection.commit();
        Savepoint savepoint = connection.setSavepoint();
        run(connection, "SET CONSTRAINTS ALL IMMEDIATE");
        connection.releaseSavepoint(savepoint);
        connection.rollback();
        run(connection, "INSERT INTO card VALUES (9)");
        assertThat(queryString(connection, "SELECT count(*) FROM card")).isEqualTo("1");
    }

    @Test
    void closingWithoutCommitUndoesASessionSetting() throws SQLException {
        JdbcFixture.set(connection, 1, 5);
        connection.commit();
        connection.setReadOnly(true);
        run(connection, "SELECT set_config('app.all', 'on', false)");
        connection.close();
        assertThat(queryString(bench.handle(branch), ALL)).isEmpty();
    }

    // Each open subtransaction that wrote holds a lock in the server's shared memory.
    @Test
    void releasedSavepointsHoldNoLocks() throws SQLException {
        for (int i = 0; i < 50; i++) {
            Savepoint savepoint = connection.setSavepoint();
            JdbcFixture.set(connection, 1, i);
            connection.releaseSavepoint(savepoint);
        }
        assertThat(queryString(connection, TRANSACTION_LOCKS)).isEqualTo("1");
    }

    @Test
    void workUnitsInsideAnAttemptHoldNoLocks() throws SQLException {
        attempts = List.of(new AttemptStatus());
        for (int i = 0; i < 50; i++) {
            JdbcFixture.set(connection, 1, i);
            connection.commit();
        }
        assertThat(queryString(connection, TRANSACTION_LOCKS)).isEqualTo("1");
    }

    @Test
    void releaseKeepsLaterSavepointOfAnotherConnection() throws SQLException {
        Savepoint first = connection.setSavepoint();
        Connection other = bench.handle(branch);
        other.setAutoCommit(false);
        Savepoint second = other.setSavepoint();
        connection.releaseSavepoint(first);
        JdbcFixture.set(other, 1, 5);
        other.rollback(second);
        assertThat(JdbcFixture.amount(other, 1)).isEqualTo(100);
    }
}
