package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.Ids;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the existing receipts for a group of events that are recorded together, and knows which of these events are
 * duplicates according to the {@link DuplicateRule}.
 *
 * <p>A small batch can refer to thousands of large receipts. A receipt therefore stays in memory only if an event of
 * the group matches it; otherwise only its id does.
 */
final class KnownReceipts {

    /**
     * The events that are being recorded, grouped by source and id. {@link Ids#lowest(UUID)} derives the map's key from
     * a receipt id too, so the events of a receipt can be looked up.
     */
    private final Map<UUID, List<Candidate.Valid>> events;

    private final Set<UUID> ids = new HashSet<>();
    private final NavigableMap<UUID, KnownReceipt> receipts = new TreeMap<>();

    /**
     * By receipt id, the events that match the receipt: its duplicates, and its first delivery if that is in the group.
     */
    private final Map<UUID, Set<Candidate.Valid>> matchingEvents = new HashMap<>();

    private final Set<Candidate> erased = Collections.newSetFromMap(new IdentityHashMap<>(1));

    KnownReceipts(List<Candidate.Valid> events) {
        this.events = events.stream().collect(Collectors.groupingBy(event -> Ids.lowest(event.contentId())));
    }

    KnownReceipts copy() {
        KnownReceipts copy =
                new KnownReceipts(events.values().stream().flatMap(List::stream).toList());
        copy.ids.addAll(ids);
        copy.receipts.putAll(receipts);
        copy.matchingEvents.putAll(matchingEvents);
        copy.erased.addAll(erased);
        return copy;
    }

    /**
     * Marks a candidate as erased, which makes it a duplicate of every receipt of its event. Call this before adding
     * those receipts.
     */
    void addErased(Candidate candidate) {
        erased.add(candidate);
    }

    boolean isErased(Candidate candidate) {
        return erased.contains(candidate);
    }

    /** Adds a receipt that this group has recorded, or that was read from the database. */
    void add(KnownReceipt receipt) {
        ids.add(receipt.id());
        Set<Candidate.Valid> matching = Collections.newSetFromMap(new IdentityHashMap<>(1));
        for (Candidate.Valid candidate : events.getOrDefault(Ids.lowest(receipt.id()), List.of())) {
            if (isErased(candidate) || DuplicateRule.isDuplicate(candidate, receipt)) {
                matching.add(candidate);
            }
        }
        if (!matching.isEmpty()) {
            receipts.put(receipt.id(), receipt);
            matchingEvents.put(receipt.id(), matching);
        }
    }

    /** Whether the event is a duplicate of the one that has this receipt. */
    boolean isDuplicate(Candidate.Valid candidate, KnownReceipt receipt) {
        return matchingEvents.getOrDefault(receipt.id(), Set.of()).contains(candidate);
    }

    boolean isEmpty() {
        return ids.isEmpty();
    }

    /** Whether a receipt has this id, even one that no event of the group matches. */
    boolean isIdTaken(UUID receiptId) {
        return ids.contains(receiptId);
    }

    /** Those of the ids for which no receipt is known to exist. */
    List<UUID> missingAmong(Set<UUID> receiptIds) {
        return receiptIds.stream().filter(id -> !isIdTaken(id)).toList();
    }

    /** Returns the receipt with this id; null if there is none, or if no event of the group matches it. */
    @Nullable
    KnownReceipt getIfMatched(UUID receiptId) {
        return receipts.get(receiptId);
    }

    /** The receipts that any consumer has for exactly this content, in the order of their ids. */
    List<KnownReceipt> withContentOf(Candidate.Valid candidate) {
        return duplicatedBy(candidate)
                .filter(receipt -> receipt.hasContentOf(candidate))
                .toList();
    }

    /** All consumers' receipts of which the event is a duplicate, in the order of their ids. */
    Stream<KnownReceipt> duplicatedBy(Candidate.Valid candidate) {
        return receipts
                .subMap(Ids.lowest(candidate.contentId()), true, Ids.highest(candidate.contentId()), true)
                .values()
                .stream()
                .filter(receipt -> isDuplicate(candidate, receipt));
    }
}
