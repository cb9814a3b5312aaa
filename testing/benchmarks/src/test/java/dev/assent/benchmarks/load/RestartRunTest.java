package dev.assent.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.benchmarks.client.LoadPlan;
import dev.assent.cli.Progress;
import dev.assent.cli.Terminal;
import dev.assent.sdk.ReturnAfter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class RestartRunTest {
    @Test
    void rollingRestartWithSigtermAbortsNothing(@TempDir Path directory) {
        LoadPlan plan = new LoadPlan(LoadPlan.Callers.BLOCKING, 16, 2, false, ReturnAfter.ALL_BRANCHES, 1, 1);

        RestartRun.Result result = new RestartRun(plan, 1, directory, new Progress(Terminal.ofProcess(), true)).run(1);

        assertThat(result.failures().count()).as(result.failures().first()).isZero();
        assertThat(result.pauseMillis()).hasSize(1);
        assertThat(result.committed()).isPositive();
    }
}
