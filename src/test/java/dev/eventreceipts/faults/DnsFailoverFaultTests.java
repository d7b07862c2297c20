package dev.eventreceipts.faults;

import static dev.eventreceipts.outbound.listener.StripeEvents.BASIL;
import static dev.eventreceipts.outbound.listener.StripeEvents.invoice;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.faults.Proxy.Network;
import dev.eventreceipts.outbound.listener.Deployment;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * A managed PostgreSQL fails over behind one address, while a producer sends events. The application has HikariCP's
 * default settings, and so no socket timeout.
 */
class DnsFailoverFaultTests {

    private static final Duration MAX_RECOVERY = Duration.ofMinutes(1);
    private static final List<String> LISTENERS = List.of("unordered", "ordered");

    private final AtomicInteger acknowledged = new AtomicInteger();
    private volatile boolean isSending = true;
    private Database primary;
    private Database standby;
    private Proxy address;
    private Deployment application;
    private CompletableFuture<Void> producer;

    static class Listeners {

        private final JdbcTemplate jdbc;

        Listeners(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @WebhookListener(id = "unordered", type = "invoice.paid", versions = "*")
        void unordered(Receipt receipt) {
            jdbc.update("insert into effect values (?, ?)", receipt.consumer(), receipt.eventId());
        }

        @WebhookListener(id = "ordered", type = "invoice.paid", versions = "*", key = "subject")
        void ordered(Receipt receipt) {
            unordered(receipt);
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        primary = new Database(directory.resolve("primary"));
        standby = primary.startStandby(directory.resolve("standby"));
        primary.jdbc().sql("create table effect (listener text, event text)").update();
        address = new Proxy(primary.port());
        String url =
                Database.environment(address.port()).get("SPRING_DATASOURCE_URL") + "&user=postgres&password=postgres";
        application = new Deployment(url, Listeners.class);
        producer = CompletableFuture.runAsync(() -> await().forever()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .until(() -> trySendNext() && !isSending));
        await().until(() -> acknowledged.get() > 100);
    }

    /** A producer repeats an event until it is acknowledged. */
    private boolean trySendNext() throws GeneralSecurityException {
        boolean isAcknowledged =
                application.send(invoice("in_" + acknowledged, BASIL, "")).status() == 200;
        acknowledged.addAndGet(isAcknowledged ? 1 : 0);
        return isAcknowledged;
    }

    @AfterEach
    void stop() throws IOException {
        isSending = false;
        application.close();
        address.close();
        producer.cancel(true);
        standby.close();
        primary.close();
    }

    @Test
    void connectionsThatHangOnTheOldPrimaryAreGivenUp() throws Exception {
        // The lock holds both workers, the poll and the incident check in a statement, so that all of them hang.
        try (Connection blocker = DriverManager.getConnection(primary.url(), "postgres", "postgres");
                Statement statement = blocker.createStatement()) {
            statement.execute("begin; lock table event_receipts_pause");
            CompletableFuture<?> check =
                    CompletableFuture.runAsync(() -> application.operator().get("/incidents"));
            String waiting = "select count(*) from pg_stat_activity where wait_event = 'relation'";
            await().until(() -> primary.jdbc().sql(waiting).query(Integer.class).single() >= 4);
            primary.signal("STOP");
            standby.promote();
            address.redirect(standby.port());

            assertThatEverythingRecovers(standby);
            assertThat(check).isDone();
        } finally {
            primary.signal("KILL");
        }
    }

    @Test
    void connectionsToAStandbyAreReplaced() {
        address.redirect(standby.port());
        address.set(Network.CUT);
        address.set(Network.UP);
        String readOnly = "select count(*) from pg_stat_activity where backend_type = 'client backend'";
        await().until(() -> standby.jdbc().sql(readOnly).query(Integer.class).single() > 10);

        address.redirect(primary.port());

        assertThatEverythingRecovers(primary);
    }

    private void assertThatEverythingRecovers(Database survivor) {
        long start = System.nanoTime();
        int enough = acknowledged.get() + 100;
        await().atMost(MAX_RECOVERY).untilAsserted(() -> {
            isSending = acknowledged.get() < enough;
            assertThat(producer).isCompleted();
            List<String> events = IntStream.range(0, acknowledged.get())
                    .mapToObj(number -> "evt_in_" + number)
                    .toList();
            for (String listener : LISTENERS) {
                assertThat(survivor.jdbc()
                                .sql("select event from effect where listener = ?")
                                .param(listener)
                                .query(String.class)
                                .list())
                        .containsExactlyInAnyOrderElementsOf(events);
            }
            assertThat(application.operator().get("/incidents").status()).isEqualTo(200);
        });
        System.out.println("Everything works again after " + Duration.ofNanos(System.nanoTime() - start));
    }
}
