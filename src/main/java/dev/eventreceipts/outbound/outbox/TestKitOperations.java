package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.outbound.outbox.DecisionService.Command;
import dev.eventreceipts.outbound.outbox.DecisionService.Decision;
import dev.eventreceipts.support.database.Database;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** What the test kit does with the messages of a test. Nothing calls this class in production. */
@Component
public class TestKitOperations {

    private final Database database;
    private final JdbcClient jdbc;
    private final MessageRepository messages;
    private final MessageUpdater updates;
    private final DecisionService decisions;
    private final Outbox outbox;

    TestKitOperations(
            Database database,
            JdbcClient jdbc,
            MessageRepository messages,
            MessageUpdater updates,
            DecisionService decisions,
            Outbox outbox) {
        this.database = database;
        this.jdbc = jdbc;
        this.messages = messages;
        this.updates = updates;
        this.decisions = decisions;
        this.outbox = outbox;
    }

    /** Makes the messages due now. Unlike an operator's retry, it keeps their counts of attempts and failures. */
    public void skipWait(List<OutboxMessage> waiting) {
        database.runInWriteTransaction(() -> waiting.forEach(updates::skipWait));
    }

    /** Closes this instance's circuit breakers for the targets of these messages, and wakes their workers. */
    public void closeCircuitBreakers(List<UUID> ids) {
        messages.findByIdIn(ids).stream().map(OutboxMessage::target).distinct().forEach(outbox::resetCircuitBreaker);
    }

    /** Finds the message that blocks this one's key in strict order, and that is neither due nor being sent. */
    public Optional<OutboxMessage> findBlocker(UUID id) {
        return jdbc.sql("""
                        select head.receipt
                        from event_receipts_outbox own join event_receipts_outbox head on head.head_of = own.ordering_key
                        where own.receipt = ? and own.state in ('waiting', 'pending') and own.head_of is null
                            and head.order_mode = 'STRICT'
                            and (head.state in ('failed', 'uncertain')
                                or (head.state = 'pending' and head.due_at > current_timestamp))""").param(id).query(UUID.class).optional().flatMap(messages::findById);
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
