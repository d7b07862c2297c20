package dev.eventreceipts.operations.incident;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.EventHandler;
import dev.eventreceipts.PostgresServer;
import dev.eventreceipts.Receiver;
import dev.eventreceipts.RunningReceiver;
import dev.eventreceipts.WebServer;
import dev.eventreceipts.core.traffic.Traffic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.json.JsonMapper;

/** The target answers each event with the status that the event names. An event without a status is rejected. */
class SeverityRuleIntegrationTests {

    private static final String INVALID = "\"none\"";
    private static final String FILTERED = "0";

    private RunningReceiver running;

    @Test
    void onlyFailuresInARowAreCritical(@TempDir Path contracts) throws IOException {
        checkRule(PostgresServer.newDatabase(), contracts);
    }

    @Test
    void onlyFailuresInARowAreCriticalOnH2(@TempDir Path contracts, @TempDir Path data) throws IOException {
        checkRule("jdbc:h2:file:" + data.resolve("h2") + ";WRITE_DELAY=0", contracts);
    }

    private void checkRule(String database, Path contracts) throws IOException {
        String contract =
                "{ id: %1$s, types: [%1$s], when: ['/status!=0'], reads: [{ field: status, type: integer }]%2$s }";
        Map<String, String> consumers = Map.of(
                "plain", "",
                "retried", ", deliver-to: shared",
                "neighbour", ", deliver-to: shared",
                "ordered", ", deliver-to: queue, order: { key: subject, mode: strict }");
        for (var each : consumers.entrySet()) {
            Files.writeString(
                    contracts.resolve(each.getKey() + ".yaml"), contract.formatted(each.getKey(), each.getValue()));
        }
        try (var target = new WebServer(request -> {
                    request.sendResponseHeaders(
                            JsonMapper.shared()
                                    .readTree(request.getRequestBody())
                                    .path("status")
                                    .asInt(),
                            -1);
                    request.close();
                });
                var receiver = RunningReceiver.start(
                        database,
                        "--event-receipts.contracts=" + contracts,
                        "--event-receipts.targets.shared.url=" + target.url(),
                        "--event-receipts.targets.shared.idempotent=true",
                        "--event-receipts.targets.queue.url=" + target.url(),
                        "--event-receipts.targets.queue.idempotent=true")) {
            running = receiver;
            poisonEventsAmongGoodOnesAreAWarning();
            redeliveriesOfOneEventAreAWarning();
            filteredEventsAndDuplicatesAreNoSuccess();
            failuresAndRejectionsAddUpWhileAnotherConsumerSucceeds();
            eventsBehindAFailedOneCount();
            renamedTypeIsCritical();

            Files.writeString(contracts.resolve("renamed.yaml"), "{ id: renamed, types: [plain.v2] }");
            await().atMost(Duration.ofSeconds(30))
                    .until(() ->
                            running.client().get("/consumers/renamed/usage").status() == 200);
            assertThat(running.client().get("/consumers/renamed/usage").body().path("items"))
                    .as("a later subscriber has rejected nothing")
                    .isEmpty();
        }
    }

    @Test
    void handlerThatAlwaysThrowsPagesOnceDespiteARestart(@TempDir Path contracts) throws IOException {
        Files.writeString(contracts.resolve("orders.yaml"), "{ id: orders, types: [order], deliver-to: broken }");
        Files.writeString(contracts.resolve("pages.yaml"), """
                { id: pages, types: [dev.eventreceipts.incident.*], when: [/severity=critical], deliver-to: pager }""");
        List<String> pages = new CopyOnWriteArrayList<>();
        ApplicationContextInitializer<GenericApplicationContext> handlers = application -> {
            application.registerBean("pager", EventHandler.class, () -> (receipt, event) -> pages.add(event.getType()));
            application.registerBean("broken", EventHandler.class, () -> (receipt, event) -> {
                throw new IllegalStateException("No order can be handled");
            });
        };
        String database = PostgresServer.newDatabase();
        try (var receiver = RunningReceiver.start(database, handlers, "--event-receipts.contracts=" + contracts)) {
            running = receiver;
            for (int i = 0; i < 5; i++) {
                send("order", Receiver.newId(), "200");
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> !pages.isEmpty());
        }
        try (var receiver = RunningReceiver.start(database, handlers, "--event-receipts.contracts=" + contracts)) {
            running = receiver;
            assertThat(findCritical()).containsExactly("orders");
            running.bean(JdbcTemplate.class).update("delete from event_receipts_outbox where target = 'broken'");
            await().atMost(Duration.ofMinutes(1)).until(() -> pages.contains(Notifier.CLOSED));
            assertThat(pages).containsExactly(Notifier.OPENED, Notifier.CLOSED);
        }
    }

    private void poisonEventsAmongGoodOnesAreAWarning() {
        for (int i = 0; i < 5; i++) {
            send("plain", "good-" + i, "200");
            send("plain", "poison-" + i, INVALID);
            send("retried", "retried-poison-" + i, i == 0 ? "422" : "500");
            send("retried", "retried-good-" + i, "200");
        }
        assertThat(findCritical()).isEmpty();
    }

    private void redeliveriesOfOneEventAreAWarning() {
        for (int i = 0; i < 6; i++) {
            send("plain", "poison-4", "\"attempt " + i + "\"");
        }
        assertThat(findCritical()).isEmpty();
    }

    private void filteredEventsAndDuplicatesAreNoSuccess() {
        for (int i = 0; i < 4; i++) {
            send("plain", "rejected-" + i, INVALID);
            send("plain", "filtered-" + i, FILTERED);
            send("plain", "good-0", "200");
        }
        assertThat(findCritical()).containsExactly("plain");
    }

    private void failuresAndRejectionsAddUpWhileAnotherConsumerSucceeds() {
        for (String status : List.of(INVALID, "500", "500", INVALID, "500")) {
            send("retried", Receiver.newId(), status);
            send("neighbour", Receiver.newId(), "200");
        }
        assertThat(findCritical()).containsExactlyInAnyOrder("plain", "retried");
    }

    private void eventsBehindAFailedOneCount() {
        for (String status : List.of("422", "200", "200", "200", "200")) {
            assertThat(findCritical()).doesNotContain("ordered");
            send("ordered", Receiver.newId(), status);
        }
        await().untilAsserted(() -> assertThat(findCritical()).contains("ordered"));
    }

    private void renamedTypeIsCritical() {
        for (int i = 0; i < 5; i++) {
            assertThat(findCritical()).hasSize(3);
            send("plain.v2", Receiver.newId(), "200");
        }
        assertThat(findCritical()).hasSize(4);
    }

    /** The subjects of the incidents that will be critical in a minute, if nothing else happens. */
    private List<String> findCritical() {
        running.bean(Traffic.class).flushAndFind(new Traffic.Filter(null, null, null, null, null, null, null));
        running.bean(IncidentWatcher.class).run();
        List<Incident> open = running.bean(IncidentTable.class).findOpen();
        return running.bean(SeverityRule.class).apply(open, Instant.now().plusSeconds(60)).stream()
                .filter(Incident::isCritical)
                .map(Incident::subject)
                .toList();
    }

    /** Returns after the event's first attempt. */
    private void send(String type, String id, String status) {
        Map<String, String> headers = Receiver.headers(id);
        headers.put("ce-type", type);
        running.client().post("/events", headers, "{\"status\":" + status + "}");
        String untried = "select receipt from event_receipts_outbox where outcome is null and state <> 'waiting'";
        await().atMost(Duration.ofSeconds(30))
                .pollDelay(Duration.ZERO)
                .until(() ->
                        running.bean(JdbcTemplate.class).queryForList(untried).isEmpty());
    }
}
