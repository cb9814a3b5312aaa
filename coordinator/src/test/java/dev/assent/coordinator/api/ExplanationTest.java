package dev.assent.coordinator.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.coordinator.TransactionView;
import dev.assent.protocol.coordinator.TransactionView.BranchView;
import dev.assent.protocol.coordinator.TransactionView.Event;
import dev.assent.protocol.coordinator.TransactionView.History;
import dev.assent.protocol.coordinator.TransactionView.Step;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExplanationTest {
    private static final BranchId TCC = BranchId.parse("stock-db.3k9x0a7b2c4d.5000000000001");
    private static final BranchId JDBC = BranchId.parse("stock-db.3k9x0a7b2c4d.1");

    // The service acknowledges an abandonment immediately. The commit then looks complete, although no Confirm ran.
    @Test
    void completedCommitStillNamesItsAbandonedTccBranch() {
        assertThat(afterCommit(TCC, Step.ABANDONED).advice()).contains("stock-db");
        assertThat(afterCommit(TCC, Step.FAILED).advice()).isEmpty();
        assertThat(afterCommit(JDBC, Step.ABANDONED).advice()).isEmpty();
    }

    private static Explanation afterCommit(BranchId branch, Step step) {
        return Explanation.of(new TransactionView(
                TransactionId.parse("shop-k3j9x0ab.0.3.7"),
                "COMMITTED",
                List.of(new BranchView(branch, "ACKNOWLEDGED", "")),
                1,
                0,
                Optional.empty(),
                List.of(),
                Optional.of(new History("", 2, 2, false, List.of(new Event(1, step, Optional.of(branch)))))));
    }
}
