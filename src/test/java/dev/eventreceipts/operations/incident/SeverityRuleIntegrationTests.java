package dev.eventreceipts.operations.incident;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.EventHandler;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.MessageRows;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.json.JsonMapper;

/** The target answers each event with the status that the event names. An event without a status is rejected. */
@Tag("slow")
class SeverityRuleIntegrationTests {

    private static final String INVALID = "\"none\"";
    private static final String FILTERED = "0";

    @Nested
    class OnPostgresTests extends Cases {
        @Override
        String newDatabase() {
            return PostgresServer.newDatabase();
        }
    }

    @Nested
    class OnH2Tests extends Cases {
        @Override
        String newDatabase() {
            return OnH2.Database.newDatabase();
        }
    }

    /** The tests share a receiver. Each has its own consumers and targets, so they can run in any order. */
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Cases {

        private final ContractDirectory contracts = new ContractDirectory();
        private final Set<String> subjectsOfEarlierTests = new HashSet<>();
        private WebServer target;
        private RunningReceiver running;

        abstract String newDatabase();

        @BeforeAll
        void start() throws IOException {
            String contract =
                    "{ id: %1$s, types: [%1$s], when: ['/status!=0'], reads: [{ field: status, type: integer }]%2$s }";
            Map<String, String> consumers = Map.of(
                    "plain",
                    "",
                    "poisoned",
                    "",
                    "redelivered",
                    "",
                    "filtered",
                    "",
                    "first",
                    "",
                    "second",
                    "",
                    "retried",
                    ", deliver-to: single",
                    "failing",
                    ", deliver-to: shared",
                    "neighbour",
                    ", deliver-to: shared",
                    "ordered",
                    ", deliver-to: queue, order: { key: subject, mode: strict }");
            contracts.write("batched", contract.formatted("batched", ""));
            consumers.forEach((id, rest) -> contracts.write(id, contract.formatted(id, rest)));
            target = new WebServer(request -> {
                int status = JsonMapper.shared()
                        .readTree(request.getRequestBody())
                        .path("status")
                        .asInt();
                request.sendResponseHeaders(status, -1);
                request.close();
            });
            List<String> settings = new ArrayList<>(List.of("--event-receipts.contracts=" + contracts.path()));
            for (String name : List.of("single", "shared", "queue")) {
                settings.add("--event-receipts.targets." + name + ".url=" + target.url());
                settings.add("--event-receipts.targets." + name + ".idempotent=true");
            }
            running = RunningReceiver.start(newDatabase(), settings.toArray(String[]::new));
            running.cancelTasksOf(IncidentWatcher.class); // The tests decide when a check runs.
            running.bean(IncidentWatcher.class).run(); // This waits for a check that has already begun.
        }

        @AfterEach
        void rememberCriticalSubjects() {
            subjectsOfEarlierTests.addAll(findCriticalIn(running));
        }

        @AfterAll
        void stop() {
            running.close();
            target.close();
        }

        @Test
        void poisonEventsAmongGoodOnesAreAWarning() {
            alternateGoodAndInvalid("poisoned");
            alternateFailingAndGood("retried");

            assertThat(findCritical()).isEmpty();
        }

        @Test
        void poisonEventsAmongTheGoodOnesOfABatchAreAWarning() {
            String batch = IntStream.rangeClosed(1, 100)
                    .mapToObj(number -> """
                            {"specversion": "1.0", "id": "%d", "source": "urn:shop", "type": "batched", "data": {"status": %s}}""".formatted(number, number % 10 == 0 ? INVALID : "200"))
                    .collect(Collectors.joining(",", "[", "]"));

            running.client().post("/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch);

            assertThat(findCritical()).isEmpty();
        }

        @Test
        void redeliveriesOfOneEventAreAWarning() {
            alternateGoodAndInvalid("redelivered");
            for (int i = 0; i < 6; i++) {
                send("redelivered", "poison-4", "\"attempt " + i + "\"");
            }
            assertThat(findCritical()).isEmpty();
        }

        @Test
        void filteredEventsAndDuplicatesAreNoSuccess() {
            alternateGoodAndInvalid("filtered");
            for (int i = 0; i < 4; i++) {
                send("filtered", "rejected-" + i, INVALID);
                send("filtered", "skipped-" + i, FILTERED);
                send("filtered", "good-0", "200");
            }
            assertThat(findCritical()).containsExactly("filtered");
        }

        @Test
        void failuresAndRejectionsAddUpWhileAnotherConsumerSucceeds() {
            alternateFailingAndGood("failing");
            assertThat(findCritical()).isEmpty();

            for (String status : List.of(INVALID, "500", "500", INVALID, "500")) {
                send("failing", ReceiverClient.newId(), status);
                send("neighbour", ReceiverClient.newId(), "200");
            }
            assertThat(findCritical()).containsExactly("failing");
        }

        @Test
        void criticalIncidentStaysCriticalWhenAnotherOpens() {
            for (String type : List.of("first", "second")) {
                for (int i = 0; i < 5; i++) {
                    send(type, "poison-" + i, INVALID);
                }
                assertThat(findCritical()).contains(type);
            }
            send("neighbour", ReceiverClient.newId(), "200");

            assertThat(findCritical()).containsExactlyInAnyOrder("first", "second");
        }

        @Test
        void eventsBehindAFailedOneCount() {
            for (String status : List.of("422", "200", "200", "200", "200")) {
                assertThat(findCritical()).doesNotContain("ordered");
                send("ordered", ReceiverClient.newId(), status);
            }
            await().untilAsserted(() -> assertThat(findCritical()).containsExactly("ordered"));
        }

        @Test
        void renamedTypeIsCritical() {
            send("plain", "before-the-renaming", "200");
            for (int i = 0; i < 5; i++) {
                assertThat(findCritical()).isEmpty();
                send("plain.v2", ReceiverClient.newId(), "200");
            }
            assertThat(findCritical()).hasSize(1);
        }

        @ParameterizedTest
        @CsvSource({
            "broken, 0, 3, warning, Valid requests arrive again",
            "repaired, 3, 0, critical, Configure the current"
        })
        void severityAgreesWithTheTextIfASecretChangesDuringACheck(
                String producer, int failuresBefore, int failuresAfter, String severity, String text) {
            storeSecretMismatch(producer, failuresBefore);
            List<IncidentDetector> detectors = new ArrayList<>(running.beans(IncidentDetector.class));
            detectors.add(() -> {
                running.bean(JdbcTemplate.class)
                        .update(
                                "update event_receipts_producer set failure_count = ? where name = ?",
                                failuresAfter,
                                producer);
                return List.of();
            });

            checkWith(detectors);

            assertThat(findIncidentOf(producer).detail()).contains(text);
            assertThat(findIncidentOf(producer).severity()).isEqualTo(severity);

            running.bean(IncidentWatcher.class).run();
            assertThat(findIncidentOf(producer).severity()).isNotEqualTo(severity);
        }

        @Test
        void wrongSecretStaysCriticalWhileItsDetectorFails() {
            storeSecretMismatch("unchecked", 3);
            running.bean(IncidentWatcher.class).run();
            IncidentDetector failing = () -> {
                throw new IllegalStateException("The query has timed out.");
            };

            assertThatIllegalStateException().isThrownBy(() -> checkWith(List.of(failing)));

            assertThat(findIncidentOf("unchecked").severity()).isEqualTo("critical");
        }

        /** Stores a producer whose secret has been wrong. With three failures since its last event, it still is. */
        private void storeSecretMismatch(String producer, int failures) {
            String insert = """
                    insert into event_receipts_producer (name, created_at, mismatch_confirmed, failure_count, failure_until)
                    values (?, current_timestamp, true, ?, current_timestamp)""";
            running.bean(JdbcTemplate.class).update(insert, producer, failures);
        }

        private void checkWith(List<IncidentDetector> detectors) {
            IncidentWatchers.withDetectors(running, detectors).run();
        }

        private Incident findIncidentOf(String subject) {
            return running.bean(IncidentTable.class).findOpen().stream()
                    .filter(incident -> incident.subject().equals(subject))
                    .findFirst()
                    .orElseThrow();
        }

        /** Ends with one rejection after the last success. */
        private void alternateGoodAndInvalid(String type) {
            for (int i = 0; i < 5; i++) {
                send(type, "good-" + i, "200");
                send(type, "poison-" + i, INVALID);
            }
        }

        /** Ends with a success. */
        private void alternateFailingAndGood(String type) {
            for (int i = 0; i < 5; i++) {
                send(type, "poison-" + i, i == 0 ? "422" : "500");
                send(type, "good-" + i, "200");
            }
        }

        private void send(String type, String id, String status) {
            sendTo(running, type, type + "-" + id, status);
        }

        private List<String> findCritical() {
            return findCriticalIn(running).stream()
                    .filter(subject -> !subjectsOfEarlierTests.contains(subject))
                    .toList();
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
        try (var running = RunningReceiver.start(database, handlers, "--event-receipts.contracts=" + contracts)) {
            for (int i = 0; i < 5; i++) {
                sendTo(running, "order", ReceiverClient.newId(), "200");
            }
            await().until(() -> !pages.isEmpty());
        }
        try (var running = RunningReceiver.start(database, handlers, "--event-receipts.contracts=" + contracts)) {
            assertThat(findCriticalIn(running)).containsExactly("orders");
            MessageRows.delete(running.bean(JdbcTemplate.class), "consumer = 'orders'");
            await().until(() -> pages.contains(Notifier.CLOSED));
            assertThat(pages).containsExactly(Notifier.OPENED, Notifier.CLOSED);
        }
    }

    /** The subjects of the incidents that will be critical in a minute, if nothing else happens. */
    private static List<String> findCriticalIn(RunningReceiver running) {
        running.bean(Traffic.class).flushAndFind(new Traffic.Filter(null, null, null, null, null, null, null));
        running.bean(IncidentWatcher.class).run();
        List<Incident> open = running.bean(IncidentTable.class).findOpen();
        return running
                .bean(SeverityRule.class)
                .apply(open, Map.of(), Instant.now().plusSeconds(60))
                .stream()
                .filter(Incident::isCritical)
                .map(Incident::subject)
                .toList();
    }

    /** Returns after the event's first attempt. */
    private static void sendTo(RunningReceiver running, String type, String id, String status) {
        Map<String, String> headers = EventBuilder.order().id(id).type(type).headers();
        running.client().post("/events", headers, "{\"status\":" + status + "}");
        String untried = "select receipt from event_receipts_outbox where outcome is null and state <> 'waiting'";
        await().pollDelay(Duration.ZERO)
                .until(() ->
                        running.bean(JdbcTemplate.class).queryForList(untried).isEmpty());
    }
}
