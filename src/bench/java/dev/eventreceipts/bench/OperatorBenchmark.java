package dev.eventreceipts.bench;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.LargeDatabase;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.util.Assert;

/**
 * Times what an operator starts, from the request to the end of its job, beside the arrival of the same events. The
 * events are small, the consumers are paused, and the database is a millisecond away.
 */
final class OperatorBenchmark {

    /** The first size warms the JVM up. */
    private static final String SIZES = System.getProperty("bench.sizes", "10000,1000,100000");

    /** Makes the events this many bytes larger. */
    private static final String PADDING = padding(Integer.getInteger("bench.padding", 0));

    private static final int BATCH = Math.min(500, 500_000 / (1 + PADDING.length()));
    private static final String DECISION = "{\"reason\": \"benchmark\", \"processAgain\": true}";

    private final ReceiverClient client;
    private final JdbcClient jdbc;
    private final Path contracts;
    private final int events;

    /** The consumer's id, and also the events' type. */
    private final String name;

    private OperatorBenchmark(ReceiverClient client, JdbcClient jdbc, Path contracts, int events, String name) {
        this.client = client;
        this.jdbc = jdbc;
        this.contracts = contracts;
        this.events = events;
        this.name = name;
    }

    public static void main(String[] args) throws Exception {
        Path contracts = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-contracts-");
        Files.writeString(contracts.resolve("other.yaml"), "{ id: other, types: [other] }");
        try (Databases databases = new Databases()) {
            databases.moveAway(Duration.ofMillis(1));
            System.out.printf("%nJava %s, %s%n", Runtime.version(), databases.measureRoundTrips());
            Map<String, String> settings = Map.of(
                    "EVENTRECEIPTS_CONTRACTS",
                    contracts.toString(),
                    "EVENTRECEIPTS_TARGETS_SERVICE_URL",
                    "http://localhost:" + PackagedReceiver.freePort(),
                    "EVENTRECEIPTS_TARGETS_SERVICE_IDEMPOTENT",
                    "true");
            try (PackagedReceiver receiver = databases.receiver("operator", settings)) {
                receiver.awaitReadiness();
                JdbcClient jdbc = databases.jdbc("operator");
                for (String size : SIZES.split(",", -1)) {
                    int events = Integer.parseInt(size);
                    System.out.printf("%n%,d events%n", events);
                    ReceiverClient client = receiver.client().withoutValidation();
                    new OperatorBenchmark(client, jdbc, contracts, events, "plain-" + size).measureWithoutOrder();
                    new OperatorBenchmark(client, jdbc, contracts, events, "strict-" + size).measureStrict();
                }
                if (PADDING.isEmpty()) {
                    new OperatorBenchmark(receiver.client().withoutValidation(), jdbc, contracts, 20_000, "busy")
                            .measureDeliveries();
                }
            }
        }
    }

    private void measureWithoutOrder() {
        declare(name, "1", "");
        measure("arrival", () -> send(1));
        measure("arrival, rejected", () -> send(2));
        declare(name, "1, 2", "");
        measure("replay of rejections", () -> replay("\"rejections\": {\"consumer\": \"%s\"}".formatted(name)));
        expect("event_receipts_rejection", "resolution = 'resolved'", name);

        String late = name + "-late";
        declare(late, "1, 2", "");
        String period = "\"events\": {\"consumer\": \"%s\", \"source\": \"%s\"}".formatted(late, source(1));
        measure("replay of a period", () -> replay(period));
        expect("event_receipts_outbox", "state = 'pending'", late);

        decide("dismiss", late, "outcome=pending");
        awaitJobs();
        measure("retry all", () -> decide("retry", late, "outcome=dismissed"));
        expect("event_receipts_outbox", "state = 'pending'", late);
        jdbc.sql(
                        "update event_receipts_outbox set state = 'confirmed', due_at = null where consumer = ?") // There is no target.
                .param(late)
                .update();
        measure("resend", () -> decide("resend", late, "to=" + Instant.now()));
        expect("event_receipts_outbox", "resends = 1", late);

        String export = "/events.jsonl?source=" + source(1);
        measure(
                "export",
                () -> Assert.state(client.get(export).text().lines().count() == events, "Events are missing"));
        String erasure =
                "{\"source\": \"%s\", \"subject\": \"%s\", \"reason\": \"benchmark\"}".formatted(source(1), name);
        measure("erasure", () -> check(client.postJson("/erasures", erasure)));
        expect("event_receipts_outbox", "state = 'dismissed'", late);
    }

    /** One event waits behind each hold. */
    private void measureStrict() {
        String order = "order: { key: order, mode: strict }";
        declare(name, "1", order);
        measure("STRICT: arrival, rejected", () -> send(2));
        measure("STRICT: arrival", () -> send(1));
        declare(name, "1, 2", order);
        measure("STRICT: replay of rejections", () -> replay("\"rejections\": {\"consumer\": \"%s\"}".formatted(name)));
        expect("event_receipts_rejection", "resolution = 'resolved'", name);

        send(3);
        LargeDatabase.Form form = LargeDatabase.Form.of(client);
        String fields =
                "reason=schema-version-not-accepted&consumer=%1$s&type=%1$s&schemaVersion=3&why=benchmark&shownAt=%2$s"
                        .formatted(name, Instant.now());
        measure("STRICT: dismissal", () -> check(form.send(client, "/console/incident/dismiss", fields)));
        expect("event_receipts_rejection", "resolution = 'dismissed'", name);

        measure("STRICT: renewal of keys", () -> declare(name, "1, 2", order.replace("strict", "strict, scope: all")));
    }

    /** Times 50 deliveries a second beside a replay at the highest rate. */
    private void measureDeliveries() {
        declare(name, "1", "");
        send(2);
        declare(name, "1, 2", "");
        List<Long> millis = new CopyOnWriteArrayList<>();
        try (var senders = Executors.newVirtualThreadPerTaskExecutor();
                var timer = Executors.newSingleThreadScheduledExecutor()) {
            Runnable deliver = () -> {
                long start = System.nanoTime();
                check(client.post(
                        "/events",
                        EventBuilder.order()
                                .id(ReceiverClient.newId())
                                .type(name)
                                .headers(),
                        """
                        {"order": "1"}"""));
                millis.add((System.nanoTime() - start) / 1_000_000);
            };
            var _ = timer.scheduleAtFixedRate(() -> senders.execute(deliver), 0, 20, TimeUnit.MILLISECONDS);
            LockSupport.parkNanos(Duration.ofSeconds(5).toNanos());
            millis.clear();
            measure("replay beside deliveries", () -> replay("\"rejections\": {\"consumer\": \"%s\"}".formatted(name)));
        }
        long percentile = millis.stream().sorted().toList().get(millis.size() * 99 / 100);
        System.out.printf("%,8d ms is the 99th percentile of %,d deliveries%n", percentile, millis.size());
    }

    private void declare(String consumer, String versions, String order) {
        try {
            Files.writeString(contracts.resolve(consumer + ".yaml"), """
                    id: %s
                    types: [%s]
                    versions: [%s]
                    reads: [{ field: order, type: string }]
                    deliver-to: service
                    %s
                    """.formatted(consumer, name, versions, order));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        check(client.postJson("/replays/preview", "{\"rejections\": {}}")); // It loads changed contract files.
        check(client.postJson("/consumers/" + consumer + "/pause", "{}"));
    }

    private static String padding(int bytes) {
        String text = new Random(1)
                .ints(bytes, 'a', 'z')
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
        return bytes == 0 ? "" : ", \"text\": \"%s\"".formatted(text);
    }

    private String source(int version) {
        return "urn:" + name + ":" + version;
    }

    /** All versions of a strict consumer's events share a source, because a key does not span sources. */
    private void send(int version) {
        String source = source(name.startsWith("strict") ? 1 : version);
        for (int first = 0; first < events; first += BATCH) {
            String batch = IntStream.range(first, Math.min(events, first + BATCH))
                    .mapToObj(number -> """
                            {"specversion": "1.0", "id": "%1$d-%2$d", "source": "%3$s", "type": "%4$s", "subject": "%4$s",
                             "data": {"schemaVersion": %1$d, "order": "%2$d"%5$s}}""".formatted(version, number, source, name, PADDING))
                    .collect(Collectors.joining(",", "[", "]"));
            Response response =
                    client.post("/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch);
            Assert.state(response.status() < 500, response::text);
        }
    }

    private void replay(String selection) {
        check(client.postJson("/replays", "{%s, \"rate\": 10000}".formatted(selection)));
    }

    private void decide(String decision, String consumer, String filter) {
        check(client.postJson("/messages/%s?consumer=%s&%s".formatted(decision, consumer, filter), DECISION));
    }

    private static void check(Response response) {
        Assert.state(response.status() < 400, response::text);
    }

    private void measure(String label, Runnable operation) {
        long start = System.nanoTime();
        operation.run();
        awaitJobs();
        double seconds = (System.nanoTime() - start) / 1e9;
        System.out.printf("%,8.0f a second %7.1f s  %s%n", events / seconds, seconds, label);
    }

    private void awaitJobs() {
        String running = "select count(*) from event_receipts_job where state = 'RUNNING'";
        while (jdbc.sql(running).query(Long.class).single() > 0) {
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }

    private void expect(String table, String condition, String consumer) {
        long count = jdbc.sql("select count(*) from %s where consumer = ? and %s".formatted(table, condition))
                .param(consumer)
                .query(Long.class)
                .single();
        Assert.state(count == events, () -> "%d rows of %s have %s".formatted(count, consumer, condition));
    }
}
