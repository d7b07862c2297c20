package dev.eventreceipts.bench;

import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/**
 * First deliveries per second with and without a target, and how fast the target then gets what waits for it. With
 * {@code -Dbench.topic=true}, the target is a Kafka topic.
 */
final class OutboxBenchmark {

    private static final Duration TIME = Duration.ofSeconds(Integer.getInteger("bench.seconds", 5));
    private static final Duration WARM_UP = Duration.ofSeconds(Integer.getInteger("bench.warm-up", 60));
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 5);

    private static final EmbeddedKafkaKraftBroker BROKER = new EmbeddedKafkaKraftBroker(1, 1, "bench");

    private OutboxBenchmark() {}

    public static void main(String[] args) throws Exception {
        try (WebServer target = new WebServer(WebServer.answer(204));
                Databases databases = new Databases();
                PackagedReceiver without = databases.receiver("plain");
                PackagedReceiver with = databases.receiver("delivering", settings(target.port()))) {
            run(without, with, databases);
        } finally {
            BROKER.destroy();
        }
    }

    private static Map<String, String> settings(int port) throws IOException {
        Path contracts =
                Files.createDirectories(Path.of("target/bench-contracts").toAbsolutePath());
        Files.writeString(
                contracts.resolve("orders.yaml"),
                Files.readString(Path.of("src/main/resources/dev/eventreceipts/core/revision/orders-projection.yaml"))
                        + "\ndeliver-to: bench\n");
        if (Boolean.getBoolean("bench.topic")) {
            BROKER.afterPropertiesSet();
            return Map.of(
                    "EVENTRECEIPTS_CONTRACTS",
                    contracts.toString(),
                    "SPRING_KAFKA_BOOTSTRAPSERVERS",
                    BROKER.getBrokersAsString(),
                    "EVENTRECEIPTS_TARGETS_BENCH_TOPIC",
                    "bench");
        }
        return Map.of(
                "EVENTRECEIPTS_CONTRACTS",
                contracts.toString(),
                "EVENTRECEIPTS_TARGETS_BENCH_URL",
                "http://127.0.0.1:" + port + "/",
                "EVENTRECEIPTS_TARGETS_BENCH_IDEMPOTENT",
                System.getProperty("bench.idempotent", "true"));
    }

    private static void run(PackagedReceiver without, PackagedReceiver with, Databases databases) throws IOException {
        for (PackagedReceiver each : List.of(without, with)) {
            each.awaitReadiness();
            Load.first(each.port(), 32, WARM_UP.dividedBy(2));
        }
        List<double[]> rounds = new ArrayList<>();
        drain(with, databases);
        for (int round = 0; round < ROUNDS; round++) {
            double withoutTarget = Load.first(without.port(), 32, TIME).rate();
            double withTarget = Load.first(with.port(), 32, TIME).rate();
            double[] drain = drain(with, databases);
            rounds.add(
                    new double[] {withoutTarget, withTarget, withTarget / withoutTarget, drain[0], drain[1], drain[2]});
        }
        System.out.printf(
                "Medians of %d rounds: %,.0f first deliveries per second without a target, %,.0f with one, ratio %.2f.%n"
                        + "Then %,.0f messages per second, with %.0f µs each in the JVM and %.0f in the database.%n",
                Stream.concat(
                                Stream.of(ROUNDS),
                                IntStream.range(0, 6).mapToObj(figure -> Benchmark.median(rounds, figure)))
                        .toArray());
    }

    /** Waits until the target has everything; returns messages per second, and the processor time for one. */
    private static double[] drain(PackagedReceiver receiver, Databases databases) {
        JdbcClient jdbc = databases.jdbc("delivering");
        long start = System.nanoTime();
        double receiverCpu = Databases.cpuSeconds(receiver.process());
        double databaseCpu = databases.cpuSeconds();
        long messages = waiting(jdbc);
        while (waiting(jdbc) > 0) {
            LockSupport.parkNanos(500_000_000);
        }
        return new double[] {
            messages / ((System.nanoTime() - start) / 1e9),
            (Databases.cpuSeconds(receiver.process()) - receiverCpu) * 1e6 / messages,
            (databases.cpuSeconds() - databaseCpu) * 1e6 / messages
        };
    }

    private static long waiting(JdbcClient jdbc) {
        return jdbc.sql("select count(*) from event_receipts_outbox where state in ('pending', 'sending')")
                .query(Long.class)
                .single();
    }
}
