package dev.eventreceipts.database;

import dev.eventreceipts.host.InvalidSetupException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;

/** Creates and updates the receiver's tables with Flyway. Their history is kept apart from the application's. */
final class Migrations {

    private static final String FOLDER = "dev/eventreceipts/database/";
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private Migrations() {}

    /**
     * @param engine {@code h2} or {@code postgresql}: the folder of the migrations that only this engine needs
     * @param host the application's settings, which may name a user for migrations
     */
    static void run(DataSource dataSource, String engine, Environment host) {
        var flyway = Flyway.configure()
                .dataSource(withoutNetworkTimeout(dataSource))
                .locations(FOLDER + "migration", FOLDER + engine)
                .table("event_receipts_history")
                .baselineOnMigrate(true) // The schema may have the application's tables already.
                .baselineVersion("0");
        if (host.containsProperty("spring.flyway.user")) {
            flyway.dataSource(withoutNetworkTimeout(asMigrationUser(dataSource, host)))
                    .defaultSchema(new JdbcTemplate(dataSource).queryForObject("select current_schema", String.class));
        }
        try {
            flyway.load().migrate();
        } catch (FlywayException e) {
            if (NestedExceptionUtils.getRootCause(e) instanceof SQLException refusal
                    && INSUFFICIENT_PRIVILEGE.equals(refusal.getSQLState())) {
                throw new InvalidSetupException(
                        "The database user lacks a right. " + refusal.getMessage(),
                        "Grant it, or set spring.flyway.user and spring.flyway.password to a user who may create tables.");
            }
            throw e;
        }
    }

    private static DataSource asMigrationUser(DataSource dataSource, Environment host) {
        var builder = DataSourceBuilder.derivedFrom(dataSource)
                .type(SimpleDriverDataSource.class)
                .username(host.getProperty("spring.flyway.user"))
                .password(host.getProperty("spring.flyway.password"));
        Optional.ofNullable(host.getProperty("spring.flyway.url")).ifPresent(builder::url);
        return builder.build();
    }

    /** A new index on a large table takes minutes. */
    private static DataSource withoutNetworkTimeout(DataSource dataSource) {
        return new DelegatingDataSource(dataSource) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                connection.setNetworkTimeout(Runnable::run, 0);
                return connection;
            }
        };
    }
}
