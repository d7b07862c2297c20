package dev.eventreceipts.ledger;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariConfigMXBean;
import com.zaxxer.hikari.HikariDataSource;
import dev.eventreceipts.host.Host;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;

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
    private final HikariDataSource pool;

    /** The schema of the tables, quoted for SQL. */
    final String schema;

    /** For deliveries: on connections of their own, with short timeouts. */
    final LedgerSql deliveries;

    /** For everything else: on the application's connections, and in the caller's transaction if there is one. */
    final LedgerSql background;

    LedgerDatabase(DataSource dataSource, Host host) throws MetaDataAccessException {
        String product = JdbcUtils.extractDatabaseMetaData(dataSource, DatabaseMetaData::getDatabaseProductName);
        postgres = product.equals("PostgreSQL");
        Assert.state(postgres || product.equals("H2"), "Event Receipts needs PostgreSQL or H2, not " + product);
        migrate(dataSource, host.context().getEnvironment());
        String name = new JdbcTemplate(dataSource).queryForObject("select current_schema", String.class);
        schema = '"' + String.valueOf(name).replace("\"", "\"\"") + '"';
        HikariDataSource original = findPool(dataSource);
        HikariConfig config = new HikariConfig();
        if (original == null) {
            config.setDataSource(dataSource);
        } else {
            original.copyStateTo(config);
            if (original.getCredentialsProvider() == null) {
                // The application may rotate the password, or replace its pool behind a proxy.
                config.setCredentialsProvider(
                        () -> Objects.requireNonNull(findPool(dataSource)).getCredentials());
            }
        }
        String url = config.getJdbcUrl();
        if (!postgres) {
            new JdbcTemplate(dataSource).execute("set write_delay 0"); // without it, a kill has lost 9,000 rows
        } else if (url != null) { // not a property: the copied configuration shares those with the original
            config.setJdbcUrl(url + (url.contains("?") ? "&" : "?") + "socketTimeout=" + SOCKET_TIMEOUT);
        }
        config.setPoolName("event-receipts");
        config.setConnectionTimeout(2_000);
        config.setValidationTimeout(1_000);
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

    private static @Nullable HikariDataSource findPool(DataSource dataSource) {
        return DataSourceUnwrapper.unwrap(dataSource, HikariConfigMXBean.class, HikariDataSource.class);
    }

    private PostgresSql postgresSql(DataSource source) {
        var citus = new JdbcTemplate(source).queryForList("select 1 from pg_extension where extname = 'citus'");
        return citus.isEmpty() ? new PostgresSql(source) : new PostgresSql.Citus(source, schema);
    }

    /** How many groups may be written at the same time. */
    final int writers() {
        return postgres ? 4 : 1;
    }

    /** Creates the tables with a history of their own, as the user that the host has for migrations. */
    private void migrate(DataSource dataSource, Environment host) {
        String files = "dev/eventreceipts/ledger/";

        var flyway = Flyway.configure()
                .dataSource(forFlyway(dataSource))
                .locations(files + "migration", files + (postgres ? "postgresql" : "h2"))
                .table("event_receipts_history")
                .baselineOnMigrate(true) // the schema may have the host's tables
                .baselineVersion("0");
        if (host.containsProperty("spring.flyway.user")) {
            var owner = DataSourceBuilder.derivedFrom(dataSource)
                    .type(SimpleDriverDataSource.class)
                    .username(host.getProperty("spring.flyway.user"))
                    .password(host.getProperty("spring.flyway.password"));
            Optional.ofNullable(host.getProperty("spring.flyway.url")).ifPresent(owner::url);
            flyway.dataSource(forFlyway(owner.build()))
                    .defaultSchema(new JdbcTemplate(dataSource).queryForObject("select current_schema", String.class));
        }
        try {
            flyway.load().migrate();
        } catch (FlywayException e) {
            if (NestedExceptionUtils.getRootCause(e) instanceof SQLException refusal
                    && "42501".equals(refusal.getSQLState())) {
                throw new FailureAnalyzedException(
                        "The database user lacks a right. " + refusal.getMessage(),
                        "Grant it, or set spring.flyway.user and spring.flyway.password to a user who may create tables.");
            }
            throw e;
        }
    }

    private static DataSource forFlyway(DataSource dataSource) {
        return new DelegatingDataSource(dataSource) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                connection.setNetworkTimeout(Runnable::run, 0); // a new index on a large table takes minutes
                return connection;
            }
        };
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
