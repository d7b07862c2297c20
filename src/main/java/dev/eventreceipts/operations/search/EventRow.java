package dev.eventreceipts.operations.search;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.support.query.Position;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A receipt or a rejection, as a row in a list of events. */
public record EventRow(
        Position position,
        EventSummary event,
        @Nullable String producer,
        @Nullable String consumer,
        EventOutcome outcome,
        @Nullable StoredReceipt receipt,
        @Nullable Rejection rejection) {

    /** Sorts by the consumer's id. Rows without a consumer come last. */
    public static final Comparator<EventRow> BY_CONSUMER = Comparator.comparing((EventRow row) -> row.consumer == null)
            .thenComparing(row -> Objects.toString(row.consumer, ""));

    public static EventRow of(StoredReceipt receipt) {
        var position = new Position(receipt.recordedAt(), receipt.id());
        EventSummary event = receipt.event().summary();
        return new EventRow(position, event, receipt.producer(), receipt.consumer(), receipt.outcome(), receipt, null);
    }

    /** Whether this is a rejection that has been resolved or dismissed. */
    public boolean isClosed() {
        return rejection != null && !rejection.isOpen();
    }

    /** Returns the receipt or the rejection that represents this row in a JSON export. */
    @JsonValue
    Object toExported() {
        return receipt != null
                ? receipt.view()
                : Objects.requireNonNull(rejection).view();
    }
}
