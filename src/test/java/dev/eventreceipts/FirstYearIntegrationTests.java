package dev.eventreceipts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

/** What happens to a ledger only rarely or slowly: a failed restore, a mistake in a script, and growth. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class FirstYearIntegrationTests {

    private static RunningReceiver running;
    private static ReceiverClient client;
    private static JdbcTemplate database;

    @BeforeAll
    static void start() {
        var contracts = new ContractDirectory();
        contracts.write("all", "{ id: all, types: ['*'], deliver-to: nowhere }");
        running = RunningReceiver.start(PostgresServer.newDatabase(), "--event-receipts.contracts=" + contracts.path());
        client = running.client();
        database = running.bean(JdbcTemplate.class);
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    @ParameterizedTest
    @CsvSource({"receipt, id, 1, 201", "event, id, 1, 201", "outbox, receipt, 1, 201", "rejection, id, 3, 422"})
    void deliveryGets503WhileATableLacksItsKey(String name, String key, int version, int status, CapturedOutput log) {
        String table = "event_receipts_" + name;
        String id = ReceiverClient.newId();
        String data = ReceiverClient.data(version, "paid");
        database.execute("alter table %1$s drop constraint %1$s_pkey".formatted(table));
        try {
            assertThat(client.binary(id, data).status()).isEqualTo(503);
            await().untilAsserted(() -> assertThat(log).contains("lacks its primary key", "database-restored"));
        } finally {
            database.execute("alter table %s add primary key (%s)".formatted(table, key));
        }

        assertThat(client.binary(id, data).status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"events": {"consumer": "all", "from": ""}} | events.from must be a time
            {"rejections": {"to": ""}}                  | rejections.to must be a time
            {"rejections": {"form": ""}}                | rejections.form is an unknown member
            """)
    void emptyTimeStartsNoReplay(String body, String detail) {
        var response = client.postJson("/replays", body);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.at("/detail")).startsWith(detail);
    }

    @Test
    void pagesStaySmallWithThousandsOfSourcesVersionsAndTypes() {
        String insert = """
                insert into event_receipts_traffic
                    (id, source, type, schema_version, period, consumer, shape, events, first_at, last_at)
                select %s, date '2020-01-01', 'all', 0, 1, now() - n * interval '1 s', now() - n * interval '1 s'
                from generate_series(1, 4000) n""";
        database.update(insert.formatted("n, 'urn:shop:order:' || n, 'sources', case n when 4000 then 1 else 2 end"));
        database.update(insert.formatted("n + 4000, 'urn:shop', 'versions', n"));
        database.update(insert.formatted("n + 8000, 'urn:shop', 'type-' || n, 1"));

        assertThat(readPage("/console/producer")).contains("version 1, 2, 3, 4, 5 and others", "more types");
        assertThat(readPage("/console/types?type=versions")).contains("3,900 more senders");
        assertThat(readPage("/console/types?type=sources"))
                .as("the latest sender, and the only one of the old version")
                .contains("urn:shop:order:1<", "urn:shop:order:4000<");
    }

    private static String readPage(String path) {
        var page = client.withoutValidation().get(path);
        assertThat(page.status()).isEqualTo(200);
        assertThat(page.text().length()).isLessThan(300_000);
        return page.text();
    }
}
