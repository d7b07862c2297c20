package dev.eventreceipts.query;

import dev.eventreceipts.ledger.RecordedEvent;
import dev.eventreceipts.ledger.StoredReceipt;
import dev.eventreceipts.traffic.Traffic;
import dev.eventreceipts.web.Conditions;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;

/**
 * Which receipts to list.
 *
 * @param id the event's id
 * @param schemaVersion the contract's integer for the version of the data
 * @param from recorded at this time or later
 * @param to recorded before this time
 */
public record ReceiptFilter(
        @Nullable String consumer,
        @Nullable String producer,
        @Nullable String source,
        @Nullable String id,
        @Nullable String type,
        @Nullable String subject,
        @Nullable Long schemaVersion,
        @Nullable Instant from,
        @Nullable Instant to) {

    public static ReceiptFilter byEventId(String id) {
        return new ReceiptFilter(null, null, null, id, null, null, null, null, null);
    }

    public static ReceiptFilter bySubject(String subject) {
        return new ReceiptFilter(null, null, null, null, null, subject, null, null, null);
    }

    boolean hasOnlyTimes() {
        return Stream.of(consumer, producer, source, id, type, subject, schemaVersion)
                .allMatch(Objects::isNull);
    }

    Traffic.Filter kinds() {
        return new Traffic.Filter(consumer, producer, source, type, Objects.toString(schemaVersion, null), from, to);
    }

    Specification<StoredReceipt> conditionsWithoutTimes() {
        return Specification.allOf(
                RecordedEvent.isAbout("event.", source, id),
                Conditions.equal("event.type", type),
                Conditions.equal("event.subject", subject),
                Conditions.equal("event.producer", producer),
                Conditions.equal("consumer", consumer),
                Conditions.equal("schemaVersion", schemaVersion));
    }
}
