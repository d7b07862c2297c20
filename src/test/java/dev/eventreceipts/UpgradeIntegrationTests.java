package dev.eventreceipts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Starts this version on databases that 1.0.0 has filled. Fails too if a released migration has changed. */
class UpgradeIntegrationTests {

    private static final Path RELEASE = Path.of("src/test/resources/release-1.0.0");

    @ParameterizedTest
    @ValueSource(strings = {"h2", "postgresql"})
    void keepsWhatTheFirstReleaseHasRecorded(String product) throws IOException {
        boolean isH2 = product.equals("h2");
        String url = isH2 ? OnH2.Database.newDatabase() + ";MODE=PostgreSQL" : PostgresServer.newDatabase();
        new JdbcTemplate(new DriverManagerDataSource(url, isH2 ? "receiver" : "postgres", ""))
                .execute(
                        Files.readString(RELEASE.resolve(product + ".sql"))
                                + "update event_receipts_outbox set due_at = current_timestamp, target = 'renamed';"
                                + "update event_receipts_replay set state = 'RUNNING', ended_at = null, next_page_at = created_at");
        List<String> sent = new CopyOnWriteArrayList<>();

        try (WebServer billing = new WebServer(exchange -> {
                    sent.add(exchange.getRequestHeaders().getFirst("ce-id"));
                    WebServer.answer(204).handle(exchange);
                });
                RunningReceiver running = RunningReceiver.start(
                        url,
                        "--event-receipts.contracts=" + RELEASE.resolve("contracts"),
                        "--event-receipts.targets.billing.idempotent=true",
                        "--event-receipts.targets.billing.url=" + billing.url())) {
            Receiver receiver = running.client();
            assertThat(receiver.get("/receipts").at("/items/0/repeats")).isEqualTo("1");
            assertThat(receiver.get("/incidents").text()).containsOnlyOnce("\"schema-version-not-accepted\"");
            assertThat(receiver.get("/audit").text()).contains("test event");
            assertThat(receiver.get("/replays").at("/items/0/reason")).isEqualTo("new target");
            await("the unfinished replay")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> receiver.get("/replays").at("/items/0/state").equals("finished"));
            assertThat(receiver.get("/console/events").text()).contains(">recorded<");

            assertThat(receiver.binary("recorded", Receiver.data(1, "paid")).status())
                    .isEqualTo(200);
            assertThat(receiver.binary("recorded", Receiver.data(1, "lost")).status())
                    .isEqualTo(409);
            assertThat(receiver.binary("new", Receiver.data(1, "paid")).status())
                    .isEqualTo(201);
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(sent).containsExactlyInAnyOrder("recorded", "new"));
        }
    }
}
