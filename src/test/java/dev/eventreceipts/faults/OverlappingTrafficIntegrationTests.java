package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.Together;
import dev.eventreceipts.operations.retention.ManualRetention;
import dev.eventreceipts.operations.retention.RetentionLimits;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import java.sql.Connection;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import tools.jackson.databind.JsonNode;

/** Several writers of two instances work on the same receipts at once. */
@Tag("slow")
class OverlappingTrafficIntegrationTests {

    @Nested
    class AtReadCommittedTests extends Races {

        AtReadCommittedTests() {
            super("read committed");
        }

        /** Each duplicate is sent when the previous one has occupied a writer. */
        @Test
        void heartbeatGoesOnWhileAllWritersWaitForALockedReceipt() throws Exception {
            RunningReceiver instance = instances.get(0);
            send(instance, "locked", 1, "paid");
            String waiting =
                    "select count(*) from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'";
            int writers = instance.bean(Database.class).dialect().maxWriters();
            try (Connection lock = PostgresServer.connect(url)) {
                lock.setAutoCommit(false);
                lock.createStatement().execute("select from event_receipts_receipt for update");
                instance.bean(Database.class).deliveries().jdbc().setQueryTimeout(0);
                for (int busy = 1; busy <= writers; busy++) {
                    if (busy == writers) {
                        assertThat(send(instance, "beside-the-lock", 1, "paid").status())
                                .isEqualTo(201);
                    }
                    int expected = busy;
                    CompletableFuture.runAsync(
                            () -> send(instance, "locked", 1, "paid"), new SimpleAsyncTaskExecutor());
                    await().until(() -> observer.queryForObject(waiting, Integer.class) >= expected);
                }
                String expiries = "select expires_at from event_receipts_instance";
                List<Instant> before = observer.queryForList(expiries, Instant.class);

                instances.forEach(each -> each.runTasksOf("RevisionCoordinator"));

                assertThat(observer.queryForList(expiries, Instant.class))
                        .hasSize(2)
                        .doesNotContainAnyElementsOf(before);
            } finally {
                instance.bean(Database.class).deliveries().jdbc().setQueryTimeout(2);
            }
        }
    }

    @Nested
    class AtSerializableTests extends Races {

        AtSerializableTests() {
            super("serializable");
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Races {

        private static final int SENDERS = 16;
        private static final int REQUESTS = 1_600;

        /**
         * The first ids are recorded before the race, and retention removes their receipts during it unless a duplicate
         * has renewed them. The id 0 is never sent again, so there is always something to remove.
         */
        private static final int EXPIRING_IDS = 60;

        final String url = PostgresServer.newDatabase();
        final JdbcTemplate observer = new JdbcTemplate(new DriverManagerDataSource(url, "postgres", "postgres"));
        final List<RunningReceiver> instances = new ArrayList<>();

        private final String isolation;

        Races(String isolation) {
            this.isolation = isolation;
        }

        @BeforeAll
        void start() {
            String name = observer.queryForObject("select current_database()", String.class);
            observer.execute("alter role postgres in database %s set default_transaction_isolation = '%s'"
                    .formatted(name, isolation));
            ContractDirectory contracts = new ContractDirectory();
            String reads = "types: [order], reads: [{ field: status, type: string }]";
            contracts.write("audit", "{ id: audit, versions: [1, 2], %s }".formatted(reads));
            contracts.write("billing", "{ id: billing, when: [/status=paid], %s }".formatted(reads));
            for (int i = 0; i < 2; i++) {
                instances.add(RunningReceiver.start(url, "--event-receipts.contracts=" + contracts.path()));
            }
            assertThat(instances
                            .get(0)
                            .bean(Database.class)
                            .deliveries()
                            .jdbc()
                            .queryForObject("show transaction_isolation", String.class))
                    .isEqualTo(isolation);
        }

        @AfterAll
        void stop() {
            instances.forEach(RunningReceiver::close);
        }

        /** Each id is sent about six times within a short time. Every tenth id has a subject that is being erased. */
        @Test
        void noRequestFailsAndNoDuplicateIsLostBesideAnErasureAndRetention() throws InterruptedException {
            IntStream.range(0, EXPIRING_IDS).forEach(id -> send(instances.get(0), "race-" + id, 1, "paid"));
            Instant cutoff = instances.get(0).bean(DatabaseClock.class).instant();
            AtomicInteger sent = new AtomicInteger();
            CompletableFuture<Void> firstRetentionBatch = new CompletableFuture<>();
            long seed = new Random().nextLong();
            System.out.println("The seed of the race is " + seed);

            List<Response> responses = Together.times(SENDERS + 2, thread -> switch (thread) {
                        case SENDERS -> eraseWhileSending(sent, firstRetentionBatch);
                        case SENDERS + 1 -> expireWhileSending(sent, cutoff, firstRetentionBatch);
                        default -> sendMixedTraffic(instances.get(thread % 2), sent, new Random(seed + thread));
                    })
                    .stream()
                    .flatMap(List::stream)
                    .toList();

            assertThat(responses).extracting(Response::status).containsOnly(200, 201, 202, 400, 409, 422);
            assertThat(observer.queryForList("select from event_receipts_tombstone"))
                    .isNotEmpty();
            assertThat(observer.queryForList(
                            "select from event_receipts_receipt where recorded_at < ?", Timestamp.from(cutoff)))
                    .as("the receipts that retention has left")
                    .hasSizeLessThan(2 * EXPIRING_IDS);
            Map<String, Long> duplicates = countAnswers(responses, /* isDuplicate= */ true);
            Map<String, Long> firstDeliveries = countAnswers(responses, /* isDuplicate= */ false);
            assertThat(observer.queryForList("""
                            select r.id::text, r.duplicates
                            from event_receipts_receipt r join event_receipts_event e on e.id = r.event
                            where e.event_id like 'race-%' and e.event_id not like '%0'
                                and substring(e.event_id from '\\d+')::int >= ?""", EXPIRING_IDS))
                    .hasSizeGreaterThan(200)
                    .allSatisfy(receipt -> {
                        assertThat(firstDeliveries.get(receipt.get("id"))).isOne();
                        assertThat(receipt.get("duplicates")).isEqualTo(duplicates.getOrDefault(receipt.get("id"), 0L));
                    });
        }

        private List<Response> sendMixedTraffic(RunningReceiver instance, AtomicInteger sent, Random random) {
            List<Response> responses = new ArrayList<>();
            for (int number = sent.getAndIncrement(); number < REQUESTS; number = sent.getAndIncrement()) {
                String id = "race-" + (1 + number / 6 + random.nextInt(4));
                responses.add(
                        switch (random.nextInt(12)) {
                            case 0 -> send(instance, id, 1, "lost");
                            case 1 -> send(instance, id, 2, "paid");
                            case 2 -> send(instance, id, 3, "paid");
                            case 3 ->
                                instance.client().post("/events", Map.of("ce-specversion", "1.0", "ce-id", id), "{}");
                            default -> send(instance, id, 1, "paid");
                        });
            }
            return responses;
        }

        /** Waits for retention's first batch, because retention does nothing while an erasure runs. */
        private List<Response> eraseWhileSending(AtomicInteger sent, CompletableFuture<Void> firstRetentionBatch) {
            await().until(firstRetentionBatch::isDone);
            ReceiverClient operator = instances.get(0).client();
            List<Response> responses = new ArrayList<>();
            do {
                Response erasure = operator.postJson("/erasures", """
                        {"subject": "erased", "reason": "a test"}""");
                await().until(() ->
                        operator.get(erasure.headers().get("Location")).state().equals("finished"));
                responses.add(erasure);
            } while (sent.get() < REQUESTS);
            return responses;
        }

        private List<Response> expireWhileSending(
                AtomicInteger sent, Instant cutoff, CompletableFuture<Void> firstBatch) {
            Duration day = Duration.ofDays(1);
            await().atMost(Duration.ofMinutes(5)).until(() -> {
                ManualRetention.removeBatch(
                        instances.get(1), new RetentionLimits(day, day, null, day), cutoff.plus(day));
                firstBatch.complete(null);
                return sent.get() >= REQUESTS;
            });
            return List.of();
        }

        /** Counts, by receipt id, the answers that call a delivery a duplicate, or those that call it the first. */
        private static Map<String, Long> countAnswers(List<Response> responses, boolean isDuplicate) {
            Map<String, Long> counts = new HashMap<>();
            for (Response response : responses) {
                for (JsonNode receipt : response.body().path("receipts")) {
                    if ((receipt.path("duplicates").asLong() > 0) == isDuplicate) {
                        counts.merge(receipt.path("id").asString(), 1L, Long::sum);
                    }
                }
            }
            return counts;
        }

        static Response send(RunningReceiver instance, String id, int version, String status) {
            EventBuilder event = EventBuilder.order().id(id).type("order").subject(id.endsWith("0") ? "erased" : id);
            return instance.client().post("/events", event.headers(), ReceiverClient.data(version, status));
        }
    }
}
