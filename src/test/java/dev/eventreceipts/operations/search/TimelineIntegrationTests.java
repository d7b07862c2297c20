package dev.eventreceipts.operations.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.support.query.Paging;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
import tools.jackson.databind.JsonNode;

/**
 * What has happened to an order, and how much has arrived, with one consumer that filters and one that has a target.
 */
class TimelineIntegrationTests {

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

        private WebServer billing;
        private RunningReceiver receiver;
        private ReceiverClient client;
        private String subject;

        abstract String newDatabase();

        @BeforeAll
        void start() throws IOException {
            billing = new WebServer(WebServer.answer(200));
            var contracts = new ContractDirectory();
            contracts.write("billing", "{ id: billing, types: [order], versions: [1], deliver-to: billing }");
            contracts.write("refunds", "{ id: refunds, types: [order], versions: [1, 2], when: [/status=refunded] }");
            receiver = RunningReceiver.start(
                    newDatabase(),
                    "--event-receipts.contracts=" + contracts.path(),
                    "--event-receipts.targets.billing.idempotent=true",
                    "--event-receipts.targets.billing.url=" + billing.url());
            client = receiver.client();
        }

        @AfterAll
        void stop() {
            receiver.close();
            billing.close();
        }

        @BeforeEach
        void chooseSubject() {
            subject = "order-" + UUID.randomUUID();
        }

        @Test
        void timelineHasEachConsumersOutcomeAndItsTimes() {
            String message = "/messages/" + send("paid", 1).at("/receipts/0/id");
            await().until(() -> client.get(message).at("/outcome").equals("delivered"));
            send("refunded", 2);

            JsonNode items = client.get("/timeline?subject=" + subject).items();

            assertThat(describe(items).subList(0, 2))
                    .containsExactlyInAnyOrder(
                            "refunded billing rejected schema-version-not-accepted", "refunded refunds recorded");
            assertThat(describe(items).subList(2, items.size()))
                    .containsExactlyInAnyOrder("paid billing delivered", "paid refunds filtered");
            assertThat(items.findValuesAsString("deliveredAt"))
                    .containsExactly(client.get(message).at("/changedAt"));
            assertThat(items).allSatisfy(item -> {
                assertThat(client.get(item.path("href").asString()).at("/consumer"))
                        .isEqualTo(item.path("consumer").asString());
                assertThat(item.propertyNames()).contains("receivedAt").doesNotContain("projection", "input");
            });
            assertThat(describe(client.get("/timeline?period=1h&resolution=open&subject=" + subject)
                            .items()))
                    .containsExactly("refunded billing rejected schema-version-not-accepted");
        }

        @Test
        void pagesOfOneItemAddUpToTheTimeline() {
            send("paid", 2);
            send("refunded", 2);
            String path = "/timeline?subject=" + subject;

            List<String> paged = new ArrayList<>();
            for (Optional<String> cursor = Optional.of(""); cursor.isPresent(); ) {
                Response page = client.get(path + "&limit=1&cursor=" + cursor.get());
                paged.addAll(describe(page.items()));
                cursor = page.nextCursor();
            }

            assertThat(paged).hasSize(4).isEqualTo(describe(client.get(path).items()));
        }

        @Test
        void trafficCountsEachSideSeparately() {
            Map<String, Long> before = sumTraffic();
            String message = "/messages/" + send("paid", 1).at("/receipts/0/id");
            send("paid", 1);
            send("refunded", 2);
            await().until(() -> client.get(message).at("/outcome").equals("delivered"));

            await().untilAsserted(() -> {
                Map<String, Long> added = sumTraffic();
                before.forEach((name, count) -> added.merge(name, -count, Long::sum));
                added.values().removeIf(count -> count == 0);
                assertThat(added)
                        .isEqualTo(Map.of(
                                "accepted",
                                1L,
                                "duplicate",
                                1L,
                                "rejected",
                                1L,
                                "billing accepted",
                                1L,
                                "billing delivered",
                                1L,
                                "billing rejected",
                                1L,
                                "refunds accepted",
                                2L,
                                "refunds filtered",
                                1L));
            });
            assertThat(client.get("/traffic").at("/items/0/hour")).endsWith(":00:00Z");
        }

        @Test
        void seenFromFindsAnOldRejectionThatCameAgain() {
            send("paid", 2);
            send("refunded", 2);
            String path = "/rejections?subject=" + subject;
            Instant since =
                    Instant.parse(client.get(path).at("/items/0/lastSeenAt")).plusNanos(1_000);

            send("paid", 2);

            assertThat(client.get(path + "&from=" + since).items()).isEmpty();
            for (String list : List.of(path + "&", "/rejections?", "/rejections?resolution=open&", "/timeline?")) {
                assertThat(describe(client.get(list + "seenFrom=" + since).items()))
                        .containsExactly("paid billing rejected schema-version-not-accepted");
            }
            assertThat(client.postJson("/replays/preview", "{\"rejections\": {\"seenFrom\": \"%s\"}}".formatted(since))
                            .at("/total"))
                    .isEqualTo("1");
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "/receipts?from=%s&to=%s",
                    "/receipts?receivedFrom=%s&receivedTo=%s",
                    "/rejections?from=%s&to=%s",
                    "/messages?from=%s&to=%s",
                    "/audit?from=%s&to=%s",
                    "/events.jsonl?from=%s&to=%s",
                    "/timeline?closedFrom=%s&closedTo=%s",
                    "/console/events?from=%s&to=%s",
                    "/console/consumer?id=billing&outcome=delivered&from=%s&to=%s",
                    "/messages/resend?consumer=billing&from=%s&to=%s {\"reason\":\"a\",\"processAgain\":true}",
                    "/replays/preview {\"rejections\":{\"from\":\"%s\",\"to\":\"%s\"}}",
                    "/replays/preview {\"events\":{\"consumer\":\"billing\",\"from\":\"%s\",\"to\":\"%s\"}}"
                })
        void periodThatEndsBeforeItBeginsIsRefused(String request) {
            String earlier = "2020-01-01T00:00:00Z";
            String later = "2020-01-02T00:00:00Z";

            Response reversed = request(request.formatted(later, earlier));

            assertThat(reversed.status()).isEqualTo(400);
            assertThat(reversed.text()).contains("The period ends before it begins.");
            assertThat(request(request.formatted(earlier, later)).status()).isEqualTo(200);
            assertThat(request(request.formatted(earlier, earlier)).status()).isEqualTo(200);
        }

        @Test
        void findersGiveThePagesOfTheSearch() {
            for (int i = 1; i <= 26; i++) { // Each event has two receipts.
                send("paid-" + i, 1);
                if (i == 1 || i >= 25) {
                    assertThatFindersEqualSearch("paid-" + i);
                }
            }
            subject += "-51";
            send("rejected-by-one", 2);
            IntStream.range(0, 25).forEach(i -> send("paid-" + i, 1));
            assertThatFindersEqualSearch("rejected-by-one");

            subject = "ä".repeat(2_001);
            client.post("/events", Map.of("Content-Type", "application/cloudevents+json"), """
                    {"specversion": "1.0", "id": "large", "source": "urn:a", "type": "order", "subject": "%s",
                     "data": {"schemaVersion": 1, "status": "paid"}}""".formatted(subject));
            assertThat(client.get("/receipts?source=urn:a&id=large").at("/items/0/event/subject"))
                    .isEqualTo(subject);
            assertThatFindersEqualSearch("unknown");
        }

        private void assertThatFindersEqualSearch(String status) {
            await().until(() -> client.get("/messages").items().isEmpty());
            ReceiptFilter ofEvent =
                    ReceiptFilter.ALL.withSender(null, ReceiverClient.SOURCE).withId(subject + "." + status);
            for (ReceiptFilter filter : List.of(ReceiptFilter.ALL, ReceiptFilter.ALL.withSubject(subject), ofEvent)) {
                for (int limit : List.of(1, 2, 49, 50, 51)) {
                    Paging paging = Paging.first(limit);
                    assertThat(receiver.bean(ReceiptListService.class).find(filter, paging))
                            .as("%d of %s", limit, filter)
                            .isEqualTo(receiver.bean(ReceiptSearch.class)
                                    .find(filter, paging)
                                    .map(StoredReceipt::view));
                }
            }
        }

        @Test
        void eventsCanBeDownloadedForCurlAndForATest() {
            send("refunded", 2);

            assertThat(client.get("/timeline?subject=" + subject).items().findValuesAsString("href"))
                    .hasSize(2)
                    .allSatisfy(href -> {
                        assertThat(client.get(href + "/curl").text())
                                .contains("url = \"http://localhost:8080/events\"", "ce-subject: " + subject);
                        assertThat(client.get(href + "/cloudevent").at("/data/status"))
                                .isEqualTo("refunded");
                    });
        }

        private Response send(String status, int version) {
            Map<String, String> headers = EventBuilder.order()
                    .id(subject + "." + status)
                    .type("order")
                    .subject(subject)
                    .headers();
            return client.post("/events", headers, ReceiverClient.data(version, status));
        }

        private Response request(String pathAndBody) {
            String[] parts = pathAndBody.split(" ", 2);
            return parts.length == 1 ? client.get(parts[0]) : client.postJson(parts[0], parts[1]);
        }

        private List<String> describe(JsonNode items) {
            return items.valueStream()
                    .map(item -> Stream.of("/event/id", "/consumer", "/outcome", "/reason")
                            .map(pointer -> item.at(pointer).asString(""))
                            .collect(Collectors.joining(" "))
                            .replace(subject + ".", "")
                            .strip())
                    .toList();
        }

        /** The counts of all hours, when no message is unfinished. */
        private Map<String, Long> sumTraffic() {
            await().until(() -> client.get("/messages").items().isEmpty());
            Map<String, Long> sums = new HashMap<>();
            for (JsonNode hour : client.get("/traffic").items()) {
                hour.forEachEntry((name, count) -> {
                    if (count.isNumber()) {
                        sums.merge(
                                (hour.path("consumer").asString("") + " " + name).strip(), count.asLong(), Long::sum);
                    }
                });
            }
            return sums;
        }
    }
}
