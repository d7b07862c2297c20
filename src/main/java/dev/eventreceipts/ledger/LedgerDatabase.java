package dev.eventreceipts.ledger;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * The connections that write deliveries: a small pool with all settings of the application's own, so that queries
 * cannot take them. Refuses databases that would lose what was acknowledged.
 */
@Component
class LedgerDatabase implements AutoCloseable {

    /** How long a statement may take, in seconds. */
    private static final int QUERY_TIMEOUT = 2;

    /** How long PostgreSQL may be silent, in seconds: nobody waits any longer for what it would say. */
    private static final int SOCKET_TIMEOUT = 5;

    private final boolean postgres;
    private final HikariDataSource original;
    private final HikariDataSource pool;

    /** For deliveries: on connections of their own, with short timeouts. */
    final LedgerSql deliveries;

    /** For everything else: on the application's connections, and in the caller's transaction if there is one. */
    final LedgerSql background;

    LedgerDatabase(DataSource dataSource) throws SQLException {
        original = dataSource.unwrap(HikariDataSource.class);
        HikariConfig config = new HikariConfig();
        original.copyStateTo(config);
        String url = config.getJdbcUrl();
        postgres = !url.startsWith("jdbc:h2:");
        if (postgres) {
            // Not a property: the copied configuration shares those with the original.
            config.setJdbcUrl(url + (url.contains("?") ? "&" : "?") + "socketTimeout=" + SOCKET_TIMEOUT);

        } else {
            checkH2(url);
        }
        config.setPoolName("ledger");
        config.setAutoCommit(true);
        config.setMaximumPoolSize(writers() + 1); // one for the health check
        config.setMinimumIdle(1);
        pool = new HikariDataSource(config);
        deliveries = postgres ? postgresSql(pool) : new LedgerSql(pool);
        deliveries.jdbc.setQueryTimeout(QUERY_TIMEOUT);
        background = postgres ? postgresSql(dataSource) : new LedgerSql(dataSource);
        if (postgres) {
            checkPostgres();
        }
    }

    private static PostgresSql postgresSql(DataSource source) {
        return new JdbcTemplate(source)
                        .queryForList("select 1 from pg_extension where extname = 'citus'")
                        .isEmpty()
                ? new PostgresSql(source)
                : new PostgresSql.Citus(source);
    }

    /** How many groups may be written at the same time. */
    final int writers() {
        return postgres ? 4 : 1;
    }

    /** A kill has lost 9,000 to 15,000 acknowledged rows without {@code WRITE_DELAY=0}. */
    private static void checkH2(String url) {
        String settings = (url + ";").toUpperCase(Locale.ROOT);
        if (!settings.contains(";MODE=POSTGRESQL;")
                || !settings.contains(";WRITE_DELAY=0;")
                || settings.contains(":MEM:")) {
            throw new FailureAnalyzedException(
                    "This H2 database would lose events that were acknowledged.",
                    "Use a file, with MODE=PostgreSQL and WRITE_DELAY=0 in spring.datasource.url, as in"
                            + " jdbc:h2:file:./data/receiver;MODE=PostgreSQL;WRITE_DELAY=0");
        }
    }

    /**
     * H2 closes its file on a full disk, and still reports its connections as valid. It opens the file again only when
     * all of them are replaced.
     */
    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.SECONDS)
    void reopenH2() {
        if (postgres) {
            return;
        }
        try {
            deliveries.jdbc.queryForList("select id from event_receipts_turn");
            background.jdbc.queryForList("select id from event_receipts_turn");
        } catch (DataAccessException e) {
            pool.getHikariPoolMXBean().softEvictConnections();
            original.getHikariPoolMXBean().softEvictConnections();
        }
    }

    private void checkPostgres() {
        if ("off".equals(setting("fsync"))) {
            throw new FailureAnalyzedException(
                    "PostgreSQL's fsync is off: it would lose events that were acknowledged.",
                    "Set fsync to on in postgresql.conf.");
        }
        String encoding = setting("server_encoding");
        if (!"UTF8".equals(encoding)) {
            throw new FailureAnalyzedException(
                    "The database's encoding is %s: it cannot store every event.".formatted(encoding),
                    "Create the database with: create database … encoding 'UTF8' template template0");
        }
    }

    private String setting(String name) {
        return String.valueOf(deliveries.jdbc.queryForObject("show " + name, String.class));
    }

    @Override
    public void close() {
        pool.close();
    }
}
