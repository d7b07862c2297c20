package dev.eventreceipts;

import io.cloudevents.CloudEvent;

/**
 * Handles the events of a consumer that is declared in a contract file. Declare the handler as a Spring bean, and put
 * the bean's name in the contract's {@code deliver-to}. Use a handler instead of a {@link WebhookListener} if the
 * contract needs JSON Schema or Avro.
 *
 * <p>Implementations must be thread-safe. Events arrive in any order unless the contract specifies an
 * {@link EventOrder}.
 */
@FunctionalInterface
public interface EventHandler {

    /**
     * Handles one event. The method runs in a transaction of the application's primary transaction manager, and the
     * same transaction marks the event as delivered. Changes to the primary {@code DataSource} therefore happen exactly
     * once. Other side effects may happen more than once, so pass {@link Receipt#id()} to other systems as an
     * idempotency key.
     *
     * @param receipt the receipt, with the values that the contract reads
     * @param event the event as it was received, with the contract's adapted fields and defaults added to its data
     * @throws NonRetryableEventException to roll the transaction back and mark the event as failed, without a retry
     * @throws Exception any other exception, checked or not, rolls the transaction back, and the event is retried later
     */
    void handle(Receipt receipt, CloudEvent event) throws Exception;
}
