package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.fixtures.LargeDatabase;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Instances that are killed or replaced under load. */
class InstanceFaultTests {

    @TempDir
    Path directory;

    private final Random random = Scale.random();

    @Test
    void killsLoseAndDuplicateNothing() throws Exception {
        int kills = Scale.of(30);
        Producers producers = stop(kills, (database, instances, which) -> {
            instances.process(which).kill();
            instances.avoid(which);
        });
        assertThat(producers.counted("201 effect-recorded")).isPositive();
    }

    /** A lock holds the requests until those on their way have arrived, and the receiver has begun to stop. */
    @Test
    void replacingInstancesCutsNoRequest() throws Exception {
        Producers producers = stop(Scale.of(6), (database, instances, which) -> {
            try (Connection lock = PostgresServer.connect(database.url());
                    Statement statement = lock.createStatement()) {
                lock.setAutoCommit(false);
                statement.execute("lock table event_receipts_receipt");
                instances.avoid(which);
                Thread.sleep(500); // Nothing shows when the last request on its way has arrived.
                instances.process(which).terminate();
                Thread.sleep(500); // The requests must still be waiting while the receiver begins to stop.
            } catch (SQLException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        assertThat(producers.counted(Producers.CUT)).isZero();
    }

    /** The constraint makes sure that no count is merged before the kill. */
    @Test
    void shapeThatArrivesJustBeforeAKillIsFoundByTheNextCheck() throws Exception {
        try (Database database = new Database(directory.resolve("postgres"))) {
            try (PackagedReceiver killed = PackagedReceiver.start(directory, Database.environment(database.port()))) {
                database.jdbc()
                        .sql("alter table event_receipts_traffic add constraint unmerged check (events = 0)")
                        .update();
                String data = """
                        {"schemaVersion":1,"orderId":"o","status":"paid","currency":978}""";
                assertThat(killed.client().binary("last", data).status()).isEqualTo(201);
                killed.kill();
                assertThat(killed.exitCode()).isEqualTo(137);
            }
            try (PackagedReceiver next = PackagedReceiver.start(directory, Database.environment(database.port()))) {
                assertThat(LargeDatabase.send(next.client(), LargeDatabase.CHECK)
                                .body()
                                .at("/newlyRejected/reasons"))
                        .hasToString("{\"invalid-data-currency\":1}");
            }
        }
    }

    private interface Stop {
        void stop(Database database, TwoInstances instances, int which);
    }

    /** Stops one of two instances during each round of deliveries, and starts it again. */
    private Producers stop(int rounds, Stop stop) throws InterruptedException, IOException {
        try (Database database = new Database(directory.resolve("postgres"));
                TwoInstances instances = new TwoInstances(directory, Database.environment(database.port()))) {
            Producers producers = new Producers(instances::next);
            for (int round = 0; round < rounds; round++) {
                int which = round % 2;
                int when = 1 + random.nextInt(300);
                producers.deliver(Producers.eventsWithDuplicates(round, 600, random), attempts -> {
                    if (attempts == when) {
                        stop.stop(database, instances, which);
                    }
                });
                assertThat(instances.process(which).exitCode()).isIn(137, 143);
                instances.start(which);
            }
            producers.assertThatTablesAgree(rounds + " stops of an instance", database.jdbc());
            return producers;
        }
    }

    @Test
    void killsOnTheEmbeddedDatabaseLoseAndDuplicateNothing() throws Exception {
        int kills = Scale.of(10);
        PackagedReceiver[] running = {PackagedReceiver.start(directory, Map.of())};
        try {
            Producers producers = new Producers(attempt -> running[0].client());
            for (int round = 0; round < kills; round++) {
                PackagedReceiver victim = running[0];
                CompletableFuture<Void> restart = victim.process()
                        .onExit()
                        .thenRun(() -> running[0] = PackagedReceiver.start(directory, Map.of()));
                int when = 1 + random.nextInt(300);
                producers.deliver(Producers.eventsWithDuplicates(round, 600, random), attempts -> {
                    restart.getNow(null); // throws if the receiver has not started again
                    if (attempts == when) {
                        victim.kill();
                    }
                });
                restart.join();
            }
            running[0].terminate();
            assertThat(running[0].exitCode()).isEqualTo(143);
            producers.assertThatTablesAgree(
                    kills + " kills on H2",
                    JdbcClient.create(new DriverManagerDataSource(
                            "jdbc:h2:file:" + directory.resolve("data/receiver") + ";MODE=PostgreSQL;WRITE_DELAY=0",
                            "receiver",
                            "")));
        } finally {
            running[0].close();
        }
    }
}
