package dev.assent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.sdk.Assent;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

class StartupTest {
    @EnableAutoConfiguration
    static class Application {}

    @Test
    void serviceJoinsWithOneProperty() {
        try (var context = TestServers.application("smoke", Application.class)
                .properties(TestServers.newDatabase().properties())
                .run()) {
            assertThat(context.getBean(Assent.class)
                            .transact(tx -> tx.hasTransaction())
                            .value())
                    .isTrue();
        }
    }
}
