package dev.eventreceipts.outbound.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import java.io.IOException;
import java.time.Instant;
import java.util.UUID;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;

/** Where messages go after the target of their consumer was added or removed. */
class RoutingIntegrationTests {

    @Nested
    @Tag("h2")
    @OnH2
    class OnH2Tests extends Cases {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends Cases {}

    abstract static class Cases extends AbstractOutboxIntegrationTests {

        @Test
        void messageOfAConsumerWithoutATargetIsAnIncidentAndCanBeDismissed(CapturedOutput log) throws IOException {
            String message = deliverUntil("delivered", "billing");
            jdbc.update("update event_receipts_receipt set consumer = 'gone@1' where id = ?", UUID.fromString(message));
            leaveBehind(message, "consumer = 'gone@1', state = 'pending', due_at = changed_at");

            assertThat(receiver.get("/backlogs").text()).contains("\"missingTarget\":{\"consumer\":\"gone@1\"}");
            assertThat(open("/console").asNormalizedText())
                    .contains("the consumer gone@1 has no target", "add deliver-to");
            await().untilAsserted(() -> assertThat(log).contains("Events of gone@1 cannot be delivered"));
            assertThat(decide(message, "retry").at("/detail")).contains("gone@1 has no target");
            Response retried =
                    receiver.postJson("/messages/retry?consumer=gone@1&outcome=pending", "{\"reason\":\"test\"}");
            assertThat(retried.at("/changed")).isEqualTo("0");
            HtmlPage incident = open("/console/consumer?id=gone@1");
            assertThat(incident.asNormalizedText()).contains("add deliver-to").doesNotContain("Retry");

            submit(incident.getAnchorByText("1 event is pending").click(), "Dismiss selected");

            awaitOutcome(message, "dismissed");
            assertThat(receiver.get("/backlogs").text()).doesNotContain("gone@1");
        }

        private void replay(Instant from) {
            Response started = receiver.postJson("/replays", """
                    {"events": {"consumer": "billing@1", "from": "%s"}}""".formatted(from));
            await().until(() -> receiver.get(started.at("/href")).state().equals("finished"));
        }

        @Test
        void replayDeliversOnlyOnRequestAndOnce() {
            Instant start = Instant.now();
            String id = ReceiverClient.newId();
            String message = deliver(id, "billing");
            awaitOutcome(message, "delivered");
            jdbc.update(
                    "delete from event_receipts_outbox where receipt = ?",
                    UUID.fromString(message)); // as if there was no target

            assertThat(receiver.get("/messages/" + message).status()).isEqualTo(404);
            replay(start);
            replay(start);
            awaitOutcome(message, "delivered");
            assertThat(targets.callsOf(id)).hasSize(2);
        }

        @ParameterizedTest
        @Tag("slow")
        @ValueSource(strings = {"confirmed", "uncertain", "dismissed"})
        void replayRepeatsNothingThatATargetMayHaveProcessed(String state) {
            Instant start = Instant.now();
            String message = deliverUntil("delivered", "billing");
            leaveBehind(message, "state = '%s'".formatted(state));

            replay(start);

            assertThat(jdbc.queryForObject(
                            "select state from event_receipts_outbox where receipt = ?",
                            String.class,
                            UUID.fromString(message)))
                    .isEqualTo(state);
            assertThat(receiver.get("/messages/" + message).at("/attempts")).isEqualTo("1");
            leaveBehind(message, "state = 'confirmed'");
        }
    }
}
