package dev.eventreceipts.support.query;

import com.fasterxml.jackson.annotation.JsonValue;
import java.text.NumberFormat;
import java.util.Locale;

/**
 * A count that stops at {@link #LIMIT}, so that counting takes no longer when there are millions of rows. In JSON it is
 * a plain number.
 *
 * @param value the number of rows; a number above the limit becomes the limit
 */
public record CappedCount(@JsonValue long value) {

    /**
     * The limit of all counts on pages, in responses and in metrics. A counting statement reads at most this many rows.
     */
    public static final int LIMIT = 100_000;

    public static final CappedCount ZERO = new CappedCount(0);

    public CappedCount {
        value = Math.min(value, LIMIT);
    }

    /** Whether counting has stopped, so that there may be more rows. */
    public boolean isCapped() {
        return value == LIMIT;
    }

    public CappedCount plus(CappedCount other) {
        return new CappedCount(value + other.value);
    }

    /** Such as "1 event", "1,200 events" or "100,000+ events" for the noun "event". */
    public String withNoun(String noun) {
        return this + " " + noun + (value == 1 ? "" : "s");
    }

    /** Such as "1,200", or "100,000+" if counting has stopped. */
    @Override
    public String toString() {
        return NumberFormat.getInstance(Locale.US).format(value) + (isCapped() ? "+" : "");
    }
}
