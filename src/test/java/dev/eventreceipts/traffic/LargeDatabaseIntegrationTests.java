package dev.eventreceipts.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.LargeDatabase;
import dev.eventreceipts.PostgresServer;
import dev.eventreceipts.Receiver;
import dev.eventreceipts.RunningReceiver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.util.ReflectionTestUtils;

/** PostgreSQL counts the rows that it reads by scanning a table, whichever statement does it. */
class LargeDatabaseIntegrationTests {

    @Test
    void noRequestAndNoJobScansATableThatGrows() throws Exception {
        String url = PostgresServer.newDatabase();
        DataSource database = new DriverManagerDataSource(url, "postgres", "postgres");
        JdbcClient jdbc = JdbcClient.create(database);
        RunningReceiver.start(url).close(); // creates the tables
        LargeDatabase.fill(jdbc, 200_000);
        List<String> before = scannedRows(jdbc);

        try (RunningReceiver running =
                RunningReceiver.start(url, "--receiver.retention.data=200d", "--receiver.retention.receipts=200d")) {
            Receiver receiver = running.client();
            LargeDatabase.requests(receiver).forEach(request -> LargeDatabase.send(receiver, request));

            assertThat(receiver.binary("new", Receiver.data(1, "paid")).status())
                    .isEqualTo(201);
            assertThat(receiver.binary("new", Receiver.data(1, "paid")).status())
                    .isEqualTo(200);
            assertThat(receiver.binary("new", Receiver.data(9, "paid")).status())
                    .isEqualTo(422);
            assertThat(LargeDatabase.send(receiver, LargeDatabase.CHECK).body().at("/newlyRefused/reasons"))
                    .hasToString("{\"invalid-data-currency\":40,\"missing-data-currency\":667}");
            assertThat(receiver.get("/receipts?subject=old-order-77").at("/items/0/event/id"))
                    .isEqualTo("old-77");
            assertThat(receiver.get("/receipts?id=old-7").at("/items/0/event/source"))
                    .isEqualTo("urn:checkout:partner");
            assertThat(receiver.get("/receipts?source=urn:checkout:partner")
                            .body()
                            .path("items"))
                    .hasSize(40);
            assertThat(receiver.get("/rejections?subject=order-77").at("/items/0/event/id"))
                    .isEqualTo("refused-77");
            assertThat(receiver.get("/types/versions?type=" + Receiver.TYPE).at("/items/0/fields/~1currency/events"))
                    .isEqualTo("99334");
            assertThat(LargeDatabase.send(
                                    receiver,
                                    "POST /outbox/retry?target=billing&state=pending {\"reason\":\"repaired\"}")
                            .at("/changed"))
                    .isEqualTo("15428");
            String replay = LargeDatabase.send(
                            receiver,
                            "POST /replays {\"events\":{\"consumer\":\"orders-projection@1\",\"source\":\"urn:checkout:partner\"}}")
                    .at("/href");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> receiver.get(replay).at("/state").equals("finished"));
            ReflectionTestUtils.invokeMethod(
                    running.bean(Class.forName("dev.eventreceipts.retention.RetentionJob")),
                    "removeBatch",
                    Instant.now().plus(Duration.ofDays(100)));
            assertThat(receiver.get("/receipts?id=old-77").body().path("items")).isEmpty();
        }

        assertThat(scannedRows(jdbc)).hasSize(4).isEqualTo(before);
        assertThat(jdbc.sql("select pg_stat_get_numscans('event_receipts_rejection_by_subject'::regclass)")
                        .query(Long.class)
                        .single())
                .as("searches that use the index of refused subjects")
                .isGreaterThanOrEqualTo(6);
    }

    /** A connection reports its counts when it ends, and PostgreSQL 13 shows them up to half a second later. */
    private static List<String> scannedRows(JdbcClient jdbc) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(300))
                .during(Duration.ofSeconds(1))
                .until(() -> jdbc.sql(
                                "select count(*) = 1 from pg_stat_activity where datname = current_database() and backend_type = 'client backend'")
                        .query(Boolean.class)
                        .single());
        return jdbc.sql(
                        "select relname || ' ' || seq_tup_read from pg_stat_user_tables where relname ~ '^event_receipts_(event|receipt|rejection|outbox)$' order by 1")
                .query(String.class)
                .list();
    }
}
