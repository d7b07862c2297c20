package dev.eventreceipts.support.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.eventreceipts.OnH2;
import dev.eventreceipts.PostgresServer;
import dev.eventreceipts.RunningReceiver;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.mock.env.MockEnvironment;

/** Startup on a database that another build has migrated. */
class MigrationHistoryIntegrationTests {

    @TempDir
    Path earlierBuild;

    @ParameterizedTest
    @CsvSource({"postgresql, true", "postgresql, false", "h2, true", "h2, false"})
    void databaseOfAnEarlierBuildFailsStartupAndIsNotChanged(String engine, boolean hasLastMigrationSucceeded)
            throws IOException {
        DriverManagerDataSource database = newDatabase(engine);
        Files.writeString(earlierBuild.resolve("V1__events.sql"), "create table event_receipts_event (id uuid)");
        Files.writeString(earlierBuild.resolve("V2__attempts.sql"), "create table event_receipts_attempt (id uuid)");
        Flyway.configure()
                .dataSource(database)
                .locations("filesystem:" + earlierBuild)
                .table("event_receipts_history")
                .load()
                .migrate();
        addToHistory(database, 3, hasLastMigrationSucceeded);
        List<?> before = readTablesAndHistory(database);

        assertThatException()
                .isThrownBy(() -> RunningReceiver.start(database.getUrl()).close())
                .havingRootCause()
                .isInstanceOf(InvalidSetupException.class)
                .withMessageContainingAll("earlier build", "Use an empty database");

        assertThat(readTablesAndHistory(database)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "h2"})
    void databaseOfANewerVersionIsAcceptedAndNotChanged(String engine) {
        DataSource database = newDatabase(engine);
        SchemaMigrator.run(database, engine, new MockEnvironment());
        addToHistory(database, 999, true);
        List<?> before = readTablesAndHistory(database);

        assertThatNoException().isThrownBy(() -> SchemaMigrator.run(database, engine, new MockEnvironment()));

        assertThat(readTablesAndHistory(database)).isEqualTo(before);
    }

    private static DriverManagerDataSource newDatabase(String engine) {
        return engine.equals("h2")
                ? new DriverManagerDataSource(OnH2.Database.newDatabase(), "receiver", "")
                : new DriverManagerDataSource(PostgresServer.newDatabase(), "postgres", "postgres");
    }

    private static void addToHistory(DataSource database, int version, boolean hasSucceeded) {
        String insert = """
                insert into "event_receipts_history" ("installed_rank", "version", "description", "type", "script",
                    "checksum", "installed_by", "execution_time", "success")
                values (?, ?, 'other', 'SQL', 'other.sql', 1, 'test', 1, ?)""";
        new JdbcTemplate(database).update(insert, version, String.valueOf(version), hasSucceeded);
    }

    private static List<?> readTablesAndHistory(DataSource database) {
        var jdbc = new JdbcTemplate(database);
        return List.of(
                jdbc.queryForList("select table_name from information_schema.tables order by 1", String.class),
                jdbc.queryForList("select * from \"event_receipts_history\" order by 1"));
    }
}
