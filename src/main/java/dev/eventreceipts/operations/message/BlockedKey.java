package dev.eventreceipts.operations.message;

import dev.eventreceipts.outbound.outbox.MessageView;
import dev.eventreceipts.support.query.CappedCount;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A key in the order {@code strict} or {@code once} that is blocked: the message that must be delivered next (the
 * <em>head</em>) has failed, or waits for a rejection.
 *
 * @param key the key's value; empty if the current contract does not find it in the event
 * @param head the message that has failed, or that waits for the rejection
 * @param pending how many messages wait behind the failed message or the rejection
 * @param rejection the id of the open rejection that holds the key; absent if a failed message blocks it
 */
public record BlockedKey(
        String key,
        MessageView head,
        CappedCount pending,
        @Nullable UUID rejection) {}
