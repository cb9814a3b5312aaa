package dev.assent.sdk.internal.threephase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.Decision;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.threephase.Acceptor;
import dev.assent.protocol.threephase.AcceptorAddresses;
import dev.assent.protocol.threephase.AcceptorAnswer.Accepted;
import dev.assent.protocol.threephase.AcceptorAnswer.Promised;
import dev.assent.protocol.threephase.AcceptorInput;
import dev.assent.protocol.threephase.AcceptorInput.Claim;
import dev.assent.protocol.threephase.AcceptorInput.Inquire;
import dev.assent.protocol.threephase.AcceptorInput.Join;
import dev.assent.protocol.threephase.AcceptorInput.LeaderEnded;
import dev.assent.protocol.threephase.AcceptorInput.Learn;
import dev.assent.protocol.threephase.AcceptorInput.Propose;
import dev.assent.protocol.threephase.AcceptorState;
import dev.assent.protocol.threephase.LocalBranchStatus;
import dev.assent.protocol.threephase.Proposal;
import dev.assent.protocol.threephase.Ticket;
import dev.assent.sdk.internal.dialect.mysql.MySqlXaDialect;
import dev.assent.sdk.internal.jdbc.DisconnectingHost;
import dev.assent.sdk.internal.jdbc.JdbcFixture;
import dev.assent.sdk.internal.jdbc.JdbcResource;
import dev.assent.sdk.internal.jdbc.TestDatabase;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests 3PC acceptor rows, which several processes may write concurrently. */
@ParameterizedClass
@MethodSource("databases")
@Timeout(60)
class AcceptorTableTest {
    private static final BranchRef ONE = JdbcFixture.ref(1);
    private static final List<BranchId> ACCEPTORS =
            List.of(JdbcFixture.ref(1).branch(), JdbcFixture.ref(2).branch());
    private static final Join JOIN = new Join(ACCEPTORS);

    private final TestDatabase database;

    @TempDir
    Path directory;

    private JdbcFixture bench;
    private JdbcResource another;
    private List<AcceptorTable> processes;

    AcceptorTableTest(TestDatabase database) {
        this.database = database;
    }

    static Stream<TestDatabase> databases() {
        return TestDatabase.all().filter(each -> each.dialect().acceptors().isPresent());
    }

    @BeforeEach
    void open() throws SQLException {
        bench = new JdbcFixture(database, directory);
        another = JdbcFixture.resource(bench.pool, database.dialect());
        assertThat(another.check()).isEmpty();
        processes = List.of(
                AcceptorTable.of(bench.resource).orElseThrow(),
                AcceptorTable.of(another).orElseThrow());
        for (AcceptorTable process : processes) {
            process.createTable();
        }
    }

    @AfterEach
    void close() {
        another.close();
        bench.close();
    }

    @Test
    void processesShareOneRandomTicketKeyThatIsNoAcceptorRow() throws SQLException {
        byte[] key = processes.get(0).ticketKey().bytes();

        assertThat(processes.get(1).ticketKey().bytes()).isEqualTo(key).isNotEqualTo(new byte[key.length]);
        assertThat(processes.get(0).clusters()).isEmpty();
    }

    @Test
    void everyProcessSeesWritesOfOthers() throws SQLException {
        Proposal commit = new Proposal(Proposal.FIRST, Decision.COMMIT);
        assertThat(applyInput(0, LocalBranchStatus.OPEN, JOIN).action()).isEqualTo(Acceptor.BranchAction.PREPARE);
        assertThat(applyInput(1, LocalBranchStatus.PREPARED, new Propose(commit))
                        .answers())
                .containsExactly(new Accepted(commit));
        assertThat(applyInput(0, LocalBranchStatus.PREPARED, new Inquire(2)).answers())
                .containsExactly(new Promised(2, Optional.of(commit)));

        assertThat(applyInput(1, LocalBranchStatus.PREPARED, new Learn(Decision.COMMIT))
                        .action())
                .isEqualTo(Acceptor.BranchAction.COMMIT);
        assertThat(states()).containsExactly(new AcceptorState.Decided(Decision.COMMIT));

        applyInput(0, LocalBranchStatus.GONE, new LeaderEnded());
        assertThat(states()).isEmpty();
    }

    // Otherwise later work on the connection inherits the short lock timeout.
    @Test
    void changeRestoresLockTimeout() throws SQLException {
        bench.withAccounts();
        try (Connection own = bench.connect()) {
            String before = lockWait(own);
            int changed = database.dialect()
                    .changeDurably(own, "UPDATE account SET amount = 7 WHERE id = ?", row -> row.setInt(1, 1));
            assertThat(changed).isEqualTo(1);
            assertThat(lockWait(own)).isEqualTo(before);
        }
    }

    private String lockWait(Connection own) throws SQLException {
        return database.dialect() instanceof MySqlXaDialect
                ? JdbcFixture.queryString(own, "SELECT @@SESSION.innodb_lock_wait_timeout")
                : String.valueOf(database.dialect().lockTimeoutMillis(own));
    }

    /** Otherwise two processes could propose different values in the same ballot. */
    @Test
    void ballotIsClaimedOnce() throws Exception {
        applyInput(0, LocalBranchStatus.OPEN, JOIN);
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (long ballot = 2; ballot < 22; ballot += 2) {
                Claim claim = new Claim(ballot);
                List<Future<Acceptor.AcceptorStep>> claims = new ArrayList<>();
                for (int i = 0; i < 4; i++) {
                    int process = i % 2;
                    claims.add(threads.submit(() -> applyInput(process, LocalBranchStatus.PREPARED, claim)));
                }
                int granted = 0;
                for (Future<Acceptor.AcceptorStep> each : claims) {
                    granted += each.get().answers().get(0) instanceof Promised ? 1 : 0;
                }
                assertThat(granted).as("attempt %s", ballot).isEqualTo(1);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Two processes receive their first request concurrently. One would refuse and the other would join. */
    @Test
    void rowIsCreatedOnce() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            for (int i = 0; i < 20; i++) {
                BranchRef ref = JdbcFixture.ref(100 + i);
                Future<Acceptor.AcceptorStep> refuses =
                        threads.submit(() -> applyInput(processes.get(0), ref, LocalBranchStatus.GONE, new Inquire(2)));
                Future<Acceptor.AcceptorStep> joins =
                        threads.submit(() -> applyInput(processes.get(1), ref, LocalBranchStatus.OPEN, JOIN));
                boolean isRefused = refuses.get().next().equals(AcceptorState.REFUSED);
                boolean hasJoined = joins.get().action() == Acceptor.BranchAction.PREPARE;
                assertThat(isRefused).as("refused (joined: %s)", hasJoined).isNotEqualTo(hasJoined);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** A rejected caller must not leave a row. */
    @Test
    void failedTransitionWritesNothing() throws SQLException {
        assertThatExceptionOfType(SecurityException.class)
                .isThrownBy(() -> processes.get(0).change(ONE, row -> {
                    throw new SecurityException("simulated rejection");
                }));
        assertThat(states()).isEmpty();
        applyInput(0, LocalBranchStatus.OPEN, JOIN);
        assertThat(states()).hasSize(1);
    }

    // Otherwise no other process can complete the branch until the server detects the dead session, which takes hours.
    @Test
    @Timeout(30)
    void hostDisconnectingAfterItsUpdateDoesNotBlockOthers() throws Exception {
        applyInput(0, LocalBranchStatus.OPEN, JOIN);
        Proposal commit = new Proposal(Proposal.FIRST, Decision.COMMIT);
        try (DisconnectingHost host = new DisconnectingHost(bench.connect(), "assent_acceptor SET");
                JdbcResource itsResource = JdbcFixture.resource(host.pool(), database.dialect())) {
            AcceptorTable its = AcceptorTable.of(itsResource).orElseThrow();
            assertThatExceptionOfType(SQLException.class)
                    .isThrownBy(() -> applyInput(its, ONE, LocalBranchStatus.PREPARED, new Propose(commit)));
            assertThat(applyInput(1, LocalBranchStatus.PREPARED, new Inquire(2)).answers())
                    .containsExactly(new Promised(2, Optional.of(commit)));
        }
    }

    // Otherwise each retry leaves a waiting session until the database runs out of connections.
    @Test
    @Timeout(30)
    void waitForLockedRowTimesOut() throws SQLException {
        applyInput(0, LocalBranchStatus.OPEN, JOIN);
        try (Connection holder = bench.connect();
                Connection observer = bench.connect()) {
            holder.setAutoCommit(false);
            JdbcFixture.run(holder, "UPDATE assent_acceptor SET state = state");
            assertThatExceptionOfType(SQLException.class)
                    .isThrownBy(() -> applyInput(0, LocalBranchStatus.PREPARED, new Claim(2)));
            assertThat(database.isAnySessionBlocked(observer)).isFalse();
            holder.rollback();
        }
        assertThat(applyInput(0, LocalBranchStatus.PREPARED, new Claim(2)).answers())
                .containsExactly(new Promised(2, Optional.empty()));
    }

    @Test
    void rowsAreListedInPages() throws SQLException {
        List<BranchRef> all = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            BranchRef ref = JdbcFixture.ref(i);
            all.add(ref);
            applyInput(processes.get(0), ref, LocalBranchStatus.GONE, new Inquire(2));
        }
        List<BranchRef> listed = new ArrayList<>();
        Optional<BranchRef> after = Optional.empty();
        for (int i = 0; i < 3; i++) {
            for (AcceptorTable.Entry found : processes.get(1).list(after, 2)) {
                listed.add(found.branch());
                after = Optional.of(found.branch());
            }
        }
        assertThat(listed).containsExactlyElementsOf(all);
    }

    // Otherwise, while no node responds, a service mistakes a long-lost cluster for the current one.
    @Test
    void clusterOfLatestCommitIsCurrent() throws SQLException {
        ClusterId present = new ClusterId("shop", "bbbbbbbb");
        insertCommitMarker(new ClusterId("shop", "aaaaaaaa"), "2026-01-01");
        insertCommitMarker(present, "2026-03-01");
        insertCommitMarker(new ClusterId("shop", "cccccccc"), "2026-02-01");
        assertThat(processes.get(0).clusters()).isEqualTo(Map.of(present, AcceptorTable.COMMIT_MARKER_ONLY));
    }

    private void insertCommitMarker(ClusterId cluster, String day) throws SQLException {
        String at = "TIMESTAMP '" + day + " 00:00:00'";
        bench.execute("INSERT INTO assent_branch (xid, branch_id, mode, state, created_at, updated_at) VALUES ('"
                + new TransactionId(cluster, 0, 3, 1) + "', '" + ONE.branch() + "', '2PC', 'COMMITTED', " + at + ", "
                + at + ")");
    }

    @Test
    void rowsRoundTrip() {
        Ticket ticket = Ticket.of(new byte[Ticket.SIZE]);
        AcceptorAddresses peers = new AcceptorAddresses(new TreeMap<>(Map.of(
                JdbcFixture.RESOURCE,
                new AcceptorAddresses.Servers(
                        List.of("10.0.0.7:7300", "[::1]:7300"),
                        ticket,
                        List.of("spiffe://shop/service/a", "spiffe://shop/service/b")))));
        for (AcceptorState state : List.of(
                AcceptorState.REFUSED,
                new AcceptorState.Decided(Decision.ABORT),
                new AcceptorState.Undecided(ACCEPTORS, 0, Optional.empty()),
                new AcceptorState.Undecided(ACCEPTORS, 7, Optional.of(new Proposal(5, Decision.ABORT))))) {
            AcceptorRow row =
                    AcceptorRow.of(ACCEPTORS, AcceptorAddresses.UNKNOWN).withState(state);
            AcceptorRow called = row.withPeers(peers).withCaller(JdbcFixture.RESOURCE, "10.0.0.9:7300");
            for (AcceptorRow each : List.of(row, row.readOnly(), row.withPeers(peers), called)) {
                assertThat(AcceptorRowCodec.decode(AcceptorRowCodec.encode(each)))
                        .isEqualTo(each);
            }
        }
    }

    private Acceptor.AcceptorStep applyInput(int process, LocalBranchStatus local, AcceptorInput input)
            throws SQLException {
        return applyInput(processes.get(process), ONE, local, input);
    }

    private static Acceptor.AcceptorStep applyInput(
            AcceptorTable process, BranchRef ref, LocalBranchStatus local, AcceptorInput input) throws SQLException {
        return process.change(ref, row -> {
            Acceptor.AcceptorStep step = Acceptor.on(row.state(), local, input);
            AcceptorRow first = row.isAbsent() ? AcceptorRow.of(ACCEPTORS, AcceptorAddresses.UNKNOWN) : row;
            return new AcceptorTable.Change<>(first.withState(step.next()), step);
        });
    }

    private List<AcceptorState> states() throws SQLException {
        return processes.get(0).list(Optional.empty(), 10).stream()
                .map(found -> found.row().state())
                .toList();
    }
}
