package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.TransactionId;
import dev.assent.cli.console.Console;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.config.SessionSettings;
import dev.assent.coordinator.config.TransactionSettings;
import dev.assent.sdk.Assent;
import dev.assent.sdk.ReturnAfter;
import dev.assent.sdk.TransactionOptions;
import dev.assent.testkit.Await;
import dev.assent.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Uses the console in Chromium, as an operator would. */
@Tag("full")
class ConsoleBrowserTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SCRIPT = "<img src=x onerror=\"window.ran=1\"><script>window.ran=1</script>";

    private static Browser browser;

    @BeforeAll
    static void startBrowser(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        browser = new Browser(directory);
    }

    @AfterAll
    static void stopBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @Test
    void operatorFindsAStuckTransactionResolvesItAndSeesTheAuditEntry_T14(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(directory.resolve("cluster"), 1, 1, config -> config);
                RemoteLedger away = new RemoteLedger(directory, "away", cluster.addresses());
                Assent shop = Assent.builder("shop")
                        .coordinators(cluster.addresses())
                        .development(true)
                        .start();
                Console console = Console.startWithoutTls(0, List.of(cluster.address(0)))) {
            browser.open(console.url());
            browser.awaitText("Nothing needs attention");
            away.arm("commit.before-database:kill");
            TransactionId xid = shop.transact(
                            TransactionOptions.DEFAULT.withReturnAfter(ReturnAfter.DECISION),
                            tx -> TextCall.send(away.channel(shop), "write stuck"))
                    .xid();

            browser.awaitText("1 transaction needs attention");
            browser.click(xid.toString());
            browser.awaitText("Committed, and waits for away-db, which has no running instance.");
            assertThat(browser.evaluate("document.querySelector('.phase.finishing').getBoundingClientRect().width > 0"))
                    .isEqualTo("true");
            browser.click("Services");
            browser.awaitText("no instance");
            browser.type("/" + xid + Browser.ENTER);
            act("Abandon away-db…", SCRIPT);
            browser.awaitText("an operator abandoned its branch in away-db");
            browser.awaitText(SCRIPT);
            act("Settle away-db…", "booked again");
            browser.awaitText("Committed, and no branch is pending.");
            Await.that("the transaction ends", TIMEOUT, () -> cluster.openTransactions() == 0);

            browser.click("Audit");
            browser.awaitText("booked again");
            browser.awaitText(SCRIPT);
            assertThat(browser.evaluate("[window.ran, document.querySelectorAll('main img, main script').length]"))
                    .isEqualTo(",0");

            browser.open(console.url().replace("127.0.0.1", "evil.test") + "audit");
            browser.awaitText("Unknown host name");

            browser.open(console.url());
            cluster.kill(0);
            browser.awaitText("Could not reach any node");
        }
    }

    private static void act(String link, String reason) {
        browser.click(link);
        Await.that(
                "the reason has the focus",
                TIMEOUT,
                () -> browser.evaluate("document.activeElement.id").equals("reason"));
        browser.type(reason + Browser.ENTER);
        browser.awaitText("Done for 1 branch.");
        browser.click("See the current state");
    }

    @Test
    void listsStaySmallAndBulkActionsWorkWith100000OpenTransactions(@TempDir Path directory) throws Exception {
        Duration hour = Duration.ofHours(1);
        TransactionSettings roomy = new TransactionSettings(hour, hour, TIMEOUT, TIMEOUT, 250_000);
        try (LocalCluster cluster = LocalCluster.start(
                        directory,
                        1,
                        1,
                        config -> config.with(roomy)
                                .with(new SessionSettings(hour, hour))
                                .withDrainTimeout(Duration.ZERO));
                AdminChannels channels = new AdminChannels(TIMEOUT);
                Console console = Console.startWithoutTls(0, List.of(cluster.address(0)))) {
            TransactionHoarder hoarder = new TransactionHoarder(channels.channel(cluster.address(0)));
            hoarder.hoard(98_900, 1, "hoard");
            hoarder.hoard(1_100, 1, "other");
            Await.that("all transactions are open", TIMEOUT, () -> hoarder.held() == 100_000);

            browser.open(console.url());
            browser.awaitText("100,000");
            browser.click("Transactions");
            browser.awaitText("100,000 transactions");
            assertThat(browser.evaluate("document.querySelectorAll('tbody tr').length"))
                    .isEqualTo("50");
            System.out.println("The list loaded in "
                    + browser.evaluate("performance.getEntriesByType('navigation')[0].responseEnd") + " ms.");

            browser.open(console.url() + "transactions?resource=other");
            browser.click("Roll back all…");
            browser.awaitText("Roll back 1,100 transactions?");
            browser.type("a load test" + Browser.ENTER);
            browser.awaitText("Done for 1,100 transactions.");
            browser.open(console.url() + "transactions?state=ACTIVE");
            browser.awaitText("98,900 transactions");
        }
    }
}
