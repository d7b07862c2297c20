package dev.eventreceipts.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.faults.KeyLog.Event;
import dev.eventreceipts.faults.KeyLog.Message;
import dev.eventreceipts.faults.KeyLog.Violation;
import dev.eventreceipts.fixtures.KafkaBrokers;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.outbound.listener.StripeEvents;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/**
 * Order by key while instances are killed and targets fail at random. Each event goes to a listener, a URL and a topic
 * in each of the three modes. A tenth consumer has no order, and shows that the checks notice that.
 */
class OrderFaultTests {

    private static final List<String> MODES = List.of("one-at-a-time", "strict", "latest");
    private static final List<String> TOPICS =
            MODES.stream().map(mode -> "topic-" + mode).toList();
    private static final String UNORDERED = "url-unordered";
    private static final int CONSUMERS = 10;

    /** Each kill has new keys, because those of a killed instance wait for 35 s. */
    private static final int KEYS_PER_KILL = 4;

    private static final int EVENTS_PER_KEY = 9;
    private static final int EVENTS_PER_BATCH = 3;
    private static final int PARTITIONS = 2;

    private static final String PAYLOAD = StripeEvents.subscription("updated", "sub_1", StripeEvents.BASIL);

    @TempDir
    Path directory;

    private final Random random = Scale.random();
    private final ExecutorService producers = Executors.newCachedThreadPool();
    private final List<CompletableFuture<Void>> keysSent = new ArrayList<>();
    private final List<PackagedReceiver> instances = new CopyOnWriteArrayList<>();
    private final Map<OrderingKey, KeyLog> logs = new ConcurrentHashMap<>();
    private final AtomicInteger failures = new AtomicInteger();

    private EmbeddedKafkaKraftBroker broker;
    private WebServer server;
    private volatile Kill nextKill = new Kill(new AtomicInteger(-1), () -> {});

    private record OrderingKey(String consumer, String key) {}

    /** Happens in the middle of a call, after some others. */
    private record Kill(AtomicInteger callsLeft, Runnable action) {}

    @BeforeAll
    static void checkPayload() {
        assertThat(PAYLOAD.length()).isGreaterThan(4_096);
    }

    @BeforeEach
    void startTargets() throws IOException {
        broker = new EmbeddedKafkaKraftBroker(1, PARTITIONS, TOPICS.toArray(String[]::new));
        KafkaBrokers.start(broker);
        server = new WebServer(this::answer);
        configure();
    }

    @AfterEach
    void stopAll() {
        producers.shutdownNow();
        instances.forEach(PackagedReceiver::close);
        server.close();
        broker.destroy();
    }

    @Test
    void twoInstancesOnPostgresKeepTheOrder() throws Exception {
        try (Database database = new Database(directory.resolve("postgres"))) {
            int kills = deliverAndKill(2, Database.environment(database.port()));
            check(kills + " kills on PostgreSQL", database.jdbc());
        }
    }

    @Test
    void oneInstanceOnH2KeepsTheOrder() throws Exception {
        int kills = deliverAndKill(1, Map.of());
        String url = "jdbc:h2:file:" + directory.resolve("data/receiver") + ";MODE=PostgreSQL;WRITE_DELAY=0";
        check(kills + " kills on H2", JdbcClient.create(new DriverManagerDataSource(url, "receiver", "")));
    }

    /** In each round, one instance after the other is killed. They start together, which saves time. */
    private int deliverAndKill(int count, Map<String, String> environment) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            instances.add(PackagedReceiver.start(directory, environment));
        }
        int kills = 0;
        while (kills < Scale.of(30)) {
            for (PackagedReceiver victim : instances) {
                nextKill = new Kill(new AtomicInteger(20 + random.nextInt(100)), victim::kill);
                for (int i = 0; i < KEYS_PER_KILL; i++) {
                    List<Event> events = newEvents("customer-" + keysSent.size());
                    keysSent.add(CompletableFuture.runAsync(() -> send(events), producers));
                }
                assertThat(victim.exitCode()).isEqualTo(137);
                kills++;
            }
            for (int i = 0; i < count; i++) {
                instances.set(i, PackagedReceiver.launch(directory, environment));
            }
            instances.forEach(PackagedReceiver::awaitReadiness);
        }
        keysSent.forEach(CompletableFuture::join);
        await().atMost(Duration.ofMinutes(3))
                .during(Duration.ofSeconds(1))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(instances
                                .get(0)
                                .client()
                                .get("/messages?limit=3")
                                .items())
                        .as("stranded messages")
                        .isEmpty());
        instances.forEach(PackagedReceiver::terminate);
        for (PackagedReceiver receiver : instances) {
            receiver.exitCode();
        }
        return kills;
    }

    /** Their times have nothing to do with the order in which they are sent. */
    private List<Event> newEvents(String key) {
        List<Integer> seconds =
                new ArrayList<>(IntStream.range(0, EVENTS_PER_KEY).boxed().toList());
        Collections.shuffle(seconds, random);
        return IntStream.range(0, EVENTS_PER_KEY)
                .mapToObj(place -> new Event(key, place / EVENTS_PER_BATCH, place, seconds.get(place)))
                .toList();
    }

    /** Sends each batch to any instance until it is acknowledged, and only then the next. */
    private void send(List<Event> events) {
        for (int first = 0; first < events.size(); first += EVENTS_PER_BATCH) {
            String batch = events.subList(first, first + EVENTS_PER_BATCH).stream()
                    .map(OrderFaultTests::toJson)
                    .collect(Collectors.joining(",", "[", "]"));
            while (!producers.isShutdown() && !isAcknowledged(batch)) {
                pause(100);
            }
        }
    }

    private boolean isAcknowledged(String batch) {
        ReceiverClient receiver =
                instances.get(random.nextInt(instances.size())).client();
        try {
            Response response =
                    receiver.post("/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch);
            assertThat(response.status()).as(response.text()).isIn(200, 201, 503);
            return response.status() != 503;
        } catch (UncheckedIOException e) {
            return false; // That instance was killed.
        }
    }

    private static String toJson(Event event) {
        Instant time = Instant.parse("2026-01-01T00:00:00Z").plusSeconds(event.second());
        return """
                {"specversion":"1.0", "id":"%s", "source":"%s", "type":"change", "subject":"not the key", "time":"%s",
                 "data":{"schemaVersion":1, "customer":"%s", "details":%s}}""".formatted(event.id(), ReceiverClient.SOURCE, time, event.key(), PAYLOAD);
    }

    /**
     * Answers URLs and listeners. A tenth of the first calls fail. If the receiver gets no answer, or is killed, the
     * call goes on for a second, and its key must wait.
     */
    private void answer(HttpExchange exchange) throws IOException {
        exchange.getRequestBody().readAllBytes();
        String consumer = exchange.getRequestURI().getPath().substring(1);
        Event event = Event.parse(exchange.getRequestHeaders().getFirst("ce-id"));
        KeyLog log = logOf(consumer, event);
        boolean isFirst =
                log.begin(event, "true".equals(exchange.getRequestHeaders().getFirst("receipt-overtaken")));
        boolean fails = isFirst && random.nextInt(10) == 0;
        Kill kill = nextKill;
        if (!consumer.equals(UNORDERED) && kill.callsLeft.getAndDecrement() == 0) {
            kill.action.run();
            pause(1_000);
        }
        failures.addAndGet(fails ? 1 : 0);
        if (fails && consumer.startsWith("url") && random.nextInt(4) == 0) {
            exchange.close();
            pause(1_000);
            log.end();
        } else {
            pause(random.nextInt(20));
            log.end();
            exchange.sendResponseHeaders(fails ? 500 : 204, -1);
            exchange.close();
        }
    }

    private static void pause(int millis) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private KeyLog logOf(String consumer, Event event) {
        return logs.computeIfAbsent(new OrderingKey(consumer, event.key()), key -> new KeyLog());
    }

    private void readTopics() {
        List<TopicPartition> partitions = TOPICS.stream()
                .flatMap(topic -> IntStream.range(0, PARTITIONS).mapToObj(number -> new TopicPartition(topic, number)))
                .toList();
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.getBrokersAsString());
        try (var reader = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            reader.assign(partitions);
            reader.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = reader.endOffsets(partitions);
            while (ends.entrySet().stream().anyMatch(end -> reader.position(end.getKey()) < end.getValue())) {
                for (var record : reader.poll(Duration.ofSeconds(1))) {
                    Event event = Event.parse(
                            new String(record.headers().lastHeader("ce_id").value(), UTF_8));
                    assertThat(record.key()).isEqualTo(event.key());
                    KeyLog log = logOf(record.topic(), event);
                    log.begin(event, record.headers().lastHeader("receipt-overtaken") != null);
                    log.end();
                }
            }
        }
    }

    private void check(String run, JdbcClient jdbc) {
        readTopics();
        Map<OrderingKey, Map<Event, Message>> messagesByKey = new HashMap<>();
        Map<String, Integer> counts = new TreeMap<>();
        jdbc.sql("""
                select m.consumer, e.event_id, m.state, m.attempts, m.history from event_receipts_outbox m
                join event_receipts_receipt r on r.id = m.receipt join event_receipts_event e on e.id = r.event""").query(row -> {
            String consumer = row.getString(1);
            Event event = Event.parse(row.getString(2));
            messagesByKey
                    .computeIfAbsent(new OrderingKey(consumer, event.key()), key -> new HashMap<>())
                    .put(event, new Message(row.getString(3), row.getInt(4)));
            counts.merge(row.getString(3), 1, Integer::sum);
            if (String.valueOf(row.getString(5)).contains("the receiver was stopped")) {
                counts.merge("cut off in " + consumer, 1, Integer::sum);
            }
        });
        System.out.printf("%s, %d keys, %d random failures: %s%n", run, keysSent.size(), failures.get(), counts);

        assertThat(messagesByKey.values())
                .hasSize(CONSUMERS * keysSent.size())
                .allMatch(messages -> messages.size() == EVENTS_PER_KEY);
        messagesByKey.forEach((key, messages) -> {
            if (!key.consumer.equals(UNORDERED)) {
                KeyLog log = logs.getOrDefault(key, new KeyLog());
                assertThat(log.findViolations(key.consumer.split("-", 2)[1], messages))
                        .as("%s has got %s of %s", key, log, messages)
                        .isEmpty();
            }
        });
        String confirmed =
                "select receipt from event_receipts_outbox where state = 'confirmed' and consumer like 'listener%'";
        assertThat(jdbc.sql("select receipt from handled order by receipt")
                        .query(String.class)
                        .list())
                .isEqualTo(jdbc.sql(confirmed + " order by receipt")
                        .query(String.class)
                        .list());
        for (String mode : MODES) {
            assertThat(messagesByKey.keySet())
                    .filteredOn(key -> key.consumer.equals(UNORDERED))
                    .flatMap(key -> logs.get(key).findViolations(mode, messagesByKey.get(key)))
                    .as("what the checks of %s find without order", mode)
                    .contains(Violation.TWO_AT_ONCE, Violation.OUT_OF_ORDER);
        }
    }

    private void configure() throws IOException {
        List<String> settings = new ArrayList<>(List.of(
                "spring.profiles.active: order",
                "test-server: " + server.url(),
                "spring.kafka.bootstrap-servers: " + broker.getBrokersAsString(),
                "event-receipts.targets:"));
        String url = "  %1$s: { url: '" + server.url() + "/%1$s', idempotent: true, timeout: 5s }";
        for (String mode : MODES) {
            settings.add(url.formatted("url-" + mode));
            settings.add("  topic-%1$s: { topic: topic-%1$s, timeout: 5s }".formatted(mode));
            for (String kind : List.of("url-", "topic-")) {
                writeContract(kind + mode, "order: { key: customer, mode: %s }".formatted(mode));
            }
        }
        settings.add(url.formatted(UNORDERED));
        writeContract(UNORDERED, "");
        Files.write(directory.resolve("application.yaml"), settings);
    }

    private void writeContract(String id, String order) throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("contracts")).resolve(id + ".yaml"),
                """
                id: %1$s
                types: [change]
                reads: [{ field: customer, type: string }]
                deliver-to: %1$s
                %2$s
                """.formatted(id, order));
    }
}
