package dev.eventreceipts;

/**
 * Thrown by a {@linkplain WebhookListener listener} or an {@link EventHandler} to signal that retrying the event would
 * not help.
 *
 * <p>The transaction is rolled back, and <b>the event is not retried</b> automatically. Its outbox message gets the
 * state {@code failed}, and remains there as a dead letter until an operator retries or dismisses it. The exception has
 * the same effect if it is the cause of another exception. After any other exception, the event is retried, unless a
 * listener lists it in {@link WebhookListener#noRetryFor}.
 *
 * <p>If a chain of causes has both this exception and a {@link RetryLaterException}, the outermost of them decides.
 */
public class NonRetryableEventException extends RuntimeException {

    /**
     * Creates an exception with a reason.
     *
     * @param reason the explanation that operators see in the console, such as "unknown currency"
     */
    public NonRetryableEventException(String reason) {
        super(reason);
    }

    /**
     * Creates an exception with a reason and a cause.
     *
     * @param reason the explanation that operators see in the console, such as "unknown currency"
     * @param cause the underlying exception
     */
    public NonRetryableEventException(String reason, Throwable cause) {
        super(reason, cause);
    }
}
