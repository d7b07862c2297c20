package com.acme;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.test.WebhookTester;
import jakarta.persistence.EntityManagerFactory;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.data.annotation.Id;
import org.springframework.data.jdbc.repository.config.EnableJdbcRepositories;
import org.springframework.data.relational.core.mapping.Table;
import org.springframework.data.repository.CrudRepository;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** The library uses JPA, but does not turn it on in the application. */
@SpringBootTest("event-receipts.producers.github.secrets=made-up-for-this-test-of-a-host")
class DataJdbcTests {

    @Table
    record Push(@Id Long id, String branch) {}

    interface PushRepository extends CrudRepository<Push, Long> {}

    record Pushed(String ref) {}

    @SpringBootApplication
    @EnableJdbcRepositories(considerNestedRepositories = true)
    static class Application {

        @Autowired
        PushRepository pushes;

        @Autowired
        PlatformTransactionManager manager;

        @WebhookListener(id = "pushes", type = "com.github.push")
        void on(Pushed event) {
            pushes.save(new Push(null, event.ref()));
            var nested = new TransactionTemplate(manager);
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
            nested.executeWithoutResult(status -> {
                pushes.save(new Push(null, "undone"));
                status.setRollbackOnly();
            });
        }
    }

    @Test
    void applicationKeepsItsTransactionManagerAndGetsNoHibernate(ApplicationContext application) {
        assertThat(application.getBean(PlatformTransactionManager.class)).isInstanceOf(JdbcTransactionManager.class);
        assertThat(application.getBeanNamesForType(EntityManagerFactory.class)).isEmpty();
    }

    @Test
    void listenerCanRollBackANestedTransaction(@Autowired WebhookTester webhooks, @Autowired JdbcTemplate jdbc) {
        jdbc.execute("create table push (id identity primary key, branch varchar)");

        assertThat(webhooks.send("github", "push", "{\"ref\":\"main\"}")).isDeliveredTo("pushes");

        assertThat(jdbc.queryForList("select branch from push", String.class)).containsExactly("main");
    }
}
