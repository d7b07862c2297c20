package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.PackagedReceiver;
import dev.eventreceipts.Receiver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills the shop in {@code src/it} while its handler writes rows. */
class HostFaultTests {

    private static final int EVENTS = 200;

    @Test
    void handlerWritesOneRowForEachEvent(@TempDir Path directory) throws Exception {
        Path jar = PackagedReceiver.jar(Path.of("target/hosts/it/shop-with-receiver/target"));
        Random random = Scale.random();
        int kills = Scale.of(30);
        try (Database database = new Database(directory.resolve("postgres"))) {
            AtomicReference<Receiver> client = new AtomicReference<>();
            Producers producers = new Producers(attempt -> client.get());
            for (int round = 0; round < kills; round++) {
                try (var host = PackagedReceiver.start(jar, directory, Database.environment(database.port()))) {
                    client.set(host.client().below("/event-receipts"));
                    var events = Producers.eventsWithDuplicates(round, EVENTS, random);
                    int rows = count(database, "receipt") + 1 + random.nextInt(EVENTS / 2);
                    var sending = CompletableFuture.runAsync(() -> events.parallelStream()
                            .forEach(event -> client.get().binary(event.id(), Receiver.data(1, event.status()))));
                    await().atMost(Duration.ofMinutes(1))
                            .pollInterval(Duration.ofMillis(10))
                            .until(() -> count(database, "receipt") >= rows);
                    host.kill();
                    assertThat(host.exitCode()).isEqualTo(137);
                    sending.exceptionally(cut -> null).join();
                    assertThat(
                                    count(
                                            database,
                                            "event_receipts_outbox where state = 'confirmed' having count(*) = (select count(*) from receipt)"))
                            .isGreaterThanOrEqualTo(rows);
                }
            }
            try (var host = PackagedReceiver.start(jar, directory, Database.environment(database.port()))) {
                client.set(host.client().below("/event-receipts"));
                for (int round = 0; round < kills; round++) { // all again
                    producers.deliver(Producers.eventsWithDuplicates(round, EVENTS, random));
                }
                await().atMost(Duration.ofMinutes(5))
                        .until(() -> count(database, "event_receipts_outbox where state <> 'confirmed'") == 0);
            }
            producers.assertThatTablesAgree(
                    "%s kills of a host, %s messages interrupted"
                            .formatted(kills, count(database, "event_receipts_outbox where attempts > 1")),
                    database.jdbc());
            assertThat(database.jdbc()
                            .sql("select event_id from receipt")
                            .query(String.class)
                            .list())
                    .hasSize(kills * EVENTS)
                    .doesNotHaveDuplicates();
        }
    }

    private static int count(Database database, String rows) {
        return database.jdbc()
                .sql("select count(*) from " + rows)
                .query(Integer.class)
                .single();
    }
}
