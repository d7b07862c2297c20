package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.attempt.Failures;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.outbound.outbox.Attempt;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Published in the receiver's context when the result of an attempt is stored or a message is superseded, so that a
 * test can wait for it.
 *
 * @param receipt the id of the receipt and its message
 * @param state the state that follows from the attempt
 * @param result what has happened, such as "status 500"
 * @param answer the exception with its causes, or the target's response
 * @param failure what the handler has thrown, unless that exception forbids a retry
 * @param isPostponed whether the target has asked to get the message later
 */
public record AttemptEnded(
        UUID receipt,
        MessageState state,
        String result,
        String answer,
        @Nullable Throwable failure,
        boolean isPostponed) {
    static AttemptEnded of(Attempt attempt) {
        AttemptResult result = attempt.result();
        Throwable thrown = attempt.failure() == null ? null : Failures.unwrap(attempt.failure());
        return new AttemptEnded(
                attempt.message().id(),
                attempt.nextState(),
                result.summary(),
                result.answer(),
                thrown,
                result.isPostponed());
    }
}
