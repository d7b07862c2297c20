package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listeners without a transaction call a limited or slow API from two instances, in real time. */
class OtherSystemFaultTests {

    @TempDir
    Path directory;

    private final List<String> keys = new CopyOnWriteArrayList<>();

    @Test
    void backlogBehindARateLimitDrainsWithOneWarning() throws IOException {
        Map<Long, Integer> callsByMinute = new ConcurrentHashMap<>();
        var refused = new AtomicInteger();
        var firstCall = new CompletableFuture<Instant>();
        try (var database = new Database(directory.resolve("postgres"));
                var api = new WebServer(exchange -> {
                    firstCall.complete(Instant.now());
                    long minute =
                            Duration.between(firstCall.join(), Instant.now()).toMinutes();
                    boolean isAllowed = callsByMinute.merge(minute, 1, Integer::sum) <= 10;
                    if (isAllowed) {
                        noteKey(exchange);
                    } else {
                        refused.incrementAndGet();
                    }
                    WebServer.answer(isAllowed ? 204 : 429).handle(exchange);
                });
                var instances = start(database, api)) {
            send(instances, "requested", 50);

            awaitReviews(database, 50);

            String log = instances.process(0).log() + instances.process(1).log();
            System.out.printf(
                    "50 events at ten calls a minute: %s s, %s refused calls, %s lines of log%n",
                    Duration.between(firstCall.join(), Instant.now()).toSeconds(),
                    refused,
                    log.lines().count());
            assertThat(keys).hasSize(50).doesNotHaveDuplicates();
            assertThat(log).doesNotContain("\tat ");
            assertThat(database.jdbc()
                            .sql("select concat(kind, escalated_at) from event_receipts_incident")
                            .query(String.class)
                            .list())
                    .containsExactly("consumer-stalled");
        }
    }

    @Test
    void twentyCallsPerInstanceRunOnTenConnectionsAndAKillLosesNone() throws Exception {
        var mayAnswer = new CompletableFuture<Boolean>();
        try (var database = new Database(directory.resolve("postgres"));
                var api = new WebServer(exchange -> {
                    noteKey(exchange);
                    mayAnswer.join();
                    WebServer.answer(204).handle(exchange);
                });
                var instances = start(database, api)) {
            try {
                send(instances, "urgent", 40);
                await().atMost(Duration.ofSeconds(25)).until(() -> keys.size() == 40);
                instances.process(0).close();
            } finally {
                mayAnswer.complete(true);
            }

            awaitReviews(database, 40);
            assertThat(keys).hasSize(40 + 20);
            assertThat(Set.copyOf(keys)).hasSize(40);
        }
    }

    private void noteKey(HttpExchange exchange) {
        keys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
    }

    private TwoInstances start(Database database, WebServer api) {
        Map<String, String> environment = new HashMap<>(Database.environment(database.port()));
        environment.put("SPRING_PROFILES_ACTIVE", "reviews");
        environment.put("SPRING_DATASOURCE_HIKARI_MAXIMUMPOOLSIZE", "10");
        // A statement outside a transaction then writes nothing, so the guide's code must not have one.
        environment.put("SPRING_DATASOURCE_HIKARI_AUTOCOMMIT", "false");
        environment.put("TEST_SERVER", api.url());
        return new TwoInstances(directory, environment);
    }

    private static void send(TwoInstances instances, String type, int count) {
        for (int i = 0; i < count; i++) {
            Map<String, String> headers =
                    EventBuilder.order().type("com.acme.review." + type).headers();
            assertThat(instances
                            .next(i)
                            .post("/events", headers, "{\"schemaVersion\":1,\"number\":%s}".formatted(i))
                            .status())
                    .isEqualTo(201);
        }
    }

    private static void awaitReviews(Database database, int count) {
        await().atMost(Duration.ofMinutes(8))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> database.jdbc()
                                .sql("select count(*) from event_receipts_outbox where state = 'confirmed'")
                                .query(Integer.class)
                                .single()
                        == count);
        assertThat(database.jdbc()
                        .sql("select count(*) from review")
                        .query(Integer.class)
                        .single())
                .isEqualTo(count);
    }
}
