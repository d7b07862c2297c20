package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.faults.Proxy.Network;
import dev.eventreceipts.fixtures.KafkaBrokers;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.ReceiverClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;

/** An instance that is killed, loses its database, or meets a large backlog while it reads a Kafka topic. */
class TopicFaultTests {

    /** Between two kills. */
    private static final int EVENTS = 1_820;

    /** Every twentieth event has a schema version that the contract does not accept. */
    private static final int REJECTED = 20;

    @TempDir
    Path directory;

    private final Random random = Scale.random();

    @Test
    void everyRecordHasItsReceiptOrItsRejection() throws Exception {
        int kills = Scale.of(10);
        int events = kills * EVENTS;
        EmbeddedKafkaKraftBroker broker = new EmbeddedKafkaKraftBroker(1, 2, "orders");
        KafkaBrokers.start(broker);
        try (Database database = new Database(directory.resolve("postgres"));
                Proxy proxy = new Proxy(database.port());
                Producer<byte[], byte[]> producer = new KafkaProducer<>(
                        KafkaTestUtils.producerProps(broker), new ByteArraySerializer(), new ByteArraySerializer())) {
            Map<String, String> environment = new HashMap<>(Database.environment(proxy.port()));
            environment.put("SPRING_KAFKA_BOOTSTRAPSERVERS", broker.getBrokersAsString());
            environment.put("SPRING_KAFKA_CONSUMER_PROPERTIES_SESSION_TIMEOUT_MS", "6000");
            environment.put("EVENTRECEIPTS_TOPICS_ORDERS_GROUP", "event-receipts");
            PackagedReceiver receiver = PackagedReceiver.start(directory, environment);
            try {
                JdbcClient jdbc = database.jdbc();
                for (int round = 0; round < kills; round++) {
                    int first = round * EVENTS;
                    List<Integer> numbers = new ArrayList<>();
                    for (int i = first; i < first + EVENTS; i++) {
                        numbers.add(i);
                        if (i % 10 == 0) {
                            numbers.add(random.nextInt(i + 1)); // a duplicate
                        }
                    }
                    numbers.forEach(number -> producer.send(record(number)));
                    producer.flush();
                    int when = first + random.nextInt(EVENTS * 3 / 4);
                    await().pollInterval(Duration.ofMillis(5))
                            .until(() -> count(jdbc, "receipt") >= when * (REJECTED - 1) / REJECTED);
                    if (round == kills / 2) {
                        proxy.set(Network.CUT);
                        CompletableFuture.runAsync(
                                        () -> proxy.set(Network.UP),
                                        CompletableFuture.delayedExecutor(Scale.of(20), TimeUnit.SECONDS))
                                .join();
                    }
                    receiver.kill();
                    receiver = PackagedReceiver.start(directory, environment);
                }
                await().atMost(Duration.ofMinutes(2))
                        .until(() -> count(jdbc, "receipt") + count(jdbc, "rejection") >= events);
                System.out.printf(
                        "%d kills, %d events: %d receipts, %d rejections%n",
                        kills, events, count(jdbc, "receipt"), count(jdbc, "rejection"));
                assertThat(ids(jdbc, "event")).containsExactlyInAnyOrderElementsOf(expected(events, false));
                assertThat(ids(jdbc, "rejection")).containsExactlyInAnyOrderElementsOf(expected(events, true));
                assertThat(count(jdbc, "receipt"))
                        .isEqualTo(expected(events, false).size());
            } finally {
                receiver.close();
            }
        } finally {
            broker.destroy();
        }
    }

    /** The manual calls this heap enough. With many partitions, one fetch could bring a large part of the backlog. */
    @Test
    @Tag("short")
    void backlogOfLargeRecordsFitsIntoTheHeap() throws Exception {
        EmbeddedKafkaKraftBroker broker = new EmbeddedKafkaKraftBroker(1, 48, "orders");
        KafkaBrokers.start(broker);
        try (Database database = new Database(directory.resolve("postgres"));
                Producer<byte[], byte[]> producer = new KafkaProducer<>(
                        KafkaTestUtils.producerProps(broker), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < 4_000; i++) {
                String lines =
                        "{\"article\":\"tea-12345\",\"count\":12345},".repeat((i < 1_000 ? 110_000 : 20_000) / 38);
                producer.send(record(
                        i,
                        "{\"lines\":[" + lines + "{}],"
                                + ReceiverClient.data(1, "paid").substring(1)));
            }
            producer.flush();
            Map<String, String> environment = new HashMap<>(Database.environment(database.port()));
            environment.put("JDK_JAVA_OPTIONS", "-Xmx256m -XX:+ExitOnOutOfMemoryError");
            environment.put("SPRING_KAFKA_BOOTSTRAPSERVERS", broker.getBrokersAsString());
            environment.put("EVENTRECEIPTS_TOPICS_ORDERS_GROUP", "backlog");

            try (PackagedReceiver receiver = PackagedReceiver.start(directory, environment)) {
                await().atMost(Duration.ofMinutes(3))
                        .until(() -> count(database.jdbc(), "receipt") == 4_000
                                || !receiver.process().isAlive());

                assertThat(count(database.jdbc(), "receipt")).as(receiver::log).isEqualTo(4_000);
            }
        } finally {
            broker.destroy();
        }
    }

    /** The jar is not extracted, because that changes how the compression libraries find their native code. */
    @Test
    @Tag("short")
    void compressedRecordsAreReadWithoutAWarningOfTheJvm() {
        EmbeddedKafkaKraftBroker broker = new EmbeddedKafkaKraftBroker(1, 1, "orders");
        KafkaBrokers.start(broker);
        try {
            List<String> types = List.of("gzip", "snappy", "lz4", "zstd");
            for (String type : types) {
                Map<String, Object> settings = KafkaTestUtils.producerProps(broker);
                settings.put("compression.type", type);
                try (var producer =
                        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
                    producer.send(record(types.indexOf(type) + 1));
                }
            }
            Map<String, String> environment = Map.of(
                    "SPRING_KAFKA_BOOTSTRAPSERVERS",
                    broker.getBrokersAsString(),
                    "EVENTRECEIPTS_TOPICS_ORDERS_GROUP",
                    "compressed");

            try (PackagedReceiver receiver =
                    PackagedReceiver.start(PackagedReceiver.jar(Project.file("target")), directory, environment)) {
                await().atMost(Duration.ofMinutes(1))
                        .untilAsserted(() -> assertThat(
                                        receiver.client().get("/receipts").text())
                                .contains("evt-1", "evt-2", "evt-3", "evt-4"));

                assertThat(receiver.log()).doesNotContain("WARNING:");
            }
        } finally {
            broker.destroy();
        }
    }

    private static ProducerRecord<byte[], byte[]> record(int number) {
        return record(number, ReceiverClient.data(number % REJECTED == 0 ? 99 : 1, "paid"));
    }

    private static ProducerRecord<byte[], byte[]> record(int number, String data) {

        var record = new ProducerRecord<byte[], byte[]>("orders", data.getBytes(StandardCharsets.UTF_8));
        ReceiverClient.headers("evt-" + number)
                .forEach((name, value) ->
                        record.headers().add(name.replace("ce-", "ce_"), value.getBytes(StandardCharsets.UTF_8)));
        return record;
    }

    private static int count(JdbcClient jdbc, String table) {
        return jdbc.sql("select count(*) from event_receipts_" + table)
                .query(Integer.class)
                .single();
    }

    private static List<String> ids(JdbcClient jdbc, String table) {
        return jdbc.sql("select event_id from event_receipts_" + table)
                .query(String.class)
                .list();
    }

    private static List<String> expected(int events, boolean rejected) {
        List<String> ids = new ArrayList<>();
        for (int number = 0; number < events; number++) {
            if ((number % REJECTED == 0) == rejected) {
                ids.add("evt-" + number);
            }
        }
        return ids;
    }
}
