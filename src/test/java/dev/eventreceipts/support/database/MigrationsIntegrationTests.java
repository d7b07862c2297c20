package dev.eventreceipts.support.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.Together;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.mock.env.MockEnvironment;

/** A made-up next version migrates a PostgreSQL database that this version uses. */
@ExtendWith(OutputCaptureExtension.class)
class MigrationsIntegrationTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String NEW_INDEX =
            "create index concurrently if not exists event_receipts_next on event_receipts_event (type)";

    private final String url = PostgresServer.newDatabase();
    private final DataSource database = new DriverManagerDataSource(url, "postgres", "postgres");
    private final JdbcTemplate jdbc = new JdbcTemplate(database);

    @TempDir
    Path nextVersion;

    @Test
    void instancesThatStartAtOnceOnAnEmptyDatabaseAllSucceed() throws InterruptedException {
        assertThat(Together.times(3, number -> startNextVersion(NEW_INDEX)))
                .allSatisfy(start -> assertThat(start).succeedsWithin(TIMEOUT));

        assertThat(validityOfNewIndex()).containsExactly(true);
    }

    /**
     * The late instance finds no history table, but then finds that the schema is not empty, so Flyway fails. At that
     * moment, the early instance holds the lock and is between two statements.
     */
    @Test
    void instanceThatLosesTheRaceForTheHistoryTableWaitsForTheWinner() {
        var lateChecksSchema = new Breakpoint("pg_catalog.pg_proc");
        var lateChecksLock = new Breakpoint("pg_locks");
        var earlyUnlocks = new Breakpoint("pg_advisory_unlock");
        var late = startWith(lateChecksSchema, lateChecksLock);
        lateChecksSchema.step(); // The first check only lists the migrations.
        lateChecksSchema.awaitHits(2);
        var early = startWith(earlyUnlocks);
        earlyUnlocks.awaitHits(1);

        lateChecksSchema.remove();
        lateChecksLock.awaitHits(1);
        lateChecksLock.step();
        await().until(() -> late.isDone() || lateChecksLock.hits.get() > 1);
        lateChecksLock.remove();
        earlyUnlocks.remove();

        assertThat(CompletableFuture.allOf(early, late)).succeedsWithin(TIMEOUT);
        assertThat(relationsIn("public")).contains("event_receipts_receipt");
    }

    /** Stops a migration before each statement that contains a text. */
    private static final class Breakpoint {

        private final String text;
        private final AtomicInteger hits = new AtomicInteger();
        private final Semaphore permits = new Semaphore(0);

        Breakpoint(String text) {
            this.text = text;
        }

        void stopAt(Object sql) {
            if (sql.toString().contains(text)) {
                hits.incrementAndGet();
                permits.acquireUninterruptibly();
            }
        }

        void awaitHits(int count) {
            await("a statement with " + text).atMost(TIMEOUT).until(() -> hits.get() >= count);
        }

        void step() {
            permits.release();
        }

        void remove() {
            permits.release(1_000_000);
        }
    }

    private CompletableFuture<Void> startWith(Breakpoint... breakpoints) {
        MethodBeforeAdvice stop = (method, arguments, connection) -> {
            if (method.getName().equals("prepareStatement")) {
                List.of(breakpoints).forEach(each -> each.stopAt(arguments[0]));
            }
        };
        DataSource stopping = new DelegatingDataSource(database) {
            @Override
            public Connection getConnection() throws SQLException {
                var proxies = new ProxyFactory(super.getConnection());
                proxies.addAdvice(stop);
                return (Connection) proxies.getProxy();
            }
        };
        return CompletableFuture.runAsync(
                () -> SchemaMigrator.run(stopping, "postgresql", new MockEnvironment()),
                work -> new Thread(work).start());
    }

    @Test
    @Tag("slow")
    void thisVersionStartsAndAcceptsEventsWhileTwoOfTheNextBuildAnIndex() throws SQLException {
        migrateToThisVersion();
        try (Connection writer = lockEvents("row exclusive")) {
            var first = startNextVersion(NEW_INDEX);
            awaitWaiting("create index");
            var second = startNextVersion(NEW_INDEX);

            try (RunningReceiver receiver = RunningReceiver.start(url)) {
                assertAcceptsAnEvent(receiver);
                assertThat(List.of(first, second)).noneMatch(CompletableFuture::isDone);
                writer.rollback();

                assertThat(CompletableFuture.allOf(first, second)).succeedsWithin(TIMEOUT);
                assertAcceptsAnEvent(receiver);
            }
        }
        assertThat(validityOfNewIndex()).containsExactly(true);
    }

    /** Flyway records the migration as failed after a cancellation, and records nothing if it loses its connection. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"pg_cancel_backend", "pg_terminate_backend"})
    void indexWhoseBuildWasInterruptedIsBuiltAgain(String interruption) throws SQLException {
        migrateToThisVersion();
        try (Connection writer = lockEvents("row exclusive")) {
            var start = startNextVersion(NEW_INDEX);
            jdbc.execute("select %s(%s)".formatted(interruption, awaitWaiting("create index")));
            assertThat(start).failsWithin(TIMEOUT);
            writer.rollback();
        }
        assertThat(validityOfNewIndex()).containsExactly(false);
        migrateToThisVersion(); // A rollback is possible meanwhile.

        assertThat(startNextVersion(NEW_INDEX)).succeedsWithin(TIMEOUT);

        assertThat(validityOfNewIndex()).containsExactly(true);
    }

    @Test
    @Tag("slow")
    void newColumnWaitsForABackupWithoutStoppingDeliveriesAndAllowsARollback() throws SQLException {
        try (RunningReceiver receiver = RunningReceiver.start(url);
                Connection backup = lockEvents("access share")) {
            assertAcceptsAnEvent(receiver);
            var start = startNextVersion("alter table event_receipts_event add column next text");
            awaitWaiting("alter table");

            assertAcceptsAnEvent(receiver);
            backup.rollback();

            assertThat(start).succeedsWithin(TIMEOUT);
            assertAcceptsAnEvent(receiver);
        }
        try (RunningReceiver rolledBack = RunningReceiver.start(url)) {
            assertAcceptsAnEvent(rolledBack);
        }
    }

    @Test
    void indexBuildNamesTheTransactionThatItWaitsFor(CapturedOutput output) throws SQLException {
        migrateToThisVersion();
        try (Connection backup = database.getConnection()) {
            backup.setClientInfo("ApplicationName", "nightly backup");
            backup.createStatement().execute("begin isolation level repeatable read; select 1");
            var start = startNextVersion(NEW_INDEX);
            awaitWaiting("create index");

            assertThat(output.getOut())
                    .contains("until older transactions have ended", "application \"nightly backup\"");
            backup.createStatement().execute("rollback");
            assertThat(start).succeedsWithin(TIMEOUT);
        }
    }

    @Test
    @Tag("slow")
    void startupGivesUpOnALockThatWasLeftBehind() throws SQLException {
        try (Connection pooled = database.getConnection()) {
            pooled.createStatement().execute("select pg_advisory_lock(" + MigrationLock.key("public") + ")");

            assertThat(startNextVersion(NEW_INDEX))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("PgBouncer");
        }
        assertThat(startNextVersion(NEW_INDEX)).succeedsWithin(TIMEOUT);
    }

    @Test
    @Tag("slow")
    void startupKeepsWaitingForAnInstanceThatBuildsAnIndex(CapturedOutput output) throws SQLException {
        migrateToThisVersion();
        try (Connection writer = lockEvents("row exclusive")) {
            var first = startNextVersion(NEW_INDEX);
            awaitWaiting("create index");
            var second = startNextVersion(NEW_INDEX);

            await().until(() -> output.getAll().contains("Waiting for another instance to finish"));
            writer.rollback();

            assertThat(CompletableFuture.allOf(first, second)).succeedsWithin(TIMEOUT);
        }
    }

    @Test
    void secondLedgerOnTheSearchPathIsRefusedUntilTheTablesAreMoved() {
        migrateToThisVersion();
        jdbc.execute("create schema shop");

        assertThatThrownBy(() -> migrateWithSearchPath("shop,public"))
                .hasMessageContaining("in the schema public, but the search path begins with shop");
        assertThat(relationsIn("shop")).isEmpty();

        jdbc.queryForList("select tablename from pg_tables where tablename ^@ 'event_receipts_'", String.class)
                .forEach(table -> jdbc.execute("alter table " + table + " set schema shop"));
        migrateWithSearchPath("shop,public");
        assertThat(relationsIn("public")).isEmpty();
    }

    @Test
    void secondLedgerElsewhereIsCreatedWithAWarning(CapturedOutput output) {
        migrateToThisVersion();
        jdbc.execute("create schema shop");

        migrateWithSearchPath("shop");
        migrateWithSearchPath("shop,public");

        assertThat(relationsIn("shop")).contains("event_receipts_receipt");
        assertThat(output).containsOnlyOnce("in the schema shop, although this database already has one in public");
    }

    private void migrateWithSearchPath(String schemas) {
        var source = new DriverManagerDataSource(url + "&currentSchema=" + schemas, "postgres", "postgres");
        SchemaMigrator.run(source, "postgresql", new MockEnvironment());
    }

    private List<String> relationsIn(String schema) {
        return jdbc.queryForList(
                "select relname from pg_class where relnamespace = ?::regnamespace", String.class, schema);
    }

    private void migrateToThisVersion() {
        SchemaMigrator.run(database, "postgresql", new MockEnvironment());
    }

    /** Migrates in a thread whose class path has one more migration. */
    private synchronized CompletableFuture<Void> startNextVersion(String migration) {
        try {
            Path file = nextVersion.resolve("dev/eventreceipts/support/database/postgresql/V999__next.sql");
            if (!Files.exists(file)) {
                Files.createDirectories(file.getParent());
                Files.writeString(file, migration);
            }
            var classPath =
                    new URLClassLoader(new URL[] {nextVersion.toUri().toURL()}, SchemaMigrator.class.getClassLoader());
            return CompletableFuture.runAsync(this::migrateToThisVersion, work -> {
                Thread thread = new Thread(work);
                thread.setContextClassLoader(classPath);
                thread.start();
            });
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private Connection lockEvents(String mode) throws SQLException {
        Connection connection = database.getConnection();
        connection.setAutoCommit(false);
        connection.createStatement().execute("lock event_receipts_event in " + mode + " mode");
        return connection;
    }

    /** Returns the id of the process whose statement begins like this and waits for a lock. */
    private Integer awaitWaiting(String statement) {
        String waiting = """
                select pid from pg_stat_activity
                where datname = current_database() and wait_event_type = 'Lock' and query ^@ ?""";
        return await().until(() -> jdbc.queryForList(waiting, Integer.class, statement), ids -> !ids.isEmpty())
                .get(0);
    }

    private List<Boolean> validityOfNewIndex() {
        return jdbc.queryForList(
                "select indisvalid from pg_index where indexrelid = to_regclass('event_receipts_next')", Boolean.class);
    }

    private static void assertAcceptsAnEvent(RunningReceiver receiver) {
        assertThat(receiver.client()
                        .binary(ReceiverClient.newId(), ReceiverClient.data(1, "paid"))
                        .status())
                .isEqualTo(201);
    }
}
