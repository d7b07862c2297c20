package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Two instances that are stopped while they deliver events to targets. Each event goes to an idempotent URL, to one
 * that is not, and to a Java handler.
 */
class OutboxFaultTests {

    /** In each round; there are 30 rounds. */
    private static final int EVENTS = 670;

    private static final List<String> TARGETS = List.of("idempotent", "once", "rows");

    @TempDir
    Path directory;

    private final Random random = Scale.random();

    /** How often the targets have processed a message, by its key. */
    private final Map<String, AtomicInteger> processed = new ConcurrentHashMap<>();

    private WebServer server;
    private volatile boolean losesAnswers;
    private volatile Stop next = new Stop(Point.NEVER, 0, () -> {});

    private enum Point {
        NEVER,
        RECORDED,
        REQUESTED,
        PROCESSED,
        ANSWERED
    }

    /** Stops an instance when something has happened often enough. */
    private record Stop(Point point, AtomicInteger remaining, Runnable action) {

        Stop(Point point, int remaining, Runnable action) {
            this(point, new AtomicInteger(remaining), action);
        }
    }

    @BeforeEach
    void startTarget() throws IOException {
        server = new WebServer(this::answer);
    }

    @AfterEach
    void stopTarget() {
        server.close();
    }

    private void answer(HttpExchange exchange) throws IOException {
        reached(Point.REQUESTED);
        exchange.getRequestBody().readAllBytes();
        processed
                .computeIfAbsent(exchange.getRequestHeaders().getFirst("Idempotency-Key"), key -> new AtomicInteger())
                .incrementAndGet();
        reached(Point.PROCESSED);
        if (!losesAnswers || ThreadLocalRandom.current().nextInt(100) > 0) {
            exchange.sendResponseHeaders(204, -1);
        }
        exchange.close();
        reached(Point.ANSWERED);
    }

    private void reached(Point point) {
        Stop stop = next;
        if (stop.point == point && stop.remaining.getAndDecrement() == 0) {
            stop.action.run();
        }
    }

    @Test
    void killsLoseAndDuplicateNothing() throws Exception {
        losesAnswers = true;
        Map<String, Map<String, Integer>> states = stop(Scale.of(30), (instances, which) -> {
            instances.process(which).kill();
            instances.avoid(which);
        });
        assertThatOnlyUnsafeMessagesAreUncertain(states);
    }

    /** The short run that each change must pass. All three faults happen while producers send and workers attempt. */
    @Test
    @Tag("short")
    void killFreezeAndDatabaseCrashLoseAndDuplicateNothing() throws Exception {
        try (Database database = new Database(directory.resolve("postgres"))) {
            JdbcClient jdbc = database.jdbc();
            try (TwoInstances instances = startInstances(database)) {
                Producers producers = new Producers(instances::next);

                deliverRound(producers, 0, () -> {
                    instances.process(0).kill();
                    instances.avoid(0);
                });
                assertThat(instances.process(0).exitCode()).isEqualTo(137);
                instances.start(0);

                // The frozen instance continues only after the other instance has taken over its messages.
                deliverRound(producers, 1, () -> {
                    instances.process(1).freeze();
                    instances.avoid(1);
                    producers.deliver(Producers.events("during-freeze", EVENTS, random));
                    awaitEmptyOutbox(jdbc);
                    instances.resume(1);
                });

                deliverRound(producers, 2, database::crash);

                instances.process(0).awaitReadiness();
                instances.process(1).awaitReadiness();
                awaitEmptyOutbox(jdbc);
            }
            assertThatOnlyUnsafeMessagesAreUncertain(check(3, 4 * EVENTS, jdbc));
        }
    }

    private interface Fault {
        void cause() throws Exception;
    }

    /** Causes the fault at a random point in the round, on the thread of one producer. The other producers continue. */
    private void deliverRound(Producers producers, int round, Fault fault) throws InterruptedException {
        int when = EVENTS / 4 + random.nextInt(EVENTS / 2);
        producers.deliver(Producers.eventsWithDuplicates(round, EVENTS, random), attempts -> {
            if (attempts == when) {
                assertThatCode(fault::cause).doesNotThrowAnyException();
            }
        });
    }

    /** Only a target that is not idempotent may have messages that a person must decide about. */
    private static void assertThatOnlyUnsafeMessagesAreUncertain(Map<String, Map<String, Integer>> states) {
        assertThat(states.get("idempotent")).containsOnlyKeys("confirmed");
        assertThat(states.get("rows")).containsOnlyKeys("confirmed");
        assertThat(states.get("once"))
                .allSatisfy((state, count) -> assertThat(state).isIn("confirmed", "uncertain"));
    }

    @Test
    void replacingInstancesLeavesNoOutcomeUnknown() throws Exception {
        Map<String, Map<String, Integer>> states = stop(Scale.of(6), (instances, which) -> {
            instances.avoid(which);
            instances.process(which).terminate();
        });
        assertThat(states.values()).allSatisfy(each -> assertThat(each).containsOnlyKeys("confirmed"));
        assertThat(processed.values()).allSatisfy(times -> assertThat(times).hasValue(1));
    }

    private interface StopReceiver {
        void stop(TwoInstances instances, int which);
    }

    /**
     * Delivers events, and stops one of two instances in each round.
     *
     * @return how many messages ended how, by target
     */
    private Map<String, Map<String, Integer>> stop(int rounds, StopReceiver stop) throws Exception {
        try (Database database = new Database(directory.resolve("postgres"))) {
            try (TwoInstances instances = startInstances(database)) {
                Producers producers = new Producers(instances::next);
                for (int round = 0; round < rounds; round++) {
                    int which = round % 2;
                    next = new Stop(
                            Point.values()[1 + round / 2 % 4],
                            random.nextInt(EVENTS / 2),
                            () -> stop.stop(instances, which));
                    producers.deliver(
                            Producers.eventsWithDuplicates(round, EVENTS, random), attempts -> reached(Point.RECORDED));
                    assertThat(instances.process(which).exitCode()).isIn(137, 143);
                    instances.start(which);
                }
                awaitEmptyOutbox(database.jdbc());
            }
            return check(rounds, rounds * EVENTS, database.jdbc());
        }
    }

    private TwoInstances startInstances(Database database) throws IOException {
        var instances = new TwoInstances(configure(TARGETS), Database.environment(database.port()));
        database.jdbc().sql("create table handled (receipt uuid not null)").update();
        return instances;
    }

    private static void awaitEmptyOutbox(JdbcClient jdbc) {
        await().atMost(Duration.ofMinutes(5))
                .until(() -> count(jdbc, "event_receipts_outbox where state in ('pending', 'sending')") == 0);
    }

    private Map<String, Map<String, Integer>> check(int stops, int events, JdbcClient jdbc) {
        Map<String, Map<String, Integer>> states = new TreeMap<>();
        List<String> violations = new ArrayList<>();
        Map<String, Integer> rows = new HashMap<>();
        jdbc.sql("select receipt from handled").query(row -> {
            rows.merge(row.getString(1), 1, Integer::sum);
        });
        jdbc.sql("select receipt, consumer, state from event_receipts_outbox").query(row -> {
            String receipt = row.getString(1);
            String target = row.getString(2);
            String state = row.getString(3);
            states.computeIfAbsent(target, key -> new TreeMap<>()).merge(state, 1, Integer::sum);
            int times = target.equals("rows")
                    ? rows.getOrDefault(receipt, 0)
                    : processed
                            .getOrDefault("\"" + receipt + "\"", new AtomicInteger())
                            .get();
            if ((times == 0 && state.equals("confirmed")) || (times > 1 && !target.equals("idempotent"))) {
                violations.add("%s is %s, and %s has processed it %d times".formatted(receipt, state, target, times));
            }
        });
        System.out.printf(
                "%d stops of an instance, %d events: %s, %d requests, %d violations%n",
                stops,
                events,
                states,
                processed.values().stream().mapToInt(AtomicInteger::get).sum(),
                violations.size());
        assertThat(violations).isEmpty();
        assertThat(states.values())
                .hasSize(TARGETS.size())
                .allSatisfy(each -> assertThat(each.values().stream()
                                .mapToInt(Integer::intValue)
                                .sum())
                        .isEqualTo(events));
        return states;
    }

    private static int count(JdbcClient jdbc, String rows) {
        return jdbc.sql("select count(*) from " + rows).query(Integer.class).single();
    }

    /** Writes the configuration and a contract for each target; returns their directory. */
    private Path configure(List<String> targets) throws IOException {
        Path contracts = Files.createDirectories(directory.resolve("contracts"));
        for (String target : targets) {
            Files.writeString(contracts.resolve(target + ".yaml"), """
                    id: %s
                    types: [%s]
                    result-version: 1
                    accepts: [{ version: 1 }]
                    reads: [{ field: status, type: string }]
                    deliver-to: %1$s
                    """.formatted(target, ReceiverClient.TYPE));
        }
        Files.writeString(directory.resolve("application.yaml"), """
                spring.profiles.active: faults
                event-receipts:
                  targets:
                    idempotent: { url: "%1$s", idempotent: true, timeout: 5s }
                    once: { url: "%1$s", idempotent: false, timeout: 5s }
                    rows: { handler: rows, timeout: 5s }
                """.formatted(server.url()));
        return directory;
    }

    @Test
    void deliveriesDoNotWaitForATargetThatIsSilentOrDown() throws Exception {
        int events = Scale.of(20_000);
        int port = server.port();
        configure(List.of("idempotent"));
        Files.writeString(
                directory.resolve("application.yaml"),
                "event-receipts.targets: { idempotent: { url: \"http://127.0.0.1:%d\", idempotent: true, timeout: 10m } }"
                        .formatted(port));
        try (Database database = new Database(directory.resolve("postgres"));
                PackagedReceiver receiver = PackagedReceiver.start(directory, Database.environment(database.port()))) {
            Producers producers = new Producers(attempt -> receiver.client());

            server.close();
            try (ServerSocket silent = new ServerSocket(port, 0, InetAddress.getLoopbackAddress())) {
                silent.setSoTimeout(60_000);
                producers.deliver(Producers.events("first", 1, random));
                try (Socket unanswered = silent.accept()) {
                    assertThat(unanswered.getInputStream().readNBytes(4))
                            .asString()
                            .isEqualTo("POST");
                    producers.deliver(Producers.events("silent", events, random));
                    assertThat(count(database.jdbc(), "event_receipts_outbox where state = 'sending'"))
                            .as("requests that still wait")
                            .isPositive();
                }
            }
            producers.deliver(Producers.events("down", events, random));

            String waiting = "event_receipts_outbox where state <> 'confirmed'";
            assertThat(producers.counted(Producers.UNAVAILABLE)).isZero();
            assertThat(count(database.jdbc(), waiting)).isEqualTo(2 * events + 1);

            server = new WebServer(port, this::answer);
            await().atMost(Duration.ofMinutes(5)).until(() -> count(database.jdbc(), waiting) == 0);
            assertThat(processed).hasSize(2 * events + 1);
        }
    }
}
