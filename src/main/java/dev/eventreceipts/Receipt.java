package dev.eventreceipts;

import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The durable record that one consumer has accepted one event. A consumer has exactly one receipt for an event, no
 * matter how often the event is delivered.
 *
 * <p>Do not implement this interface, because later releases may add methods. To create a receipt in a unit test, use
 * {@link dev.eventreceipts.test.TestReceipts}.
 */
public interface Receipt {

    /**
     * Returns the receipt's id. It depends only on the consumer and the event's source and id, so it can be used as an
     * idempotency key.
     *
     * @return the id, which is the same in every attempt
     */
    UUID id();

    /** {@return the id of the listener or contract} */
    String consumer();

    /** {@return the event's <code>source</code>} */
    String source();

    /** {@return the event's <code>id</code>} */
    String eventId();

    /** {@return the event's <code>type</code>} */
    String type();

    /**
     * Returns the event's {@code subject}.
     *
     * @return the subject; null if the event has none, or if retention or an erasure has removed the event's data
     */
    @Nullable
    String subject();

    /** {@return the name of the producer that first delivered the event, or null if no producers are configured} */
    @Nullable
    String producer();

    /**
     * Returns the version of the event's data, as numbered in the contract's {@code accepts}.
     *
     * @return the number; 0 if the contract identifies the version only by a name or a pattern
     */
    long schemaVersion();

    /**
     * Returns the producer's name for the version, such as {@code 2024-06-20}.
     *
     * @return the name; null if the producer sent a number
     */
    @Nullable
    String schemaVersionName();

    /**
     * Returns the version of the code or contract that has made the {@link #projection}.
     *
     * @return in a listener, the {@link WebhookListener#resultVersion} of the running code; in a handler, the active
     *     one if it accepts the event; otherwise the consumer's result version when the event was recorded
     */
    int resultVersion();

    /**
     * Returns the fields that the contract reads, in the same form for every schema version.
     *
     * @return a JSON object, whose decimal numbers are exact
     */
    JsonNode projection();

    /** {@return when the receipt was recorded} */
    Instant recordedAt();

    /**
     * Tells whether a newer event with the same {@linkplain EventOrder key} has already been delivered.
     *
     * @return always false, except in the receipt that is passed to a listener or a handler
     */
    boolean overtaken();

    /**
     * Returns the number of the current attempt to handle the event. An operator's retry restarts the count.
     *
     * @return a number from 1 in the receipt that is passed to a listener or a handler; otherwise 0
     */
    int attempt();
}
