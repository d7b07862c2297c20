package dev.eventreceipts.core.traffic;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many {@linkplain ReceiptKind kinds} the traffic statistics have in one month. A kind is a combination of
 * values such as source, type and JSON structure, and producers can send any number of those.
 *
 * <p>When there are too many kinds, new receipts are counted with less detail: first without the JSON structure, then
 * without the source, and finally under one {@linkplain ReceiptKind#isOverflow overflow} kind. That final step is taken
 * for each producer separately, so that one producer cannot hide the types and versions of the others. Not thread-safe.
 */
final class KindsOfMonth {

    /** The most {@link ReceiptKind}s that may differ only in their shape, the hash of the event's JSON structure. */
    static final int MAX_SHAPES = 100;

    /**
     * How many {@link ReceiptKind}s a month may have before new ones no longer distinguish events by source. From half
     * this number on, they no longer distinguish events by JSON structure.
     */
    static final int MAX_KINDS = 4_000;

    /** The most {@link ReceiptKind}s per producer whose source is replaced by {@link ReceiptKind#OTHER_SOURCES}. */
    private static final int MAX_WITHOUT_SOURCE = 1_000;

    private final Map<ReceiptKind, RegisteredKind> known = new HashMap<>();

    /** How many known {@link ReceiptKind}s differ from the key in nothing but the event's JSON structure. */
    private final Map<ReceiptKind, Integer> shapes = new HashMap<>();

    /**
     * For each producer, how many of its kinds have the placeholder {@link ReceiptKind#OTHER_SOURCES} as their source.
     */
    private final Map<@Nullable String, Integer> withoutSource = new HashMap<>();

    /** @param stored the month's existing rows in the traffic table */
    KindsOfMonth(List<ReceiptKind> stored) {
        stored.forEach(this::add);
    }

    /**
     * Returns the {@link ReceiptKind} under which a receipt is counted. That is the given one or, if the month has
     * reached its limits, a less specific one, for example without the source.
     */
    RegisteredKind admit(ReceiptKind kind) {
        RegisteredKind registered = known.get(kind);
        return registered != null ? registered : add(withinLimits(kind));
    }

    private ReceiptKind withinLimits(ReceiptKind kind) {
        int otherShapes = shapes.getOrDefault(kind.withoutShape(), 0);
        if (kind.hasLongNames() || (otherShapes == 0 && known.size() >= MAX_KINDS)) {
            return withoutSourceOrOverflow(kind);
        }
        return otherShapes < MAX_SHAPES && known.size() < MAX_KINDS / 2 ? kind : kind.withoutShape();
    }

    private ReceiptKind withoutSourceOrOverflow(ReceiptKind kind) {
        ReceiptKind coarser = kind.withoutSource();
        boolean fits = !coarser.hasLongNames() && withoutSource.getOrDefault(kind.producer(), 0) < MAX_WITHOUT_SOURCE;
        return fits || known.containsKey(coarser) ? coarser : kind.toOverflow();
    }

    private RegisteredKind add(ReceiptKind kind) {
        return known.computeIfAbsent(kind, added -> {
            shapes.merge(added.withoutShape(), 1, Integer::sum);
            if (added.source().equals(ReceiptKind.OTHER_SOURCES)) {
                withoutSource.merge(added.producer(), 1, Integer::sum);
            }
            return new RegisteredKind(added.id(), added);
        });
    }
}
