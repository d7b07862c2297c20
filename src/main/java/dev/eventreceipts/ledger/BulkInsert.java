package dev.eventreceipts.ledger;

import java.lang.reflect.Array;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.support.SqlArrayValue;

/**
 * Inserts many rows by one statement over arrays, one for each column. Leaves rows alone that exist.
 *
 * @param <T> what becomes a row
 */
record BulkInsert<T>(String table, List<Column<T, ?>> columns) {

    private static final Map<Class<?>, String> SQL_TYPES = Map.of(
            UUID.class, "uuid",
            String.class, "varchar",
            Long.class, "bigint",
            Integer.class, "integer",
            Boolean.class, "boolean",
            OffsetDateTime.class, "timestamp with time zone",
            byte[].class, "bytea");

    record Column<T, V>(String name, Class<V> type, Function<T, @Nullable V> value) {

        /** All rows have the time of the first, which is sent once: an array of times would be sent as text. */
        boolean isTime() {
            return type == OffsetDateTime.class;
        }

        String placeholder() {
            return "?::" + SQL_TYPES.get(type);
        }
    }

    /**
     * For H2, whose writers take turns. It knows {@code on conflict} only with {@code MODE=PostgreSQL}. The first
     * column is the key.
     */
    String h2Sql() {
        String input = "unnest(%s)".formatted(join(arrays(), column -> column.placeholder() + " array"));
        String isNew = "where not exists (select 1 from %1$s t where t.%2$s = input.%2$s)";
        return insert(input, isNew.formatted(table, columns.get(0).name));
    }

    /**
     * For PostgreSQL. The arrays are unnested in {@code select}: in {@code from}, it would copy each first. Measured:
     * 11 % more deliveries a second.
     *
     * @param condition which rows to insert; may be empty
     */
    String sql(String condition) {
        String input = "(select %s)".formatted(join(arrays(), column -> "unnest(" + column.placeholder() + " array)"));
        return insert(input, condition) + " on conflict do nothing";
    }

    private String insert(String input, String condition) {
        return "insert into %s (%s) select %s from %s as input (%s) %s"
                .formatted(
                        table,
                        join(columns, Column::name),
                        join(columns, column -> column.isTime() ? column.placeholder() : column.name),
                        input,
                        join(arrays(), Column::name),
                        condition);
    }

    private List<Column<T, ?>> arrays() {
        return columns.stream().filter(column -> !column.isTime()).toList();
    }

    private String join(List<Column<T, ?>> some, Function<Column<T, ?>, String> sql) {
        return some.stream().map(sql).collect(Collectors.joining(", "));
    }

    /** The parameters of the statement for at least one row. */
    List<@Nullable Object> parameters(Collection<T> rows) {
        List<@Nullable Object> parameters = new ArrayList<>();
        int times = 0; // they come first in the statement
        for (Column<T, ?> column : columns) {
            if (column.isTime()) {
                parameters.add(times++, column.value.apply(rows.iterator().next()));
            } else {
                parameters.add(array(column, rows));
            }
        }
        return parameters;
    }

    private static <T, V> SqlArrayValue array(Column<T, V> column, Collection<T> rows) {
        return array(column.type(), rows, column.value());
    }

    /** The driver sends an array in binary form only if it has the very type of its elements. */
    @SuppressWarnings("NullAway") // an SQL array may have nulls
    static <T, V> SqlArrayValue array(Class<V> type, Collection<T> rows, Function<T, @Nullable V> value) {
        Object[] values = (Object[]) Array.newInstance(type, rows.size());
        int next = 0;
        for (T row : rows) {
            values[next++] = value.apply(row);
        }
        return new SqlArrayValue(Objects.requireNonNull(SQL_TYPES.get(type)), values);
    }
}
