/**
 * Event Receipts is a transactional inbox for CloudEvents and webhooks in a Spring Boot application. It deduplicates
 * deliveries by recording one receipt per consumer and event, and passes each event to your code, whose changes to the
 * database happen exactly once.
 *
 * <p>To get started, configure a provider's secret:
 *
 * <pre>{@code
 * event-receipts.producers.stripe.secrets=${STRIPE_WEBHOOK_SECRET}
 * }</pre>
 *
 * <p>Then add a listener to any bean, and register the URL {@code /event-receipts/webhooks/stripe} with Stripe:
 *
 * <pre>
 * record Invoice(String id, String customer, long amountPaid, &#64;Nullable String number) {}
 *
 * &#64;WebhookListener(id = "book-invoices", from = "stripe", type = "invoice.paid", versions = "*")
 * void book(Invoice invoice) {
 *     books.add(invoice.id(), invoice.amountPaid());
 * }
 * </pre>
 *
 * <p>This package is the API:
 *
 * <ul>
 *   <li>{@link dev.eventreceipts.WebhookListener} makes a method a consumer, with its record as the contract.
 *   <li>{@link dev.eventreceipts.At} specifies where a component of the record is found in the body.
 *   <li>{@link dev.eventreceipts.EventOrder} specifies the order of events with the same key.
 *   <li>{@link dev.eventreceipts.NonRetryableEventException} marks an event as failed, so that it is not retried.
 *   <li>{@link dev.eventreceipts.RetryLaterException} postpones one event, without counting a failure.
 *   <li>{@link dev.eventreceipts.RateLimitedException} postpones an event, and reports the listener as unavailable.
 *   <li>{@link dev.eventreceipts.EventHandler} is the alternative to a listener: a bean that handles the events of a
 *       contract file.
 *   <li>{@link dev.eventreceipts.EventInterceptor} is a bean that you implement to set a tenant or a login.
 *   <li>{@link dev.eventreceipts.Receipt} contains the values that a consumer has read from an event.
 *   <li>{@link dev.eventreceipts.TenantSecrets} is a bean that you implement to supply each tenant's secrets.
 *   <li>{@link dev.eventreceipts.EventReceipts} is a bean that you inject to pass a broker's messages to
 *       {@code receive}, to look up receipts, and to start an {@link dev.eventreceipts.Erasure} of personal data.
 * </ul>
 *
 * <p>{@link dev.eventreceipts.test} is the test kit. All other packages are internal. Their classes may change in any
 * version, even if they are public.
 */
@NullMarked
package dev.eventreceipts;

import org.jspecify.annotations.NullMarked;
