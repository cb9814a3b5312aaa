package dev.assent.slices;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.sdk.Assent;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.data.jpa.test.autoconfigure.DataJpaTest;
import org.springframework.context.ApplicationContext;

/** The annotation has another package in each Boot version, so this test is not shared. */
@DataJpaTest(properties = {"spring.flyway.enabled=false", "spring.liquibase.enabled=false"})
class DataJpaSliceTest {
    @SpringBootApplication
    static class Application {}

    @Test
    void startsWithoutAssentOrACluster(@Autowired ApplicationContext context) {
        assertThat(context.getBeanNamesForType(Assent.class)).isEmpty();
    }
}
