package dev.eventreceipts.core.ledger;

import java.util.Set;

/** Published after the commit when new outbox messages of these consumers wait for their targets. */
public record MessagesRecorded(Set<String> consumers) {}
