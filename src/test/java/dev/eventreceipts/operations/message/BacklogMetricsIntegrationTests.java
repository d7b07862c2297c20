package dev.eventreceipts.operations.message;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverBean;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** What the periodic checks of the backlogs read from the outbox. */
@OnPostgres
class BacklogMetricsIntegrationTests {

    /** The index by state has a unique key for each message, so its dead entries fill many pages. */
    @Test
    @Tag("plan")
    void periodicChecksSkipTheDeadEntriesOfTheIndexByState(
            @ReceiverBean TransactionTemplate transactions,
            @ReceiverBean JdbcTemplate jdbc,
            @ReceiverBean BacklogService backlogs,
            @ReceiverBean MessageDetector detector) {
        var registry = new SimpleMeterRegistry();
        var metrics = new BacklogMetrics(backlogs, registry);
        String entriesRead = "select pg_stat_get_xact_tuples_returned('event_receipts_outbox_by_state'::regclass)";
        transactions.executeWithoutResult(transaction -> {
            transaction.setRollbackOnly();
            jdbc.execute("""
                    insert into event_receipts_outbox (receipt, consumer, changed_at)
                    select gen_random_uuid(), 'busy@1', now() - interval '1 minute' from generate_series(1, 4000);
                    update event_receipts_outbox set state = 'confirmed' where consumer = 'busy@1';
                    insert into event_receipts_outbox (receipt, consumer)
                    select gen_random_uuid(), 'busy@' || n % 2 from generate_series(1, 200) n;
                    analyze event_receipts_outbox""");
            long before = jdbc.queryForList(entriesRead, Long.class).get(0);

            detector.detect();
            metrics.refreshGauges();

            assertThat(jdbc.queryForList(entriesRead, Long.class).get(0) - before)
                    .isLessThan(100);
            assertThat(registry.get("event_receipts.outbox.messages")
                            .tags("consumer", "busy@1", "outcome", "pending")
                            .gauge()
                            .value())
                    .isEqualTo(100);
        });
    }
}
