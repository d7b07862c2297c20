package dev.eventreceipts.core.revision;

/** Published in the transaction that activates any revision of a contract but the first. */
public record ContractChanged(RevisionPeriod revision) {}
