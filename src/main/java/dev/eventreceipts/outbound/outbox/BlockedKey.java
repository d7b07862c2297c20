package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.support.web.CappedCount;

/**
 * A key in strict order whose head has failed, so that the key's other messages must wait.
 *
 * @param key the key's value; empty if the current contract does not find it in the event
 * @param head the message that has failed
 * @param pending how many messages wait behind the head
 */
public record BlockedKey(String key, MessageView head, CappedCount pending) {}
