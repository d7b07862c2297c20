package dev.eventreceipts.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.RawHttp;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.Together;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Malicious or broken clients do not disturb the others. */
class AbuseFaultTests {

    private static final int LIMIT = 1024 * 1024;
    private static final int THREADS = 8;

    @TempDir
    Path directory;

    private final Map<Integer, AtomicInteger> statuses = new ConcurrentSkipListMap<>();

    private int count(int status) {
        statuses.computeIfAbsent(status, first -> new AtomicInteger()).incrementAndGet();
        return status;
    }

    private PackagedReceiver startWithLittleMemory() {
        return PackagedReceiver.start(directory, Map.of("JAVA_TOOL_OPTIONS", "-Xmx256m"));
    }

    @AfterEach
    void print() {
        System.out.println("responses by status: " + statuses);
    }

    @Test
    void slowClientsDelayNobody() {
        int clients = 500;
        List<RawHttp> slow = new ArrayList<>();
        try (PackagedReceiver receiver = PackagedReceiver.start(directory, Map.of())) {
            for (int i = 0; i < clients; i++) {
                RawHttp http = new RawHttp(receiver.port());
                String head = "POST /events HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n";
                http.send(i % 2 == 0 ? head : head + "Content-Length: 1000\r\n\r\n");
                slow.add(http);
            }
            for (int round = 0; round < 5; round++) {
                long start = System.nanoTime();
                assertThat(receiver.client().get("/actuator/health/readiness").status())
                        .isEqualTo(200);
                assertThat(deliver(receiver)).isEqualTo(201);
                assertThat(System.nanoTime() - start).isLessThan(TimeUnit.SECONDS.toNanos(2));
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(2));
                slow.forEach(http -> http.send("x"));
            }
        } finally {
            slow.forEach(RawHttp::close);
        }
    }

    private static int deliver(PackagedReceiver receiver) {
        return receiver.client()
                .binary(ReceiverClient.newId(), ReceiverClient.data(1, "paid"))
                .status();
    }

    /** The body has 3 MB, which is within the limit. Its tree would take over half of the heap. */
    @Test
    void webhookWithMoreValuesThanFitTheHeapIsRejected() throws GeneralSecurityException {
        Map<String, String> environment =
                Map.of("JAVA_TOOL_OPTIONS", "-Xmx256m", "EVENTRECEIPTS_PRODUCERS_GITHUB_SECRETS", "made-up-secret");
        String body = "[" + "{},".repeat(1_000_000) + "{}]";
        try (PackagedReceiver receiver = PackagedReceiver.start(directory, environment)) {
            var rejected = sendSigned(receiver, body);

            assertThat(rejected.status()).isEqualTo(413);
            assertThat(rejected.at("/detail")).contains("more values than fit the receiver's heap");
            assertThat(receiver.client().get("/actuator/health/readiness").status())
                    .isEqualTo(200);
        }
    }

    @Test
    void incompleteUploadsLeaveMemoryForSignedWebhooks() throws GeneralSecurityException {
        Map<String, String> environment =
                Map.of("JAVA_TOOL_OPTIONS", "-Xmx256m", "EVENTRECEIPTS_PRODUCERS_GITHUB_SECRETS", "made-up-secret");
        List<RawHttp> slow = new ArrayList<>();
        try (PackagedReceiver receiver = PackagedReceiver.start(directory, environment)) {
            for (int i = 0; i < 100; i++) {
                RawHttp http = new RawHttp(receiver.port());
                slow.add(http);
                http.send("POST /webhooks/github HTTP/1.1\r\nHost: x\r\nContent-Length: 5000000\r\n\r\n");
                http.send("x".repeat(i < 30 ? 4_900_000 : 100_000));
            }

            assertThat(sendSigned(receiver, "{\"text\":\"" + "x".repeat(200_000) + "\"}")
                            .status())
                    .isEqualTo(200);
            assertThat(receiver.log()).doesNotContain("OutOfMemoryError");
        } finally {
            slow.forEach(RawHttp::close);
        }
    }

    /** One lease covers the whole backlog, and H2 runs the query that loads it in the receiver's heap. */
    @Test
    void leaseOfMoreDataThanTheHeapIsLoadedInParts() throws IOException {
        Path contracts = Files.createDirectory(directory.resolve("contracts"));
        Files.writeString(contracts.resolve("all.yaml"), "{ id: all, types: ['*'], deliver-to: sink }");
        try (WebServer sink = new WebServer(request -> {
                    request.getRequestBody().readAllBytes();
                    WebServer.answer(204).handle(request);
                });
                PackagedReceiver receiver = PackagedReceiver.start(
                        directory,
                        Map.of(
                                "JAVA_TOOL_OPTIONS",
                                "-Xmx256m -XX:+ExitOnOutOfMemoryError",
                                "EVENTRECEIPTS_TARGETS_SINK_URL",
                                sink.url(),
                                "EVENTRECEIPTS_TARGETS_SINK_IDEMPOTENT",
                                "true",
                                "EVENTRECEIPTS_TARGETS_SINK_CONCURRENCY",
                                "256"))) {
            ReceiverClient client = receiver.client();
            assertThat(client.postJson("/consumers/all/pause", "{}").status()).isEqualTo(200);
            for (int i = 0; i < 256; i++) {
                assertThat(client.binary("large-" + i, "{\"text\":\"" + "x".repeat(1_000_000) + "\"}")
                                .status())
                        .isEqualTo(201);
            }

            client.postJson("/consumers/all/resume", "{}");

            await().untilAsserted(() -> assertThat(
                            client.get("/messages?outcome=delivered").items())
                    .isNotEmpty());
        }
    }

    private static ReceiverClient.Response sendSigned(PackagedReceiver receiver, String body)
            throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec("made-up-secret".getBytes(UTF_8), "HmacSHA256"));
        String signature = "sha256=" + HexFormat.of().formatHex(mac.doFinal(body.getBytes(UTF_8)));
        Map<String, String> headers =
                Map.of("X-Hub-Signature-256", signature, "X-GitHub-Event", "push", "X-GitHub-Delivery", "1");
        return receiver.client().post("/webhooks/github", headers, body);
    }

    /** A body of such names makes Jackson's shared symbol table reject later bodies. */
    @Test
    void collidingNamesDisturbNoLaterEvent() throws Exception {
        try (PackagedReceiver receiver = PackagedReceiver.start(directory, Map.of())) {
            for (int names : new int[] {1_024, 8}) {
                Together.times(THREADS, thread -> {
                    for (int i = thread; i < Scale.of(2_000); i += THREADS) {
                        count(receiver.client()
                                .binary(names + "-" + i, colliding(i, names))
                                .status());
                    }
                    return thread;
                });
            }
        }
        assertThat(statuses).containsOnlyKeys(201);
    }

    /** An event with names of the same hash: {@code Aa} and {@code B@} have one in Jackson, whatever its seed. */
    private static String colliding(int salt, int names) {
        return IntStream.range(0, names)
                .mapToObj(bits -> IntStream.range(0, 10)
                        .mapToObj(bit -> (bits >> bit & 1) == 0 ? "Aa" : "B@")
                        .collect(Collectors.joining("", "\"" + salt, "\":0")))
                .collect(Collectors.joining(
                        ",", "{\"schemaVersion\":1,\"orderId\":\"order-104\",\"status\":\"paid\",", "}"));
    }

    @Test
    void mutatedRequestsCauseNoServerErrorOnH2() throws Exception {
        mutate(Map.of());
    }

    @Test
    void mutatedRequestsCauseNoServerErrorOnPostgres() throws Exception {
        try (Database database = new Database(directory.resolve("postgres"))) {
            mutate(Database.environment(database.port()));
        }
    }

    private void mutate(Map<String, String> environment) throws InterruptedException {
        Random seeds = Scale.random();
        List<Mutations> mutations = IntStream.range(0, THREADS)
                .mapToObj(thread -> new Mutations(new Random(seeds.nextLong())))
                .toList();
        Queue<String> wrong = new ConcurrentLinkedQueue<>();
        try (PackagedReceiver receiver = PackagedReceiver.start(directory, environment)) {
            Together.times(THREADS, thread -> {
                for (int i = thread; i < Scale.of(50_000); i += THREADS) {
                    String request = mutations.get(thread).mutated("mutated-" + i);
                    String response = RawHttp.exchange(receiver.port(), request);
                    if (!Mutations.isAllowed(request, count(RawHttp.status(response)))) {
                        wrong.add(request + "\n→ " + response);
                    }
                    if (i % 100 < THREADS) {
                        String valid = mutations.get(thread).valid("valid-" + i);
                        assertThat(RawHttp.exchange(receiver.port(), valid)).startsWith("HTTP/1.1 201");
                    }
                }
                return thread;
            });
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void thousandsOfIdleConnectionsFitIntoLittleMemory() {
        List<RawHttp> idle = new ArrayList<>();
        try (PackagedReceiver receiver = startWithLittleMemory()) {
            for (int i = 0; i < 3_000; i++) {
                RawHttp http = new RawHttp(receiver.port());
                http.send("G");
                idle.add(http);
            }
            idle.forEach(RawHttp::close);
            assertThat(deliver(receiver)).isEqualTo(201);
            assertThat(receiver.log()).doesNotContain("OutOfMemoryError");
        }
    }

    @Test
    void manyLargeBodiesFitIntoLittleMemory() throws Exception {
        String start = """
                {"schemaVersion":1,"orderId":"order-104","status":"paid","n":[""";
        String item = "1234567890,"; // With shorter ones, the event would have more tokens than it may.
        String data = start + item.repeat((LIMIT - start.length() - 3) / item.length()) + "1]}";
        String largest = data + " ".repeat(LIMIT - data.length());
        try (PackagedReceiver receiver = startWithLittleMemory()) {
            Together.times(200, thread -> {
                for (int i = 0; i < Scale.of(10); i++) {
                    String body = (thread + i) % 2 == 0 ? largest + " " : largest;
                    count(receiver.client()
                            .binary("large-" + thread + "-" + i, body)
                            .status());
                }
                return thread;
            });
            assertThat(statuses.keySet()).isSubsetOf(201, 413, 503).contains(201, 413);
            assertThat(deliver(receiver)).isEqualTo(201);
            assertThat(receiver.log()).doesNotContain("OutOfMemoryError");
        }
    }
}
