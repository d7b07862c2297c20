package dev.eventreceipts.core.traffic;

/** The quantities that the traffic statistics sum up per minute, for each producer or consumer. */
public enum Measure {

    // These are counted per producer. An event counts once, however many consumers subscribe to it.
    // Replays are not counted.

    ACCEPTED,
    DUPLICATE,

    /** Events of a provider's type to which no consumer subscribes. */
    UNHANDLED,

    /** Events that are invalid, or that at least one consumer has rejected. */
    REJECTED,

    /** Requests with a wrong signature or token. */
    UNAUTHORIZED,

    /** Events that were answered with 503, because the database was unavailable or overloaded. */
    UNAVAILABLE,

    // These are counted per consumer.

    /** New receipts. Like {@link #DELIVERED}, this includes those of replays. */
    ACCEPTED_BY_CONSUMER,

    /** Deliveries that the consumer has rejected. */
    REJECTED_BY_CONSUMER,

    /** Those of the accepted events that did not meet the contract's {@code when}. */
    FILTERED,

    /** Messages that the target has confirmed for the first time. */
    DELIVERED,

    FAILED_ATTEMPT,
    POSTPONED_ATTEMPT,

    /** The milliseconds from the arrival of an event until its confirmation, summed over the delivered messages. */
    DELAY;

    public boolean isOfConsumer() {
        return compareTo(ACCEPTED_BY_CONSUMER) >= 0;
    }
}
