package dev.eventreceipts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.operations.replay.DeploymentReplay;
import dev.eventreceipts.operations.replay.RejectionResolver;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** Large events are admitted one at a time, so everything that reads them later must load them one at a time too. */
@Tag("slow")
@Tag("slowest")
class PayloadLimitIntegrationTests {

    private static final int EVENTS = 3;
    private static final int LARGE = 300_000;

    /** The most payloads that one Hibernate session has held at the same time. */
    private static final AtomicLong MOST_PAYLOADS = new AtomicLong();

    private static final Set<String> HANDLED = ConcurrentHashMap.newKeySet();
    private static final CountDownLatch RELEASED = new CountDownLatch(1);

    private static RunningReceiver running;
    private static ReceiverClient receiver;

    private final String source = ReceiverClient.SOURCE + ":" + ReceiverClient.newId();

    static class Listener {

        @WebhookListener(id = "book", type = "booked", timeout = "2m")
        void book(Receipt receipt) throws InterruptedException {
            HANDLED.add(receipt.eventId());
            RELEASED.await();
        }
    }

    @BeforeAll
    static void start() {
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--spring.main.sources=" + Listener.class.getName(),
                "--event-receipts.max-event-size=5MB");
        receiver = running.client();
        running.cancelTasksOf(RejectionResolver.class);
        running.cancelTasksOf(DeploymentReplay.class);
        PostLoadEventListener counter = PayloadLimitIntegrationTests::countPayloads;
        running.bean(EntityManagerFactory.class)
                .unwrap(SessionFactoryImplementor.class)
                .getEventListenerRegistry()
                .appendListeners(EventType.POST_LOAD, counter);
    }

    private static void countPayloads(PostLoadEvent event) {
        long payloads = event.getSession().getPersistenceContext().getEntitiesByKey().keySet().stream()
                .filter(key -> key.getEntityName().matches(".*\\$(Input|Data)"))
                .count();
        MOST_PAYLOADS.accumulateAndGet(payloads, Math::max);
    }

    @AfterAll
    static void stop() {
        RELEASED.countDown();
        running.close();
    }

    @BeforeEach
    void reset() {
        MOST_PAYLOADS.set(0);
    }

    /** A lease is loaded without Hibernate. {@code SendingIntegrationTests} checks that it loads no further payload. */
    @Test
    void outboxSendsLargeEventsOneAtATime() {
        JdbcTemplate jdbc = running.bean(JdbcTemplate.class);
        List<String> ids = deliverMany("booked", 1, 2_500_000, 201);

        await().until(() -> !HANDLED.isEmpty());
        await().during(Duration.ofSeconds(2)).until(() -> HANDLED.size() == 1);
        RELEASED.countDown();

        await().untilAsserted(() -> assertThat(jdbc.queryForList(
                        "select attempts from event_receipts_outbox where state = 'confirmed'", Integer.class))
                .containsExactly(1, 1, 1));
        assertThat(HANDLED).containsAll(ids);
    }

    @Test
    void exportLoadsOneLargeEventAtATime() {
        deliverMany(ReceiverClient.TYPE, 1, LARGE, 201);

        assertThat(receiver.get("/events.jsonl?source=" + source).text().lines())
                .hasSize(EVENTS);
        assertThat(MOST_PAYLOADS).hasValue(1);
    }

    @Test
    void compatibilityCheckLoadsOneLargeEventAtATime() {
        deliverMany(ReceiverClient.TYPE, 1, LARGE, 201);
        deliverMany(ReceiverClient.TYPE, 3, LARGE, 422);
        String contract = "{ id: orders-projection@1, types: [%s], reads: [{ field: status, type: string }] }";

        Response report =
                receiver.post("/contracts/check?source=" + source, Map.of(), contract.formatted(ReceiverClient.TYPE));

        assertThat(report.status()).as(report.text()).isEqualTo(200);
        assertThat(MOST_PAYLOADS).hasValue(1);
    }

    @Test
    void incidentPageLoadsOneLargeInputAtATime() {
        deliverMany(ReceiverClient.TYPE, 4, LARGE, 422);

        Response page = receiver.get("/console/incident?reason=schema-version-not-accepted"
                + "&consumer=orders-projection@1&schemaVersion=4&type=" + ReceiverClient.TYPE);

        assertThat(page.status()).isEqualTo(200);
        assertThat(MOST_PAYLOADS).hasValue(1);
    }

    @Test
    void replayOnDeploymentLoadsOneLargeInputAtATime() {
        deliverMany("booked", 3, LARGE, 422);

        running.bean(DeploymentReplay.class).run();

        assertThat(MOST_PAYLOADS).hasValue(1);
    }

    @Test
    void replayLoadsOneLargeInputAtATime() {
        deliverMany(ReceiverClient.TYPE, 3, LARGE, 422);

        runJob("/replays", """
                {"rejections":{"source":"%s"},"reason":"test"}""".formatted(source));

        assertThat(MOST_PAYLOADS).hasValue(1);
    }

    @Test
    void resolverLoadsOneLargeInputAtATime() {
        deliverMany(ReceiverClient.TYPE, 3, LARGE, 422).forEach(id -> deliver(id, ReceiverClient.TYPE, 1, LARGE, 201));

        await().until(() -> {
            running.bean(RejectionResolver.class).run();
            return findRejections("open").isEmpty();
        });

        assertThat(MOST_PAYLOADS).hasValue(1);
    }

    /** All searches of a step share its transaction, and therefore one session. */
    @Test
    void erasureLoadsOneLargeInputAtATimeAndMissesNone() {
        deliverMany(ReceiverClient.TYPE, 1, LARGE, 201);
        deliverMany(ReceiverClient.TYPE, 3, LARGE, 422);

        runJob("/erasures", """
                {"text":"%s","reason":"asked"}""".formatted(customer()));

        assertThat(MOST_PAYLOADS).hasValue(1);
        assertThat(findRejections("open")).isEmpty();
        assertThat(receiver.get("/events.jsonl?source=" + source).text()).isEmpty();
    }

    private List<String> findRejections(String resolution) {
        return receiver.get("/rejections?resolution=" + resolution + "&source=" + source)
                .body()
                .findValuesAsString("href");
    }

    private static void runJob(String path, String request) {
        Response started = receiver.postJson(path, request);
        assertThat(started.status()).as(started.text()).isLessThan(300);
        await().until(() ->
                receiver.get(path + "/" + started.at("/id")).at("/state").equals("finished"));
    }

    private List<String> deliverMany(String type, int version, int bytes, int status) {
        List<String> ids = Stream.generate(ReceiverClient::newId).limit(EVENTS).toList();
        ids.forEach(id -> deliver(id, type, version, bytes, status));
        return ids;
    }

    private void deliver(String id, String type, int version, int bytes, int status) {
        Map<String, String> headers =
                EventBuilder.order().id(id).type(type).source(source).headers();
        String more = """
                ,"customer":"%s","note":"%s"}""".formatted(customer(), "x".repeat(bytes));
        Response response = receiver.post(
                "/events", headers, ReceiverClient.data(version, "paid").replace("}", more));
        assertThat(response.status()).as(response.text()).isEqualTo(status);
    }

    private String customer() {
        return "customer-" + Integer.toHexString(source.hashCode()) + "@shop.example";
    }
}
