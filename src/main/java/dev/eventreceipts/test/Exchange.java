package dev.eventreceipts.test;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.search.EventHistoryService;
import dev.eventreceipts.outbound.outbox.AttemptEnded;
import dev.eventreceipts.outbound.sender.TargetProperties;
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
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.springframework.mock.web.MockHttpServletResponse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends one request, waits for the listeners, and reports the outcome for each event and consumer. */
final class Exchange {

    /**
     * How long to wait in addition to the listeners' timeouts. It covers the time before a listener is called, and the
     * time that the outbox needs to abort a listener that hangs.
     */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private static final String DUPLICATE_HINT = "an event with this id was sent before, perhaps by another test";

    private final TestedReceiver receiver;
    private final List<ConsumerOutcome> outcomes = new ArrayList<>();

    /** The new receipts whose listeners are to be called, by their ids. */
    private final Map<UUID, Awaited> awaited = new HashMap<>();

    private record Awaited(String event, String consumer, Duration timeout) {}

    private Exchange(TestedReceiver receiver) {
        this.receiver = receiver;
    }

    /**
     * Sends the request and returns its outcomes. It uses a separate thread, so that the receiver does not join the
     * test's transaction.
     */
    static List<ConsumerOutcome> run(TestedReceiver receiver, TestedReceiver.Request request) {
        FutureTask<List<ConsumerOutcome>> task = new FutureTask<>(() -> new Exchange(receiver).sendAndWait(request));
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
            Duration timeout = awaited.values().stream().map(Awaited::timeout).reduce(GRACE, Duration::plus);
            Map<UUID, AttemptEnded> ended = attempts.await(awaited.keySet(), timeout);
            awaited.forEach(
                    (id, each) -> outcomes.add(ConsumerOutcome.afterAttempt(each.event, each.consumer, ended.get(id))));
            return List.copyOf(outcomes);
        }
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
            String reason = "status %d. %s"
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
        Optional<Duration> timeout = findTimeoutOfListener(consumer);
        EventOutcome outcome = EventOutcome.parse(receipt.path("outcome").asString());
        if (receipt.path("duplicates").asLong() > 0) {
            outcomes.add(new ConsumerOutcome(event, consumer, Kind.DUPLICATE, DUPLICATE_HINT));
        } else if (outcome == EventOutcome.FILTERED) {
            String condition = receipt.path("filteredBy").asString();
            outcomes.add(new ConsumerOutcome(event, consumer, Kind.FILTERED, "it does not meet " + condition));
        } else if (outcome == EventOutcome.RECORDED) {
            outcomes.add(new ConsumerOutcome(event, consumer, Kind.RECORDED, ""));
        } else if (timeout.isEmpty()) {
            outcomes.add(new ConsumerOutcome(
                    event, consumer, Kind.PENDING, "A test waits only for listeners and handlers."));
        } else {
            awaited.put(UUID.fromString(receipt.path("id").asString()), new Awaited(event, consumer, timeout.get()));
        }
    }

    private Optional<Duration> findTimeoutOfListener(String consumer) {
        return receiver.getBean(ContractRegistry.class)
                .current()
                .find(consumer)
                .map(ConsumerContract::deliverTo)
                .flatMap(receiver.getBean(TargetProperties.class)::findTimeoutOfHandler);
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
