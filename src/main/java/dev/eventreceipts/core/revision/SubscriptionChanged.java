package dev.eventreceipts.core.revision;

/**
 * A consumer is new, or its {@code types}, {@code from} or {@code when} have changed. Only the instance that activates
 * the revision publishes this application event.
 */
public record SubscriptionChanged(String consumer) {}
