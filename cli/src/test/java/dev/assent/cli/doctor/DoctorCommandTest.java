package dev.assent.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.cli.CommandRunner;
import dev.assent.cli.Terminal;
import dev.assent.sdk.spi.dialect.BranchXid;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;
import org.apache.derby.jdbc.EmbeddedXADataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class DoctorCommandTest {
    private static final Map<String, String> ENVIRONMENT =
            Map.of("ASSENT_DB_PASSWORD", "secret", "DB_PASSWORD", "secret");

    @TempDir
    Path directory;

    private String output = "";

    private int doctor(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        int code = new CommandRunner(new Terminal(stream, stream, false, false))
                .run(new DoctorCommand(ENVIRONMENT), arguments);
        output = out.toString(StandardCharsets.UTF_8);
        return code;
    }

    private String url(String options) {
        return "jdbc:h2:file:" + directory.resolve("orders") + options;
    }

    private void sql(String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url(";REUSE_SPACE=FALSE"), "sa", "secret");
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Prepares a transaction and then simulates a crash of its process. */
    private void leaveInDoubt() throws SQLException {
        leaveInDoubt("foreign");
    }

    private void leaveInDoubt(String name) throws SQLException {
        Connection connection = DriverManager.getConnection(url(";REUSE_SPACE=FALSE"), "sa", "secret");
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO account VALUES (2)");
            statement.execute("PREPARE COMMIT \"" + name + "\"");
            statement.execute("CHECKPOINT SYNC");
            statement.execute("SHUTDOWN IMMEDIATELY");
        }
    }

    @Test
    void helpShowsExamplesAndExitCodes() {
        assertThat(doctor("--help")).isZero();
        assertThat(output).contains("./assent doctor --config doctor.yaml", "Exit codes:", "orphaned", "--json");
    }

    @Test
    void requiresExactlyOneOfConfigAndJdbc() {
        assertThat(doctor()).isEqualTo(2);
        assertThat(output).contains("either --config FILE or --jdbc URL");
        assertThat(doctor("--config", "some.yaml", "--jdbc", "jdbc:h2:mem:x")).isEqualTo(2);
        assertThat(doctor("--jdbc", url(""), "--nodes", "nowhere")).isEqualTo(2);
        assertThat(output).contains("'nowhere'");
    }

    @Test
    void reportsAllConfigurationErrorsTogether() throws IOException {
        Path file = Files.writeString(directory.resolve("doctor.yaml"), """
            coordinator: 127.0.0.1:7101
            development: perhaps
            resources:
              Orders:
                url: jdbc:h2:mem:x
              stock:
                url: //127.0.0.1
                password: ${NO_SUCH_VARIABLE}
                pool-size: many
              ledger:
                url: jdbc:derby:ledger
                xa-data-source: org.apache.derby.jdbc.EmbeddedXADataSource
            """);
        assertThat(doctor("--config", file.toString())).isEqualTo(2);
        assertThat(output)
                .contains(
                        "did you mean 'coordinators'",
                        "'perhaps'",
                        "resources.Orders",
                        "resources.stock.url",
                        "NO_SUCH_VARIABLE",
                        "'many'",
                        "resources.ledger.url: not allowed");
    }

    // An inspection must neither complete an in-doubt branch nor create a database.
    @Test
    void inspectionChangesNothing() throws Exception {
        sql("CREATE TABLE account (id INTEGER PRIMARY KEY)");
        leaveInDoubt();
        byte[] before = Files.readAllBytes(directory.resolve("orders.mv.db"));

        assertThat(doctor("--jdbc", url(";DEFRAG_ALWAYS=TRUE"), "--user", "sa", "--json"))
                .isEqualTo(1);

        assertThat(Files.readAllBytes(directory.resolve("orders.mv.db"))).isEqualTo(before);
        JsonNode found = JsonMapper.shared().readTree(output);
        assertThat(found.get("prepared").get(0).get("name").asString()).isEqualTo("foreign");
        assertThat(found.get("prepared").get(0).get("standing").asString()).isEqualTo("NOT_OURS");
        assertThat(found.get("resources").get(0).get("problems").toString())
                .contains("DEFRAG_ALWAYS", "reuses the space", "lacks assent_branch");

        assertThat(doctor("--jdbc", "jdbc:h2:file:" + directory.resolve("none"), "--user", "sa"))
                .isEqualTo(3);
        assertThat(output).contains("Unreachable");
        assertThat(directory.resolve("none.mv.db")).doesNotExist();
    }

    // Otherwise the acceptor row of a manually completed branch stays indefinitely, and every startup queries it.
    @Test
    void printsTheStatementThatDeletesAnAcceptorRow() throws SQLException {
        String xid = "shop-k3j9x0ab.0.3.7";
        String branch = "orders-db.7c2p4m9q1z5t.1";
        sql(
                "CREATE TABLE account (id INTEGER PRIMARY KEY)",
                "CREATE TABLE assent_acceptor (xid VARCHAR(64), branch_id VARCHAR(64), state VARBINARY)",
                "INSERT INTO assent_acceptor VALUES ('" + xid + "', '" + branch + "', X'00')");
        leaveInDoubt("assent:" + xid + "/" + branch + "/");
        assertThat(doctor("--jdbc", url(";REUSE_SPACE=FALSE"), "--user", "sa")).isEqualTo(1);
        assertThat(output)
                .contains("DELETE FROM assent_acceptor WHERE xid = '" + xid + "' AND branch_id = '" + branch + "';");
    }

    // Otherwise, after the loss of all nodes, the doctor advises rolling back an order whose goods have shipped.
    @ParameterizedTest
    @CsvSource({"CONFIRMED, COMMIT", "TRIED, DECIDE", "CANCELLED, DECIDE"})
    void onlyAConfirmedTccBranchProvesACommit(String state, String ending) throws SQLException {
        String xid = "shop-k3j9x0ab.0.3.7";
        sql(
                "CREATE TABLE account (id INTEGER PRIMARY KEY)",
                "RUNSCRIPT FROM 'classpath:/assent/ddl/h2.sql'",
                "INSERT INTO assent_branch (xid, branch_id, mode, state, created_at, updated_at) VALUES ('" + xid
                        + "', 'stock-db.3k9x0a7b2c4d.5000000000001', 'TCC', '" + state
                        + "', CURRENT_TIMESTAMP, CURRENT_TIMESTAMP)");
        leaveInDoubt("assent:" + xid + "/orders-db.7c2p4m9q1z5t.1/");
        assertThat(doctor("--jdbc", url(";REUSE_SPACE=FALSE"), "--user", "sa", "--json"))
                .isEqualTo(1);
        JsonNode found = JsonMapper.shared().readTree(output).get("prepared").get(0);
        assertThat(found.get("ending").asString()).as(output).isEqualTo(ending);
    }

    // Otherwise an operator might roll back a transaction that the 3PC termination protocol has committed.
    @ParameterizedTest
    @CsvSource({
        "COMMIT, 3, COMMIT",
        "ABORT, 3, DECIDE",
        "UNDECIDED 0 -, 2, DECIDE",
        "UNDECIDED 0 COMMIT@0, 3, DECIDE",
        "UNDECIDED 0 COMMIT@0, 2, COMMIT"
    })
    void acceptorStatesDetermineTheAdvice(String state, int branches, String ending) throws SQLException {
        leaveThreePhaseBranchInDoubt(branches, state);
        assertThat(doctor("--jdbc", url(";REUSE_SPACE=FALSE"), "--user", "sa", "--json"))
                .isEqualTo(1);
        JsonNode found = JsonMapper.shared().readTree(output).get("prepared").get(0);
        assertThat(found.get("ending").asString()).as(output).isEqualTo(ending);
    }

    // Otherwise the doctor advises a rollback after seeing only one of three branches and no commit.
    @Test
    void neverAdvisesRollbackAfterABranchAcceptedTheCommit() throws SQLException {
        leaveThreePhaseBranchInDoubt(3, "UNDECIDED 0 COMMIT@0");
        assertThat(doctor("--jdbc", url(";REUSE_SPACE=FALSE"), "--user", "sa")).isEqualTo(1);
        assertThat(output)
                .contains("its branch in stock-db has accepted a commit")
                .doesNotContain("Otherwise roll it back");
    }

    // Otherwise an operator commits one branch although the other branches have decided to abort.
    @Test
    void abortDecisionOverridesAnEarlierAcceptedCommit() throws SQLException {
        leaveThreePhaseBranchInDoubt(3, "UNDECIDED 0 COMMIT@0", "ABORT");
        assertThat(doctor("--jdbc", url(";REUSE_SPACE=FALSE"), "--user", "sa")).isEqualTo(1);
        assertThat(output).contains("Otherwise roll it back").doesNotContain("may be committed");
    }

    // Otherwise a failed query is mistaken for the absence of a commit.
    @Test
    void unreadableCommitEvidenceIsReportedAsAProblem() throws SQLException {
        leaveThreePhaseBranchInDoubt(2, "COMMIT");
        sql("ALTER TABLE assent_acceptor RENAME COLUMN state TO other");
        assertThat(doctor("--jdbc", url(";REUSE_SPACE=FALSE"), "--user", "sa")).isEqualTo(1);
        assertThat(output).contains("Could not read the committed transactions");
    }

    /**
     * Leaves a branch of a three-phase commit in doubt, as if its process had crashed.
     *
     * @param others the acceptor states of the stock-db and tax-db branches, stored in the same database
     */
    private void leaveThreePhaseBranchInDoubt(int branches, String... others) throws SQLException {
        String xid = "shop-k3j9x0ab.0.3.7";
        List<String> acceptors = List.of("orders-db.7c2p4m9q1z5t.1", "stock-db.3k9x0a7b2c4d.1", "tax-db.5m1x0a7b2c4d.1")
                .subList(0, branches);
        sql(
                "CREATE TABLE account (id INTEGER PRIMARY KEY)",
                "RUNSCRIPT FROM 'classpath:/assent/ddl/h2.sql'",
                "RUNSCRIPT FROM 'classpath:/assent/ddl/acceptor-h2.sql'");
        for (int i = 0; i < others.length; i++) {
            byte[] row = (others[i] + "\n-\n" + String.join(" ", acceptors)).getBytes(StandardCharsets.US_ASCII);
            sql("INSERT INTO assent_acceptor VALUES ('" + xid + "', '" + acceptors.get(i + 1) + "', X'"
                    + HexFormat.of().formatHex(row) + "')");
        }
        leaveInDoubt("assent:" + xid + "/" + acceptors.get(0) + "/");
    }

    // Otherwise an operator rolls back a transaction that another running cluster with the same name has committed.
    @ParameterizedTest
    @EnumSource(names = {"OTHER_LIFE", "FOREIGN", "NOT_ASKED"})
    void warnsThatAnotherClusterMayStillBeRunning(PreparedStatus standing) {
        assertThat(standing.explanation())
                .contains("which may still be running", "--nodes", "Only if it is permanently gone");
    }

    @Test
    void healthyDatabasePasses() throws SQLException {
        sql("CREATE TABLE account (id INTEGER PRIMARY KEY)");
        assertThat(doctor("--jdbc", url(";REUSE_SPACE=FALSE"), "--user", "sa"))
                .as(output)
                .isZero();
        assertThat(output).contains("Nothing is prepared.");
    }

    // Some databases list prepared branches only through XA. Their lock holders would otherwise be invisible.
    @Test
    void listsThePreparedBranchesOfAnXaDataSource() throws Exception {
        System.setProperty(
                "derby.stream.error.file", directory.resolve("derby.log").toString());
        EmbeddedXADataSource derby = new EmbeddedXADataSource();
        derby.setDatabaseName(directory.resolve("ledger").toString());
        derby.setCreateDatabase("create");
        BranchXid ours = new BranchXid(BranchXid.FORMAT, "shop-k3x9q0ab.0.1.5", "ledger-db.7c2p4m9q1z5t.0");
        prepare(derby, ours, new BranchXid(7, "foreign", "work"));
        Path file = Files.writeString(directory.resolve("doctor.yaml"), """
            resources:
              ledger-db:
                xa-data-source: org.apache.derby.jdbc.EmbeddedXADataSource
                properties:
                  databaseName: %s
            """.formatted(derby.getDatabaseName()));

        assertThat(doctor("--config", file.toString(), "--json")).as(output).isEqualTo(1);

        JsonNode found = JsonMapper.shared().readTree(output);
        assertThat(found.get("resources").toString()).contains("lacks assent_branch");
        assertThat(found.get("prepared").findValuesAsString("standing"))
                .containsExactlyInAnyOrder("NOT_ASKED", "NOT_OURS");
        assertThat(found.get("prepared").findValuesAsString("xid")).containsExactly(ours.gtrid());
        assertThat(found.get("prepared").findValuesAsString("caution")).allMatch(text -> text.contains("XAResource"));
        derby.setShutdownDatabase("shutdown");
        assertThatThrownBy(derby::getXAConnection).hasMessageContaining("shutdown");
    }

    private static void prepare(EmbeddedXADataSource derby, BranchXid... branches) throws Exception {
        for (BranchXid branch : branches) {
            XAConnection connection = derby.getXAConnection();
            XAResource xa = connection.getXAResource();
            try (Statement statement = connection.getConnection().createStatement()) {
                String table = "account" + branch.formatId();
                statement.execute("CREATE TABLE " + table + " (id INTEGER)");
                xa.start(branch, XAResource.TMNOFLAGS);
                statement.execute("INSERT INTO " + table + " VALUES (1)");
                xa.end(branch, XAResource.TMSUCCESS);
                assertThat(xa.prepare(branch)).isEqualTo(XAResource.XA_OK);
            }
            connection.close();
        }
    }

    @Test
    void unreachableClusterIsReportedAsUnreachable() throws SQLException {
        sql("CREATE TABLE account (id INTEGER PRIMARY KEY)");
        // No server listens on port 1.
        assertThat(doctor("--jdbc", url(";REUSE_SPACE=FALSE"), "--user", "sa", "--nodes", "127.0.0.1:1"))
                .isEqualTo(3);
        assertThat(output).contains("no initialized node responded at 127.0.0.1:1");
    }

    @Test
    void sharedH2DatabasesAreNotOpenedReadOnly() throws SQLException {
        for (String shared : List.of("jdbc:h2:tcp://127.0.0.1/x", "jdbc:h2:file:/x;AUTO_SERVER=TRUE")) {
            assertThat(H2Url.forInspection(shared)).isEqualTo(shared + ";IFEXISTS=TRUE");
        }
        assertThat(H2Url.forInspection("jdbc:postgresql://127.0.0.1/x")).isEqualTo("jdbc:postgresql://127.0.0.1/x");
    }
}
