package dev.eventreceipts.support.query;

import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.support.query.RowQuery.Content;
import dev.eventreceipts.support.query.RowQuery.Row;
import jakarta.persistence.criteria.Expression;
import jakarta.persistence.criteria.Path;
import jakarta.persistence.criteria.Subquery;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Sort;
import org.springframework.data.domain.Sort.Direction;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.data.jpa.repository.query.QueryUtils;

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
 * <p>A page is also limited in bytes, but has at least one row. A {@link RowQuery} measures the rows, and loads the
 * small ones. A further statement loads those large rows that fit into the page.
 *
 * <p>A statement that reads rows by their keys, or a list without a filter, takes one round trip. Any other statement
 * needs a transaction for its {@linkplain SearchRepository#withCustomPlans custom plan}.
 */
public final class Search<T> {

    /**
     * The total size of payloads at which a page ends. A parsed payload needs twenty times its size in memory, and a
     * replay parses it several times.
     */
    public static final long MAX_PAYLOAD_BYTES = 256 * 1024;

    /** How many rows with payloads the first statement of a page measures. H2 reads a payload to measure it. */
    public static final int PAYLOADS_MEASURED = 25;

    private static final Duration TIME_LIMIT = Duration.ofMillis(500);

    private final SearchRepository<T> searchRepository;
    private final String timeAttribute;
    private final Function<T, UUID> idOf;

    private boolean isSortedById;
    private Direction direction = Direction.DESC;
    private Specification<T> filter = Specification.unrestricted();
    private boolean isFiltered;
    private @Nullable Specification<T> keys;
    private @Nullable Instant from;
    private @Nullable Instant to;
    private String association = "";
    private Content content = Content.SMALL_ENTITY;
    private @Nullable String payload;
    private Slice.Finder slices = (_, _) -> Slice.ALL;

    /**
     * A search for all rows of a table.
     *
     * @param timeAttribute the attribute to sort by
     */
    public Search(SearchRepository<T> searchRepository, String timeAttribute, Function<T, UUID> idOf) {
        this.searchRepository = searchRepository;
        this.timeAttribute = timeAttribute;
        this.idOf = idOf;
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
        filter = filter.and(Conditions.between(timeAttribute, from, to));
        return this;
    }

    /** Sorts by the ids alone, which must begin with the time. */
    public Search<T> sortedById() {
        isSortedById = true;
        return this;
    }

    public Search<T> oldestFirst() {
        direction = Direction.ASC;
        return this;
    }

    /**
     * Loads each row's payload, and ends a page when it reaches {@link #MAX_PAYLOAD_BYTES}. The rows are measured
     * before their payloads are loaded, so a page has at most one large payload.
     *
     * @param path such as {@code event.content}
     */
    public Search<T> withPayloads(String path) {
        payload = path;
        content = Content.SIZES;
        return fetching(path.substring(0, Math.max(0, path.lastIndexOf('.'))));
    }

    /** Loads the association with this path with each row. For a payload, use {@link #withPayloads}. */
    public Search<T> fetching(String path) {
        association = path;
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
     * Reads one page. A page may be short or empty even though a next page exists, if its rows are large or if the
     * search has reached its time limit of half a second.
     */
    public Page<T> read(Paging paging) {
        return read(paging.toPortion());
    }

    /** Like {@link #read(Paging)}, for the step of a job. */
    public Page<T> read(Portion portion) {
        Page<Row> page = findRows(portion);
        return new Page<>(load(page.items()), page.next());
    }

    /** Reads all pages, each when it is needed. No transaction stays open between them. */
    public Stream<List<T>> pages() {
        return pagesOfRows().map(this::load);
    }

    /** The rows of all {@link #pages}. */
    public Stream<T> stream() {
        return pages().flatMap(List::stream);
    }

    /** The id of a row, and that of the row to which it refers. */
    public record Reference(UUID id, UUID target) {}

    /** Like {@link #pages}, but loads only ids: that of each row, and that of its association with this path. */
    public Stream<List<Reference>> pagesOfReferences(String path) {
        association = path;
        content = Content.REFERENCE;
        return pagesOfRows()
                .map(rows -> rows.stream()
                        .map(row -> new Reference(row.id(), (UUID) Objects.requireNonNull(row.value())))
                        .toList());
    }

    private Stream<List<Row>> pagesOfRows() {
        Function<@Nullable String, Page<Row>> readAt =
                cursor -> findRows(new Paging(Paging.MAX_LIMIT, cursor).toPortion());
        return Stream.iterate(
                        Optional.of(readAt.apply(null)),
                        Optional::isPresent,
                        page -> page.map(Page::next).map(readAt))
                .map(page -> page.orElseThrow().items());
    }

    private Page<Row> findRows(Portion portion) {
        Deadline deadline = Deadline.after(TIME_LIMIT);
        List<Row> page = new ArrayList<>();
        Position next = findStart(portion.cursor());
        do {
            Slice slice = slices.findAfter(next, direction);
            Position lastRow = fill(page, portion, slice, next);
            next = lastRow != null ? lastRow : slice.end();
            if (next == null || isBeyondPeriod(next)) {
                return new Page<>(page, null);
            }
        } while (!isFull(page, portion) && !deadline.hasPassed());
        return new Page<>(page, next.toString());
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
     * Adds the rows of a {@link Slice} that match the filter to the page, until the page is full.
     *
     * @return the position of the last row that was added; null if the slice has no more matching rows
     */
    private @Nullable Position fill(List<Row> page, Portion portion, Slice slice, Position start) {
        int size = portion.size();
        Position last = start;
        while (!isFull(page, portion)) {
            // If these rows have not filled the page, the next ones are probably small too.
            int measured = payload == null || page.size() >= PAYLOADS_MEASURED ? size : PAYLOADS_MEASURED;
            int wanted = Math.min(size - page.size(), measured);
            List<Row> rows = findRowsOf(slice, filter.and(isAfter(last)), wanted + 1);
            int added = 0;
            while (added < Math.min(wanted, rows.size()) && !isFull(page, portion)) {
                page.add(rows.get(added++));
            }
            if (added == rows.size()) {
                return null;
            }
            last = page.getLast().position();
        }
        return last;
    }

    private static boolean isFull(List<Row> page, Portion portion) {
        long bytes = 0;
        long payloadBytes = 0;
        for (Row row : page) {
            bytes += row.bytes();
            payloadBytes += row.payloadBytes();
        }
        return page.size() == portion.size()
                || bytes >= RowQuery.MAX_PAGE_BYTES
                || payloadBytes >= portion.maxPayloadBytes();
    }

    /** Loads those rows of a page that were only measured. A row that has been deleted in between is left out. */
    @SuppressWarnings("unchecked")
    private List<T> load(List<Row> page) {
        List<UUID> missing =
                page.stream().filter(row -> row.value() == null).map(Row::id).toList();
        Map<UUID, T> loaded = new HashMap<>();
        if (!missing.isEmpty()) {
            String path = Objects.requireNonNullElse(payload, association);
            searchRepository
                    .findBy(Conditions.<T>idIn(missing), query -> (path.isEmpty() ? query : query.project(path)).all())
                    .forEach(entity -> loaded.put(idOf.apply(entity), entity));
        }
        return page.stream()
                .map(row -> row.value() == null ? loaded.get(row.id()) : (T) row.value())
                .filter(Objects::nonNull)
                .toList();
    }

    private Sort sort() {
        return isSortedById ? Sort.by(direction, "id") : Sort.by(direction, timeAttribute, "id");
    }

    private Specification<T> sorted(Specification<T> condition) {
        return (row, query, criteria) -> {
            query.orderBy(QueryUtils.toOrders(sort(), row, criteria));
            return condition.toPredicate(row, query, criteria);
        };
    }

    /**
     * Sorts like {@link #sort}, but by a subquery, so that PostgreSQL can only sort the rows that have met all
     * conditions. Otherwise, it would try to skip an expensive condition for the rows beyond the limit. To get a list
     * of ids in order for that, it reads the whole index on the time, or the whole table in parallel.
     */
    private Specification<T> sortedLast(Specification<T> condition) {
        return (row, query, criteria) -> {
            Subquery<Object> first = query.subquery(Object.class);
            first.select(first.correlate(row).get(isSortedById ? "id" : timeAttribute));
            query.orderBy(Stream.<Expression<?>>of(first, row.get("id"))
                    .map(value -> direction.isAscending() ? criteria.asc(value) : criteria.desc(value))
                    .toList());
            return condition.toPredicate(row, query, criteria);
        };
    }

    /** Finds the first rows of a slice that meet a condition. */
    private List<Row> findRowsOf(Slice slice, Specification<T> condition, int limit) {
        // Each length of a list of ids has its own translation, which takes about 200 KB of the heap.
        boolean keepsTranslation = slice.ids() == null;
        Function<Specification<T>, List<Row>> find = sorted -> searchRepository.findRows(
                new RowQuery<>(timeAttribute, association, content, sorted, limit), keepsTranslation);
        Specification<T> byKey = slice.ids() != null ? Conditions.idIn(slice.ids()) : keys;
        if (byKey != null) {
            return find.apply(sortedLast(byKey.and(withoutIndex(condition))));
        }
        Specification<T> inRange =
                slice.end() == null ? condition : condition.and(isBeyond(slice.end(), direction.isDescending()));
        Supplier<List<Row>> rows = () -> find.apply(sorted(inRange));
        return isFiltered ? searchRepository.withCustomPlans(rows) : rows.get();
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

    /**
     * Matches the rows that follow a position in the order of this search. The newest page compares no position, so
     * that PostgreSQL reuses its plan.
     */
    private Specification<T> isAfter(Position position) {
        boolean isNewestPage = direction.isDescending() && position.equals(Position.END);
        return isNewestPage ? (_, _, criteria) -> criteria.and() : isBeyond(position, direction.isAscending());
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
            if (isSortedById) {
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
