package dev.assent.spring.semantics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.sdk.GlobalTransaction;
import dev.assent.spring.TestServers;
import javax.sql.DataSource;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.junit.jupiter.api.Test;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;

/** Runs the contract with MyBatis, a manually declared transaction manager and a reordered transaction advisor. */
class JdbcSemanticsTest extends SemanticsContract {
    @EnableAutoConfiguration
    @EnableTransactionManagement(order = 0, proxyTargetClass = true)
    static class Application {
        @Bean
        DataSourceTransactionManager manual(DataSource source) {
            return new DataSourceTransactionManager(source);
        }
    }

    @Override
    SpringApplicationBuilder application() {
        return TestServers.application("jdbc", Application.class).properties(TestServers.WITHOUT_JPA);
    }

    @Override
    void write(String id) {
        context.getBean(ItemMapper.class).insert(id);
    }

    @Test
    void transactionManagerKeepsItsClassAndSettings() {
        assertThat(context.getBean(DataSourceTransactionManager.class).getDataSource())
                .isSameAs(context.getBean(DataSource.class));
    }

    @Test
    void nestedTransactionRollsBackAlone() {
        in.both(() -> {
            write("a");
            aborted(work -> template(Propagation.NESTED, status -> in.local(work)), () -> write("b"));
            write("c");
        });
        assertThat(rows()).containsExactly("a", "c");
    }

    @Override
    void read() {
        context.getBean(ItemMapper.class).count();
    }

    @Test
    void failedAttemptUndoesExactlyItsPartOfABatch() {
        ItemMapper batch = new SqlSessionTemplate(context.getBean(SqlSessionFactory.class), ExecutorType.BATCH)
                .getMapper(ItemMapper.class);
        in.both(() -> {
            batch.insert("a");
            aborted(work -> GlobalTransaction.required().attempt(work::run), () -> batch.insert("b"));
            batch.insert("c");
        });
        assertThat(rows()).containsExactly("a", "c");
    }
}
