package dev.eventreceipts.web;

import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.persistence.criteria.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.PropertyAccessor;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.data.domain.Sort;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.data.jpa.repository.JpaSpecificationExecutor;

/**
 * Which page of a listing to read. Rows are sorted by a time that never changes and then by id, so each row comes once,
 * whatever is added meanwhile.
 *
 * @param limit how many items a page has at most
 * @param cursor {@code next} of the page before; absent for the first page
 */
public record Paging(
        @Schema(minimum = "1", maximum = "200", defaultValue = "50") @Nullable
        Integer limit,

        @Nullable String cursor) {

    private static final int DEFAULT_LIMIT = 50;
    private static final int PAGES_IN_A_STEP = 5;
    private static final Duration MAX_SEARCH = Duration.ofMillis(500);
    public static final int MAX_LIMIT = 200;

    /** Rows that one statement loads. Each may be as large as an event. */
    public static final int ROWS_IN_MEMORY = 25;

    /** A page gets no further rows once it has so many characters. */
    private static final long MAX_LENGTH = 1_000_000;

    public Paging {
        boolean isOutOfRange = limit != null && (limit < 1 || limit > MAX_LIMIT);
        ProblemType.INVALID_PARAMETER.throwIf(isOutOfRange, "limit must be an integer from 1 to " + MAX_LIMIT + ".");
        ProblemType.INVALID_PARAMETER.throwIf(
                cursor != null && !cursor.matches("\\d{1,18}-\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"),
                "cursor must be a cursor that a page returned as next.");
    }

    public int size() {
        return limit == null ? DEFAULT_LIMIT : limit;
    }

    /** The rows of a page that is read newest first are before this position. */
    public Position start() {
        return cursor == null ? Position.END : Position.parse(cursor);
    }

    /**
     * Reads the page, newest rows first. If they are {@link Sized large}, a short page may have a next one.
     *
     * @param time the attribute to sort by
     * @param fetch the associations to load with each row
     */
    public <T> Page<T> newestFirst(
            JpaSpecificationExecutor<T> table, Specification<T> filter, String time, String... fetch) {
        return read(table, filter, Sort.Order.desc(time), fetch);
    }

    /** Like {@link #newestFirst}, in the opposite order. */
    public <T> Page<T> oldestFirst(
            JpaSpecificationExecutor<T> table, Specification<T> filter, String time, String... fetch) {
        return read(table, filter, Sort.Order.asc(time), fetch);
    }

    /**
     * Reads the page in slices of time, newest first, for a filter that no index may serve. After half a second, it
     * returns what it has found and a cursor.
     */
    public <T> Page<T> search(
            JpaSpecificationExecutor<T> table, Specification<T> filter, Slices slices, String time, String... fetch) {
        long deadline = System.nanoTime() + MAX_SEARCH.toNanos();
        List<T> found = new ArrayList<>();
        Paging rest = this;
        while (true) {
            Instant end = slices.findEnd(rest.start());
            Page<T> slice = rest.newestFirst(table, filter.and(Conditions.between(time, end, null)), time, fetch);
            found.addAll(slice.items());
            if (end == null || slice.next() != null) {
                return new Page<>(found, slice.next());
            }
            String next = new Position(end).toString();
            if (found.size() == size() || isLarge(found) || System.nanoTime() - deadline > 0) {
                return new Page<>(found, next);
            }
            rest = new Paging(size() - found.size(), next);
        }
    }

    /**
     * How a search divides the time that its filter allows.
     *
     * @param end where the slice ends that begins at a time; empty if it is the table's last one
     */
    public record Slices(@Nullable Instant from, @Nullable Instant to, Function<Instant, Optional<Instant>> end) {

        private @Nullable Instant findEnd(Position start) {
            return end.apply(start.before(to).time())
                    .filter(time -> from == null || time.isAfter(from))
                    .orElse(null);
        }
    }

    /**
     * Reads the page from several ranges of an index, which the database would read whole to sort them. The filter is
     * tried on the newest {@code most} rows, so a page may be short or empty and still have a next one.
     */
    public <T> Page<T> merge(
            JpaSpecificationExecutor<T> table,
            List<Specification<T>> ranges,
            int most,
            Specification<T> filter,
            String time,
            String... fetch) {
        Stream<Position> rows = ranges.stream()
                .flatMap(range -> rows(table, range, Sort.Order.desc(time), most).stream())
                .map(row -> positionOf(row, time));
        return among(table, rows, most, filter, time, fetch);
    }

    /**
     * Reads the page from the newest {@code most} candidates. They may not match the filter, or match it no longer, so
     * a page may be short or empty and still have a next one.
     */
    public <T> Page<T> among(
            JpaSpecificationExecutor<T> table,
            Stream<Position> candidates,
            int most,
            Specification<T> filter,
            String time,
            String... fetch) {
        List<Position> rows =
                candidates.sorted(Comparator.reverseOrder()).limit(most).toList();
        Specification<T> found = Conditions.idIn(rows.stream().map(Position::id).toList());
        Page<T> page = newestFirst(table, found.and(filter), time, fetch);
        return page.next() != null || rows.size() < most
                ? page
                : new Page<>(page.items(), rows.get(most - 1).toString());
    }

    /** Reads all rows, oldest first, in constant memory and without a transaction that stays open. */
    public static <T> Stream<T> all(
            JpaSpecificationExecutor<T> table, Specification<T> filter, String time, String... fetch) {
        Function<@Nullable String, Page<T>> read =
                cursor -> new Paging(ROWS_IN_MEMORY, cursor).oldestFirst(table, filter, time, fetch);
        return Stream.iterate(
                        Optional.of(read.apply(null)),
                        Optional::isPresent,
                        page -> page.map(Page::next).map(read))
                .flatMap(page -> page.orElseThrow().items().stream());
    }

    /**
     * Changes up to 1,000 rows of a listing, page by page. That takes about half a second.
     *
     * @param cursor null for the first step
     * @param change tells how many rows of a page it has changed
     */
    public static <T> Changed change(
            @Nullable String cursor, Function<Paging, Page<T>> listing, ToIntFunction<List<T>> change) {
        int changed = 0;
        for (int pages = 0; pages == 0 || (cursor != null && pages < PAGES_IN_A_STEP); pages++) {
            Page<T> page = listing.apply(new Paging(MAX_LIMIT, cursor));
            changed += change.applyAsInt(page.items());
            cursor = page.next();
        }
        return new Changed(changed, cursor);
    }

    private <T> Page<T> read(
            JpaSpecificationExecutor<T> table, Specification<T> filter, Sort.Order order, String... fetch) {
        List<T> rows = new ArrayList<>();
        String next = cursor;
        do {
            var part = new Paging(Math.min(size() - rows.size(), ROWS_IN_MEMORY), next);
            Page<T> loaded = part.readAtOnce(table, filter, order, fetch);
            rows.addAll(loaded.items());
            next = loaded.next();
        } while (next != null && rows.size() < size() && !isLarge(rows));
        return new Page<>(rows, next);
    }

    private static boolean isLarge(List<?> rows) {
        long length = rows.stream()
                .mapToLong(row -> row instanceof Sized sized ? sized.length() : 0)
                .sum();
        return length >= MAX_LENGTH;
    }

    private <T> Page<T> readAtOnce(
            JpaSpecificationExecutor<T> table, Specification<T> filter, Sort.Order order, String... fetch) {
        List<T> rows = rows(table, filter, order, size() + 1, fetch);
        if (rows.size() <= size()) {
            return new Page<>(rows, null);
        }
        Position last = positionOf(rows.get(size() - 1), order.getProperty());
        return new Page<>(rows.subList(0, size()), last.toString());
    }

    private <T> List<T> rows(
            JpaSpecificationExecutor<T> table, Specification<T> filter, Sort.Order order, int most, String... fetch) {
        Sort sort = Sort.by(order, order.withProperty("id"));
        return table.findBy(
                cursor == null ? filter : filter.and(behind(start(), order)),
                query -> query.sortBy(sort).limit(most).project(fetch).all());
    }

    private static Position positionOf(Object row, String time) {
        PropertyAccessor values = PropertyAccessorFactory.forDirectFieldAccess(row);
        Instant at = (Instant) Objects.requireNonNull(values.getPropertyValue(time));
        return new Position(at, (UUID) Objects.requireNonNull(values.getPropertyValue("id")));
    }

    /** The first condition is implied by the second. It lets the database enter the index at the cursor. */
    private static <T> Specification<T> behind(Position position, Sort.Order order) {
        Instant time = position.time();
        UUID id = position.id();
        return (row, query, criteria) -> {
            Path<Instant> times = row.get(order.getProperty());
            Path<UUID> ids = row.get("id");
            return order.isAscending()
                    ? criteria.and(
                            criteria.greaterThanOrEqualTo(times, time),
                            criteria.or(criteria.greaterThan(times, time), criteria.greaterThan(ids, id)))
                    : criteria.and(
                            criteria.lessThanOrEqualTo(times, time),
                            criteria.or(criteria.lessThan(times, time), criteria.lessThan(ids, id)));
        };
    }
}
