package dev.eventreceipts.outbound.outbox;

import static dev.eventreceipts.fixtures.AwaitDefaults.PROMPTLY;
import static dev.eventreceipts.outbound.outbox.ScriptedTargets.SUCCEED;
import static dev.eventreceipts.outbound.outbox.ScriptedTargets.longError;
import static dev.eventreceipts.outbound.outbox.ScriptedTargets.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RejectionFilters;
import dev.eventreceipts.operations.replay.DismissalService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.htmlunit.FailingHttpStatusCodeException;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Value;

/** What the console shows about messages, and the decisions that operators make there. */
@Tag("slow")
class OutboxConsoleIntegrationTests {

    @Nested
    @Tag("h2")
    @OnH2
    class OnH2Tests extends Cases {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends Cases {}

    abstract static class Cases extends AbstractOutboxIntegrationTests {

        @Test
        void historyShowsTheStoredOutcomesAndIsNotRedAfterARetry() throws IOException {
            String id = ReceiverClient.newId();
            String message = deliver(id, "billing", status(422), SUCCEED);
            String page = "/console/event?source=" + ReceiverClient.SOURCE + "&id=" + id;
            jdbc.update(
                    "update event_receipts_outbox set history = replace(history, 'status 422', 'handled') where receipt = ?",
                    UUID.fromString(awaitOutcome(message, "failed").at("/id")));
            assertThat(open(page).querySelectorAll(".timeline .rejected")).hasSize(1);

            receiver.postJson("/messages/retry?consumer=billing@1&outcome=failed&id=" + id, "{\"reason\":\"test\"}");
            awaitOutcome(message, "delivered");

            assertThat(open(page).querySelectorAll("main .rejected, main .bad")).isEmpty();
            assertThat(open(page).querySelectorAll(".timeline .delivered")).hasSize(1);
        }

        @Test
        void failingTargetIsAnIncidentAndEachEventKeepsItsOwnAnswer() throws IOException {
            removeMessages("billing");
            List<String> messages = deliverMany(12, "billing", status(422), longError());
            await().until(() -> count("billing", "state = 'failed'") == 12);
            assertThat(open("/console").asNormalizedText())
                    .containsPattern("Events of billing@1 are failing\\s*The cause: status 422. Events: 12 failed.")
                    .containsPattern("\\d+ events are not delivered yet");
            assertThat(open("/console/consumer?id=billing@1").asNormalizedText())
                    .containsSubsequence("status 422", "12 failed")
                    .doesNotContain("Confirm");
            assertThat(receiver.get("/backlogs").items())
                    .filteredOn(backlog -> backlog.path("consumer").asString().equals("billing@1"))
                    .map(backlog -> backlog.at("/failures/0/cause/events").asString())
                    .containsExactly("12");

            submit(open("/console/consumer?id=billing@1"), "Retry all");

            for (String message : messages) {
                Response failed = awaitOutcome(message, "failed");
                assertThat(failed.at("/history/0/answer")).contains(failed.at("/event/id"));
            }
        }

        @Test
        void eachCauseHasAnAnswerOfTheTargetHoweverOldItIs() throws IOException {
            removeMessages("billing");
            String old = ReceiverClient.newId();
            awaitOutcome(deliver(old, "billing", longError()), "failed");
            deliverMany(5, "billing", status(400));
            await().until(() -> count("billing", "state = 'failed'") == 6);

            assertThat(open("/console/consumer?id=billing@1").asNormalizedText())
                    .containsPattern("(?s)status 422.*<b>" + old);
            removeMessages("billing");
        }

        @Test
        void consumersThatShareATargetAreDecidedSeparatelyEvenIfOneHasEnded() throws IOException {
            removeMessages("mail");
            String own = deliverUntil("failed", "mail", status(422));
            String other = deliverUntil("failed", "mail", status(422));
            jdbc.update("update event_receipts_receipt set consumer = 'ended@1' where id = ?", UUID.fromString(other));
            leaveBehind(other, "consumer = 'ended@1'");
            HtmlPage page = open("/console/consumer?id=mail@1");

            assertThat(submit(page, "Dismiss 1 failed event")).contains("applied to 1 event.");

            awaitOutcome(own, "dismissed");
            HtmlPage ended = open("/console/consumer?id=ended@1");
            assertThat(ended.asNormalizedText())
                    .contains("has ended", "1 failed")
                    .doesNotContain("Retry");
            submit(ended, "Dismiss 1 failed event");
            awaitOutcome(other, "dismissed");
        }

        @ParameterizedTest
        @CsvSource({
            "Retry, failed, 422, retried, resend, retry or confirm or dismiss, retry or dismiss",
            "Resend, delivered, 200, resent, retry, resend, resend",
            "Dismiss, failed, 422, dismissed, resend, retry or confirm or dismiss, retry or dismiss",
            "Confirm, uncertain, 500, confirmed, resend, retry or confirm or dismiss, retry or confirm or dismiss"
        })
        void buttonApiAndAuditLogUseTheSameVerb(
                String label,
                String state,
                int status,
                String pastTense,
                String wrongVerb,
                String advice,
                String bulkAdvice)
                throws IOException {
            removeMessages("mail");
            String verb = label.toLowerCase(Locale.ROOT);
            String message = deliverUntil(state, "mail", status(status));
            HtmlPage page =
                    open(state.equals("delivered") ? "/console/receipts/" + message : "/console/consumer?id=mail@1");
            List<HtmlButton> buttons = page.getByXPath("//button[@name='decision']");
            assertThat(buttons)
                    .allSatisfy(button ->
                            assertThat(button.getTextContent()).startsWithIgnoringCase(button.getValueAttribute()))
                    .anyMatch(button -> button.getTextContent().startsWith(label));
            assertThat(decide(message, wrongVerb).at("/detail")).contains("use " + advice);
            assertThat(resend("/messages/" + wrongVerb + "?consumer=mail@1&outcome=" + state)
                            .at("/detail"))
                    .contains("use " + bulkAdvice);

            assertThat(resend("/messages/" + message + "/" + verb).status()).isEqualTo(200);

            assertThat(receiver.get("/audit?target=/messages/" + message).at("/items/0/action"))
                    .isEqualTo(verb + "-message");
            assertThat(open("/console/activity?limit=1").asNormalizedText()).contains(pastTense + " an event");
            assertThat(readEvent(message)).contains("anonymous " + pastTense);
        }

        @Test
        void retryClosesTheCircuitBreaker() throws IOException {
            removeMessages("serial");
            var status = new AtomicInteger(503);
            deliverMany(5, "serial", call -> status(status.get()).to(call));
            await().until(() -> count("serial", "state = 'pending' and result is not null") == 5);
            assertThat(backlogs.find("serial@1").circuitBreakerOpen()).isTrue();
            jdbc.update(
                    "update event_receipts_outbox set due_at = timestamp with time zone '2100-01-01 00:00:00+00', state = 'pending', lease = null where consumer = 'serial@1'");
            status.set(200);
            HtmlPage incident = open("/console/consumer?id=serial@1");
            assertThat(incident.asNormalizedText()).contains("next automatic attempt is at 2100-01-01", "5 retrying");
            assertThat(incident.getAnchorByText("Events of serial@1 do not reach serial")
                            .<HtmlPage>click()
                            .asXml())
                    .contains("/console/runbooks#target-unreachable");
            assertThat(open("/console").asNormalizedText())
                    .contains("circuit breaker open, next attempt at 2100-01-01");

            submit(incident, "Retry all");

            await().atMost(PROMPTLY).until(() -> count("serial", "state = 'confirmed'") == 5);
            assertThat(open("/console/consumer?id=serial@1").asNormalizedText())
                    .doesNotContain("retrying", "Retry", "do not reach");
        }

        /** The circuit breaker of an instance stays open if another instance delivers the whole backlog. */
        @Test
        void openCircuitBreakerIsNotShownOnceNoMessageWaits() throws IOException {
            removeMessages("serial");
            deliverMany(5, "serial", status(503));
            await().until(() -> backlogs.find("serial@1").circuitBreakerOpen());

            removeMessages("serial");

            assertThat(backlogs.find("serial@1").circuitBreakerOpen()).isFalse();
            assertThat(open("/console").asNormalizedText()).doesNotContain("circuit breaker open");
            deliverUntil("delivered", "serial");
        }

        @Test
        void uncertainEventsOfATargetThatIsNotIdempotentNeedTheirOwnDecision() throws IOException {
            removeMessages("mail");
            String uncertain = deliverUntil("uncertain", "mail", status(500), status(500), SUCCEED);
            String failed = deliverUntil("failed", "mail", status(422), SUCCEED);
            assertThat(submit(open("/console/consumer?id=mail@1&outcome=failed"), "Retry selected"))
                    .contains("applied to 1 event.", "1 uncertain");
            awaitOutcome(failed, "delivered");
            assertThat(awaitOutcome(uncertain, "uncertain").body().path("history"))
                    .hasSize(1);

            HtmlPage incident = open("/console/consumer?id=mail@1");
            deliverUntil("uncertain", "mail", status(500)); // not on the page
            assertThat(submit(incident, "Retry 1 uncertain event")).contains("applied to 1 event.");
            assertThat(awaitOutcome(uncertain, "uncertain").body().path("history"))
                    .hasSize(2);
        }

        @Test
        void uncertainEventsAreDecidedByCauseAndEachKeepsATrace() throws IOException {
            removeMessages("mail");
            List<String> errors = deliverMany(2, "mail", status(500), SUCCEED);
            List<String> unanswered = deliverMany(3, "mail", status(408), SUCCEED);
            await().until(() -> count("mail", "state = 'uncertain'") == 5);
            HtmlPage incident = open("/console/consumer?id=mail@1");
            assertThat(incident.asNormalizedText())
                    .containsSubsequence(
                            "status 408",
                            "3 uncertain",
                            "status 500",
                            "2 uncertain",
                            "Look up the uncertain events in POST http://");

            assertThat(submit(press(incident, "Retry 2 uncertain events"), "Retry 2 events"))
                    .contains("applied to 2 events.")
                    .doesNotContain("status 500");

            errors.forEach(message -> awaitOutcome(message, "delivered"));
            incident = open("/console/consumer?id=mail@1");
            assertThat(incident.asNormalizedText()).contains("3 uncertain");
            assertThat(open("/console").asNormalizedText()).doesNotContain("do not reach mail");
            assertThat(submit(open("/console/consumer?id=mail@1"), "Retry 3 uncertain events"))
                    .contains("Retry 3 events?", "process them twice");
            HtmlPage list = incident.getAnchorByText("3 uncertain").click();
            assertThat(list.asNormalizedText()).contains("mail order-104", "status 408");
            list.getElementByName("message").click();
            assertThat(submit(list, "Confirm selected")).contains("applied to 1 event.");
            HtmlPage question = press(open("/console/consumer?id=mail@1"), "Dismiss 2 uncertain events");
            assertThat(count("mail", "state = 'uncertain'")).isEqualTo(2);
            assertThat(submit(question, "Dismiss 2 events")).contains("No unfinished events are left");

            assertThat(readEvent(errors.get(0))).containsPattern("anonymous retried it for mail@1\\s*“repaired”");
            // The page lists them by the end of their attempts, which ran at the same time.
            assertThat(List.of(
                            readEvent(unanswered.get(0)), readEvent(unanswered.get(1)), readEvent(unanswered.get(2))))
                    .satisfiesExactlyInAnyOrder(
                            page -> assertThat(page).contains("anonymous dismissed it for mail"),
                            page -> assertThat(page).contains("anonymous dismissed it for mail"),
                            page -> assertThat(page).contains("anonymous confirmed that it has arrived at mail"));
            assertThat(open("/console/activity").asNormalizedText())
                    .containsPattern("retried 2 events: “repaired”\\s+for mail")
                    .containsPattern("confirmed an event: “repaired”\\s+\\S+ for mail");
        }

        @Test
        void recoveredTargetAsksForNoDecisionAboutEventsThatAreRetried() throws IOException {
            removeMessages("mail");
            deliverUntil("uncertain", "mail", status(500));
            jdbc.update("""
                    update event_receipts_outbox
                    set state = 'pending', due_at = timestamp with time zone '2100-01-01 00:00:00+00'
                    where consumer = 'mail@1'""");
            deliverUntil("delivered", "mail");

            assertThat(open("/console/consumer?id=mail@1").asNormalizedText())
                    .contains("1 retrying", "next automatic attempt")
                    .doesNotContain("Dismiss", "Confirm");
            removeMessages("mail");
        }

        @Test
        void decisionAboutSeveralCausesAsksFirstAndCountsEach() throws IOException {
            removeMessages("mail");
            deliverUntil("uncertain", "mail", status(500));
            deliverUntil("uncertain", "mail", status(408));
            HtmlPage list = open("/console/consumer?id=mail@1&outcome=uncertain");
            list.getElementByName("all").click();

            assertThat(submit(list, "Retry selected"))
                    .containsPattern("uncertain: status 408\\s+1\\s+mail@1, uncertain: status 500\\s+1");
            assertThat(count("mail", "state = 'uncertain'")).isEqualTo(2);
        }

        @Test
        void replayedEventKeepsItsFirstTimeAndShowsWhoDecidedAmongMany(
                @ReceiverBean DismissalService dismissals, @Value("${event-receipts.contracts}") String contracts)
                throws IOException {
            String replayed = ReceiverClient.newId();
            String dismissed = ReceiverClient.newId();
            for (String id : List.of(replayed, dismissed)) {
                Map<String, String> headers =
                        EventBuilder.order().id(id).type("late").headers();
                receiver.post("/events", headers, ReceiverClient.data(1, "paid"));
            }
            String firstSeenAt =
                    receiver.items("/rejections", replayed).at("/0/firstSeenAt").asString();
            dismissals.dismissAll(RejectionFilters.of(Map.of("id", dismissed)), "ada", "a test");
            Files.writeString(Path.of(contracts, "late.yaml"), "{ id: late@1, types: [late] }");
            receiver.postJson("/replays", """
                    {"rejections":{"type":"late"},"operator":"bob","reason":"wanted"}""");
            await().until(() -> !receiver.items("/receipts", replayed).isEmpty());

            String event = "/console/event?source=" + ReceiverClient.SOURCE + "&id=";
            assertThat(open(event + replayed).asNormalizedText())
                    .containsSubsequence("rejected it", "bob replayed it", "“wanted”", "late@1 accepted it");
            assertThat(open(event + dismissed).asNormalizedText())
                    .containsPattern("ada dismissed the rejection\\s*“a test”");
            assertThat(open("/console/events?outcome=rejected&type=late").asNormalizedText())
                    .contains("order-104");
            Response receipts = receiver.get("/receipts?id=" + replayed);
            assertThat(receipts.at("/items/0/receivedAt")).isEqualTo(firstSeenAt);
            String recordedAt = receipts.at("/items/0/recordedAt");
            assertThat(open("/console/events?type=late&receivedTo=" + recordedAt)
                            .asNormalizedText())
                    .contains(replayed, "order-104", "later, at");
            assertThat(receiver.get("/receipts?receivedFrom=" + recordedAt).text())
                    .doesNotContain(replayed);
        }

        @Test
        void decisionNeedsASelectionOrCoversWhatTheFilterSelects() throws IOException {
            removeMessages("mail");
            deliverUntil("uncertain", "mail", status(408));
            deliverUntil("uncertain", "mail", status(408));
            deliverUntil("uncertain", "mail", status(500));
            String filtered = "/console/consumer?id=mail@1&outcome=uncertain&result=status+408";
            HtmlPage unselected = open(filtered);
            assertThatExceptionOfType(FailingHttpStatusCodeException.class)
                    .isThrownBy(() -> press(unselected, "Confirm selected"))
                    .satisfies(e ->
                            assertThat(e.getResponse().getContentAsString()).contains("Select at least one event"));

            HtmlPage list = open(filtered);
            list.getElementByName("all").click();

            assertThat(submit(list, "Confirm selected")).contains("applied to 2 events.");
            assertThat(count("mail", "state = 'confirmed' and result = 'status 408'"))
                    .isEqualTo(2);
        }
    }
}
