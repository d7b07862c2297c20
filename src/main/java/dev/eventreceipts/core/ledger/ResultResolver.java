package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.DeliveryState;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.RecordingResult.Entry;
import dev.eventreceipts.core.rejection.RejectionDetails;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides the result of each candidate of a group after the new receipts have been inserted: first delivery, duplicate,
 * identity conflict (a known id with different content) or rejection. It needs no database. {@link KnownReceipts} has
 * compared the contents.
 *
 * <p>Candidates are decided in order. If a group has several deliveries of one event, the first is recorded, and the
 * others are its duplicates or conflict with it.
 */
final class ResultResolver {

    private static final Violation CONFLICT = new Violation(
            Reason.IDENTITY_CONFLICT,
            "This source and id are recorded with other content. A new event needs a new id.");

    private static final Violation CONFLICT_WITH_EFFECT = new Violation(
            Reason.IDENTITY_CONFLICT,
            "This source and id are recorded with other content. Another consumer has accepted this content and would"
                    + " process it again, so do not send it with a new id.");

    private final KnownReceipts known;
    private final Function<UUID, Candidate.@Nullable Valid> firstDeliveryOf;

    /** Null in a replay, whose duplicates are not counted. */
    private final @Nullable Instant deliveredAt;

    private final Map<UUID, DuplicateCount> duplicates = new HashMap<>();

    /**
     * The duplicates of one receipt in this group.
     *
     * @param differed whether any of them differed from the recorded event in what the consumer does not read
     */
    record DuplicateCount(UUID receiptId, long times, boolean differed) {

        DuplicateCount plus(DuplicateCount more) {
            return new DuplicateCount(receiptId, times + more.times, differed || more.differed);
        }
    }

    private ResultResolver(
            KnownReceipts known,
            Function<UUID, Candidate.@Nullable Valid> firstDeliveryOf,
            @Nullable Instant deliveredAt) {
        this.known = known;
        this.firstDeliveryOf = firstDeliveryOf;
        this.deliveredAt = deliveredAt;
    }

    /** @param firstDeliveryOf the candidate that has inserted each new receipt, by receipt id */
    static ResultResolver forDeliveries(
            KnownReceipts known, Function<UUID, Candidate.@Nullable Valid> firstDeliveryOf, Instant now) {
        return new ResultResolver(known, firstDeliveryOf, now);
    }

    static ResultResolver forReplay(KnownReceipts known, Function<UUID, Candidate.@Nullable Valid> firstDeliveryOf) {
        return new ResultResolver(known, firstDeliveryOf, null);
    }

    RecordingResult decide(Candidate candidate) {
        return switch (candidate) {
            case Candidate.Invalid invalid -> {
                var result = new RecordingResult(invalid.result());
                yield new RecordingResult(result.event(), List.of(), result.rejections(), known.isErased(invalid));
            }
            case Candidate.Valid valid
            when known.isErased(valid) ->
                RecordingResult.ofErasedEvent(valid.event().summary(), duplicateForAllConsumers(valid));
            case Candidate.Valid valid when valid.verdicts().isEmpty() -> decideWithoutConsumers(valid);
            case Candidate.Valid valid -> decideForEachConsumer(valid);
        };
    }

    /** The duplicates among the candidates that were decided so far. */
    Collection<DuplicateCount> duplicates() {
        return duplicates.values();
    }

    private RecordingResult decideForEachConsumer(Candidate.Valid candidate) {
        List<Entry> entries = new ArrayList<>();
        List<RejectionDetails> rejections = new ArrayList<>();
        for (Verdict verdict : candidate.verdicts()) {
            KnownReceipt receipt = known.getIfMatched(candidate.receiptId(verdict));
            if (receipt != null && isFirstDelivery(candidate, receipt)) {
                entries.add(Entry.ofFirstDelivery(receipt.view()));
            } else if (receipt != null && countsAsDuplicate(candidate, receipt, verdict)) {
                entries.add(duplicate(candidate, receipt));
            } else {
                rejections.add(explainRejection(candidate, verdict));
            }
        }
        rejections.sort(Comparator.comparing(RejectionDetails::state));
        return new RecordingResult(candidate.event().summary(), entries, rejections);
    }

    private RejectionDetails explainRejection(Candidate.Valid candidate, Verdict verdict) {
        String consumer = verdict.consumer();
        return switch (verdict) {
            case Verdict.Rejected rejected ->
                new RejectionDetails(DeliveryState.CONTRACT_UPDATE_REQUIRED, consumer, rejected.violations());
            case Verdict.Accepted _ -> {
                boolean hasEffect = known.withContentOf(candidate).stream().anyMatch(receipt -> !receipt.isFiltered());
                Violation conflict = hasEffect ? CONFLICT_WITH_EFFECT : CONFLICT;
                yield new RejectionDetails(DeliveryState.REJECTED, consumer, List.of(conflict));
            }
        };
    }

    private boolean countsAsDuplicate(Candidate.Valid candidate, KnownReceipt receipt, Verdict verdict) {
        return known.isDuplicate(candidate, receipt) && !isNowRejected(candidate, receipt, verdict);
    }

    /**
     * Whether a replay finds that the contract now rejects an event that its {@code when} condition skipped before.
     * Such an event gets a rejection, although it has a receipt.
     */
    private boolean isNowRejected(Candidate.Valid candidate, KnownReceipt receipt, Verdict verdict) {
        boolean isReplay = deliveredAt == null;
        return isReplay && receipt.hasFiltered(candidate) && verdict instanceof Verdict.Rejected;
    }

    /**
     * Decides an event to whose type no consumer subscribes. It is a duplicate if it was recorded earlier, and is
     * rejected otherwise.
     */
    private RecordingResult decideWithoutConsumers(Candidate.Valid candidate) {
        List<Entry> entries = duplicateForAllConsumers(candidate);
        if (!entries.isEmpty()) {
            return new RecordingResult(candidate.event().summary(), entries, List.of());
        }
        var rejection = new RejectionDetails(DeliveryState.CONTRACT_UPDATE_REQUIRED, null, candidate.violations());
        return new RecordingResult(candidate.event().summary(), List.of(), List.of(rejection));
    }

    @SuppressWarnings("ReferenceEquality") // Of two equal deliveries, only one has inserted the receipt.
    private boolean isFirstDelivery(Candidate.Valid candidate, KnownReceipt receipt) {
        return firstDeliveryOf.apply(receipt.id()) == candidate;
    }

    private List<Entry> duplicateForAllConsumers(Candidate.Valid candidate) {
        return known.duplicatedBy(candidate)
                .map(receipt -> duplicate(candidate, receipt))
                .toList();
    }

    private Entry duplicate(Candidate.Valid candidate, KnownReceipt receipt) {
        if (deliveredAt == null) {
            return Entry.ofDuplicate(receipt.view());
        }
        DuplicateCount one = new DuplicateCount(receipt.id(), 1, !receipt.hasContentOf(candidate));
        DuplicateCount all = duplicates.merge(receipt.id(), one, DuplicateCount::plus);
        return Entry.ofDuplicate(receipt.view().plusDuplicates(all.times(), all.differed(), deliveredAt));
    }
}
