package dev.eventreceipts.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.RateLimitedException;
import dev.eventreceipts.RetryLaterException;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.autoconfigure.ReceiverContext;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.outbound.outbox.PauseService;
import dev.eventreceipts.outbound.worker.WorkerManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;
import org.springframework.transaction.annotation.Transactional;

/** Further attempts within a test, and the cleanup after it. */
@DirtiesContext
@SpringBootTest(
        classes = RetryTestingIntegrationTests.Application.class,
        properties = {
            "spring.config.name=none",
            "spring.jpa.open-in-view=false",
            "event-receipts.producers.stripe.secrets=${STRIPE_WEBHOOK_SECRET}"
        })
@Tag("slow")
class RetryTestingIntegrationTests {

    private static final Set<String> tickets = ConcurrentHashMap.newKeySet();
    private static final Map<String, RuntimeException> exceptions = new ConcurrentHashMap<>();

    @Autowired
    WebhookTester webhooks;

    @Autowired
    ReceiverContext receiver;

    private final String ticket = UUID.randomUUID().toString();

    record Ticket(String id) {}

    record Step(String id, String status) {}

    @DynamicPropertySource
    static void addSettings(DynamicPropertyRegistry settings) {
        String url = PostgresServer.newDatabase();
        settings.add("spring.datasource.url", () -> url);
    }

    static class Listeners {

        @WebhookListener(
                id = "add-comments",
                from = "stripe",
                type = {"comment", "shared"},
                versions = "*",
                key = "id",
                order = EventOrder.STRICT)
        void addComment(Ticket ticket) {
            requireTicket(ticket);
        }

        @WebhookListener(
                id = "track",
                from = "stripe",
                type = "step",
                versions = "*",
                key = "id",
                order = EventOrder.STRICT)
        void track(Step step) {}

        @WebhookListener(id = "index", from = "stripe", type = "shared", versions = "*", key = "id")
        void index(Ticket ticket) {
            requireTicket(ticket);
        }

        @WebhookListener(id = "audit", from = "stripe", type = "shared", versions = "*")
        void audit() {}

        @WebhookListener(id = "send-mail", from = "stripe", type = "mail", versions = "*", maxAttempts = "3")
        void sendMail() {
            throw new IllegalStateException("the mail server is down");
        }

        @WebhookListener(id = "call-api", from = "stripe", type = "call", versions = "*")
        void callApi() {
            throw new RateLimitedException(Duration.ofHours(1));
        }

        @WebhookListener(
                id = "throw",
                from = "stripe",
                type = "throw",
                versions = "*",
                noRetryFor = IllegalStateException.class)
        void throwPrepared(Ticket ticket) {
            throw Objects.requireNonNull(exceptions.get(ticket.id()));
        }

        private static void requireTicket(Ticket ticket) {
            if (!tickets.contains(ticket.id())) {
                throw new RetryLaterException(Duration.ofHours(1));
            }
        }
    }

    @EnableAutoConfiguration(exclude = DataJpaRepositoriesAutoConfiguration.class)
    @Import({Listeners.class, WebhookTesterIntegrationTests.WithoutValidator.class})
    static class Application {}

    @Test
    @Transactional
    void nextAttemptSkipsTheWaitEvenInATransactionalTest() {
        DeliveryResult result = send("comment");
        assertThat(result).isPostponedBy("add-comments");

        tickets.add(ticket);

        assertThat(result.nextAttempt()).isDeliveredTo("add-comments");
    }

    @Test
    void failureIsNotAPostponement() {
        assertThatThrownBy(() -> assertThat(send("mail")).isPostponedBy("send-mail"))
                .hasMessageContaining("is retrying in send-mail");
    }

    @Test
    void nonRetryableExceptionOverridesAPostponementInItsCause() {
        var givenUp = new NonRetryableEventException("too late", new RetryLaterException(Duration.ofHours(1)));
        exceptions.put(ticket, new CompletionException(givenUp));

        assertThat(send("throw")).hasFailedIn("throw", "too late");
    }

    @Test
    void postponementOverridesANonRetryableCauseAndNoRetryFor() {
        var postponed = new RetryLaterException(Duration.ofHours(1), new NonRetryableEventException("no such order"));
        exceptions.put(ticket, new IllegalStateException(postponed));

        assertThat(send("throw")).isPostponedBy("throw");
    }

    @Test
    void nextAttemptsUseUpMaxAttempts() {
        DeliveryResult result = send("mail");

        assertThat(result.nextAttempt().nextAttempt()).hasFailedIn("send-mail", "the mail server is down");
    }

    @Test
    void nextAttemptCallsEachUnfinishedListener() {
        DeliveryResult result = send("shared").nextAttempt();
        assertThat(result).isPostponedBy("add-comments").isPostponedBy("index").isDeliveredTo("audit");
        tickets.add(ticket);

        assertThat(result.nextAttempt()).isDeliveredTo("add-comments", "index", "audit");
    }

    @Test
    void nextAttemptPassesAnOpenCircuitBreaker() {
        assertThat(openCircuitBreaker().nextAttempt()).isPostponedBy("call-api");

        assertThat(isCircuitBreakerOpen()).isFalse();
    }

    @Test
    void nextAttemptRespectsAPause() {
        DeliveryResult result = send("shared");
        tickets.add(ticket);
        PauseService pauses = receiver.context().getBean(PauseService.class);
        pauses.pause("index", "ada", null);
        try {
            DeliveryResult next = result.nextAttempt();

            assertThat(next).isDeliveredTo("add-comments");
            assertThatIllegalStateException()
                    .isThrownBy(next::nextAttempt)
                    .withMessageContaining("index: The consumer is paused");
        } finally {
            pauses.resume("index", "ada", null);
        }
    }

    @Test
    void nextAttemptRespectsTheOrder() {
        send("comment");
        DeliveryResult second = send("comment");

        assertThatIllegalStateException()
                .isThrownBy(second::nextAttempt)
                .withMessageContaining("In the order STRICT or ONCE, it waits until the event evt_");
    }

    @Test
    void nextAttemptReturnsTheOutcomeOfAnEventThatHasEndedMeanwhile() {
        DeliveryResult first = send("comment");
        DeliveryResult second = send("comment");
        tickets.add(ticket);
        first.nextAttempt();
        await().until(() -> states().equals(List.of("confirmed", "confirmed")));

        assertThat(second.nextAttempt()).isDeliveredTo("add-comments");
    }

    @Test
    void deliveredEventHasNothingLeftToAttempt() {
        tickets.add(ticket);

        assertThatIllegalStateException()
                .isThrownBy(send("comment")::nextAttempt)
                .withMessageContainingAll("Nothing is left to attempt", "is delivered to add-comments");
    }

    @Test
    void unfinishedEventsAreDismissedAfterATest() {
        runAsAnotherTest(() -> {
            send("shared");
            send("comment");
        });

        assertThat(states()).containsExactly("confirmed", "dismissed", "dismissed", "dismissed");
    }

    @Test
    void eventNamesTheRejectionThatItWaitsFor() {
        String rejected = "evt_" + UUID.randomUUID();
        sendStep(rejected, "null");

        assertThatThrownBy(() -> assertThat(sendStep("evt_" + UUID.randomUUID(), "\"sent\""))
                        .isDeliveredTo("track"))
                .hasMessageContaining("it waits until the rejected event " + rejected);
    }

    @Test
    void rejectionOfAnEarlierTestHoldsUpNothing() {
        runAsAnotherTest(() -> {
            sendStep("evt_" + UUID.randomUUID(), "null");
            sendStep("evt_" + UUID.randomUUID(), "\"sent\"");
        });

        assertThat(sendStep("evt_" + UUID.randomUUID(), "\"sent\"")).isDeliveredTo("track");
        assertThat(states()).containsExactly("confirmed", "dismissed");
    }

    @Test
    void eventOfAnotherTestIsNotDismissed() {
        DeliveryResult own = send("call");

        runAsAnotherTest(() -> {
            own.redeliver();
            send("call");
        });

        assertThat(states()).containsExactly("dismissed", "pending");
    }

    @Test
    void circuitBreakerIsClosedAfterATest() {
        runAsAnotherTest(this::openCircuitBreaker);

        assertThat(isCircuitBreakerOpen()).isFalse();
    }

    /** Runs the body in its own thread between Spring's callbacks, like a test that runs in parallel. */
    private void runAsAnotherTest(Runnable body) {
        Exchange.outsideTransaction(() -> {
            var manager = new TestContextManager(getClass());
            var method = getClass().getDeclaredMethod("runAsAnotherTest", Runnable.class);
            manager.beforeTestMethod(this, method);
            body.run();
            manager.afterTestMethod(this, method, null);
            return true;
        });
    }

    private DeliveryResult openCircuitBreaker() {
        for (int i = 0; i < 4; i++) {
            send("call");
        }
        DeliveryResult fifth = send("call");
        assertThat(isCircuitBreakerOpen()).isTrue();
        return fifth;
    }

    private boolean isCircuitBreakerOpen() {
        return receiver.context().getBean(WorkerManager.class).isCircuitBreakerOpen("call-api");
    }

    private List<String> states() {
        return jdbc().query("""
                select m.state from event_receipts_outbox m join event_receipts_receipt r on r.id = m.receipt
                    join event_receipts_event e on e.id = r.event
                where e.subject = ? order by m.state""", (row, number) -> row.getString(1), ticket);
    }

    private JdbcTemplate jdbc() {
        return receiver.context().getBean(JdbcTemplate.class);
    }

    private DeliveryResult sendStep(String id, String status) {
        return webhooks.send("stripe", """
                {"id": "%s", "type": "step", "data": {"object": {"id": "%s", "status": %s}}}""".formatted(id, ticket, status));
    }

    private DeliveryResult send(String type) {
        return webhooks.send("stripe", """
                {"id": "evt_%s", "type": "%s", "data": {"object": {"id": "%s"}}}""".formatted(UUID.randomUUID(), type, ticket));
    }
}
