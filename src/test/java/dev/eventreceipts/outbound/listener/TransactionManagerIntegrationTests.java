package dev.eventreceipts.outbound.listener;

import static dev.eventreceipts.outbound.listener.StripeEvents.BASIL;
import static dev.eventreceipts.outbound.listener.StripeEvents.invoice;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.PostgresServer;
import java.security.GeneralSecurityException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.ObjectUtils;

/** An application with Kafka's transactions, whose manager cannot confirm a message. */
@Tag("slow")
class TransactionManagerIntegrationTests {

    private static final String[] KAFKA = {
        "spring.kafka.producer.transaction-id-prefix=shop-",
        "spring.kafka.bootstrap-servers=127.0.0.1:1",
        "spring.kafka.producer.properties.max.block.ms=200",
        "spring.kafka.admin.auto-create=false"
    };

    private final String database = PostgresServer.newDatabase();

    static class Books {

        @WebhookListener(id = "book", type = "invoice.paid", versions = "*")
        void book() {}
    }

    static class WithoutTransaction {

        @WebhookListener(id = "mail", type = "invoice.paid", versions = "*")
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        void mail() {}
    }

    static class AsAdvised extends Books {

        @Bean
        @Primary
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }
    }

    @Test
    void kafkasManagerAloneStopsStartup() {
        String[] withoutJpa = ObjectUtils.addObjectToArray(
                KAFKA, "spring.autoconfigure.exclude=" + HibernateJpaAutoConfiguration.class.getName());

        assertThatThrownBy(() -> new Deployment(database, Books.class, withoutJpa).close())
                .rootCause()
                .hasMessageContainingAll(
                        "[kafkaTransactionManager]",
                        "KafkaTransactionManager, is not known to manage the primary DataSource",
                        "@Primary");
    }

    @ParameterizedTest
    @ValueSource(classes = {Books.class, WithoutTransaction.class})
    void twoManagersWithoutAPrimaryOneStopStartup(Class<?> listeners) {
        assertThatThrownBy(() -> new Deployment(database, listeners, KAFKA).close())
                .rootCause()
                .hasMessageContainingAll(
                        "[transactionManager, kafkaTransactionManager]",
                        "none of them is primary",
                        "@Primary",
                        "@Transactional methods that need another manager must then name it");
    }

    @Test
    void advisedBeanLetsTheListenerRun() throws GeneralSecurityException {
        try (Deployment application = new Deployment(database, AsAdvised.class, KAFKA)) {
            application.send(invoice("in_1", BASIL, ""));

            await().untilAsserted(() -> assertThat(application
                            .operator()
                            .get("/messages?outcome=delivered")
                            .items())
                    .hasSize(1));
        }
    }
}
