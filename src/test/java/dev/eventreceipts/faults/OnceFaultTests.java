package dev.eventreceipts.faults;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * The order mode {@code once} with two instances on PostgreSQL. Four copies of each event race under different ids, and
 * each consumer loses an instance in the middle of a call. The listeners are in {@code OnceListeners}.
 */
class OnceFaultTests {

    private static final String URL = "url";
    private static final String LISTENER = "listener";
    private static final String LIST_LISTENER = "list-listener";
    private static final String LATE_URL = "late-url";

    private static final int COPIES = 4;

    /** How many calls each instance makes to one consumer at the same time. */
    private static final int CONCURRENCY = 2;

    /** Each order has two statuses, so neither part alone identifies one of these 100 keys. */
    private static final List<BusinessKey> KEYS = IntStream.range(0, 50)
            .mapToObj(number -> "order" + number)
            .flatMap(order -> Stream.of(new BusinessKey(order, "paid"), new BusinessKey(order, "shipped")))
            .toList();

    @TempDir
    Path directory;

    private final ExecutorService producers = Executors.newCachedThreadPool();
    private final AtomicInteger keysSent = new AtomicInteger();
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

    private volatile Gate gate = new Gate();

    private record BusinessKey(String orderId, String status) {

        static BusinessKey ofEvent(String id) {
            String[] parts = id.split("-");
            return new BusinessKey(parts[0], parts[1]);
        }

        String toJson(int copy) {
            return """
                    {"specversion":"1.0", "id":"%1$s-%2$s-%3$d", "source":"%4$s", "type":"change", "subject":"not the key",
                     "data":{"schemaVersion":1, "orderId":"%1$s", "status":"%2$s"}}""".formatted(orderId, status, copy, ReceiverClient.SOURCE);
        }
    }

    private record Request(String consumer, String eventId, String idempotencyKey) {}

    /** Leaves the calls of some consumers unanswered until it is opened. */
    private static final class Gate {

        private final Set<String> consumers;
        private final Queue<String> waiting = new ConcurrentLinkedQueue<>();
        private final CompletableFuture<Boolean> opened = new CompletableFuture<>();

        Gate(String... consumers) {
            this.consumers = Set.of(consumers);
        }

        void pass(String consumer) {
            if (consumers.contains(consumer)) {
                waiting.add(consumer);
                opened.join();
            }
        }

        /** Whether each consumer has more unanswered calls than one instance can make. */
        boolean holdsBothInstances() {
            return consumers.stream().allMatch(consumer -> Collections.frequency(waiting, consumer) > CONCURRENCY);
        }

        void open() {
            opened.complete(true);
        }
    }

    @AfterEach
    void stopThreads() {
        gate.open();
        producers.shutdownNow();
    }

    @Test
    void racingCopiesHaveOneEffectPerKeyThroughKills() throws Exception {
        try (WebServer server = new WebServer(this::answer);
                Database database = new Database(directory.resolve("postgres"))) {
            configure(server);
            JdbcClient jdbc = database.jdbc();
            jdbc.sql("create table effect (consumer text, event_id text, list_size int)")
                    .update();
            try (TwoInstances instances = new TwoInstances(directory, Database.environment(database.port()))) {
                sendCopiesAndKill(instances);
                instances.start(0);
                replayForNewConsumerAndKill(instances, jdbc);
            }
            check(jdbc);
        }
    }

    private void sendCopiesAndKill(TwoInstances instances) throws InterruptedException {
        KEYS.subList(0, 50).forEach(key -> sendCopies(key, instances));
        gate = new Gate(URL, LISTENER, LIST_LISTENER);
        var sending = CompletableFuture.runAsync(
                () -> KEYS.subList(50, 100).forEach(key -> sendCopies(key, instances)), producers);
        // A backlog must form first, because only waiting events are combined into a list.
        await().until(() -> keysSent.get() >= 75);
        killDuringCalls(instances, 0);
        sending.join();
    }

    /** The surviving instance finishes the replay, and the messages that both kills have interrupted. */
    private void replayForNewConsumerAndKill(TwoInstances instances, JdbcClient jdbc)
            throws IOException, InterruptedException {
        writeContract(LATE_URL);
        for (ReceiverClient receiver : List.of(instances.next(0), instances.next(1))) {
            await().until(() -> receiver.get("/consumers/" + LATE_URL).status() == 200);
        }
        gate = new Gate(LATE_URL);
        String request = """
                {"events":{"consumer":"%s"},"rate":100}""".formatted(LATE_URL);
        String replay = instances.next(1).postJson("/replays", request).at("/href");
        killDuringCalls(instances, 1);

        String unfinished = "select * from event_receipts_outbox where state not in ('confirmed', 'superseded')";
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    assertThat(instances.next(0).get(replay).at("/state")).isEqualTo("finished");
                    assertThat(jdbc.sql(unfinished).query().listOfRows()).isEmpty();
                });
    }

    private void killDuringCalls(TwoInstances instances, int victim) throws InterruptedException {
        await().until(gate::holdsBothInstances);
        instances.process(victim).kill();
        assertThat(instances.process(victim).exitCode()).isEqualTo(137);
        gate.open();
    }

    /** Sends two copies to each instance at the same moment, and returns when all copies are acknowledged. */
    private void sendCopies(BusinessKey key, TwoInstances instances) {
        Phaser start = new Phaser(COPIES);
        IntStream.range(0, COPIES)
                .mapToObj(copy -> CompletableFuture.runAsync(
                        () -> {
                            start.arriveAndAwaitAdvance();
                            send(key.toJson(copy), copy, instances);
                        },
                        producers))
                .toList()
                .forEach(CompletableFuture::join);
        keysSent.incrementAndGet();
    }

    private static void send(String event, int instance, TwoInstances instances) {
        Map<String, String> headers = Map.of("Content-Type", "application/cloudevents+json");
        try {
            Response response = instances.next(instance).post("/events", headers, event);
            assertThat(response.status()).as(response.text()).isEqualTo(201);
        } catch (UncheckedIOException e) {
            // The instance was killed, and may have recorded the event before that.
            Response response = instances.next(instance + 1).post("/events", headers, event);
            assertThat(response.status()).as(response.text()).isIn(200, 201);
        }
    }

    /** A URL has its effect as soon as the request arrives, even if the answer reaches no instance. */
    private void answer(HttpExchange exchange) throws IOException {
        String consumer = exchange.getRequestURI().getPath().substring(1);
        if (consumer.endsWith(URL)) {
            Headers headers = exchange.getRequestHeaders();
            requests.add(new Request(consumer, headers.getFirst("ce-id"), headers.getFirst("Idempotency-Key")));
        }
        gate.pass(consumer);
        WebServer.answer(204).handle(exchange);
    }

    private void check(JdbcClient jdbc) {
        assertSoftly(softly -> {
            for (String consumer : List.of(URL, LISTENER, LIST_LISTENER, LATE_URL)) {
                List<String> effects = findEffects(consumer, jdbc);
                List<String> superseded = findEvents(consumer, "superseded", jdbc);
                System.out.printf("%s: %d effects, %d superseded%n", consumer, effects.size(), superseded.size());
                softly.assertThat(effects.stream().map(BusinessKey::ofEvent))
                        .as("the effects of %s", consumer)
                        .containsExactlyInAnyOrderElementsOf(KEYS);
                softly.assertThat(findEvents(consumer, "confirmed", jdbc))
                        .as("the confirmed events of %s", consumer)
                        .containsExactlyInAnyOrderElementsOf(effects);
                softly.assertThat(superseded.size())
                        .as("the superseded events of %s", consumer)
                        .isEqualTo(KEYS.size() * (COPIES - 1));
            }
        });

        // The scenario proves nothing about kills or lists unless both have occurred.
        Set<Request> repeated = requests.stream()
                .filter(request -> Collections.frequency(requests, request) > 1)
                .collect(toSet());
        System.out.printf("%d requests were repeated with the same Idempotency-Key%n", repeated.size());
        assertThat(repeated).extracting(Request::consumer).contains(URL, LATE_URL);
        assertThat(jdbc.sql("select consumer from event_receipts_outbox where history like '%receiver was stopped%'")
                        .query(String.class)
                        .set())
                .as("consumers whose calls a kill has interrupted")
                .contains(URL, LISTENER, LIST_LISTENER, LATE_URL);
        assertThat(jdbc.sql("select max(list_size) from effect")
                        .query(Integer.class)
                        .single())
                .isGreaterThan(1);
    }

    /** Returns the event id of each effect. A URL ignores a request that repeats an event with its idempotency key. */
    private List<String> findEffects(String consumer, JdbcClient jdbc) {
        if (consumer.endsWith(URL)) {
            List<Request> distinct = requests.stream()
                    .filter(request -> request.consumer.equals(consumer))
                    .distinct()
                    .toList();
            assertThat(distinct).extracting(Request::idempotencyKey).doesNotHaveDuplicates();
            return distinct.stream().map(Request::eventId).toList();
        }
        return jdbc.sql("select event_id from effect where consumer = ?")
                .param(consumer)
                .query(String.class)
                .list();
    }

    private static List<String> findEvents(String consumer, String state, JdbcClient jdbc) {
        String sql = """
                select e.event_id from event_receipts_outbox m
                join event_receipts_receipt r on r.id = m.receipt join event_receipts_event e on e.id = r.event
                where m.consumer = ? and m.state = ?""";
        return jdbc.sql(sql).params(consumer, state).query(String.class).list();
    }

    private void configure(WebServer server) throws IOException {
        Files.writeString(
                directory.resolve("application.yaml"), """
                spring.profiles.active: once
                test-server: %1$s
                test-concurrency: %2$d
                event-receipts.targets:
                  %3$s: { url: '%1$s/%3$s', idempotent: true, timeout: 10s, concurrency: %2$d }
                  %4$s: { url: '%1$s/%4$s', idempotent: true, timeout: 10s, concurrency: %2$d }
                """.formatted(server.url(), CONCURRENCY, URL, LATE_URL));
        writeContract(URL);
    }

    private void writeContract(String id) throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("contracts")).resolve(id + ".yaml"), """
                id: %1$s
                types: [change]
                reads: [{ field: orderId, type: string }, { field: status, type: string }]
                deliver-to: %1$s
                order: { key: [orderId, status], mode: once }
                """.formatted(id));
    }
}
