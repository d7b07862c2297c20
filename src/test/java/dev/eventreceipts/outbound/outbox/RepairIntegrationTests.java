package dev.eventreceipts.outbound.outbox;

import static dev.eventreceipts.fixtures.AwaitDefaults.PROMPTLY;
import static dev.eventreceipts.outbound.outbox.ScriptedTargets.SUCCEED;
import static dev.eventreceipts.outbound.outbox.ScriptedTargets.longError;
import static dev.eventreceipts.outbound.outbox.ScriptedTargets.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.outbound.outbox.ScriptedTargets.Reaction;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.htmlunit.html.DomNode;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import tools.jackson.databind.JsonNode;

/** The team's own code fails. An operator sees why, under one name for each outcome, and retries. */
@Tag("slow")
class RepairIntegrationTests {

    @Nested
    @Tag("h2")
    @OnH2
    class OnH2Tests extends Cases {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends Cases {}

    abstract static class Cases extends AbstractOutboxIntegrationTests {

        private static final String NEVER = "timestamp with time zone '2100-01-01 00:00:00+00'";

        @BeforeEach
        @AfterEach
        void removeMessages() {
            List.of("billing", "mail", "reminders", "invoices").forEach(this::removeMessages);
        }

        @Test
        void newestErrorIsShownWithoutItsMiddleAndEqualAttemptsAreFolded() throws IOException {
            String message = deliverUntil("failed", "billing", status(400), longError());
            for (int i = 0; i < 3; i++) {
                retry("/messages/" + message + "/retry");
                awaitOutcome(message, "failed");
            }

            HtmlPage page = open("/console/receipts/" + message);

            assertThat(page.<DomNode>querySelector("pre.error").getTextContent())
                    .contains(" #4 ", "x".repeat(2_500), "x […] x")
                    .endsWith("x the cause");
            assertThat(page.asNormalizedText()).contains("Failed in billing@1", "POST http://");
            assertThat(page.querySelectorAll(".timeline .rejected"))
                    .map(DomNode::asNormalizedText)
                    .satisfiesExactly(
                            first -> assertThat(first).contains("1 attempt failed in billing@1: status 400"),
                            others -> assertThat(others).contains("3 attempts failed in billing@1: status 422"));
            assertThat(receiver.get("/messages/" + message)
                            .body()
                            .path("history")
                            .findValuesAsString("answer"))
                    .map(String::length)
                    .containsExactly(4_096, 200, 200, 0);
        }

        @Test
        void onlyTheLastTenAttemptsAreStored() throws IOException {
            String message = deliverUntil("failed", "billing", status(422));
            for (int i = 0; i < 10; i++) {
                retry("/messages/" + message + "/retry");
                awaitOutcome(message, "failed");
            }

            assertThat(readEvent(message)).contains("At least 10 attempts failed");
        }

        @Test
        void exceptionOfAHandlerIsShownWithItsMethodAndItsFrames() throws IOException {
            String message = deliverUntil("retrying", "invoices", call -> {
                throw new IllegalStateException("never");
            });

            assertThat(readEvent(message))
                    .containsSubsequence(
                            "Retrying in invoices@1",
                            "IllegalStateException in RepairIntegrationTests.Cases.exceptionOfAHandler",
                            "java.lang.IllegalStateException: never",
                            "(RepairIntegrationTests.java:");
        }

        @Test
        void retryOnTheEventsPageIsOneClickWithoutAReason(CapturedOutput log) throws IOException {
            String message = deliverUntil("failed", "mail", status(422), SUCCEED);
            assertThat(log).contains("to mail: status 422. The event is failed");

            open("/console/receipts/" + message)
                    .<HtmlButton>querySelector("button[value=RETRY]")
                    .click();

            awaitOutcome(message, "delivered");
            assertThat(readEvent(message)).contains("anonymous retried it for mail@1");
        }

        @Test
        void retryOfAnEventThatMayHaveArrivedNeedsAReasonEvenAfterItWasDismissed() throws IOException {
            String message = deliverUntil("uncertain", "mail", status(500), SUCCEED);
            String path = "/messages/" + message + "/retry";

            assertThat(retry(path).at("/detail")).contains("reason is required", "process it twice");
            assertThat(retry("/messages/retry?outcome=uncertain").status()).isEqualTo(400);
            assertThat(readEvent(message)).contains("process it twice", "Confirm");

            decide(message, "dismiss");
            assertThat(retry(path).status()).isEqualTo(400);
            assertThat(retry("/messages/retry?outcome=dismissed").status()).isEqualTo(400);
            assertThat(submit(open("/console/receipts/" + message), "Retry")).contains("“repaired”");
            awaitOutcome(message, "delivered");
        }

        @Test
        void incidentNamesTheConsumerCountsAllFailingEventsAndRetriesAllButTheUncertain() throws IOException {
            List<String> failed = List.of(
                    deliverUntil("failed", "mail", status(422), SUCCEED),
                    deliverUntil("failed", "mail", status(422), SUCCEED));
            String uncertain = deliverUntil("uncertain", "mail", status(500), SUCCEED);
            String retrying = deliverUntilRetrying("mail", status(400), SUCCEED);
            String ofOtherConsumer = deliverUntil("failed", "billing", status(422), SUCCEED);

            JsonNode incident = findIncident("mail@1");
            assertThat(incident.path("count").asInt()).isEqualTo(4);
            assertThat(incident.path("title").asString()).isEqualTo("Events of mail@1 are failing");
            assertThat(incident.path("detail").asString())
                    .startsWith("The causes: status 422; ")
                    .endsWith("Events: 1 retrying, 2 failed, 1 uncertain.");

            HtmlPage page = open("/console/incidents/" + incident.path("id").asString());
            assertThat(page.querySelectorAll(".cause h2")).hasSize(3);
            assertThat(page.getAnchorByText("1 uncertain").<HtmlPage>click().asNormalizedText())
                    .contains("process it twice");
            String failedSince = deliverUntil("failed", "mail", status(422), SUCCEED);
            assertThat(page.<HtmlButton>getHtmlElementById("retry-all")
                            .<HtmlPage>click()
                            .asNormalizedText())
                    .contains("applied to 4 events");

            failed.forEach(message -> awaitOutcome(message, "delivered"));
            awaitOutcome(retrying, "delivered");
            awaitOutcome(failedSince, "delivered");
            assertThat(awaitOutcome(uncertain, "uncertain").body().path("history"))
                    .hasSize(1);
            assertThat(awaitOutcome(ofOtherConsumer, "failed").body().path("history"))
                    .hasSize(1);
        }

        @Test
        void consumersThatShareATargetHaveAnIncidentEach() {
            deliverUntil("failed", "mail", status(422));
            deliverUntil("failed", "reminders", status(400));

            assertThat(findIncident("mail@1").path("detail").asString()).startsWith("The cause: status 422.");
            assertThat(findIncident("reminders@1").path("detail").asString()).startsWith("The cause: status 400.");
        }

        @Test
        void causeShowsItsNewestError() throws IOException {
            String first = deliverUntil("failed", "billing", longError());
            deliverUntil("failed", "billing", longError());
            retry("/messages/" + first + "/retry");
            String newest = awaitOutcome(first, "failed").at("/event/id");

            assertThat(open("/console/consumer?id=billing@1")
                            .<DomNode>querySelector("pre.error")
                            .getTextContent())
                    .startsWith("<b>" + newest + " #2");
        }

        /** Its instance may have been killed after the target had processed the event. */
        @Test
        void retryLeavesAnAttemptWithoutAResultAlone() {
            String message = deliverUntil("failed", "mail", status(422), SUCCEED);
            leaveBehind(message, "consumer = 'crowd@1', state = 'sending', due_at = changed_at");

            assertThat(retry("/messages/retry?consumer=crowd@1").at("/changed")).isEqualTo("0");

            assertThat(decide(message, "dismiss").status()).isEqualTo(200);
            assertThat(retry("/messages/" + message + "/retry").at("/detail")).contains("reason is required");
            removeMessages("crowd");
        }

        @ParameterizedTest
        @CsvSource({
            "waiting, false, pending",
            "pending, false, pending",
            "sending, false, pending",
            "waiting, true, retrying",
            "pending, true, retrying",
            "sending, true, retrying",
            "failed, true, failed",
            "uncertain, true, uncertain",
            "confirmed, false, delivered",
            "dismissed, false, dismissed",
            "superseded, false, superseded"
        })
        void eachStateHasTheSameNameEverywhere(String state, boolean hasFailed, String outcome) throws IOException {
            String id = ReceiverClient.newId();
            String message = awaitOutcome(deliver(id, "billing"), "delivered").at("/id");
            leaveBehind(
                    message,
                    "state = '%s', due_at = %s, failed_at = %s"
                            .formatted(state, NEVER, hasFailed ? "changed_at" : "null"));
            Map<String, String> headers =
                    EventBuilder.order().id(id).type("billing").headers();

            assertThat(List.of(
                            receiver.post("/events", headers, ReceiverClient.data(1, "paid"))
                                    .at("/receipts/0/outcome"),
                            receiver.get("/receipts/" + message).at("/outcome"),
                            receiver.get("/receipts?id=" + id + "&outcome=" + outcome)
                                    .at("/items/0/outcome"),
                            receiver.get("/messages/" + message).at("/outcome"),
                            receiver.get("/messages?consumer=billing@1&outcome=" + outcome)
                                    .at("/items/0/outcome")))
                    .containsOnly(outcome);
            String other = outcome.equals("pending") ? "retrying" : "pending";
            assertThat(receiver.get("/messages?consumer=billing@1&outcome=" + other)
                            .text())
                    .doesNotContain(message);
            assertThat(open("/console/receipts/" + message)
                            .<DomNode>querySelector("h1")
                            .getTextContent())
                    .startsWithIgnoringCase(outcome);
        }

        /** A message that is retried by itself would be delivered before the test has looked at it. */
        private String deliverUntilRetrying(String target, Reaction... reactions) {
            String message = deliverUntil("failed", target, reactions);
            leaveBehind(message, "state = 'pending', due_at = " + NEVER);
            return message;
        }

        private Response retry(String path) {
            return receiver.post(path, Map.of(), "");
        }

        private JsonNode findIncident(String consumer) {
            return await().atMost(PROMPTLY)
                    .until(
                            () -> receiver.get("/incidents")
                                    .items()
                                    .valueStream()
                                    .filter(each -> each.path("kind").asString().equals("events-failing"))
                                    .filter(each ->
                                            each.path("subject").asString().equals(consumer))
                                    .toList(),
                            found -> found.size() == 1)
                    .get(0);
        }
    }
}
