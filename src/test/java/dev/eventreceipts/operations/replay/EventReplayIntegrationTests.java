package dev.eventreceipts.operations.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.OnH2;
import dev.eventreceipts.OnPostgres;
import dev.eventreceipts.Receiver;
import dev.eventreceipts.Receiver.Response;
import dev.eventreceipts.core.revision.ContractDirectory;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Replays of recorded events into a new consumer, and into one whose contract has changed. */
class EventReplayIntegrationTests {

    @Nested
    @Tag("variant")
    @OnH2
    class OnH2Tests extends EventReplays {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends EventReplays {}

    abstract static class EventReplays extends AbstractReplayIntegrationTests {

        private static final String READS_STATUS = "reads: [{ field: status, type: string }]";

        @Test
        void filteredEventsAreFoundAndDeliveredOnceAfterTheConditionHasChanged() {
            changeOrders("when: [/status=paid], " + READS_STATUS);
            deliverAttempt("a", "paid", 1);
            assertThat(deliverAttempt("b", "sent", 1).at("/receipts/0/filteredBy"))
                    .isEqualTo("/status=paid");
            deliverAttempt("c", "lost", 1);
            assertThat(filteredIds()).containsExactly("c", "b");
            assertThat(receiver.get("/console/events?filtered=true&source=" + source)
                            .text())
                    .contains("title=\"/status=paid\">filtered");
            assertThat(receiver.get("/receipts?outcome=filtered&q=lost&source=" + source)
                            .at("/items/0/event/id"))
                    .as("a filtered event is found by its payload")
                    .isEqualTo("c");
            assertThat(receiver.get("/console/event?id=b&source=" + source).text())
                    .contains("filtered it, because it does not match /status=paid");

            changeOrders("when: [/status!=lost], " + READS_STATUS);
            assertThat(deliverAttempt("b", "sent", 1).status()).isEqualTo(200);
            assertThat(deliverAttempt("b", "sent", 2).status()).isEqualTo(200);
            assertThat(replayEvents(false, false)).isEqualTo("{\"duplicate-or-replay-suppressed\":3}");
            assertThat(filteredIds()).containsExactly("c", "b");

            assertThat(replayEvents(true, true))
                    .contains("\"effect-recorded\":1", "\"duplicate-or-replay-suppressed\":1");
            assertThat(replayEvents(false, true)).isEqualTo("{\"duplicate-or-replay-suppressed\":3}");

            assertThat(filteredIds()).containsExactly("c");
            assertThat(receiptOf("b").at("/projection/status").asString()).isEqualTo("sent");
            assertThat(receiptOf("b").has("messageState")).isTrue();
            assertThat(receiptOf("c").has("messageState")).isFalse();
            assertThat(receiver.get("/consumers/orders/usage?source=" + source)
                            .body()
                            .findValuesAsString("count"))
                    .containsExactly("3");
        }

        @Test
        void replayOfFilteredEventsNeedsDelivery() {
            assertThat(act("/replays", "{\"events\":{\"consumer\":\"orders\",\"filtered\":true}}")
                            .at("/detail"))
                    .contains("Set deliver to true");
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void filteredEventThatIsRejectedNowGetsARejectionWhoseReplayDeliversIt(boolean isDataRemoved) {
            changeOrders("when: [/status=paid], " + READS_STATUS);
            deliverAttempt("a", "sent", 1);
            changeOrders("reads: [{ field: total, type: number }]");

            assertThat(replayEvents(true, true)).isEqualTo("{\"missing-data-total\":1}");
            resolver.run();
            String rejection = openRejections().at("/0/href").stringValue();
            if (isDataRemoved) {
                jdbc.update(
                        "update event_receipts_event set data = null, data_removed = true where source = ?", source);
            }
            changeOrders(READS_STATUS);
            resolver.run();

            assertThat(act(rejection + "/replay", "").line()).isEqualTo("201 effect-recorded");
            assertThat(openRejections()).isEmpty();
            assertThat(filteredIds()).isEmpty();
            assertThat(receiptOf("a").has("messageState")).isTrue();
            assertThat(receiver.get("/events?id=a&source=" + source).text()).contains("\"attempt\":1");
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "reads: [{ field: state, type: string, pointer: /status }]",
                    "reads: [{ field: status, type: string, pointer: /moved }]",
                    "versions: [2], " + READS_STATUS,
                    "when: [/status=sent], " + READS_STATUS
                })
        void retryStaysADuplicateAfterTheContractHasChanged(String change) {
            deliverAttempt("a", "paid", 1);
            changeOrders(change);

            assertThat(deliverAttempt("a", "paid", 2).status()).isEqualTo(200);
            assertThat(openRejections()).isEmpty();
            assertThat(deliverAttempt("a", "lost", 2).status()).isIn(409, 422);
        }

        @Test
        void otherEventWithTheIdOfAFilteredOneIsAConflict() {
            changeOrders("when: [/status=paid], " + READS_STATUS);
            deliverAttempt("a", "sent", 1);

            assertThat(deliverAttempt("a", "paid", 1).reason()).isEqualTo("identity-conflict");
            assertThat(deliverAttempt("a", "lost", 1).reason()).isEqualTo("identity-conflict");
        }

        @Test
        void recordedEventThatTheConsumerRejectsIsStoredOnce() {
            String deepest =
                    "{\"schemaVersion\":1,\"status\":\"paid\",\"a\":%s%s}".formatted("[".repeat(63), "]".repeat(63));
            assertThat(deliver("deep", Receiver.TYPE, deepest).status()).isEqualTo(201);
            writeContract("invoices", 2);
            acceptVersions(1);
            String body = "{\"events\":{\"consumer\":\"invoices\",\"source\":\"%s\"}}".formatted(source);

            awaitState(start(body), "finished");
            JsonNode again = awaitState(start(body), "finished");

            assertThat(again.path("results").toString()).isEqualTo("{\"schema-version-not-accepted\":1}");
            assertThat(openRejections().findValuesAsString("count")).containsExactly("1");
            writeContract("invoices", 1);
            acceptVersions(1);
            assertThat(act(openRejections().at("/0/href").stringValue() + "/replay", "")
                            .line())
                    .isEqualTo("201 effect-recorded");
        }

        @Test
        void recordedEventsAreReplayedIntoANewConsumer() {
            for (int version : new int[] {1, 2, 2, 2}) {
                deliver(version);
            }
            writeContract("invoices", 1, 2);
            acceptVersions(1, 2);
            String body = "{\"events\":{\"consumer\":\"invoices\",\"source\":\"%s\",\"schemaVersion\":2}}";

            JsonNode finished = awaitState(start(body.formatted(source)), "finished");
            assertThat(finished.path("results").toString()).isEqualTo("{\"effect-recorded\":3}");
            assertThat(receiver.get("/receipts?consumer=invoices&source=" + source)
                            .body()
                            .path("items"))
                    .hasSize(3);

            JsonNode again = awaitState(start(body.formatted(source)), "finished");
            assertThat(again.path("results").toString()).isEqualTo("{\"duplicate-or-replay-suppressed\":3}");
        }

        /** Like a provider's retry, each attempt differs in a field that nobody reads. */
        private Response deliverAttempt(String id, String status, int attempt) {
            String data = "{\"schemaVersion\":1,\"status\":\"%s\",\"attempt\":%d}";
            return deliver(id, Receiver.TYPE, data.formatted(status, attempt));
        }

        private void changeOrders(String keys) {
            CONTRACTS.write(
                    "orders", "{ id: orders, types: [%s], deliver-to: nowhere, %s }".formatted(Receiver.TYPE, keys));
            ContractDirectory.reload(contracts);
        }

        /** Returns the replay's results. */
        private String replayEvents(boolean filtered, boolean deliver) {
            String request = """
                    {"events":{"consumer":"orders","source":"%s","filtered":%s},"deliver":%s}""";
            return awaitState(start(request.formatted(source, filtered, deliver)), "finished")
                    .path("results")
                    .toString();
        }

        private List<String> filteredIds() {
            JsonNode receipts = receiver.get("/receipts?filtered=true&source=" + source)
                    .body()
                    .path("items");
            return receipts.valueStream()
                    .map(receipt -> receipt.at("/event/id").stringValue())
                    .toList();
        }

        private JsonNode receiptOf(String id) {
            return receiver.get("/receipts?source=" + source + "&id=" + id)
                    .body()
                    .at("/items/0");
        }
    }
}
