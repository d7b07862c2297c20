package dev.eventreceipts.inbound.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.InstanceTable;
import dev.eventreceipts.fixtures.KafkaBrokers;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;
import tools.jackson.databind.JsonNode;

/** Topics that cannot be read, or must not be read, and records that are gone. Each test has its own topics. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
@Tag("slowest")
class TopicProblemIntegrationTests {

    private static EmbeddedKafkaKraftBroker broker;
    private static Admin admin;
    private static Producer<byte[], byte[]> records;

    @BeforeAll
    static void startBroker() {
        broker = new EmbeddedKafkaKraftBroker(
                1,
                2,
                "denied",
                "expiring",
                "transactional",
                "aborted",
                "grouped",
                "growing",
                "taken",
                "whole",
                "small",
                "blocked");
        broker.brokerProperties(Map.of(
                "group.initial.rebalance.delay.ms", "0",
                "transaction.state.log.replication.factor", "1",
                "transaction.state.log.min.isr", "1",
                "transaction.state.log.num.partitions", "1",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true"));
        KafkaBrokers.start(broker);
        admin = Admin.create(Map.of("bootstrap.servers", broker.getBrokersAsString()));
        records = createProducer(Map.of());
    }

    @AfterAll
    static void stopBroker() {
        records.close();
        admin.close();
        broker.destroy();
    }

    @Test
    void missingOrDeniedTopicIsOneCriticalIncidentUntilItIsRead() throws Exception {
        var topic = new ResourcePattern(ResourceType.TOPIC, "denied", PatternType.LITERAL);
        var denial =
                new AclBinding(topic, new AccessControlEntry("User:*", "*", AclOperation.READ, AclPermissionType.DENY));
        var rest =
                new AclBinding(topic, new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.ALLOW));
        admin.createAcls(List.of(denial, rest)).all().get();
        String waiting = send("denied", 0);

        try (RunningReceiver receiver =
                start(OnH2.Database.newDatabase(), "topics.denied.group=a", "topics.misspelt.group=b")) {
            awaitChecked(receiver, () -> incidents(receiver).size() == 2);

            assertThat(incidents(receiver))
                    .extracting(TopicProblemIntegrationTests::summarize)
                    .satisfiesExactlyInAnyOrder(
                            each -> assertThat(each).startsWith("critical topic-unreadable denied: The brokers deny"),
                            each -> assertThat(each).startsWith("critical topic-unreadable misspelt: It does not"));
            assertThat(receiver.client().get("/actuator/health/readiness").status())
                    .isEqualTo(200);
            assertThat(receiver.client().get("/actuator/health").status()).isEqualTo(200);

            admin.deleteAcls(List.of(denial.toFilter())).all().get();
            broker.addTopics("misspelt");
            awaitChecked(receiver, () -> incidents(receiver).isEmpty());
            assertThat(isRecorded(receiver, waiting)).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "spring.kafka.bootstrap-servers=127.0.0.1:1, No broker answers",
        "spring.kafka.bootstrap-servers=kafka.invalid:9092, (ConfigException)",
        "spring.kafka.consumer.properties.fetch.min.bytes=many, (ConfigException)"
    })
    void otherProblemIsAnIncidentAfterAMinute(String setting, String advice) {
        assertThatProblemIsAnIncidentAfterAMinute("whole", setting, advice);
    }

    private static void assertThatProblemIsAnIncidentAfterAMinute(String topic, String setting, String advice) {
        try (RunningReceiver receiver =
                start(OnH2.Database.newDatabase(), "topics." + topic + ".group=absent", setting)) {
            receiver.cancelTasksOf(TopicReaderManager.class);
            TopicReaderManager topics = receiver.bean(TopicReaderManager.class);
            topics.checkTopics(Instant.now());
            awaitHeartbeat(receiver);
            assertThat(incidents(receiver)).isEmpty();

            topics.checkTopics(Instant.now().plusSeconds(60));
            awaitHeartbeat(receiver);

            assertThat(incidents(receiver))
                    .singleElement()
                    .satisfies(
                            each -> assertThat(summarize(each)).contains("critical topic-unreadable " + topic, advice));
            assertThat(receiver.client().get("/actuator/health/readiness").status())
                    .isEqualTo(200);
        }
    }

    @Test
    void restartClosesTheIncidentOnlyIfTheTopicIsRemoved() {
        String database = PostgresServer.newDatabase();
        try (RunningReceiver receiver = start(database, "topics.never.group=a")) {
            awaitChecked(receiver, () -> incidents(receiver).size() == 1);
        }
        try (RunningReceiver restarted =
                start(database, "topics.never.group=a", "spring.kafka.bootstrap-servers=127.0.0.1:1")) {
            awaitHeartbeat(restarted);
            assertThat(incidents(restarted)).hasSize(1);
        }
        try (RunningReceiver withoutTopic = start(database)) {
            assertThat(incidents(withoutTopic)).isEmpty();
        }
    }

    @Test
    void consumerThatKeepsFailingAfterItsStartIsAnIncident() {
        try (RunningReceiver receiver = start(
                OnH2.Database.newDatabase(),
                "topics.whole.group=without-offset",
                "spring.kafka.consumer.auto-offset-reset=none")) {
            receiver.cancelTasksOf(TopicReaderManager.class);
            TopicReaderManager topics = receiver.bean(TopicReaderManager.class);
            AtomicLong seconds = new AtomicLong();

            await().pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
                topics.checkTopics(Instant.now().plusSeconds(seconds.addAndGet(20)));
                assertThat(incidents(receiver))
                        .map(TopicProblemIntegrationTests::summarize)
                        .singleElement()
                        .asString()
                        .contains("Its consumer keeps failing (NO_OFFSET)");
            });
        }
    }

    @Test
    void expiredRecordsAreAnIncidentUntilAPersonDismissesIt() throws Exception {
        var partition = new TopicPartition("expiring", 0);
        try (RunningReceiver receiver = start(PostgresServer.newDatabase(), "topics.expiring.group=expiring")) {
            await().until(() -> committed("expiring").containsKey(partition));
            TopicReaderManager topics = receiver.bean(TopicReaderManager.class);
            topics.stop();
            List<String> ids =
                    Stream.generate(() -> send("expiring", 0)).limit(5).toList();
            admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(3)))
                    .all()
                    .get();
            topics.start();

            await().until(() -> isRecorded(receiver, ids.get(4)));
            assertThat(ids).map(id -> isRecorded(receiver, id)).containsExactly(false, false, false, true, true);
            JsonNode incident = incidents(receiver).get(0);
            assertThat(summarize(incident)).startsWith("critical events-missing topic:expiring: Kafka has removed");
            assertThat(incident.path("count").intValue()).isEqualTo(3);

            receiver.client()
                    .postJson(
                            "/incidents/" + incident.path("id").asString() + "/dismiss", "{\"reason\":\"sent again\"}");
            assertThat(incidents(receiver)).isEmpty();
        }
    }

    @Test
    void withLatestOnlyANewGroupSkipsRecordsAndAnAddedPartitionIsReadWhole() throws Exception {
        broker.addTopics("added");
        String database = PostgresServer.newDatabase();
        String topic = "topics.added.group=added";
        String latest = "spring.kafka.consumer.auto-offset-reset=latest";
        List<String> old = List.of(send("added", 0), send("added", 1));
        try (RunningReceiver failed = start(database, topic, latest, "spring.kafka.bootstrap-servers=127.0.0.1:1")) {
            await().until(() -> !failed.bean(JdbcTemplate.class)
                    .queryForList("select name from event_receipts_topic")
                    .isEmpty());
        }
        // Another instance has just started with its own partition.
        admin.alterConsumerGroupOffsets("added", Map.of(new TopicPartition("added", 0), new OffsetAndMetadata(1)))
                .all()
                .get();
        readOneRecord(database, "added", latest);

        admin.createPartitions(Map.of("added", NewPartitions.increaseTo(3)))
                .all()
                .get();
        String first = send("added", 2);

        try (RunningReceiver restarted = start(database, topic, latest)) {
            await().until(() -> committed("added").size() == 3);
            String second = send("added", 2);
            await().until(() -> isRecorded(restarted, second));
            assertThat(isRecorded(restarted, first)).isTrue();
            assertThat(old).noneMatch(id -> isRecorded(restarted, id));
            assertThat(incidents(restarted)).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"earliest, 0, true, 0", "earliest, 2, false, 1", "latest, 0, false, 1"})
    void forgottenOffsetsOpenAnIncidentUnlessReadingStartsAtZero(
            String reset, int removed, boolean isRead, int incidents) throws Exception {
        String topic = "forgotten-" + reset + removed;
        String setting = "spring.kafka.consumer.auto-offset-reset=" + reset;
        String database = PostgresServer.newDatabase();
        broker.addTopics(topic);
        readOneRecord(database, topic, setting);
        String duringDowntime = send(topic, 0);
        admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(removed)))
                .all()
                .get();
        await().until(() -> countMembers(topic) == 0);
        admin.deleteConsumerGroups(List.of(topic)).all().get();

        try (RunningReceiver restarted = start(database, "topics.%1$s.group=%1$s".formatted(topic), setting)) {
            awaitNewRecord(restarted, topic);

            assertThat(isRecorded(restarted, duringDowntime)).isEqualTo(isRead);
            assertThat(incidents(restarted))
                    .hasSize(incidents)
                    .allSatisfy(incident -> assertThat(summarize(incident)).contains("events-missing topic:" + topic));
        }
    }

    /** Runs an instance, whose group has the name of the topic, until it has read a new record. */
    private static void readOneRecord(String database, String topic, String setting) {
        try (RunningReceiver receiver = start(database, "topics.%1$s.group=%1$s".formatted(topic), setting)) {
            awaitNewRecord(receiver, topic);
        }
    }

    private static void awaitNewRecord(RunningReceiver receiver, String topic) {
        await().until(() -> committed(topic).size() == 2);
        String id = send(topic, 0);
        await().until(() -> isRecorded(receiver, id));
    }

    /** Both a rebalance and a stop take the partition from a consumer that has polled, but not stored, its records. */
    @Test
    void recordsThatCannotBeStoredAreNotCommitted(CapturedOutput output) throws Exception {
        String database = PostgresServer.newDatabase();
        var partition = new TopicPartition("blocked", 0);
        List<String> ids;
        try (RunningReceiver first = start(database, "topics.blocked.group=blocked")) {
            await().until(() -> committed("blocked").containsKey(partition));
            PostgresServer.execute(database, """
                    create function fail() returns trigger language plpgsql
                        as 'begin raise exception using errcode = ''disk_full''; end';
                    create trigger full_disk before insert on event_receipts_event execute function fail()""");
            ids = Stream.generate(() -> send("blocked", 0)).limit(3).toList();
            await().until(() -> output.getAll().contains("The topic blocked is blocked"));

            try (RunningReceiver second = start(database, "topics.blocked.group=blocked")) {
                await().until(() -> countMembers("blocked") == 2);
                assertThat(ids).noneMatch(id -> isRecorded(first, id) || isRecorded(second, id));
            }
        }
        assertThat(committed("blocked").get(partition).offset()).isZero();

        PostgresServer.execute(database, "drop trigger full_disk on event_receipts_event");
        try (RunningReceiver restarted = start(database, "topics.blocked.group=blocked")) {
            await().until(() -> ids.stream().allMatch(id -> isRecorded(restarted, id)));
        }
    }

    /** By default, a single broker cannot create the topic of the offsets, but still describes all other topics. */
    @Test
    void groupWithoutACoordinatorIsAnIncident() {
        var single = new EmbeddedKafkaKraftBroker(1, 1, "orders");
        single.brokerProperties(Map.of("offsets.topic.replication.factor", "3"));
        KafkaBrokers.start(single);
        try {
            assertThatProblemIsAnIncidentAfterAMinute(
                    "orders", "spring.kafka.bootstrap-servers=" + single.getBrokersAsString(), "No broker answers");
        } finally {
            single.destroy();
        }
    }

    /** The marker takes an offset, but is no record. */
    @Test
    void groupCommitsTheOffsetBehindTheMarkerOfATransaction() {
        var partition = new TopicPartition("transactional", 0);
        try (Producer<byte[], byte[]> producer = createProducer(Map.of("transactional.id", "shop"));
                RunningReceiver receiver = start(OnH2.Database.newDatabase(), "topics.transactional.group=markers")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(toRecord("transactional", 0, "committed"));
            producer.commitTransaction();

            await().until(() -> isRecorded(receiver, "committed"));
            await().until(() -> committed("markers").get(partition).offset() == 2);
        }
    }

    @Test
    void groupCommitsThePositionBehindAnAbortedTransaction() {
        var partition = new TopicPartition("aborted", 0);
        try (Producer<byte[], byte[]> producer = createProducer(Map.of("transactional.id", "aborting"));
                RunningReceiver receiver = start(OnH2.Database.newDatabase(), "topics.aborted.group=idle")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(toRecord("aborted", 0, "aborted"));
            producer.flush();
            producer.abortTransaction();

            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(committed("idle").get(partition))
                            .extracting(OffsetAndMetadata::offset)
                            .isEqualTo(2L));
            assertThat(isRecorded(receiver, "aborted")).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "own, spring.kafka.consumer.group-id=ignored, own",
        "late, spring.kafka.consumer.auto-offset-reset=latest, late",
        "warehouse, topics.grouped.shard=2/2, warehouse-shard-2-of-2"
    })
    void groupIsTheTopicsWithItsShard(String configured, String setting, String group) {
        String old = send("grouped", 1);
        try (RunningReceiver receiver =
                start(OnH2.Database.newDatabase(), "topics.grouped.group=" + configured, setting)) {
            await().until(() -> !committed(group).isEmpty());
            String next = send("grouped", 1);

            await().until(() -> isRecorded(receiver, next));
            assertThat(isRecorded(receiver, old)).isEqualTo(!setting.endsWith("latest"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "topics.whole.name=whole, spring.application.name=, has no consumer group",
        "topics.whole.shard=1/2, spring.kafka.consumer.group-id=boot, offsets with event-receipts.topics.whole.group=boot",
        "topics.other.name=whole, spring.application.name=warehouse, offsets with event-receipts.topics.other.group=warehouse",
        "topics.whole.shard=1/2 topics.whole.group=a, spring.kafka.consumer.properties.group.protocol=consumer, group.protocol=classic",
        "topics.whole.group=a, spring.kafka.consumer.properties.auto.offset.reset=by_duration:PT1H, must be earliest",
        "topics.whole.name=whole, topics.other.name=whole, names the topic whole twice"
    })
    void settingThatCannotBeObeyedFailsStartup(String topic, String setting, String message) {
        assertThatThrownBy(() -> start(OnH2.Database.newDatabase(), (topic + " " + setting).split(" "))
                        .close())
                .hasStackTraceContaining(message);
    }

    @Test
    void producerOfATopicCannotBeForwarded() {
        assertThatThrownBy(() -> start(
                                OnH2.Database.newDatabase(),
                                "topics.whole.producer=shop",
                                "producers.shop.webhook.id={/id}",
                                "producers.shop.forward-to=http://localhost:1")
                        .close())
                .hasStackTraceContaining("must not name a producer with forward-to");
    }

    @Test
    void databaseThatHasReadATopicRejectsAnotherShardOfIt() {
        String database = PostgresServer.newDatabase();
        try (RunningReceiver receiver =
                start(database, "topics.whole.group=first", "topics.grouped.group=first", "topics.grouped.shard=1/2")) {
            receiver.runTasksOf(TopicReaderManager.class);
            await().until(() -> !committed("first-shard-1-of-2").isEmpty());
        }

        assertThatThrownBy(() -> start(database, "topics.whole.group=first", "topics.whole.shard=1/2")
                        .close())
                .hasStackTraceContaining(
                        "the topic whole without a shard, but is now configured to read it as shard 1/2");
        assertThatThrownBy(() -> start(database, "topics.grouped.group=first", "topics.grouped.shard=2/2")
                        .close())
                .hasStackTraceContaining("as shard 1/2, but is now configured to read it as shard 2/2");
        assertThatThrownBy(() -> start(database, "topics.grouped.group=first").close())
                .hasStackTraceContaining("as shard 1/2, but is now configured to read it without a shard");
    }

    @Test
    void shardStopsWhenThePartitionsChangeUntilAPersonAcceptsThat() throws Exception {
        try (RunningReceiver receiver =
                start(PostgresServer.newDatabase(), "topics.growing.group=growing", "topics.growing.shard=1/2")) {
            String before = send("growing", 0);
            await().until(() -> isRecorded(receiver, before));

            admin.createPartitions(Map.of("growing", NewPartitions.increaseTo(3)))
                    .all()
                    .get();
            awaitChecked(receiver, () -> incidents(receiver).size() == 1);
            String advice = incidents(receiver).get(0).path("detail").asString();
            assertThat(advice).startsWith("It has 3 partitions instead of 2");
            assertThat(countMembers("growing-shard-1-of-2")).isZero();

            String after = send("growing", 0);
            receiver.bean(JdbcTemplate.class).update(advice.substring(advice.indexOf("update ")));
            awaitChecked(receiver, () -> incidents(receiver).isEmpty() && isRecorded(receiver, after));
        }
    }

    @Test
    void secondDatabaseDoesNotReadTheSameShardUntilTheOffsetsAreReset() throws Exception {
        String[] shard = {"topics.taken.group=taken", "topics.taken.shard=1/2"};
        var partition = new TopicPartition("taken", 0);
        try (RunningReceiver first = start(PostgresServer.newDatabase(), shard)) {
            String id = send("taken", 0);
            await().until(() -> isRecorded(first, id));
        }
        String waiting = send("taken", 0);

        try (RunningReceiver second = start(PostgresServer.newDatabase(), shard)) {
            awaitChecked(second, () -> incidents(second).size() == 1);
            assertThat(summarize(incidents(second).get(0))).contains("Another database has read the shard 1/2");
            assertThat(countMembers("taken-shard-1-of-2")).isZero();

            admin.alterConsumerGroupOffsets("taken-shard-1-of-2", Map.of(partition, new OffsetAndMetadata(1)))
                    .all()
                    .get();
            awaitChecked(second, () -> incidents(second).isEmpty() && isRecorded(second, waiting));
        }
    }

    @Test
    void topicWithFewerPartitionsThanShardsIsNotRead() {
        try (RunningReceiver receiver =
                start(OnH2.Database.newDatabase(), "topics.small.group=small", "topics.small.shard=1/3")) {
            awaitChecked(receiver, () -> incidents(receiver).size() == 1);

            assertThat(summarize(incidents(receiver).get(0))).contains("fewer partitions (2) than shards (3)");
        }
    }

    /** @param settings those that do not begin with {@code spring} are below {@code event-receipts} */
    private static RunningReceiver start(String database, String... settings) {
        String servers = "spring.kafka.bootstrap-servers=";
        boolean hasServers = Stream.of(settings).anyMatch(each -> each.startsWith(servers));
        return RunningReceiver.start(
                database,
                Stream.concat(
                                hasServers ? Stream.empty() : Stream.of(servers + broker.getBrokersAsString()),
                                Stream.of(settings))
                        .map(each -> (each.startsWith("spring.") ? "--" : "--event-receipts.") + each)
                        .toArray(String[]::new));
    }

    /** Checks the topics again and again, so that the test need not wait for the periodic check. */
    private static void awaitChecked(RunningReceiver receiver, Callable<Boolean> condition) {
        await().pollInterval(Duration.ofSeconds(1)).until(() -> {
            receiver.runTasksOf(TopicReaderManager.class);
            return condition.call();
        });
    }

    /** The first heartbeat may have been on its way already, so this waits for the second. */
    private static void awaitHeartbeat(RunningReceiver receiver) {
        InstanceTable instances = receiver.bean(InstanceTable.class);
        for (int i = 0; i < 2; i++) {
            Instant last = instances.list().get(0).heartbeatAt();
            await().until(() -> instances.list().get(0).heartbeatAt().isAfter(last));
        }
    }

    private static List<JsonNode> incidents(RunningReceiver receiver) {
        return receiver.client().get("/incidents").items().valueStream().toList();
    }

    private static String summarize(JsonNode incident) {
        return "%s %s %s: %s"
                .formatted(Stream.of("severity", "kind", "subject", "detail")
                        .map(name -> incident.path(name).asString())
                        .toArray());
    }

    private static boolean isRecorded(RunningReceiver receiver, String id) {
        return !receiver.client().items("/receipts", id).isEmpty();
    }

    private static Map<TopicPartition, OffsetAndMetadata> committed(String group)
            throws ExecutionException, InterruptedException {
        return admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
    }

    private static int countMembers(String group) throws ExecutionException, InterruptedException {
        return admin.describeConsumerGroups(List.of(group))
                .all()
                .get()
                .get(group)
                .members()
                .size();
    }

    /** Sends a new event, and returns its id. */
    private static String send(String topic, int partition) {
        String id = ReceiverClient.newId();
        records.send(toRecord(topic, partition, id));
        records.flush();
        return id;
    }

    private static ProducerRecord<byte[], byte[]> toRecord(String topic, int partition, String id) {
        var record = new ProducerRecord<byte[], byte[]>(
                topic, partition, null, ReceiverClient.data(1, "paid").getBytes(UTF_8));
        ReceiverClient.headers(id)
                .forEach((name, value) -> record.headers().add(name.replace("ce-", "ce_"), value.getBytes(UTF_8)));
        return record;
    }

    private static Producer<byte[], byte[]> createProducer(Map<String, Object> settings) {
        Map<String, Object> all = KafkaTestUtils.producerProps(broker);
        all.putAll(settings);
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }
}
