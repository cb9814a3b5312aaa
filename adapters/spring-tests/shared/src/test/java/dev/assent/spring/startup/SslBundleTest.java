package dev.assent.spring.startup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.sdk.Assent;
import dev.assent.testkit.ClusterCertificates;
import dev.assent.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

class SslBundleTest {
    @Test
    void serviceCommitsOverMutualTlsWithTheDocumentedProperties(@TempDir Path directory) throws IOException {
        ClusterCertificates certificates = new ClusterCertificates(directory.resolve("certs"));
        Path own = certificates.issueService("secure", "secure");
        try (LocalCluster cluster = LocalCluster.start(directory.resolve("cluster"), 1, certificates);
                var context = Applications.named("secure")
                        .properties(Files.readAllLines(Path.of("../shared/src/test/examples/ssl.properties"))
                                .toArray(String[]::new))
                        .properties(
                                "certs=" + own,
                                "assent.coordinators=" + cluster.addresses(),
                                "assent.begin-timeout=60s")
                        .run()) {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.execute(Applications.ITEMS);

            context.getBean(Assent.class).run(tx -> jdbc.update("INSERT INTO item VALUES ('a')"));

            assertThat(jdbc.queryForList("SELECT id FROM item")).hasSize(1);
        }
    }

    @Test
    void missingBundleIsReportedAsAProperty() {
        assertThat(Applications.failureOf(Applications.named("insecure").properties("assent.ssl.bundle=missing"))
                        .getDescription())
                .contains("assent.ssl.bundle");
    }
}
