package dev.eventreceipts.core.revision;

/**
 * Published when a consumer is new, or when its contract's {@code types}, {@code from} or {@code when} have changed.
 * Only the instance that activates the contract publishes this application event.
 *
 * @param endsGap whether the change restores an earlier subscription; see {@link SubscriptionGap}
 */
public record SubscriptionChanged(String consumer, boolean endsGap) {}
