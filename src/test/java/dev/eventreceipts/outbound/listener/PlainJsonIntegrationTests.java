package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.acme.ShopEvents.Paid;
import com.acme.ShopEvents.Renamed;
import com.acme.ShopEvents.Unwanted;
import dev.eventreceipts.EventReceipts;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.autoconfigure.ReceiverContext;
import dev.eventreceipts.fixtures.KafkaBrokers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.operations.retention.ManualRetention;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.support.serializer.JacksonJsonDeserializer;
import org.springframework.kafka.support.serializer.JacksonJsonSerializer;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;
import tools.jackson.databind.JsonNode;

/**
 * Plain JSON as Spring Kafka's serializer writes it. An old release runs first, and the tests share its successor. The
 * producers {@code queue} and {@code till} use {@link EventReceipts#receive}. The others have a topic of their name.
 */
@Tag("slow")
class PlainJsonIntegrationTests {

    private static final String PAID = "com.acme.ShopEvents$Paid";
    private static final JacksonJsonSerializer<Object> SERIALIZER = new JacksonJsonSerializer<>();

    private static EmbeddedKafkaKraftBroker broker;
    private static KafkaProducer<String, Object> records;
    private static Deployment release;

    static class OldRelease {

        private final JdbcTemplate jdbc;

        OldRelease(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @KafkaListener(topics = "orders", groupId = "accounting")
        void on(Paid paid) {
            jdbc.update("insert into effect values (?)", paid.eventId());
        }

        @WebhookListener(id = "other", from = "till", type = "other")
        void onOther(Paid ignored) {}
    }

    static class NewRelease {

        private final JdbcTemplate jdbc;

        NewRelease(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @WebhookListener(
                id = "book",
                from = {"orders", "topic", "queue", "till"},
                type = PAID)
        void on(Paid paid) {
            jdbc.update("insert into effect values (?)", paid.eventId());
        }
    }

    @BeforeAll
    static void deployBothReleases() throws Exception {
        broker = new EmbeddedKafkaKraftBroker(1, 1, "orders", "topic");
        broker.brokerProperties(Map.of("group.initial.rebalance.delay.ms", "0"));
        KafkaBrokers.start(broker);
        records = new KafkaProducer<>(KafkaTestUtils.producerProps(broker), new StringSerializer(), SERIALIZER);
        String database = PostgresServer.newDatabase();
        PostgresServer.execute(database, "create table effect (id text)");

        release = deploy(database, OldRelease.class, List.of("till"), "producers.topic.sources=urn:topic:");
        for (String producer : List.of("orders", "topic", "queue", "till")) {
            send(producer, new Paid(producer + "-early"));
        }
        awaitEffect("orders-early");
        awaitRejection("producer=topic");
        release.close();

        send("orders", new Paid("orders-between"));
        release = deploy(
                database,
                NewRelease.class,
                List.of("orders", "topic", "queue", "till"),
                "topics.orders.producer=orders",
                "topics.orders.ordered=false",
                "topics.orders.group=accounting");
    }

    @AfterAll
    static void stop() {
        release.close();
        records.close();
        broker.destroy();
    }

    @Test
    void takingOverTheGroupOfAKafkaListenerRepeatsAndSkipsNothing() {
        send("orders", new Paid("orders-late"));

        awaitEffect("orders-between");
        awaitEffect("orders-late");
        assertThat(list("/receipts?id=orders-early")).isEmpty();
        assertThat(effects()).containsOnlyOnce("orders-early", "orders-between", "orders-late");
    }

    @Test
    void groupOfAKafkaListenerThatStaysIsRefused() {
        assertThatThrownBy(() -> deploy(
                                PostgresServer.newDatabase(),
                                OldRelease.class,
                                List.of("orders", "topic", "till"),
                                "topics.orders.producer=orders",
                                "topics.orders.group=accounting")
                        .close())
                .hasStackTraceContaining("reads the topic orders in the group accounting too");
    }

    @Test
    void listenerWithoutAKeyIsRefusedUnlessTheTopicIsUnordered() {
        assertThatThrownBy(() -> deploy(
                                PostgresServer.newDatabase(),
                                NewRelease.class,
                                List.of("orders", "topic", "queue", "till"),
                                "topics.orders.producer=orders",
                                "topics.orders.group=other")
                        .close())
                .hasStackTraceContaining("add key = \"partitionkey\", order = EventOrder.STRICT")
                .hasStackTraceContaining("set event-receipts.topics.orders.ordered=false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "queue"})
    void messageThatArrivedBeforeItsDefinitionCanBeReplayed(String producer) {
        act("replay", awaitRejection("reason=missing-id&producer=" + producer));

        assertThat(list("/receipts?id=" + producer + "-early")).hasSize(1);
        awaitEffect(producer + "-early");
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "queue"})
    void renamedClassOpensAnIncident(String producer) {
        sendAndAwaitRejection(producer, new Renamed("noticed"), "noticed");

        assertThat(incidents()).anyMatch(title -> title.endsWith("Renamed from " + producer));
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "queue"})
    void eventsOfARenamedClassDoNotExpire(String producer) {
        sendAndAwaitRejection(producer, new Renamed("kept"), "kept");

        ManualRetention.removeBatch(
                release.application().getBean(ReceiverContext.class).context(),
                Instant.now().plus(Duration.ofDays(8)));

        assertThat(list("/rejections?resolution=open&id=kept&producer=" + producer))
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "queue"})
    void typeIsUnhandledOnlyAfterADismissal(String producer) {
        JsonNode first = sendAndAwaitRejection(producer, new Unwanted("first"), "first");
        act("dismiss", first);
        JsonNode second = sendAndAwaitRejection(producer, new Unwanted("second"), "second");

        assertThat(List.of(first, second))
                .map(each -> each.path("outcome").asString())
                .containsExactly("rejected", "unhandled");
        assertThat(incidents()).noneMatch(title -> title.endsWith("Unwanted from " + producer));
    }

    @Test
    void replayForANewSubscriberClosesTheIncident() {
        assertThat(incidents()).anyMatch(title -> title.matches("A consumer now subscribes .* from till"));

        act("replay", awaitRejection("producer=till"));

        awaitEffect("till-early");
        assertThat(incidents()).noneMatch(title -> title.endsWith("from till"));
    }

    @Test
    void recordWithoutAValueIsRejected() {
        send("orders", null);

        assertThat(awaitRejection("producer=orders").path("outcome").asString()).isEqualTo("rejected");
    }

    /**
     * @param defined the producers that have a definition
     * @param settings further settings below {@code event-receipts}
     */
    private static Deployment deploy(String database, Class<?> listeners, List<String> defined, String... settings) {
        Stream<String> common = Stream.of(
                "spring.kafka.bootstrap-servers=" + broker.getBrokersAsString(),
                "spring.kafka.consumer.auto-offset-reset=earliest",
                "spring.kafka.consumer.value-deserializer=" + JacksonJsonDeserializer.class.getName(),
                "spring.kafka.consumer.properties.spring.json.trusted.packages=*",
                "event-receipts.topics.topic.producer=topic",
                "event-receipts.topics.topic.group=receiver",
                "event-receipts.topics.topic.ordered=false",
                "event-receipts.producers.queue.in-process=true",
                "event-receipts.producers.till.in-process=true");
        Stream<String> definitions = defined.stream()
                .map(name -> "producers." + name + ".webhook.")
                .flatMap(prefix -> Stream.of(prefix + "id={/eventId}", prefix + "type={__TypeId__}"));
        Stream<String> own = Stream.concat(definitions, Stream.of(settings)).map("event-receipts."::concat);
        return new Deployment(database, listeners, Stream.concat(common, own).toArray(String[]::new));
    }

    private static void send(String producer, @Nullable Object event) {
        if (broker.getTopics().contains(producer)) {
            records.send(new ProducerRecord<>(producer, "key", event));
            records.flush();
            return;
        }
        var written = new RecordHeaders();
        byte[] body = Objects.requireNonNull(SERIALIZER.serialize(producer, written, event));
        Map<String, Object> headers = new HashMap<>();
        written.forEach(header -> headers.put(header.key(), header.value()));
        release.application().getBean(EventReceipts.class).receive(producer, headers, body);
    }

    private static JsonNode sendAndAwaitRejection(String producer, Object event, String id) {
        send(producer, event);
        return awaitRejection("producer=" + producer + "&id=" + id);
    }

    private static JsonNode awaitRejection(String query) {
        return await().until(() -> list("/rejections?" + query), found -> !found.isEmpty())
                .get(0);
    }

    private static void act(String action, JsonNode rejection) {
        String path = "/rejections/" + rejection.path("id").asString() + "/" + action;
        release.operator().postJson(path, "{\"reason\":\"examined\"}");
    }

    private static void awaitEffect(String id) {
        await().until(() -> effects().contains(id));
    }

    private static List<String> effects() {
        return release.database().query("select id from effect", (row, number) -> row.getString(1));
    }

    private static Stream<String> incidents() {
        return list("/incidents").stream().map(each -> each.path("title").asString());
    }

    private static List<JsonNode> list(String path) {
        return release.operator().get(path).items().valueStream().toList();
    }
}
