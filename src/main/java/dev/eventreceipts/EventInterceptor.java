package dev.eventreceipts;

import io.cloudevents.CloudEvent;

/**
 * Runs around the transaction of every {@link WebhookListener} and {@link EventHandler}, like Spring Kafka's
 * {@code RecordInterceptor}. Declare at most one such bean. Use it for what must be set before the transaction begins,
 * such as the tenant for Hibernate's {@code @TenantId}, or for a login.
 *
 * <p>Each attempt runs on a new thread, so values in thread-local variables need not be removed afterwards. The
 * interceptor's time counts towards the listener's timeout.
 */
@FunctionalInterface
public interface EventInterceptor {

    /**
     * Prepares the thread, and then calls {@code transaction.run()} once, on the same thread and outside any
     * transaction. The attempt fails if that call is missing or throws, even if the interceptor catches the exception.
     *
     * @param receipt the receipt; {@link Receipt#consumer()} is the id of the listener or contract
     * @param event the event; the extension {@code tenant} names the tenant, if the producer is a provider with
     *     tenants. A sender of CloudEvents can write any value there, so check {@link Receipt#producer()} first
     * @param transaction begins the transaction, calls the listener, and commits
     * @throws NonRetryableEventException before running the transaction, to mark the event as failed without a retry
     * @throws Exception before running the transaction, to retry the event later
     */
    void intercept(Receipt receipt, CloudEvent event, Runnable transaction) throws Exception;
}
