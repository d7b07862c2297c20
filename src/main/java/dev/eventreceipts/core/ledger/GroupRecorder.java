package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.ReceiptTable.Filtered;
import dev.eventreceipts.core.rejection.NewRejection;
import dev.eventreceipts.core.rejection.RejectionDetails;
import dev.eventreceipts.core.rejection.RejectionStore;
import dev.eventreceipts.core.traffic.ReceiptKind;
import dev.eventreceipts.core.traffic.RegisteredKind;
import dev.eventreceipts.core.traffic.TrafficCounter;
import dev.eventreceipts.support.database.SqlWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.springframework.dao.ConcurrencyFailureException;

/**
 * Records the events that waited at the same moment, each a {@link Candidate}, in three steps: it <em>claims</em>
 * receipts (inserts those that do not exist yet), lets {@link ResultResolver} decide each candidate's outcome, and
 * stores the duplicate counts and the rejections. Replays use the first two steps.
 *
 * <p>Receipts are always written before rejections, and rows in the order of their ids. Groups can therefore wait for
 * one another, but never deadlock.
 */
final class GroupRecorder {

    /**
     * A new receipt reuses another consumer's event row only up to this age, because retention may remove the row after
     * an hour.
     */
    private static final Duration MAX_AGE_TO_SHARE = Duration.ofMinutes(30);

    private static final int MAX_CLAIM_ROUNDS = 5;

    private final SqlWriter writer;
    private final Instant now;
    private final ReceiptTable receipts;
    private final RejectionStore rejections;
    private final TrafficCounter traffic;

    /**
     * The candidate that has inserted each receipt, by receipt id. The map is kept if recording the group fails,
     * because the inserts may have been committed. When {@link GroupWriter} then records the same candidate again, the
     * candidate still counts as the first delivery.
     */
    private final Map<UUID, Candidate.Valid> winners = new HashMap<>();

    /** The {@link ReceiptKind} under which the traffic statistics count each new receipt, by receipt id. */
    private final Map<UUID, RegisteredKind> kinds = new HashMap<>();

    /**
     * The timestamp that {@link #timeOf} has assigned to each candidate. Like {@link #winners}, the map is kept if
     * recording the group fails.
     */
    private final Map<UUID, Instant> times = new HashMap<>();

    GroupRecorder(
            SqlWriter writer, Instant now, ReceiptTable receipts, RejectionStore rejections, TrafficCounter traffic) {
        this.writer = writer;
        this.now = now;
        this.receipts = receipts;
        this.rejections = rejections;
        this.traffic = traffic;
    }

    /** Records what producers have sent, and returns the outcome of each candidate, in the same order. */
    List<RecordingResult> recordDeliveries(List<? extends Candidate> group) {
        group.forEach(this::timeOf);
        KnownReceipts known = claimForDeliveries(group);

        ResultResolver decisions = ResultResolver.forDeliveries(known, winners, now);
        List<RecordingResult> outcomes = group.stream().map(decisions::decide).toList();

        receipts.countDuplicates(writer, decisions.duplicates(), now);
        return storeRejections(group, outcomes);
    }

    /** Records the missing receipts of stored events. The caller adds the outbox messages and stores the rejections. */
    List<RecordingResult> recordReplay(List<Candidate.Valid> events) {
        events.forEach(this::timeOf);
        if (!withConsumers(events).isEmpty()) {
            receipts.pauseRetention(writer);
        }
        receipts.lockEventRows(writer, contentIdsOf(withConsumers(events)));
        KnownReceipts known = findForReplay(events);
        claimOrFind(proposeForReplay(events, known), known);
        replaceFiltered(proposeReplacements(events, known), known);

        ResultResolver decisions = ResultResolver.forReplay(known, winners);
        return events.stream().map(decisions::decide).toList();
    }

    /**
     * Predicts the result of {@link #recordReplay}, and writes nothing. An event counts as a duplicate only if its
     * receipt is already in the database.
     */
    List<RecordingResult> dryRun(List<Candidate.Valid> events) {
        KnownReceipts known = findForReplay(events);
        Map<UUID, NewReceipt> missing = proposeForReplay(events, known);
        missing.putAll(proposeReplacements(events, known));
        missing.values().forEach(receipt -> known.add(receipt.asRecorded(timeOf(receipt.candidate()), false)));

        ResultResolver decisions = ResultResolver.forReplay(known, Map.of());
        return events.stream()
                .map(event -> decisions.decide(event).withNewReceipts(missing.keySet()))
                .toList();
    }

    /** Counts the new receipts of deliveries or of a replay as traffic. Call it after the commit. */
    void countReceipts(List<RecordingResult> outcomes) {
        traffic.count(kindsOfNewReceipts(outcomes), now);
    }

    /**
     * The time of a candidate's event row, receipts and rejections. Each new candidate gets a later one, because
     * replays and exports read all three by time, and must preserve the order of a batch or a partition.
     */
    private Instant timeOf(Candidate candidate) {
        UUID id = candidate instanceof Candidate.Valid valid
                ? valid.contentId()
                : ((Candidate.Invalid) candidate).rejectionId();
        return times.computeIfAbsent(id, first -> now.plus(Ledger.EVENT_SPACING.multipliedBy(times.size())));
    }

    /**
     * Inserts a receipt for each consumer that accepts an event, unless it exists. Returns the new and the existing
     * receipts of the events.
     */
    private KnownReceipts claimForDeliveries(List<? extends Candidate> group) {
        List<Candidate.Valid> events = group.stream()
                .filter(Candidate.Valid.class::isInstance)
                .map(Candidate.Valid.class::cast)
                .toList();
        KnownReceipts known = new KnownReceipts(events);
        boolean areAllValid = events.size() == group.size();
        if (areAllValid && events.stream().allMatch(Candidate.Valid::isAcceptedByOnlyConsumer)) {
            claimWithoutSearch(events, known);
        } else {
            findForDeliveries(group, events, known);
        }
        claimOrFind(proposeForDeliveries(events, known), known);
        return known;
    }

    /**
     * Inserts the receipts without first looking for existing receipts or tombstones. This is the fast path: if each
     * event is a first delivery to a single consumer, the insert is the only statement. If any of the events has a
     * tombstone, nothing is inserted here, and {@link #claimOrFind} inserts the receipts of the other events.
     */
    private void claimWithoutSearch(List<Candidate.Valid> events, KnownReceipts known) {
        Map<UUID, NewReceipt> proposed = proposeForDeliveries(events, known);
        claim(
                proposed.values(),
                events.stream().flatMap(event -> event.tombstoneIds().stream()).toList(),
                known);
        proposed.keySet().removeIf(known::exists);
        if (!proposed.isEmpty()) {
            findForDeliveries(events, events, known);
            receipts.forEach(writer, proposed.keySet(), known::add);
        }
    }

    /**
     * Inserts each proposed receipt, or loads the existing receipt with the same id. It tries again if retention has
     * removed the existing receipt between the insert and the query.
     */
    private void claimOrFind(Map<UUID, NewReceipt> proposed, KnownReceipts known) {
        for (int round = 0; !proposed.isEmpty(); round++) {
            if (round == MAX_CLAIM_ROUNDS) {
                throw new ConcurrencyFailureException("A receipt can neither be claimed nor found");
            }
            claim(proposed.values(), List.of(), known);
            proposed.keySet().removeIf(known::exists);
            receipts.forEach(writer, proposed.keySet(), known::add);
            proposed.keySet().removeIf(known::exists);
        }
    }

    private void claim(Collection<NewReceipt> proposed, List<UUID> tombstoneIds, KnownReceipts known) {
        Map<UUID, ReceiptKind> actualKinds = new HashMap<>();
        proposed.forEach(receipt -> actualKinds.put(receipt.id(), receipt.kind(now)));
        kinds.putAll(traffic.register(writer, actualKinds, now));

        Set<UUID> won = receipts.claim(
                writer,
                proposed,
                receipt -> kindOf(receipt.id()).id(),
                tombstoneIds,
                receipt -> timeOf(receipt.candidate()));

        for (NewReceipt receipt : proposed) {
            if (won.contains(receipt.id())) {
                winners.put(receipt.id(), receipt.candidate());
                known.add(receipt.asRecorded(timeOf(receipt.candidate()), receipt.message() != null));
            }
        }
    }

    /**
     * Updates the receipts of events that a contract's {@code when} condition skipped earlier and now lets through. The
     * rows are locked, so only one of several concurrent replays updates each receipt.
     */
    private void replaceFiltered(Map<UUID, NewReceipt> proposed, KnownReceipts known) {
        if (proposed.isEmpty()) {
            return;
        }
        List<Filtered> locked = receipts.lockFiltered(writer, proposed.keySet());
        List<NewReceipt> won = new ArrayList<>();
        Map<UUID, ReceiptKind> actualKinds = new HashMap<>();
        for (Filtered filtered : locked) {
            NewReceipt receipt = Objects.requireNonNull(proposed.get(filtered.id()));
            KnownReceipt old = Objects.requireNonNull(known.find(filtered.id()));
            if (old.dataRemoved()) { // The outbox message needs the data. The replayed rejection still has it.
                receipts.restoreData(writer, receipt, now);
            }
            won.add(receipt);
            winners.put(receipt.id(), receipt.candidate());
            actualKinds.put(
                    receipt.id(),
                    receipt.kind(old.dataRemoved() ? now : old.view().recordedAt()));
        }
        kinds.putAll(traffic.register(writer, actualKinds, now));
        traffic.uncount(writer, locked.stream().map(Filtered::kind).toList());
        receipts.replaceFiltered(writer, won, receipt -> kindOf(receipt.id()).id());
        receipts.forEach(writer, proposed.keySet(), known::add);
    }

    /** Stores the rejected inputs. Returns the same outcomes, with the id of each rejection. */
    private List<RecordingResult> storeRejections(List<? extends Candidate> group, List<RecordingResult> outcomes) {
        List<List<NewRejection>> byCandidate = new ArrayList<>();
        for (int i = 0; i < group.size(); i++) {
            byCandidate.add(toRejections(group.get(i), outcomes.get(i), timeOf(group.get(i))));
        }
        List<NewRejection> all = byCandidate.stream().flatMap(List::stream).toList();
        rejections.store(writer, all, now);
        List<RecordingResult> results = new ArrayList<>();
        for (int i = 0; i < group.size(); i++) {
            RecordingResult outcome = outcomes.get(i);
            List<RejectionDetails> details =
                    byCandidate.get(i).stream().map(NewRejection::asStored).toList();
            results.add(outcome.erased() ? outcome : new RecordingResult(outcome.event(), outcome.receipts(), details));
        }
        return results;
    }

    private List<NewRejection> toRejections(Candidate candidate, RecordingResult outcome, Instant seenAt) {
        if (outcome.erased()) {
            return List.of();
        }
        return outcome.rejections().stream()
                .map(details -> candidate.toRejection(details, seenAt))
                .toList();
    }

    /**
     * Loads tombstones and existing receipts. If the only consumer of an event accepts it, its receipt is loaded later,
     * and only if inserting a new one fails.
     */
    private void findForDeliveries(List<? extends Candidate> group, List<Candidate.Valid> events, KnownReceipts known) {
        findErased(group, Candidate::tombstoneIds, known);
        findReceipts(
                events.stream()
                        .filter(event -> !event.isAcceptedByOnlyConsumer() || known.isErased(event))
                        .toList(),
                known);
    }

    private KnownReceipts findForReplay(List<Candidate.Valid> events) {
        KnownReceipts known = new KnownReceipts(events);
        findErased(withConsumers(events), Candidate.Valid::tombstoneIdsForReplay, known);
        findReceipts(events, known);
        return known;
    }

    private <C extends Candidate> void findErased(
            List<C> candidates, Function<C, List<UUID>> tombstoneIds, KnownReceipts known) {
        Set<UUID> found = receipts.findTombstones(
                writer,
                candidates.stream().map(tombstoneIds).flatMap(List::stream).toList());
        candidates.stream()
                .filter(each -> !found.isEmpty() && !Collections.disjoint(found, tombstoneIds.apply(each)))
                .forEach(known::addErased);
    }

    private void findReceipts(List<Candidate.Valid> events, KnownReceipts known) {
        receipts.forEach(writer, receipts.findReceiptIdsOfEvents(writer, contentIdsOf(events)), known::add);
    }

    private Map<UUID, NewReceipt> proposeForDeliveries(List<Candidate.Valid> events, KnownReceipts known) {
        Map<UUID, NewReceipt> proposed = proposeReceipts(events, known, now.minus(MAX_AGE_TO_SHARE));
        proposed.replaceAll((receiptId, receipt) -> receipt.withMessage(timeOf(receipt.candidate())));
        return proposed;
    }

    /**
     * Builds the receipts that a replay has to insert. If another consumer has already stored the event, they refer to
     * that row. It may be of any age, because retention {@linkplain ReceiptTable#pauseRetention is paused} and cannot
     * delete it meanwhile.
     */
    private Map<UUID, NewReceipt> proposeForReplay(List<Candidate.Valid> events, KnownReceipts known) {
        return proposeReceipts(events, known, Instant.MIN);
    }

    /**
     * Builds a receipt to insert for each consumer that accepts an event and has no known receipt. If several events
     * have the same source and id, the first one gets the receipt.
     */
    private Map<UUID, NewReceipt> proposeReceipts(
            List<Candidate.Valid> events, KnownReceipts known, Instant shareAfter) {
        Map<UUID, NewReceipt> proposed = new LinkedHashMap<>();
        for (Candidate.Valid event : events) {
            UUID eventKey = chooseEventKey(event, known, shareAfter);
            for (Verdict.Accepted verdict : event.acceptances()) {
                UUID receiptId = event.receiptId(verdict);
                if (!known.exists(receiptId) && !known.isErased(event)) {
                    proposed.putIfAbsent(
                            receiptId,
                            new NewReceipt(
                                    event, verdict, eventKey, event.delivery().producer()));
                }
            }
        }
        return proposed;
    }

    /**
     * Builds a replacement for each receipt whose event did not meet the contract's {@code when} condition when it was
     * recorded, but meets it now.
     */
    private static Map<UUID, NewReceipt> proposeReplacements(List<Candidate.Valid> events, KnownReceipts known) {
        Map<UUID, NewReceipt> proposed = new HashMap<>();
        for (Candidate.Valid event : events) {
            for (Verdict.Accepted verdict : event.acceptances()) {
                KnownReceipt old = known.find(event.receiptId(verdict));
                if (old == null || known.isErased(event)) {
                    continue;
                }
                boolean isNoLongerFiltered = old.hasFiltered(event) && !verdict.isFiltered();
                if (isNoLongerFiltered) {
                    proposed.putIfAbsent(
                            old.id(),
                            new NewReceipt(
                                    event, verdict, old.eventKey(), old.view().producer()));
                }
            }
        }
        return proposed;
    }

    /**
     * Returns the key of the event row to which the new receipts will refer. Consumers share one row of a producer's
     * event: if another consumer has stored the event after {@code shareAfter}, this is the key of that row, and no
     * second row is inserted.
     */
    private UUID chooseEventKey(Candidate.Valid event, KnownReceipts known, Instant shareAfter) {
        for (KnownReceipt other : known.withContentOf(event)) {
            boolean isAvailable =
                    !other.dataRemoved() && Ids.timeOf(other.eventKey()).isAfter(shareAfter);
            boolean wouldLoseRequest = event.delivery().request() != null && !other.hasRequest();
            boolean hasSameProducer =
                    Objects.equals(event.delivery().producer(), other.view().producer());
            if (isAvailable && hasSameProducer && !wouldLoseRequest) {
                return other.eventKey();
            }
        }
        return Ids.eventKey(timeOf(event), event.contentHash());
    }

    private Map<UUID, RegisteredKind> kindsOfNewReceipts(List<RecordingResult> outcomes) {
        Map<UUID, RegisteredKind> recorded = new HashMap<>();
        outcomes.stream()
                .flatMap(outcome -> outcome.receipts().stream())
                .filter(entry -> !entry.duplicate())
                .forEach(entry -> recorded.computeIfAbsent(entry.receipt().id(), this::kindOf));
        return recorded;
    }

    private RegisteredKind kindOf(UUID receiptId) {
        return Objects.requireNonNull(kinds.get(receiptId));
    }

    private static List<Candidate.Valid> withConsumers(List<Candidate.Valid> events) {
        return events.stream().filter(event -> !event.verdicts().isEmpty()).toList();
    }

    private static List<UUID> contentIdsOf(List<Candidate.Valid> events) {
        return events.stream().map(Candidate.Valid::contentId).toList();
    }
}
