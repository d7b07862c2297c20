package dev.eventreceipts.support.query;

import io.swagger.v3.oas.annotations.media.Schema;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which page of a listing to read. A {@link Search} reads it. For a list in memory, see {@link OffsetPaging}.
 *
 * @param limit the maximum number of items on the page
 * @param cursor {@code next} of the previous page; absent for the first page
 */
public record Paging(
        @Schema(minimum = "1", maximum = "200", defaultValue = "50") @Nullable
        Integer limit,

        @Nullable String cursor) {

    public static final int MAX_LIMIT = 200;
    public static final int DEFAULT_LIMIT = 50;

    public Paging {
        checkLimit(limit);
        cursor = checkCursor(cursor, Position::isCursor);
    }

    static void checkLimit(@Nullable Integer limit) {
        if (limit != null && (limit < 1 || limit > MAX_LIMIT)) {
            throw new InvalidPagingException("limit must be an integer from 1 to " + MAX_LIMIT + ".");
        }
    }

    /** Returns null for the first page, which a client's loop often requests with an empty cursor. */
    static @Nullable String checkCursor(@Nullable String cursor, Predicate<String> isWellFormed) {
        if (cursor == null || cursor.isEmpty()) {
            return null;
        }
        if (!isWellFormed.test(cursor)) {
            throw new InvalidPagingException("cursor must be the value of next from the previous page.");
        }
        return cursor;
    }

    /** The first page, with at most this many items. */
    public static Paging first(int limit) {
        return new Paging(limit, null);
    }

    public Portion toPortion() {
        return new Portion(size(), Search.MAX_PAYLOAD_BYTES, cursor);
    }

    public int size() {
        return limit == null ? DEFAULT_LIMIT : limit;
    }
}
