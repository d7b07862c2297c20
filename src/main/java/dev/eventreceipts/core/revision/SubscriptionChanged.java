package dev.eventreceipts.core.revision;

/**
 * Published when a consumer is new, or when its contract's {@code types}, {@code from} or {@code when} have changed.
 * Only the instance that activates the contract publishes this application event.
 */
public record SubscriptionChanged(String consumer) {}
