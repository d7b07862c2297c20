package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.DeliveryState;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.core.rejection.RejectionDetails;
import dev.eventreceipts.core.rejection.RejectionStored;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The result of recording one event.
 *
 * @param event its attributes; of an invalid event, those that could be read
 * @param receipts one for each consumer that has recorded the event, now or before
 * @param rejections one for each consumer that rejects it, in order of priority for the response: a contract's
 *     rejection comes before an identity conflict (a known id with different content)
 * @param erased whether the event was erased before, so that nothing of this delivery is stored
 * @param omittedReceipts how many further receipts the event has that {@code receipts} does not list
 * @param hasOmittedEffect whether this delivery has recorded one of the omitted receipts
 */
public record RecordingResult(
        EventSummary event,
        List<Entry> receipts,
        List<RejectionDetails> rejections,
        boolean erased,
        int omittedReceipts,
        boolean hasOmittedEffect) {

    /**
     * A consumer that has recorded the event.
     *
     * @param duplicate false if this delivery was the first
     */
    public record Entry(ReceiptView receipt, boolean duplicate) {

        static Entry ofFirstDelivery(ReceiptView receipt) {
            return new Entry(receipt, false);
        }

        static Entry ofDuplicate(ReceiptView receipt) {
            return new Entry(receipt, true);
        }
    }

    public RecordingResult(
            EventSummary event, List<Entry> receipts, List<RejectionDetails> rejections, boolean erased) {
        this(event, receipts, rejections, erased, 0, false);
    }

    public RecordingResult(EventSummary event, List<Entry> receipts, List<RejectionDetails> rejections) {
        this(event, receipts, rejections, false);
    }

    /** The result of an invalid event whose input is not stored. */
    public RecordingResult(ReadResult.Invalid invalid) {
        this(
                invalid.event(),
                List.of(),
                List.of(new RejectionDetails(DeliveryState.REJECTED, null, invalid.violations())));
    }

    /** The result of a valid event that was erased before: a duplicate of the receipts that remain. */
    static RecordingResult ofErasedEvent(EventSummary event, List<Entry> receipts) {
        return new RecordingResult(event, receipts, List.of(), true);
    }

    /** The state in the response. If any consumer rejects the event, the whole delivery counts as rejected. */
    public DeliveryState state() {
        if (!rejections.isEmpty()) {
            return rejections.getFirst().state();
        }
        return hasEffect() ? DeliveryState.EFFECT_RECORDED : DeliveryState.DUPLICATE_OR_REPLAY_SUPPRESSED;
    }

    /** Whether a receipt was recorded by this delivery. */
    public boolean hasEffect() {
        return hasOmittedEffect || receipts.stream().anyMatch(entry -> !entry.duplicate());
    }

    /** Returns this result with only that many receipts listed, and with the same state. */
    public RecordingResult withFirstReceipts(int count) {
        if (count == receipts.size()) {
            return this;
        }
        List<Entry> omitted = receipts.subList(count, receipts.size());
        return new RecordingResult(
                event,
                List.copyOf(receipts.subList(0, count)),
                rejections,
                erased,
                omittedReceipts + omitted.size(),
                hasOmittedEffect || omitted.stream().anyMatch(entry -> !entry.duplicate()));
    }

    /** Returns this rejected result with only the violation that determines the response. */
    public RecordingResult withFirstViolation() {
        RejectionDetails first = rejections.getFirst();
        var shortened = new RejectionDetails(
                first.state(), first.consumer(), List.of(first.violations().getFirst()), first.rejectionId());
        return new RecordingResult(event, receipts, List.of(shortened), erased, omittedReceipts, hasOmittedEffect);
    }

    /** Adds the result of the same event for further consumers. */
    public RecordingResult plus(RecordingResult more) {
        if (more.erased) { // The result of an erased event has the receipts of all consumers.
            return more;
        }
        return new RecordingResult(
                event,
                Stream.concat(receipts.stream(), more.receipts.stream()).toList(),
                Stream.concat(rejections.stream(), more.rejections.stream())
                        .sorted(Comparator.comparing(RejectionDetails::state))
                        .toList(),
                erased,
                omittedReceipts + more.omittedReceipts,
                hasOmittedEffect || more.hasOmittedEffect);
    }

    /** Returns an application event for each stored rejection. Pass the candidate to which this result belongs. */
    public List<RejectionStored> storedRejections(Candidate candidate) {
        List<RejectionStored> stored = new ArrayList<>();
        for (RejectionDetails details : rejections) {
            if (details.rejectionId() != null) {
                String version =
                        candidate instanceof Candidate.Valid valid ? valid.versionFor(details.consumer()) : null;
                RejectionCause cause = new RejectionCause(
                        details.reason(),
                        details.consumer(),
                        candidate.delivery().producer(),
                        version,
                        event.type());
                stored.add(new RejectionStored(details.rejectionId(), details, cause));
            }
        }
        return stored;
    }

    /** The receipts for which this delivery has inserted an outbox message. */
    Stream<ReceiptView> receiptsWithNewMessage() {
        return receipts.stream()
                .filter(entry -> !entry.duplicate() && entry.receipt().outcome().hasMessage())
                .map(Entry::receipt);
    }

    boolean hasUnfilteredReceipt(UUID id) {
        return receipts.stream()
                .map(Entry::receipt)
                .anyMatch(receipt -> receipt.id().equals(id) && receipt.filteredBy() == null);
    }

    /** Returns a copy in which exactly these receipts are first deliveries, and all others are duplicates. */
    RecordingResult withNewReceipts(Set<UUID> ids) {
        List<Entry> entries = receipts.stream()
                .map(entry ->
                        new Entry(entry.receipt(), !ids.contains(entry.receipt().id())))
                .toList();
        return new RecordingResult(event, entries, rejections);
    }
}
