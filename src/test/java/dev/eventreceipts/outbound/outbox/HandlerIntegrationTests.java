package dev.eventreceipts.outbound.outbox;

import static dev.eventreceipts.outbound.outbox.ScriptedTargets.SUCCEED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.outbound.outbox.ScriptedTargets.Gate;
import dev.eventreceipts.outbound.outbox.ScriptedTargets.Reaction;
import dev.eventreceipts.outbound.worker.WorkerManager;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;

/** How handlers get their events: exactly once, even if they fail, hang or are lost with their instance. */
class HandlerIntegrationTests {

    @Nested
    @Tag("h2")
    @OnH2
    class OnH2Tests extends Cases {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends Cases {}

    private static final class UnprintableError extends Error {

        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new AssertionError("no message");
        }
    }

    abstract static class Cases extends AbstractOutboxIntegrationTests {

        @Test
        void handlerIsCalledOnceMoreForAResend() {
            String id = ReceiverClient.newId();
            String message = awaitOutcome(deliver(id, "invoices"), "delivered").at("/id");
            jdbc.update("delete from invoice where event = ?", id);

            resend("/messages/" + message + "/resend");

            awaitOutcome(message, "delivered");
            assertThat(jdbc.queryForList("select 1 from invoice where event = ?", id))
                    .hasSize(1);
        }

        @Test
        void attemptsWithoutAResultAreLoggedShownAndWaitLongerEachTime(CapturedOutput log) {
            String id = ReceiverClient.newId();
            String message = awaitOutcome(deliver(id, "invoices"), "delivered").at("/id");
            Map<Integer, Duration> delays = Map.of(4, Duration.ofMinutes(2), 5, Duration.ofMinutes(10));

            delays.forEach((attempts, delay) -> {
                leaveBehind(
                        message,
                        "state = 'sending', retry = false, due_at = changed_at, attempts = %s, failures = %s"
                                .formatted(attempts, attempts - 1));
                await().until(() -> count("invoices", "state = 'pending' and receipt = '%s'".formatted(message)) == 1);
                Instant due = Instant.parse(awaitOutcome(message, "retrying").at("/dueAt"));
                assertThat(Duration.between(Instant.now(), due)).isCloseTo(delay, delay.dividedBy(3));
            });

            String lost = "called, no result: the receiver was stopped";
            assertThat(receiver.get("/messages/" + message)
                            .body()
                            .path("history")
                            .findValuesAsString("result"))
                    .containsExactly(lost, lost, "committed");
            assertThat(receiver.get("/messages/" + message).at("/history/0/code"))
                    .isEqualTo("lost");
            assertThat(receiver.get("/backlogs").text()).contains(lost);
            await().untilAsserted(() -> assertThat(log).containsPattern("Attempt 5 .*" + id + ".* has no result"));
            decide(message, "dismiss");
        }

        @Test
        void handlerThatHangsDelaysNoDelivery() {
            Gate gate = new Gate();
            String message = deliver(ReceiverClient.newId(), "invoices", gate);
            gate.awaitCall();
            awaitOutcome(deliver(ReceiverClient.newId(), "billing"), "delivered");
            awaitOutcome(deliver(ReceiverClient.newId(), "invoices"), "delivered");
            gate.open();
            awaitOutcome(message, "delivered");
        }

        @ParameterizedTest
        @Tag("slow")
        @ValueSource(booleans = {false, true})
        void messagesLeasedInAdvanceGoBackIfTheHandlerHangsOrTheInstanceStops(
                boolean stops, @ReceiverBean WorkerManager outbox) {
            removeMessages("invoices");
            deliverMany(20, "invoices").forEach(message -> awaitOutcome(message, "delivered"));
            List<String> ids = Stream.generate(ReceiverClient::newId).limit(10).toList();
            Gate gate = new Gate();
            ids.forEach(id -> targets.script(id, gate));
            String event = """
                    {"specversion":"1.0", "id":"%s", "source":"%s", "type":"invoices", "data":%s}""";
            receiver.post(
                    "/events",
                    Map.of("Content-Type", "application/cloudevents-batch+json"),
                    ids.stream()
                            .map(id -> event.formatted(id, ReceiverClient.SOURCE, ReceiverClient.data(1, "paid")))
                            .toList()
                            .toString());
            gate.awaitCall();

            var stop = CompletableFuture.runAsync(stops ? outbox::stop : () -> {});
            try {
                await().until(() -> count("invoices", "state = 'pending' and attempts = 0") >= 6);
            } finally {
                gate.open();
                stop.join();
                outbox.start();
            }

            await().until(() -> count("invoices", "state = 'confirmed' and attempts = 1") == 30);
        }

        @Test
        @Tag("slow")
        void handlerThatHangsIsRolledBackAndItsEventCanBeDismissed() throws IOException {
            String held = ReceiverClient.newId();
            Gate gate = new Gate();
            String message = deliver(held, "hasty", gate);

            await().untilAsserted(() -> assertThat(receiver.get("/messages/" + message)
                            .body()
                            .path("history")
                            .findValuesAsString("answer"))
                    .contains("An earlier call has still not returned.")
                    .last()
                    .asString()
                    .startsWith("The transaction was rolled back."));
            assertThat(receiver.get("/console/receipts/" + message).text())
                    .containsPattern("hasty\\S*: No answer within 2 s");
            // The handler's row would block this one, or make it a duplicate.
            jdbc.update("insert into invoice values (?)", held);
            awaitOutcome(deliver(ReceiverClient.newId(), "hasty"), "delivered");
            leaveBehind(message, "state = 'pending', lease = null, due_at = current_timestamp + interval '1' hour");
            try (WebClient browser = Browsers.withoutScripts()) {
                HtmlPage page = browser.getPage(receiver.request("/console/receipts/" + message)
                        .build()
                        .uri()
                        .toURL());
                press(page, "Dismiss");
            } finally {
                gate.open();
            }
            awaitOutcome(message, "dismissed");
        }

        @Test
        void noErrorOrInterruptOfAHandlerStopsItsWorker() {
            List<String> failed = deliverMany(5, "invoices", call -> {
                throw new UnprintableError();
            });
            failed.forEach(message -> awaitOutcome(message, "retrying"));

            deliverUntil("delivered", "invoices", call -> Thread.currentThread().interrupt());
            deliverUntil("delivered", "invoices");
            removeMessages("invoices");
        }

        @Test
        void handlerChangesItsTablesExactlyOnce(CapturedOutput log) {
            String id = ReceiverClient.newId();
            Reaction fail = call -> {
                throw new IOException("printing has failed", new IOException("no \0 paper"));
            };
            Response confirmed = awaitOutcome(deliver(id, "invoices", fail, SUCCEED), "delivered");
            assertThat(confirmed.at("/attempts")).isEqualTo("2");
            assertThat(confirmed.body().path("history").findValuesAsString("result"))
                    .satisfiesExactly(
                            result -> assertThat(result).isEqualTo("committed"),
                            result -> assertThat(result).startsWith("IOException in "));
            assertThat(confirmed.at("/history/1/answer")).startsWith("java.io.IOException: printing has failed");
            assertThat(log).containsPattern(id + " .* to invoices has failed: java.io.IOException: no   paper");
            assertThat(jdbc.queryForObject("select count(*) from invoice where event = ?", Integer.class, id))
                    .isEqualTo(1);
        }
    }
}
