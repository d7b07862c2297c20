package dev.eventreceipts.bench;

import dev.eventreceipts.fixtures.PackagedReceiver;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;

/**
 * From a Kafka record to its committed row: a list listener beside hand-written {@code @KafkaListener} methods. Then
 * counts the statements of each database, without shards and with two shards. Each contender has its own topic, so that
 * the contenders can take turns.
 */
final class TopicBenchmark {

    private static final int RECORDS = Integer.getInteger("bench.records", 10_000);
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 3);
    private static final int PARTITIONS = 4;
    private static final int KEYS = 1_000;

    /** A short form of Stripe's event, so that the list listener of {@link Benchmark} can read it. */
    private static final String EVENT = """
            {"id":"%s","object":"event","type":"invoice.paid","api_version":"2025-03-31.basil","created":%d,\
            "data":{"object":{"id":"in_%s","customer":"%s","amount_paid":2621500}}}""";

    private final String brokers;
    private final Databases databases;
    private final Producer<String, String> producer;
    private final List<PackagedReceiver> applications = new ArrayList<>();

    private TopicBenchmark(String brokers, Databases databases, Producer<String, String> producer) {
        this.brokers = brokers;
        this.databases = databases;
        this.producer = producer;
    }

    public static void main(String[] args) throws Exception {
        Path listener = Databases.build("listener");
        Path handwritten = Databases.build("handwritten");
        var broker = new EmbeddedKafkaKraftBroker(1, PARTITIONS, "orders", "single", "batches", "unsharded", "sharded");
        broker.brokerProperties(
                Map.of("transaction.state.log.replication.factor", "1", "transaction.state.log.min.isr", "1"));
        broker.afterPropertiesSet();
        Map<String, Object> producing = KafkaTestUtils.producerProps(broker);
        producing.put("transactional.id", "benchmark");
        try (Databases databases = new Databases();
                var producer = new KafkaProducer<>(producing, new StringSerializer(), new StringSerializer())) {
            databases
                    .jdbc("postgres")
                    .sql("create extension pg_stat_statements")
                    .update();
            producer.initTransactions();
            var benchmark = new TopicBenchmark(broker.getBrokersAsString(), databases, producer);
            try {
                benchmark.compareRates(listener, handwritten);
                benchmark.compareStatements(listener);
            } finally {
                benchmark.stopApplications();
            }
        } finally {
            broker.destroy();
        }
    }

    private void compareRates(Path listenerJar, Path handwrittenJar) throws Exception {
        Contender listener = startListener(listenerJar, "orders", 1, 1);
        Contender handwritten = start(
                handwrittenJar,
                "handwritten",
                Map.of(
                        "SPRING_PROFILES_ACTIVE", "kafka",
                        "SPRING_KAFKA_CONSUMER_AUTOOFFSETRESET", "earliest",
                        "SPRING_KAFKA_CONSUMER_ISOLATIONLEVEL", "read_committed"));
        handwritten.jdbc().sql("create unique index on payment (event_id)").update();
        listener.warmUp(() -> measureRate("orders", listener));
        handwritten.warmUp(() -> measureRate("single", handwritten));
        handwritten.warmUp(() -> measureRate("batches", handwritten));
        List<double[]> rounds = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            double list = measureRate("orders", listener);
            double single = measureRate("single", handwritten);
            double batches = measureRate("batches", handwritten);
            rounds.add(new double[] {list, single, batches, list / single, list / batches});
        }
        System.out.printf(
                """

                Java %s, records a second, medians of %d rounds of %,d records
                list listener                                %,8.0f
                hand-written, a transaction for each record  %,8.0f (list listener / hand-written: %.2f)
                hand-written, batches                        %,8.0f (list listener / hand-written: %.2f)

                """,
                Runtime.version(),
                ROUNDS,
                RECORDS,
                Benchmark.median(rounds, 0),
                Benchmark.median(rounds, 1),
                Benchmark.median(rounds, 3),
                Benchmark.median(rounds, 2),
                Benchmark.median(rounds, 4));
    }

    private void compareStatements(Path jar) {
        double unsharded = countStatements(jar, "unsharded", 1).get(0)[0];
        List<double[]> shards = countStatements(jar, "sharded", 2);
        System.out.printf("%nStatements for %,d records with %,d keys%n", RECORDS, KEYS);
        System.out.printf("one database %,8.0f%n", unsharded);
        for (int i = 0; i < shards.size(); i++) {
            double[] shard = shards.get(i);
            System.out.printf(
                    "shard %d/%d    %,8.0f (%.0f%% of one database's statements, for %.0f%% of the records)%n",
                    i + 1, shards.size(), shard[0], 100 * shard[0] / unsharded, 100 * shard[1] / RECORDS);
        }
    }

    /**
     * Starts new instances, because a database remembers its shard, and so that all instances are equally warm.
     *
     * @return the statements and the rows of each database
     */
    private List<double[]> countStatements(Path jar, String topic, int shards) {
        stopApplications();
        List<Contender> instances = new ArrayList<>();
        for (int shard = 1; shard <= shards; shard++) {
            instances.add(startListener(jar, topic, shard, shards));
        }
        consume(topic, instances); // The instances join their groups and warm up.
        List<double[]> counts = instances.stream()
                .map(each -> new double[] {each.countStatements(), each.countRowsAfter(0)})
                .toList();
        consume(topic, instances);
        for (int i = 0; i < shards; i++) {
            counts.get(i)[0] = instances.get(i).countStatements() - counts.get(i)[0];
            counts.get(i)[1] = instances.get(i).countRowsAfter(0) - counts.get(i)[1];
        }
        return counts;
    }

    private double measureRate(String topic, Contender contender) {
        double rate = consume(topic, List.of(contender));
        System.out.printf("topic %s: %,.0f records a second%n", topic, rate);
        contender.jdbc().sql("vacuum analyze").update(); // now, and not while another contender is measured
        return rate;
    }

    /**
     * Sends new events in one Kafka transaction, so that the producer does not compete with the consumers for a
     * processor. The sequence of keys is always the same.
     *
     * @return records a second, from the commit of that transaction to the commit of the last row
     */
    private double consume(String topic, List<Contender> contenders) {
        Map<Contender, Long> lastRows = contenders.stream().collect(Collectors.toMap(each -> each, Contender::lastRow));
        Set<String> ids = new HashSet<>();
        producer.beginTransaction();
        for (int i = 0; i < RECORDS; i++) {
            String id = "evt_" + UUID.randomUUID();
            String key = "cus_" + i % KEYS;
            ids.add(id);
            String event = EVENT.formatted(id, Instant.now().getEpochSecond(), UUID.randomUUID(), key);
            producer.send(new ProducerRecord<>(topic, key, event));
        }
        producer.flush();
        Instant start = Instant.now();
        producer.commitTransaction();
        Instant end = Collections.max(Contender.awaitRows(lastRows, ids).values());
        return RECORDS / Contender.secondsBetween(start, end);
    }

    private Contender startListener(Path jar, String topic, int shard, int shards) {
        String prefix = "EVENTRECEIPTS_TOPICS_" + topic.toUpperCase(Locale.ROOT);
        Map<String, String> settings = new HashMap<>();
        settings.put("SPRING_PROFILES_ACTIVE", "batches");
        settings.put("WEBHOOK_SECRET", Webhook.SECRET);
        settings.put(prefix + "_PRODUCER", "stripe");
        settings.put(prefix + "_GROUP", topic);
        if (shards > 1) {
            settings.put(prefix + "_SHARD", shard + "/" + shards);
        }
        return start(jar, topic + shard, settings);
    }

    private Contender start(Path jar, String database, Map<String, String> settings) {
        databases.create(database);
        databases.jdbc(database).sql(Contender.TABLE).update();
        Map<String, String> environment = new HashMap<>(settings);
        environment.put("SPRING_KAFKA_BOOTSTRAPSERVERS", brokers);
        environment.put("SPRING_THREADS_VIRTUAL_ENABLED", "false"); // Spring Boot's default
        PackagedReceiver application = databases.launch(jar, database, environment);
        applications.add(application);
        application.awaitReadiness();
        return new Contender(databases, database, application.process(), application.port(), "");
    }

    private void stopApplications() {
        applications.forEach(PackagedReceiver::close);
        applications.clear();
    }
}
