package dev.assent.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.benchmarks.client.LoadPlan;
import dev.assent.benchmarks.client.LoadPlan.Callers;
import dev.assent.cli.Progress;
import dev.assent.cli.Terminal;
import dev.assent.sdk.ReturnAfter;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Smoke-tests that complete runs produce consistent measurements. The runs are too short for meaningful results. */
class LoadRunTest {
    @ParameterizedTest
    @EnumSource(Callers.class)
    void measuresTransactionsCpuAndLog(Callers callers, @TempDir Path directory) {
        LoadPlan plan = new LoadPlan(callers, 4, 2, callers == LoadPlan.Callers.ASYNC, ReturnAfter.ALL_BRANCHES, 0, 2);

        LoadResult result = new LoadRun(
                        plan,
                        1,
                        callers == LoadPlan.Callers.ASYNC,
                        directory,
                        Optional.empty(),
                        new Progress(Terminal.ofProcess(), true))
                .run();

        assertThat(result.measured().failed())
                .as(result.measured().firstFailure())
                .isZero();
        assertThat(result.passed()).isTrue();
        assertThat(result.measured().nodeCpuSeconds()).hasSize(3).allMatch(cpu -> cpu > 0);
        assertThat(result.clientCpuPer1000()).isPositive();
        // Each transaction writes a decision and an end record. Their batching depends on timing.
        assertThat(result.log().recordsPerEntry()).isBetween(1.0, 8.0);
        // Every entry is synced at least once, and Raft may add a few syncs of its own.
        double entriesPerSecond = result.log().entries() / result.measured().seconds();
        assertThat(result.log().forcedWritesPerSecond()).isBetween(0.5 * entriesPerSecond, 2 * entriesPerSecond);
        assertThat(result.measured().p50Micros())
                .isPositive()
                .isLessThanOrEqualTo(result.measured().p999Micros());
    }
}
