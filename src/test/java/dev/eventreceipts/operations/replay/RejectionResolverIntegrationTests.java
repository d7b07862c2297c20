package dev.eventreceipts.operations.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which later deliveries resolve a rejection without a replay. */
@Tag("slow")
class RejectionResolverIntegrationTests {

    @Nested
    @Tag("h2")
    @OnH2
    class OnH2Tests extends Resolutions {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends Resolutions {}

    abstract static class Resolutions extends AbstractReplayIntegrationTests {

        @ReceiverBean
        private DryRunService dryRuns;

        @ReceiverBean
        private RejectionRepository rejections;

        @Test
        void correctedEventResolvesItsRejectionsButNoLaterConflict() {
            String rejected = deliver("a", ReceiverClient.TYPE, ReceiverClient.data(3, "paid"))
                    .at("/rejection");
            String invalid = deliver("a", ReceiverClient.TYPE, "{}").at("/rejection");
            resolver.run();
            assertThat(openRejections()).hasSize(2);

            String receipt = deliver("a", ReceiverClient.TYPE, ReceiverClient.data(1, "paid"))
                    .at("/receipts/0/href");
            String conflict = deliver("a", ReceiverClient.TYPE, ReceiverClient.data(1, "lost"))
                    .at("/rejection");

            awaitOpenRejections(conflict);
            assertThat(receiver.get(rejected).at("/receipts/0")).isEqualTo(receipt);
            assertThat(receiver.get(invalid).at("/receipts/0")).isEqualTo(receipt);
        }

        @Test
        void eventOfAnotherTypeWithTheSameIdIsNoCorrection() {
            writeContract("orders", "order.*", 1);
            ContractDirectory.reload(contracts);
            String rejected = deliver("104", "order.created", ReceiverClient.data(3, "new"))
                    .at("/rejection");
            String invalid = deliver("104", "order.created", "{").at("/rejection");
            String unknownType = deliver("104", "invoice.sent", ReceiverClient.data(1, "new"))
                    .at("/rejection");

            assertThat(deliver("104", "order.shipped", ReceiverClient.data(1, "sent"))
                            .status())
                    .isEqualTo(201);
            resolver.run();

            for (String rejection : List.of(rejected, invalid, unknownType)) {
                act(rejection + "/replay", "");
                assertThat(receiver.get(rejection).at("/resolution")).isEqualTo("open");
            }
            dismissAll("not needed");
        }

        @Test
        void dismissedEventDoesNotKeepAnEventOfAnotherTypeFromAReplay() {
            deliver("104", ReceiverClient.TYPE, ReceiverClient.data(3, "new"));
            dismissAll("not needed");
            deliver("104", "order.shipped", ReceiverClient.data(1, "sent"));
            writeContract("orders", "order.shipped", 1);
            ContractDirectory.reload(contracts);

            String request = """
                    {"events":{"consumer":"orders","source":"%s"}}""".formatted(source);
            awaitState(start(request), "finished");

            assertThat(receiver.get("/receipts?type=order.shipped&source=" + source)
                            .items())
                    .hasSize(1);
        }

        @ParameterizedTest
        @ValueSource(strings = {"application/cloudevents-batch+json", "application/json"})
        void invalidBatchStaysOpenUntilEachOfItsEventsIsRecorded(String contentType) {
            String batch = List.of(json("bad", "{}"), json("good", ReceiverClient.data(1, "paid")))
                    .toString();
            String rejection = receiver.post("/events", Map.of("Content-Type", contentType), batch)
                    .at("/rejection");

            deliver("bad", ReceiverClient.TYPE, ReceiverClient.data(1, "paid"));
            resolver.run();
            resolver.run(); // the first run may have begun behind it

            assertThat(receiver.get(rejection).at("/resolution")).isEqualTo("open");
            assertThat(act(rejection + "/replay", "").status()).isEqualTo(400);

            deliver("good", ReceiverClient.TYPE, ReceiverClient.data(1, "paid"));

            awaitOpenRejections();
            assertThat(receiver.get(rejection).body().path("receipts")).hasSize(2);
        }

        @Test
        void batchesWithTheSameMissingEventAllStayOpen() {
            for (String badData : List.of("{}", "[]")) {
                List<String> batch = List.of(json("good", ReceiverClient.data(1, "paid")), json("bad", badData));
                receiver.post(
                        "/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch.toString());
            }

            deliver("bad", ReceiverClient.TYPE, ReceiverClient.data(1, "paid"));
            resolver.run();
            resolver.run(); // the first run may have begun behind them

            assertThat(openRejections()).hasSize(2);
            deliver("good", ReceiverClient.TYPE, ReceiverClient.data(1, "paid"));
            awaitOpenRejections();
        }

        @Test
        void dryRunOfABatchEndsAtAnEventThatCannotBeCorrected() {
            String batch = "[" + json("bad", "{}") + ",{}".repeat(40_000) + "]";
            String id = receiver.post("/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch)
                    .at("/rejection")
                    .replace("/rejections/", "");

            DryRun run = dryRuns.tryReplay(
                            List.of(rejections.findById(UUID.fromString(id)).orElseThrow()))
                    .get(0);

            assertThat(run.isResolvable()).isFalse();
            assertThat(run.input().invalidEvents().size()).isEqualTo(2);
            dismissals.dismiss(UUID.fromString(id), List.of(), "ada", "not needed");
        }

        /** The stored input is changed here, to stand for a stricter setting after a restart. */
        @Test
        void receiptOfAnotherConsumerDoesNotResolveAnInputThatHasBecomeInvalid() {
            writeContract("mail", 2);
            acceptVersions(1);
            deliver("a", ReceiverClient.TYPE, ReceiverClient.data(3, "paid"));
            String rejection = openRejections("&consumer=orders").at("/0/href").stringValue();
            jdbc.update("update event_receipts_rejection set body = ? where source = ?", new byte[] {'{', '}'}, source);

            deliver("a", ReceiverClient.TYPE, ReceiverClient.data(2, "paid"));

            assertThat(act(rejection + "/replay", "").status()).isEqualTo(400);
            assertThat(receiver.get(rejection).at("/resolution")).isEqualTo("open");
        }

        @Test
        void rejectionsBeyondTheFirstPageAreResolved() {
            deliverBatch(600, 3);
            deliverBatch(100, 1);

            await().untilAsserted(() -> {
                resolver.run();
                assertThat(act("/replays/preview", "{\"rejections\":%s}".formatted(ofThisTest()))
                                .at("/total"))
                        .isEqualTo("500");
            });
            dismissAll("not needed");
        }

        private void awaitOpenRejections(String... addresses) {
            await().untilAsserted(() -> {
                resolver.run();
                assertThat(openRejections().findValuesAsString("href")).containsExactly(addresses);
            });
        }
    }
}
