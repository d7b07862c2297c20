package dev.eventreceipts.bench;

import dev.eventreceipts.PackagedReceiver;
import dev.eventreceipts.Receiver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;

/** First deliveries per second from a Kafka topic, and over HTTP to the same receiver. */
final class TopicBenchmark {

    private static final Duration TIME = Duration.ofSeconds(Integer.getInteger("bench.seconds", 5));
    private static final Duration WARM_UP = Duration.ofSeconds(Integer.getInteger("bench.warm-up", 60));
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 5);
    private static final int RECORDS = Integer.getInteger("bench.records", 200_000);

    private TopicBenchmark() {}

    public static void main(String[] args) throws IOException {
        EmbeddedKafkaKraftBroker broker = new EmbeddedKafkaKraftBroker(1, 1, "orders");
        broker.brokerProperties(
                Map.of("transaction.state.log.replication.factor", "1", "transaction.state.log.min.isr", "1"));
        broker.afterPropertiesSet();
        Map<String, Object> producing = KafkaTestUtils.producerProps(broker);
        producing.put("transactional.id", "benchmark");
        Map<String, String> settings = Map.of(
                "SPRING_KAFKA_BOOTSTRAPSERVERS",
                broker.getBrokersAsString(),
                "EVENTRECEIPTS_TOPICS_ORDERS_GROUP",
                "event-receipts");
        try (Databases databases = new Databases();
                PackagedReceiver receiver = databases.receiver("topics", settings);
                Producer<byte[], byte[]> producer =
                        new KafkaProducer<>(producing, new ByteArraySerializer(), new ByteArraySerializer())) {
            receiver.awaitReadiness();
            producer.initTransactions();
            Load.first(receiver.port(), 32, WARM_UP);
            for (int i = 0; i < 3; i++) { // after one, the JIT compiler still takes a tenth of the processors
                consume(producer, receiver.client());
            }
            List<double[]> rounds = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                double requests = Load.first(receiver.port(), 32, TIME).rate();
                double records = consume(producer, receiver.client());
                rounds.add(new double[] {requests, records, records / requests});
            }
            System.out.printf(
                    "Medians of %d rounds: %,.0f first deliveries per second over HTTP, %,.0f from a topic, ratio %.2f%n",
                    ROUNDS, Benchmark.median(rounds, 0), Benchmark.median(rounds, 1), Benchmark.median(rounds, 2));
        } finally {
            broker.destroy();
        }
    }

    /** Records per second, from the moment when all are in the topic: the producer would take one of two processors. */
    private static double consume(Producer<byte[], byte[]> producer, Receiver receiver) {
        long end = count(receiver) + RECORDS;
        producer.beginTransaction();
        byte[] data = Receiver.data(1, "paid").getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < RECORDS; i++) {
            var record = new ProducerRecord<byte[], byte[]>("orders", data);
            Receiver.headers(UUID.randomUUID().toString())
                    .forEach((name, value) ->
                            record.headers().add(name.replace("ce-", "ce_"), value.getBytes(StandardCharsets.UTF_8)));
            producer.send(record);
        }
        producer.commitTransaction();
        long start = System.nanoTime();
        while (count(receiver) < end) {
            LockSupport.parkNanos(50_000_000);
        }
        return RECORDS / ((System.nanoTime() - start) / 1e9);
    }

    private static long count(Receiver receiver) {
        return (long) receiver.get("/actuator/metrics/event_receipts.deliveries")
                .body()
                .at("/measurements/0/value")
                .doubleValue();
    }
}
