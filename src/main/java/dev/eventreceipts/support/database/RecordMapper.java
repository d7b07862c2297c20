package dev.eventreceipts.support.database;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.DataClassRowMapper;

/**
 * Maps a row to a record. Name each column like its component, because an underscore costs an exception in each row.
 */
public class RecordMapper<T> extends DataClassRowMapper<T> {

    public RecordMapper(Class<T> type) {
        super(type);
    }

    @Override
    protected @Nullable Object getColumnValue(ResultSet row, int index, Class<?> type) throws SQLException {
        // PostgreSQL's driver cannot read an Instant, and Spring's fallback costs an exception for each value.
        return super.getColumnValue(row, index, type == Instant.class ? OffsetDateTime.class : type);
    }
}
