package dev.assent.spring.semantics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.spring.TestServers;
import jakarta.persistence.EntityManager;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import jakarta.persistence.EntityManagerFactory;

/** Runs the contract with Spring Boot's JPA transaction manager. */
class JpaSemanticsTest extends SemanticsContract {
    @EnableAutoConfiguration
    static class Application {}

    @Override
    SpringApplicationBuilder application() {
        return TestServers.application("jpa", Application.class);
    }

    @Override
    void write(String id) {
        SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class))
                .persist(new Item(id));
    }

    @Test
    void openInViewIsOffByDefault() {
        assertThat(context.getEnvironment().getProperty("spring.jpa.open-in-view")).isEqualTo("false");
    }
}
