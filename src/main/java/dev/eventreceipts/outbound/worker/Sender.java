package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.attempt.Target;
import dev.eventreceipts.outbound.outbox.MessageBatch;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Carries messages to one target, by whatever transport that takes. The threads of all its consumers use it at the same
 * time.
 */
public interface Sender {

    /** Supplies the senders for all targets of this instance. */
    interface Source {

        Map<Target, Sender> byTarget();
    }

    /**
     * The header that is {@code true} if a newer event with the same key was delivered before this one; see
     * {@code OutboxMessage.overtaken}.
     */
    String OVERTAKEN = "receipt-overtaken";

    /**
     * Makes one attempt, and returns shortly after the target's timeout at the latest. It may throw an exception only
     * if the target has not processed the messages.
     */
    AttemptResult send(MessageBatch batch) throws InterruptedException, ExecutionException;

    /** Where the messages go, for operators: a method, a URL or a topic. It must not reveal a secret. */
    String destination();

    /** The most messages that {@link #send} gets at once. It is 1, except for a listener that takes lists. */
    default int batchSize() {
        return 1;
    }

    /**
     * The only messages of the consumer that this sender may get; null for all. The worker leaves the others unchanged.
     * Only a target that is held back in an application's test has a scope.
     */
    default @Nullable Set<UUID> scopeOf(String consumer) {
        return null;
    }

    /** Whether the target is code of this application, which a deployment may have fixed. */
    default boolean isHandler() {
        return false;
    }

    /**
     * Whether {@link #send} stores a success itself, with {@code OutboxStore.confirm}. Otherwise the worker stores it
     * afterwards, in a separate transaction.
     */
    default boolean confirmsInOwnTransaction() {
        return false;
    }

    /** The result of an attempt in which {@link #send} has thrown an exception. */
    default AttemptResult resultOfException() {
        return AttemptResult.unavailable("not sent");
    }

    /** Returns {@link #resultOfException()}, with the exception as the error that operators see. */
    default AttemptResult resultOfException(MessageBatch batch, Throwable failure) {
        return resultOfException().causedBy(failure);
    }

    /** The result of an attempt whose instance was killed, or was cut off from the database. */
    default AttemptResult resultOfLostAttempt() {
        return AttemptResult.LOST;
    }

    /**
     * Reserves capacity for concurrent attempts before messages are leased, for a sender that shares a resource, such
     * as a connection pool, among consumers. It may block for up to a second.
     *
     * @return how many messages the sender can send now, at most {@code wanted}
     */
    default int reserve(String consumer, int wanted) throws InterruptedException {
        return wanted;
    }

    /** Releases capacity that {@link #reserve} has granted: after the messages were sent, or if none were due. */
    default void release(String consumer, int slots) {}

    /** Lets the messages that an operator has just retried pass a {@code Retry-After} that this sender observes. */
    default void admitRetriedMessages() {}

    /** Forgets the outages and rate limits that this sender tracks itself. */
    default void resetCircuitBreakers() {}

    default void close() {}
}
