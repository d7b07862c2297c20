package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;

/** What listeners cost while they have no events. Each transaction, or statement outside one, borrows a connection. */
@Tag("slow")
class IdleIntegrationTests {

    private static final List<String> BORROWING_THREADS = new CopyOnWriteArrayList<>();

    static class CountingPool extends HikariDataSource {

        @Override
        public Connection getConnection() throws SQLException {
            BORROWING_THREADS.add(Thread.currentThread().getName());
            return super.getConnection();
        }
    }

    @Test
    void listenersWithoutEventsCauseNoStatements() throws Exception {
        try (Deployment deployment = new Deployment(PostgresServer.newDatabase(), TwentyListeners.class)) {
            // Each worker looks for retries once, when it starts.
            await().atMost(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> !BORROWING_THREADS.removeIf(thread -> thread.startsWith("outbox-")));
            BORROWING_THREADS.clear();
            long start = System.nanoTime();

            deployment.send("""
                    {"id":"evt_1","type":"t1","api_version":"2025-03-31.basil","data":{"object":{"id":"in_1"}}}""");
            await().pollDelay(Duration.ofSeconds(5))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> BORROWING_THREADS.contains("outbox-l1"));

            List<String> threads = List.copyOf(BORROWING_THREADS);
            long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
            assertThat(threads)
                    .filteredOn(thread -> thread.matches("outbox-l\\d+"))
                    .containsOnly("outbox-l1");
            assertThat(threads)
                    .filteredOn(thread -> thread.matches("event-receipts-(\\w+-)?\\d+"))
                    .hasSizeBetween(1, 20 + 4 * (int) seconds);
        }
    }

    record Paid(String id) {}

    static class TwentyListeners {

        @Bean
        static HikariDataSource dataSource(@Value("${spring.datasource.url}") String url) {
            HikariDataSource pool = new CountingPool();
            pool.setJdbcUrl(url);
            return pool;
        }

        @WebhookListener(id = "l1", type = "t1", versions = "*")
        void on1(Paid paid) {}

        @WebhookListener(id = "l2", type = "t2", versions = "*")
        void on2(Paid paid) {}

        @WebhookListener(id = "l3", type = "t3", versions = "*")
        void on3(Paid paid) {}

        @WebhookListener(id = "l4", type = "t4", versions = "*")
        void on4(Paid paid) {}

        @WebhookListener(id = "l5", type = "t5", versions = "*")
        void on5(Paid paid) {}

        @WebhookListener(id = "l6", type = "t6", versions = "*")
        void on6(Paid paid) {}

        @WebhookListener(id = "l7", type = "t7", versions = "*")
        void on7(Paid paid) {}

        @WebhookListener(id = "l8", type = "t8", versions = "*")
        void on8(Paid paid) {}

        @WebhookListener(id = "l9", type = "t9", versions = "*")
        void on9(Paid paid) {}

        @WebhookListener(id = "l10", type = "t10", versions = "*")
        void on10(Paid paid) {}

        @WebhookListener(id = "l11", type = "t11", versions = "*")
        void on11(Paid paid) {}

        @WebhookListener(id = "l12", type = "t12", versions = "*")
        void on12(Paid paid) {}

        @WebhookListener(id = "l13", type = "t13", versions = "*")
        void on13(Paid paid) {}

        @WebhookListener(id = "l14", type = "t14", versions = "*")
        void on14(Paid paid) {}

        @WebhookListener(id = "l15", type = "t15", versions = "*")
        void on15(Paid paid) {}

        @WebhookListener(id = "l16", type = "t16", versions = "*")
        void on16(Paid paid) {}

        @WebhookListener(id = "l17", type = "t17", versions = "*")
        void on17(Paid paid) {}

        @WebhookListener(id = "l18", type = "t18", versions = "*")
        void on18(Paid paid) {}

        @WebhookListener(id = "l19", type = "t19", versions = "*")
        void on19(Paid paid) {}

        @WebhookListener(id = "l20", type = "t20", versions = "*")
        void on20(Paid paid) {}
    }
}
