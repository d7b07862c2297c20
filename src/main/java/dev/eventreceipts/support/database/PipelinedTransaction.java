package dev.eventreceipts.support.database;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.util.Assert;

/**
 * The pipeline of {@link Database#inPipelinedTransaction}. It is the only one that can commit, because it is the only
 * one whose transaction has nothing but its own statements.
 */
public final class PipelinedTransaction extends Pipeline {

    private final Dialect dialect;
    private boolean isCommitSent;

    PipelinedTransaction(Dialect dialect, JdbcTemplate jdbc) {
        super(dialect, jdbc);
        this.dialect = dialect;
    }

    /**
     * Sends the queued statements, the commit and, if {@code isWanted}, a query in one round trip. The query runs after
     * the commit, so that no lock is held while a large result travels. No statement may follow.
     *
     * @return the rows of the query; empty unless {@code isWanted}
     * @throws org.springframework.dao.DataAccessException if any of them fails. The transaction may be committed
     *     nevertheless
     */
    public <T> List<T> commitAndQueryIf(
            boolean isWanted, String sql, Map<String, ? extends @Nullable Object> parameters, RowMapper<T> mapper) {
        if (!isWanted) {
            commit();
            return List.of();
        }
        dialect.prepareCommit(this);
        dialect.commitAndBeginReading(this);
        Result<List<T>> rows = query(sql, parameters, mapper);
        commit();
        return rows.get();
    }

    /** Sends the queued statements and the commit in one round trip, unless that is done. No statement may follow. */
    void commit() {
        if (!isCommitSent) {
            dialect.prepareCommit(this);
            execute("commit");
            isCommitSent = true;
            send();
        }
    }

    @Override
    <T> Result<T> add(String sql, Map<String, ? extends @Nullable Object> parameters, ResultReader<T> reader) {
        Assert.state(!isCommitSent, "No statement may follow the commit");
        return super.add(sql, parameters, reader);
    }
}
