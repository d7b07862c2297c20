package dev.eventreceipts.support.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The receiver in a database that is set up for others: transactions are serializable by default, read-only ones go to
 * a replica that lags, and the receiver's user has only the privileges that the manual names.
 */
@Tag("slow")
class SharedDatabaseIntegrationTests {

    private static final String LEVEL = "select current_setting('transaction_isolation')";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** What a listener does after its insert, once, by the id of the event. */
    private static final Map<String, Consumer<Receipt>> INTERFERENCES = new ConcurrentHashMap<>();

    private static String url;
    private static HikariDataSource pool;
    private static RunningReceiver running;
    private static Database database;
    private static JdbcTemplate observer;

    static class Listeners {

        private final JdbcTemplate jdbc;

        Listeners(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @WebhookListener(id = "committed", type = "read-committed", key = "subject")
        @Transactional(isolation = Isolation.READ_COMMITTED)
        void readCommitted(Receipt receipt) {
            book(receipt);
        }

        @WebhookListener(id = "repeatable", type = "repeatable-read", key = "subject")
        @Transactional(isolation = Isolation.REPEATABLE_READ)
        void repeatableRead(Receipt receipt) {
            book(receipt);
        }

        @WebhookListener(id = "default", type = "serializable", key = "subject")
        void byDefault(Receipt receipt) {
            book(receipt);
        }

        private void book(Receipt receipt) {
            jdbc.update("insert into booked values (?, replace((" + LEVEL + "), ' ', '-'))", receipt.eventId());
            Optional.ofNullable(INTERFERENCES.remove(receipt.eventId())).ifPresent(each -> each.accept(receipt));
        }
    }

    @BeforeAll
    static void start() {
        url = PostgresServer.newDatabase();
        observer = new JdbcTemplate(new DriverManagerDataSource(url, "postgres", "postgres"));
        String schema = observer.queryForObject("select current_schema", String.class);
        observer.execute("""
                create user tenant_of_many password 'secret';
                alter user tenant_of_many set default_transaction_isolation = serializable;
                grant usage on schema %1$s to tenant_of_many;
                alter default privileges in schema %1$s grant select, insert, update, delete on tables to tenant_of_many;
                create table booked (event text, level text);
                create table counter (value integer);
                insert into counter values (0)""".formatted(schema));
        pool = new HikariDataSource();
        pool.setJdbcUrl(url.replaceFirst("\\?.*", "") + "?currentSchema=" + schema);
        pool.setUsername("tenant_of_many");
        pool.setPassword("secret");
        var replica = new DriverManagerDataSource(PostgresServer.newDatabase(), "postgres", "postgres");
        SchemaMigrator.run(replica, "postgresql", new MockEnvironment());
        var routing = new LazyConnectionDataSourceProxy(pool);
        routing.setReadOnlyDataSource(replica);
        running = RunningReceiver.start(
                url,
                beans -> beans.registerBean(DataSource.class, () -> routing),
                "--spring.main.sources=" + Listeners.class.getName(),
                "--spring.flyway.user=postgres",
                "--spring.flyway.password=postgres");
        database = running.bean(Database.class);
    }

    @AfterAll
    static void stop() {
        running.close();
        pool.close();
    }

    @Test
    void transactionBeginsAlthoughThePoolHasLeftAQueryUncommitted() {
        try (var manual = new HikariDataSource()) {
            manual.setJdbcUrl(pool.getJdbcUrl());
            manual.setUsername(pool.getUsername());
            manual.setPassword(pool.getPassword());
            manual.setMaximumPoolSize(1);
            manual.setAutoCommit(false);
            manual.setConnectionInitSql("select 1");
            var lazy = new LazyConnectionDataSourceProxy(manual);
            var jdbc = new JdbcTemplate(lazy);

            new TransactionTemplate(new JdbcTransactionManager(lazy)).executeWithoutResult(status -> {
                database.dialect().beginOwnTransaction(jdbc, TIMEOUT);
                assertThat(jdbc.queryForObject(LEVEL, String.class)).isEqualTo("read committed");
            });
        }
    }

    @Test
    void everyKindOfOwnTransactionIsReadCommitted() {
        JdbcTemplate shared = database.shared().jdbc();
        SqlWriter deliveries = database.deliveries();

        assertThat(List.of(
                        database.inWriteTransaction(() -> readLevel(shared)),
                        database.shared().atomically(() -> readLevel(shared)),
                        deliveries.atomically(() -> readLevel(deliveries.jdbc())),
                        deliveries.inTransactionWithShortLockTimeout(() -> readLevel(deliveries.jdbc()))))
                .containsOnly("read committed");
    }

    /** At serializable, the load of a lease could fail, and nothing would repeat it at once. */
    @Test
    void pipelinedTransactionAndTheQueryAfterItsCommitAreReadCommitted() {
        RowMapper<String> text = (row, number) -> row.getString(1);

        List<String> levels = database.inPipelinedTransaction(transaction -> List.of(
                transaction.query(LEVEL, Map.of(), text).get().get(0),
                transaction.commitAndQueryIf(true, LEVEL, Map.of(), text).get(0)));

        assertThat(levels).containsOnly("read committed");
    }

    /** Each failed attempt has its own delay, and therefore its own statement. */
    @Test
    void pipelineTakesMoreParametersThanOneRequestCan() {
        String sql = "select " + String.join(" + ", Collections.nCopies(20, ":one"));

        List<Pipeline.Result<List<Integer>>> sums = database.inPipelinedTransaction(transaction -> Stream.generate(
                        () -> transaction.query(sql, Map.of("one", 1), (row, number) -> row.getInt(1)))
                .limit(4_000)
                .toList());

        assertThat(sums).extracting(Pipeline.Result::get).containsOnly(List.of(20));
    }

    @Test
    void pipelinedTransactionRejectsAWriteAfterItsCommit() {
        assertThatIllegalStateException()
                .isThrownBy(() -> database.inPipelinedTransaction(transaction -> {
                    transaction.commit();
                    return transaction.update("update counter set value = value", Map.of());
                }))
                .withMessage("No statement may follow the commit");
    }

    @Test
    void pipelineNeverCommitsATransactionOfTheApplication() {
        applicationTransaction().executeWithoutResult(status -> {
            status.setRollbackOnly();
            database.shared().jdbc().update("insert into booked values ('rolled back', '')");
            database.joinAsWriter(
                    pipeline -> pipeline.update("insert into booked values ('rolled back', '')", Map.of()));
            assertThatIllegalStateException().isThrownBy(() -> database.inPipelinedTransaction(transaction -> true));
        });

        assertThat(observer.queryForList("select 1 from booked where event = 'rolled back'"))
                .isEmpty();
    }

    @Test
    void sessionsAndTransactionsOfTheApplicationKeepTheirLevel() {
        SqlWriter shared = database.shared();
        database.inWriteTransaction(() -> readLevel(shared.jdbc()));

        String joined = applicationTransaction().execute(status -> shared.atomically(() -> readLevel(shared.jdbc())));

        assertThat(List.of(
                        joined,
                        readLevel(shared.jdbc()),
                        readLevel(database.deliveries().jdbc())))
                .containsOnly("serializable");
    }

    /** The Sequencer depends on this. Otherwise it would miss a key's next message, which would then wait forever. */
    @Test
    void transactionSeesAMessageThatArrivesAfterItsFirstStatement() {
        List<?> found = database.inWriteTransaction(() -> {
            String message = deliver(ReceiverClient.newId(), "serializable").at("/receipts/0/id");
            return database.shared()
                    .jdbc()
                    .queryForList("select 1 from event_receipts_outbox where receipt = ?::uuid", message);
        });

        assertThat(found).hasSize(1);
    }

    static Stream<Named<Consumer<JdbcTemplate>>> increments() {
        String add = "update counter set value = value + ";
        return Stream.of(
                Named.of("update", jdbc -> jdbc.update(add + "?", 1)),
                Named.of("batch", jdbc -> jdbc.batchUpdate(add + "?", List.<Object[]>of(new Object[] {1}))),
                Named.of("query", jdbc -> jdbc.queryForList(add + "1 returning value")),
                Named.of(
                        "query with an array",
                        jdbc -> jdbc.queryForList(
                                add + "cardinality(?::uuid[]) returning value",
                                SqlValues.ids(List.of(UUID.randomUUID())))));
    }

    @ParameterizedTest
    @MethodSource("increments")
    void autoCommittedStatementIsRepeatedAfterASerializationFailure(Consumer<JdbcTemplate> increment)
            throws SQLException {
        assertThat(runDuringOtherUpdate(() -> increment.accept(running.bean(JdbcTemplate.class))))
                .succeedsWithin(TIMEOUT);

        assertThat(observer.queryForObject("select value from counter", Integer.class))
                .isEqualTo(11);
    }

    @Test
    void serializationFailureInACallersTransactionReachesTheCaller() throws SQLException {
        var result = runDuringOtherUpdate(() -> applicationTransaction()
                .executeWithoutResult(status -> database.shared().jdbc().update("update counter set value = ?", 1)));

        assertThat(result)
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(ConcurrencyFailureException.class);
    }

    /** While the first call runs, its lease passes to an instance that is then lost. */
    @ParameterizedTest
    @ValueSource(strings = {"read-committed", "repeatable-read", "serializable"})
    void listenerThatLosesItsLeaseTakesEffectOnceAtItsOwnLevel(String level) {
        String id = ReceiverClient.newId();
        INTERFERENCES.put(
                id,
                receipt -> PostgresServer.execute(
                        url,
                        "update event_receipts_outbox set lease = gen_random_uuid(), due_at = now() where receipt = '%s'"
                                .formatted(receipt.id())));

        String message = deliver(id, level).at("/receipts/0/id");

        assertThat(awaitAttempts(message)).isGreaterThan(1);
        assertThat(observer.queryForList("select level from booked where event = ?", String.class, id))
                .containsExactly(level);
    }

    @ParameterizedTest
    @ValueSource(strings = {"read-committed", "repeatable-read", "serializable"})
    void confirmationReleasesAnEventOfItsKeyThatArrivedDuringTheCall(String level) {
        String id = ReceiverClient.newId();
        var next = new CompletableFuture<String>();
        INTERFERENCES.put(
                id,
                receipt -> next.complete(deliver(ReceiverClient.newId(), level).at("/receipts/0/id")));

        deliver(id, level);

        assertThat(next).succeedsWithin(TIMEOUT);
        assertThat(awaitAttempts(next.join())).isPositive();
    }

    @Test
    void receiptIsReadFromThePrimary() {
        String id = ReceiverClient.newId();
        String receipt = deliver(id, "serializable").at("/receipts/0/href");

        assertThat(running.client().get(receipt).status()).isEqualTo(200);
        assertThat(running.client().items("/receipts", id)).hasSize(1);
    }

    @Test
    void stallNamesTheOldSnapshotOfAnotherUserWhileItIsHeld() throws SQLException {
        observer.update("""
                insert into event_receipts_outbox (receipt, consumer, state, changed_at)
                select gen_random_uuid(), 'default', 'waiting', now() - interval '1 hour'""");
        try (Connection backup = PostgresServer.connect(url);
                Statement statement = backup.createStatement()) {
            statement.execute("set application_name = pg_dump");
            statement.execute("begin isolation level repeatable read; select 1");
            assertThat(detectIncidents()).contains("keeps up");

            observer.execute("do $$ begin for i in 1..10000 loop perform txid_current(); commit; end loop; end $$");

            assertThat(detectIncidents())
                    .contains("(user postgres, pg_dump) holds an old snapshot")
                    .doesNotContain("keeps up");
        }
    }

    private static String detectIncidents() {
        return running.beans(IncidentDetector.class).stream()
                .flatMap(detector -> detector.detect().stream())
                .toList()
                .toString();
    }

    /** Sets the counter to 10 in another transaction, which commits once the work waits for it. */
    private static CompletableFuture<Void> runDuringOtherUpdate(Runnable work) throws SQLException {
        try (Connection other = PostgresServer.connect(url);
                Statement statement = other.createStatement()) {
            statement.execute("begin; update counter set value = 10");
            var result = CompletableFuture.runAsync(work);
            String waiting =
                    "select 1 from pg_stat_activity where wait_event_type in ('Lock', 'Extension') and query ^@ 'update counter'";
            await().until(() -> !observer.queryForList(waiting).isEmpty());
            statement.execute("commit");
            return result;
        }
    }

    /** Waits until the message is delivered, and returns how many attempts that took. */
    private static int awaitAttempts(String message) {
        String sql = "select attempts from event_receipts_outbox where receipt = ?::uuid and state = 'confirmed'";
        return await().until(() -> observer.queryForList(sql, Integer.class, message), found -> !found.isEmpty())
                .get(0);
    }

    private static TransactionTemplate applicationTransaction() {
        return new TransactionTemplate(new JdbcTransactionManager(running.bean(DataSource.class)));
    }

    private static String readLevel(JdbcTemplate jdbc) {
        return jdbc.queryForList(LEVEL, String.class).get(0);
    }

    private static ReceiverClient.Response deliver(String id, String type) {
        Map<String, String> headers =
                EventBuilder.order().id(id).type(type).subject("one-key").headers();
        ReceiverClient.Response response = running.client().post("/events", headers, ReceiverClient.data(1, "paid"));
        assertThat(response.status()).isEqualTo(201);
        return response;
    }
}
