package dev.eventreceipts.outbox;

import dev.eventreceipts.ledger.StoredReceipt;
import io.cloudevents.CloudEvent;

/**
 * Code of your own that gets recorded events. Declare it as a Spring bean, and name the bean in a contract's
 * {@code deliver-to}.
 */
@FunctionalInterface
public interface EventHandler {

    /**
     * Handles a recorded event inside a transaction that also marks the message as confirmed: what the handler changes
     * in the receiver's database, it changes exactly once. Any exception rolls everything back, and the message is
     * tried again later.
     *
     * @param receipt with the values that the contract reads
     * @param event as it was received
     */
    void handle(StoredReceipt receipt, CloudEvent event);
}
