package dev.eventreceipts;

import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.eventreceipts.support.database.Database;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * How much PostgreSQL has read of the tables that grow without a limit, whichever statement did it.
 *
 * @param byScanning rows that were read without an index, except rejections
 * @param ofHistory index entries of events and receipts
 * @param ofRejections rows that were loaded from the table of rejections, with or without an index
 * @param ofMessages rows that were loaded from the outbox, with or without an index
 */
record RowsRead(long byScanning, long ofHistory, long ofRejections, long ofMessages) {

    private static final String COUNTERS = """
            select (select sum(seq_tup_read) from pg_stat_user_tables
                    where relname ~ '_(event|receipt|outbox|audit_entry)$') as by_scanning,
                (select sum(idx_tup_read) from pg_stat_user_indexes where relname ~ '_(event|receipt)$') as of_history,
                (select seq_tup_read + idx_tup_fetch from pg_stat_user_tables
                    where relname = 'event_receipts_rejection') as of_rejections,
                (select seq_tup_read + idx_tup_fetch from pg_stat_user_tables
                    where relname = 'event_receipts_outbox') as of_messages""";

    /**
     * Reads PostgreSQL's counters. A connection reports its counts when it ends, so the receiver's are replaced first.
     *
     * @param jdbc opens a connection for each statement
     */
    static RowsRead soFar(JdbcClient jdbc, RunningReceiver receiver) {
        List<Integer> open = findOtherConnections(jdbc);
        await().atMost(Duration.ofMinutes(1))
                .during(hasStatisticsCollector(jdbc) ? Duration.ofSeconds(1) : Duration.ZERO)
                .until(() -> {
                    evictConnections(receiver.bean(DataSource.class));
                    evictConnections(
                            receiver.bean(Database.class).deliveries().jdbc().getDataSource());
                    return findOtherConnections(jdbc).stream().noneMatch(open::contains);
                });
        return jdbc.sql(COUNTERS).query(RowsRead.class).single();
    }

    RowsRead minus(RowsRead earlier) {
        return new RowsRead(
                byScanning - earlier.byScanning,
                ofHistory - earlier.ofHistory,
                ofRejections - earlier.ofRejections,
                ofMessages - earlier.ofMessages);
    }

    private static void evictConnections(DataSource pool) {
        DataSourceUnwrapper.unwrap(pool, HikariDataSource.class)
                .getHikariPoolMXBean()
                .softEvictConnections();
    }

    private static List<Integer> findOtherConnections(JdbcClient jdbc) {
        return jdbc.sql("""
                select pid from pg_stat_activity
                where datname = current_database() and backend_type = 'client backend' and pid <> pg_backend_pid()""").query(Integer.class).list();
    }

    /** Before version 15, a process of its own collects the counts, and shows them up to half a second later. */
    private static boolean hasStatisticsCollector(JdbcClient jdbc) {
        return jdbc.sql("show server_version_num").query(Integer.class).single() < 150_000;
    }
}
