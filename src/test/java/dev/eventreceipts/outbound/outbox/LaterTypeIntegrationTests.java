package dev.eventreceipts.outbound.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.JsonNode;

/** A consumer in strict order meets a later version of its type. Each test has a consumer and types of its own. */
@Tag("slow")
class LaterTypeIntegrationTests {

    @Nested
    class OnPostgresTests extends Cases {

        @Override
        String newDatabase() {
            return PostgresServer.newDatabase();
        }
    }

    @Nested
    @Tag("h2")
    class OnH2Tests extends Cases {

        @Override
        String newDatabase() {
            return OnH2.Database.newDatabase();
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Cases {

        private Parcels parcels;
        private RunningReceiver receiver;
        private ReceiverClient client;

        /** The consumer's id, its first type, and the subject of its events. */
        private String name;

        abstract String newDatabase();

        @BeforeAll
        void start() throws IOException {
            parcels = new Parcels();
            parcels.orderBy("", "1");
            receiver = parcels.start(newDatabase());
            client = receiver.client();
        }

        @AfterAll
        void stop() {
            receiver.close();
            parcels.close();
        }

        @BeforeEach
        void chooseName() {
            name = "n" + UUID.randomUUID().toString().substring(0, 8);
        }

        @Test
        void rejectionHoldsItsKeyAlthoughAnotherConsumerAcceptsTheType() {
            declare("strict", "");
            declareFilteringConsumer();

            assertThat(post("/events/check", 9, ".v2").status()).isEqualTo(422);
            send(1, "");
            assertThat(send(2, ".v2").status()).isEqualTo(422);
            send(3, "");

            JsonNode incident = awaitIncident();
            assertThat(incident.path("severity").asString()).isEqualTo("critical");
            String rejection = "/rejections/"
                    + client.get(incident.path("rejectionList").asString()).at("/items/0/id");
            await().untilAsserted(() -> assertThat(timeline("&outcome=pending").at("/items/0/waitsFor"))
                    .isEqualTo(rejection));
            assertThat(client.get("/messages?consumer=" + name).at("/items/0/waitsFor"))
                    .isEqualTo(rejection);
            assertThat(findIncidents()).hasSize(1);

            declare("strict", "", ".v2");
            String answer =
                    "/incidents/%s/sends-both".formatted(incident.path("id").asString());
            assertThat(client.postJson(answer, "{\"operator\": \"ada\"}").status())
                    .isEqualTo(400);
            assertThat(awaitIncident().path("detail").asString()).doesNotContain("sends-both");
            assertThat(replay().at("/overtaken")).isEqualTo("0");

            awaitEffects("1 2 3");
            await().until(() -> findIncidents().isEmpty());
            assertThat(client.get("/incidents/" + incident.path("id").asString())
                            .at("/title"))
                    .isEqualTo("%1$s does not know the later type %1$s.v2".formatted(name));
        }

        @Test
        void keyIsReadAsTheEarlierTypeReadsIt() {
            parcels.contracts.write(name, """
                    { id: %1$s, types: [%1$s-other], versions: [1], reads: [{ field: parcel, type: string, pointer: /other }],
                      order: { key: parcel, mode: strict }, deliver-to: depot }
                    ---
                    { id: %1$s, types: [%1$s], versions: [1], reads: [{ field: parcel, type: string }],
                      order: { key: parcel, mode: strict }, deliver-to: depot }""".formatted(name));
            Parcels.reload(receiver);

            send(1, ".v2");
            send(2, "");

            await().until(() ->
                    timeline("&outcome=pending").at("/items/0/waitsFor").startsWith("/rejections/"));
        }

        @Test
        void ordinaryDismissalAnswersNothing() {
            declare("strict", "");
            send(1, ".v2");
            send(2, "");
            String rejection = client.get("/rejections?consumer=" + name).at("/items/0/id");
            assertThat(Parcels.decide(client, rejection, "dismiss").status()).isEqualTo(200);
            awaitEffects("2");

            send(3, ".v2");
            send(4, "");
            String answer = "/incidents/%s/sends-both"
                    .formatted(awaitIncident().path("id").asString());
            assertThat(parcels.effectsOf(name)).isEqualTo("2");

            assertThat(client.postJson(answer, "{\"operator\": \"ada\"}").status())
                    .isEqualTo(200);
            send(5, ".v2");
            send(6, "");

            awaitEffects("2 4 6");
            assertThat(client.get("/rejections?resolution=open&consumer=" + name)
                            .items())
                    .isEmpty();
            assertThat(client.get("/console/activity").text()).contains("answered that a producer sends both types");
        }

        @Test
        void dismissalOfAMissedVersionIsAnAnswer() {
            declare("one-at-a-time", "");
            declareFilteringConsumer();
            send(1, "");
            send(2, ".v2");
            JsonNode incident = awaitIncident();
            assertThat(incident.path("kind").asString()).isEqualTo("version-missed");
            String path = "/incidents/" + incident.path("id").asString();
            assertThat(client.postJson(path + "/sends-both", "{\"operator\": \"ada\"}")
                            .status())
                    .isEqualTo(400);
            client.postJson(path + "/dismiss", "{\"reason\": \"test\"}");

            declare("strict", "");
            receiver.runTasksOf("LaterTypePolicy");

            assertThat(send(3, ".v2").status()).isBetween(200, 201);
            send(4, "");
            awaitEffects("1 4");
        }

        @ParameterizedTest
        @ValueSource(strings = {"latest .v3", "strict .v1", "strict -unrelated.v3"})
        void otherModesAndOtherTypesHoldNothing(String modeAndType) {
            declare(modeAndType.split(" ")[0], ".v2");

            assertThat(send(1, modeAndType.split(" ")[1]).status()).isEqualTo(422);
            send(2, ".v2");

            awaitEffects("2");
            assertThat(client.get("/rejections?consumer=" + name).items()).isEmpty();
        }

        @Test
        void replayAndTimelineSayWhichEventsAreLate() {
            declare("strict", "");
            send(1, "-renamed");
            send(2, "");
            send(3, "-renamed");
            awaitEffects("2");
            declare("strict", "", "-renamed");

            assertThat(client.postJson("/replays/preview", selection()).at("/overtaken"))
                    .isEqualTo("1");
            assertThat(client.get("/console/replay?consumer=" + name).text())
                    .contains("after a later event of the same key");
            Response replay = replay();

            assertThat(replay.at("/overtaken")).isEqualTo("1");
            assertThat(replay.at("/results/effect-recorded")).isEqualTo("2");
            awaitEffects("2 1! 3");
            assertThat(timeline("&overtaken=true").items())
                    .singleElement()
                    .satisfies(item -> assertThat(item.toString()).contains(name + ".1", "\"overtaken\":true"));
        }

        @Test
        void timelineSaysWhyAnEventWaits() {
            declare("strict", "");
            parcels.statuses.put(name + ".2", CompletableFuture.completedFuture(422));
            List.of(1, 2, 3).forEach(number -> send(number, ""));

            await().untilAsserted(() -> {
                Response page = timeline("&outcome=failed,pending");
                assertThat(page.items()).hasSize(2);
                assertThat(page.at("/items/1/result")).isEqualTo("status 422");
                assertThat(page.at("/items/0/waitsFor"))
                        .isEqualTo(page.at("/items/1/href").replace("receipts", "messages"));
            });
            assertThat(timeline("&outcome=failed,unknown").status()).isEqualTo(400);
        }

        @Test
        void rejectionsCanBeLimitedToAPeriod() {
            declare("strict", "");
            send(1, ".v2");
            String list = "/rejections?consumer=" + name;
            assertThat(client.get(list + "&period=1h").items()).hasSize(1);

            receiver.bean(JdbcTemplate.class)
                    .update(
                            "update event_receipts_rejection set first_seen_at = first_seen_at - interval '2' hour where consumer = ?",
                            name);

            assertThat(client.get(list + "&period=1h").items()).isEmpty();
            assertThat(client.get(list + "&period=soon").status()).isEqualTo(400);
        }

        @Test
        void resendCanBeLimitedToASubject() {
            declare("strict", "");
            send(1, "");
            client.post(
                    "/events",
                    Map.of("Content-Type", "application/cloudevents+json"),
                    event(2, "").replace("\"subject\": \"", "\"subject\": \"other"));
            await().until(() -> client.get("/messages?outcome=delivered&consumer=" + name)
                            .items()
                            .size()
                    == 2);

            Response resend = client.postJson(
                    "/messages/resend?consumer=%1$s&subject=%1$s&to=%2$s".formatted(name, Instant.now()),
                    "{\"reason\": \"test\", \"processAgain\": true}");

            assertThat(resend.at("/changed")).as(resend.text()).isEqualTo("1");
            await().until(() -> parcels.effectsOf(name).matches("1 2 1!?"));
        }

        /** @param suffixes what follows the name in each of the consumer's types */
        private void declare(String mode, String... suffixes) {
            parcels.contracts.write(name, """
                    { id: %s, types: %s, versions: [1], reads: [{ field: parcel, type: string }],
                      order: { key: parcel, mode: %s }, deliver-to: depot }""".formatted(
                            name, Stream.of(suffixes).map(name::concat).toList(), mode));
            Parcels.reload(receiver);
        }

        private void declareFilteringConsumer() {
            parcels.contracts.write(
                    name + "-audit",
                    "{ id: audit-%1$s, types: [%1$s.v2], versions: [1], when: ['/parcel=none'] }".formatted(name));
            Parcels.reload(receiver);
        }

        private String event(int number, String suffix) {
            return """
                    {"specversion": "1.0", "id": "%1$s.%2$d", "source": "urn:carrier", "type": "%1$s%3$s", "subject": "%1$s",
                        "data": {"schemaVersion": 1, "parcel": "%1$s"}}""".formatted(name, number, suffix);
        }

        private Response post(String path, int number, String suffix) {
            return client.post(path, Map.of("Content-Type", "application/cloudevents+json"), event(number, suffix));
        }

        private Response send(int number, String suffix) {
            return post("/events", number, suffix);
        }

        private Response timeline(String parameters) {
            return client.get("/timeline?consumer=%1$s&subject=%1$s%2$s".formatted(name, parameters));
        }

        private String selection() {
            return "{\"rejections\": {\"type\": \"%s*\"}, \"operator\": \"ada\"}".formatted(name);
        }

        private Response replay() {
            String path = "/replays/" + client.postJson("/replays", selection()).at("/id");
            return await().until(
                            () -> client.get(path), replay -> replay.state().equals("finished"));
        }

        private List<JsonNode> findIncidents() {
            return Parcels.findIncidents(receiver).stream()
                    .filter(incident -> incident.path("subject").asString().equals(name))
                    .toList();
        }

        private JsonNode awaitIncident() {
            return await().until(this::findIncidents, incidents -> !incidents.isEmpty())
                    .getFirst();
        }

        private void awaitEffects(String effects) {
            await().untilAsserted(() -> assertThat(parcels.effectsOf(name)).isEqualTo(effects));
        }
    }
}
