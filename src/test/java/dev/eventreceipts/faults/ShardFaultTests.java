package dev.eventreceipts.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.KafkaBrokers;
import dev.eventreceipts.fixtures.PackagedReceiver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;

/** One topic in two shards on two PostgreSQL servers. The first shard has two instances, and the second has one. */
class ShardFaultTests {

    private static final int ACCOUNTS = 40;
    private static final int STEPS = 24;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final Random random = Scale.random();
    private final EmbeddedKafkaKraftBroker broker = new EmbeddedKafkaKraftBroker(1, 4, "steps");
    private final List<PackagedReceiver> instances = new ArrayList<>();

    private int repeatedRecords;

    @BeforeEach
    void startBroker() throws Exception {
        KafkaBrokers.start(broker);
    }

    @AfterEach
    void stopAll() {
        instances.forEach(PackagedReceiver::close);
        broker.destroy();
    }

    @Test
    @Tag("short")
    void eachEventHasOneEffectInTheOrderOfItsKey() throws Exception {
        try (Database first = new Database(directory.resolve("first"));
                Database second = new Database(directory.resolve("second"));
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.getBrokersAsString()));
                Producer<String, String> producer = new KafkaProducer<>(
                        KafkaTestUtils.producerProps(broker), new StringSerializer(), new StringSerializer())) {
            List<Database> databases = List.of(first, second);
            databases.forEach(each -> each.jdbc()
                    .sql("create table effect (place bigserial, account varchar, number integer)")
                    .update());
            launch(first, "1/2");
            PackagedReceiver oneOfTwo = launch(first, "1/2");
            PackagedReceiver onlyOne = launch(second, "2/2");
            instances.forEach(PackagedReceiver::awaitReadiness);
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> findPartitions(admin, 1), List.of("[0]", "[2]")::equals);
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> findPartitions(admin, 2), List.of("[1, 3]")::equals);

            send(producer, 0, STEPS / 2);
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> count(first, "effect") > 0 && count(second, "effect") > 0);
            oneOfTwo.kill();
            onlyOne.kill();
            send(producer, STEPS / 2, STEPS);

            // The surviving instance takes over its own shard, and leaves the other shard's partitions waiting.
            await().atMost(PATIENCE).until(() -> findPartitions(admin, 1), List.of("[0, 2]")::equals);
            await().atMost(PATIENCE).until(() -> findPartitions(admin, 2).isEmpty());
            launch(second, "2/2");

            await().atMost(PATIENCE).until(() -> countDuplicates(first) + countDuplicates(second) >= repeatedRecords);
            await().atMost(PATIENCE).until(() -> count(first, "effect") + count(second, "effect") >= ACCOUNTS * STEPS);
            for (Database database : databases) {
                await().atMost(PATIENCE)
                        .until(() -> count(database, "event_receipts_outbox where state <> 'confirmed'") == 0);
                assertThat(count(database, "effect")).isBetween(ACCOUNTS * STEPS / 4, ACCOUNTS * STEPS * 3 / 4);
            }
            for (int account = 0; account < ACCOUNTS; account++) {
                assertThat(List.of(findSteps(first, account), findSteps(second, account)))
                        .as("the effects of account %d in the two databases", account)
                        .containsExactlyInAnyOrder(
                                IntStream.range(0, STEPS).boxed().toList(), List.of());
            }
        }
    }

    private PackagedReceiver launch(Database database, String shard) {
        Map<String, String> environment = new HashMap<>(Database.environment(database.port()));
        environment.put("SPRING_PROFILES_ACTIVE", "shard");
        environment.put("SPRING_KAFKA_BOOTSTRAPSERVERS", broker.getBrokersAsString());
        environment.put("EVENTRECEIPTS_TOPICS_STEPS_GROUP", "bank");
        environment.put("EVENTRECEIPTS_TOPICS_STEPS_SHARD", shard);
        PackagedReceiver instance = PackagedReceiver.launch(directory, environment);
        instances.add(instance);
        return instance;
    }

    /** Sends these steps of each account. Every third record is followed by an earlier one of its account. */
    private void send(Producer<String, String> producer, int from, int to) {
        for (int step = from; step < to; step++) {
            for (int account = 0; account < ACCOUNTS; account++) {
                producer.send(toRecord(account, step));
                if (random.nextInt(3) == 0) {
                    producer.send(toRecord(account, random.nextInt(step + 1)));
                    repeatedRecords++;
                }
            }
        }
        producer.flush();
    }

    private static ProducerRecord<String, String> toRecord(int account, int step) {
        String data = """
                {"schemaVersion":1,"account":"account-%d","number":%d}""".formatted(account, step);
        var record = new ProducerRecord<>("steps", "account-" + account, data);
        Map<String, String> headers =
                EventBuilder.order().id(account + "-" + step).type("step").headers();
        headers.forEach((name, value) -> record.headers().add(name.replace("ce-", "ce_"), value.getBytes(UTF_8)));
        return record;
    }

    /** The partitions of each member of a shard's consumer group. */
    private static List<String> findPartitions(Admin admin, int shard) throws Exception {
        String group = "bank-shard-" + shard + "-of-2";
        return admin.describeConsumerGroups(List.of(group)).all().get().get(group).members().stream()
                .map(member -> member.assignment().topicPartitions().stream()
                        .map(each -> each.partition())
                        .sorted()
                        .toList()
                        .toString())
                .sorted()
                .toList();
    }

    private static List<Integer> findSteps(Database database, int account) {
        return database.jdbc()
                .sql("select number from effect where account = ? order by place")
                .param("account-" + account)
                .query(Integer.class)
                .list();
    }

    private static int countDuplicates(Database database) {
        return database.jdbc()
                .sql("select coalesce(sum(duplicates), 0) from event_receipts_receipt")
                .query(Integer.class)
                .single();
    }

    private static int count(Database database, String rows) {
        return database.jdbc()
                .sql("select count(*) from " + rows)
                .query(Integer.class)
                .single();
    }
}
