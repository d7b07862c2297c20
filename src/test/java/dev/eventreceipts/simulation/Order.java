package dev.eventreceipts.simulation;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.core.cloudevent.Ids;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The order that a contract demands.
 *
 * @param mode null for a contract without an order
 */
record Order(@Nullable EventOrder mode, boolean isByTruck, boolean spansSources, boolean isByCounter) {

    static final Order NONE = byParcel(null);

    static Order byParcel(@Nullable EventOrder mode) {
        return new Order(mode, false, false, false);
    }

    static Order byTruck(EventOrder mode) {
        return new Order(mode, true, false, false);
    }

    boolean isStrict() {
        return mode == EventOrder.STRICT;
    }

    boolean skipsCopies() {
        return mode == EventOrder.ONCE;
    }

    boolean hasSameKey(Scan one, Scan other) {
        return mode != null && keyOf("", one).equals(keyOf("", other));
    }

    /** The id that a stored message or hold must have. */
    UUID keyOf(String consumer, Scan scan) {
        String measure = isStrict() ? "arrival" : isByCounter ? "by counter" : "time";
        return Ids.orderingKeyId(
                consumer,
                spansSources ? "" : scan.source(),
                isByTruck ? scan.truck() : scan.parcel(),
                skipsCopies() ? "once [\"%s\",\"%s\"]".formatted(scan.type(), field()) : measure);
    }

    private String field() {
        return isByTruck ? "truck" : "parcel";
    }

    @Override
    public String toString() {
        return mode == null
                ? "null"
                : "{ key: %s, mode: %s%s%s }"
                        .formatted(
                                field(), mode, spansSources ? ", scope: all" : "", isByCounter ? ", by: counter" : "");
    }
}
