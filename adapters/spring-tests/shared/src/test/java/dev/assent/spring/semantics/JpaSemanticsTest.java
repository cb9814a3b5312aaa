package dev.assent.spring.semantics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.spring.TestServers;
import jakarta.persistence.EntityManagerFactory;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;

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
        assertThat(context.getEnvironment().getProperty("spring.jpa.open-in-view"))
                .isEqualTo("false");
    }

    @Override
    void read() {
        SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class))
                .createQuery("SELECT i FROM Item i", Item.class)
                .getResultList();
    }

    @Test
    void failedAttemptThatChangedAnOuterSessionAborts() {
        assertThatThrownBy(() -> in.both(
                        () -> aborted(work -> GlobalTransaction.required().attempt(work::run), () -> write("b"))))
                .isInstanceOf(TransactionAbortedException.class);
        assertThat(rows()).isEmpty();
    }

    @Test
    void idsThatHibernateHasReservedStayReservedAfterAnAbort() {
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
        jdbc.execute("CREATE TABLE ticket (id BIGINT PRIMARY KEY)");
        jdbc.execute("CREATE TABLE counter (name VARCHAR(64) PRIMARY KEY, reached BIGINT)");
        aborted(
                in::both,
                () -> SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class))
                        .persist(new Ticket()));
        assertThat(jdbc.queryForList("SELECT name FROM counter WHERE reached > 0"))
                .hasSize(1);
        assertThat(jdbc.queryForList("SELECT id FROM ticket")).isEmpty();
    }
}
