package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.outbound.outbox.MessageBatch;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** The calls of one handler that had not returned at their timeout. It is thread-safe. */
final class HangingCalls {

    private static final int MAX_PER_SLOT = 10;

    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();

    /** @param message the message that must not be sent again until this call returns; null if there is none */
    private record Call(
            HandlerExecution execution,
            String consumer,
            @Nullable UUID message) {

        boolean holdsBack(MessageBatch batch) {
            return batch.items().stream().anyMatch(item -> item.message().id().equals(message));
        }
    }

    /** @param cause the message on which the call hangs; null if that is unknown */
    void add(HandlerExecution execution, String consumer, @Nullable OutboxMessage cause) {
        calls.add(new Call(execution, consumer, cause == null ? null : cause.id()));
    }

    void removeReturned() {
        calls.removeIf(call -> !call.execution.isRunning());
    }

    /** Whether an earlier call hangs on one of the batch's messages. */
    boolean holdsBack(MessageBatch batch) {
        return calls.stream().anyMatch(call -> call.holdsBack(batch));
    }

    /**
     * Whether so many calls of a consumer hang that it must get no more messages: ten times its concurrency
     * ({@code slots}). For calls that hang outside the receiver's transaction, the limit is the concurrency itself,
     * because each of those may still hold a connection.
     */
    boolean areTooManyFor(String consumer, int slots) {
        List<Call> own =
                calls.stream().filter(call -> call.consumer.equals(consumer)).toList();
        long outsideTransaction = own.stream()
                .filter(call -> call.execution.isOutsideTransaction())
                .count();
        return own.size() >= slots * MAX_PER_SLOT || outsideTransaction >= slots;
    }
}
