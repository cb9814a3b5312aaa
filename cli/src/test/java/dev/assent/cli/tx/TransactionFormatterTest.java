package dev.assent.cli.tx;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.cli.Terminal;
import dev.assent.proto.v1.AbortCause;
import dev.assent.proto.v1.TransactionEvent;
import dev.assent.proto.v1.TransactionView;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionFormatterTest {
    private static final String XID = "shop-x7k2m9q1.0.3.1042";

    private static TransactionView.Builder view(String state) {
        return TransactionView.newBuilder().setXid(XID).setState(state);
    }

    private static TransactionEvent event(long micros, String step, String resource) {
        return TransactionEvent.newBuilder()
                .setOffsetMicros(micros)
                .setStep(step)
                .setBranch(resource.isEmpty() ? "" : resource + ".i1pp1g1n36fl.0")
                .build();
    }

    private static List<String> lines(TransactionView.Builder view, long micros, TransactionEvent... events) {
        view.getTimesBuilder()
                .setOwner("orders")
                .setAgeMicros(micros)
                .setDurationMicros(micros)
                .addAllEvents(List.of(events));
        return TransactionFormatter.details(view.build(), new Terminal(System.out, System.err, false, false))
                .lines()
                .toList();
    }

    @Test
    void longWaitIsCompressedSoThatTheVotesStayVisible() {
        assertThat(lines(
                        view("COMMITTING").setExplanation("Waits."),
                        240_000_000,
                        event(0, "ENLISTED", "orders-db"),
                        event(10_000, "ENLISTED", "payments-db"),
                        event(20_000, "COMMIT_REQUESTED", ""),
                        event(25_000, "VOTED_YES", "orders-db"),
                        event(30_000, "VOTED_YES", "payments-db"),
                        event(30_000, "ALL_VOTED", ""),
                        event(40_000, "COMMITTED", ""),
                        event(45_000, "ACKNOWLEDGED", "orders-db")))
                .containsSequence(
                        "coordinator  ##############vvvvvvvLLLLLLL|>>>>>>>>>>>>~>>>>>>>>   finishing for 3 min",
                        "orders-db    #################===========|>>                      acknowledged at 45 ms",
                        "payments-db         ##############=======|>>>>>>>>>>>>~>>>>>>>>   finishing for 3 min");
    }

    @Test
    void firstCauseIsMarkedAndTextFromAServiceCannotControlTheTerminal() {
        TransactionView.Builder aborted = view("ABORTED")
                .setExplanation("Aborted: \u001b[2J")
                .setCause(AbortCause.newBuilder()
                        .setKind(AbortCause.Kind.VOTED_NO)
                        .setBranch("stock-db.i1pp1g1n36fl.0"));

        assertThat(lines(
                        aborted,
                        8_000,
                        event(0, "ENLISTED", "stock-db"),
                        event(8_000, "VOTED_NO", "stock-db"),
                        event(8_000, "ABORTED", ""),
                        event(8_000, "ENDED", "")))
                .contains("Aborted: ?[2J", "stock-db     " + "#".repeat(50) + "x  voted NO at 8.0 ms");
    }

    @Test
    void summaryShowsRemainingTimeOrDecisionTime() {
        TransactionView active = view("ACTIVE").setRemainingMillis(1_500).build();
        TransactionView committing = view("COMMITTING").setDecidedAtMillis(1).build();

        assertThat(TransactionFormatter.summary(active)).isEqualTo(XID + "  ACTIVE  1.5 s left");
        assertThat(TransactionFormatter.summary(committing))
                .isEqualTo(XID + "  COMMITTING  decided 1970-01-01T00:00:00.001Z");
    }
}
