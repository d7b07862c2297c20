package dev.eventreceipts.core.traffic;

/**
 * A {@link ReceiptKind} that has a row in the traffic table.
 *
 * @param id {@link ReceiptKind#id}, which is computed only once
 */
public record RegisteredKind(long id, ReceiptKind kind) {}
