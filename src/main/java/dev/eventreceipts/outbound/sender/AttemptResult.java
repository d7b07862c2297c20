package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.outbound.outbox.Attempt;
import dev.eventreceipts.outbound.outbox.Attempt.Availability;
import dev.eventreceipts.outbound.outbox.Attempt.Outcome;
import java.time.Duration;

/**
 * The ways in which the senders' attempts can end, apart from an HTTP response ({@link HttpResponseClassifier}). The
 * description is stored as the message's {@code result}, and operators see failed messages grouped by it. So it never
 * has details of one event: those belong in {@link Attempt#answer}.
 */
enum AttemptResult {
    // for URLs and topics
    ANSWER_TIMED_OUT("No answer within %s", Outcome.UNKNOWN, Availability.UNAVAILABLE),

    // for URLs
    NOT_FORWARDED("not sent: the event cannot be forwarded", Outcome.PERMANENT_FAILURE, Availability.AVAILABLE),
    TENANT_UNAVAILABLE("not sent: the tenant's URL is unavailable", Outcome.NOT_PROCESSED, Availability.AVAILABLE),
    UNKNOWN_HOST("not sent: unknown host", Outcome.NOT_PROCESSED, Availability.UNAVAILABLE),
    NO_CONNECTION("not sent: no connection", Outcome.NOT_PROCESSED, Availability.UNAVAILABLE),
    CONNECTION_TIMED_OUT("No connection within %s", Outcome.NOT_PROCESSED, Availability.UNAVAILABLE),
    TLS_FAILED("not sent: TLS failed", Outcome.NOT_PROCESSED, Availability.UNAVAILABLE),
    PROXY_REJECTED("not sent: the proxy answered %s", Outcome.NOT_PROCESSED, Availability.UNAVAILABLE),
    NO_ANSWER("sent, no answer", Outcome.UNKNOWN, Availability.UNAVAILABLE),

    // for topics
    STORED("stored", Outcome.CONFIRMED, Availability.AVAILABLE),
    TOO_LARGE("too large for the topic", Outcome.PERMANENT_FAILURE, Availability.AVAILABLE),
    NOT_CONFIRMED_BY_KAFKA("not acknowledged by Kafka", Outcome.UNKNOWN, Availability.UNAVAILABLE),

    // For handlers. Their messages are never uncertain: a call is either rolled back, or may be repeated.
    HANDLED("committed", Outcome.CONFIRMED, Availability.AVAILABLE),
    RETURNED("returned", Outcome.CONFIRMED, Availability.AVAILABLE),
    NON_RETRYABLE("%s", Outcome.PERMANENT_FAILURE, Availability.AVAILABLE),
    NO_LONGER_FITS(Handler.NO_LONGER_FITS, Outcome.PERMANENT_FAILURE, Availability.AVAILABLE),
    HANDLER_FAILED("%s", Outcome.NOT_PROCESSED, Availability.AVAILABLE),
    HANDLER_TIMED_OUT("No answer within %s", Outcome.NOT_PROCESSED, Availability.UNAVAILABLE),
    HANDLER_LOST("called, no result: the receiver was stopped", Outcome.NOT_PROCESSED, Availability.AVAILABLE);

    private final String description;
    private final Outcome outcome;
    private final Availability availability;

    AttemptResult(String description, Outcome outcome, Availability availability) {
        this.description = description;
        this.outcome = outcome;
        this.availability = availability;
    }

    Attempt toAttempt() {
        return Attempt.of(description, outcome, availability);
    }

    /** Creates the attempt, and inserts the HTTP status into its description. */
    Attempt toAttempt(int status) {
        return Attempt.of(description.formatted(status), outcome, availability);
    }

    /** Creates the attempt with an exception's summary as its description; see {@link ExceptionFormatter#summarize}. */
    Attempt toAttempt(String exception) {
        return Attempt.of(description.formatted(exception), outcome, availability);
    }

    /** Creates the attempt, and inserts the timeout into its description. */
    Attempt toAttempt(Duration timeout) {
        String time = timeout.toMillisPart() == 0 ? timeout.toSeconds() + " s" : timeout.toMillis() + " ms";
        return Attempt.of(description.formatted(time), outcome, availability);
    }
}
