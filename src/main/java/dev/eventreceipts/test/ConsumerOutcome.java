package dev.eventreceipts.test;

import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.outbound.worker.AttemptEnded;
import java.util.UUID;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * What happened to one event at one consumer.
 *
 * @param event the event's type and id, for assertion messages
 * @param consumer null if the event reached no consumer
 * @param reason details for assertion messages; may be empty
 * @param failure the exception that the listener threw, if the event will be retried
 * @param receipt the id of the receipt, if this request has created a message for the consumer
 */
record ConsumerOutcome(
        String event,
        @Nullable String consumer,
        Kind kind,
        String reason,
        @Nullable Throwable failure,
        @Nullable UUID receipt) {

    enum Kind {
        DELIVERED("is delivered to"),
        DUPLICATE("is a duplicate for"),
        FILTERED("is filtered by"),
        SUPERSEDED("is superseded for"),
        RECORDED("is recorded, without a target, for"),
        REJECTED_BY_CONTRACT("is rejected by the contract of"),
        FAILED("has failed in"),
        RETRYING("is retrying in"),
        POSTPONED("is postponed by"),
        DISMISSED("is dismissed for"),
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
        this(event, consumer, kind, reason, null, null);
    }

    static ConsumerOutcome pending(String event, String consumer, UUID receipt, String reason) {
        return new ConsumerOutcome(event, consumer, Kind.PENDING, reason, null, receipt);
    }

    static ConsumerOutcome afterAttempt(String event, String consumer, AttemptEnded attempt) {
        if (!MessageState.ON_THE_WAY.contains(attempt.state())) {
            return ended(event, consumer, attempt.receipt(), attempt.state(), attempt.answer());
        }
        Kind kind = attempt.isPostponed() ? Kind.POSTPONED : Kind.RETRYING;
        String reason = (attempt.failure() == null ? attempt.result() + ": " : "") + withoutFrames(attempt.answer());
        return new ConsumerOutcome(event, consumer, kind, reason, attempt.failure(), attempt.receipt());
    }

    /** The outcome of a message that gets no further attempt. */
    static ConsumerOutcome ended(String event, String consumer, UUID receipt, MessageState state, String answer) {
        BiFunction<Kind, String, ConsumerOutcome> outcome =
                (kind, reason) -> new ConsumerOutcome(event, consumer, kind, reason, null, receipt);
        return switch (state) {
            case CONFIRMED -> outcome.apply(Kind.DELIVERED, "");
            case SUPERSEDED ->
                outcome.apply(
                        Kind.SUPERSEDED,
                        "Another event with the same key was delivered: a newer one (order LATEST), or an earlier copy (order ONCE).");
            case DISMISSED -> outcome.apply(Kind.DISMISSED, "Perhaps the test that sent it has ended.");
            default -> outcome.apply(Kind.FAILED, withoutFrames(answer));
        };
    }

    /** The id of the receipt, if the consumer will get another attempt. */
    @Nullable
    UUID unfinished() {
        return kind == Kind.RETRYING || kind == Kind.POSTPONED || kind == Kind.PENDING ? receipt : null;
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
