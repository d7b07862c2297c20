package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.MessageTable.NewMessage;
import dev.eventreceipts.core.traffic.ReceiptKind;
import java.time.Instant;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * A receipt that is about to be inserted, together with its event row and its outbox message. Nothing is inserted if a
 * receipt with this id exists already.
 *
 * @param candidate the delivered event, which counts as the first delivery if the receipt is inserted
 * @param eventKey the key of the event's row, which may exist already
 * @param producer who delivered the event first; null where no producers are configured
 * @param trace the trace context that each attempt to send the event continues; null if the event has none
 * @param message null if the contract names no target, and in a replay
 */
record NewReceipt(
        UUID id,
        Candidate.Valid candidate,
        Verdict.Accepted verdict,
        UUID eventKey,
        @Nullable String producer,
        Instant recordedAt,
        @Nullable TraceContext trace,
        @Nullable NewMessage message) {

    /** Matches the characters that PostgreSQL cannot store as text: NUL and lone surrogates. */
    private static final Pattern NOT_STORABLE = Pattern.compile("[\\x00\\p{Cs}]");

    NewReceipt(
            Candidate.Valid candidate,
            Verdict.Accepted verdict,
            UUID eventKey,
            @Nullable String producer,
            Instant recordedAt) {
        this(
                candidate.receiptId(verdict),
                candidate,
                verdict,
                eventKey,
                producer,
                recordedAt,
                TraceContext.of(candidate.event(), candidate.delivery()),
                null);
    }

    /** Adds an outbox message if the contract names a target. */
    NewReceipt withMessage(int batchIndex) {
        NewMessage added =
                verdict.deliverTo() == null ? null : new NewMessage(id, verdict, event(), recordedAt, batchIndex);
        return new NewReceipt(id, candidate, verdict, eventKey, producer, recordedAt, trace, added);
    }

    ValidEvent event() {
        return candidate.event();
    }

    @Nullable
    Long fingerprint() {
        return candidate.fingerprints().of(verdict.consumer());
    }

    @Nullable
    String extensionsAsJson() {
        return event().extensions().isEmpty() ? null : JsonMapper.shared().writeValueAsString(event().extensions());
    }

    ReceiptKind kind(Instant countedAt) {
        ValidEvent event = candidate.event();
        String name = event.versionName();
        return new ReceiptKind(
                ReceiptKind.periodOf(countedAt),
                ReceiptKind.sourceOf(event),
                event.type(),
                verdict.schemaVersion(),
                name == null ? null : NOT_STORABLE.matcher(name).replaceAll("?"),
                producer,
                verdict.consumer(),
                verdict.isFiltered(),
                ReceiptKind.shapeOf(event));
    }

    /** The receipt as the database has it after a successful insert. */
    KnownReceipt asRecorded() {
        ValidEvent event = candidate.event();
        ReceiptView view = new ReceiptView(
                id,
                verdict.consumer(),
                verdict.schemaVersion(),
                event.versionName(),
                verdict.resultVersion(),
                verdict.projection(),
                verdict.adaptations(),
                verdict.filteredBy(),
                producer,
                event.summary(),
                message != null ? EventOutcome.PENDING : EventOutcome.ofReceipt(null, verdict.filteredBy()),
                candidate.arrivedAt(),
                recordedAt,
                0,
                null,
                false);
        boolean hasRequest = candidate.delivery().request() != null;
        return new KnownReceipt(
                view,
                eventKey,
                extensionsAsJson(),
                Objects.toString(event.schemaVersion(), null),
                hasRequest,
                /* dataRemoved= */ false,
                fingerprint());
    }
}
