package dev.eventreceipts.operations.message;

import dev.eventreceipts.operations.message.DecisionService.Command;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.outbound.outbox.Decision;
import dev.eventreceipts.outbound.outbox.DecisionStore;
import dev.eventreceipts.outbound.outbox.MessageRepository;
import dev.eventreceipts.outbound.outbox.OrderQueries;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.outbox.OutcomeCounts;
import dev.eventreceipts.outbound.worker.WorkerManager;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.springframework.stereotype.Component;

/** What the test kit does with the messages of a test. Nothing calls this class in production. */
@Component
public class TestKitOperations {

    private final OrderQueries orderQueries;
    private final MessageRepository messages;
    private final DecisionStore decisionStore;
    private final DecisionService decisions;
    private final WorkerManager workers;

    TestKitOperations(
            OrderQueries orderQueries,
            MessageRepository messages,
            DecisionStore decisionStore,
            DecisionService decisions,
            WorkerManager workers) {
        this.orderQueries = orderQueries;
        this.messages = messages;
        this.decisionStore = decisionStore;
        this.decisions = decisions;
        this.workers = workers;
    }

    /**
     * See {@link DecisionStore#skipWait}. The circuit breakers close first, or they could postpone the messages again.
     */
    public void skipWait(List<OutboxMessage> waiting) {
        closeCircuitBreakersOf(waiting);
        decisionStore.skipWait(waiting);
    }

    /** See {@link OrderQueries#findBlocker}. */
    public Optional<OutboxMessage> findBlocker(UUID id) {
        return orderQueries.findBlocker(id).flatMap(messages::findById);
    }

    /** See {@link OrderQueries#findHolder}. */
    public Optional<UUID> findHolder(UUID id) {
        return orderQueries.findHolder(id);
    }

    /** Closes this instance's circuit breakers for the consumers of these messages, and wakes their workers. */
    public void closeCircuitBreakers(List<UUID> ids) {
        closeCircuitBreakersOf(messages.findByIdIn(ids));
    }

    private void closeCircuitBreakersOf(List<OutboxMessage> affected) {
        affected.stream().map(OutboxMessage::consumer).distinct().forEach(workers::resetCircuitBreaker);
    }

    /**
     * Dismisses those of the messages that are unfinished. Returns false if any may remain because it is being sent.
     */
    public boolean tryDismiss(List<UUID> ids) {
        List<UUID> unfinished = messages.findByIdIn(ids).stream()
                .filter(message -> MessageState.UNFINISHED.contains(message.state()))
                .map(OutboxMessage::id)
                .toList();
        if (unfinished.isEmpty()) {
            return true;
        }
        var command = new Command(
                Decision.DISMISS, OutcomeCounts.UNFINISHED, messages.now(), "test-kit", "The test has ended.");
        return decisions.decide(unfinished, command) == unfinished.size();
    }
}
