package dev.eventreceipts.support.database;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rows of one table that a single statement writes. They are sent as one array for each column. The owner of the table
 * names the columns, and the {@link Dialect} makes the statement.
 *
 * <p>The rows are sorted by their keys. All writers therefore lock rows in the same order, and none deadlocks another.
 *
 * @param <T> the type of the items, each of which becomes a row
 */
public final class Rows<T> {

    private final String table;
    private final SortedMap<UUID, T> items = new TreeMap<>();
    private final Map<String, Instant> times = new LinkedHashMap<>();
    private final List<Column<T>> columns = new ArrayList<>();

    private String guardSql = "";
    private List<UUID> guardIds = List.of();

    record Column<T>(String name, Class<?> type, Function<T, ? extends @Nullable Object> value) {

        String arrayPlaceholder() {
            return "?::" + SqlValues.typeName(type) + " array";
        }
    }

    /** Creates one row for each item. Of several items with the same key, only the first becomes a row. */
    public Rows(String table, Collection<T> items, String keyColumn, Function<T, UUID> key) {
        this(table);
        items.forEach(item -> this.items.putIfAbsent(key.apply(item), item));
        columns.add(new Column<>(keyColumn, UUID.class, key));
    }

    private Rows(String table) {
        this.table = table;
    }

    public <V> Rows<T> column(String name, Class<V> type, Function<T, @Nullable V> value) {
        columns.add(new Column<>(name, type, value));
        return this;
    }

    /** Adds a column that has its own time in each row. */
    public Rows<T> timeColumn(String name, Function<T, @Nullable Instant> time) {
        return column(name, OffsetDateTime.class, item -> SqlValues.timestampOrNull(time.apply(item)));
    }

    /** Adds a column that has the same time in all rows. It is sent once: an array of times would be sent as text. */
    public Rows<T> time(String name, Instant time) {
        times.put(name, time);
        return this;
    }

    /** Makes the insert skip all rows if the primary key {@code id} of another table has one of these values. */
    public Rows<T> unlessAnyIn(String otherTable, List<UUID> ids) {
        if (!ids.isEmpty()) {
            guardSql = " join (select count(*) as hits from %s where id = any(?)) as guard on hits = 0"
                    .formatted(otherTable);
            guardIds = ids;
        }
        return this;
    }

    String table() {
        return table;
    }

    String keyColumn() {
        return columns.getFirst().name();
    }

    boolean isEmpty() {
        return items.isEmpty();
    }

    SortedMap<UUID, T> itemsByKey() {
        return items;
    }

    Collection<Instant> times() {
        return times.values();
    }

    /** The columns other than the key and the times. */
    List<Column<T>> valueColumns() {
        return columns.subList(1, columns.size());
    }

    List<@Nullable Object> values(Column<T> column) {
        List<@Nullable Object> values = new ArrayList<>(items.size());
        items.values().forEach(item -> values.add(column.value().apply(item)));
        return values;
    }

    /** The different values in a column that refers to the keys of another table. */
    public Set<UUID> references(String columnName) {
        return columns.stream()
                .filter(column -> column.name().equals(columnName))
                .flatMap(column -> values(column).stream())
                .map(value -> (UUID) Objects.requireNonNull(value))
                .collect(Collectors.toSet());
    }

    /** A copy with only those rows that have one of these keys. */
    public Rows<T> withKeys(Set<UUID> keys) {
        Rows<T> copy = new Rows<>(table);
        copy.items.putAll(items);
        copy.items.keySet().retainAll(keys);
        copy.times.putAll(times);
        copy.columns.addAll(columns);
        return copy;
    }

    /** The array of each column, as a parameter whose name is the prefix followed by the column's name. */
    public Map<String, Object> asArrays(String prefix) {
        return columns.stream()
                .collect(Collectors.toMap(
                        column -> prefix + column.name(), column -> SqlValues.array(column.type(), values(column))));
    }

    /** The placeholder of each column's array, the key first. */
    List<String> arrayPlaceholders() {
        return columns.stream().map(Column::arrayPlaceholder).toList();
    }

    /**
     * The statement {@code insert into … select … from … as input (…)}, to which a condition can be added.
     *
     * @param unnestedArrays SQL that turns the {@link #arrayPlaceholders} into a table
     */
    String insertSql(String unnestedArrays) {
        List<String> names = columns.stream().map(Column::name).toList();
        Stream<String> timePlaceholders = times.keySet().stream().map(_ -> "?::timestamp with time zone");
        return "insert into %s (%s) select %s from %s as input (%s)%s"
                .formatted(
                        table,
                        join(Stream.concat(times.keySet().stream(), names.stream())),
                        join(Stream.concat(timePlaceholders, names.stream())),
                        unnestedArrays,
                        join(names.stream()),
                        guardSql);
    }

    /** The parameters of {@link #insertSql}. */
    List<Object> insertParameters() {
        List<Object> parameters = new ArrayList<>();
        times.values().forEach(time -> parameters.add(SqlValues.timestamp(time)));
        columns.forEach(column -> parameters.add(SqlValues.array(column.type(), values(column))));
        if (!guardIds.isEmpty()) {
            parameters.add(SqlValues.ids(guardIds));
        }
        return parameters;
    }

    /** The statement {@code insert into … values (…)} for one row. */
    String insertOneSql() {
        List<String> names = new ArrayList<>(times.keySet());
        columns.forEach(column -> names.add(column.name()));
        return "insert into %s (%s) values (%s)"
                .formatted(table, join(names.stream()), join(names.stream().map(_ -> "?")));
    }

    /** The parameters of {@link #insertOneSql}. */
    List<@Nullable Object[]> parametersOfEachRow() {
        List<@Nullable Object[]> rows = new ArrayList<>();
        for (T item : items.values()) {
            List<@Nullable Object> row = new ArrayList<>();
            times.values().forEach(time -> row.add(SqlValues.timestamp(time)));
            columns.forEach(column -> row.add(column.value().apply(item)));
            rows.add(row.toArray());
        }
        return rows;
    }

    private static String join(Stream<String> parts) {
        return parts.collect(Collectors.joining(", "));
    }
}
