package dev.eventreceipts.operations.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.operations.replay.DismissalService;
import dev.eventreceipts.operations.retention.ManualRetention;
import dev.eventreceipts.operations.retention.RetentionLimits;
import dev.eventreceipts.support.database.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A provider sends many types that no consumer subscribes to, and a few that a consumer rejects. */
@Tag("slow")
class UnhandledTypesIntegrationTests {

    @Nested
    @Tag("h2")
    class H2 extends Cases {
        @Override
        String newDatabase() {
            return OnH2.Database.newDatabase();
        }
    }

    @Nested
    class Postgres extends Cases {
        @Override
        String newDatabase() {
            return PostgresServer.newDatabase();
        }
    }

    /** The tests share a receiver. It remembers which types have had a subscriber, so they use different types. */
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    @ExtendWith(OutputCaptureExtension.class)
    abstract static class Cases {

        private static final String TOKEN = "a-token-that-gitlab-sends-4711";

        private RunningReceiver running;
        private ReceiverClient ada;
        private Path contracts;

        abstract String newDatabase();

        @BeforeAll
        void start(@TempDir Path directory) throws IOException {
            contracts = directory;
            Files.writeString(contracts.resolve("builds.yaml"), """
                    id: builds
                    from: [ci]
                    types: [build.*]
                    reads: [{ field: branch, type: string }]""");
            // Unlike a missing field, a violated schema opens an incident for each type.
            Files.writeString(contracts.resolve("branch.json"), "{\"required\": [\"branch\"]}");
            Files.writeString(
                    contracts.resolve("checks.yaml"),
                    "{ id: checks, from: [ci], types: [checked.*], accepts: [{ version: 1, schema: branch.json }] }");
            running = RunningReceiver.start(
                    newDatabase(),
                    "--spring.config.additional-location=classpath:secured.yaml",
                    "--event-receipts.contracts=" + contracts,
                    "--event-receipts.producers.ci.secrets=" + TOKEN,
                    "--event-receipts.producers.ci.webhook.signature.header=X-Token",
                    "--event-receipts.producers.ci.webhook.signature.value={secret}",
                    "--event-receipts.producers.ci.webhook.id={/id}",
                    "--event-receipts.producers.ci.webhook.type={/type}");
            running.cancelTasksOf("RetentionJob");
            ada = running.client().asOperator("ada");
        }

        /** The tests compare totals. */
        @AfterEach
        void deleteRejections() {
            running.bean(Database.class)
                    .runInWriteTransaction(
                            () -> running.bean(JdbcTemplate.class).update("delete from event_receipts_rejection"));
            running.runTasksOf("IncidentWatcher");
        }

        @AfterAll
        void stop() {
            running.close();
        }

        @Test
        @Order(1) // reads the log
        void unhandledTypesAreOneLineAndNoIncident(CapturedOutput log) throws IOException {
            sendUnhandled(55);

            assertThat(readTotals()).isEqualTo(new Totals(0, 0, true, List.of(new Unhandled("ci", 55, 110))));
            assertThat(readAll("/incidents?limit=20")).isEmpty();
            assertThat(running.consolePage("/console"))
                    .contains("No open incidents", "55 unhandled types", "/console/producer?name=ci");
            assertThat(running.consolePage("/console/producer?name=ci"))
                    .contains("55 unhandled event types", "More types");
            assertThat(running.consolePage(
                            "/console/incident?reason=type-not-in-contract&type=other.1&producer=ci&schemaVersion=1"))
                    .contains("unhandled type", "Stored", "See what arrived")
                    .doesNotContain(">open<", "Severity");
            assertThat(readAll("/unhandled-types?producer=ci&limit=20"))
                    .hasSize(55)
                    .doesNotHaveDuplicates();
            running.runTasksOf("RejectionMetrics");
            await().untilAsserted(() -> assertThat(metric("unhandled")).isEqualTo(110));
            assertThat(metric("open")).isZero();
            assertThat(log)
                    .containsPattern("INFO.*No consumer subscribes to")
                    .doesNotContainPattern("(WARN|ERROR).*(subscribes|incidents)");
        }

        @Test
        void totalsCoverAllPagesAndConsumersComeFirst() throws IOException {
            for (int i = 0; i < 3; i++) {
                send("");
            }
            for (int i = 0; i < 52; i++) {
                send("checked." + i);
            }

            assertThat(readTotals()).isEqualTo(new Totals(53, 55, true, List.of()));
            List<String> titles = readAll("/incidents?limit=20");
            assertThat(titles)
                    .hasSize(53)
                    .doesNotHaveDuplicates()
                    .endsWith("The attribute type is missing in events from ci");
            String overview = running.consolePage("/console");
            assertThat(overview)
                    .contains("53 open incidents", "55 events are rejected")
                    .doesNotContain("The attribute type is missing in");
            String next = overview.replaceFirst("(?s).*href=\"([^\"]*)\" rel=\"next\".*", "$1");
            assertThat(running.consolePage("/console" + next))
                    .contains("53 open incidents", "The attribute type is missing in");
        }

        @Test
        @Order(Integer.MAX_VALUE) // subscribes to a type that other tests send
        void subscribingToAnUnhandledTypeOpensNoIncident() throws IOException {
            sendUnhandled(2);

            subscribeTo("other.0");

            assertThat(readTotals()).isEqualTo(new Totals(0, 0, true, List.of(new Unhandled("ci", 2, 4))));
            assertThat(readAll("/unhandled-types?producer=ci&limit=200"))
                    .contains("A consumer now subscribes to the stored events of other.0 from ci");
        }

        @Test
        void unhandledEventsExpireAfterSevenDaysAndOtherRejectionsStay() {
            sendUnhandled(2);
            send("build.failed");
            send("");

            runRetentionInDays(6);
            assertThat(readTotals()).isEqualTo(new Totals(2, 2, true, List.of(new Unhandled("ci", 2, 4))));

            runRetentionInDays(8);
            assertThat(readTotals()).isEqualTo(new Totals(2, 2, true, List.of()));
        }

        @Test
        void unhandledEventsExpireNoLaterThanData() {
            String rejection = send("brief").at("/rejection");
            var limits = new RetentionLimits(Duration.ofDays(1), null, null, Duration.ofDays(7));

            ManualRetention.removeBatch(running, limits, Instant.now().plus(Duration.ofDays(2)));

            assertThat(ada.get(rejection).status()).isEqualTo(404);
        }

        @Test
        void eventsOfALostSubscriberStayAnIncidentEvenIfItSubscribesAgain() throws IOException {
            String unhandled = send("lost").at("/rejection");
            String retried = send("retried", "lost").at("/rejection");
            subscribeTo("lost");
            subscribeTo("nothing");
            String lost = send("lost").at("/rejection");
            send("retried", "lost");
            runRetentionInDays(700);
            subscribeTo("lost");
            runRetentionInDays(700);

            assertThat(ada.get(unhandled).status()).isEqualTo(404);
            assertThat(List.of(lost, retried))
                    .map(each -> ada.get(each).at("/resolution"))
                    .containsOnly("open");
            assertThat(readAll("/incidents?limit=200"))
                    .contains("A consumer now subscribes to the stored events of lost from ci");
        }

        @Test
        void dismissingAnIncidentLetsLaterEventsExpireButNotThoseThatItLeftOpen() throws IOException {
            subscribeTo("ended");
            subscribeTo("nothing");
            send("dismissed", "ended");
            String undecided = send("undecided", "ended").at("/rejection");

            var oneOfIncident = new RejectionFilter(
                    null,
                    null,
                    "type-not-in-contract",
                    "",
                    "ci",
                    null,
                    "dismissed",
                    "ended",
                    null,
                    "1",
                    null,
                    null,
                    null);
            running.bean(DismissalService.class).dismissAll(oneOfIncident, "ada", "on purpose");
            send("undecided", "ended");
            String later = send("ended").at("/rejection");
            runRetentionInDays(8);

            assertThat(ada.get(later).status()).isEqualTo(404);
            assertThat(ada.get(undecided).at("/resolution")).isEqualTo("open");
        }

        @Test
        void dismissingUnhandledEventsIsNoDecisionAboutALostSubscriber() throws IOException {
            String single = send("single").at("/rejection");
            send("bulk");
            subscribeTo("single, bulk");
            subscribeTo("nothing");

            assertThat(ada.postJson(single + "/dismiss", "{\"reason\":\"old\"}").status())
                    .isEqualTo(200);
            running.bean(DismissalService.class).dismissAll(ofType("bulk"), "ada", "old");
            send("single");
            send("bulk");

            assertThat(readAll("/incidents?limit=200"))
                    .contains("No consumer subscribes to single from ci", "No consumer subscribes to bulk from ci");
        }

        @Test
        void unhandledEventThatAConsumerRejectsInAReplayStays() throws IOException {
            String unhandled = send("replayed").at("/rejection");
            subscribeTo("replayed");

            ada.postJson(unhandled + "/replay", "{}");
            runRetentionInDays(8);

            assertThat(ada.get("/rejections?type=replayed&resolution=open").at("/items/0/consumer"))
                    .isEqualTo("late");
        }

        private void subscribeTo(String types) throws IOException {
            String contract = "{ id: late, from: [ci], types: [%s], reads: [{ field: branch, type: string }] }";
            Files.writeString(contracts.resolve("late.yaml"), contract.formatted(types));
            running.bean(ContractRegistry.class).reload();
        }

        private void runRetentionInDays(int days) {
            ManualRetention.removeBatch(running, Instant.now().plus(Duration.ofDays(days)));
        }

        private static RejectionFilter ofType(String type) {
            return RejectionFilter.ofCause("type-not-in-contract", "", "ci", type, "1", null);
        }

        /** Sends two events each of so many types, to which no consumer subscribes. */
        private void sendUnhandled(int types) {
            for (int i = 0; i < 2 * types; i++) {
                send("other." + i % types);
            }
        }

        /** The totals of {@code GET /incidents}: how many incidents are open, and how many events they concern. */
        record Totals(int total, int events, boolean exact, List<Unhandled> unhandled) {}

        record Unhandled(String producer, int types, int events) {}

        private Totals readTotals() {
            return JsonMapper.shared().treeToValue(ada.get("/incidents?limit=1").body(), Totals.class);
        }

        private Response send(String type) {
            return send(ReceiverClient.newId(), type);
        }

        /** Sends an event without the field {@code branch}, so that each consumer of its type rejects it. */
        private Response send(String id, String type) {
            String body = """
                    {"id":"%s","type":"%s"}""".formatted(id, type);
            return running.client().post("/webhooks/ci", Map.of("X-Token", TOKEN), body);
        }

        private List<String> readAll(String address) {
            JsonNode page = ada.get(address).body();
            List<String> titles = new ArrayList<>(titlesOf(page));
            while (!page.path("next").isMissingNode()) {
                page = ada.get(address + "&cursor=" + page.path("next").stringValue())
                        .body();
                titles.addAll(titlesOf(page));
            }
            return titles;
        }

        private static List<String> titlesOf(JsonNode page) {
            return page.required("items")
                    .valueStream()
                    .map(item -> item.path("title").asString())
                    .toList();
        }

        private double metric(String name) {
            return Double.parseDouble(ada.get("/actuator/metrics/event_receipts.rejections." + name)
                    .at("/measurements/0/value"));
        }
    }
}
