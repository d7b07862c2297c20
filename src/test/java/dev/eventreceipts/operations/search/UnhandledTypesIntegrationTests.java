package dev.eventreceipts.operations.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.OnH2;
import dev.eventreceipts.PostgresServer;
import dev.eventreceipts.Receiver;
import dev.eventreceipts.Receiver.Response;
import dev.eventreceipts.RunningReceiver;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.replay.DismissalService;
import dev.eventreceipts.operations.retention.ManualRetention;
import dev.eventreceipts.operations.retention.RetentionLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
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
import org.springframework.http.HttpHeaders;
import tools.jackson.databind.JsonNode;

/** A provider sends many types that no consumer subscribes to, and a few that a consumer rejects. */
class UnhandledTypesIntegrationTests {

    @Nested
    @Tag("slow")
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

    /** Each test continues with the rejections of the previous test. */
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    @ExtendWith(OutputCaptureExtension.class)
    abstract static class Cases {

        private static final String TOKEN = "a-token-that-gitlab-sends-4711";
        private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");

        private RunningReceiver running;
        private Receiver ada;
        private Path contracts;

        abstract String newDatabase();

        @BeforeAll
        void start(@TempDir Path directory) throws IOException {
            contracts = directory;
            Files.writeString(contracts.resolve("builds.yaml"), """
                    id: builds
                    types: [build.*]
                    reads: [{ field: branch, type: string }]""");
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
            ada = running.client().as("Basic " + HttpHeaders.encodeBasicAuth("ada", "ada-password", null));
        }

        @AfterAll
        void stop() {
            running.close();
        }

        @Test
        @Order(1)
        void unhandledTypesAreOneLineAndNoIncident(CapturedOutput log) throws IOException {
            for (int i = 0; i < 110; i++) {
                send("other." + i % 55, 10);
            }

            assertThat(ada.get("/incidents").text())
                    .contains("\"items\":[]", "\"total\":0", "{\"producer\":\"ci\",\"types\":55,\"events\":110}");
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
                    .doesNotContainPattern("WARN.*(subscribes|incidents)");
        }

        @Test
        @Order(2)
        void totalsCoverAllPagesAndConsumersComeFirst() throws IOException {
            for (int i = 0; i < 3; i++) {
                send("", 10);
            }
            for (int i = 0; i < 52; i++) {
                send("build." + i, 10);
            }

            assertThat(ada.get("/incidents?limit=1").text()).contains("\"total\":53,\"events\":55,\"exact\":true");
            List<String> titles = readAll("/incidents?limit=20");
            assertThat(titles).hasSize(53).doesNotHaveDuplicates().endsWith("No type in events from ci");
            String overview = running.consolePage("/console");
            assertThat(overview)
                    .contains("53 open incidents", "55 events are rejected")
                    .doesNotContain("No type in");
            String next = overview.replaceFirst("(?s).*href=\"([^\"]*)\" rel=\"next\".*", "$1");
            assertThat(running.consolePage("/console" + next)).contains("53 open incidents", "No type in");
        }

        @Test
        @Order(3)
        void subscribingToAnUnhandledTypeOpensNoIncident() throws IOException {
            subscribeTo("other.0");

            assertThat(ada.get("/incidents?limit=1").text())
                    .contains("\"total\":53,\"events\":55", "\"types\":55,\"events\":110");
            assertThat(readAll("/unhandled-types?producer=ci&limit=200"))
                    .contains("A consumer now subscribes to the stored events of other.0 from ci");
        }

        @Test
        @Order(4)
        void unhandledEventsExpireAfterSevenDaysAndOtherRejectionsStay() {
            runRetentionInDays(6);
            assertThat(ada.get("/incidents").at("/unhandled/0/events")).isEqualTo("110");

            runRetentionInDays(8);
            assertThat(ada.get("/incidents?limit=1").text()).contains("\"total\":53,\"events\":55", "\"unhandled\":[]");
        }

        @Test
        void unhandledEventsExpireNoLaterThanData() {
            String rejection = send("brief", 10).at("/rejection");
            var limits = new RetentionLimits(Duration.ofDays(1), null, null, Duration.ofDays(7));

            ManualRetention.removeBatch(running, limits, Instant.now().plus(Duration.ofDays(2)));

            assertThat(ada.get(rejection).status()).isEqualTo(404);
        }

        @Test
        void eventsOfALostSubscriberStayAnIncidentEvenIfItSubscribesAgain() throws IOException {
            String unhandled = send("lost", 10).at("/rejection");
            String retried = send("retried", "lost", 10).at("/rejection");
            subscribeTo("lost");
            subscribeTo("nothing");
            String lost = send("lost", 10).at("/rejection");
            send("retried", "lost", 10);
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
            send("dismissed", "ended", 10);
            String undecided = send("undecided", "ended", 10).at("/rejection");

            running.bean(DismissalService.class).dismissAll(ofType("ended").withId("dismissed"), "ada", "on purpose");
            send("undecided", "ended", 10);
            String later = send("ended", 10).at("/rejection");
            runRetentionInDays(8);

            assertThat(ada.get(later).status()).isEqualTo(404);
            assertThat(ada.get(undecided).at("/resolution")).isEqualTo("open");
        }

        @Test
        void dismissingUnhandledEventsIsNoDecisionAboutALostSubscriber() throws IOException {
            String single = send("single", 10).at("/rejection");
            send("bulk", 10);
            subscribeTo("single, bulk");
            subscribeTo("nothing");

            assertThat(ada.post(single + "/dismiss", JSON, "{\"reason\":\"old\"}")
                            .status())
                    .isEqualTo(200);
            running.bean(DismissalService.class).dismissAll(ofType("bulk"), "ada", "old");
            send("single", 10);
            send("bulk", 10);

            assertThat(readAll("/incidents?limit=200"))
                    .contains("No consumer subscribes to single from ci", "No consumer subscribes to bulk from ci");
        }

        @Test
        void unhandledEventThatAConsumerRejectsInAReplayStays() throws IOException {
            String unhandled = send("replayed", 10).at("/rejection");
            subscribeTo("replayed");

            ada.post(unhandled + "/replay", JSON, "{}");
            runRetentionInDays(8);

            assertThat(ada.get("/rejections?type=replayed&resolution=open").at("/items/0/consumer"))
                    .isEqualTo("late");
        }

        private void subscribeTo(String types) throws IOException {
            String contract = "{ id: late, types: [%s], reads: [{ field: branch, type: string }] }";
            Files.writeString(contracts.resolve("late.yaml"), contract.formatted(types));
            running.bean(ContractRegistry.class).reload();
        }

        private void runRetentionInDays(int days) {
            ManualRetention.removeBatch(running, Instant.now().plus(Duration.ofDays(days)));
        }

        private static RejectionFilter ofType(String type) {
            return RejectionFilter.ALL.withCause("type-not-in-contract", "", "ci", type, "1");
        }

        private Response send(String type, int bytes) {
            return send(Receiver.newId(), type, bytes);
        }

        private Response send(String id, String type, int bytes) {
            String body = "{\"id\":\"%s\",\"type\":\"%s\",\"log\":\"%s\"}".formatted(id, type, "x".repeat(bytes));
            return running.client().post("/webhooks/ci", Map.of("X-Token", TOKEN), body);
        }

        private List<String> readAll(String address) {
            JsonNode page = ada.get(address).body();
            List<String> titles = new ArrayList<>(titlesOf(page));
            while (!page.path("next").isNull()) {
                page = ada.get(address + "&cursor=" + page.path("next").stringValue())
                        .body();
                titles.addAll(titlesOf(page));
            }
            return titles;
        }

        private static List<String> titlesOf(JsonNode page) {
            return page.path("items")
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
