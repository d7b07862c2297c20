package dev.eventreceipts.outbound.outbox;

import static dev.eventreceipts.outbound.outbox.ScriptedTargets.SUCCEED;
import static dev.eventreceipts.outbound.outbox.ScriptedTargets.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.operations.message.MessageSearch;
import dev.eventreceipts.operations.search.ReceiptSearch;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.AfterReturningAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.context.request.RequestContextHolder;

/** How operators find messages, and retry, resend, confirm or dismiss them. */
class DecisionIntegrationTests {

    @Nested
    @Tag("h2")
    @OnH2
    class OnH2Tests extends Cases {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends Cases {}

    abstract static class Cases extends AbstractOutboxIntegrationTests {

        @Test
        @Tag("slow")
        void thousandsAreSentAgainWithOneRequest() {
            jdbc.batchUpdate(
                    "insert into event_receipts_outbox (receipt, consumer, state) values (?, 'crowd@1', 'failed')",
                    Stream.generate(() -> new Object[] {UUID.randomUUID()})
                            .limit(2000)
                            .toList());
            Response response =
                    receiver.postJson("/messages/retry?consumer=crowd@1&outcome=failed", "{\"reason\":\"test\"}");
            assertThat(response.status()).isEqualTo(202);
            // On a slow machine, the background begins before the request has ended.
            assertThat(response.body().path("changed").intValue()).isBetween(1000, 1999);
            await().until(() -> count("crowd", "state = 'pending' and due_at <= current_timestamp") == 2000);
            jdbc.update("delete from event_receipts_outbox where consumer = 'crowd@1'");
        }

        @Test
        void messageThatMovesDuringTheSearchIsListed(@ReceiverBean MessageSearch messageSearch) {
            removeMessages("mail");
            String message = deliverUntil("uncertain", "mail", status(500));

            Response page = getWhileMoving(
                    "/messages?consumer=mail@1", messageSearch, "messageQueries", message, "state = 'failed'");

            assertThat(page.body().findValuesAsString("id")).contains(message);
        }

        @Test
        void receiptWhoseMessageMovesDuringTheSearchIsListed(@ReceiverBean ReceiptSearch receiptSearch) {
            String message = deliverUntil("uncertain", "mail", status(500));
            leaveBehind(message, "state = 'pending', due_at = current_timestamp + interval '1' hour");
            // A consumer with few receipts is searched without the states of its messages.
            String addTraffic = "update event_receipts_traffic set events = events + ? where consumer = 'mail@1'";
            jdbc.update(addTraffic, 10_000);

            Response page = getWhileMoving(
                    "/receipts?outcome=retrying", receiptSearch, "messageQueries", message, "state = 'waiting'");

            jdbc.update(addTraffic, -10_000);
            assertThat(page.body().findValuesAsString("id")).contains(message);
        }

        /** Changes a message in another transaction, as soon as the search has called the bean in this field once. */
        private Response getWhileMoving(String path, Object search, String field, String message, String change) {
            Object original = Objects.requireNonNull(ReflectionTestUtils.getField(search, field));
            var hasMoved = new AtomicBoolean();
            var proxy = new ProxyFactory(original);
            proxy.addAdvice((AfterReturningAdvice) (result, method, arguments, target) -> {
                boolean isRequest = RequestContextHolder.getRequestAttributes() != null;
                if (isRequest && !hasMoved.getAndSet(true)) {
                    CompletableFuture.runAsync(() -> leaveBehind(message, change))
                            .join();
                }
            });
            ReflectionTestUtils.setField(search, field, proxy.getProxy());
            try {
                Response response = receiver.get(path);
                assertThat(hasMoved).isTrue();
                return response;
            } finally {
                ReflectionTestUtils.setField(search, field, original);
                removeMessages("mail");
            }
        }

        @Test
        void deliveredEventIsSentAgainAfterAWarningWithANewKey() throws IOException {
            String id = ReceiverClient.newId();
            String message = awaitOutcome(deliver(id, "billing", SUCCEED, status(500), SUCCEED), "delivered")
                    .at("/id");
            assertThat(decide(message, "retry").at("/detail")).contains("use resend");
            assertThat(decide(message, "resend").at("/detail")).contains("new Idempotency-Key", "processAgain");

            assertThat(resend("/messages/" + message + "/resend").status()).isEqualTo(200);
            awaitOutcome(message, "delivered");
            HtmlPage warning = press(open("/console/receipts/" + message), "Resend to billing@1…");
            assertThat(warning.asNormalizedText()).contains("will process them once more");
            assertThat(targets.callsOf(id)).hasSize(3);
            assertThat(submit(warning, "Resend 1 event")).contains("resent it to billing");
            awaitOutcome(message, "delivered");

            List<String> keys = targets.callsOf(id).stream()
                    .map(each -> each.headers().get("idempotency-key"))
                    .toList();
            assertThat(keys.get(2)).as("the retry of a resend").isEqualTo(keys.get(1));
            assertThat(List.of(keys.get(0), keys.get(1), keys.get(3))).doesNotHaveDuplicates();
            assertThat(receiver.get("/audit?target=/messages/" + message).at("/items/0/action"))
                    .isEqualTo("resend-message");
        }

        @Test
        void deliveredEventsAreSentAgainByFilterUnlessTheirDataAreRemoved() throws IOException {
            removeMessages("mail");
            List<String> ids = List.of(ReceiverClient.newId(), ReceiverClient.newId(), ReceiverClient.newId());
            List<String> messages = ids.stream().map(id -> deliver(id, "mail")).toList();
            String uncertain = deliverUntil("uncertain", "mail", status(500));
            messages.forEach(message -> awaitOutcome(message, "delivered"));
            jdbc.update(
                    "update event_receipts_event set data = null, data_removed = true where event_id = ?", ids.get(2));
            assertThat(resend("/messages/" + messages.get(2) + "/resend").at("/detail"))
                    .contains("has removed");
            assertThat(resend("/messages/" + uncertain + "/resend").status()).isEqualTo(409);

            messages.forEach(message -> leaveBehind(message, "result_version = 7"));
            HtmlPage consumer = open("/console/consumer?id=mail@1");
            consumer.<HtmlInput>getElementByName("resultVersion").setValue("7");
            assertThat(press(consumer, "Count events to resend").asNormalizedText())
                    .contains("delivered with result version 7", "Keep their results: " + ids.get(2) + ".");
            assertThat(resend("/messages/resend?consumer=mail@1&resultVersion=7")
                            .text())
                    .isEqualTo("""
                            {"changed":2,"withoutData":1,"rejected":0}""");
            messages.forEach(message -> awaitOutcome(message, "delivered"));

            assertThat(ids).map(id -> targets.callsOf(id).size()).containsExactly(2, 2, 1);
            assertThat(readEvent(messages.get(0))).contains("resent it to mail", "“test”");
        }

        @ParameterizedTest
        @CsvSource(delimiter = '|', textBlock = """
                resend?from=2020-01-01T00:00:00Z            | 400 | A resend needs an end
                resend?resultVersion=1                      | 409 | First deploy the fix with a higher resultVersion
                resend?resultVersion=0                      | 400 | resultVersion must be a number from 1
                resend?resultVersion=2&outcome=failed       | 400 | resultVersion selects only delivered events
                retry?resultVersion=2                       | 400 | You cannot retry by resultVersion
                confirm?resultVersion=2&outcome=uncertain   | 400 | You cannot confirm by resultVersion
                dismiss?resultVersion=2&outcome=failed      | 400 | You cannot dismiss by resultVersion
                """)
        void riskySelectionIsRejectedWithItsFix(String request, int status, String advice) {
            Response response = resend("/messages/" + request + "&consumer=billing@1");

            assertThat(response.status()).isEqualTo(status);
            assertThat(response.at("/detail")).contains(advice);
        }

        @Test
        void messageHasTheResultVersionOfItsContractAndItsBulkResendIsAuditedWithTheSelection() throws IOException {
            String id = ReceiverClient.newId();
            String message = deliver(id, "billing");
            assertThat(awaitOutcome(message, "delivered").at("/resultVersion")).isEqualTo("1");
            assertThat(readEvent(message)).contains("The last attempt of billing@1 had result version 1.");
            assertThat(receiver.get("/messages?resultVersion=1&id=" + id).items())
                    .hasSize(1);
            assertThat(receiver.get("/messages?resultVersion=2&id=" + id).items())
                    .isEmpty();

            String selection = "consumer=billing%401&from=2020-01-01T00:00:00Z&id=" + id;
            assertThat(resend("/messages/resend?" + selection).at("/changed")).isEqualTo("1");

            assertThat(receiver.get("/audit?action=resend-message").at("/items/0/target"))
                    .isEqualTo("/messages?" + selection);
            assertThat(readEvent(message)).contains("resent it to billing");
            HtmlPage activity = open("/console/activity");
            assertThat(activity.asNormalizedText()).contains("for billing@1, from=2020-01-01T00:00:00Z, id=" + id);
            HtmlPage resent = activity.getAnchorByText("resent an event").click();
            assertThat(resent.querySelectorAll("a.row"))
                    .singleElement()
                    .satisfies(link -> assertThat(link.getTextContent()).isEqualTo(id));
            awaitOutcome(message, "delivered");
        }

        @Test
        void bulkResendRejectsAnEndInTheFutureAndNamesTheLatestPossibleOne() {
            String id = ReceiverClient.newId();
            String message = deliver(id, "billing");
            awaitOutcome(message, "delivered");
            String until = "/messages/resend?consumer=billing@1&id=" + id + "&to=";

            Response rejected = resend(until + Instant.now().plusSeconds(30));

            assertThat(rejected.line()).isEqualTo("400  invalid-parameter");
            String namedTime = rejected.at("/detail").replaceAll(".* (\\S+Z) .*", "$1");
            assertThat(resend(until + namedTime).at("/changed")).isEqualTo("1");
            awaitOutcome(message, "delivered");
            assertThat(resend(until + namedTime).at("/changed")).isEqualTo("0");
        }

        @Test
        void consumersPageShowsAResendUntilItsJobHasEnded() throws IOException {
            String notice = "A resend is still running";
            resend("/messages/resend?consumer=billing@1&resultVersion=99");
            assertThat(open("/console/consumer?id=billing@1").asNormalizedText())
                    .doesNotContain(notice);
            String setState = """
                    update event_receipts_job set state = ?, next_step_at = current_timestamp + interval '1' hour
                    where created_at = (select max(created_at) from event_receipts_job)""";

            jdbc.update(setState, "RUNNING");

            assertThat(open("/console/consumer?id=billing@1").asNormalizedText())
                    .contains(notice);
            assertThat(open("/console/consumer?id=mail@1").asNormalizedText()).doesNotContain(notice);
            jdbc.update(setState, "FINISHED");
        }

        @ParameterizedTest
        @ValueSource(strings = {"retry?", "resend?", "confirm?outcome=uncertain&", "dismiss?outcome=failed&"})
        void bulkDecisionRejectsAMistypedName(String decision) {
            Response response = resend("/messages/" + decision + "consumer=biling");

            assertThat(response.line()).isEqualTo("400  invalid-parameter");
            assertThat(response.at("/detail")).startsWith("There is no consumer");
            assertThat(resend("/messages/" + decision + "consumer=billing@1&id=none")
                            .at("/changed"))
                    .isEqualTo("0");
        }

        /** If the parameter were ignored, the decision would cover the messages of all consumers. */
        @Test
        void bulkDecisionByTargetIsRejectedAndChangesNothing() {
            String message = deliverUntil("failed", "billing", status(422));

            Response response = receiver.postJson("/messages/dismiss?target=x&outcome=failed", "{\"reason\":\"test\"}");

            assertThat(response.line()).isEqualTo("400  invalid-parameter");
            assertThat(receiver.get("/messages/" + message).at("/outcome")).isEqualTo("failed");
        }

        @Test
        void listingMergesStatesAndGoesOnBehindMessagesThatDoNotMatch() {
            String name = ReceiverClient.newId();
            String consumer = name + "@1";
            List<String> messages = deliverMany(3, "billing");
            for (int i = 0; i < 3; i++) {
                awaitOutcome(messages.get(i), "delivered");
                jdbc.update(
                        "update event_receipts_outbox set consumer = ?, state = ?, changed_at = timestamp '200%d-01-01 00:00:00' where receipt = ?"
                                .formatted(3 - i),
                        consumer,
                        i == 1 ? "uncertain" : "failed",
                        UUID.fromString(messages.get(i)));
            }
            String query = "/messages?limit=2&consumer=" + consumer;
            Response first = receiver.get(query);
            Response second = receiver.get(query + "&cursor=" + first.at("/next"));
            assertThat(List.of(first.at("/items/0/id"), first.at("/items/1/id"), second.at("/items/0/id")))
                    .isEqualTo(messages);
            assertThat(second.body().path("next").isMissingNode()).isTrue();

            jdbc.update(
                    "insert into event_receipts_outbox (receipt, consumer, state) select cast(lpad(cast(n as varchar), 32, '0') as uuid), ?, 'failed' from generate_series(1, 500) as s (n)",
                    consumer);
            String filter = "?outcome=failed&type=billing&consumer=" + consumer;
            Response page = receiver.get("/messages" + filter);
            while (page.items().isEmpty()) {
                assertThat(page.at("/next")).isNotEmpty();
                page = receiver.get("/messages" + filter + "&cursor=" + page.at("/next"));
            }
            assertThat(page.at("/items/0/id")).isEqualTo(messages.get(0));
            receiver.postJson("/messages/dismiss" + filter, "{\"reason\":\"test\"}");
            await().untilAsserted(
                            () -> assertThat(count(name, "state = 'dismissed'")).isEqualTo(2));
            jdbc.update("delete from event_receipts_outbox where consumer = ?", consumer);
        }

        @Test
        void personDecidesAboutAnUnknownOutcome() {
            String id = ReceiverClient.newId();
            String message = deliver(id, "mail", status(500), SUCCEED);
            awaitOutcome(message, "uncertain");
            assertThat(receiver.get("/messages?outcome=uncertain&consumer=mail@1")
                            .text())
                    .contains(message);

            assertThat(receiver.postJson("/messages/" + message + "/retry", "{}")
                            .status())
                    .isEqualTo(400);
            assertThat(receiver.postJson("/messages/" + message + "/retry", "{\"reason\":\"not sent\"}")
                            .status())
                    .isEqualTo(200);
            awaitOutcome(message, "delivered");
            assertThat(receiver.postJson("/messages/" + message + "/dismiss", "{\"reason\":\"x\"}")
                            .reason())
                    .isEqualTo("message-not-in-state");
            assertThat(receiver.get("/audit?target=/messages/" + message).at("/items/0/reason"))
                    .isEqualTo("not sent");
        }

        @Test
        void backlogCountsWhatNeedsADecisionAndNotWhatWasDelivered() {
            OutcomeCounts before = backlogs.find("billing@1").counts();
            awaitOutcome(deliver(ReceiverClient.newId(), "billing"), "delivered");
            awaitOutcome(deliver(ReceiverClient.newId(), "billing", status(422)), "failed");
            OutcomeCounts after = backlogs.find("billing@1").counts();
            assertThat(after.total().value()).isEqualTo(before.total().value() + 1);
            assertThat(after.failed().value()).isEqualTo(before.failed().value() + 1);
            assertThat(after.onTheWay().value()).isZero();
        }

        @Test
        void oneDecisionCoversAllMatchingMessages() {
            String first = deliver(ReceiverClient.newId(), "billing", status(422));
            String second = deliver(ReceiverClient.newId(), "billing", status(422));
            awaitOutcome(first, "failed");
            awaitOutcome(second, "failed");
            Response decided = receiver.postJson(
                    "/messages/dismiss?outcome=failed&consumer=billing@1", "{\"reason\":\"wrong path\"}");
            assertThat(Integer.parseInt(decided.at("/changed"))).isGreaterThanOrEqualTo(2);
            assertThat(receiver.get("/messages/" + second).at("/outcome")).isEqualTo("dismissed");
        }
    }
}
