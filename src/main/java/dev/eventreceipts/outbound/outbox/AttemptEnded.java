package dev.eventreceipts.outbound.outbox;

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
        boolean isPostponed) {}
