package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.outbound.outbox.AttemptResult.Availability;
import dev.eventreceipts.outbound.outbox.AttemptResult.Outcome;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/** Carries messages to one target, by whatever transport that takes. Several threads use it at the same time. */
public interface Sender {

    /** Supplies the senders for all targets of this instance. */
    interface Source {

        Map<Target, Sender> byTarget();
    }

    /**
     * The header that is {@code true} if a newer event with the same key was delivered before this one; see
     * {@link OutboxMessage#overtaken}.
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

    /** Whether the target is code of this application, which a deployment may have fixed. */
    default boolean isHandler() {
        return false;
    }

    /**
     * Whether {@link #send} stores a success itself, with {@link OutboxStore#confirm}. Otherwise the worker stores it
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
        return AttemptResult.of("sent, no result: the receiver was stopped", Outcome.UNKNOWN, Availability.AVAILABLE);
    }

    /**
     * Reserves capacity for concurrent attempts before messages are leased, for a sender that shares a resource, such
     * as a connection pool, with other senders. It may block for up to a second.
     *
     * @return how many messages the sender can send now, at most {@code wanted}
     */
    default int reserve(int wanted) throws InterruptedException {
        return wanted;
    }

    /** Releases capacity that {@link #reserve} has granted: after the messages were sent, or if none were due. */
    default void release(int slots) {}

    default void close() {}
}
