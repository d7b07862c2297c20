package dev.eventreceipts.core.traffic;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.support.database.RecordMapper;
import dev.eventreceipts.support.query.Position;
import dev.eventreceipts.support.query.TextFilter;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * Answers queries about what producers have sent. The counts of other instances are a few seconds old, but the
 * {@link ReceiptKind} of every receipt is always present.
 */
@Component
public class Traffic {

    private final JdbcClient jdbc;
    private final TrafficCounter trafficCounter;
    private final KindUsage usage;

    Traffic(JdbcClient jdbc, TrafficCounter trafficCounter, KindUsage usage) {
        this.jdbc = jdbc;
        this.trafficCounter = trafficCounter;
        this.usage = usage;
    }

    /**
     * Selects receipts. A component that is null matches all.
     *
     * @param type a {@link TextFilter}
     * @param schemaVersion the contract's integer, or the producer's name for the version
     * @param from recorded at this time or later
     * @param to recorded before this time
     */
    public record Filter(
            @Nullable String consumer,
            @Nullable String producer,
            @Nullable String source,
            @Nullable String type,
            @Nullable String schemaVersion,
            @Nullable Instant from,
            @Nullable Instant to) {

        public static Filter ofEvents(@Nullable String consumer, @Nullable String source, @Nullable String type) {
            return new Filter(consumer, null, source, type, null, null, null);
        }

        public static Filter ofProducer(@Nullable String producer, @Nullable String type) {
            return new Filter(null, producer, null, type, null, null, null);
        }

        public static Filter since(Instant from, @Nullable String consumer) {
            return new Filter(consumer, null, null, null, null, from, null);
        }
    }

    /**
     * A row of the traffic table: how many receipts have one {@link ReceiptKind}, and when the first and the last were
     * recorded.
     *
     * @param events how many receipts were recorded, including those that retention has removed since
     */
    public record Row(long id, ReceiptKind kind, long events, Instant first, Instant last) {}

    /** Like {@link #find}, but first writes this instance's counts to the table, unless a transaction is active. */
    public List<Row> flushAndFind(Filter filter) {
        trafficCounter.flush();
        return find(filter);
    }

    /**
     * Estimates how many distinct events these rows count. Each consumer counts the same events in rows of its own, so
     * only the highest count among the consumers is used.
     */
    public static long countEvents(List<Row> rows) {
        Map<ReceiptKind, Map<String, Long>> counts = new HashMap<>();
        for (Row row : rows) {
            counts.computeIfAbsent(row.kind().withoutConsumer(), _ -> new HashMap<>())
                    .merge(row.kind().consumer(), row.events(), Long::sum);
        }
        return counts.values().stream()
                .mapToLong(byConsumer -> Collections.max(byConsumer.values()))
                .sum();
    }

    /** Returns the rows of the traffic table that may count receipts matching the filter, the newest month first. */
    public List<Row> find(Filter filter) {
        var firstMonth = ReceiptKind.periodOf(Objects.requireNonNullElse(filter.from, Instant.EPOCH));
        var lastMonth = ReceiptKind.periodOf(Position.END.before(filter.to).time());
        String tenantSources = filter.source == null ? null : ReceiptKind.forAllTenants(filter.source);
        TextFilter types = TextFilter.parse(filter.type);
        List<Row> rows = jdbc.sql("""
                        select id, greatest(events, 1), first_at, last_at, %s from event_receipts_traffic t
                        where period between ? and ? and consumer = coalesce(?, consumer)
                            and (source = '' or producer is not distinct from coalesce(?, producer)
                                and source in (coalesce(?, source), ?, ?) and type = coalesce(?, type)
                                and coalesce(cast(? as varchar) in (cast(schema_version as varchar), coalesce(version_name, '')), true))
                            and (events > 0 or %s)
                        order by period desc, events desc, id""".formatted(ReceiptKind.COLUMNS, usage.hasReceiptsSql("t.id")))
                .params(firstMonth, lastMonth)
                .params(Arrays.asList(filter.consumer, filter.producer, filter.source, tenantSources))
                .params(Arrays.asList(ReceiptKind.OTHER_SOURCES, types.exact(), filter.schemaVersion))
                .query((row, number) -> new Row(
                        row.getLong(1),
                        ReceiptKind.fromRow(row, number),
                        row.getLong(2),
                        row.getTimestamp(3).toInstant(),
                        row.getTimestamp(4).toInstant()))
                .list();
        return rows.stream()
                .filter(row ->
                        row.kind().isOverflow() || types.matches(row.kind().type()))
                .toList();
    }

    /**
     * Finds where the receipts of an event may be if its source is unknown. For each source that matches the filter,
     * returns the {@linkplain Ids#lowest(String, String) start of the id range} for that source and this event id.
     *
     * @return no list if there are too many sources to know them all
     */
    public Optional<List<UUID>> findLowestIds(Filter filter, String id) {
        if (filter.source != null) {
            return Optional.of(List.of(Ids.lowest(filter.source, id)));
        }
        List<ReceiptKind> kinds = find(filter).stream().map(Row::kind).toList();
        var ids = kinds.stream().map(ReceiptKind::source).distinct().map(source -> Ids.lowest(source, id));
        return kinds.stream().allMatch(ReceiptKind::hasOneSource) ? Optional.of(ids.toList()) : Optional.empty();
    }

    /**
     * Returns the ids of up to 100 of the receipts that this row counts, chosen at random. Retention may have removed
     * some.
     */
    public List<UUID> sample(Row row) {
        return jdbc.sql("select sample from event_receipts_traffic where id = ?")
                .param(row.id)
                .query(Traffic::readSample)
                .optional()
                .orElse(List.of());
    }

    static List<UUID> readSample(ResultSet row, int number) throws SQLException {
        Array ids = row.getArray("sample");
        return ids == null
                ? List.of()
                : Stream.of((Object[]) ids.getArray()).map(UUID.class::cast).toList();
    }

    /**
     * The sum of one measure of one producer or consumer in one interval.
     *
     * @param part the index of the interval; 0 is the oldest
     */
    public record Sum(int part, Measure measure, String name, long total) {}

    /**
     * Sums the measures since {@code start} in intervals of {@code minutes}. Empty intervals are omitted.
     *
     * @param name null for all producers and consumers
     */
    public List<Sum> sumUp(@Nullable String name, Instant start, int minutes, int parts) {
        trafficCounter.flush();
        return jdbc.sql("""
                        select part, measure, name, sum(total) as total
                        from (select cast(id - :start as integer) / cast(:minutes as integer) as part, measure, name, total
                            from event_receipts_traffic_minute where id >= :start and name = coalesce(:name, name)) as minutes
                        where part < :parts and measure in (:known) group by part, measure, name""")
                .param("known", Stream.of(Measure.values()).map(Measure::name).toList())
                .param("name", name, Types.VARCHAR)
                .param("start", start.getEpochSecond() / 60)
                .param("minutes", minutes)
                .param("parts", parts)
                .query(DataClassRowMapper.newInstance(Sum.class))
                .list();
    }

    /** When a consumer last recorded an event of a producer. */
    public record LastReceipt(@Nullable String producer, String consumer, boolean filtered, Instant at) {}

    /**
     * Finds when each consumer last recorded an event of each producer, in this month and the one before. Events that
     * the contract's {@code when} condition has skipped are reported separately.
     */
    public List<LastReceipt> findLastReceipts(Instant now) {
        return jdbc.sql("""
                        select producer, consumer, filtered, max(last_at) as at from event_receipts_traffic
                        where period >= ? and events > 0 group by producer, consumer, filtered""")
                .param(ReceiptKind.periodOf(now).minusMonths(1))
                .query(new RecordMapper<>(LastReceipt.class))
                .list();
    }

    /** When a consumer recorded the first and the last event of a producer's type in one month. */
    public record RecordedType(
            String type, @Nullable String producer, String consumer, Instant first, Instant last, LocalDate month) {}

    /** Finds the types that were recorded or filtered in this month or later, the oldest first. */
    public List<RecordedType> findRecordedTypes(LocalDate firstMonth) {
        return jdbc.sql("""
                        select type, producer, consumer, min(first_at) as first, max(last_at) as last, period as "month"
                        from event_receipts_traffic t
                        where period >= ? and (events > 0 or %s)
                        group by period, type, producer, consumer order by min(first_at), type""".formatted(usage.hasReceiptsSql("t.id")))
                .param(firstMonth)
                .query(new RecordMapper<>(RecordedType.class))
                .list();
    }

    /** Deletes the traffic table's rows for the months before this time, unless a receipt still refers to them. */
    public void removeUnusedKinds(Instant before) {
        jdbc.sql("delete from event_receipts_traffic t where period < ? and not " + usage.hasReceiptsSql("t.id"))
                .param(ReceiptKind.periodOf(before))
                .update();
    }
}
