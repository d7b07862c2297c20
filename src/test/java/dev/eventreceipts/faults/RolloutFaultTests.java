package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.outbound.listener.StripeEvents;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * A rollout and a rollback on two instances, while producers keep sending. The new release adds, changes and removes a
 * consumer, once by file and once by listener. The changed ones reject version 2 in the old release.
 */
class RolloutFaultTests {

    private static final String OLD = "old-release";
    private static final String NEW = "new-release";
    private static final int PRODUCERS = 4;

    /** Each stage lasts for at least this many events. */
    private static final int EVENTS_PER_STAGE = 200;

    private static final String PAYLOAD = StripeEvents.subscription("updated", "sub_1", StripeEvents.BASIL);

    @TempDir
    Path directory;

    /** Events are numbered in the order in which they are first sent. */
    private final AtomicInteger nextEvent = new AtomicInteger();

    private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> receiptsAtTarget = ConcurrentHashMap.newKeySet();
    private volatile boolean isSending = true;

    /** The events from {@code first} up to, but without, {@code end}. */
    private record Events(int first, int end) {

        List<String> ids() {
            return IntStream.range(first, end).mapToObj(RolloutFaultTests::id).toList();
        }
    }

    @Test
    void noConsumerMissesAnEventThatArrivedAfterItBecameActive() throws Exception {
        try (Database database = new Database(directory.resolve("postgres"));
                WebServer target = new WebServer(exchange -> {
                    receiptsAtTarget.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
                    WebServer.answer(204).handle(exchange);
                });
                TwoInstances instances =
                        new TwoInstances(writeRelease(OLD, target), Database.environment(database.port()))) {
            JdbcClient jdbc = database.jdbc();
            jdbc.sql("create table handled (receipt uuid not null)").update();
            Path oldRelease = directory.resolve(OLD);
            Path newRelease = writeRelease(NEW, target);
            CompletableFuture<Void> load = startProducers(instances);
            awaitEvents();

            instances.replace(0, newRelease);
            int rolloutBegan = nextEvent.get();
            awaitEvents();
            instances.process(1).kill(); // The old instance that comes back must not undo the rollout.
            instances.replace(1, oldRelease);
            awaitEvents();
            instances.replace(1, newRelease);
            awaitEvents();

            instances.process(0).kill();
            instances.replace(0, oldRelease);
            awaitEvents();
            Events underNewRelease = new Events(rolloutBegan, findFirstUnacknowledged());
            instances.replace(1, oldRelease);
            await().until(() -> rejectsVersion2(instances.next(0), instances.next(1)));
            awaitEvents();
            isSending = false;
            load.join();

            Events all = new Events(0, nextEvent.get());
            Map<String, Set<String>> recorded = findReceipts(jdbc);
            for (String kind : List.of("file", "listener")) {
                // A consumer that no instance declares any more stays for ten minutes.
                assertThat(missing(all, recorded.get("removed-" + kind))).isEmpty();
                assertThat(missing(new Events(rolloutBegan, all.end), recorded.get("added-" + kind)))
                        .isEmpty();
                assertThat(missing(underNewRelease, recorded.get("changed-" + kind)))
                        .isEmpty();
                assertThat(findOpenRejections(jdbc, "changed-" + kind))
                        .containsAll(missing(all, recorded.get("changed-" + kind)));
            }
            assertThatMessagesArriveOrAreAnIncident(jdbc, instances.next(0));
            System.out.printf(
                    "rollout and rollback: %d events, %d of them under the new release%n",
                    all.end, underNewRelease.ids().size());
        }
    }

    /**
     * After the rollback, no instance has the listener or the target of the added consumers. The old listener rejects
     * the events of version 2 that were still waiting for it.
     */
    private void assertThatMessagesArriveOrAreAnIncident(JdbcClient jdbc, ReceiverClient receiver) {
        String unfinished = """
                select distinct consumer from event_receipts_outbox where state <> 'confirmed'
                    and (consumer, state, coalesce(result, ''))
                        <> ('changed-listener', 'failed', 'the event no longer fits the listener')""";
        await().atMost(Duration.ofMinutes(3)).untilAsserted(() -> {
            assertThat(jdbc.sql(unfinished).query(String.class).list())
                    .containsExactlyInAnyOrder("added-listener", "added-file");
            assertThat(receiver.get("/backlogs").items())
                    .map(backlog -> backlog.at("/missingTarget/consumer").asString(""))
                    .contains("added-listener", "added-file");
        });
        String confirmed = "select receipt from event_receipts_outbox where state = 'confirmed' and consumer like ?";
        assertThat(jdbc.sql("select receipt from handled").query(String.class).list().stream()
                        .sorted())
                .isEqualTo(jdbc.sql(confirmed).param("%-listener").query(String.class).list().stream()
                        .sorted()
                        .toList());
        assertThat(jdbc.sql(confirmed).param("%-file").query(String.class).list())
                .isNotEmpty()
                .allMatch(receipt -> receiptsAtTarget.contains('"' + receipt + '"'));
    }

    private Path writeRelease(String release, WebServer target) throws IOException {
        Path home = directory.resolve(release);
        Files.createDirectories(home.resolve("contracts"));
        List<String> settings = new ArrayList<>(List.of("spring.profiles.active: " + release));
        for (String name : release.equals(OLD) ? List.of("old-target") : List.of("old-target", "new-target")) {
            settings.add("event-receipts.targets.%s: { url: '%s', idempotent: true }".formatted(name, target.url()));
        }
        Files.write(home.resolve("application.yaml"), settings);
        if (release.equals(OLD)) {
            writeContract(home, "changed-file", "1", "old-target");
            writeContract(home, "removed-file", "*", "old-target");
        } else {
            writeContract(home, "changed-file", "*", "old-target");
            writeContract(home, "added-file", "*", "new-target");
        }
        return home;
    }

    private static void writeContract(Path home, String id, String version, String target) throws IOException {
        Files.writeString(
                home.resolve("contracts/" + id + ".yaml"), """
                id: %s
                types: [%s]
                versions: ["%s"]
                reads: [{ field: status, type: string }]
                deliver-to: %s
                """.formatted(id, ReceiverClient.TYPE, version, target));
    }

    private CompletableFuture<Void> startProducers(TwoInstances instances) {
        var threads = Executors.newFixedThreadPool(PRODUCERS);
        CompletableFuture<?>[] producers = IntStream.range(0, PRODUCERS)
                .mapToObj(producer -> CompletableFuture.runAsync(() -> produce(instances), threads))
                .toArray(CompletableFuture[]::new);
        threads.shutdown();
        return CompletableFuture.allOf(producers);
    }

    /** The pause leaves the instances processor time to start. */
    private void produce(TwoInstances instances) {
        while (isSending) {
            int event = nextEvent.getAndIncrement();
            int attempt = event;
            do {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            } while (!send(instances.next(attempt++), event));
            acknowledged.add(event);
        }
    }

    /** Every third event has version 2, so both instances get both versions. */
    private static boolean send(ReceiverClient receiver, int event) {
        try {
            Response response = receiver.binary(id(event), data(event % 3 == 0 ? 2 : 1));
            assertThat(response.status()).as(response.text()).isIn(200, 201, 422, 503);
            return response.status() != 503;
        } catch (UncheckedIOException e) {
            return false; // That instance has stopped.
        }
    }

    private static boolean rejectsVersion2(ReceiverClient... instances) {
        return List.of(instances).stream()
                .allMatch(receiver ->
                        receiver.binary(ReceiverClient.newId(), data(2)).status() == 422);
    }

    private static String data(int version) {
        return """
                {"schemaVersion":%d, "status":"paid", "details":%s}""".formatted(version, PAYLOAD);
    }

    private static String id(int event) {
        return "event-" + event;
    }

    private void awaitEvents() {
        int wanted = acknowledged.size() + EVENTS_PER_STAGE;
        await().atMost(Duration.ofMinutes(2)).until(() -> acknowledged.size() >= wanted);
    }

    private int findFirstUnacknowledged() {
        int event = 0;
        while (acknowledged.contains(event)) {
            event++;
        }
        return event;
    }

    private static List<String> missing(Events events, Set<String> recorded) {
        return events.ids().stream().filter(id -> !recorded.contains(id)).toList();
    }

    /** The ids of the events that each consumer has recorded. */
    private static Map<String, Set<String>> findReceipts(JdbcClient jdbc) {
        Map<String, Set<String>> recorded = new HashMap<>();
        jdbc.sql("select consumer, event_id from event_receipts_receipt join event_receipts_event e on e.id = event")
                .query(row -> {
                    recorded.computeIfAbsent(row.getString(1), consumer -> new HashSet<>())
                            .add(row.getString(2));
                });
        return recorded;
    }

    private static Set<String> findOpenRejections(JdbcClient jdbc, String consumer) {
        return jdbc.sql("select event_id from event_receipts_rejection where resolution = 'open' and consumer = ?")
                .param(consumer)
                .query(String.class)
                .set();
    }
}
