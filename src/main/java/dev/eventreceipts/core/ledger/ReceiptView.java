package dev.eventreceipts.core.ledger;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonRawValue;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.support.web.Links;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The record that one consumer accepted one event, as the responses to deliveries and queries show it.
 *
 * @param inputSchemaVersion the contract's integer for the version of the data; 0 if it has none
 * @param inputSchemaVersionName the producer's name for that version; absent if the version was not given as text
 * @param resultVersion the consumer's result version when the receipt was recorded. A message has the result version of
 *     its last attempt, which can be newer
 * @param projection the values that the consumer read, a JSON object
 * @param adaptations the defaults and adapters that the projection contains, a JSON object; absent where there are none
 * @param filteredBy the condition of the contract's {@code when} that the event did not meet; absent if it met all. A
 *     filtered event has an empty projection and no message
 * @param producer who delivered the event first; absent where no producers are configured
 * @param outcome what has become of the event
 * @param receivedAt when the event was first delivered, if that was before it was recorded, as in a replay
 * @param duplicates how many duplicates have been delivered
 * @param inputDiffered whether a duplicate was equal in what the consumer reads and differed elsewhere
 */
@Schema(name = "Receipt")
@JsonPropertyOrder({
    "id",
    "consumer",
    "key",
    "outcome",
    "inputSchemaVersion",
    "inputSchemaVersionName",
    "resultVersion",
    "projection",
    "adaptations",
    "filteredBy",
    "producer",
    "event",
    "receivedAt",
    "recordedAt",
    "duplicates",
    "lastDuplicateAt",
    "inputDiffered",
    "href"
})
public record ReceiptView(
        UUID id,
        String consumer,
        long inputSchemaVersion,
        @Nullable String inputSchemaVersionName,
        int resultVersion,
        @JsonRawValue String projection,
        @JsonRawValue @Nullable String adaptations,
        @Nullable String filteredBy,
        @Nullable String producer,
        EventSummary event,
        EventOutcome outcome,
        @Nullable Instant receivedAt,
        Instant recordedAt,
        long duplicates,
        @Nullable Instant lastDuplicateAt,
        boolean inputDiffered) {

    public ReceiptView {
        receivedAt = receivedAt != null && receivedAt.isBefore(recordedAt) ? receivedAt : null;
    }

    /** A human-readable identifier. Unlike the id, it is not guaranteed to be unique. */
    @JsonProperty
    public String key() {
        return consumer + ":" + event.source() + ":" + event.id();
    }

    @JsonProperty
    public String href() {
        return Links.to("/receipts/" + id);
    }

    /** A copy with the values that a contract reads now, for a target. The stored receipt never changes. */
    public ReceiptView withValuesOf(Verdict.Accepted verdict) {
        return new ReceiptView(
                id,
                consumer,
                inputSchemaVersion,
                inputSchemaVersionName,
                verdict.resultVersion(),
                verdict.projection(),
                verdict.adaptations(),
                filteredBy,
                producer,
                event,
                outcome,
                receivedAt,
                recordedAt,
                duplicates,
                lastDuplicateAt,
                inputDiffered);
    }

    ReceiptView plusDuplicates(long more, boolean differed, Instant now) {
        Instant previous = lastDuplicateAt != null ? lastDuplicateAt : recordedAt;
        return new ReceiptView(
                id,
                consumer,
                inputSchemaVersion,
                inputSchemaVersionName,
                resultVersion,
                projection,
                adaptations,
                filteredBy,
                producer,
                event,
                outcome,
                receivedAt,
                recordedAt,
                duplicates + more,
                now.isBefore(previous) ? previous : now,
                inputDiffered || differed);
    }
}
