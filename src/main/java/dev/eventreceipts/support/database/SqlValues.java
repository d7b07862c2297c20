package dev.eventreceipts.support.database;

import java.lang.reflect.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.support.SqlArrayValue;

/** Converts between Java values and what both databases accept and return. */
public final class SqlValues {

    /** Reads the first column of a row as an id. Use it only for a column that cannot be null. */
    public static final RowMapper<UUID> ID = (row, _) -> row.getObject(1, UUID.class);

    private static final Map<Class<?>, String> TYPE_NAMES = Map.of(
            UUID.class, "uuid",
            String.class, "varchar",
            Long.class, "bigint",
            Integer.class, "integer",
            Boolean.class, "boolean",
            OffsetDateTime.class, "timestamp with time zone",
            byte[].class, "bytea");

    private SqlValues() {}

    public static OffsetDateTime timestamp(Instant time) {
        return time.atOffset(ZoneOffset.UTC);
    }

    public static @Nullable OffsetDateTime timestampOrNull(@Nullable Instant time) {
        return time == null ? null : timestamp(time);
    }

    /** Reads a {@code timestamp with time zone} that is not null. */
    public static Instant readInstant(ResultSet row, String column) throws SQLException {
        return row.getObject(column, OffsetDateTime.class).toInstant();
    }

    /** Reads a {@code timestamp with time zone} that may be null. */
    public static @Nullable Instant readNullableInstant(ResultSet row, String column) throws SQLException {
        OffsetDateTime time = row.getObject(column, OffsetDateTime.class);
        return time == null ? null : time.toInstant();
    }

    /** The constant with a stored name; empty if only a later release knows the name. */
    public static <E extends Enum<E>> Optional<E> findConstant(Class<E> type, String name) {
        return Stream.of(type.getEnumConstants())
                .filter(each -> each.name().equals(name))
                .findFirst();
    }

    /** An array for conditions such as {@code id = any(?)}. */
    public static SqlArrayValue ids(Collection<UUID> ids) {
        return array(UUID.class, ids);
    }

    /**
     * Creates a typed array parameter. PostgreSQL's driver uses the binary format only if the Java array has the exact
     * type of its elements.
     */
    public static SqlArrayValue array(Class<?> elementType, Collection<? extends @Nullable Object> elements) {
        Object[] typed = (Object[]) Array.newInstance(elementType, elements.size());
        return new SqlArrayValue(typeName(elementType), elements.toArray(typed));
    }

    static String typeName(Class<?> type) {
        return Objects.requireNonNull(TYPE_NAMES.get(type));
    }
}
