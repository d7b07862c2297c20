package dev.eventreceipts.support.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.Erasure;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.operations.retention.ErasureService;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyOut;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.NestedRuntimeException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** No lock outlives an instance that is frozen or cut off, and the other instances wait for it without harm. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class LockIntegrationTests {

    private static final String LIMIT = "select current_setting('idle_in_transaction_session_timeout')";

    private static String url;
    private static RunningReceiver running;
    private static JdbcTemplate observer;

    static class Listener {

        private final JdbcTemplate jdbc;

        Listener(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @WebhookListener(id = "book", type = ReceiverClient.TYPE, key = "subject", timeout = "2m")
        void book(Receipt receipt) {
            jdbc.execute("set transaction isolation level repeatable read"); // This must precede all queries.
            jdbc.update("insert into booked values (?, (" + LIMIT + "))", receipt.eventId());
        }
    }

    @BeforeAll
    static void start() {
        url = PostgresServer.newDatabase();
        observer = new JdbcTemplate(new DriverManagerDataSource(url, "postgres", "postgres"));
        observer.execute("create table booked (event text, idle_limit text)");
        running = RunningReceiver.start(url, "--spring.main.sources=" + Listener.class.getName());
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    @Test
    void everyKindOfTransactionLimitsItsIdleTime() {
        Database database = running.bean(Database.class);
        JdbcTemplate shared = database.shared().jdbc();
        SqlWriter deliveries = database.deliveries();

        assertThat(List.of(
                        database.inWriteTransaction(() -> readLimit(shared)),
                        running.bean(TransactionTemplate.class).execute(status -> readLimit(shared)),
                        database.shared().atomically(() -> readLimit(shared)),
                        database.shared().inTransactionWithShortLockTimeout(() -> readLimit(shared)),
                        deliveries.atomically(() -> readLimit(deliveries.jdbc())),
                        deliveries.inTransactionWithShortLockTimeout(() -> readLimit(deliveries.jdbc()))))
                .containsExactly("30s", "30s", "30s", "30s", "5s", "5s");
    }

    /** Without the keepalive, a client that is lost in the middle of a request keeps its locks for two hours. */
    @Test
    void pipelinedTransactionHasTheLimitsAndSettingsOfAWriter() {
        String sql = """
                select name || '=' || setting from pg_settings where source = 'session' and name <> 'application_name'""";

        List<String> settings = running.bean(Database.class)
                .inPipelinedTransaction(transaction -> transaction
                        .query(sql, Map.of(), (row, number) -> row.getString(1))
                        .get());

        assertThat(settings)
                .contains(
                        "idle_in_transaction_session_timeout=30000",
                        "lock_timeout=2000",
                        "enable_seqscan=off",
                        "jit=off");
        if (OS.LINUX.isCurrentOs()) {
            assertThat(settings).contains("tcp_user_timeout=30000", "tcp_keepalives_idle=5");
        }
    }

    @Test
    void flushOfTrafficLimitsItsIdleTime() {
        observer.execute(
                "alter table event_receipts_traffic_minute add idle_limit text"
                        + " default current_setting('idle_in_transaction_session_timeout'); truncate event_receipts_traffic_minute");

        deliver();

        await().untilAsserted(() -> assertThat(
                        observer.queryForList("select idle_limit from event_receipts_traffic_minute", String.class))
                .containsOnly("30s"));
    }

    @Test
    void listenerMayBeIdleForItsWholeTimeout() {
        assertThat(awaitBooking(deliver())).isEqualTo("125s");
    }

    @Test
    void connectionsAndTransactionsOfTheApplicationGetNoLimit() {
        awaitBooking(deliver());
        SqlWriter shared = running.bean(Database.class).shared();
        var application = new TransactionTemplate(new JdbcTransactionManager(running.bean(DataSource.class)));

        String joined = application.execute(status -> shared.atomically(() -> readLimit(shared.jdbc())));
        shared.atomically(() -> readLimit(shared.jdbc()));

        assertThat(joined).isEqualTo("0");
        assertThat(readLimit(shared.jdbc())).isEqualTo("0");
    }

    /** The instance falls silent while the server sends it a result. The large one does not fit into the buffers. */
    @ParameterizedTest
    @ValueSource(ints = {1, 100_000})
    void lockOfASilentInstanceIsReleased(int kilobytes) {
        SqlWriter writer = running.bean(Database.class).deliveries();
        String result = "copy (select repeat('x', 1000) from generate_series(1, %s)) to stdout".formatted(kilobytes);
        String lock = "select id from event_receipts_turn for update skip locked";

        assertThatThrownBy(() -> writer.atomically(() -> writer.jdbc().execute((Connection connection) -> {
                    writer.jdbc().queryForList("select id from event_receipts_turn for update");
                    CopyOut unread =
                            connection.unwrap(PGConnection.class).getCopyAPI().copyOut(result);
                    try {
                        return await().atMost(Duration.ofSeconds(20))
                                .until(() -> observer.queryForList(lock), free -> !free.isEmpty());
                    } finally {
                        while (unread.readFromCopy() != null) {} // The instance thaws.
                    }
                })))
                .as("the database has ended the transaction")
                .isInstanceOf(NestedRuntimeException.class);
    }

    @Test
    void workerBacksOffWhileAnotherInstanceHoldsTheSequencer() throws SQLException {
        awaitBooking(deliver());
        observer.execute("""
                create sequence tries;
                create function count_try() returns trigger language plpgsql
                    as $$ begin perform nextval('tries'); return null; end $$;
                create trigger count_try before insert on event_receipts_sequencer execute function count_try()""");
        String id;
        try (Connection other = holdLock("select from event_receipts_sequencer for update")) {
            id = deliver();

            await().during(Duration.ofSeconds(3)).atMost(Duration.ofSeconds(10)).until(() -> countTries() > 1);

            assertThat(countTries()).isLessThan(40);
            other.rollback();
        }
        awaitBooking(id);
    }

    /** The job waits for a table that its first step writes, and then for its own row. */
    @Test
    void waitingForALockIsLoggedButIsNoFailedStep(CapturedOutput log) throws SQLException {
        UUID job;
        try (Connection other = holdLock("lock table event_receipts_audit_entry");
                Statement statement = other.createStatement()) {
            job = running.bean(ErasureService.class).start(Erasure.Scope.bySubject("nobody"), "ada", "asked");
            awaitLockTimeoutOn("event_receipts_audit_entry");
            statement.execute("set deadlock_timeout = '1min'"); // The step must be the one that gives up.
            statement.execute("select from event_receipts_job for update");
            awaitLockTimeoutOn("event_receipts_job");

            assertThat(observer.queryForList("select failed_steps from event_receipts_job", Integer.class))
                    .containsExactly(0);
            await().until(() -> log.getAll().contains("Job %s makes no progress".formatted(job)));
        }
        await().until(() ->
                running.client().get("/erasures/" + job).at("/state").equals("finished"));
        assertThat(log).doesNotContain("A step of job");
    }

    /** Returns when a second transaction waits for the table or its rows, so the first one has given up. */
    private static void awaitLockTimeoutOn(String table) {
        String waiting = """
                select xact_start::text from pg_stat_activity
                where wait_event_type = 'Lock' and datname = current_database() and strpos(query, ?) > 0""";
        Set<String> transactions = new HashSet<>();
        await().until(() -> {
            transactions.addAll(observer.queryForList(waiting, String.class, table));
            return transactions.size() > 1;
        });
    }

    private static Connection holdLock(String sql) throws SQLException {
        Connection other = PostgresServer.connect(url);
        other.setAutoCommit(false);
        try (Statement statement = other.createStatement()) {
            statement.execute(sql);
        }
        return other;
    }

    private static long countTries() {
        return observer.queryForList("select last_value from tries", Long.class).get(0);
    }

    private static String readLimit(JdbcTemplate jdbc) {
        return jdbc.queryForList(LIMIT, String.class).get(0);
    }

    private static String deliver() {
        String id = ReceiverClient.newId();
        assertThat(running.client().binary(id, ReceiverClient.data(1, "paid")).status())
                .isEqualTo(201);
        return id;
    }

    /** Returns the limit that the listener's transaction had. */
    private static String awaitBooking(String id) {
        return await().until(
                        () -> observer.queryForList("select idle_limit from booked where event = ?", String.class, id),
                        found -> !found.isEmpty())
                .get(0);
    }
}
