/**
 * Makes the {@link dev.eventreceipts.WebhookListener} methods with one id a consumer.
 *
 * <p>{@link ListenerRegistry} finds the methods. Each {@link Listener} is a contract for the registry, and a handler
 * for the outbox. It has one or more {@link ListenerMethod}s. A method's parameter is read twice by the same
 * {@link JacksonBinding}: when an event arrives, to decide whether it is accepted, and when it is delivered, to call
 * the method. The application's Jackson builds it, configured by {@link PayloadMapper}, from the values that its
 * {@link Shape} selects. {@code StripeBinding} reads the classes of stripe-java.
 */
@NullMarked
package dev.eventreceipts.outbound.listener;

import org.jspecify.annotations.NullMarked;
