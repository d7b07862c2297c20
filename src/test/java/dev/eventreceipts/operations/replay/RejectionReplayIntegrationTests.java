package dev.eventreceipts.operations.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.core.rejection.RejectionQueries;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.Together;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Replays of single rejections. */
class RejectionReplayIntegrationTests {

    @Nested
    @Tag("h2")
    @OnH2
    class OnH2Tests extends RejectionReplays {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends RejectionReplays {}

    abstract static class RejectionReplays extends AbstractReplayIntegrationTests {

        @ReceiverBean
        RejectionQueries rejectionQueries;

        @Test
        void acceptedReplayResolvesTheRejection() {
            String rejection = reject(1).get(0);
            JsonNode before = receiver.get(rejection).body();
            acceptVersions(1, 2, 3);

            Response replayed = act(rejection + "/replay", """
                    {"operator":"ada","reason":"accepts 3 now"}""");

            assertThat(replayed.line()).isEqualTo("201 effect-recorded");
            assertThat(replayed.headers()).containsEntry("Location", replayed.at("/receipts/0/href"));
            assertThat(replayed.body().path("event"))
                    .as("source, id, type and subject")
                    .isEqualTo(before.path("event"));
            assertThat(replayed.at("/receipts/0/inputSchemaVersion")).isEqualTo("3");
            JsonNode after = receiver.get(rejection).body();
            assertThat(after.at("/resolution").stringValue()).isEqualTo("resolved");
            assertThat(after.at("/receipts/0").stringValue()).isEqualTo(replayed.at("/receipts/0/href"));
            assertThat(after.path("input")).isEqualTo(before.path("input"));
            assertThat(act(rejection + "/replay", "").line()).isEqualTo("409  rejection-closed");
        }

        @Test
        void rejectedReplayLeavesTheRejectionOpen() {
            String rejection = reject(1).get(0);

            Response replayed = act(rejection + "/replay", "");

            assertThat(replayed.line()).isEqualTo("422 contract-update-required schema-version-not-accepted");
            assertThat(replayed.at("/rejection")).isEqualTo(rejection);
            JsonNode after = receiver.get(rejection).body();
            assertThat(after.at("/resolution").stringValue()).isEqualTo("open");
            assertThat(after.at("/tries").intValue()).isOne();
            assertThat(after.at("/lastTryReason").stringValue()).isEqualTo("schema-version-not-accepted");
            assertThat(after.at("/count").intValue()).as("deliveries").isOne();
            assertThat(openRejections()).hasSize(1);
        }

        /** The count only chooses between the two statements. */
        @ParameterizedTest
        @ValueSource(longs = {5, 1_000_000})
        void sampleHasTheLowestIdsOfItsCauses(long count) {
            String type = "new." + UUID.randomUUID();
            List<String> rejections = IntStream.range(0, 5)
                    .mapToObj(number -> deliver("id-" + number, type, ReceiverClient.data(1, "paid"))
                            .at("/rejection"))
                    .sorted()
                    .toList();
            reject(3);
            var cause = new RejectionCause("type-not-in-contract", null, null, "1", type);

            assertThat(rejectionQueries.sampleOpen(List.of(cause), count, 3))
                    .map(id -> "/rejections/" + id)
                    .isEqualTo(rejections.subList(0, 3));
        }

        @Test
        void replayOfOneConsumersRejectionLeavesThoseOfOthers() {
            writeContract("invoices", 1);
            acceptVersions(1);
            deliver(3);
            String ofOrders = openRejections("&consumer=orders").at("/0/href").stringValue();
            String ofInvoices =
                    openRejections("&consumer=invoices").at("/0/href").stringValue();
            acceptVersions(3);

            Response replayed = act(ofOrders + "/replay", "");

            assertThat(replayed.line()).isEqualTo("201 effect-recorded");
            assertThat(replayed.body().path("receipts")).hasSize(1);
            assertThat(act(ofInvoices + "/replay", "").line())
                    .isEqualTo("422 contract-update-required schema-version-not-accepted");
        }

        @Test
        void consumerThatRejectsAReplayedEventGetsARejectionOfItsOwn() {
            String type = "new." + UUID.randomUUID();
            String rejection =
                    deliver("a", type, ReceiverClient.data(1, "paid")).at("/rejection");
            writeContract("invoices", type, 2);
            writeContract("orders", type, 1);
            ContractDirectory.reload(contracts);
            assertThat(receiver.get("/console/incident?reason=type-not-in-contract&schemaVersion=1&type=" + type)
                            .text())
                    .contains("<b>0</b><span>of 1 rejected events will be accepted", "schema-version-not-accepted");

            Response replayed = act(rejection + "/replay", "");
            resolver.run();

            assertThat(replayed.line()).isEqualTo("422 contract-update-required schema-version-not-accepted");
            assertThat(replayed.at("/effect")).isEqualTo("true");
            assertThat(replayed.at("/receipts/0/consumer")).isEqualTo("orders");
            assertThat(openRejections().findValuesAsString("consumer")).containsExactly("invoices");
            assertThat(openRejections().at("/0/href").stringValue()).isEqualTo(replayed.at("/rejection"));
            assertThat(receiver.get("/incidents").text()).contains("invoices does not accept schema version 1");

            writeContract("invoices", type, 1);
            ContractDirectory.reload(contracts);
            assertThat(act(replayed.at("/rejection") + "/replay", "").at("/receipts/0/consumer"))
                    .isEqualTo("invoices");
            assertThat(openRejections()).isEmpty();
        }

        @Test
        void replayReachesANewConsumerButNoneWhoseRejectionWasDismissed() {
            writeContract("invoices", 1);
            acceptVersions(1);
            deliver(3);
            act(openRejections("&consumer=invoices").at("/0/href").stringValue() + "/dismiss", "{\"reason\":\"no\"}");
            writeContract("invoices", 3);
            writeContract("mail", 3);
            acceptVersions(3);

            Response replayed = act(openRejections().at("/0/href").stringValue() + "/replay", "");

            assertThat(replayed.body().path("receipts").findValuesAsString("consumer"))
                    .containsExactlyInAnyOrder("orders", "mail");
        }

        @Test
        void rejectionOfARemovedConsumerStaysOpenUntilASuccessorHasTheEvent() {
            writeContract("invoices", 1);
            acceptVersions(3);
            String rejection = deliver(3).at("/rejection");
            CONTRACTS.delete("invoices");
            acceptVersions(3);

            assertThat(act(rejection + "/replay", "").at("/detail"))
                    .isEqualTo(
                            "invoices no longer subscribes to this type from this producer. Restore its contract, or dismiss the rejection.");
            assertThat(receiver.get(rejection).at("/resolution")).isEqualTo("open");

            writeContract("mail", 3);
            acceptVersions(3);
            assertThat(act(rejection + "/replay", "").line()).isEqualTo("201 effect-recorded");
            assertThat(receiver.get(rejection).at("/resolution")).isEqualTo("resolved");
        }

        @Test
        void replayOfACorrectedEventIsAnsweredLikeItsDelivery() {
            String rejection = deliver("a", ReceiverClient.TYPE, ReceiverClient.data(3, "paid"))
                    .at("/rejection");

            synchronized (resolver) { // prevents the resolver from closing the rejection first
                deliver("a", ReceiverClient.TYPE, ReceiverClient.data(1, "paid"));

                assertThat(act(rejection + "/replay", "").line())
                        .isEqualTo("422 contract-update-required schema-version-not-accepted");
                assertThat(receiver.get(rejection).at("/resolution")).isEqualTo("resolved");
            }
        }

        @Test
        void auditLogSaysWhoDidWhatAndWhy() {
            String rejection = reject(1).get(0);
            act(rejection + "/replay", """
                    {"operator":"ada","reason":"accepted now?"}""");
            act(rejection + "/dismiss", """
                    {"operator":"bob","reason":"a test"}""");
            act(rejection + "/dismiss", """
                    {"operator":"eve","reason":"too late"}""");

            assertThat(receiver.get("/audit?target=" + rejection).items())
                    .extracting(entry -> "%s %s %s %s"
                            .formatted(
                                    entry.path("operator").stringValue(),
                                    entry.path("action").stringValue(),
                                    entry.path("reason").stringValue(),
                                    entry.path("outcome").stringValue()))
                    .containsExactly(
                            "bob dismiss a test dismissed", "ada replay accepted now? schema-version-not-accepted");
        }

        @Test
        void ofManyOperatorsAtTheSameTimeOneReplays() throws InterruptedException {
            String rejection = reject(1).get(0);
            acceptVersions(1, 2, 3);

            List<Integer> statuses =
                    Together.times(8, number -> act(rejection + "/replay", "").status());

            assertThat(statuses).containsOnlyOnce(201).containsOnly(201, 409);
            assertThat(receiver.get("/receipts?source=" + source).items())
                    .singleElement()
                    .satisfies(receipt -> assertThat(receipt.path("duplicates").intValue())
                            .as("a replay is no delivery")
                            .isZero());
        }
    }
}
