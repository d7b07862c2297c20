package dev.eventreceipts.outbound.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.query.CappedCount;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The outbox's statements read a bounded number of rows during an outage, whose backlog has grown since PostgreSQL last
 * vacuumed and analyzed the table. The planner then expects no unfinished message, so every index looks equally good.
 */
@Tag("large")
@Tag("plan")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class UnknownBacklogIntegrationTests {

    private static final UUID KEY = new UUID(0, 2);
    private static final int ONE_COUNT = CappedCount.LIMIT + 10_000;

    private static RunningReceiver running;
    private static JdbcClient jdbc;

    @BeforeAll
    static void fill() throws IOException {
        String url = PostgresServer.newDatabase();
        var contracts = new ContractDirectory(); // The targets do not exist, so no worker changes the backlog.
        contracts.write("billing", "{ id: billing@1, types: [billing], deliver-to: billing }");
        contracts.write("stock", "{ id: stock@1, types: [stock], deliver-to: stock }");
        running = RunningReceiver.start(url, "--event-receipts.contracts=" + contracts.path());
        List.of("Metrics", "IncidentWatcher").forEach(running::cancelTasksOf);
        jdbc = running.bean(JdbcClient.class);
        PostgresServer.execute(url, """
                alter table event_receipts_outbox set (autovacuum_enabled = false);
                insert into event_receipts_sequencer values ('stock@1');
                insert into event_receipts_outbox (receipt, consumer, state, outcome, due_at, changed_at, ordering_key, order_mode, version)
                select md5(n::text)::uuid, name || '@1', 'confirmed', 'CONFIRMED', null, now() - interval '1 day' - n * interval '1 s',
                    case name when 'stock' then lpad(to_hex(n % 1000), 32, '0')::uuid end, case name when 'stock' then 'STRICT' end, -n
                from generate_series(1, 360000) n, lateral (select case n % 17 when 0 then 'stock' when 1 then 'billing' else 'mail' end as name) consumer""");
        PostgresServer.execute(url, "vacuum analyze event_receipts_outbox");
        PostgresServer.execute(url, new ClassPathResource("fill-unknown-backlog.sql").getContentAsString(UTF_8));
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    @TestFactory
    Stream<DynamicTest> statementsAreBoundedWhileTheStatisticsKnowNoBacklog() {
        return Stream.concat(queries(), updates());
    }

    @TestFactory
    @Order(Integer.MAX_VALUE) // changes the statistics
    Stream<DynamicTest> statementsAreBoundedWhileTheBacklogIsAnalyzedButNotVacuumed() {
        jdbc.sql("analyze event_receipts_outbox").update();
        return Stream.concat(queries(), updates());
    }

    private static Stream<DynamicTest> queries() {
        var messageQueries = running.bean(MessageQueries.class);
        var resultQueries = running.bean(ConsumerResultQueries.class);
        Instant now = Instant.now();
        return Stream.of(
                query("findRanges", 2_000, () -> messageQueries.findRanges(MessageState.UNFINISHED)),
                query(
                        "poll",
                        2_000,
                        () -> assertThat(running.bean(Poller.class).poll(List.of("billing@1", "stock@1")))
                                .extracting(Poller.Range::consumer)
                                .containsOnly("billing@1", "stock@1")),
                query("findConsumers", 2_000, () -> messageQueries.findConsumers(MessageState.UNFINISHED)),
                query(
                        "countWaiting",
                        100,
                        () -> running.bean(OrderQueries.class).countWaiting(KEY)),
                query(
                        "count of a large backlog",
                        ONE_COUNT,
                        () -> messageQueries.count("billing@1", MessageState.ON_THE_WAY)),
                query("count of a small backlog", 100, () -> messageQueries.count("small@1", MessageState.ON_THE_WAY)),
                query(
                        "count of all unfinished states",
                        ONE_COUNT,
                        () -> messageQueries.count("billing@1", MessageState.UNFINISHED)),
                query("countWaitingSince of many", ONE_COUNT, () -> resultQueries.countWaitingSince("billing@1", now)),
                query("countWaitingSince of few", 2_000, () -> resultQueries.countWaitingSince("small@1", now)),
                query("countFailures", 35_000, messageQueries::countFailures),
                query("findLastFailures", 2_000, () -> messageQueries.findLastFailures("billing@1")),
                query("findLastSuccess", 100, () -> resultQueries.findLastSuccess("billing@1")),
                query("findFailuresAfter", 5_000, () -> resultQueries.findFailuresAfter("stock@1", Instant.EPOCH, 5)),
                query("findOverdue without order", 5_000, () -> messageQueries.findOverdue("billing@1", now)),
                query("findOverdue with order", 5_000, () -> messageQueries.findOverdue("stock@1", now)),
                query("findFirstDue", 2_000, () -> messageQueries.findFirstDue("billing@1")));
    }

    private static Stream<DynamicTest> updates() {
        var updates = running.bean(MessageUpdater.class);
        var sequencer = running.bean(Sequencer.class);
        var database = running.bean(Database.class);
        OutboxStore.Lease lease = new StubTarget().leaseOf("billing@1", 16);
        return Stream.of(
                update(
                        "requestCheck",
                        100,
                        () -> running.bean(OrderUpdater.class).requestCheck(Stream.of(KEY))),
                update(
                        "lease",
                        100,
                        () -> assertThat(database.joinAsWriter(pipeline -> updates.lease(
                                                pipeline,
                                                lease,
                                                1,
                                                lease.quotas().get(0),
                                                Instant.EPOCH))
                                        .get())
                                .isEqualTo(16)),
                update(
                        "skipBackoff",
                        2_000,
                        () -> assertThat(updates.skipBackoff("billing@1", Duration.ZERO, null, 100))
                                .isEqualTo(100)),
                update(
                        "skipBackoff after a resume",
                        2_000,
                        () -> assertThat(updates.skipBackoff("billing@1", Duration.ofSeconds(5), Instant.now(), 100))
                                .isEqualTo(100)),
                // A full batch makes the Sequencer also search for the latest checks and for due retries.
                update(
                        "advance",
                        10_000,
                        () -> assertThat(database.joinAsWriter(
                                                pipeline -> sequencer.advance(pipeline, "stock@1", Instant.EPOCH, null))
                                        .hasMore())
                                .isTrue()));
    }

    private static DynamicTest update(String name, long maxRows, Runnable statements) {
        return query(name, maxRows, () -> {
            running.bean(Database.class).joinAsWriter();
            statements.run();
        });
    }

    private static DynamicTest query(String name, long maxRows, Runnable statements) {
        return dynamicTest(
                name,
                () -> running.bean(TransactionTemplate.class).executeWithoutResult(transaction -> {
                    transaction.setRollbackOnly();
                    // The transaction's counters would not include the rows that parallel workers read.
                    jdbc.sql("set local max_parallel_workers_per_gather = 0").update();
                    long before = countRowsRead();

                    statements.run();

                    assertThat(countRowsRead() - before)
                            .as("rows read by " + name)
                            .isBetween(1L, maxRows);
                }));
    }

    /** Adds up the scanned rows of the outbox, and the entries that were read from its indexes. */
    private static long countRowsRead() {
        return jdbc.sql(
                        "select sum(pg_stat_get_xact_tuples_returned(oid)) from pg_class where relname ^@ 'event_receipts_outbox'")
                .query(Long.class)
                .single();
    }
}
