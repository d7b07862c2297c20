package dev.eventreceipts.operations.compatibility;

import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.traffic.ReceiptKind;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.core.traffic.Traffic.Row;
import dev.eventreceipts.support.query.Position;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Chooses the receipts of a period on which a {@link CompatibilityCheck} tries a contract: all of them if there are
 * few, and otherwise the newest and some random ones of each kind. A <em>kind</em> ({@link ReceiptKind}) groups the
 * receipts with the same month, consumer, source, type, version and shape (JSON structure). The check therefore covers
 * every shape of the data, even a shape that only one event has.
 */
record Sampler(Traffic traffic, LedgerQueries ledgerQueries, Instant from, Position end) {

    /**
     * The most groups of receipts ({@link ReceiptKind}s) that are sampled, because each needs its own SQL statements.
     */
    private static final int MAX_KINDS = 1_000;

    /**
     * The most receipts that a check tries. It must be at least twice {@link #MAX_KINDS}, so that the sample has room
     * for the newest and a random receipt of each {@link ReceiptKind}.
     */
    private static final int MAX_RECEIPTS = 5_000;

    /** A sample has at most this many of the newest receipts of each {@link ReceiptKind}, and as many random ones. */
    private static final int MAX_OF_KIND = 100;

    /**
     * The receipts to try. The random ones are from a whole month, so some may lie outside the period.
     *
     * @param isComplete whether these are all receipts of the period
     */
    record Choice(List<UUID> receipts, boolean isComplete) {}

    /**
     * Chooses all receipts of these groups if there are few, and otherwise a sample.
     *
     * @param kinds the traffic counters of the groups, one for each {@link ReceiptKind}, the newest month first
     */
    Choice choose(List<Row> kinds) {
        List<Row> chosen =
                kinds.size() <= MAX_KINDS ? kinds : preferNewShapes(kinds).subList(0, MAX_KINDS);
        return findAllIfFew(chosen)
                .map(all -> new Choice(all, chosen.size() == kinds.size()))
                .orElseGet(() -> new Choice(sample(chosen), false));
    }

    /**
     * Moves one row for each combination of type, version and JSON structure to the front, so that truncating the list
     * loses as few combinations as possible.
     */
    private static List<Row> preferNewShapes(List<Row> kinds) {
        Set<List<Object>> shapes = new HashSet<>();
        List<Row> first = new ArrayList<>();
        List<Row> others = new ArrayList<>();
        for (Row row : kinds) {
            ReceiptKind kind = row.kind();
            boolean isNew = shapes.add(List.of(kind.type(), kind.version(), kind.shape()));
            (isNew ? first : others).add(row);
        }
        first.addAll(others);
        return first;
    }

    private Optional<List<UUID>> findAllIfFew(List<Row> kinds) {
        List<UUID> all = new ArrayList<>();
        for (Row kind : kinds) {
            all.addAll(findNewest(kind, MAX_RECEIPTS + 1 - all.size()));
            if (all.size() > MAX_RECEIPTS) {
                return Optional.empty();
            }
        }
        return Optional.of(all);
    }

    private List<UUID> sample(List<Row> kinds) {
        int ofEach = Math.min(MAX_OF_KIND, MAX_RECEIPTS / 2 / kinds.size());
        Set<UUID> sample = new LinkedHashSet<>();
        for (Row kind : kinds) {
            List<UUID> newest = findNewest(kind, ofEach);
            sample.addAll(newest);
            if (newest.size() == ofEach) {
                traffic.sample(kind).stream().limit(ofEach).forEach(sample::add);
            }
        }
        return List.copyOf(sample);
    }

    private List<UUID> findNewest(Row kind, int limit) {
        return ledgerQueries.findNewestOfKind(kind.id(), from, end, limit).stream()
                .map(Position::id)
                .toList();
    }
}
