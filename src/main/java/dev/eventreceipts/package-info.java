/**
 * Event Receipts receives CloudEvents and webhooks in a Spring Boot application. It records one receipt for each
 * consumer and event, and hands the event to your code, whose changes to the database happen exactly once.
 *
 * <p>This package is the whole API:
 *
 * <ul>
 *   <li>{@link dev.eventreceipts.EventHandler} is your code that gets the events.
 *   <li>{@link dev.eventreceipts.Receipt} has the values that your contract has read from an event.
 *   <li>{@link dev.eventreceipts.EventReceipts} is a bean that looks receipts up.
 * </ul>
 *
 * <p>To begin, set {@code event-receipts.contracts} to {@code classpath:contracts}, and put a contract there:
 *
 * <pre>{@code
 * id: invoices@1
 * types: [com.example.order.status.changed]
 * reads: [{ field: orderId, type: string }]
 * deliver-to: invoices
 * }</pre>
 *
 * <p>Then declare the bean that {@code deliver-to} names:
 *
 * <pre>
 * &#64;Bean
 * EventHandler invoices(JdbcTemplate jdbc) {
 *     return (receipt, event) -&gt; jdbc.update(
 *             "insert into invoice (order_id) values (?)", receipt.projection().get("orderId").asString());
 * }
 * </pre>
 *
 * <p>Producers send their events to {@code /event-receipts/events}. The manual's page {@code library.md} tells how to
 * give them credentials, and how to test a handler.
 *
 * <p>All packages below this one are internal. Their classes may change in any version, even if they are public.
 */
@NullMarked
package dev.eventreceipts;

import org.jspecify.annotations.NullMarked;
