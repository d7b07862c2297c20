package dev.eventreceipts.ledger;

import java.lang.reflect.Array;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

    record Column<T, V>(String name, Class<V> type, Function<T, @Nullable V> value) {}

    /**
     * For H2, whose writers take turns. It knows {@code on conflict} only with {@code MODE=PostgreSQL}. The first
     * column is the key.
     */
    String h2Sql() {
        return insert("where not exists (select 1 from %1$s t where t.%2$s = input.%2$s)"
                .formatted(table, columns.get(0).name));
    }

    /** @param condition which rows to insert; may be empty */
    String sql(String condition) {
        return insert(condition + " on conflict do nothing");
    }

    private String insert(String condition) {
        String names = columns.stream().map(Column::name).collect(Collectors.joining(", "));
        var arrays = columns.stream().map(column -> "?::" + SQL_TYPES.get(column.type()) + " array");
        return "insert into %1$s (%2$s) select %2$s from unnest(%3$s) as input (%2$s) %4$s"
                .formatted(table, names, arrays.collect(Collectors.joining(", ")), condition);
    }

    /** The parameters of the statement. */
    Stream<Object> parameters(Collection<T> rows) {
        return columns.stream().map(column -> array(column, rows));
    }

    private static <T, V> SqlArrayValue array(Column<T, V> column, Collection<T> rows) {
        return array(column.type(), rows, column.value());
    }

    /** The driver sends an array in binary form only if it has the very type of its elements. */
    static <T, V> SqlArrayValue array(Class<V> type, Collection<T> rows, Function<T, @Nullable V> value) {
        Object[] values = rows.stream().map(value).toArray(size -> (Object[]) Array.newInstance(type, size));
        return new SqlArrayValue(Objects.requireNonNull(SQL_TYPES.get(type)), values);
    }
}
