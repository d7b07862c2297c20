package dev.eventreceipts.operations.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.JsonNode;

/** A producer sends a new version of a type, and only another consumer subscribes to it. */
@Tag("slow")
class MissedVersionIntegrationTests {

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

        private RunningReceiver running;
        private Path directory;
        private String database;

        abstract String newDatabase();

        @BeforeAll
        void startOnNewDatabase(@TempDir Path contracts) throws IOException {
            directory = contracts;
            database = newDatabase();
            Files.writeString(
                    directory.resolve("archive.yaml"),
                    "{ id: archive, from: [shop], types: [goods.*], when: ['/text=archived'] }");
            start();
        }

        private void start() {
            running = RunningReceiver.start(
                    database,
                    "--spring.config.additional-location=classpath:secured.yaml",
                    "--event-receipts.contracts=" + directory,
                    "--event-receipts.targets.nowhere.url=http://127.0.0.1:9/",
                    "--event-receipts.targets.nowhere.idempotent=true");
        }

        private void restart() {
            running.close();
            start();
        }

        @AfterAll
        void stop() {
            running.close();
        }

        @ParameterizedTest
        @CsvSource({
            "dot, goods.a, goods.a.v2",
            "next, goods.b.v1, goods.b.v2",
            "underscore, goods.c, goods.c_v2",
            "hyphen, goods.d-v1, goods.d-v2",
            "capital, goods.e, goods.e.V2",
            "older, goods.f.v2, goods.f"
        })
        void incidentNamesTheConsumerAndBothTypes(String consumer, String own, String sent) throws IOException {
            declare(consumer, "types: [%s]".formatted(own));

            send(sent, "archived");

            assertThat(findIncidents(consumer)).singleElement().satisfies(incident -> {
                assertThat(incident.path("severity").asString()).isEqualTo("warning");
                assertThat(incident.path("title").asString()).contains(consumer, sent);
                assertThat(incident.path("detail").asString()).contains("subscribes to " + own + ",");
            });
        }

        @Test
        void eventsThatWereNotMeantForTheConsumerOpenNoIncident() throws IOException {
            send("goods.early.v2", "archived");
            declare("late", "types: [goods.early]");
            declare("both", "types: [goods.sold, goods.sold.v2]");
            declare("till-only", "till", "types: [goods.sold]");
            declare("similar", "types: [goods.sol, goods.sold.out, goods.sold.2]");

            send("goods.sold.v2", "archived");

            assertThat(List.of("archive", "late", "both", "till-only", "similar"))
                    .allSatisfy(consumer -> assertThat(findIncidents(consumer)).isEmpty());
        }

        @Test
        void requestInTheIncidentGivesTheConsumerEachMissedEventOnce() throws IOException {
            declare("stock", "types: [goods.arrived], when: ['/text!=test'], deliver-to: nowhere");
            send("goods.arrived", "archived");
            send("goods.arrived.v2", "archived");
            send("goods.arrived.v2", "filtered by the archive");
            send("goods.arrived.v2", "test");
            send("goods.left", "not a version of its type");
            String id = findIncidents("stock").get(0).path("id").asString();

            declare(
                    "stock",
                    "types: [goods.arrived, goods.arrived.v2, goods.left], when: ['/text!=test'], deliver-to: nowhere");
            send("goods.arrived.v2", "after the change");
            restart();
            running.runTasksOf(DeploymentReplay.class);

            assertThat(countMessages("stock")).isEqualTo(2);
            JsonNode incident = findIncidents("stock").get(0);
            assertThat(incident.path("id").asString()).isEqualTo(id);
            assertThat(incident.path("title").asString()).contains("has missed 3 events");
            String detail = incident.path("detail").asString();
            assertThat(detail).contains("both versions");

            String request = detail.substring(detail.indexOf('{'), detail.lastIndexOf('}') + 1);
            replay(request);
            replay(request);

            assertThat(countMessages("stock")).isEqualTo(4);
            assertThat(findIncidents("stock")).isEmpty();
            assertThat(running.bean(JdbcTemplate.class)
                            .queryForObject(
                                    "select count(*) from event_receipts_receipt r join event_receipts_traffic t on t.id = r.kind"
                                            + " where r.consumer = 'archive' and t.type = 'goods.arrived.v2'",
                                    Long.class))
                    .isEqualTo(4);
        }

        @Test
        void consoleReplaysOnlyTheMissedType() throws IOException {
            declare("returns", "types: [goods.returned.v1], deliver-to: nowhere");
            send("goods.returned.v2", "missed");
            send("goods.lost", "not a version of its type");
            try (WebClient browser = Browsers.withoutScripts()) {
                assertThat(openIncident(browser, "returns").getAnchors())
                        .noneMatch(link -> link.getTextContent().equals("Replay this period"));

                declare("returns", "types: [goods.returned.v2, goods.lost], deliver-to: nowhere");
                HtmlPage preview = openIncident(browser, "returns")
                        .getAnchorByText("Replay this period")
                        .click();
                assertThat(preview.asNormalizedText()).contains("1 event to replay", "both versions");
                HtmlPage recounted = preview.<HtmlButton>querySelector("main form[method=get] button")
                        .click();
                recounted.<HtmlButton>querySelector("#count button").click();
            }

            await().until(() -> findIncidents("returns").isEmpty());
            assertThat(countMessages("returns")).isOne();
        }

        @Test
        void replayIncludesEventsThatArrivedBeforeAnyConsumerSubscribed() throws IOException {
            declare("billing", "types: [pay.v1], deliver-to: nowhere");
            assertThat(post("pay.v2", "unhandled")).isEqualTo(422);
            declare("audit", "types: [pay.*]");
            replay("{\"events\": {\"consumer\": \"audit\"}}");
            assertThat(findIncidents("billing")).hasSize(1);

            declare("billing", "types: [pay.v1, pay.v2], deliver-to: nowhere");

            assertThat(findIncidents("billing").toString()).contains("has missed 1 event");
        }

        @Test
        void dismissalLastsForThatTypeOnly() throws IOException {
            declare("by-api", "types: [goods.counted]");
            declare("by-console", "types: [goods.counted]");
            send("goods.counted.v2", "archived");

            String id = findIncidents("by-api").get(0).path("id").asString();
            assertThat(ada().postJson("/incidents/" + id + "/dismiss", "{\"reason\":\"both are sent\"}")
                            .status())
                    .isEqualTo(200);
            try (WebClient browser = Browsers.withoutScripts()) {
                HtmlPage page = openIncident(browser, "by-console");
                send("goods.counted.v2", "while the page is open");
                page.<HtmlInput>getElementByName("reason").setValue("both are sent");
                page.<HtmlButton>querySelector("button.irreversible").click();
            }
            assertThat(findIncidents("by-console")).isEmpty();
            running.bean(JdbcTemplate.class).update("delete from event_receipts_incident where closed_at is not null");
            restart();
            send("goods.counted.v2", "archived");
            declare("by-api", "types: [goods.counted, goods.counted.v2]");

            assertThat(findIncidents("by-api")).isEmpty();
            assertThat(findIncidents("by-console")).isEmpty();

            send("goods.counted.v3", "archived");
            assertThat(findIncidents("by-console")).singleElement().asString().contains("goods.counted.v3");
        }

        @Test
        void incidentStaysOpenWhenItsEventsAreMonthsOld() throws IOException {
            declare("patient", "types: [goods.stored]");
            send("goods.stored.v2", "archived");
            running.bean(JdbcTemplate.class)
                    .update(
                            "update event_receipts_traffic set period = date '2020-01-01' where type = 'goods.stored.v2'");

            restart();

            assertThat(findIncidents("patient")).hasSize(1).isEqualTo(findIncidents("patient"));
        }

        @Test
        void rollbackIsReportedOnlyAsAnInterruptedSubscription() throws IOException {
            declare("rolled-back", "types: [goods.moved, goods.moved.v2]");
            declare("rolled-back", "types: [goods.moved]");
            send("goods.moved.v2", "archived");
            assertThat(findIncidents("rolled-back")).hasSize(1);

            declare("rolled-back", "types: [goods.moved, goods.moved.v2]");

            assertThat(findIncidents("rolled-back")).isEmpty();
            assertThat(running.bean(MissedEventService.class).detect())
                    .filteredOn(finding -> finding.subject().equals("rolled-back"))
                    .extracting(Finding::kind)
                    .containsExactly(IncidentKind.EVENTS_MISSING);
        }

        private void replay(String request) {
            String path = "/replays/" + ada().postJson("/replays", request).at("/id");
            await().until(() -> ada().get(path).find("/endedAt").isPresent());
        }

        private List<JsonNode> findIncidents(String consumer) {
            return ada().get("/incidents?limit=100")
                    .items()
                    .valueStream()
                    .filter(incident -> incident.path("kind").asString().equals("version-missed"))
                    .filter(incident -> incident.path("subject").asString().equals(consumer))
                    .toList();
        }

        private HtmlPage openIncident(WebClient browser, String consumer) throws IOException {
            HtmlPage page = browser.getPage("http://localhost:" + running.port() + "/console/incidents/"
                    + findIncidents(consumer).get(0).path("id").asString());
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

        private void declare(String consumer, String contract) throws IOException {
            declare(consumer, "shop", contract);
        }

        private void declare(String consumer, String from, String contract) throws IOException {
            Files.writeString(
                    directory.resolve(consumer + ".yaml"),
                    "{ id: %s, from: [%s], %s }".formatted(consumer, from, contract));
            running.bean(ContractRegistry.class).reload();
        }

        private void send(String type, String text) {
            assertThat(post(type, text)).isEqualTo(201);
        }

        private int post(String type, String text) {
            String event = """
                    {"specversion":"1.0","id":"%s","source":"urn:checkout:shop:1","type":"%s","subject":"a",\
                    "data":{"text":"%s"}}""".formatted(ReceiverClient.newId(), type, text);
            return running.client()
                    .as("Bearer shop-token")
                    .post("/events", Map.of("Content-Type", "application/cloudevents+json"), event)
                    .status();
        }
    }
}
