package dev.eventreceipts.ledger;

import dev.eventreceipts.cloudevent.AvroData;
import dev.eventreceipts.cloudevent.Ids;
import dev.eventreceipts.cloudevent.ValidEvent;
import dev.eventreceipts.contract.JsonValues;
import dev.eventreceipts.contract.Verdict;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A receipt that exists, with as much of its event as it takes to recognise a duplicate.
 *
 * @param eventKey the key of the event's row, which contains a hash of its content
 * @param dataRemoved whether retention has removed the event's data
 */
record KnownReceipt(
        ReceiptView view, UUID eventKey, @Nullable String datacontenttype, boolean dataRemoved) {

    UUID id() {
        return view.id();
    }

    /** Whether the event has the same content as the recorded one. Time, extensions and HTTP mode do not count. */
    boolean hasContentOf(Candidate.Valid event) {
        return Ids.contentHash(eventKey) == event.contentHash();
    }

    /** Whether the event is a duplicate: its content is the same, or the consumer reads the same from it. */
    boolean isRepeatedBy(Candidate.Valid event) {
        return hasContentOf(event)
                || event.acceptances().stream()
                        .anyMatch(
                                verdict -> event.receiptId(verdict).equals(id()) && readsSame(event.event(), verdict));
    }

    private boolean readsSame(ValidEvent event, Verdict.Accepted verdict) {
        if (!event.type().equals(view.event().type())
                || !Objects.equals(view.event().subject(), event.subject())) {
            return false;
        }
        return AvroData.isAvro(datacontenttype) == AvroData.isAvro(event.datacontenttype())
                ? JsonValues.sameContent(view.projection(), verdict.projection())
                : JsonValues.sameContentInAvroAndJson(view.projection(), verdict.projection());
    }
}
