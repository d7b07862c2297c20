package dev.eventreceipts.operations.message;

import dev.eventreceipts.outbound.outbox.MessageView;
import dev.eventreceipts.support.query.CappedCount;

/**
 * A key in the order {@code strict} or {@code once} that is blocked: the message that must be delivered next (the
 * <em>head</em>) has failed, so the key's other messages must wait.
 *
 * @param key the key's value; empty if the current contract does not find it in the event
 * @param head the message that has failed
 * @param pending how many messages wait behind the head
 */
public record BlockedKey(String key, MessageView head, CappedCount pending) {}
