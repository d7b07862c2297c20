package dev.eventreceipts.outbound.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RowsRead;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.attempt.Target;
import dev.eventreceipts.outbound.outbox.LeaseQuota.Queue;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * How much a whole round reads, with its own transaction and the load after its commit. No instance has the consumer's
 * target, so only the tests run rounds.
 */
@Tag("plan")
@Tag("slow")
class RoundPlanIntegrationTests {

    private static final String CONSUMER = "billing@1";
    private static final Target TARGET = new StubTarget("billing", Duration.ofSeconds(10), 1, true);

    private static String url;
    private static RunningReceiver running;
    private static JdbcClient jdbc;

    @BeforeAll
    static void start() {
        url = PostgresServer.newDatabase();
        var contracts = new ContractDirectory();
        contracts.write("billing", "{ id: billing@1, types: [billing], deliver-to: billing, order: { key: subject } }");
        running = RunningReceiver.start(url, "--event-receipts.contracts=" + contracts.path());
        List.of("Metrics", "IncidentWatcher").forEach(running::cancelTasksOf);
        jdbc = JdbcClient.create(new DriverManagerDataSource(url, "postgres", "postgres"));
        PostgresServer.execute(url, """
                alter table event_receipts_outbox set (autovacuum_enabled = false);
                alter table event_receipts_receipt set (autovacuum_enabled = false);
                alter table event_receipts_event set (autovacuum_enabled = false);
                insert into event_receipts_sequencer values ('billing@1')""");
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    @BeforeEach
    void emptyTables() {
        PostgresServer.execute(url, "truncate event_receipts_outbox, event_receipts_receipt, event_receipts_event");
    }

    /** The driver prepares a statement at its fifth use, and PostgreSQL may then keep a plan after five more. */
    @Test
    void plansThatWereMadeForSmallTablesReadNoLargeOnes() {
        deliver();
        PostgresServer.execute(url, "vacuum analyze");
        RowsRead before = RowsRead.soFar(jdbc, running);
        for (int round = 0; round < 15; round++) {
            assertThat(runRound()).hasSize(1);
            deliver();
        }
        PostgresServer.execute(url, """
                insert into event_receipts_outbox (receipt, consumer, state, due_at)
                select gen_random_uuid(), 'billing@1', 'confirmed', null from generate_series(1, 10000);
                insert into event_receipts_receipt select copy.*
                from (select r from event_receipts_receipt r limit 1) one, generate_series(1, 10000) n,
                    jsonb_populate_record(r, jsonb_build_object('id', md5(n::text))) copy;
                insert into event_receipts_event select copy.*
                from (select e from event_receipts_event e limit 1) one, generate_series(1, 10000) n,
                    jsonb_populate_record(e, jsonb_build_object('id', md5(n::text))) copy""");

        assertThat(runRound()).hasSize(1);

        RowsRead read = RowsRead.soFar(jdbc, running).minus(before);
        assertThat(List.of(read.byScanning(), read.ofHistory(), read.ofMessageIndexes()))
                .allMatch(rows -> rows < 3_000);
    }

    /** The index entries of earlier messages remain while a backup holds its snapshot. */
    @Test
    void workerSkipsTheDeadIndexEntriesOfEarlierMessages() throws SQLException {
        running.bean(Poller.class).poll(List.of(CONSUMER));
        try (Connection backup = PostgresServer.connect(url + "&ApplicationName=pg_dump");
                Statement statement = backup.createStatement()) {
            statement.execute("begin isolation level repeatable read; select 1");
            PostgresServer.execute(url, """
                    insert into event_receipts_outbox (receipt, consumer, due_at, check_at)
                    select gen_random_uuid(), 'billing@1', now() - interval '1 hour', now() - interval '1 hour'
                    from generate_series(1, 4000);
                    commit;
                    update event_receipts_outbox set state = 'sending', check_at = null,
                        due_at = now() + case when random() < 0.5 then interval '-1 hour' else interval '30 seconds' end;
                    commit;
                    update event_receipts_outbox set state = 'confirmed', due_at = null;
                    analyze event_receipts_outbox""");
            deliver();
            RowsRead before = RowsRead.soFar(jdbc, running);

            running.bean(OutboxStore.class).expireLeases(CONSUMER, TARGET, AttemptResult.LOST);
            assertThat(runRound()).hasSize(1);

            assertThat(RowsRead.soFar(jdbc, running).minus(before).ofMessageIndexes())
                    .isBetween(1L, 100L);
        }
    }

    private static void deliver() {
        var event = EventBuilder.order().type("billing").subject(ReceiverClient.newId());
        assertThat(running.client().post("/events", event.headers(), "{}").status())
                .isEqualTo(201);
    }

    private static List<OutboxStore.Leased> runRound() {
        OutboxStore outboxStore = running.bean(OutboxStore.class);
        List<LeaseQuota> quotas = List.of(new LeaseQuota(Queue.NEW, 4), new LeaseQuota(Queue.RETRIES, 2));
        var lease = new OutboxStore.Lease(UUID.randomUUID(), CONSUMER, TARGET, 4, quotas, 1_000_000, null);
        OutboxStore.Round round = outboxStore.storeResultsAndLease(List.of(), lease);
        return round.mustLoadLater() ? outboxStore.findLeased(lease) : round.leased();
    }
}
