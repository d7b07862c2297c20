package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.RawHttp;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.Together;
import dev.eventreceipts.support.host.Deadline;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Events within the size limit, and the queries for them, fit beside what an application keeps in its heap. */
class FilledHeapFaultTests {

    /** Each of these values has just under 1 MiB. Java needs two bytes for each character of a text with a euro. */
    private static final String TEXT = "\"€" + "x".repeat(1_040_000) + "\"";

    private static final String DENSE = "[" + "{},".repeat(349_000) + "{}]";

    private static final String OBJECTS = "[" + "{\"a\":1},".repeat(130_000) + "{}]";

    @TempDir
    Path directory;

    private Database database;
    private PackagedReceiver receiver;
    private ReceiverClient client;

    private void start(String heap, String profile) throws IOException {
        Path contracts = Files.createDirectory(directory.resolve("contracts"));
        Files.writeString(contracts.resolve("any.yaml"), "{ id: any, types: [any] }");
        for (int i = 0; i < 50; i++) {
            Files.writeString(
                    contracts.resolve("c" + i + ".yaml"),
                    "{ id: c%s, types: [%s], reads: [{ field: t, type: string }] }"
                            .formatted(i, i == 0 ? "fifty, ten, one" : i < 10 ? "fifty, ten" : "fifty"));
        }
        for (int i = 0; i < 20; i++) {
            Files.writeString(
                    contracts.resolve("whole" + i + ".yaml"),
                    "{ id: whole%s, types: [twenty], reads: [{ field: t, type: array }] }".formatted(i));
        }
        database = new Database(directory.resolve("postgres"));
        Map<String, String> environment = new HashMap<>(Database.environment(database.port()));
        environment.put("JAVA_TOOL_OPTIONS", "-Xmx" + heap + " -XX:+UseG1GC -XX:+ExitOnOutOfMemoryError");
        environment.put("SPRING_PROFILES_ACTIVE", profile);
        receiver = PackagedReceiver.start(directory, environment);
        client = receiver.client().withoutValidation();
    }

    @AfterEach
    void stop() throws IOException {
        try (Database _ = database;
                PackagedReceiver _ = receiver) {
            assertThat(receiver.log()).doesNotContain("java.lang.OutOfMemoryError");
        }
    }

    @Test
    void largeDeliveriesNeitherEndTheProcessNorStopOrdinaryOnes() throws Exception {
        start("512m", "ballast");

        assertThat(together(
                        32,
                        _ -> send(1, "fifty", "\"" + "x".repeat(250_000) + "\"").status()))
                .isSubsetOf(200, 503)
                .contains(200);
        assertThat(together(32, _ -> send(1, "fifty", TEXT).status()))
                .isSubsetOf(200, 503)
                .contains(200);
        assertThat(together(24, _ -> send(2_800, "ten", "\"x\"").status()))
                .isSubsetOf(200, 503)
                .contains(200);
        assertThat(together(32, _ -> send(1, "any", DENSE).status()))
                .isSubsetOf(200, 503)
                .contains(200);

        assertThat(send(2_800, "fifty", "\"x\"").items())
                .hasSize(2_800)
                .allMatch(item -> item.get("effect").asBoolean());
    }

    @Test
    void queriesForLargeEventsFitBesideDeliveries() throws Exception {
        start("512m", "ballast");
        for (int i = 0; i < 30; i++) {
            assertThat(send(1, "one", TEXT).status()).isEqualTo(200);
        }
        String id = send(1, "ten", TEXT).at("/items/0/event/id");

        for (String path :
                List.of("/receipts", "/receipts?type=one", "/console/events", "/event-history?source=urn:s&id=" + id)) {
            assertThat(together(16, _ -> query(path))).as(path).containsOnly(200);
        }
        List<Integer> mixed = together(28, thread -> switch (thread % 7) {
            case 0 -> get("/events.jsonl");
            case 1, 2 -> get("/receipts");
            case 3, 4 -> send(1, "fifty", TEXT).status();
            default -> send(1, "any", DENSE).status();
        });
        assertThat(mixed).isSubsetOf(200, 503).contains(200);
    }

    @Test
    void denseEventsAreAcceptedAndShownWithASmallHeap() throws Exception {
        start("256m", "default");
        String receipt = send(1, "any", DENSE).at("/items/0/receipts/0/id");
        String rejection = send(1, "one", DENSE).at("/items/0/rejection");

        for (String page : List.of("/console/receipts/" + receipt, "/console" + rejection)) {
            List<Integer> statuses = together(
                    7,
                    thread -> thread < 4 ? query(page) : send(1, "any", DENSE).status());

            assertThat(statuses.subList(0, 4)).as(page).containsOnly(200);
            assertThat(statuses.subList(4, 7)).isSubsetOf(200, 503).contains(200);
        }
    }

    @Test
    void replaysAndPagesWithTheParameterExportTakeTurns() throws Exception {
        start("256m", "default");
        String page = "/console/receipts/" + send(1, "any", OBJECTS).at("/items/0/receipts/0/id");
        String rejection = send(1, "one", OBJECTS).at("/items/0/rejection");

        assertThat(together(9, repeated(thread -> switch (thread) {
                    case 0, 1, 2, 3 -> send(1, "any", OBJECTS).status();
                    case 4, 5, 6 -> get(page);
                    default -> client.postJson(rejection + "/replay", "{}").status();
                })))
                .isSubsetOf(200, 422, 503);
        assertThat(together(9, repeated(thread -> switch (thread) {
                    case 0, 1, 2, 3 -> send(1, "any", OBJECTS).status();
                    case 4, 5, 6 -> get(page);
                    default -> get(page + "?export=csv");
                })))
                .isSubsetOf(200, 503);
        assertThat(client.postJson(rejection + "/replay", "{}").status()).isEqualTo(422);
    }

    @Test
    void pageOfAnEventWithTwentyLargeProjectionsFitsBesideDeliveries() throws Exception {
        start("256m", "default");
        String id = send(1, "twenty", OBJECTS).at("/items/0/event/id");
        String page = "/console/event?source=urn:s&id=" + id;

        assertThat(together(
                        3,
                        repeated(thread -> thread == 0
                                ? query(page)
                                : send(1, "twenty", OBJECTS).status())))
                .startsWith(200)
                .isSubsetOf(200, 503);
        assertThat(client.get(page).text()).contains("Values in the receipt of whole19", "The REST API has the rest.");
    }

    @Test
    void unreadResponsesGiveTheirMemoryBack() throws Exception {
        start("512m", "ballast");
        List<RawHttp> unread = new ArrayList<>();
        try {
            for (int i = 0; i < 10; i++) {
                String body = batch(1, "fifty", "\"" + "x".repeat(250_000) + "\"");
                unread.add(new RawHttp(receiver.port()));
                unread.getLast().send("""
                        POST /events HTTP/1.1\r
                        Host: localhost\r
                        Content-Type: application/cloudevents-batch+json\r
                        Content-Length: %s\r
                        \r
                        %s""".formatted(body.length(), body));
                send(1, "fifty", TEXT); // takes its turn after the request before it
            }

            await().until(() -> send(1, "fifty", TEXT).status() == 200);
        } finally {
            unread.forEach(RawHttp::close);
        }
    }

    /** Returns the requests' statuses. One further thread sends ordinary events until all of them are answered. */
    private List<Integer> together(int requests, IntUnaryOperator request) throws InterruptedException {
        AtomicInteger unanswered = new AtomicInteger(requests);
        List<Integer> statuses = Together.times(requests + 1, thread -> {
            if (thread == requests) {
                while (unanswered.get() > 0) {
                    assertThat(send(1, "any", "1").status()).isEqualTo(200);
                }
                return 200;
            }
            try {
                return request.applyAsInt(thread);
            } finally {
                unanswered.decrementAndGet();
            }
        });
        return statuses.subList(0, requests);
    }

    /** Repeats each thread's request for 30 seconds, so that the peaks of their memory coincide at some time. */
    private static IntUnaryOperator repeated(IntUnaryOperator request) {
        Deadline deadline = Deadline.after(Duration.ofSeconds(30));
        return thread -> {
            int highest = 0;
            while (!deadline.hasPassed()) {
                int status = request.applyAsInt(thread);
                assertThat(status).isNotEqualTo(500);
                highest = Math.max(highest, status);
            }
            return highest;
        };
    }

    /** Repeats a query whose turn did not come in time, because that depends on the speed of the machine. */
    private int query(String path) {
        return await().until(
                        () -> get(path, BodyHandlers.ofString()),
                        response -> !response.body().contains("Too many queries are running"))
                .statusCode();
    }

    private int get(String path) {
        return get(path, BodyHandlers.discarding()).statusCode();
    }

    private <T> HttpResponse<T> get(String path, BodyHandler<T> body) {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.sendAsync(client.request(path).build(), body).join();
        }
    }

    private Response send(int events, String type, String value) {
        return client.post(
                "/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch(events, type, value));
    }

    private static String batch(int events, String type, String value) {
        String prefix = ReceiverClient.newId();
        return IntStream.range(0, events)
                .mapToObj(i -> """
                        {"specversion":"1.0","source":"urn:s","id":"%s-%s","type":"%s","data":{"t":%s}}""".formatted(prefix, i, type, value))
                .collect(Collectors.joining(",", "[", "]"));
    }
}
