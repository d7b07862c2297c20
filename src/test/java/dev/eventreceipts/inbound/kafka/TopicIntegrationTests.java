package dev.eventreceipts.inbound.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.CloudEventWriter;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.producer.ProducerProperties;
import dev.eventreceipts.core.producer.ProducerProperties.Topic;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.KafkaBrokers;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.inbound.delivery.DeliveryService;
import dev.eventreceipts.support.host.Host;
import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import io.cloudevents.jackson.JsonFormat;
import io.cloudevents.kafka.KafkaMessageFactory;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.JsonNode;

/** Events that come from a Kafka topic, and go on to another. The CloudEvents SDK writes and reads the records. */
class TopicIntegrationTests {

    private static final String SOURCE = "urn:checkout:shop:1";

    /** The schema's id in a registry, {@code order-104} and the first status. */
    private static final byte[] AVRO = "\0\0\0\0\21\22order-104\0".getBytes(StandardCharsets.US_ASCII);

    private static EmbeddedKafkaKraftBroker broker;
    private static RunningReceiver running;
    private static ReceiverClient producer;
    private static ReceiverClient operator;
    private static Producer<byte[], byte[]> records;

    @BeforeAll
    static void start() {
        broker = new EmbeddedKafkaKraftBroker(1, 1, "orders", "events", "steps", "counts");
        // rejects the classic protocol with Kafka's own session timeout of 45 s
        broker.brokerProperties(
                Map.of("group.max.session.timeout.ms", "10000", "group.initial.rebalance.delay.ms", "0"));
        KafkaBrokers.start(broker);
        broker.addTopics(new NewTopic("notes", 1, (short) 1)
                .configs(Map.of("max.message.bytes", "2000", "cleanup.policy", "compact")));
        running = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--spring.config.additional-location=classpath:secured.yaml",
                "--spring.kafka.bootstrap-servers=" + broker.getBrokersAsString(),
                "--event-receipts.contracts=" + Project.file("src/test/resources/topic-contracts"),
                "--event-receipts.topics.orders.producer=shop",
                "--event-receipts.topics.orders.group=event-receipts",
                "--event-receipts.topics.orders.ordered=false",
                "--event-receipts.topics.counts.producer=warehouse",
                "--event-receipts.topics.counts.group=event-receipts",
                "--event-receipts.producers.warehouse.webhook.id={count-id}",
                "--event-receipts.producers.warehouse.webhook.type={/kind}",
                "--event-receipts.targets.events.topic=events",
                "--event-receipts.targets.notes.topic=notes",
                "--event-receipts.targets.steps.topic=steps");
        producer = running.client().as("Bearer shop-token");
        operator = running.client().asOperator("ada");
        records = new KafkaProducer<>(
                KafkaTestUtils.producerProps(broker), new ByteArraySerializer(), new ByteArraySerializer());
    }

    @AfterAll
    static void stop() {
        records.close();
        running.close();
        broker.destroy();
    }

    private static CloudEvent event(String id, String source, int schemaVersion) {
        return CloudEventBuilder.v1()
                .withId(id)
                .withSource(URI.create(source))
                .withType(ReceiverClient.TYPE)
                .withSubject("Bestellung für 50 % \"mehr\"")
                .withExtension("partitionkey", "customer-7")
                .withData(
                        "application/json",
                        ReceiverClient.data(schemaVersion, "paid").getBytes(StandardCharsets.UTF_8))
                .build();
    }

    private static void send(CloudEvent event) {
        records.send(KafkaMessageFactory.createWriter("orders", new byte[0]).writeBinary(event));
    }

    private static JsonNode find(String path, String id) {
        return operator.get(path + "?id=" + ReceiverClient.encode(id)).items();
    }

    private static JsonNode awaitOne(String path, String id) {
        return await().until(() -> find(path, id), items -> !items.isEmpty()).get(0);
    }

    @Test
    @Tag("slow")
    void firstOfTwoRecordsWithOneIdIsRecordedInALargePoll() {
        String prefix = ReceiverClient.newId();
        List<ConsumerRecord<byte[], byte[]>> poll = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            CloudEvent event = CloudEventBuilder.from(event(prefix + i % 20, SOURCE, 1))
                    .withExtension("number", i)
                    .build();
            var sent = KafkaMessageFactory.createWriter("orders", new byte[0]).writeBinary(event);
            var read = new ConsumerRecord<>("orders", 0, i, new byte[] {(byte) i}, sent.value());
            sent.headers().forEach(read.headers()::add);
            poll.add(read);
        }

        new RecordListener(
                        ordersTopic(),
                        null,
                        chunk -> running.bean(DeliveryService.class).storeAll(chunk, ReceiptRepository.TIMEOUT))
                .receive(poll);

        for (int i = 0; i < 20; i++) {
            Response receipt =
                    operator.get(find("/receipts", prefix + i).at("/0/href").asString());
            assertThat(receipt.at("/event/extensions/number") + " " + receipt.at("/duplicates"))
                    .isEqualTo(i + " 99");
        }
    }

    /** The POM replaces the versions of the compression libraries with which Kafka's client was built. */
    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
    void compressedRecordIsRead(String compression) {
        String id = ReceiverClient.newId();
        Map<String, Object> settings = KafkaTestUtils.producerProps(broker);
        settings.put("compression.type", compression);
        try (var compressing = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            compressing.send(
                    KafkaMessageFactory.createWriter("orders", new byte[0]).writeBinary(event(id, SOURCE, 1)));
        }

        assertThat(awaitOne("/receipts", id).at("/event/id").asString()).isEqualTo(id);
    }

    private static Topic ordersTopic() {
        return running.bean(ProducerProperties.class).topics().get("orders");
    }

    @Test
    void largeRecordsReachTheLedgerInChunksOfAboutAMegabyte() {
        List<Integer> chunks = new ArrayList<>();

        new RecordListener(ordersTopic(), null, chunk -> chunks.add(chunk.size()))
                .receive(Collections.nCopies(25, new ConsumerRecord<>("orders", 0, 0, null, new byte[110_000])));

        assertThat(chunks).containsExactly(10, 10, 5);
    }

    @ParameterizedTest
    @CsvSource({"4b756e646520c3bc2b2534, Kunde ü+%4", "0000000000000007, 0x0000000000000007", "ff2520, 0xff2520"})
    void keyBecomesThePartitionKeyAndIsRelayedWithItsBytes(String hex, String partitionKey) {
        String id = ReceiverClient.newId();
        byte[] key = HexFormat.of().parseHex(hex);
        records.send(KafkaMessageFactory.createWriter("orders", key).writeStructured(move(id), new JsonFormat()));

        ConsumerRecord<String, byte[]> relayed = awaitSentOn(id);

        assertThat(relayed.key().getBytes(StandardCharsets.ISO_8859_1)).isEqualTo(key);
        assertThat(toEvent(relayed).getExtension("partitionkey")).isEqualTo(partitionKey);
        assertThat(isOrdered(id)).isTrue();
    }

    @Test
    @Tag("slow")
    void eventKeepsItsOwnPartitionKeyAndItsRecordKeepsItsKey() {
        String id = ReceiverClient.newId();
        records.send(
                KafkaMessageFactory.createWriter("orders", new byte[] {'k'}).writeBinary(event(id, SOURCE, 1)));

        ConsumerRecord<String, byte[]> relayed = awaitSentOn(id);

        assertThat(relayed.key()).isEqualTo("k");
        assertThat(toEvent(relayed).getExtension("partitionkey")).isEqualTo("customer-7");
    }

    @Test
    void recordWithoutAKeyHasNoOrderButARequestWithoutOneIsRejected() {
        String id = ReceiverClient.newId();
        records.send(KafkaMessageFactory.<byte[]>createWriter("orders", null).writeBinary(move(id)));
        Response request = producer.post(
                "/events",
                Map.of("Content-Type", JsonFormat.CONTENT_TYPE),
                new JsonFormat().serialize(move(ReceiverClient.newId())));

        assertThat(toEvent(awaitSentOn(id)).getExtensionNames()).isEmpty();
        assertThat(isOrdered(id)).isFalse();
        assertThat(request.line()).isEqualTo("422 contract-update-required missing-key-partitionkey");
    }

    /** A replay reads the stored input or the recorded event, and must know as much as the first delivery. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"", "ff00"})
    void storedEventsAndRejectionsRememberTheKey(String hex) {
        byte[] key = HexFormat.of().parseHex(hex);
        String recorded = ReceiverClient.newId();
        String rejected = ReceiverClient.newId();
        records.send(KafkaMessageFactory.createWriter("orders", key).writeBinary(move(recorded)));
        String batch =
                "[" + new String(new JsonFormat().serialize(event(rejected, SOURCE, 7)), StandardCharsets.UTF_8) + "]";
        var record = new ProducerRecord<>("orders", key, batch.getBytes(StandardCharsets.UTF_8));
        record.headers().add("content-type", "application/cloudevents-batch+json".getBytes(StandardCharsets.UTF_8));
        records.send(record);

        List<Delivery> inputs = running.bean(TransactionTemplate.class)
                .execute(transaction -> List.of(
                        running.bean(RejectionRepository.class)
                                .findById(idOf(awaitOne("/rejections", rejected)))
                                .orElseThrow()
                                .delivery(),
                        CloudEventWriter.toReadableDelivery(
                                running.bean(ReceiptRepository.class)
                                        .findById(idOf(awaitOne("/receipts", recorded)))
                                        .orElseThrow()
                                        .event()
                                        .toValidEvent(),
                                "shop")));

        assertThat(inputs).allSatisfy(input -> assertThat(input.recordKey()).isEqualTo(key));
    }

    @Test
    @Tag("slow")
    void erasureFindsAValueInTheKeyAndRemovesTheKey() {
        String id = ReceiverClient.newId();
        byte[] key = ("\0\0 " + id + "@example.test").getBytes(StandardCharsets.UTF_8);
        records.send(KafkaMessageFactory.createWriter("orders", key).writeBinary(event(id, SOURCE, 1)));
        await().until(() -> awaitOne("/receipts", id).path("outcome").asString().equals("delivered"));

        Response erasure = operator.postJson("/erasures", """
                {"text":"%s@example.test","reason":"test"}""".formatted(id));

        assertThat(erasure.status()).as(erasure.text()).isLessThan(300);
        await().until(() -> running.bean(JdbcTemplate.class)
                .queryForList("select 1 from event_receipts_event where event_id = ? and record_key is not null", id)
                .isEmpty());
    }

    @Test
    void recordsOfOneKeyShareAQueueWhateverTheirSourceButRequestsDoNot() {
        List<String> ids = Stream.generate(ReceiverClient::newId).limit(4).toList();
        for (int i = 0; i < ids.size(); i++) {
            CloudEvent event = CloudEventBuilder.from(event(ids.get(i), SOURCE + i, 1))
                    .withType("move")
                    .build();
            if (i < 2) {
                send(event);
            } else {
                producer.post(
                        "/events", Map.of("Content-Type", JsonFormat.CONTENT_TYPE), new JsonFormat().serialize(event));
            }
        }

        List<UUID> queues = ids.stream().map(TopicIntegrationTests::findQueue).toList();
        assertThat(queues.get(0)).isEqualTo(queues.get(1));
        assertThat(queues.subList(1, 4)).doesNotHaveDuplicates();

        // Without its message, the event counts as recorded before the consumer had a target, so a replay adds one.
        running.bean(JdbcTemplate.class)
                .update("delete from event_receipts_outbox where ordering_key = ?", queues.get(0));
        operator.postJson("/replays", "{\"events\":{\"consumer\":\"moves@1\"}}");
        assertThat(findQueue(ids.get(1))).isEqualTo(queues.get(0));
    }

    private static UUID findQueue(String id) {
        UUID receipt = idOf(awaitOne("/receipts", id));
        String select = "select ordering_key from event_receipts_outbox where receipt = ?";
        return await().until(
                        () -> running.bean(JdbcTemplate.class).queryForList(select, UUID.class, receipt),
                        found -> !found.isEmpty())
                .get(0);
    }

    @Test
    void httpHeaderNamesAreReadOnlyIfTheRecordHasNoKafkaNames() {
        assertThat(toDelivery("ce-specversion", "1.0", "ce-id", "a").headers("ce-id"))
                .containsExactly("a");
        assertThat(toDelivery("ce_id", "b", "ce-id", "a").headers("ce-id")).containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Count-Id", "id", "event_id", "eventId"})
    void plainRecordsThatDifferInAnIdHeaderAreSeparateRejections(String header) {
        running.bean(DeliveryService.class)
                .storeAll(
                        List.of(toDelivery(header, "1", "session-id", "x"), toDelivery(header, "2")),
                        ReceiptRepository.TIMEOUT);

        assertThat(running.bean(JdbcTemplate.class)
                        .queryForList("select headers from event_receipts_rejection", String.class))
                .filteredOn(stored -> stored.contains('"' + header + '"'))
                .hasSize(2)
                .noneMatch(stored -> stored.contains("session-id"));
    }

    @Test
    void storedPlainRecordCanBeReadOnceItsProducerHasADefinition() {
        Delivery stored = toDelivery("Count-Id", "count-7");

        var read =
                running.bean(CloudEventReader.class).read(new Delivery("warehouse", stored.headers(), stored.body()));

        assertThat(read.events()).singleElement().satisfies(item -> {
            assertThat(item.event().id()).isEqualTo("count-7");
            assertThat(item.event().json().path("kind").asString()).isEqualTo("counted");
        });
    }

    /** Converts a record of plain JSON that has these names and values as headers. */
    private static Delivery toDelivery(String... headers) {
        var record = new ConsumerRecord<byte[], byte[]>(
                "orders", 0, 0, null, "{\"kind\":\"counted\"}".getBytes(StandardCharsets.UTF_8));
        for (int i = 0; i < headers.length; i += 2) {
            record.headers().add(headers[i], headers[i + 1].getBytes(StandardCharsets.UTF_8));
        }
        List<Delivery> deliveries = new ArrayList<>();
        new RecordListener(ordersTopic(), null, deliveries::addAll).receive(List.of(record));
        return deliveries.get(0);
    }

    private static UUID idOf(JsonNode item) {
        return UUID.fromString(item.path("id").asString());
    }

    /** An event for the consumer that orders by {@code partitionkey}, which the event does not have. */
    private static CloudEvent move(String id) {
        return CloudEventBuilder.from(event(id, SOURCE, 1))
                .withType("move")
                .withoutExtension("partitionkey")
                .build();
    }

    private static boolean isOrdered(String id) {
        return running.bean(JdbcTemplate.class)
                .queryForList(
                        "select ordering_key is not null from event_receipts_outbox where receipt = ?",
                        Boolean.class,
                        idOf(awaitOne("/receipts", id)))
                .get(0);
    }

    @Test
    void rejectedRecordShowsItsPositionAndItsRepetitionIsTheSameRejection() throws Exception {
        String id = ReceiverClient.newId();
        ProducerRecord<byte[], byte[]> invalid = new ProducerRecord<>("orders", null);
        invalid.headers().add("ce_id", id.getBytes(StandardCharsets.US_ASCII));
        long offset = records.send(invalid).get().offset();
        records.send(invalid);

        await().until(() -> awaitOne("/rejections", id).path("count").intValue() == 2);

        String path = "/rejections/" + idOf(awaitOne("/rejections", id));
        assertThat(operator.get(path).body().at("/input/headers"))
                .extracting(header -> header.path("name").asString() + "="
                        + header.path("value").asString())
                .contains("kafka:topic=orders", "kafka:partition=0", "kafka:offset=" + offset);
        assertThat(running.consolePage("/console" + path).replaceAll("<[^>]+>|\\s", ""))
                .contains("Kafkarecordtopicorderspartition0offset" + offset);
    }

    @Test
    @Tag("slow")
    void plainJsonRecordWithoutADefinitionGetsAdvice() {
        records.send(new ProducerRecord<>("orders", "{\"kind\":\"counted\"}".getBytes(StandardCharsets.UTF_8)));

        await().until(() -> operator.get("/rejections?reason=missing-id")
                .text()
                .contains("give its producer a webhook definition"));
    }

    @Test
    void plainJsonRecordIsReadWithAWebhookDefinition() throws IOException {
        String id = ReceiverClient.newId();
        byte[] json = """
                {"kind":"counted","article":"tea"}""".getBytes(StandardCharsets.UTF_8);
        var record = new ProducerRecord<>("counts", "tea".getBytes(StandardCharsets.UTF_8), json);
        record.headers().add("Count-Id", id.getBytes(StandardCharsets.UTF_8));
        records.send(record);
        records.send(record);

        await().until(() -> awaitOne("/receipts", id).path("duplicates").intValue() == 1);

        Response receipt = operator.get(awaitOne("/receipts", id).path("href").asString());
        assertThat(receipt.at("/projection/article")).isEqualTo("tea");
        assertThat(receipt.at("/event/source")).isEqualTo("urn:webhook:warehouse");
        assertThat(receipt.at("/event/extensions/partitionkey")).isEqualTo("tea");
        assertThat(running.client()
                        .post("/webhooks/warehouse", Map.of("Count-Id", "forged"), json)
                        .status())
                .isEqualTo(404);
        assertThat(running.consolePage("/console/producer?name=warehouse")).doesNotContain("/webhooks/warehouse");
    }

    @Test
    void recordsAndRequestsAreDeliveriesOfOneEvent() {
        String id = ReceiverClient.newId();
        CloudEvent event = event(id, SOURCE, 1);
        byte[] json = new JsonFormat().serialize(event);

        send(event);
        assertThat(awaitOne("/receipts", id).path("duplicates").intValue()).isZero();
        records.send(KafkaMessageFactory.createWriter("orders", new byte[0]).writeStructured(event, new JsonFormat()));
        Response structured = producer.post("/events", Map.of("Content-Type", "application/cloudevents+json"), json);
        Map<String, String> headers = new HashMap<>(ReceiverClient.headers(id));
        headers.put("ce-source", SOURCE);
        headers.put("ce-subject", "Bestellung%20f%C3%BCr%2050%20%25%20%22mehr%22");
        Response binary = producer.post("/events", headers, ReceiverClient.data(1, "paid"));

        assertThat(structured.line()).isEqualTo("200 duplicate-or-replay-suppressed");
        assertThat(binary.line()).isEqualTo("200 duplicate-or-replay-suppressed");
        headers.put("Content-Type", "application/avro");
        assertThat(producer.post("/events", headers, AVRO).line()).isEqualTo("200 duplicate-or-replay-suppressed");
        await().until(() -> awaitOne("/receipts", id).path("duplicates").intValue() == 4);
        assertThat(find("/receipts", id)).hasSize(1);
    }

    /** Written as Kafka's console producer reads it. */
    @Test
    @Tag("slow")
    void sampleIsRecorded() throws IOException {
        String[] sample = Files.readString(Project.file("http-samples/kafka/order.txt"))
                .strip()
                .split("\t", -1);
        var record = new ProducerRecord<byte[], byte[]>("orders", sample[1].getBytes(StandardCharsets.UTF_8));
        for (String header : sample[0].split(",", -1)) {
            String[] parts = header.split(":", 2);
            record.headers().add(parts[0], parts[1].getBytes(StandardCharsets.UTF_8));
        }
        records.send(record);

        assertThat(awaitOne("/receipts", "evt-401").path("consumer").stringValue())
                .isEqualTo("orders@1");
    }

    @Test
    @Tag("slow")
    void rejectedRecordsAreStoredAndCanBeReplayed() {
        String unknownVersion = ReceiverClient.newId();
        String foreign = ReceiverClient.newId();
        String unreadable = ReceiverClient.newId();
        send(event(unknownVersion, SOURCE, 7));
        send(event(foreign, "urn:checkout:till:1", 1));
        ProducerRecord<byte[], byte[]> latin = new ProducerRecord<>("orders", null);
        latin.headers().add("ce_id", unreadable.getBytes(StandardCharsets.US_ASCII));
        latin.headers().add("ce_subject", new byte[] {(byte) 0xfc});
        records.send(latin);

        JsonNode rejection = awaitOne("/rejections", unknownVersion);
        assertThat(rejection.path("reason").stringValue()).isEqualTo("schema-version-not-accepted");
        assertThat(rejection.path("producer").stringValue()).isEqualTo("shop");
        Response replay = operator.postJson(rejection.path("href").stringValue("") + "/replay", "{}");
        assertThat(replay.line()).isEqualTo("422 contract-update-required schema-version-not-accepted");
        assertThat(awaitOne("/rejections", foreign).path("reason").stringValue())
                .isEqualTo("source-not-allowed");
        assertThat(awaitOne("/rejections", unreadable).path("violations"))
                .extracting(violation -> violation.path("reason").stringValue())
                .startsWith("missing-source", "missing-type", "missing-specversion")
                .contains("invalid-subject");
    }

    @Test
    @Tag("slow")
    void avroDataAreReadWithTheSchemaThatTheyName() {
        String id = ReceiverClient.newId();
        Map<String, String> headers = new HashMap<>(ReceiverClient.headers(id));
        headers.put("ce-source", SOURCE);
        headers.put("Content-Type", "application/vnd.apache.avro+binary");
        byte[] otherId = AVRO.clone();
        otherId[4]++;

        Response unknown = producer.post("/events", headers, otherId);
        Response malformed = producer.post("/events", headers, Arrays.copyOf(AVRO, 10));
        String incidents = operator.get("/incidents").text(); // The corrected event will resolve both rejections.
        headers.put("ce-dataschema", "https://example.test/order/1");
        Response recorded = producer.post("/events", headers, AVRO);

        assertThat(unknown.line()).isEqualTo("422 contract-update-required schema-version-not-accepted");
        assertThat(incidents).contains("schema version avro-id 18");
        assertThat(malformed.line()).isEqualTo("422 contract-update-required data-violates-schema");
        assertThat(malformed.at("/rejection")).isNotEmpty();
        assertThat(recorded.line()).isEqualTo("201 effect-recorded");
        assertThat(recorded.body().at("/receipts/0/projection")).hasToString("""
                {"orderId":"order-104","status":"paid"}""");
        assertThat(operator.get("/receipts/" + recorded.at("/receipts/0/id")).at("/event/data_base64"))
                .isEqualTo(Base64.getEncoder().encodeToString(AVRO));
    }

    @Test
    void recordedEventGoesOnToItsTopicAsItCameAndInItsTrace() {
        String id = ReceiverClient.newId();
        CloudEvent event = event(id, SOURCE, 1);
        byte[] trace = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01".getBytes(StandardCharsets.UTF_8);
        var traced = KafkaMessageFactory.createWriter("orders", new byte[0]).writeBinary(event);
        traced.headers().add("traceparent", trace);
        records.send(traced);

        ConsumerRecord<String, byte[]> record = awaitSentOn(id);
        assertThat(record.key()).isEqualTo("customer-7");
        assertThat(record.headers().lastHeader("traceparent").value()).isEqualTo(trace);
        assertThat(toEvent(record)).isEqualTo(event);
    }

    @Test
    @Tag("slow")
    void topicGetsARenamedFieldAlsoAtItsOldPlace() {
        String id = ReceiverClient.newId();
        String data = """
                {"schemaVersion":2,"orderNumber":"A-7","status":"paid"}""";
        send(CloudEventBuilder.from(event(id, SOURCE, 2))
                .withData(data.getBytes(StandardCharsets.UTF_8))
                .build());

        assertThat(awaitSentOn(id).value()).asString(StandardCharsets.UTF_8).isEqualTo("""
                {"schemaVersion":2,"orderNumber":"A-7","status":"paid","orderId":"A-7"}""");
    }

    /** The topic has a size limit. It is also compacted, so it refuses a record without a key. */
    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"3000, failed, too large for the topic", "1, retrying, not acknowledged by Kafka"})
    void recordThatTheTopicRefusesIsNotDelivered(int size, String outcome, String result) {
        String id = ReceiverClient.newId();
        Map<String, String> headers =
                new EventBuilder().id(id).source(SOURCE).type("note").headers();
        String data = ReceiverClient.data(1, "x".repeat(size));

        String message = "/messages/" + producer.post("/events", headers, data).at("/receipts/0/id");

        await().untilAsserted(
                        () -> assertThat(operator.get(message).at("/result")).contains(result));
        assertThat(operator.get(message).at("/outcome")).isEqualTo(outcome);
    }

    @Test
    void envelopeInTheDataDoesNotReplaceTheEventInTheTopic() {
        String id = ReceiverClient.newId();
        String envelope = """
                {"specversion":"1.0","id":"%s","source":"urn:payments","type":"payment.settled",\
                "schemaVersion":1,"orderId":"A-7","status":"paid"}""".formatted(id);
        CloudEvent event = CloudEventBuilder.from(event(id, SOURCE, 1))
                .withData(JsonFormat.CONTENT_TYPE, envelope.getBytes(StandardCharsets.UTF_8))
                .build();
        records.send(KafkaMessageFactory.createWriter("orders", new byte[0]).writeStructured(event, new JsonFormat()));

        ConsumerRecord<String, byte[]> record = awaitSentOn(id);
        assertThat(record.key()).isEqualTo("customer-7");
        assertThat(toEvent(record).getSource()).hasToString(SOURCE);
        assertThat(toEvent(record).getData().toBytes()).asString().isEqualTo(envelope);
    }

    /** Reads the topic {@code events} from its beginning until this event comes. */
    private static ConsumerRecord<String, byte[]> awaitSentOn(String id) {
        try (Consumer<String, byte[]> consumer = read("events")) {
            return await().until(
                            () -> StreamSupport.stream(
                                            consumer.poll(Duration.ofMillis(100))
                                                    .spliterator(),
                                            false)
                                    .filter(record -> toEvent(record).getId().equals(id))
                                    .findFirst(),
                            Optional::isPresent)
                    .orElseThrow();
        }
    }

    private static Consumer<String, byte[]> read(String topic) {
        Map<String, Object> settings = KafkaTestUtils.consumerProps(broker, ReceiverClient.newId(), true);
        settings.put("session.timeout.ms", "10000");
        settings.put("key.deserializer.encoding", "ISO-8859-1"); // one character for each byte
        Consumer<String, byte[]> consumer = new DefaultKafkaConsumerFactory<>(
                        settings, new StringDeserializer(), new ByteArrayDeserializer())
                .createConsumer();
        broker.consumeFromAnEmbeddedTopic(consumer, topic);
        return consumer;
    }

    private static CloudEvent toEvent(ConsumerRecord<String, byte[]> record) {
        return KafkaMessageFactory.createReader(record.headers(), record.value())
                .toEvent();
    }

    @Test
    @Tag("slow")
    void strictKeepsTheOrderOfAPartitionAndGivesRecordsTheKey() {
        List<String> ids = Stream.generate(ReceiverClient::newId).limit(150).toList();
        OffsetDateTime time = OffsetDateTime.parse("2026-01-01T00:00:00Z");
        for (int i = 0; i < ids.size(); i++) {
            send(CloudEventBuilder.from(event(ids.get(i), SOURCE, 1))
                    .withType("step")
                    .withTime(time.minusSeconds(i))
                    .build());
        }

        try (Consumer<String, byte[]> consumer = read("steps")) {
            assertThat(KafkaTestUtils.getRecords(consumer, Duration.ofSeconds(30), ids.size()))
                    .allMatch(record -> record.key().equals("order-104"))
                    .map(record ->
                            new String(record.headers().lastHeader("ce_id").value(), StandardCharsets.UTF_8))
                    .containsExactlyElementsOf(ids);
        }
    }

    @Test
    @Tag("slow")
    void topicIsReadWithTheNewGroupProtocol() {
        String id = ReceiverClient.newId();
        send(event(id, ReceiverClient.SOURCE, 1));

        try (RunningReceiver other = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--spring.kafka.bootstrap-servers=" + broker.getBrokersAsString(),
                "--spring.kafka.consumer.properties.group.protocol=consumer",
                "--event-receipts.topics.orders.group=new-protocol")) {
            await().until(() -> other.client().items("/receipts", id).size() == 1);
        }
    }

    @Test
    @Tag("slow")
    void pausedApplicationReadsNoRecordsUntilItIsRestarted() {
        String id = ReceiverClient.newId();
        var application =
                (ConfigurableApplicationContext) running.bean(Host.class).context();
        application.pause();
        try {
            send(event(id, SOURCE, 1));
            records.flush();
            running.runTasksOf(TopicReaderManager.class);

            await().during(Duration.ofSeconds(2))
                    .until(() -> find("/receipts", id).isEmpty());
        } finally {
            application.restart();
        }
        awaitOne("/receipts", id);
    }
}
