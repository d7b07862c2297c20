package dev.eventreceipts.operations.search;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.Resolution;
import dev.eventreceipts.outbound.outbox.MessageState;
import dev.eventreceipts.support.web.Conditions;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.springframework.data.jpa.domain.Specification;

/** What became of an event at one consumer. The outcome that most needs a person comes first. */
public enum EventOutcome {
    FAILED("failed"),
    UNCERTAIN("uncertain"),
    REJECTED,
    RETRYING("retrying-waiting", "retrying-pending", "retrying-sending"),
    PENDING("waiting", "pending", "sending"),
    DISMISSED("dismissed"),
    DELIVERED("confirmed"),
    SUPERSEDED("superseded"),
    /** Accepted, and there is no message: the consumer has no target, or retention has removed the message. */
    RECORDED,
    FILTERED,
    /** Stored as a rejection, because no consumer subscribed to this type of a provider when it arrived. */
    UNHANDLED;

    /** The values of {@link StoredReceipt#messageProgress} that mean this outcome. */
    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<String> progress;

    EventOutcome(String... progress) {
        this.progress = List.of(progress);
    }

    public static EventOutcome of(StoredReceipt receipt) {
        String progress = receipt.messageProgress();
        if (progress == null) {
            return receipt.filteredBy() == null ? RECORDED : FILTERED;
        }
        return Stream.of(values())
                .filter(outcome -> outcome.progress.contains(progress))
                .findFirst()
                .orElseThrow();
    }

    /** @throws ProblemException with 400 if the string is not the name of an outcome in lower case */
    static EventOutcome parse(String text) {
        List<String> names = Stream.of(values()).map(EventOutcome::toString).toList();
        ProblemType.INVALID_PARAMETER.throwIf(
                !names.contains(text), "outcome must be one of " + String.join(", ", names) + ".");
        return values()[names.indexOf(text)];
    }

    /** Whether events with this outcome have a rejection instead of a receipt. */
    boolean isOfRejections() {
        return this == REJECTED || this == UNHANDLED;
    }

    /** The states of the messages with this outcome; none if it has no messages. */
    List<MessageState> messageStates() {
        return Stream.of(MessageState.values())
                .filter(state -> progress.contains(state.toString()) || progress.contains("retrying-" + state))
                .toList();
    }

    /** The ranges of the index {@code rejection_by_filter} that have the rejections with this outcome. */
    List<Specification<Rejection>> rejections() {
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

    Specification<StoredReceipt> receipts() {
        ProblemType.INVALID_PARAMETER.throwIf(
                isOfRejections(), "Events with the outcome " + this + " have no receipt. Use GET /rejections.");
        Specification<StoredReceipt> isUnfiltered = Conditions.equal("filteredBy", "");
        return switch (this) {
            case FILTERED -> Specification.not(isUnfiltered);
            case RECORDED -> isUnfiltered.and(Conditions.equal("messageProgress", ""));
            default -> (row, query, criteria) -> row.get("messageProgress").in(progress);
        };
    }

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
