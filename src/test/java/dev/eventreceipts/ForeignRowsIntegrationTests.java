package dev.eventreceipts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.traffic.GapCause;
import dev.eventreceipts.core.traffic.ProducerActivity;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.support.job.JobRetention;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Somebody else has changed the tables: a cleaner has emptied them, and a later release writes names that this one does
 * not know.
 */
@Tag("slow")
class ForeignRowsIntegrationTests {

    private static RunningReceiver running;
    private static ReceiverClient client;
    private static JdbcTemplate jdbc;

    static class Orders {
        @WebhookListener(id = "orders", type = ReceiverClient.TYPE, key = "subject")
        void on() {}
    }

    @BeforeAll
    static void startOnEmptiedTables() {
        String database = PostgresServer.newDatabase();
        RunningReceiver.start(database).close();
        PostgresServer.execute(
                database,
                "truncate event_receipts_turn, event_receipts_watcher, event_receipts_retention, event_receipts_revision");
        running = RunningReceiver.start(database, beans -> beans.registerBean(Orders.class));
        client = running.client();
        jdbc = running.bean(JdbcTemplate.class);
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    @Test
    void startupRestoresTheRowsThatMustExist() {
        assertThat(List.of("turn", "watcher", "retention"))
                .allSatisfy(table -> assertThat(jdbc.queryForList("select 1 from event_receipts_" + table))
                        .hasSize(1));
    }

    @Test
    void unknownIncidentStaysOpenAndHidesNoOther() {
        jdbc.update("""
                insert into event_receipts_incident (id, started_at, event_count, max_count, kind, subject, cause, title, detail, notified)
                values (gen_random_uuid(), now(), 1, 1, 'later', '', '', '', '', 'NOTHING'),
                    (gen_random_uuid(), now(), 1, 1, 'producer-silent', '', '', '', '', 'LATER')""");

        client.binary(ReceiverClient.newId(), ReceiverClient.data(7, "paid"));

        await().until(() -> client.get("/incidents").text().contains("schema version 7"));
        assertPagesWork("/console");
        assertThat(readTexts("select kind from event_receipts_incident where closed_at is null"))
                .contains("later");
    }

    @Test
    void unknownMeasureIsLeftOut() {
        jdbc.update(
                "insert into event_receipts_traffic_minute values (extract(epoch from now()) / 60 - 2, 1, 'LATER', 'orders')");

        assertPagesWork("/console", "/console/chart?consumer=orders");
    }

    @Test
    void unknownCauseOfAGapIsKept() {
        jdbc.update(
                "insert into event_receipts_producer (name, created_at, gap_count, gap_causes) values ('shop', now(), 1, 'LATER')");

        ProducerActivity activity = running.bean(ProducerActivity.class);
        activity.recordGap("shop", GapCause.TOO_LARGE, Instant.now(), Instant.now());
        activity.run();

        assertThat(readTexts("select gap_causes from event_receipts_producer where name = 'shop'")
                        .get(0))
                .contains("LATER", "TOO_LARGE");
        assertThat(client.get("/incidents").text()).contains("Events from shop may be missing");
    }

    @Test
    void unknownJobsDoNotRunAndDoNotStopRetention() {
        jdbc.update("""
                insert into event_receipts_job (id, kind, state, selection, rate, operator, created_at, total, results, next_step_at)
                select gen_random_uuid(), kind, state, selection::json, 1, 'later', now(), 0, '{}', now() - interval '2 hours'
                from (values ('later', 'RUNNING', '{}'), ('replay', 'LATER', '{"rejections":{}}'),
                    ('replay', 'RUNNING', '{"later":{}}'), ('replay', 'RUNNING', '{"rejections":{"later":1}}')) job (kind, state, selection)""");

        String own = client.postJson("/replays", "{\"rejections\":{\"type\":\"none\"}}")
                .at("/href");

        await().until(() -> client.get(own).at("/state").equals("finished"));
        assertThat(
                        readTexts(
                                "select state from event_receipts_job where operator = 'later' and next_step_at < now() - interval '1 hour'"))
                .containsExactlyInAnyOrder("RUNNING", "RUNNING", "RUNNING", "LATER");
        assertThat(running.bean(JobRetention.class).isAnyRunning()).isFalse();
        assertPagesWork("/replays");
    }

    @Test
    void messageWithUnknownNamesDoesNotBlockItsKey() {
        String receipt = deliver();
        jdbc.update(
                "update event_receipts_outbox set order_mode = 'LATER', outcome = 'LATER', history = replace(history, '[{', '[{\"later\":1,')");

        deliver();

        assertPagesWork("/messages", "/console/receipts/" + receipt);
    }

    @Test
    void unknownReasonAndActionAreShown() {
        String rejection = client.binary(ReceiverClient.newId(), ReceiverClient.data(8, "paid"))
                .at("/rejection");
        jdbc.update("""
                update event_receipts_rejection set reason = 'later', state = 'later', cause = 1,
                    violations = '[{"reason":"later","detail":"","later":1}]' where schema_version = '8'""");
        jdbc.update(
                "insert into event_receipts_audit_entry values (gen_random_uuid(), now(), 'ada', 'later', ?, null, 'later')",
                rejection);

        // This release's description of the API does not list the later state.
        assertThat(client.withoutValidation().get(rejection).state()).isEqualTo("later");
        assertPagesWork("/incidents", "/console", "/console" + rejection, "/console/events", "/console/activity");
    }

    private static String deliver() {
        String receipt = client.binary(ReceiverClient.newId(), ReceiverClient.data(1, "paid"))
                .at("/receipts/1/id"); // 0 is the sample
        await().until(() -> client.get("/receipts/" + receipt).at("/outcome").equals("delivered"));
        return receipt;
    }

    private static List<String> readTexts(String select) {
        return jdbc.queryForList(select, String.class);
    }

    private static void assertPagesWork(String... paths) {
        assertThat(paths)
                .allSatisfy(path -> assertThat(client.get(path).status()).isEqualTo(200));
    }
}
