package dev.eventreceipts.outbound.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RowsRead;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.operations.replay.RejectionResolver;
import dev.eventreceipts.outbound.outbox.Parcels.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Strict order under random operations and changes of its key on two instances, and with many held keys.
 * {@code -Dorder.seed} repeats a run.
 */
@Tag("slow")
class HeldKeyPropertyIntegrationTests {

    private static final long SEED = Long.getLong("order.seed", 1);
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e");

    private final Random random = new Random(SEED);
    private final String database = PostgresServer.newDatabase();
    private final Parcels parcels = new Parcels();
    private final List<RunningReceiver> instances = new ArrayList<>();

    /** All steps that were sent and not dismissed, in the order of their first arrival. */
    private final List<Step> expected = new ArrayList<>();

    /** The steps that were rejected, and are neither recorded nor dismissed. */
    private final List<Step> open = new ArrayList<>();

    private int lastNumber;
    private int newestVersion = 1;
    private String order = "key: parcel, mode: strict";

    HeldKeyPropertyIntegrationTests() throws IOException {
        parcels.orderBy(order, "1");
    }

    @AfterEach
    void stop() {
        instances.forEach(RunningReceiver::close);
        parcels.close();
    }

    @Test
    void effectsAreInTheOrderOfArrivalAndEachHeldKeyHasAnIncident() {
        instances.addAll(List.of(parcels.start(database), parcels.start(database)));

        for (int i = 1; i <= 200; i++) {
            switch (random.nextInt(open.isEmpty() ? 5 : 10)) {
                case 0, 1, 2 -> Parcels.send(client(), nextStep());
                case 3, 4 ->
                    Parcels.sendBatch(
                            client(), Stream.generate(this::nextStep).limit(4).toList());
                case 5 -> retry(anyOpen());
                case 6 -> correct(anyOpen());
                case 7 -> dismiss(anyOpen());
                default -> replay(anyOpen());
            }
            if (i % 25 == 0) {
                assertThatHeldKeysHaveAnIncident();
                acceptNextVersion();
            }
            if (i % 30 == 0) {
                changeKeyOrScope();
            }
            if (i % 80 == 0) {
                leaveStrictOrderAndReturn();
            }
            if (i % 70 == 0) {
                instances.removeFirst().close();
                instances.add(parcels.start(database));
            }
        }
        acceptNextVersion();
        List.copyOf(open).forEach(this::replay);

        await().until(() -> {
            instances.getFirst().runTasksOf(RejectionResolver.class);
            return client().get("/backlogs").items().isEmpty();
        });
        assertThat(KEYS)
                .as("seed %d", SEED)
                .allSatisfy(key -> assertThat(parcels.effectsOf(key))
                        .isEqualTo(expected.stream()
                                .filter(step -> step.parcel().equals(key))
                                .map(step -> String.valueOf(step.number()))
                                .collect(Collectors.joining(" "))));
    }

    @Test
    void exactlyTheLateEventsAreMarkedIfDismissedOnesReturn() {
        instances.addAll(List.of(parcels.start(database), parcels.start(database)));
        List<Step> dismissed = new ArrayList<>();
        for (int i = 1; i <= 200; i++) {
            int choice = random.nextInt(8);
            if (choice < 2 && !open.isEmpty()) {
                dismissed.add(anyOpen());
                dismiss(dismissed.getLast());
            } else if (choice == 2 && !dismissed.isEmpty()) {
                Step step = dismissed.remove(random.nextInt(dismissed.size()));
                expected.add(step);
                Parcels.send(
                        client(), step.version() <= newestVersion ? step : new Step(step.parcel(), step.number(), 1));
            } else {
                Parcels.sendBatch(
                        client(), Stream.generate(this::nextStep).limit(2).toList());
            }
            if (i % 50 == 0) {
                acceptNextVersion();
                List.copyOf(open).forEach(this::replay);
            }
        }
        await().until(() -> client().get("/backlogs").items().isEmpty());

        for (String key : KEYS) {
            int newest = 0;
            List<String> effects = List.of(parcels.effectsOf(key).split(" "));
            for (String effect : effects) {
                int number = Integer.parseInt(effect.replace("!", ""));
                assertThat(effect.endsWith("!"))
                        .as("%s in %s, seed %d", effect, effects, SEED)
                        .isEqualTo(number < newest);
                newest = Math.max(newest, number);
            }
            assertThat(effects)
                    .hasSameSizeAs(expected.stream()
                            .filter(step -> step.parcel().equals(key))
                            .toList());
        }
    }

    @Test
    @Tag("large")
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

        acceptNextVersion();
        client().postJson("/replays", "{\"rejections\": {\"consumer\": \"tracking\"}, \"rate\": 10000}");

        awaitAll("1 2 3");
        assertThat(RowsRead.soFar(jdbc, receiver).minus(before).byScanning()).isZero();
        assertThat(jdbc.sql(scansOfRejections).query(Long.class).single()).isEqualTo(scanned);
    }

    @Test
    @Tag("large")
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

        declare("key: truck, mode: strict");
        await().until(() -> jdbc.sql("select total > 0 from event_receipts_job")
                .query(Boolean.class)
                .single());
        instances.removeFirst().close();
        assertThat(jdbc.sql("select state from event_receipts_job")
                        .query(String.class)
                        .single())
                .isEqualTo("RUNNING");
        instances.add(parcels.start(database));

        await().atMost(Duration.ofMinutes(5))
                .until(() -> jdbc.sql("select renewals = 0 from event_receipts_pause")
                        .query(Boolean.class)
                        .single());
        assertThat(jdbc.sql("select total from event_receipts_job")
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

    private Step nextStep() {
        int version = random.nextInt(4) == 0 ? newestVersion + 1 : 1;
        Step step = new Step(KEYS.get(random.nextInt(KEYS.size())), ++lastNumber, version);
        expected.add(step);
        if (version > newestVersion) {
            open.add(step);
        }
        return step;
    }

    private void retry(Step step) {
        Parcels.send(client(), step);
        open.removeIf(each -> each.equals(step) && each.version() <= newestVersion);
    }

    private void correct(Step step) {
        Parcels.send(client(), new Step(step.parcel(), step.number(), 1));
        open.remove(step);
    }

    private void replay(Step step) {
        Parcels.decide(client(), Parcels.findRejections(client(), step).getFirst(), "replay");
        open.removeIf(each -> each.equals(step) && each.version() <= newestVersion);
    }

    private void dismiss(Step step) {
        Parcels.decide(client(), Parcels.findRejections(client(), step).getFirst(), "dismiss");
        open.remove(step);
        expected.remove(step);
    }

    /** Each parcel has a truck of its own, so all of these keys demand the same order. */
    private void changeKeyOrScope() {
        order = "key: %s, mode: strict, scope: %s"
                .formatted(random.nextBoolean() ? "parcel" : "truck", random.nextBoolean() ? "source" : "all");
        declare(order);
    }

    /** The events that arrive in another mode run in strict order, because the consumer is paused in the meantime. */
    private void leaveStrictOrderAndReturn() {
        acceptNextVersion();
        List.copyOf(open).forEach(this::replay);
        assertThatHeldKeysHaveAnIncident();
        client().postJson("/consumers/tracking/pause", "{}");
        declare(List.of("", "key: parcel", "key: truck, mode: latest, by: number")
                .get(random.nextInt(3)));
        Parcels.sendBatch(client(), Stream.generate(this::nextStep).limit(20).toList());
        changeKeyOrScope();
        client().postJson("/consumers/tracking/resume", "{}");
    }

    private void acceptNextVersion() {
        newestVersion++;
        declare(order);
    }

    private void declare(String newOrder) {
        String versions = IntStream.rangeClosed(1, newestVersion)
                .mapToObj(String::valueOf)
                .collect(Collectors.joining(","));
        parcels.orderBy(newOrder, versions, instances.toArray(RunningReceiver[]::new));
    }

    /** A key that no open step holds must have run to its end. Any other needs an incident about rejections. */
    private void assertThatHeldKeysHaveAnIncident() {
        for (String key : KEYS) {
            long free = expected.stream()
                    .filter(step -> step.parcel().equals(key))
                    .takeWhile(step -> !open.contains(step))
                    .count();
            await().untilAsserted(() -> {
                instances.getFirst().runTasksOf(RejectionResolver.class);
                assertThat(Stream.of(parcels.effectsOf(key).split(" ")).filter(each -> !each.isEmpty()))
                        .as("seed %d", SEED)
                        .hasSize((int) free);
            });
        }
        await().untilAsserted(() -> assertThat(Parcels.findIncidents(instances.getFirst()).stream()
                        .map(incident -> incident.path("kind").asString())
                        .distinct())
                .isEqualTo(open.isEmpty() ? List.of() : List.of("events-rejected")));
    }

    private Step anyOpen() {
        return open.get(random.nextInt(open.size()));
    }

    private ReceiverClient client() {
        return instances.get(random.nextInt(instances.size())).client();
    }
}
