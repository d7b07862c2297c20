package dev.eventreceipts.test;

import dev.eventreceipts.outbound.outbox.AttemptEnded;
import org.jspecify.annotations.Nullable;

/**
 * What happened to one event at one consumer.
 *
 * @param event the event's type and id, for assertion messages
 * @param consumer null if the event reached no consumer
 * @param reason details for assertion messages; may be empty
 * @param failure the exception that the listener threw, if the event will be retried
 */
record ConsumerOutcome(
        String event,
        @Nullable String consumer,
        Kind kind,
        String reason,
        @Nullable Throwable failure) {

    enum Kind {
        DELIVERED("is delivered to"),
        DUPLICATE("is a duplicate for"),
        FILTERED("is filtered by"),
        SUPERSEDED("is superseded for"),
        RECORDED("is recorded, without a listener, for"),
        REJECTED_BY_CONTRACT("is rejected by the contract of"),
        FAILED("has failed in"),
        RETRYING("is retrying in"),
        PENDING("is still pending for"),
        UNHANDLED("is unhandled by"),
        /**
         * The delivery reached no consumer: it was invalid, not authenticated, or of a type that nobody subscribes to.
         */
        REJECTED("is rejected by");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        /** For example, "is delivered to book-invoices". */
        String describe(@Nullable String consumer) {
            return text + " " + (consumer == null ? "the receiver" : consumer);
        }
    }

    ConsumerOutcome(String event, @Nullable String consumer, Kind kind, String reason) {
        this(event, consumer, kind, reason, null);
    }

    /** @param attempt null if no attempt ended before the timeout */
    static ConsumerOutcome afterAttempt(String event, String consumer, @Nullable AttemptEnded attempt) {
        if (attempt == null) {
            String reason =
                    "No attempt ended before the timeout. The event may be waiting behind another event with the same"
                            + " key, or another process may be using the same database.";
            return new ConsumerOutcome(event, consumer, Kind.PENDING, reason);
        }
        return switch (attempt.state()) {
            case CONFIRMED -> new ConsumerOutcome(event, consumer, Kind.DELIVERED, "");
            case SUPERSEDED ->
                new ConsumerOutcome(event, consumer, Kind.SUPERSEDED, "A newer event with the same key was delivered.");
            case FAILED -> new ConsumerOutcome(event, consumer, Kind.FAILED, withoutFrames(attempt.answer()));
            default ->
                new ConsumerOutcome(
                        event,
                        consumer,
                        Kind.RETRYING,
                        attempt.failure() == null
                                ? attempt.result() + ": " + attempt.answer()
                                : withoutFrames(attempt.answer()),
                        attempt.failure());
        };
    }

    /** Removes the stack frames, so that an assertion about a reason cannot match the name of a method in them. */
    private static String withoutFrames(String exception) {
        return exception.replaceAll("\n    (at |\\.\\.\\. ).*", "");
    }

    @Override
    public String toString() {
        return event + " " + kind.describe(consumer) + (reason.isEmpty() ? "" : ": " + reason);
    }
}
