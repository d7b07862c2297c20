package dev.eventreceipts.operations.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Replays that run as background jobs: their selection, order, progress and failures. */
class ReplayJobIntegrationTests {

    /** The events name no version. The target gets one event at a time. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"h2", "postgresql"})
    void replayKeepsVersionsAndOrder(String product) throws IOException {
        String database = product.equals("h2") ? OnH2.Database.newDatabase() : PostgresServer.newDatabase();
        ContractDirectory directory = new ContractDirectory();
        String contract = "{ id: %s, types: ['*'], result-version: 1, accepts: %s, reads: [], deliver-to: %s }";
        directory.write("archive", contract.formatted("archive", "[{ version: 1 }]", "null"));
        directory.write("orders", contract.formatted("orders", "[{ version: 9 }]", "null"));
        String contracts = "--event-receipts.contracts=" + directory.path();
        List<String> ids = IntStream.range(0, 30).mapToObj(Integer::toString).toList();
        try (RunningReceiver first = RunningReceiver.start(database, contracts)) {
            ids.subList(0, 15).forEach(id -> first.client().binary(id, "{}"));
            List<String> batch = ids.subList(15, 30).stream()
                    .map(id -> """
                            {"specversion":"1.0","id":"%s","source":"%s","type":"t","subject":"s","data":{}}""".formatted(id, ReceiverClient.SOURCE))
                    .toList();
            first.client()
                    .post("/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch.toString());
        }
        directory.write("orders", contract.formatted("orders", "[{ version: 1 }, { version: 2 }]", "shop"));
        directory.write("mail", contract.formatted("mail", "[{ version: 1 }, { version: 2 }]", "null"));
        List<String> sent = new CopyOnWriteArrayList<>();

        try (WebServer shop = new WebServer(exchange -> {
                    sent.add(exchange.getRequestHeaders().getFirst("ce-id"));
                    WebServer.answer(204).handle(exchange);
                });
                RunningReceiver second = RunningReceiver.start(
                        database,
                        contracts,
                        "--event-receipts.targets.shop.concurrency=1",
                        "--event-receipts.targets.shop.idempotent=true",
                        "--event-receipts.targets.shop.url=" + shop.url())) {
            ReceiverClient receiver = second.client();
            String replay = receiver.postJson("/replays", "{\"events\":{\"consumer\":\"mail\"}}")
                    .at("/href");
            await().until(() -> receiver.get(replay).at("/state").equals("finished"));
            receiver.postJson("/replays", "{\"rejections\":{},\"rate\":100}");

            await().until(() -> sent.size() == ids.size());
            assertThat(sent).isEqualTo(ids);
            assertThat(receiver.get("/receipts?limit=200").body().findValuesAsString("inputSchemaVersion"))
                    .hasSize(90)
                    .containsOnly("1");
        }
    }

    @Nested
    @Tag("h2")
    @OnH2
    class OnH2Tests extends BackgroundReplays {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends BackgroundReplays {

        /** For the database, a killed instance is a connection that ends. */
        @Test
        void replayContinuesAfterItsInstanceWasKilled() throws Exception {
            List<String> rejections = reject(5);
            acceptVersions(1, 2, 3);
            String replay;
            try (Connection other = lockRejection(rejections.get(4))) {
                replay = start("{\"rejections\":%s}".formatted(ofThisTest()));
                // With Citus, the lock is on a worker, and the coordinator only shows a query that waits for a socket.
                await().until(() -> jdbc.queryForList("""
                                select pg_terminate_backend(pid) from pg_stat_activity
                                where datname = current_database() and backend_type = 'client backend' and (wait_event_type = 'Lock'
                            or state = 'active' and wait_event_type = 'Client' and query_start < now() - interval '0.5 s')"""), terminated -> !terminated.isEmpty());
                assertThat(receiver.get(replay).at("/done")).isEqualTo("0");
                assertThat(openRejections()).hasSize(5);
                other.rollback();
            }

            assertThat(awaitState(replay, "finished").path("results").toString())
                    .isEqualTo("{\"effect-recorded\":5}");
            assertThat(openRejections()).isEmpty();
        }
    }

    abstract static class BackgroundReplays extends AbstractReplayIntegrationTests {

        @ReceiverBean
        private DataSource dataSource;

        @ParameterizedTest
        @ValueSource(strings = {"{\"rejections\":%s", "{\"events\":%s"})
        void replayEndsWithWhatHadArrivedAtItsStart(String selection) {
            writeContract("invoices", 1);
            acceptVersions(3);
            deliverBatch(3, 3);
            String filter = """
                    {"consumer":"invoices","source":"%s"}""".formatted(source);
            String replay = start(selection.formatted(filter) + ",\"rate\":5}");

            JsonNode finished = await().until(
                            () -> {
                                deliver(3);
                                return receiver.get(replay).body();
                            },
                            body -> body.path("state").stringValue().equals("finished"));

            assertThat(finished.path("done").intValue()).isEqualTo(3);
        }

        @Test
        @Tag("slow")
        void inputThatAlwaysFailsIsSkipped() {
            String failing = reject(5).get(2);
            acceptVersions(3);
            jdbc.execute("alter table event_receipts_event add constraint failing check (event_id <> '%s')"
                    .formatted(receiver.get(failing).at("/event/id")));

            JsonNode finished = awaitState(start("{\"rejections\":%s}".formatted(ofThisTest())), "finished");

            assertThat(finished.path("results").toString())
                    .isEqualTo("{\"effect-recorded\":4,\"skipped-after-errors\":1}");
            assertThat(receiver.get(failing).at("/resolution")).isEqualTo("open");
        }

        @Test
        @Tag("slow")
        void replayFailsIfItsPageCannotBeRead() {
            reject(1);
            jdbc.execute("alter table event_receipts_rejection rename column headers to hidden");
            try {
                JsonNode failed = awaitState(start("{\"rejections\":%s}".formatted(ofThisTest())), "failed");

                assertThat(failed.path("failure").stringValue()).startsWith("The job's steps keep failing.");
            } finally {
                jdbc.execute("alter table event_receipts_rejection rename column hidden to headers");
            }
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "{}",
                    "{\"rejections\":{\"unknown\":\"x\"}}",
                    "{\"rejections\":{\"state\":\"open\"}}",
                    "{\"rejections\":{},\"unknown\":1}",
                    "{\"rejections\":{},\"events\":{\"consumer\":\"orders\"}}",
                    "{\"events\":{}}",
                    "{\"events\":{\"consumer\":\"orders\",\"from\":\"2026-02-01T00:00:00Z\",\"to\":\"2026-01-01T00:00:00Z\"}}",
                    "{\"events\":{\"consumer\":\"nobody\"}}",
                    "{\"rejections\":{},\"rate\":0}",
                    "{\"rejections\":{\"from\":\"yesterday\"}}",
                    "{\"rejections\":{},\"preview\":true}",
                    "{\"rejections\":{\"consumer\":\"mistyped\"}}"
                })
        void unclearRequestStartsNothing(String body) {
            assertThat(act("/replays", body).line()).isEqualTo("400  invalid-parameter");
        }

        /** The replay of an incident needs this, so that it skips other incidents with the same reason. */
        @Test
        void emptyTextSelectsRejectionsWithoutThatAttribute() {
            reject(2);
            String selection = "{\"rejections\":" + ofThisTest().replaceFirst("\\{", "{\"%s\":\"\",") + "}";

            assertThat(act("/replays/preview", selection.formatted("producer")).at("/total"))
                    .isEqualTo("2");
            assertThat(act("/replays/preview", selection.formatted("consumer")).at("/total"))
                    .isEqualTo("0");
        }

        @Test
        void manyRejectionsAreReplayedInTheBackground() {
            reject(12);
            acceptVersions(1, 2, 3);
            deliver(4);
            String selection = "\"rejections\":" + ofThisTest();

            assertThat(act("/replays/preview", "{" + selection + "}").text())
                    .isEqualTo("{\"total\":13,\"complete\":true,\"results\":{},\"overtaken\":0}");
            String replay = start("""
                    {"operator":"ada","reason":"accepts 3 now",%s}""".formatted(selection));
            JsonNode finished = awaitState(replay, "finished");

            assertThat(finished.path("total").intValue()).isEqualTo(13);
            assertThat(finished.path("done").intValue()).isEqualTo(13);
            assertThat(finished.path("results").toString())
                    .isEqualTo("{\"effect-recorded\":12,\"schema-version-not-accepted\":1}");
            assertThat(openRejections()).hasSize(1);
            assertThat(receiver.get("/replays").at("/items/0/href")).isEqualTo(replay);
            assertThat(receiver.get("/audit?target=" + replay).at("/items/0/reason"))
                    .isEqualTo("accepts 3 now");
        }

        @Test
        void buttonsOfTheConsolePauseResumeAndStopAReplay() throws IOException {
            deliverBatch(100, 3);
            String replay = start("{\"rejections\":%s,\"rate\":1}".formatted(ofThisTest()));
            String path = "/console/replay/" + receiver.get(replay).at("/id");
            List<String> states = new ArrayList<>();

            try (WebClient browser = Browsers.withoutScripts()) {
                HtmlPage page =
                        browser.getPage(receiver.request(path).build().uri().toURL());
                for (String label : List.of("Pause", "Resume", "Stop")) {
                    page = page.<HtmlButton>getFirstByXPath("//button[.='" + label + "']")
                            .click();
                    states.add(receiver.get(replay).state());
                }
            }

            assertThat(states).containsExactly("paused", "running", "cancelled");
        }

        @Test
        void slowReplaySharesTheTimeWithAnother() {
            deliverBatch(20, 3);
            String slow = start("{\"rejections\":%s,\"rate\":1}".formatted(ofThisTest()));

            JsonNode other = awaitState(start("{\"rejections\":%s}".formatted(ofThisTest())), "finished");

            assertThat(other.path("done").intValue()).isEqualTo(20);
            JsonNode running = receiver.get(slow).body();
            assertThat(running.path("state").stringValue()).isEqualTo("running");
            assertThat(running.path("done").intValue()).isBetween(1, 19);
            assertThat(act(slow + "/pause", "").at("/state")).isEqualTo("paused");
            assertThat(act(slow + "/resume", "").at("/state")).isEqualTo("running");
            assertThat(act(slow + "/cancel", "").at("/state")).isEqualTo("cancelled");
            assertThat(act(slow + "/resume", "").line()).isEqualTo("409  replay-ended");
        }

        @Test
        @Tag("slow")
        void replayThatWaitsForALockedRowSharesTheTimeWithAnother() throws SQLException {
            String locked = reject(1).get(0);
            String waits = "{\"rejections\":%s}".formatted(ofThisTest());
            source = source + ":other";
            reject(1);
            try (Connection other = lockRejection(locked)) {
                String waiting = start(waits);
                JsonNode finished = awaitState(start("{\"rejections\":%s}".formatted(ofThisTest())), "finished");

                assertThat(finished.path("done").intValue()).isOne();
                assertThat(act(waiting + "/cancel", "").at("/done")).isEqualTo("0");
                other.rollback();
            }
        }

        @Test
        void replayFailsOnceNoContractDeclaresItsConsumer() {
            deliverBatch(30, 1);
            writeContract("invoices", 1);
            acceptVersions(1);
            String replay = start("""
                    {"events":{"consumer":"invoices","source":"%s"},"rate":1}""".formatted(source));
            CONTRACTS.delete("invoices");
            acceptVersions(1);
            jdbc.update("update event_receipts_job set created_at = current_timestamp - interval '1' minute");

            assertThat(awaitState(replay, "failed").path("failure").stringValue())
                    .isEqualTo("No contract declares the consumer any more.");
        }

        /** Locks a rejection until the connection's transaction ends. */
        Connection lockRejection(String address) throws SQLException {
            Connection connection = dataSource.getConnection();
            connection.setAutoCommit(false);
            try (PreparedStatement lock =
                    connection.prepareStatement("select id from event_receipts_rejection where id = ? for update")) {
                lock.setObject(1, UUID.fromString(address.substring(address.lastIndexOf('/') + 1)));
                lock.execute();
            }
            return connection;
        }
    }
}
