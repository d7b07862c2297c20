package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bodies within the size limit fit a small heap, however many consumers read their events. */
class ManyConsumersFaultTests {

    @TempDir
    Path directory;

    /** Each consumer parses the event when it sends it, and the tree has many times the size of this data. */
    @Test
    void denseEventsReachManyTargetsWithoutEndingTheProcess() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        HttpServer target = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 500);
        target.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            requests.incrementAndGet();
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        target.start();
        Path contracts = Files.createDirectory(directory.resolve("contracts"));
        for (int i = 0; i < 50; i++) {
            Files.writeString(
                    contracts.resolve(i + ".yaml"), "{ id: c%s, types: [dense], deliver-to: shop }".formatted(i));
        }
        try (Database database = new Database(directory.resolve("postgres"))) {
            Map<String, String> environment = new HashMap<>(Database.environment(database.port()));
            environment.put("JAVA_TOOL_OPTIONS", "-Xmx256m -XX:+ExitOnOutOfMemoryError");
            environment.put("EVENTRECEIPTS_TARGETS_SHOP_IDEMPOTENT", "true");
            environment.put(
                    "EVENTRECEIPTS_TARGETS_SHOP_URL",
                    "http://127.0.0.1:" + target.getAddress().getPort());
            try (PackagedReceiver receiver = PackagedReceiver.start(directory, environment)) {
                String events = batch(4, "dense", "x").replace("\"x\"", "[" + "{},".repeat(49_000) + "{}]");

                assertThat(send(receiver.client().withoutValidation(), events).status())
                        .isEqualTo(200);

                await().atMost(Duration.ofSeconds(30)).until(() -> requests.get() == 4 * 50);
            }
        } finally {
            target.stop(0);
        }
    }

    private static Response send(ReceiverClient client, String batch) {
        return client.post("/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch);
    }

    private static String batch(int events, String type, String text) {
        String prefix = ReceiverClient.newId();
        return IntStream.range(0, events)
                .mapToObj(i -> """
                        {"specversion":"1.0","source":"urn:s","id":"%s-%s","type":"%s","data":{"t":"%s"}}""".formatted(prefix, i, type, text))
                .collect(Collectors.joining(",", "[", "]"));
    }
}
