package dev.assent.simulation.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Verifies that every state of the cores is tested with every input, unless a stated reason excludes the pair. Scripts
 * give each pair to a production core, independently of the simulator's seeds. The test fails for a pair without a
 * script or reason, and for a visited pair that has a reason. The reference page lists each result.
 */
class StateInputCoverageTest {
    private static final int SEEDS = 40;
    private static final Path PAGE = Path.of("../..", "docs", "reference", "core-states.md");

    private static List<ScriptResult> driven = List.of();
    private static PairCoverage scripted = PairCoverage.NONE;

    @BeforeAll
    static void drive() {
        CoverageRecorder coverage = new CoverageRecorder(true);
        List<ScriptResult> all = new ArrayList<>();
        all.addAll(new ShardScripts(coverage).all());
        TransactionScripts transactions = new TransactionScripts(coverage);
        all.addAll(transactions.all());
        transactions.tryTheImpossible();
        all.addAll(new BranchScripts(coverage).all());
        all.addAll(new InitiatorScripts(coverage).all());
        driven = List.copyOf(all);
        scripted = coverage.visited();
    }

    // ---- completeness ----

    @Test
    void everyPairIsVisitedOrImpossible() {
        for (CoreStateMachine machine : CoreStateMachine.values()) {
            assertThat(scripted.never(machine))
                    .as("%s: neither visited nor impossible", machine)
                    .isEmpty();
        }
    }

    @Test
    void noScriptReachesAnImpossiblePair() {
        for (CoreStateMachine machine : CoreStateMachine.values()) {
            holdsOf(machine, scripted);
        }
    }

    // The scripts could share a wrong assumption with the stated reason.
    @Test
    void noSeedReachesAPairThatIsListedAsImpossible() {
        PairCoverage visited = PairCoverage.NONE;
        for (long seed = 1; seed <= SEEDS; seed++) {
            RunResult run = Simulation.run(SimulationPlan.of(seed, 50), Simulation.Recording.COVERAGE);
            visited = visited.and(run.visited());
        }
        int reached = 0;
        for (CoreStateMachine machine : CoreStateMachine.values()) {
            holdsOf(machine, visited);
            reached += visited.of(machine).size();
        }
        assertThat(reached).as("pairs that the simulator reaches").isGreaterThan(250);
    }

    private static void holdsOf(CoreStateMachine machine, PairCoverage visited) {
        assertThat(visited.contradicted(machine))
                .as("%s: visited but listed as impossible", machine)
                .isEmpty();
        assertThat(machine.pairs())
                .as("%s: states and inputs that exist", machine)
                .containsAll(visited.of(machine).keySet());
    }

    // ---- properties from the specification ----

    @Test
    void shardThatIsNotReadyRefusesEveryRequest() {
        nothingElse(
                it -> it.machine() == CoreStateMachine.SHARD
                        && !it.pair().state().equals("READY"),
                shown -> shown.endsWith(" NOT_LEADER")
                        || Set.of("Append LeaderStarted", "AnnounceReady", "StepDown", "Drained")
                                .contains(shown));
    }

    // Otherwise a transaction could be reported as aborted while its decision is already in the log.
    @Test
    void onlyTheAppliedRecordLeavesDeciding() {
        for (ScriptResult it : in(CoreStateMachine.TRANSACTION, "DECIDING")) {
            String next = switch (it.pair().input()) {
                case "CommitDecided" -> "COMMITTING";
                case "Ended" -> "COMMITTED";
                default -> "DECIDING";
            };
            assertThat(it.after()).as(it.toString()).isEqualTo(next);
        }
        Set<String> outcomes = Set.of("reply Aborted", "reply Committed", "send AbortBranch");
        nothingElse(
                it -> it.pair().state().equals("DECIDING") && !it.pair().input().equals("Ended"),
                effect -> !outcomes.contains(effect));
    }

    @Test
    void committedTransactionNeverAborts() {
        Set<String> states = Set.of("COMMITTING", "ENDING", "COMMITTED");
        nothingOf(
                states,
                Set.of("reply Aborted", "send AbortBranch", "send BranchAnswer ABORT", "send EnlistRefused ABORTED"));
        staysIn(states);
    }

    @Test
    void abortedTransactionNeverCommits() {
        Set<String> states = Set.of("ABORTING", "ABORTED");
        nothingOf(
                states,
                Set.of("reply Committed", "send CommitBranch", "send BranchAnswer COMMIT", "Append CommitDecided"));
        staysIn(states);
    }

    // Otherwise an expired outcome is reported as aborted, and an in-doubt branch rolls back while the others
    // committed.
    @Test
    void forgottenOutcomeIsNotGuessed() {
        nothingOf(
                Set.of("EXPIRED", "ELSEWHERE"),
                Set.of("reply Aborted", "reply Committed", "send BranchAnswer ABORT", "send BranchAnswer COMMIT"));
        staysIn(Set.of("EXPIRED"));
    }

    @Test
    void branchCommitsOnlyWhatIsPrepared() {
        Set<String> unvoted = Set.of("Active", "AwaitingCalls", "WritingCommitMarker", "Preparing", "RollingBack");
        for (ScriptResult it : driven) {
            if (it.machine() == CoreStateMachine.BRANCH
                    && unvoted.contains(it.pair().state())) {
                assertThat(it.hasEffect("CommitPrepared")).as(it.toString()).isFalse();
            }
        }
    }

    @Test
    void inDoubtBranchCompletesOnlyOnTheCoordinatorsDecision() {
        for (ScriptResult it : in(CoreStateMachine.BRANCH, "InDoubt")) {
            String expected = switch (it.input()) {
                case "CommitBranch", "BranchAnswer COMMIT" -> "Committing";
                case "AbortBranch", "BranchAnswer ABORT" -> "RollingBackPrepared";
                default -> "InDoubt";
            };
            assertThat(it.after()).as(it.toString()).isEqualTo(expected);
        }
    }

    @Test
    void completingBranchNeverReversesItsOutcome() {
        for (ScriptResult it : in(CoreStateMachine.BRANCH, "Committing")) {
            assertThat(it.hasEffect("RollBackPrepared")).as(it.toString()).isFalse();
        }
        for (ScriptResult it : in(CoreStateMachine.BRANCH, "RollingBackPrepared")) {
            assertThat(it.hasEffect("CommitPrepared")).as(it.toString()).isFalse();
        }
    }

    @Test
    void initiatorsFirstOutcomeIsFinal() {
        for (ScriptResult it : in(CoreStateMachine.BEGUN, "SETTLED")) {
            assertThat(it.after()).as(it.toString()).isEqualTo("SETTLED");
        }
        nothingElse(
                it -> it.machine() == CoreStateMachine.BEGUN
                        && it.pair().state().equals("SETTLED"),
                shown -> shown.equals("Settled Committed"));
    }

    private static List<ScriptResult> in(CoreStateMachine machine, String state) {
        return driven.stream()
                .filter(it -> it.machine() == machine && it.pair().state().equals(state))
                .toList();
    }

    private static void nothingOf(Set<String> states, Set<String> shown) {
        nothingElse(
                it -> it.machine() == CoreStateMachine.TRANSACTION
                        && states.contains(it.pair().state()),
                effect -> !shown.contains(effect));
    }

    private static void nothingElse(Predicate<ScriptResult> of, Predicate<String> allowed) {
        Stream<ScriptResult> those = driven.stream().filter(of);
        assertThat(those)
                .isNotEmpty()
                .allSatisfy(it -> assertThat(it.effects())
                        .extracting(ScriptResult::describe)
                        .as(it.toString())
                        .allMatch(allowed));
    }

    private static void staysIn(Set<String> states) {
        for (String state : states) {
            for (ScriptResult it : in(CoreStateMachine.TRANSACTION, state)) {
                assertThat(states).as(it.toString()).contains(it.after());
            }
        }
    }

    // ---- the reference page ----

    /** Run with {@code -Dreference.write=true} to rewrite the page. */
    @Test
    void referencePageIsUpToDate() throws IOException {
        String page = new CoreStatesPage(driven).text();
        if (Boolean.getBoolean("reference.write")) {
            Files.writeString(PAGE, page);
        }
        assertThat(PAGE).hasContent(page);
    }
}
