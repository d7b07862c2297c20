package dev.eventreceipts.compatibility;

import dev.eventreceipts.ledger.StoredReceipt;
import dev.eventreceipts.traffic.Kind;
import dev.eventreceipts.traffic.Traffic;
import dev.eventreceipts.traffic.Traffic.Row;
import dev.eventreceipts.web.Position;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/** Chooses the receipts that a check tries: of each kind, the newest, and a fair sample that stands for the rest. */
final class Sampler {

    /** Up to this many receipts, all are tried. Of more, the sample has about this size at most. */
    private static final int MAX_EVENTS = 5_000;

    private static final int MAX_KINDS = 1_000;

    /** Of each kind, at most this many of the newest receipts are tried, and as many others. */
    private static final int MAX_OF_KIND = 100;

    /** How many receipts are counted exactly, in months that lie only partly within the period. */
    private static final int MAX_COUNTED = 20_000;

    private static final Weight ONE = new Weight(1, List.of());

    /** The receipts of a kind within the period. */
    private record Part(Row row, long events, Supplier<List<UUID>> sample) {}

    /**
     * @param larger the kind's rows of consumers with more events, which count all between their first and last time
     */
    private record Weight(long events, List<Row> larger) {}

    private final Traffic traffic;
    private final Instant from;
    private final Position end;
    private final Map<UUID, Weight> weights = new LinkedHashMap<>();

    Sampler(Traffic traffic, Instant from, Position end) {
        this.traffic = traffic;
        this.from = from;
        this.end = end;
    }

    /**
     * The ids of the receipts to try. Tells the comparison what is left out.
     *
     * @param rows in each month, the largest first
     */
    List<UUID> choose(List<Row> rows, Comparison comparison) {
        List<Row> sorted = newShapesFirst(rows.stream()
                .filter(row -> !row.kind().period().isBefore(Kind.periodOf(from)))
                .toList());
        int kinds = Math.min(sorted.size(), MAX_KINDS);
        List<Part> parts = withinPeriod(sorted.subList(0, kinds));
        boolean few = parts.stream().mapToLong(Part::events).sum() <= MAX_EVENTS;
        int each = few ? MAX_EVENTS : Math.min(MAX_OF_KIND, MAX_EVENTS / 2 / parts.size());

        Map<Kind, List<Row>> counted = new HashMap<>();
        for (Part part : parts) {
            List<Row> larger = counted.computeIfAbsent(part.row.kind().withoutConsumer(), kind -> new ArrayList<>());
            List<Position> newest = traffic.newest(part.row, from, end, each + 1);
            newest.forEach(position -> weights.put(position.id(), ONE));
            if (newest.size() > each) {
                comparison.markIncomplete();
                List<UUID> sample = part.sample.get().stream()
                        .filter(id -> !weights.containsKey(id))
                        .limit(each)
                        .toList();
                long others = Math.max(sample.size(), part.events - newest.size());
                for (int i = 0; i < sample.size(); i++) {
                    weights.put(sample.get(i), new Weight((others + i) / sample.size(), List.copyOf(larger)));
                }
            }
            larger.add(part.row);
        }
        for (Row row : sorted.subList(kinds, sorted.size())) {
            boolean isCounted = counted.putIfAbsent(row.kind().withoutConsumer(), List.of()) != null;
            comparison.addUntried(isCounted ? 0 : row.events());
        }
        return List.copyOf(weights.keySet());
    }

    /** How many events a chosen receipt stands for. */
    long weightOf(StoredReceipt receipt) {
        Weight weight = weights.getOrDefault(receipt.id(), ONE);
        Instant time = receipt.recordedAt();
        boolean isCounted =
                weight.larger.stream().anyMatch(row -> !time.isBefore(row.first()) && !time.isAfter(row.last()));
        return isCounted ? 1 : weight.events;
    }

    private static List<Row> newShapesFirst(List<Row> rows) {
        Set<List<Object>> shapes = new HashSet<>();
        List<Row> sorted = new ArrayList<>();
        for (Row row : rows) {
            Kind kind = row.kind();
            boolean isNew = shapes.add(List.of(kind.type(), kind.schemaVersion(), kind.shape()));
            sorted.add(isNew ? shapes.size() - 1 : sorted.size(), row);
        }
        return sorted;
    }

    /** Rows count and sample whole months. The smallest are looked at first, and leave their budget to the others. */
    private List<Part> withinPeriod(List<Row> rows) {
        List<Row> cut = rows.stream()
                .filter(row -> row.first().isBefore(from) || !row.last().isBefore(end.time()))
                .sorted(Comparator.comparing(Row::events))
                .toList();
        Map<Row, Part> parts = new HashMap<>();
        int left = MAX_COUNTED;
        for (Row row : cut) {
            int most = Math.max(MAX_OF_KIND, left / (cut.size() - parts.size()));
            List<Position> found = traffic.newest(row, from, end, most);
            left -= found.size();
            Supplier<List<UUID>> sample =
                    () -> found.stream().map(Position::id).sorted().toList();
            parts.put(row, found.size() < most ? new Part(row, found.size(), sample) : estimate(row, most, sample));
        }
        return rows.stream()
                .map(row -> parts.getOrDefault(row, whole(row)))
                .filter(part -> part.events > 0)
                .toList();
    }

    /**
     * For a period with too many receipts to count. A long one has its share of the month's sample, and the check drops
     * the rest of that when it reads them. A short one may have none, so its newest receipts are sampled.
     */
    private Part estimate(Row row, int atLeast, Supplier<List<UUID>> sampleOfNewest) {
        long first = row.first().toEpochMilli();
        long last = row.last().toEpochMilli();
        long shared = Math.min(last, end.time().toEpochMilli()) - Math.max(first, from.toEpochMilli());
        double share = shared / (last - first + 1.0);
        return share < 0.1
                ? new Part(row, Math.max(atLeast, (long) (row.events() * share)), sampleOfNewest)
                : whole(row);
    }

    private Part whole(Row row) {
        return new Part(row, row.events(), () -> traffic.sample(row));
    }
}
