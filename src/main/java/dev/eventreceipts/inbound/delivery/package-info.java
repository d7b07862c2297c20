/**
 * Receives deliveries over HTTP: CloudEvents at {@code /events}, their checks at {@code /events/check}, and the
 * webhooks of providers at {@code /webhooks/<producer>}. A controller authenticates the producer, reads the body, and
 * calls {@link dev.eventreceipts.inbound.delivery.DeliveryService}, which validates the events and has the ledger
 * record them. The response is sent after the commit. {@code DeliveryMonitor} counts and traces what happens to each
 * delivery. A broker's message takes the same way from {@link dev.eventreceipts.EventReceipts#receive}.
 */
@NullMarked
package dev.eventreceipts.inbound.delivery;

import org.jspecify.annotations.NullMarked;
