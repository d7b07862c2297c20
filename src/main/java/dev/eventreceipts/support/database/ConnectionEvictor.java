package dev.eventreceipts.support.database;

import com.zaxxer.hikari.HikariDataSource;
import dev.eventreceipts.support.host.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.SQLExceptionTranslator;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Makes the pools replace their connections when a write has reached a read-only server. During a failover by DNS, a
 * pool can connect to a standby, and would keep those connections for half an hour, because they pass its validation.
 * The same happens when the server has ended a session, because a restart ends all of them, and HikariCP does not
 * validate a connection that was used in the last half second.
 */
public final class ConnectionEvictor {

    private static final Set<String> READ_ONLY_TRANSACTION = Set.of("25006");

    private static final Set<String> SHUTDOWN_OR_CRASH = Set.of("57P01", "57P02");

    /** The session lacks a privilege, its role, or a table in its search path. */
    private static final Set<String> LOST_ACCESS = Set.of("42501", "42704", "42P01");

    /** The database may stay read-only, for example while its disk is full. */
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(ConnectionEvictor.class);

    private final DataSource ownPool;
    private final List<DataSource> pools;
    private Deadline nextEviction = Deadline.PASSED;

    ConnectionEvictor(DataSource sharedPool, DataSource ownPool) {
        this.ownPool = ownPool;
        this.pools = List.of(sharedPool, ownPool);
    }

    /** Closes the idle connections of a HikariCP pool now, and the others when they return. It ignores other pools. */
    public static void evict(DataSource dataSource) {
        HikariDataSource pool = Database.poolOf(dataSource);
        if (pool != null && pool.getHikariPoolMXBean() != null) {
            pool.getHikariPoolMXBean().softEvictConnections();
        }
    }

    /** Examines each failure of the template's statements. */
    public void watch(JdbcTemplate jdbc) {
        SQLExceptionTranslator translator = jdbc.getExceptionTranslator();
        jdbc.setExceptionTranslator((task, sql, failure) -> {
            // An application that rotates its database user evicts only the connections of its own pool before the old
            // role is dropped.
            if (ownPool.equals(jdbc.getDataSource())
                    && Database.hasSqlState(failure, LOST_ACCESS)
                    && tryBeginEviction()) {
                evict(ownPool);
            }
            evictIfReadOnly(failure);
            if (Database.hasSqlState(failure, SHUTDOWN_OR_CRASH)) {
                pools.forEach(ConnectionEvictor::evict);
            }
            return translator.translate(task, sql, failure);
        });
    }

    /** Evicts the connections if a write has failed with {@code 25006}, unless the caller has asked for read-only. */
    void evictIfReadOnly(Throwable failure) {
        if (Database.hasSqlState(failure, READ_ONLY_TRANSACTION)
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && tryBeginEviction()) {
            log.info("The database is read-only, perhaps because it is a standby. Its connections are being replaced");
            pools.forEach(ConnectionEvictor::evict);
        }
    }

    private synchronized boolean tryBeginEviction() {
        boolean isDue = nextEviction.hasPassed();
        if (isDue) {
            nextEviction = Deadline.after(MIN_INTERVAL);
        }
        return isDue;
    }
}
