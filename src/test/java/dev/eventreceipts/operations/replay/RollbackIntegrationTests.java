package dev.eventreceipts.operations.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.core.rejection.UnhandledTypePolicy;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.operations.search.RejectionFilter;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlAnchor;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.JsonNode;

/** A release removes a consumer or narrows its contract by mistake. No event of that time may get lost. */
@Tag("slow")
class RollbackIntegrationTests {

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

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Cases {

        private static final String TOKEN = "a-token-that-gitlab-sends-4711";

        private RunningReceiver running;
        private Path directory;
        private String database;

        abstract String newDatabase();

        @BeforeAll
        void startOnNewDatabase(@TempDir Path contracts) throws IOException {
            directory = contracts;
            database = newDatabase();
            Files.writeString(
                    directory.resolve("archive.yaml"), "{ id: archive, from: [ci], types: [order.shipped, note.*] }");
            start();
        }

        private void start() {
            running = RunningReceiver.start(
                    database,
                    "--spring.config.additional-location=classpath:secured.yaml",
                    "--event-receipts.contracts=" + directory,
                    "--event-receipts.keep-undeclared-consumers=0s",
                    "--event-receipts.targets.nowhere.url=http://127.0.0.1:9/",
                    "--event-receipts.targets.nowhere.idempotent=true",
                    "--event-receipts.producers.ci.secrets=" + TOKEN,
                    "--event-receipts.producers.ci.webhook.signature.header=X-Token",
                    "--event-receipts.producers.ci.webhook.signature.value={secret}",
                    "--event-receipts.producers.ci.webhook.id={/id}",
                    "--event-receipts.producers.ci.webhook.schema-version={/version}",
                    "--event-receipts.producers.ci.webhook.type={/type}");
        }

        @AfterAll
        void stop() {
            running.close();
        }

        @Test
        void typesOfRemovedConsumerAreStoredUntilTheIncidentIsDismissed() throws IOException {
            declare("builds", "from: [ci], types: [build.*]");
            remove("builds");
            running.close();
            start();

            List<Response> responses = IntStream.range(0, 40)
                    .mapToObj(i -> send("build.done", "x".repeat(30_000)))
                    .toList();

            assertThat(responses).extracting(Response::status).containsOnly(200);
            assertThat(responses)
                    .allMatch(response -> response.find("/rejection").isPresent());
            assertThat(incidents()).contains("No consumer subscribes to build.done");

            var incident = RejectionFilter.ofCause("type-not-in-contract", "", "ci", "build.done", "1", null);
            running.bean(DismissalService.class).dismissAll(incident, "ada", "removed on purpose");
            running.close();
            start();
            await().until(() -> send("build.done", "").find("/rejection").isPresent());
            String other = send("build.failed", "").at("/rejection");
            await().untilAsserted(() ->
                    assertThat(incidents()).contains("build.failed").doesNotContain("build.done"));

            ada().postJson(other + "/dismiss", """
                    {"reason":"the last one of its incident"}""");
            send("build.failed", "");
            assertThat(incidents()).doesNotContain("build.failed");

            declare("builds", "from: [ci], types: [build.*]");
            remove("builds");
            send("build.done", "");
            assertThat(incidents()).contains("build.done").doesNotContain("build.failed");
        }

        @Test
        void typeIsStoredUntilTheIncidentsOfAllItsVersionsAreDismissed() throws IOException {
            declare("deployments", "from: [ci], types: [deployment.done]");
            remove("deployments");
            send("deployment.done", "", 1);
            send("deployment.done", "", 2);
            var second = new RejectionCause("type-not-in-contract", null, "ci", "2", "deployment.done");

            dismissIncident("deployment.done", "1");
            assertThat(running.bean(UnhandledTypePolicy.class).contains(second)).isFalse();

            dismissIncident("deployment.done", "2");
            assertThat(running.bean(UnhandledTypePolicy.class).contains(second)).isTrue();
        }

        private void dismissIncident(String type, String version) {
            var incident = RejectionFilter.ofCause("type-not-in-contract", "", "ci", type, version, null);
            assertThat(running.bean(DismissalService.class)
                            .dismissAll(incident, "ada", "on purpose")
                            .done())
                    .isOne();
        }

        @Test
        void replayAfterARollbackDeliversEachSkippedEventOnce() throws IOException {
            declare(
                    "picky",
                    "from: [ci], types: [order.shipped, order.returned], reads: [{ field: none, type: string }]");
            String good = "from: [ci], types: [order.*], when: ['/text!=test'], deliver-to: nowhere";
            declare("orders", good);
            send("order.paid", "delivered");
            declare("orders", "from: [ci], types: [order.paid], when: ['/text=delivered'], deliver-to: nowhere");
            send("order.paid", "delivered");
            send("order.paid", "test");
            send("order.paid", "filtered");
            send("order.paid", "filtered");
            send("order.shipped", "recorded by one other consumer, and rejected by another");
            send("order.returned", "only rejected by another consumer");
            send("order.cancelled", "without a subscriber");
            send("order.cancelled", "test");
            declare("orders", good);

            try (WebClient browser = Browsers.withoutScripts()) {
                HtmlPage page = count(browser, "orders");
                assertThat(page.asNormalizedText())
                        .containsSubsequence("6 events to replay", "5", "will be accepted", "1", "will be filtered");

                HtmlButton deliver = page.querySelector("#count button");
                var secondClick = deliver.getEnclosingForm().getWebRequest(deliver);
                deliver.click();
                browser.getPage(secondClick);

                await().until(() -> count(browser, "orders").querySelector("#count button") == null);
            }
            assertThat(countMessages("orders")).isEqualTo(2 + 5);
            await().until(() -> ada().get("/rejections?resolution=open&type=order.cancelled")
                            .items()
                            .size()
                    <= 1);
        }

        @Test
        void eventsThatTheFirstRevisionHasFilteredCanBeReplayed() throws IOException {
            declare("notes", "from: [ci], types: [note.added], when: ['/text=wrong'], deliver-to: nowhere");
            send("note.added", "right");
            declare("notes", "from: [ci], types: [note.added], when: ['/text=right'], deliver-to: nowhere");

            try (WebClient browser = Browsers.withoutScripts()) {
                HtmlButton replay = count(browser, "notes").querySelector("#count button");
                assertThat(replay.asNormalizedText()).isEqualTo("Replay 1 event");
                URL progress = replay.<HtmlPage>click().getUrl();
                await().untilAsserted(() -> assertThat(
                                browser.<HtmlPage>getPage(progress).asNormalizedText())
                        .contains("Replay finished: 1 of 1 events accepted"));
            }
            assertThat(countMessages("notes")).isOne();
        }

        @ParameterizedTest
        @CsvSource(delimiter = '|', textBlock = """
                removed  | note.removed             |
                narrowed | note.narrowed, note.kept | from: [ci], types: [note.kept]
                prefixed | note.pre*                | from: [ci], types: [note.present]
                foreign  | note.foreign             | types: [note.foreign], from: [shop]
                """)
        @ExtendWith(OutputCaptureExtension.class)
        void consumerThatReturnsIsOfferedExactlyTheEventsThatItHasMissed(
                String consumer, String types, @Nullable String rolledBack, CapturedOutput log) throws IOException {
            String type = "note." + consumer;
            String contract = "from: [ci], types: [%s], deliver-to: nowhere".formatted(types);
            send(type, "before its time");
            declare(consumer, contract);
            send(type, "received");
            if (rolledBack == null) {
                remove(consumer);
            } else {
                declare(consumer, rolledBack);
            }
            send(type, "missed");
            send(type, "missed");

            declare(consumer, contract);

            await().untilAsserted(() ->
                    assertThat(log).containsPattern("Incident opened: The consumer " + consumer + " has missed"));
            try (WebClient browser = Browsers.withoutScripts()) {
                HtmlPage preview = open(browser, consumer)
                        .<HtmlAnchor>querySelector(".incidents a")
                        .<HtmlPage>click()
                        .getAnchorByText("Replay this period")
                        .click();
                preview.<HtmlButton>querySelector("#count button").click();
                await().until(() -> !open(browser, consumer).asNormalizedText().contains("missed"));
            }
            assertThat(countMessages(consumer)).isEqualTo(1 + 2);
            assertThat(findIncidents(consumer)).isEmpty();
        }

        @Test
        void rollbackToAStricterConditionIsAGap() throws IOException {
            String strict = "from: [ci], types: [note.strict], when: ['/text=old'], deliver-to: nowhere";
            declare("strict", strict);
            declare("strict", "from: [ci], types: [note.strict], when: ['/text!=test'], deliver-to: nowhere");
            declare("strict", strict);
            send("note.strict", "missed");
            send("note.strict", "test");
            declare("strict", strict + ", result-version: 2");
            send("note.strict", "missed");

            declare(
                    "strict",
                    "from: [ci], types: [note.strict], when: ['/text!=test'], deliver-to: nowhere, result-version: 2");

            await().untilAsserted(
                            () -> assertThat(findIncidents("strict").toString()).contains("has missed 2 events"));
        }

        @Test
        void intendedFilterIsNoGapEvenAcrossARollback() throws IOException {
            String all = "from: [ci], types: [note.intended]";
            String filtered = all + ", when: ['/text=wanted']";
            for (String contract :
                    List.of(all, filtered, filtered + ", result-version: 2", filtered, all, filtered, all)) {
                declare("intended", contract);
                send("note.intended", "unwanted");
            }

            assertThat(running.bean(MissedEventService.class).detect())
                    .noneMatch(finding -> finding.subject().equals("intended"));
        }

        @Test
        void gapWithoutEventsOfTheInterruptedTypeIsNotReported() throws IOException {
            declare("quiet", "from: [ci], types: [note.quiet]");
            remove("quiet");
            send("note.loud", "of a type that it never had");

            declare("quiet", "from: [ci], types: [note.quiet, note.loud]");

            assertThat(running.bean(MissedEventService.class).detect())
                    .noneMatch(finding -> finding.subject().equals("quiet"));
        }

        @Test
        void gapStaysACriticalIncidentUntilItIsDismissed() throws IOException {
            missOneEvent("unwanted");
            JsonNode incident = findIncidents("unwanted").get(0);
            assertThat(incident.toString()).contains("events-missing", "critical", "has missed 1 event");

            ada().postJson(
                            "/incidents/" + incident.path("id").asString() + "/dismiss",
                            "{\"reason\":\"not needed\",\"count\":1}");

            assertThat(findIncidents("unwanted")).isEmpty();
        }

        @Test
        void storedCountClosesOnlyAfterAReplayThatCoversTheGap() throws IOException {
            missOneEvent("counted");
            await().until(() -> !running.bean(JdbcTemplate.class)
                    .queryForList("select 1 from event_receipts_gap_count where consumer = 'counted'")
                    .isEmpty());

            replay(new Selection(null, new Selection.EventFilter("counted", null, null, null, Instant.now(), null)));
            assertThat(findIncidents("counted")).hasSize(1);

            replay(new Selection(null, new Selection.EventFilter("counted", null, null, null, null, null)));
            assertThat(findIncidents("counted")).isEmpty();
        }

        @Test
        void everyOfferOfTheReplayNamesTheConsumersThatGotTheEvents() throws IOException {
            declare("substitute", "from: [ci], types: [note.replaced], deliver-to: nowhere");
            declare("filtering", "from: [ci], types: [note.replaced], when: ['/text=other'], deliver-to: nowhere");

            missOneEvent("replaced");

            String warning = "Events that replaced has missed went to substitute.";
            try (WebClient browser = Browsers.withoutScripts()) {
                assertThat(open(browser, "replaced").asNormalizedText()).contains(warning);
                HtmlPage incident = browser.getPage("http://localhost:" + running.port() + "/console/incidents/"
                        + findIncidents("replaced").get(0).path("id").asString());
                assertThat(incident.asNormalizedText()).contains(warning, "Dismiss");
                HtmlPage preview =
                        incident.getAnchorByText("Replay this period").click();
                assertThat(preview.asNormalizedText()).contains(warning);
            }
        }

        @Test
        void warningOfAPauseSaysThatItsConsumerHasEnded() throws IOException {
            declareAndPause("ended");
            assertThat(findIncidents("ended").toString()).doesNotContain("has ended");

            remove("ended");

            assertThat(findIncidents("ended").toString()).contains("The consumer has ended");
        }

        @Test
        @ExtendWith(OutputCaptureExtension.class)
        void pauseIsShownWithItsReason(CapturedOutput log) throws IOException {
            declareAndPause("resting");

            running.close();
            start();

            assertThat(log).containsPattern("The consumer resting is paused.*ada paused it.*maintenance");
            assertThat(ada().get("/consumers/resting").at("/pause/reason")).isEqualTo("maintenance");
            assertThat(ada().get("/consumers/archive").body().has("pause")).isFalse();
            assertThat(findIncidents("resting").toString()).contains("maintenance");
        }

        private void declareAndPause(String consumer) throws IOException {
            declare(consumer, "from: [ci], types: [note.%s], deliver-to: nowhere".formatted(consumer));
            ada().postJson("/consumers/" + consumer + "/pause", "{\"reason\":\"maintenance\"}");
        }

        private void missOneEvent(String consumer) throws IOException {
            String contract = "from: [ci], types: [note.%s]".formatted(consumer);
            declare(consumer, contract);
            remove(consumer);
            send("note." + consumer, "missed");
            declare(consumer, contract);
        }

        private void replay(Selection selection) {
            ReplayService replays = running.bean(ReplayService.class);
            ReplayJob replay = replays.start(selection, ReplayService.DEFAULT_RATE, "ada", null);
            await().until(() -> replays.find(replay.id()).orElseThrow().endedAt() != null);
        }

        private List<JsonNode> findIncidents(String consumer) {
            return ada().get("/incidents")
                    .items()
                    .valueStream()
                    .filter(incident -> incident.path("subject").asString().equals(consumer))
                    .toList();
        }

        private HtmlPage count(WebClient browser, String consumer) throws IOException {
            return open(browser, consumer)
                    .<HtmlButton>querySelector("#replay button")
                    .click();
        }

        private HtmlPage open(WebClient browser, String consumer) throws IOException {
            HtmlPage page = browser.getPage("http://localhost:" + running.port() + "/console/consumer?id=" + consumer);
            if (page.getElementsByName("password").isEmpty()) {
                return page;
            }
            page.<HtmlInput>getElementByName("username").setValue("ada");
            page.<HtmlInput>getElementByName("password").setValue("ada-password");
            return page.<HtmlButton>querySelector("main button").click();
        }

        private ReceiverClient ada() {
            return running.client().asOperator("ada");
        }

        private Long countMessages(String consumer) {
            return running.bean(JdbcTemplate.class)
                    .queryForObject(
                            "select count(*) from event_receipts_outbox where consumer = ?", Long.class, consumer);
        }

        private String incidents() {
            return ada().get("/incidents").items().toString();
        }

        private void declare(String consumer, String contract) throws IOException {
            Files.writeString(directory.resolve(consumer + ".yaml"), "{ id: %s, %s }".formatted(consumer, contract));
            running.bean(ContractRegistry.class).reload();
        }

        private void remove(String consumer) throws IOException {
            Files.delete(directory.resolve(consumer + ".yaml"));
            ContractRegistry contracts = running.bean(ContractRegistry.class);
            contracts.reload();
            await().until(() -> contracts.freshIfAvailable().find(consumer).isEmpty());
        }

        private Response send(String type, String text) {
            return send(type, text, 1);
        }

        private Response send(String type, String text, int version) {
            String body = """
                    {"id":"%s","type":"%s",\
                    "text":"%s","version":%s}""".formatted(ReceiverClient.newId(), type, text, version);
            return running.client().post("/webhooks/ci", Map.of("X-Token", TOKEN), body);
        }
    }
}
