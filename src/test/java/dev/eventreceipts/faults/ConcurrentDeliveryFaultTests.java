package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.Together;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One event that is delivered many times at the same moment, to two instances. */
class ConcurrentDeliveryFaultTests {

    private static final String FIRST = "201 effect-recorded";
    private static final String DUPLICATE = "200 duplicate-or-replay-suppressed";

    @TempDir
    Path directory;

    private Database database;
    private TwoInstances instances;

    @BeforeEach
    void start() throws IOException {
        database = new Database(directory.resolve("postgres"));
        instances = new TwoInstances(directory, Database.environment(database.port()));
    }

    @AfterEach
    void stop() throws IOException {
        instances.close();
        database.close();
    }

    @Test
    void oneOfAThousandDeliveriesIsTheFirst() throws Exception {
        for (int round = 0; round < Scale.of(20); round++) {
            String id = "once-" + round;

            List<Response> responses = deliver(1_000, id, n -> "paid");

            assertThat(lines(responses)).isEqualTo(Map.of(FIRST, 1L, DUPLICATE, 999L));
            assertThat(responses.stream()
                            .map(response -> response.at("/receipts/0/id"))
                            .distinct())
                    .hasSize(1);
            assertThat(countDuplicates(id)).isEqualTo(999);
        }
    }

    @Test
    void oneOfAHundredContentsIsRecordedAndNeverOverwritten() throws Exception {
        List<Response> responses = deliver(100, "contested", n -> "status-" + n);

        assertThat(lines(responses)).isEqualTo(Map.of(FIRST, 1L, "409 rejected identity-conflict", 99L));
        String recorded = responses.stream()
                .filter(response -> response.status() == 201)
                .map(response -> response.at("/receipts/0/projection/status"))
                .collect(Collectors.joining());
        assertThat(instances
                        .next(0)
                        .items("/receipts", "contested")
                        .at("/0/projection/status")
                        .stringValue())
                .isEqualTo(recorded);
    }

    @Test
    void rollbackOfTheFirstLeavesTheEventToOneOfThoseThatWait() throws Exception {
        String id = "rolled-back";
        deliver(1, id, n -> "paid");
        try (Connection winner = PostgresServer.connect(database.url());
                Statement statement = winner.createStatement()) {
            statement.execute("create table winner as select * from event_receipts_receipt");
            statement.execute("delete from event_receipts_receipt");
            winner.setAutoCommit(false);
            statement.execute("insert into event_receipts_receipt select * from winner");

            CompletableFuture<List<Response>> responses = CompletableFuture.supplyAsync(() -> {
                try {
                    return deliver(50, id, n -> "paid");
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            });
            awaitTwoLockWaits();
            winner.rollback();

            assertThat(lines(responses.join())).isEqualTo(Map.of(FIRST, 1L, DUPLICATE, 49L));
        }
        assertThat(countDuplicates(id)).isEqualTo(49);
    }

    private List<Response> deliver(int times, String id, IntFunction<String> status) throws InterruptedException {
        return Together.times(times, n -> instances.next(n).binary(id, ReceiverClient.data(1, status.apply(n))));
    }

    /** Returns when both instances wait for a row that another transaction holds. */
    private void awaitTwoLockWaits() {
        String waits = "select count(distinct client_port) from pg_stat_activity where wait_event_type = 'Lock'";
        while (database.jdbc().sql(waits).query(Long.class).single() < 2) {
            Thread.onSpinWait();
        }
    }

    private long countDuplicates(String id) {
        return database.jdbc()
                .sql(
                        "select r.duplicates from event_receipts_receipt r join event_receipts_event e on e.id = r.event where e.event_id = ?")
                .param(id)
                .query(Long.class)
                .single();
    }

    private static Map<String, Long> lines(List<Response> responses) {
        return responses.stream().collect(Collectors.groupingBy(Response::line, Collectors.counting()));
    }
}
