package dev.eventreceipts.ledger;

import dev.eventreceipts.cloudevent.Ids;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The receipts that the events of one group are known to have. A small batch can name thousands of large receipts. So a
 * stored receipt stays in memory only if an event of the group repeats it. Of the others, only the id is kept.
 */
final class KnownReceipts {

    /** The group's events, by the lowest id about each. */
    private final Map<UUID, List<Candidate.Valid>> events;

    private final Set<UUID> ids = new HashSet<>();
    private final NavigableMap<UUID, KnownReceipt> receipts = new TreeMap<>();

    KnownReceipts(List<Candidate.Valid> events) {
        this.events = events.stream().collect(Collectors.groupingBy(event -> Ids.lowest(event.eventId())));
    }

    /** Adds a receipt that this group has recorded. */
    void addNew(KnownReceipt receipt) {
        ids.add(receipt.id());
        receipts.put(receipt.id(), receipt);
    }

    /** Adds a receipt that was read from the database. */
    void addStored(KnownReceipt receipt) {
        ids.add(receipt.id());
        if (events.getOrDefault(Ids.lowest(receipt.id()), List.of()).stream().anyMatch(receipt::isRepeatedBy)) {
            receipts.put(receipt.id(), receipt);
        }
    }

    boolean exists(UUID id) {
        return ids.contains(id);
    }

    /** Returns null if there is no such receipt, or if no event of the group repeats it. */
    @Nullable
    KnownReceipt find(UUID id) {
        return receipts.get(id);
    }

    /** The receipts that any consumer has for this very content, in the order of their ids. */
    List<KnownReceipt> withContentOf(Candidate.Valid event) {
        return receipts.subMap(Ids.lowest(event.eventId()), true, Ids.highest(event.eventId()), true).values().stream()
                .filter(receipt -> receipt.hasContentOf(event))
                .toList();
    }
}
