package dev.eventreceipts.core.traffic;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds the {@linkplain ReceiptKind kinds} of one month and limits their number, because producers can send any number
 * of different sources, types and field names. As the limits are reached, new receipts are counted under less specific
 * kinds: first without the shape, then without the source, and finally under an {@linkplain ReceiptKind#isOverflow
 * overflow} kind. The last limit applies per producer, so that one producer cannot hide the types and versions of the
 * others. Not thread-safe.
 */
final class KindsOfMonth {

    /** How many kinds may differ only in their shape. */
    static final int MAX_SHAPES = 100;

    /**
     * How many kinds a month may have before new kinds omit the source. From half this number on, they omit the shape.
     */
    static final int MAX_KINDS = 4_000;

    /** How many kinds without a source each producer may have. */
    private static final int MAX_WITHOUT_SOURCE = 1_000;

    private final Map<ReceiptKind, RegisteredKind> known = new HashMap<>();

    /** For each kind without its shape, how many shapes it has. */
    private final Map<ReceiptKind, Integer> shapes = new HashMap<>();

    /** For each producer, how many kinds without a source it has. */
    private final Map<@Nullable String, Integer> withoutSource = new HashMap<>();

    /** @param stored the kinds that the month has already */
    KindsOfMonth(List<ReceiptKind> stored) {
        stored.forEach(this::add);
    }

    /** Returns the kind under which a receipt is counted: the given kind, or a less specific one beyond the limits. */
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
