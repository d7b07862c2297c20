package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Position;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A receipt as the finders of {@link ReceiptRepository} read it. Its texts are cut, so that a result fits into the heap
 * whatever producers have sent.
 *
 * @param bytes the size of the receipt and its event before the cut
 */
public record ReceiptRow(
        UUID id,
        String consumer,
        long schemaVersion,
        int resultVersion,
        @Nullable String filteredBy,
        @Nullable String messageOutcome,
        Instant recordedAt,
        long duplicates,
        @Nullable Instant lastDuplicateAt,
        boolean inputDiffered,
        @Nullable String producer,
        Instant arrivedAt,
        long bytes,
        String projection,
        @Nullable String adaptations,
        @Nullable String namedVersion,
        String source,
        String eventId,
        String type,
        @Nullable String subject) {

    private static final int MAX_LENGTH = 2_000;

    /** The beginning of a query for receipts {@code r} with their events {@code e}. It cuts at {@link #MAX_LENGTH}. */
    static final String SELECT = """
            select new dev.eventreceipts.core.ledger.ReceiptRow(r.id, r.consumer, r.schemaVersion, r.resultVersion,
                r.filteredBy, r.messageOutcome, r.recordedAt, r.duplicates, r.lastDuplicateAt, r.inputDiffered, e.producer,
                coalesce(e.arrivedAt, e.receivedAt), r.bytes + e.bytes, left(r.projection, %1$s), left(r.adaptations, %1$s),
                left(e.schemaVersion, %1$s), left(e.source, %1$s), left(e.eventId, %1$s), left(e.type, %1$s), left(e.subject, %1$s))
            from StoredReceipt r join r.event e
            """.formatted(MAX_LENGTH);

    /** The end of such a query. It reads one row more than a page has, to tell whether that page is the last. */
    static final String LIMIT = " limit " + (Paging.DEFAULT_LIMIT + 1);

    /** Whether the row is so small that no text was cut. */
    public boolean isWhole() {
        return bytes <= MAX_LENGTH;
    }

    public Position position() {
        return new Position(recordedAt, id);
    }

    public ReceiptView view() {
        return new ReceiptView(
                id,
                consumer,
                schemaVersion,
                ValidEvent.versionName(RecordedEvent.parseVersion(namedVersion)),
                resultVersion,
                projection,
                adaptations,
                filteredBy,
                producer,
                new EventSummary(source, eventId, type, subject),
                EventOutcome.ofReceipt(messageOutcome, filteredBy),
                arrivedAt,
                recordedAt,
                duplicates,
                lastDuplicateAt,
                inputDiffered);
    }
}
