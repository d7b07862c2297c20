package dev.eventreceipts.operations.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import tools.jackson.databind.JsonNode;

/** Replays of stored events for a new consumer, and for one whose contract has changed. */
class EventReplayIntegrationTests {

    @Nested
    @Tag("h2")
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
            assertThat(filteredIds()).containsExactly("c", "b");

            assertThat(replay("orders", "")).isEqualTo("{\"effect-recorded\":1}");
            assertThat(replay("orders", "")).isEqualTo("{}");

            assertThat(filteredIds()).containsExactly("c");
            assertThat(receiptOf("b").at("/projection/status").asString()).isEqualTo("sent");
            assertThat(receiptOf("b").path("outcome").asString()).isIn("pending", "retrying", "delivered");
            assertThat(receiptOf("c").path("outcome").asString()).isEqualTo("filtered");
            assertThat(receiver.get("/types").body().findParents("source"))
                    .filteredOn(sender -> sender.path("source").asString().equals(source))
                    .extracting(sender -> sender.path("events").intValue())
                    .containsExactly(3);
        }

        @Test
        void oneReplayCoversEveryEventThatTheConsumerHasNotProcessed() {
            declare("mail", "types: [order.shipped, order.returned], " + READS_STATUS);
            declare("invoices", "types: [order.paid], when: [/status=paid], deliver-to: nowhere");
            deliver("processed", "order.paid", ReceiverClient.data(1, "paid"));
            deliver("filtered", "order.paid", ReceiverClient.data(1, "sent"));
            deliver("still-filtered", "order.paid", ReceiverClient.data(1, "test"));
            deliver("unhandled", "order.cancelled", ReceiverClient.data(1, "paid"));
            deliver("rejected", "order.paid", ReceiverClient.data(2, "paid"));
            deliver("recorded-for-other", "order.shipped", ReceiverClient.data(1, "paid"));
            deliver("rejected-by-other", "order.returned", ReceiverClient.data(2, "paid"));
            deliver("still-rejected", "order.paid", ReceiverClient.data(3, "paid"));
            declare("invoices", "types: [order.*], when: [/status!=test], versions: [1, 2], deliver-to: nowhere");
            declare("mail", "types: [order.shipped, order.returned], versions: [1, 2], " + READS_STATUS);
            String expected = "{\"effect-recorded\":5,\"schema-version-not-accepted\":1}";

            Response preview = act("/replays/preview", "{%s}".formatted(eventsFor("invoices", "")));
            assertThat(preview.at("/total")).isEqualTo("6");
            assertThat(preview.body().path("results")).hasToString(expected);
            assertThat(findMessages("invoices")).containsExactly("processed");

            assertThat(replay("invoices", "")).isEqualTo(expected);
            assertThat(findMessages("invoices"))
                    .containsExactly(
                            "processed",
                            "filtered",
                            "unhandled",
                            "rejected",
                            "recorded-for-other",
                            "rejected-by-other");
            assertThat(openRejections()
                            .valueStream()
                            .map(each -> each.at("/event/id").asString()))
                    .containsExactly("still-rejected", "rejected-by-other");
            assertThat(replay("invoices", "")).isEqualTo("{\"schema-version-not-accepted\":1}");
        }

        @Test
        void periodRefersToTheArrivalEvenIfAnotherReplayHasRecordedTheEventSince() {
            List<String> arrivals = Stream.of("before", "within", "after")
                    .map(id -> deliver(id, "order.paid", ReceiverClient.data(1, "paid"))
                            .at("/rejection"))
                    .map(rejection -> receiver.get(rejection).at("/firstSeenAt"))
                    .toList();
            declare("mail", "types: [order.paid]");
            replay("mail", "");
            assertThat(openRejections()).isEmpty();
            declare("invoices", "types: [order.paid], deliver-to: nowhere");

            replay("invoices", ",\"from\":\"%s\",\"to\":\"%s\"".formatted(arrivals.get(1), arrivals.get(2)));

            assertThat(findMessages("invoices")).containsExactly("within");
        }

        @Test
        void dismissedEventIsNotReplayedAlthoughAnotherConsumerHasRecordedIt() {
            declare("invoices", "types: [%s]".formatted(ReceiverClient.TYPE));
            deliver(2);
            dismissAll("booked by hand");
            declare("invoices", "types: [%s], versions: [2]".formatted(ReceiverClient.TYPE));

            assertThat(replay("invoices", "")).isEqualTo("{}");
        }

        @Test
        void dismissedConflictDoesNotExcludeTheEventThatHadTheIdFirst() {
            changeOrders("when: [/status=paid], " + READS_STATUS);
            deliverAttempt("a", "sent", 1);
            deliverAttempt("a", "lost", 1);
            assertThat(dismissAll("the id was reused").done()).isOne();
            changeOrders(READS_STATUS);

            assertThat(replay("orders", "")).isEqualTo("{\"effect-recorded\":1}");
        }

        @Test
        void countThatHasStoppedIsALowerBound(@ReceiverBean ReplayPreviewService previews) {
            String large = ReceiverClient.data(1, "x".repeat(60_000));
            IntStream.range(0, 12).forEach(i -> deliver("e" + i, "order.late", large));
            declare("invoices", "types: [order.late]");

            ReplayPreview stopped = previews.preview(
                    new Selection.EventFilter("invoices", source, null, null, null, null), Duration.ZERO, item -> true);

            assertThat(stopped.complete()).isFalse();
            assertThat(stopped.total()).isLessThan(12);
            assertThat(replay("invoices", "")).isEqualTo("{\"effect-recorded\":12}");
        }

        @Test
        @ExtendWith(OutputCaptureExtension.class)
        void logSaysOnceHowToReplayWhenTheSubscriptionChanges(CapturedOutput log) {
            String advice = "POST {\"events\": {\"consumer\": \"invoices\"}} to /replays";
            deliver(1);

            declare("invoices", "types: [a, b]");
            declare("invoices", "types: [b, a], versions: [1, 2]");
            assertThat(log.getOut()).containsOnlyOnce(advice);

            declare("invoices", "types: [a]");
            declare("invoices", "types: [a], when: [/status=paid]");
            assertThat(log.getOut().lines().filter(line -> line.contains(advice)))
                    .hasSize(3);
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void filteredEventThatIsRejectedNowGetsARejectionWhoseReplayDeliversIt(boolean isDataRemoved) {
            changeOrders("when: [/status=paid], " + READS_STATUS);
            deliverAttempt("a", "sent", 1);
            changeOrders("reads: [{ field: total, type: number }]");

            assertThat(replay("orders", "")).isEqualTo("{\"missing-data-total\":1}");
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
            assertThat(receiptOf("a").path("outcome").asString()).isIn("pending", "retrying", "delivered");
            assertThat(receiver.get("/event-history?id=a&source=" + source).text())
                    .contains("\"attempt\":1");
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "reads: [{ field: state, type: string, pointer: /status }]",
                    "reads: [{ field: status, type: string, pointer: /moved }]",
                    "versions: [2], " + READS_STATUS,
                    "when: [/status=sent], " + READS_STATUS
                })
        void unchangedRetryStaysADuplicateAfterTheContractHasChanged(String change) {
            deliverAttempt("a", "paid", 1);
            changeOrders(change);

            assertThat(deliverAttempt("a", "paid", 1).status()).isEqualTo(200);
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
            String deepest = """
                    {"schemaVersion":1,"status":"paid","a":%s%s}""".formatted("[".repeat(63), "]".repeat(63));
            assertThat(deliver("deep", ReceiverClient.TYPE, deepest).status()).isEqualTo(201);
            writeContract("invoices", 2);
            acceptVersions(1);
            String body = """
                    {"events":{"consumer":"invoices","source":"%s"}}""".formatted(source);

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
            String body = """
                    {"events":{"consumer":"invoices","source":"%s","schemaVersion":2}}""";

            JsonNode finished = awaitState(start(body.formatted(source)), "finished");
            assertThat(finished.path("results").toString()).isEqualTo("{\"effect-recorded\":3}");
            assertThat(receiver.get("/receipts?consumer=invoices&source=" + source)
                            .items())
                    .hasSize(3);

            JsonNode again = awaitState(start(body.formatted(source)), "finished");
            assertThat(again.path("results").toString()).isEqualTo("{}");
        }

        @Test
        void correctedEventLeavesNoOpenRejection() {
            String strict = "types: [%s], versions: [1]".formatted(ReceiverClient.TYPE);
            declare("invoices", strict);
            deliver("a", ReceiverClient.TYPE, ReceiverClient.data(2, "paid"));
            deliver("a", ReceiverClient.TYPE, ReceiverClient.data(1, "paid"));
            resolver.run();
            declare("mail", strict);

            assertThat(replay("invoices", "")).isEqualTo("{}");
            assertThat(replay("mail", "")).contains("\"effect-recorded\":1");

            resolver.run();
            assertThat(openRejections()).isEmpty();
        }

        @Test
        void identityConflictOfAnotherConsumerIsNotRecordedAsTheEvent() {
            deliverAttempt("a", "paid", 1);
            String conflictAt = receiver.get(deliverAttempt("a", "lost", 1).at("/rejection"))
                    .at("/firstSeenAt");
            declare("mail", "types: [%s]".formatted(ReceiverClient.TYPE));

            assertThat(replay("mail", ",\"from\":\"%s\"".formatted(conflictAt))).isEqualTo("{}");
        }

        @Test
        void replayedConflictDoesNotTakeTheIdOfTheEventFromALaterConsumer() {
            deliverAttempt("a", "paid", 1);
            String conflict = deliverAttempt("a", "lost", 1).at("/rejection");
            declare("mail", "types: [%s], %s".formatted(ReceiverClient.TYPE, READS_STATUS));

            assertThat(act(conflict + "/replay", "{}").reason()).isEqualTo("identity-conflict");
            awaitState(start("{\"rejections\":%s}".formatted(ofThisTest())), "finished");
            replay("mail", "");

            assertThat(receiver.get("/receipts?consumer=mail&source=" + source).at("/items/0/projection/status"))
                    .isEqualTo("paid");
        }

        @Test
        void replayDoesNotStartWhileAContractFileIsInvalid() {
            changeOrders("wen: [/status=paid]");

            assertThat(act("/replays", "{%s}".formatted(eventsFor("orders", "")))
                            .at("/detail"))
                    .contains("unknown key wen");
        }

        /** Like a provider's retry, each attempt differs in a field that nobody reads. */
        private Response deliverAttempt(String id, String status, int attempt) {
            String data = """
                    {"schemaVersion":1,"status":"%s","attempt":%d}""";
            return deliver(id, ReceiverClient.TYPE, data.formatted(status, attempt));
        }

        private void changeOrders(String keys) {
            declare("orders", "types: [%s], deliver-to: nowhere, %s".formatted(ReceiverClient.TYPE, keys));
        }

        private void declare(String consumer, String keys) {
            CONTRACTS.write(consumer, "{ id: %s, %s }".formatted(consumer, keys));
            ContractDirectory.reload(contracts);
        }

        /** Replays in steps of three rows, and returns the results. */
        private String replay(String consumer, String moreFilters) {
            return awaitState(start("{\"rate\":29,%s}".formatted(eventsFor(consumer, moreFilters))), "finished")
                    .path("results")
                    .toString();
        }

        private String eventsFor(String consumer, String moreFilters) {
            return """
                    "events":{"consumer":"%s","source":"%s"%s}""".formatted(consumer, source, moreFilters);
        }

        /** The ids of the events for which the consumer has a message, in the order of arrival. */
        private List<String> findMessages(String consumer) {
            return jdbc.queryForList("""
                    select e.event_id from event_receipts_outbox m join event_receipts_receipt r on r.id = m.receipt
                    join event_receipts_event e on e.id = r.event
                    where m.consumer = ? and e.source = ? order by m.arrived_at""", String.class, consumer, source);
        }

        private List<String> filteredIds() {
            JsonNode receipts =
                    receiver.get("/receipts?filtered=true&source=" + source).items();
            return receipts.valueStream()
                    .map(receipt -> receipt.at("/event/id").stringValue())
                    .toList();
        }

        private JsonNode receiptOf(String id) {
            return receiver.get("/receipts?source=" + source + "&id=" + id)
                    .items()
                    .at("/0");
        }
    }
}
