package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.AvroData;
import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.JsonValues;
import dev.eventreceipts.core.contract.Verdict;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A receipt that exists, with the parts of its event that are needed to recognise a duplicate.
 *
 * @param eventKey the key of the event's row, which contains a hash of its content
 * @param extensions the event's extensions as JSON; null if it has none
 * @param hasRequest whether the event's row has the request for {@code forward-to}
 * @param dataRemoved whether retention or an erasure has removed the event's data
 * @param projectionHash null unless the projection was removed; see {@link #hashForRetention} and
 *     {@link WebhookRetries#hashForRetention}
 */
record KnownReceipt(
        ReceiptView view,
        UUID eventKey,
        @Nullable String datacontenttype,
        @Nullable String extensions,
        boolean hasRequest,
        boolean dataRemoved,
        @Nullable Long projectionHash) {

    UUID id() {
        return view.id();
    }

    /** Whether the event has the same content as the recorded one. Time, extensions and HTTP mode do not count. */
    boolean hasContentOf(Candidate.Valid event) {
        return Ids.contentHash(eventKey) == event.contentHash();
    }

    /** See {@link StoredReceipt#lacksData}. */
    boolean lacksData() {
        return projectionHash != null || dataRemoved;
    }

    boolean isFiltered() {
        return view.filteredBy() != null;
    }

    /** Whether this receipt records that the consumer filtered an event with exactly this content. */
    boolean hasFiltered(Candidate.Valid event) {
        return isFiltered() && hasContentOf(event);
    }

    /** Whether the event is for this receipt's consumer, and has the type and the subject of the recorded one. */
    boolean hasTypeAndSubjectOf(Candidate.Valid event) {
        boolean isForThisConsumer = event.receiptIds().contains(id());
        if (!isForThisConsumer || !event.event().type().equals(view.event().type())) {
            return false;
        }
        // A removed subject is compared later, as part of the projection's hash.
        return isSubjectInHash()
                || Objects.equals(view.event().subject(), event.event().subject());
    }

    /**
     * Whether the event yields the recorded projection. Always false where a projection proves nothing: for filtered
     * events, and for consumers whose whole data is compared.
     */
    boolean hasProjectionOf(Candidate.Valid event) {
        if (isFiltered() || event.contracts().comparesWholeData(view.consumer())) {
            return false;
        }
        return event.acceptances().stream()
                .filter(verdict -> verdict.consumer().equals(view.consumer()) && !verdict.isFiltered())
                .anyMatch(verdict -> readsSame(event.event(), verdict));
    }

    /**
     * The hash that replaces an expired subject and projection, to recognise a duplicate that differs in unread fields.
     */
    Optional<Long> hashForRetention() {
        return isFiltered() ? Optional.empty() : Optional.of(hash(view.event().subject(), view.projection()));
    }

    private long hash(@Nullable String subject, String projection) {
        Fingerprint parts =
                new Fingerprint().text(id().toString()).text(subject).json(JsonValues.parse(projection));
        return ByteBuffer.wrap(parts.digest()).getLong();
    }

    private boolean isSubjectInHash() {
        return dataRemoved && projectionHash != null;
    }

    private boolean readsSame(ValidEvent event, Verdict.Accepted verdict) {
        if (projectionHash != null) {
            return projectionHash == hash(event.subject(), verdict.projection());
        }
        // If the projections have different fields, compare their common fields only if the recorded event is gone.
        if (!dataRemoved && !JsonValues.areComparable(view.projection(), verdict.projection())) {
            return false;
        }
        return AvroData.isAvro(datacontenttype) == AvroData.isAvro(event.datacontenttype())
                ? JsonValues.sameContent(view.projection(), verdict.projection())
                : JsonValues.sameContentInAvroAndJson(view.projection(), verdict.projection());
    }
}
