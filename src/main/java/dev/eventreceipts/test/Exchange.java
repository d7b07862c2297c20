package dev.eventreceipts.test;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.message.TestKitOperations;
import dev.eventreceipts.operations.replay.RejectionResolver;
import dev.eventreceipts.operations.search.EventHistoryService;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.outbound.outbox.MessageRepository;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.outbox.OutboxMessage.PastAttempt;
import dev.eventreceipts.outbound.outbox.PauseService;
import dev.eventreceipts.outbound.sender.TargetProperties;
import dev.eventreceipts.outbound.worker.AttemptEnded;
import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.test.ConsumerOutcome.Kind;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.mock.web.MockHttpServletResponse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends one request or repeats its attempts, waits for the listeners, and reports the outcome for each event and
 * consumer.
 */
final class Exchange {

    /**
     * How long to wait in addition to the listeners' timeouts. It covers the time before a listener is called, and the
     * time that the outbox needs to abort a listener that hangs.
     */
    private static final Duration GRACE = Duration.ofSeconds(10);

    /** How often the database is asked why an event is still waiting. */
    static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private static final String TIMEOUT_HINT =
            "No attempt ended before the timeout. The listener may be busy, its circuit breaker may be open, an earlier event with the same key may be waiting, or another process may be using the same database.";

    private static final String DUPLICATE_HINT = "an event with this id was sent before, perhaps by another test";

    private final TestedReceiver receiver;
    private final TestKitOperations outbox;
    private final List<ConsumerOutcome> outcomes = new ArrayList<>();

    /** The receipts whose first or next attempt is awaited, by their ids. */
    private final Map<UUID, Awaited> awaited = new HashMap<>();

    private record Awaited(String event, String consumer, Duration timeout) {}

    private Exchange(TestedReceiver receiver) {
        this.receiver = receiver;
        this.outbox = receiver.getBean(TestKitOperations.class);
    }

    /** Sends the request and returns its outcomes. */
    static List<ConsumerOutcome> run(TestedReceiver receiver, TestedReceiver.Request request) {
        return outsideTransaction(() -> new Exchange(receiver).sendAndWait(request));
    }

    /** Returns the new outcome for each of the unfinished receipts, which map to descriptions of their events. */
    static List<ConsumerOutcome> runNextAttempt(TestedReceiver receiver, Map<UUID, String> events) {
        receiver.requireRunning();
        return outsideTransaction(() -> new Exchange(receiver).attemptAgain(events));
    }

    /** Does the work in a separate thread, so that the receiver does not join the test's transaction. */
    static <T> T outsideTransaction(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task, "webhook-tester").start();
        try {
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The test was interrupted while it waited for the listeners", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(String.valueOf(e.getCause()), e.getCause());
        }
    }

    private List<ConsumerOutcome> sendAndWait(TestedReceiver.Request request)
            throws IOException, ServletException, InterruptedException {
        try (AttemptCollector attempts = receiver.collectAttempts()) {
            readResponse(receiver.post(request));
            return awaitOutcomes(attempts, () -> {});
        }
    }

    private List<ConsumerOutcome> attemptAgain(Map<UUID, String> events) throws InterruptedException {
        try (AttemptCollector attempts = receiver.collectAttempts()) {
            List<OutboxMessage> messages =
                    receiver.getBean(MessageRepository.class).findByIdIn(List.copyOf(events.keySet()));
            messages.forEach(message -> readMessage(Objects.requireNonNull(events.get(message.id())), message));
            outbox.skipWait(messages.stream()
                    .filter(message -> !isPaused(message.consumer()))
                    .toList());
            // Other events may open a circuit breaker again before these have had their turn.
            return awaitOutcomes(attempts, () -> outbox.closeCircuitBreakers(List.copyOf(awaited.keySet())));
        }
    }

    private void readMessage(String event, OutboxMessage message) {
        String consumer = message.consumer();
        if (MessageState.ON_THE_WAY.contains(message.state())) {
            awaited.put(
                    message.id(),
                    new Awaited(event, consumer, findTimeout(consumer).orElse(Duration.ZERO)));
        } else {
            String answer = message.findLastFailure().map(PastAttempt::answer).orElse("");
            outcomes.add(ConsumerOutcome.ended(event, consumer, message.id(), message.state(), answer));
        }
    }

    /** Waits until each awaited receipt has had an attempt, or is held by a pause or by the order. */
    private List<ConsumerOutcome> awaitOutcomes(AttemptCollector attempts, Runnable beforeEachWait)
            throws InterruptedException {
        Duration timeout = awaited.values().stream().map(Awaited::timeout).reduce(GRACE, Duration::plus);
        Deadline deadline = Deadline.after(timeout);
        while (!awaited.isEmpty() && !deadline.hasPassed()) {
            beforeEachWait.run();
            Map<UUID, AttemptEnded> ended = attempts.await(awaited.keySet(), CHECK_INTERVAL);
            Map.copyOf(awaited)
                    .forEach((id, each) -> findOutcome(id, each, ended.get(id)).ifPresent(outcome -> {
                        outcomes.add(outcome);
                        awaited.remove(id);
                    }));
        }
        awaited.forEach(
                (id, each) -> outcomes.add(ConsumerOutcome.pending(each.event, each.consumer, id, TIMEOUT_HINT)));
        return List.copyOf(outcomes);
    }

    private Optional<ConsumerOutcome> findOutcome(UUID id, Awaited receipt, @Nullable AttemptEnded attempt) {
        if (attempt != null) {
            return Optional.of(ConsumerOutcome.afterAttempt(receipt.event, receipt.consumer, attempt));
        }
        return explainHold(id, receipt.consumer)
                .map(reason -> ConsumerOutcome.pending(receipt.event, receipt.consumer, id, reason));
    }

    private Optional<String> explainHold(UUID id, String consumer) {
        if (isPaused(consumer)) {
            return Optional.of("The consumer is paused. Resume it first.");
        }
        if (outbox.findHolder(id).isPresent()) {
            receiver.getBean(RejectionResolver.class).run(); // This event or an earlier one may have corrected it.
            return outbox.findHolder(id)
                    .flatMap(receiver.getBean(RejectionRepository.class)::findById)
                    .map(holder ->
                            "In the order STRICT, it waits until the rejected event %s (%s, %s) is replayed or dismissed."
                                    .formatted(holder.event().id(), holder.reason(), holder.href()));
        }
        return outbox.findBlocker(id)
                .map(blocker ->
                        "In the order STRICT or ONCE, it waits until %s is delivered or dismissed. That event is %s."
                                .formatted(blocker.describeEvent(), blocker.outcome()));
    }

    private boolean isPaused(String consumer) {
        return receiver.getBean(PauseService.class).findPaused().contains(consumer);
    }

    private void readResponse(MockHttpServletResponse response) {
        JsonNode body = String.valueOf(response.getContentType()).contains("json")
                ? JsonMapper.shared().readTree(response.getContentAsByteArray())
                : JsonMapper.shared().missingNode();
        if (body.has("items")) {
            body.path("items").forEach(this::readEvent);
        } else if (body.has("event")) {
            readEvent(body);
        } else { // The request was not authenticated, was too large, or was a provider's verification of the URL.
            String reason = "status %s. %s"
                    .formatted(response.getStatus(), body.path("detail").asString("No event."));
            outcomes.add(new ConsumerOutcome("The request", null, Kind.REJECTED, reason));
        }
    }

    private void readEvent(JsonNode item) {
        JsonNode attributes = item.path("event");
        String event = "%s %s"
                .formatted(
                        attributes.path("type").asString("The event"),
                        attributes.path("id").asString("without an id"));
        item.path("receipts").forEach(receipt -> readReceipt(event, receipt));
        if (item.has("violations")) {
            List<ConsumerOutcome> rejections = item.has("rejection") ? findRejections(event, item) : List.of();
            outcomes.addAll(rejections);
            if (rejections.isEmpty()) {
                outcomes.add(new ConsumerOutcome(event, null, Kind.REJECTED, describe(item.path("violations"))));
            }
        }
    }

    private void readReceipt(String event, JsonNode receipt) {
        String consumer = receipt.path("consumer").asString();
        UUID id = UUID.fromString(receipt.path("id").asString());
        Optional<Duration> timeout = findTimeout(consumer);
        EventOutcome outcome = EventOutcome.parse(receipt.path("outcome").asString());
        if (receipt.path("duplicates").asLong() > 0) {
            outcomes.add(new ConsumerOutcome(event, consumer, Kind.DUPLICATE, DUPLICATE_HINT));
        } else if (outcome == EventOutcome.FILTERED) {
            String condition = receipt.path("filteredBy").asString();
            outcomes.add(new ConsumerOutcome(event, consumer, Kind.FILTERED, "it does not meet " + condition));
        } else if (outcome == EventOutcome.RECORDED) {
            outcomes.add(new ConsumerOutcome(event, consumer, Kind.RECORDED, ""));
        } else if (timeout.isEmpty()) {
            SentEventsCleaner.register(receiver, id);
            outcomes.add(new ConsumerOutcome(
                    event, consumer, Kind.PENDING, "This application does not have the consumer's target."));
        } else {
            SentEventsCleaner.register(receiver, id);
            awaited.put(id, new Awaited(event, consumer, timeout.get()));
        }
    }

    private Optional<Duration> findTimeout(String consumer) {
        return receiver.getBean(ContractRegistry.class)
                .freshIfAvailable()
                .find(consumer)
                .map(ConsumerContract::deliverTo)
                .flatMap(receiver.getBean(TargetProperties.class)::findTimeout);
    }

    /**
     * Reads the latest rejection of each consumer that has no receipt, because the response links only to the first
     * rejection and does not name its consumer.
     */
    private List<ConsumerOutcome> findRejections(String event, JsonNode item) {
        JsonNode attributes = item.path("event");
        if (!attributes.hasNonNull("source") || !attributes.hasNonNull("id")) {
            return List.of();
        }
        List<Rejection> rejections = receiver.getBean(EventHistoryService.class)
                .find(
                        attributes.path("source").asString(),
                        attributes.path("id").asString())
                .rejections();
        String linked = item.path("rejection").asString();
        if (rejections.stream().anyMatch(each -> each.isUnhandled() && linked.endsWith("/" + each.id()))) {
            return List.of(new ConsumerOutcome(event, null, Kind.UNHANDLED, describe(item.path("violations"))));
        }
        if (rejections.stream().noneMatch(each -> each.consumer() != null && linked.endsWith("/" + each.id()))) {
            return List.of(); // This delivery reached no consumer. The rejections are from earlier deliveries.
        }
        rejections.forEach(each -> SentEventsCleaner.register(receiver, each.id()));
        Set<String> seenConsumers = new HashSet<>(item.path("receipts").findValuesAsString("consumer"));
        return rejections.stream()
                .sorted(Comparator.comparing(Rejection::lastSeenAt).reversed())
                .filter(each -> each.consumer() != null && seenConsumers.add(each.consumer()))
                .map(each -> new ConsumerOutcome(
                        event,
                        each.consumer(),
                        Kind.REJECTED_BY_CONTRACT,
                        describe(JsonMapper.shared().readTree(each.violations()))))
                .toList();
    }

    private static String describe(JsonNode violations) {
        return violations
                .valueStream()
                .map(each -> "%s (%s)"
                        .formatted(
                                each.path("detail").asString(),
                                each.path("reason").asString()))
                .collect(Collectors.joining(" "));
    }
}
