package dev.eventreceipts.outbound.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RowsRead;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Strict order with many held keys, and a change of key with a large backlog. */
@Tag("large")
class ManyKeysIntegrationTests {

    private final String database = PostgresServer.newDatabase();
    private final Parcels parcels = new Parcels();
    private final List<RunningReceiver> instances = new ArrayList<>();

    ManyKeysIntegrationTests() throws IOException {
        parcels.orderBy("key: parcel, mode: strict", "1");
    }

    @AfterEach
    void stop() {
        instances.forEach(RunningReceiver::close);
        parcels.close();
    }

    @Test
    void tenThousandHeldKeysDrainInOrderWithoutAScan() {
        RunningReceiver receiver = parcels.start(database);
        instances.add(receiver);
        var jdbc = JdbcClient.create(new DriverManagerDataSource(database, "postgres", "postgres"));
        for (int batch = 0; batch < 100; batch++) {
            Parcels.sendBatch(
                    client(),
                    IntStream.range(batch * 100, batch * 100 + 100)
                            .boxed()
                            .flatMap(key -> Parcels.stepsOf("p" + key, 3, 2).stream())
                            .toList());
        }
        awaitAll("1");
        // If all rejections were open, a scan would be the right way to count them.
        jdbc.sql("""
                create temporary table closed as select r.* from event_receipts_rejection r, generate_series(1, 30);
                update closed set id = gen_random_uuid(), resolution = 'dismissed', closed_at = now() - interval '1 day', holds = null;
                insert into event_receipts_rejection select * from closed""").update();
        receiver.bean(JdbcTemplate.class).execute("analyze");
        RowsRead before = RowsRead.soFar(jdbc, receiver);
        String scansOfRejections =
                "select seq_tup_read from pg_stat_user_tables where relname = 'event_receipts_rejection'";
        long scanned = jdbc.sql(scansOfRejections).query(Long.class).single();

        parcels.orderBy("key: parcel, mode: strict", "1, 2", receiver);
        client().postJson("/replays", "{\"rejections\": {\"consumer\": \"tracking\"}, \"rate\": 10000}");

        awaitAll("1 2 3");
        assertThat(RowsRead.soFar(jdbc, receiver).minus(before).byScanning()).isZero();
        assertThat(jdbc.sql(scansOfRejections).query(Long.class).single()).isEqualTo(scanned);
    }

    @Test
    void renewalOfAHundredThousandKeysContinuesAfterItsInstanceHasStopped() {
        instances.add(parcels.start(database));
        var jdbc = JdbcClient.create(new DriverManagerDataSource(database, "postgres", "postgres"));
        client().postJson("/consumers/tracking/pause", "{}");
        for (int batch = 0; batch < 200; batch++) {
            Parcels.sendBatch(
                    client(),
                    IntStream.range(batch * 50, batch * 50 + 50)
                            .boxed()
                            .flatMap(key -> Parcels.stepsOf("p" + key, 10, 0).stream())
                            .toList());
        }
        jdbc.sql("create table former as select distinct ordering_key from event_receipts_outbox")
                .update();

        parcels.orderBy("key: truck, mode: strict", "1", instances.getFirst());
        await().until(() -> jdbc.sql("select max(total) > 0 from event_receipts_job")
                .query(Boolean.class)
                .single());
        instances.removeFirst().close();
        assertThat(jdbc.sql("select state from event_receipts_job where total > 0")
                        .query(String.class)
                        .single())
                .isEqualTo("RUNNING");
        instances.add(parcels.start(database));

        await().atMost(Duration.ofMinutes(5))
                .until(() -> jdbc.sql("select renewals = 0 from event_receipts_pause")
                        .query(Boolean.class)
                        .single());
        assertThat(jdbc.sql("select max(total) from event_receipts_job")
                        .query(Integer.class)
                        .single())
                .isEqualTo(100_000);
        assertThat(jdbc.sql("select count(*) from event_receipts_outbox natural join former")
                        .query(Integer.class)
                        .single())
                .isZero();
    }

    private void awaitAll(String effects) {
        await().atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> IntStream.range(0, 10_000)
                        .allMatch(key -> parcels.effectsOf("p" + key).length() >= effects.length()));
        assertThat(IntStream.range(0, 10_000)
                        .mapToObj(key -> parcels.effectsOf("p" + key))
                        .distinct())
                .containsExactly(effects);
    }

    private ReceiverClient client() {
        return instances.getFirst().client();
    }
}
