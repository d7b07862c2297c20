package dev.eventreceipts.ledger;

import dev.eventreceipts.cloudevent.Reason;
import dev.eventreceipts.cloudevent.ValidEvent;
import dev.eventreceipts.cloudevent.Violation;
import dev.eventreceipts.contract.Verdict;
import dev.eventreceipts.ledger.LedgerSql.Duplicates;
import dev.eventreceipts.ledger.Outcome.State;
import dev.eventreceipts.traffic.Kind;
import dev.eventreceipts.traffic.TrafficCounter;
import dev.eventreceipts.traffic.TrafficCounter.Minute;
import dev.eventreceipts.traffic.TrafficCounter.Tally;
import dev.eventreceipts.web.ProblemType;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;

/**
 * Records a group of candidates as if each came after the one before it: of several deliveries of one event the first
 * is recorded, and the others are its duplicates or conflict with it.
 *
 * <p>Rows are written in the order of their ids, table by table: receipts, events, duplicates, rejections. Groups can
 * therefore wait for one another, but never in a circle.
 */
final class GroupTransaction {

    private static final Violation CONFLICT = new Violation(
            Reason.IDENTITY_CONFLICT,
            "This source and id are recorded with other content. A new event needs a new id.");

    private static final Violation NO_CONSUMER =
            new Violation(Reason.TYPE_NOT_IN_CONTRACT, "No consumer accepts this event type.");

    /** A delivery stores its own copy of an older event: after an hour, retention may be removing the first one. */
    private static final Duration MAX_AGE_TO_SHARE = Duration.ofMinutes(30);

    /** Characters of a receipt that may stay in memory for each event of a group. */
    private static final int SMALL_RECEIPT = 2_000;

    private static final int MAX_CLAIMS = 5;

    private final LedgerSql sql;
    private final TrafficCounter traffic;
    private final @Nullable RejectionStore store;
    private final Instant now;
    private final boolean deliver;

    /** Which candidate was the first delivery. Kept from a failed attempt to the next: its claims may be committed. */
    private final Map<UUID, Candidate.Valid> first = new HashMap<>();

    /** Where each receipt is counted, if its claim succeeds. */
    private final Map<UUID, Tally> tallies = new HashMap<>();

    private final Map<UUID, StoredReceipt> receipts = new HashMap<>();
    private final SortedMap<UUID, Duplicates> duplicates = new TreeMap<>();
    private final List<StoredReceipt> missingMessages = new ArrayList<>();

    /**
     * @param store where refused inputs are kept; null for a replay, which is no delivery: duplicates are not counted,
     *     and refused inputs are not kept again
     * @param deliver whether targets get messages; in a replay also about receipts that have none yet
     */
    GroupTransaction(
            LedgerSql sql, TrafficCounter traffic, @Nullable RejectionStore store, Instant now, boolean deliver) {
        this.sql = sql;
        this.traffic = traffic;
        this.store = store;
        this.now = now;
        this.deliver = deliver;
    }

    /**
     * Writes all that the candidates cause.
     *
     * @return the outcome of each candidate, in their order
     */
    List<Outcome> record(List<? extends Candidate> candidates) {
        receipts.clear();
        duplicates.clear();
        missingMessages.clear();
        claim(candidates);
        List<Outcome> outcomes = candidates.stream().map(this::decide).toList();
        if (!duplicates.isEmpty()) {
            sql.count(duplicates.values(), now);
        }
        if (!missingMessages.isEmpty()) {
            sql.addMessages(missingMessages);
        }
        return store == null ? outcomes : keepRefused(store, candidates, outcomes);
    }

    /**
     * Tells what a replay of the events would result in. Writes nothing, so only a stored receipt makes a duplicate.
     */
    List<Outcome> dryRun(List<Candidate.Valid> events) {
        Claims claims = prepareClaims(events);
        receipts.putAll(claims.free);
        first.putAll(claims.claimants);
        return events.stream()
                .map(event -> withEffects(decide(event), claims.free.keySet()))
                .toList();
    }

    private static Outcome withEffects(Outcome outcome, Set<UUID> missingReceipts) {
        List<Outcome.Entry> entries = outcome.receipts().stream()
                .map(Outcome.Entry::receipt)
                .map(receipt -> new Outcome.Entry(receipt, !missingReceipts.contains(receipt.id())))
                .toList();
        return new Outcome(outcome.event(), entries, outcome.refusals());
    }

    /**
     * @param free the receipts that would be recorded, unless they exist
     * @param claimants the first candidate for each of those
     * @param wanted the ids of receipts whose consumers refuse the event now
     */
    private record Claims(
            SortedMap<UUID, StoredReceipt> free, Map<UUID, Candidate.Valid> claimants, Set<UUID> wanted) {}

    private Claims prepareClaims(List<? extends Candidate> candidates) {
        Map<Long, RecordedEvent> stored = findStored(candidates);
        SortedMap<UUID, StoredReceipt> free = new TreeMap<>();
        Map<UUID, Candidate.Valid> claimants = new HashMap<>();
        Set<UUID> wanted = new HashSet<>();
        for (Candidate candidate : candidates) {
            if (candidate instanceof Candidate.Valid event) {
                RecordedEvent copy = stored.get(event.contentHash());
                UUID key = copy == null ? RecordedEvent.key(now, event.contentHash()) : copy.id();
                String producer = copy == null ? event.delivery().producer() : copy.producer();
                RecordedEvent recorded = new RecordedEvent(key, event.event(), producer, now);
                for (int i = 0; i < event.verdicts().size(); i++) {
                    UUID id = event.receiptIds().get(i);
                    if (!(event.verdicts().get(i) instanceof Verdict.Accepted accepted)) {
                        wanted.add(id);
                    } else if (!receipts.containsKey(id) && claimants.putIfAbsent(id, event) == null) {
                        StoredReceipt receipt = new StoredReceipt(id, recorded, accepted, now);
                        receipt.addMessage(deliver ? accepted.deliverTo() : null);
                        free.put(id, receipt);
                    }
                }
            }
        }
        return new Claims(free, claimants, wanted);
    }

    /** Claims the receipts that are free, and finds the others. */
    private void claim(List<? extends Candidate> candidates) {
        Claims claims = prepareClaims(candidates);
        // One round is enough, unless retention removes a receipt between the claim and the search.
        for (int round = 0; !claims.free.isEmpty() || !claims.wanted.isEmpty(); round++) {
            if (round == MAX_CLAIMS) {
                throw new ConcurrencyFailureException("A receipt can neither be claimed nor found");
            }
            if (!claims.free.isEmpty()) {
                assignKinds(claims.free.values(), claims.claimants);
                for (UUID id : sql.claim(claims.free.values())) {
                    receipts.put(id, Objects.requireNonNull(claims.free.remove(id)));
                    first.put(id, Objects.requireNonNull(claims.claimants.get(id)));
                }
            }
            claims.wanted.addAll(claims.free.keySet());
            find(claims.wanted, candidates);
            claims.wanted.clear();
            claims.free.keySet().removeAll(receipts.keySet());
        }
    }

    /** Finds what other consumers have recorded, by content. A delivery for a single consumer is spared this search. */
    private Map<Long, RecordedEvent> findStored(List<? extends Candidate> candidates) {
        List<UUID> events = new ArrayList<>();
        for (Candidate candidate : candidates) {
            if (candidate instanceof Candidate.Valid event
                    && (store == null || event.verdicts().size() != 1)) {
                events.add(event.eventId());
            }
        }
        find(events.isEmpty() ? events : sql.findIdsAbout(events), candidates);
        UUID oldest = RecordedEvent.key(now.minus(MAX_AGE_TO_SHARE), 0);
        return receipts.values().stream()
                .map(StoredReceipt::event)
                .filter(event -> !event.dataRemoved())
                .filter(event -> store == null || event.id().compareTo(oldest) > 0)
                .collect(Collectors.toMap(RecordedEvent::contentHash, event -> event, (one, other) -> one));
    }

    private void assignKinds(Collection<StoredReceipt> free, Map<UUID, Candidate.Valid> claimants) {
        LocalDate period = Kind.periodOf(now);
        List<Kind> kinds = new ArrayList<>();
        for (StoredReceipt receipt : free) {
            var event = Objects.requireNonNull(claimants.get(receipt.id())).event();
            long version = receipt.schemaVersion();
            String consumer = receipt.consumer();
            long shape = Kind.shapeOf(event);
            kinds.add(new Kind(period, event.source(), event.type(), version, receipt.producer(), consumer, shape));
        }
        Iterator<Tally> registered = traffic.register(sql.jdbc, kinds, now).iterator();
        for (StoredReceipt receipt : free) {
            Tally tally = registered.next();
            receipt.assignKind(tally.id());
            tallies.put(receipt.id(), tally);
        }
    }

    /** Counts outcomes as traffic, once they are committed. */
    List<Outcome> count(List<Outcome> outcomes) {
        Map<UUID, Tally> recorded = new HashMap<>();
        long accepted = 0;
        long repeats = 0;
        for (Outcome outcome : outcomes) {
            accepted += outcome.state() == State.EFFECT_RECORDED ? 1 : 0;
            repeats += outcome.state() == State.DUPLICATE_OR_REPLAY_SUPPRESSED ? 1 : 0;
            for (Outcome.Entry entry : outcome.receipts()) {
                if (!entry.duplicate()) {
                    recorded.computeIfAbsent(entry.receipt().id(), tallies::get);
                }
            }
        }
        long refused = outcomes.size() - accepted - repeats;
        traffic.count(recorded, store == null ? new Minute(0, 0, 0) : new Minute(accepted, repeats, refused), now);
        return outcomes;
    }

    /** Loads receipts. One small batch can name thousands of large ones, so only duplicates keep long texts. */
    private void find(Collection<UUID> ids, List<? extends Candidate> candidates) {
        sql.forEachReceipt(ids, receipt -> {
            if (receipt.length() > SMALL_RECEIPT && candidates.stream().noneMatch(each -> repeats(each, receipt))) {
                receipt.forgetContent();
            }
            receipts.put(receipt.id(), receipt);
        });
    }

    private static boolean repeats(Candidate candidate, StoredReceipt receipt) {
        if (!(candidate instanceof Candidate.Valid event)) {
            return false;
        }
        int consumer = event.receiptIds().indexOf(receipt.id());
        return consumer < 0
                ? receipt.event().contentHash() == event.contentHash()
                : isDuplicate(event, event.verdicts().get(consumer), receipt);
    }

    @SuppressWarnings("ReferenceEquality") // two equal deliveries are still two
    private Outcome decide(Candidate candidate) {
        if (candidate instanceof Candidate.Invalid invalid) {
            return new Outcome(invalid.result());
        }
        Candidate.Valid event = (Candidate.Valid) candidate;
        List<Outcome.Entry> entries = new ArrayList<>();
        List<Outcome.Refusal> refusals = new ArrayList<>();
        for (int i = 0; i < event.verdicts().size(); i++) {
            UUID id = event.receiptIds().get(i);
            Verdict verdict = event.verdicts().get(i);
            StoredReceipt receipt = receipts.get(id);
            if (receipt != null && first.get(id) == event) {
                entries.add(new Outcome.Entry(receipt, false));
            } else if (receipt != null && isDuplicate(event, verdict, receipt)) {
                entries.add(duplicate(event, receipt));
                String target = verdict instanceof Verdict.Accepted accepted ? accepted.deliverTo() : null;
                if (store == null && deliver && target != null) {
                    receipt.addMessage(target);
                    missingMessages.add(receipt);
                }
            } else if (verdict instanceof Verdict.Refused refused) {
                String reason = refused.violations().get(0).reason();
                boolean isMalformed = reason.equals(ProblemType.MALFORMED_EVENT.code());
                State state = isMalformed ? State.REJECTED : State.CONTRACT_UPDATE_REQUIRED;
                refusals.add(new Outcome.Refusal(state, refused.consumer(), refused.violations(), null));
            } else {
                refusals.add(new Outcome.Refusal(State.REJECTED, verdict.consumer(), List.of(CONFLICT), null));
            }
        }
        if (event.verdicts().isEmpty()) {
            receipts.values().stream()
                    .filter(receipt -> receipt.event().contentHash() == event.contentHash())
                    .sorted(Comparator.comparing(StoredReceipt::id))
                    .forEach(receipt -> entries.add(duplicate(event, receipt)));
            if (entries.isEmpty()) {
                refusals.add(new Outcome.Refusal(State.CONTRACT_UPDATE_REQUIRED, null, List.of(NO_CONSUMER), null));
            }
        }
        refusals.sort(Comparator.comparing(Outcome.Refusal::state));
        return new Outcome(event.event().summary(), entries, refusals);
    }

    private static boolean isDuplicate(Candidate.Valid request, Verdict verdict, StoredReceipt receipt) {
        RecordedEvent recorded = receipt.event();
        ValidEvent event = request.event();
        return recorded.contentHash() == request.contentHash()
                || (verdict instanceof Verdict.Accepted accepted
                        && recorded.type().equals(event.type())
                        && Objects.equals(recorded.subject(), event.subject())
                        && receipt.hasProjection(accepted.projection(), event));
    }

    private Outcome.Entry duplicate(Candidate.Valid event, StoredReceipt receipt) {
        if (store != null) {
            boolean differed = receipt.event().contentHash() != event.contentHash();
            receipt.addDuplicate(now, differed);
            duplicates.merge(receipt.id(), new Duplicates(receipt.id(), 1, differed), Duplicates::plus);
        }
        return new Outcome.Entry(receipt, true);
    }

    /** Keeps the refused inputs, and lets their refusals name the rejections. Without space, a refusal names none. */
    private List<Outcome> keepRefused(
            RejectionStore store, List<? extends Candidate> candidates, List<Outcome> outcomes) {
        List<List<RefusedInput>> refused = new ArrayList<>();
        for (int i = 0; i < candidates.size(); i++) {
            // a microsecond apart, so that a replay keeps the order of a batch or a partition
            refused.add(refusedInputs(candidates.get(i), outcomes.get(i), now.plus(i, ChronoUnit.MICROS)));
        }
        Set<UUID> kept = store.keep(sql, refused.stream().flatMap(List::stream).toList(), now);
        List<Outcome> answered = new ArrayList<>();
        for (int i = 0; i < outcomes.size(); i++) {
            List<Outcome.Refusal> refusals = refused.get(i).stream()
                    .map(input -> kept.contains(input.id()) ? input.keptRefusal() : input.refusal())
                    .toList();
            answered.add(new Outcome(outcomes.get(i).event(), outcomes.get(i).receipts(), refusals));
        }
        return answered;
    }

    private static List<RefusedInput> refusedInputs(Candidate candidate, Outcome outcome, Instant seenAt) {
        if (candidate instanceof Candidate.Valid event) {
            return outcome.refusals().stream()
                    .map(refusal -> RefusedInput.fromValid(event, refusal, event.consumers(), seenAt))
                    .toList();
        }
        return List.of(RefusedInput.fromInvalid((Candidate.Invalid) candidate, seenAt));
    }
}
