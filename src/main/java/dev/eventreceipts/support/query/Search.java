package dev.eventreceipts.support.query;

import dev.eventreceipts.support.host.Deadline;
import jakarta.persistence.criteria.Expression;
import jakarta.persistence.criteria.Path;
import jakarta.persistence.criteria.Subquery;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.query.criteria.HibernateCriteriaBuilder;
import org.hibernate.query.criteria.JpaCriteriaQuery;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Sort;
import org.springframework.data.domain.Sort.Direction;
import org.springframework.data.jpa.domain.Specification;

/**
 * Reads the rows of a table page by page. Listings, exports and jobs all page this way. Describe the search, and then
 * read it:
 *
 * <pre>{@code
 * rejections.search().where(isOpen).oldestFirst().withPayloads("input").read(paging)
 * }</pre>
 *
 * <p>Rows are sorted by time and then by id, newest first by default. A page continues at the {@link Position} where
 * the previous page ended (keyset pagination), so each row is returned once, even if rows are added in between.
 *
 * <p>If no index serves the filter in that order, one statement could read the whole table. Such a search
 * {@linkplain #inSlices examines} one bounded range of rows, a {@link Slice}, at a time. After half a second it returns
 * what it has found, with a cursor to continue.
 *
 * <p>A statement that reads rows by their keys, or a list without a filter, takes one round trip. Any other statement
 * needs a transaction for its {@linkplain SearchRepository#withCustomPlans custom plan}.
 */
public final class Search<T> {

    /** How many rows of unknown size one statement loads without their payloads. */
    public static final int ROWS_IN_MEMORY = 25;

    /** A page gets no further rows once it has this many characters. */
    private static final long MAX_PAGE_LENGTH = 1_000_000;

    private static final Duration TIME_LIMIT = Duration.ofMillis(500);

    private final SearchRepository<T> searchRepository;
    private final @Nullable String timeAttribute;
    private final Function<T, Position> positionOf;

    private Direction direction = Direction.DESC;
    private Specification<T> filter = Specification.unrestricted();
    private boolean isFiltered;
    private @Nullable Specification<T> keys;
    private List<String> largeAttributes = List.of();
    private @Nullable Instant from;
    private @Nullable Instant to;
    private List<String> associations = List.of();
    private @Nullable String payload;
    private Slice.Finder slices = (_, _) -> Slice.ALL;

    /**
     * A search for all rows of a table.
     *
     * @param timeAttribute the attribute to sort by; null if the ids begin with the time, and so are sorted by it
     * @param positionOf returns the time and the id of a row
     */
    public Search(
            SearchRepository<T> searchRepository, @Nullable String timeAttribute, Function<T, Position> positionOf) {
        this.searchRepository = searchRepository;
        this.timeAttribute = timeAttribute;
        this.positionOf = positionOf;
    }

    public Search<T> where(Specification<T> condition) {
        filter = filter.and(condition);
        isFiltered = true;
        return this;
    }

    /** Limits the rows to a period: from the first time, inclusive, to the second, exclusive. Null is no limit. */
    public Search<T> between(@Nullable Instant from, @Nullable Instant to) {
        this.from = from;
        this.to = to;
        filter = filter.and(Conditions.between(Objects.requireNonNull(timeAttribute), from, to));
        return this;
    }

    /**
     * Lets a list without a filter load a whole page with one statement, if the database finds that its rows are small.
     *
     * @param largeAttributes the paths of all texts and byte arrays that may be large
     */
    public Search<T> measuredBy(List<String> largeAttributes) {
        this.largeAttributes = largeAttributes;
        return this;
    }

    public Search<T> oldestFirst() {
        direction = Direction.ASC;
        return this;
    }

    /**
     * Loads each row's payload, and ends a page when it {@linkplain Sized#reachPayloadLimit reaches the limit for
     * payloads}. The rows are measured before their payloads are loaded, so a page has at most one large payload.
     *
     * @param association the path to the payload of a {@link Sized} row
     */
    public Search<T> withPayloads(String association) {
        payload = association;
        int dot = association.lastIndexOf('.');
        return dot < 0 ? this : fetching(association.substring(0, dot));
    }

    /** Loads these associations with each row. For a payload, use {@link #withPayloads}. */
    public Search<T> fetching(String... associations) {
        this.associations = List.of(associations);
        return this;
    }

    /**
     * Makes each query examine only a bounded range of rows, a {@link Slice}, so that no query reads the whole table.
     */
    public Search<T> inSlices(Slice.Finder slices) {
        this.slices = slices;
        this.keys = null;
        return this;
    }

    /** Examines only the rows with these ids, which are read by their primary key. */
    public Search<T> among(Collection<UUID> ids) {
        Slice only = new Slice(List.copyOf(ids), null);
        return inSlices((_, _) -> only);
    }

    /** Examines only the rows that meet a condition for which the database can only use the primary key. */
    public Search<T> among(Specification<T> keys) {
        this.slices = (_, _) -> Slice.ALL;
        this.keys = keys;
        return this;
    }

    /**
     * Like {@link #inSlices}, for rows that lie in several ranges of an index, each of which is sorted by time. The
     * next rows of each range are read separately and merged in memory, because a single query would read all the
     * ranges completely to sort them.
     *
     * @param projection a record of a row's time and id. Entities would stay in memory until the transaction ends
     */
    public <P> Search<T> inSlicesOf(
            List<Specification<T>> ranges, Class<P> projection, Function<P, Position> toPosition) {
        return inSlices((start, order) -> {
            List<Position> candidates = ranges.stream()
                    .<List<P>>map(range -> searchRepository.withCustomPlans(() -> searchRepository.findBy(
                            range.and(isAfter(start)),
                            query -> query.as(projection)
                                    .sortBy(sort())
                                    .limit(Slice.CANDIDATES)
                                    .all())))
                    .flatMap(List::stream)
                    .map(toPosition)
                    .toList();
            return Slice.fromCandidates(candidates, start, order);
        });
    }

    /**
     * Reads one page. A page may be short or empty even though a next page exists, if its rows are {@link Sized large}
     * or if the search has reached its time limit of half a second.
     */
    public Page<T> read(Paging paging) {
        Deadline deadline = Deadline.after(TIME_LIMIT);
        List<T> page = new ArrayList<>();
        Position next = findStart(paging.cursor());
        do {
            Slice slice = slices.findAfter(next, direction);
            Position lastRow = fill(page, paging.size(), slice, next);
            next = lastRow != null ? lastRow : slice.end();
            if (next == null || isBeyondPeriod(next)) {
                return new Page<>(loadPayloads(page), null);
            }
        } while (!isFull(page, paging.size()) && !deadline.hasPassed());
        return new Page<>(loadPayloads(page), next.toString());
    }

    /** Reads all pages, each when it is needed. No transaction stays open between them. */
    public Stream<List<T>> pages() {
        Function<@Nullable String, Page<T>> readAt = cursor -> read(new Paging(Paging.MAX_LIMIT, cursor));
        return Stream.iterate(
                        Optional.of(readAt.apply(null)),
                        Optional::isPresent,
                        page -> page.map(Page::next).map(readAt))
                .map(page -> page.orElseThrow().items());
    }

    /** The rows of all {@link #pages}. */
    public Stream<T> stream() {
        return pages().flatMap(List::stream);
    }

    private Position findStart(@Nullable String cursor) {
        if (direction.isAscending()) {
            return (cursor == null ? Position.BEGINNING : Position.parse(cursor)).notBefore(from);
        }
        return (cursor == null ? Position.END : Position.parse(cursor)).before(to);
    }

    private boolean isBeyondPeriod(Position position) {
        if (direction.isAscending()) {
            return to != null && !position.time().isBefore(to);
        }
        return from != null && position.time().isBefore(from);
    }

    /**
     * Adds the rows of a {@link Slice} that match the filter to the page, a few at a time, until the page is full.
     *
     * @return the position of the last row that was added; null if the slice has no more matching rows
     */
    private @Nullable Position fill(List<T> page, int size, Slice slice, Position start) {
        List<T> all =
                size > ROWS_IN_MEMORY && page.isEmpty() && canMeasure(slice) ? loadIfSmall(start, size + 1) : List.of();
        if (!all.isEmpty()) {
            page.addAll(all.subList(0, Math.min(size, all.size())));
            return all.size() > size ? positionOf.apply(all.get(size - 1)) : null;
        }
        Position last = start;
        while (!isFull(page, size)) {
            int wanted = Math.min(size - page.size(), ROWS_IN_MEMORY);
            List<T> rows = loadFrom(slice, filter.and(isAfter(last)), wanted + 1);
            int added = 0;
            while (added < Math.min(wanted, rows.size()) && !reachesPayloadLimit(page)) {
                page.add(rows.get(added++));
            }
            if (added == rows.size()) {
                return null;
            }
            last = positionOf.apply(rows.get(added - 1));
        }
        return last;
    }

    private boolean isFull(List<T> page, int size) {
        long length = page.stream()
                .mapToLong(row -> row instanceof Sized sized ? sized.length() : 0)
                .sum();
        return page.size() == size || length >= MAX_PAGE_LENGTH || reachesPayloadLimit(page);
    }

    private boolean reachesPayloadLimit(List<T> page) {
        return payload != null
                && Sized.reachPayloadLimit(page.stream().map(Sized.class::cast).toList());
    }

    /** Loads the rows of a page again with their payloads. A row that has been deleted in between is left out. */
    private List<T> loadPayloads(List<T> page) {
        if (payload == null || page.isEmpty()) {
            return page;
        }
        List<String> fetched = List.of(payload);
        Function<T, UUID> idOf = positionOf.andThen(Position::id);
        List<UUID> ids = page.stream().map(idOf).toList();
        List<T> rows = searchRepository.findBy(
                Conditions.<T>idIn(ids), query -> query.project(fetched).all());
        return rows.stream()
                .sorted(Comparator.comparing(idOf.andThen(ids::indexOf)))
                .toList();
    }

    private Sort sort() {
        return timeAttribute == null ? Sort.by(direction, "id") : Sort.by(direction, timeAttribute, "id");
    }

    /**
     * Sorts like {@link #sort}, but by a subquery, so that PostgreSQL can only sort the rows that have met all
     * conditions. Otherwise, it would try to skip an expensive condition for the rows beyond the limit. To get a list
     * of ids in order for that, it reads the whole index on the time, or the whole table in parallel.
     */
    private Specification<T> sortedLast(Specification<T> condition) {
        return (row, query, criteria) -> {
            Subquery<Object> first = query.subquery(Object.class);
            first.select(first.correlate(row).get(timeAttribute == null ? "id" : timeAttribute));
            query.orderBy(Stream.<Expression<?>>of(first, row.get("id"))
                    .map(value -> direction.isAscending() ? criteria.asc(value) : criteria.desc(value))
                    .toList());
            return condition.toPredicate(row, query, criteria);
        };
    }

    /** Loads the first rows of a slice that meet a condition. */
    private List<T> loadFrom(Slice slice, Specification<T> condition, int limit) {
        Specification<T> byKey = slice.ids() != null ? Conditions.idIn(slice.ids()) : keys;
        if (byKey != null) {
            return load(sortedLast(byKey.and(withoutIndex(condition))), Sort.unsorted(), limit);
        }
        Specification<T> inRange =
                slice.end() == null ? condition : condition.and(isBeyond(slice.end(), direction.isDescending()));
        Supplier<List<T>> rows = () -> load(inRange, sort(), limit);
        return isFiltered ? searchRepository.withCustomPlans(rows) : rows.get();
    }

    /** The limit is a literal, because a generic plan would assume that a parameter asks for a tenth of the table. */
    private List<T> load(Specification<T> condition, Sort sort, int limit) {
        Specification<T> limited = (row, query, criteria) -> {
            ((JpaCriteriaQuery<?>) query).fetch(((HibernateCriteriaBuilder) criteria).literal(limit));
            return condition.toPredicate(row, query, criteria);
        };
        return searchRepository.findBy(
                limited, query -> query.sortBy(sort).project(associations).all());
    }

    private boolean canMeasure(Slice slice) {
        return !largeAttributes.isEmpty() && !isFiltered && keys == null && payload == null && slice.equals(Slice.ALL);
    }

    /** Loads the next rows of the list if all of them together fit into a page, and otherwise none. */
    private List<T> loadIfSmall(Position start, int limit) {
        Specification<T> following = filter.and(isAfter(start));
        var size = new SizeCheck(Objects.requireNonNull(timeAttribute), direction, largeAttributes);
        return load(following.and(size.areSmallerThan(MAX_PAGE_LENGTH, following, limit)), sort(), limit);
    }

    /**
     * Wraps a condition in a {@code case}, which no index can serve. A backlog that is newer than the table's
     * statistics looks empty to PostgreSQL. It would therefore read the backlog's range of an index instead of a list
     * of ids.
     */
    private Specification<T> withoutIndex(Specification<T> condition) {
        return (row, query, criteria) -> criteria.isTrue(criteria.<Boolean>selectCase()
                .when(condition.toPredicate(row, query, criteria), criteria.literal(true))
                .otherwise(criteria.literal(false)));
    }

    /** Matches the rows that follow a position in the order of this search. */
    private Specification<T> isAfter(Position position) {
        return isBeyond(position, direction.isAscending());
    }

    /**
     * Matches the rows after a position, or before it. The separate condition on the time lets the database start its
     * index scan at the position. Spring Data's keyset scrolling leaves that condition out, so each page would read all
     * earlier ones.
     */
    private Specification<T> isBeyond(Position position, boolean after) {
        return (row, _, criteria) -> {
            Path<UUID> id = row.get("id");
            var byId = after ? criteria.greaterThan(id, position.id()) : criteria.lessThan(id, position.id());
            if (timeAttribute == null) {
                return byId;
            }
            Path<Instant> time = row.get(timeAttribute);
            var byTime = after
                    ? criteria.greaterThanOrEqualTo(time, position.time())
                    : criteria.lessThanOrEqualTo(time, position.time());
            return criteria.and(byTime, criteria.or(criteria.notEqual(time, position.time()), byId));
        };
    }
}
