package dev.eventreceipts.support.query;

import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Sort.Direction;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * A slice is a range of rows that one statement of a {@link Search} examines. It is small enough for the statement to
 * be fast, even if no row in it matches the filter.
 *
 * @param ids the rows of the slice; null if it has all rows up to its end
 * @param end where the next slice begins; null if this is the last one
 */
public record Slice(@Nullable List<UUID> ids, @Nullable Position end) {

    /**
     * The most rows that {@link #fromCandidates} puts into a slice. It is one more than the largest page, so that a
     * search can detect whether that page is the last.
     */
    public static final int CANDIDATES = Paging.MAX_LIMIT + 1;

    /**
     * The limit for {@link #amongFew}. If an index finds fewer rows than this, all of them are read and sorted in
     * memory, however old they are.
     */
    public static final int MAX_SORTED_IN_MEMORY = 5_000;

    /** A slice that covers the whole table. Use it if an index finds the matching rows in the order of the listing. */
    public static final Slice ALL = new Slice(null, null);

    /** Tells a search which rows to look at next. */
    @FunctionalInterface
    public interface Finder {

        /** The slice that follows this position in this direction. */
        Slice findAfter(Position start, Direction direction);
    }

    /** Finds slices of a fixed number of rows, along the index on a time column. */
    public static Finder byTime(JdbcClient jdbc, String table, String timeColumn, int rows) {
        return (start, direction) -> {
            String select = "select %2$s from %1$s where %2$s %3$s ? order by %2$s %4$s limit 1 offset ?"
                    .formatted(table, timeColumn, direction.isAscending() ? ">" : "<", direction);
            Optional<OffsetDateTime> end = jdbc.sql(select)
                    .params(start.time().atOffset(ZoneOffset.UTC), rows)
                    .query(OffsetDateTime.class)
                    .optional();
            return new Slice(
                    null, end.map(time -> new Position(time.toInstant())).orElse(null));
        };
    }

    /**
     * Reads the positions of all rows in some index ranges, and returns a finder that sorts and slices them in memory.
     * The result is empty if the ranges contain too many rows.
     *
     * @param read returns the rows of a range, up to {@link #MAX_SORTED_IN_MEMORY}
     */
    public static <R> Optional<Finder> amongFew(List<R> ranges, Function<R, List<Position>> read) {
        List<Position> all = new ArrayList<>();
        for (R range : ranges) {
            all.addAll(read.apply(range));
            if (all.size() >= MAX_SORTED_IN_MEMORY) {
                return Optional.empty();
            }
        }
        return Optional.of((start, direction) -> fromCandidates(all, start, direction));
    }

    /**
     * Creates a slice of the first {@link #CANDIDATES} of the given rows that follow {@code start} in this direction.
     *
     * @param candidates in any order. They may come from several ranges of an index; each range must then contribute
     *     its next {@link #CANDIDATES} rows, or all that it has left
     */
    public static Slice fromCandidates(Collection<Position> candidates, Position start, Direction direction) {
        Comparator<Position> order = Position.order(direction);
        List<Position> next = candidates.stream()
                .filter(candidate -> order.compare(candidate, start) > 0)
                .sorted(order)
                .limit(CANDIDATES)
                .toList();
        Position end = next.size() < CANDIDATES ? null : next.get(CANDIDATES - 1);
        return new Slice(next.stream().map(Position::id).toList(), end);
    }
}
