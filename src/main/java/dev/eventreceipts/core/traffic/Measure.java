package dev.eventreceipts.core.traffic;

/** What is counted for each minute. Replays are not counted. */
public enum Measure {

    // For a producer. An event counts once, however many consumers subscribe to it.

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

    // For a consumer.

    ACCEPTED_BY_CONSUMER,
    REJECTED_BY_CONSUMER,

    /** Those of the accepted events that did not meet the contract's {@code when}. */
    FILTERED,

    /** Messages that the target has confirmed for the first time. */
    DELIVERED,

    FAILED_ATTEMPT,

    /** The milliseconds from the arrival of an event until its confirmation, summed over the delivered messages. */
    DELAY
}
