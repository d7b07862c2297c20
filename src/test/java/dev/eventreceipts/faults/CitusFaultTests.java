package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A coordinator and two workers. The receiver connects to the coordinator, and its schema starts on {@link #worker}.
 */
class CitusFaultTests {

    @TempDir
    Path directory;

    private final Random random = Scale.random();
    private Database coordinator;
    private Database worker;
    private Database otherWorker;
    private PackagedReceiver receiver;
    private Producers producers;

    @BeforeEach
    void start() throws Exception {
        coordinator = new Database(directory.resolve("coordinator"));
        worker = new Database(directory.resolve("worker"));
        otherWorker = new Database(directory.resolve("other-worker"));
        PostgresServer.distributeSchema(coordinator.url(), List.of(worker.url(), otherWorker.url()));
        Files.writeString(Files.createDirectory(directory.resolve("contracts")).resolve("orders.yaml"), """
                id: orders@1
                types: [%s]
                result-version: 1
                accepts: [{ version: 1 }]
                reads: [{ field: status, type: string }]
                deliver-to: unreachable
                """.formatted(
                        ReceiverClient.TYPE));
        Map<String, String> environment = new HashMap<>(Database.environment(coordinator.port()));
        environment.put("EVENTRECEIPTS_TARGETS_UNREACHABLE_URL", "http://127.0.0.1:1");
        environment.put("EVENTRECEIPTS_TARGETS_UNREACHABLE_IDEMPOTENT", "true");
        receiver = PackagedReceiver.start(directory, environment);
        producers = new Producers(attempt -> receiver.client());
        if (portsOfSchema().contains(otherWorker.port())) { // Citus's choice depends on the random ports.
            Database chosen = otherWorker;
            otherWorker = worker;
            worker = chosen;
        }
        assertThat(portsOfSchema()).containsExactly(worker.port());
    }

    @AfterEach
    void stop() throws Exception {
        receiver.close();
        worker.close();
        otherWorker.close();
        coordinator.close();
    }

    @Test
    void deliveriesGoOnWhileTheSchemaMovesAndTheOtherNodeStops() throws Exception {
        int round = 0;
        deliver(round++);
        CompletableFuture<Void> move = CompletableFuture.runAsync(() ->
                execute(coordinator, "select citus_schema_move('postgres', 'localhost', " + otherWorker.port() + ")"));
        while (!move.isDone()) {
            deliver(round++);
        }
        move.get();
        assertThat(portsOfSchema()).containsExactly(otherWorker.port());
        int unavailable = producers.counted(Producers.UNAVAILABLE);

        worker.stop();
        deliver(round);

        assertThat(producers.counted(Producers.UNAVAILABLE)).isEqualTo(unavailable);
        assertThat(receiver.client()
                        .binary("rejected", ReceiverClient.data(9, "paid"))
                        .status())
                .isEqualTo(422);
        for (String path : List.of("/receipts", "/incidents", "/messages", "/console")) {
            assertThat(receiver.client().get(path).status()).as(path).isEqualTo(200);
        }
        producers.assertThatTablesAgree("moved schema", coordinator.jdbc());
        assertThat(coordinator
                        .jdbc()
                        .sql("select id from event_receipts_receipt except select receipt from event_receipts_outbox")
                        .query()
                        .listOfRows())
                .isEmpty();
    }

    @Test
    void nothingIsAcknowledgedThatTheWorkerCouldLose() throws Exception {
        Producers.Event before = new Producers.Event("before", "paid");
        producers.deliver(List.of(before));

        worker.restartWithFsync("off");
        await().until(() -> receiver.client().get("/console").text().contains("fsync is off"));
        assertThatNothingIsAcknowledged();

        execute(worker, "alter system set synchronous_commit = off");
        execute(worker, "alter system set client_min_messages = error");
        worker.restartWithFsync("on");
        producers.deliver(List.of(before));
        execute(worker, "alter system set synchronous_standby_names = 'missing'");
        execute(worker, "select pg_reload_conf()");
        await().until(() -> "missing"
                .equals(worker.jdbc()
                        .sql("show synchronous_standby_names")
                        .query()
                        .singleValue()));
        CompletableFuture<Void> rejections = CompletableFuture.runAsync(this::assertThatNothingIsAcknowledged);
        await().forever().until(() -> {
            cancelWaitsForStandby();
            return rejections.isDone();
        });
        rejections.get();
        assertThatNothingIsAcknowledged(); // now the receiver's own timeout ends the wait
    }

    private void cancelWaitsForStandby() {
        worker.jdbc()
                .sql("select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'")
                .query()
                .listOfRows();
    }

    /** A duplicate, a first delivery and a rejection. */
    private void assertThatNothingIsAcknowledged() {
        assertThat(List.of(send("before", 1), send("new-" + random.nextLong(), 1), send("rejected", 9)))
                .containsOnly(Producers.UNAVAILABLE);
    }

    private String send(String id, int version) {
        return receiver.client()
                .binary(id, ReceiverClient.data(version, "paid"))
                .line();
    }

    private void deliver(int round) throws InterruptedException {
        producers.deliver(Producers.eventsWithDuplicates(round, 100, random));
    }

    private List<Integer> portsOfSchema() {
        return coordinator
                .jdbc()
                .sql("select distinct nodeport from pg_dist_shard_placement")
                .query((row, number) -> row.getInt(1))
                .list();
    }

    private static void execute(Database node, String sql) {
        PostgresServer.execute(node.url(), sql);
    }
}
