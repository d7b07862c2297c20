package dev.eventreceipts.core.ledger;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.Resolution;
import dev.eventreceipts.support.query.Conditions;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;

/**
 * What became of an event at one consumer. These are the only names of states that the API, the console, metrics and
 * logs use. The outcome that most needs a person comes first.
 */
public enum EventOutcome {
    /** The consumer did not process it, and it is not retried until an operator decides so. */
    FAILED,
    /** The consumer may have processed it or not, and must not get it twice. An operator decides what happens next. */
    UNCERTAIN,
    /** It is stored as a rejection, because it is invalid or does not match the consumer's contract. */
    REJECTED,
    /** Its last attempt has failed, and another one follows. */
    RETRYING,
    /** It waits to be sent or is being sent, and no attempt has failed since it was recorded or retried by hand. */
    PENDING,
    /** It is never delivered, because of an operator's decision or an erasure. */
    DISMISSED,
    /** The consumer has processed it, or an operator has said so. */
    DELIVERED,
    /**
     * The event is skipped, because another event with the same ordering key was delivered: a newer one if the consumer
     * has the order {@code latest}, or an earlier copy if it has the order {@code once}.
     */
    SUPERSEDED,
    /**
     * The event was accepted, but has no outbox message: the consumer has no target, or retention has removed the
     * message.
     */
    RECORDED,
    /** The event is recorded but not passed on, because it does not meet the contract's {@code when} condition. */
    FILTERED,
    /** A provider's event that is stored as a rejection, because no consumer subscribed to its type when it arrived. */
    UNHANDLED;

    /**
     * The outcome of a receipt.
     *
     * @param ofMessage the name of its message's outcome; null if it has no message
     */
    static EventOutcome ofReceipt(@Nullable String ofMessage, @Nullable String filteredBy) {
        if (ofMessage != null) {
            return valueOf(ofMessage.toUpperCase(Locale.ROOT));
        }
        return filteredBy == null ? RECORDED : FILTERED;
    }

    /** @throws ProblemException with 400 if the string is not the name of an outcome in lower case */
    public static EventOutcome parse(String text) {
        List<String> names = Stream.of(values()).map(EventOutcome::toString).toList();
        ProblemType.INVALID_PARAMETER.throwIf(
                !names.contains(text), "outcome must be one of " + String.join(", ", names) + ".");
        return values()[names.indexOf(text)];
    }

    public boolean isDelivered() {
        return this == DELIVERED;
    }

    public boolean isFailed() {
        return this == FAILED;
    }

    public boolean isRetrying() {
        return this == RETRYING;
    }

    public boolean isRejected() {
        return this == REJECTED;
    }

    /** Whether events with this outcome have a rejection instead of a receipt. */
    public boolean isOfRejections() {
        return this == REJECTED || this == UNHANDLED;
    }

    /** Whether events with this outcome have a message in the outbox. */
    public boolean hasMessage() {
        return this != RECORDED && this != FILTERED && !isOfRejections();
    }

    /**
     * Alternative conditions: a rejection has this outcome if it meets any of them. They are not combined with OR, so
     * that each can be read from one range of the index {@code rejection_by_filter}.
     */
    public List<Specification<Rejection>> rejections() {
        Specification<Rejection> isOpen = Conditions.equal("resolution", Resolution.OPEN);
        Specification<Rejection> isResolved = Conditions.equal("resolution", Resolution.RESOLVED);
        Specification<Rejection> isDismissed = Conditions.equal("resolution", Resolution.DISMISSED);
        return switch (this) {
            case REJECTED -> List.of(isOpen.and(Conditions.equal("unhandled", false)), isResolved, isDismissed);
            case UNHANDLED -> List.of(isOpen.and(Conditions.equal("unhandled", true)));
            case DISMISSED -> List.of(isDismissed);
            default -> List.of();
        };
    }

    /** Selects the receipts with this outcome. */
    public Specification<StoredReceipt> receipts() {
        ProblemType.INVALID_PARAMETER.throwIf(
                isOfRejections(), "Events with the outcome " + this + " have no receipt. Use GET /rejections.");
        Specification<StoredReceipt> isUnfiltered = Conditions.equal("filteredBy", "");
        return switch (this) {
            case FILTERED -> Specification.not(isUnfiltered);
            case RECORDED -> isUnfiltered.and(Conditions.equal("messageOutcome", ""));
            default -> Conditions.equal("messageOutcome", toString());
        };
    }

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
