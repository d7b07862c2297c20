package dev.eventreceipts.inbound.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.EventReceipts;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.traffic.ProducerActivity;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import io.cloudevents.CloudEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.crypto.bcrypt.BCrypt;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** {@link EventReceipts#receive}, called as the listener container of a broker calls it. */
@Tag("slow")
class ReceiveIntegrationTests {

    private static final String TYPE = "com.acme.OrderPaid";
    private static final Map<String, String> TYPE_HEADER = Map.of("__TypeId__", TYPE);
    private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Map<String, CloudEvent> handled = new ConcurrentHashMap<>();
    private static final Map<String, Throwable> failuresAtStartup = new HashMap<>();

    private static String database;
    private static RunningReceiver running;
    private static GenericApplicationContext sharedApplication;
    private static EventReceipts receipts;
    private static JdbcTemplate jdbc;
    private static ReceiverClient ada;

    private final String id = ReceiverClient.newId();

    static class Orders {

        @WebhookListener(
                id = "book",
                from = {"shop", "till"},
                type = TYPE)
        void book(CloudEvent event) {
            handled.put(event.getId(), event);
        }
    }

    /** A call on a thread of its own. */
    private record Call(Thread thread, FutureTask<Boolean> task) {

        /** Returns when the call pauses after a failed attempt, or has ended. */
        static Call startAndAwaitPause(Runnable work) {
            var task = new FutureTask<>(work, true);
            var thread = new Thread(task);
            thread.start();
            await().until(() -> thread.getState() == Thread.State.TIMED_WAITING || task.isDone());
            return new Call(thread, task);
        }

        void join() throws Exception {
            task.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @BeforeAll
    static void start() {
        database = PostgresServer.newDatabase();
        running = start(application -> {
            sharedApplication = application;
            application.registerBean(
                    "early", InitializingBean.class, () -> () -> receiveAtStartup(application, "in-bean"));
            application.registerBean(ApplicationRunner.class, () -> arguments -> {
                receiveAtStartup(application, "in-runner");
                EventReceipts starting = application.getBean(EventReceipts.class);
                Call.startAndAwaitPause(() -> receive(starting, "backlog"));
            });
        });
        receipts = running.receipts();
        jdbc = running.bean(JdbcTemplate.class);
        ada = running.client().asOperator("ada");
    }

    private static RunningReceiver start(ApplicationContextInitializer<GenericApplicationContext> beans) {
        return RunningReceiver.start(
                database,
                application -> {
                    application.registerBean(Orders.class);
                    beans.initialize(application);
                },
                "--event-receipts.max-event-size=64KB",
                "--event-receipts.producers.shop.in-process=true",
                "--event-receipts.producers.shop.webhook.id={/eventId}",
                "--event-receipts.producers.shop.webhook.type={__TypeId__}",
                "--event-receipts.producers.till.in-process=true",
                "--event-receipts.producers.quiet.in-process=true",
                "--event-receipts.producers.quiet.sources=urn:quiet:",
                "--event-receipts.producers.quiet.expect-every=1s",
                "--event-receipts.producers.github.secrets=made-up-secret",
                "--event-receipts.operators.ada.role=admin",
                "--event-receipts.operators.ada.password=" + BCrypt.hashpw("ada-password", BCrypt.gensalt(4)));
    }

    private static void receiveAtStartup(GenericApplicationContext application, String id) {
        failuresAtStartup.put(id, catchThrowable(() -> receive(application.getBean(EventReceipts.class), id)));
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    @Test
    void redeliveryIsADuplicate() {
        receive(receipts, id);
        assertThat(isRecorded(id)).isTrue();

        receipts.receive("shop", Map.of("__TypeId__", TYPE, "x-delivery-count", 2), body(id));

        assertThat(receipts.findByEvent("urn:webhook:shop", id)).hasSize(1);
        assertThat(findRejections("id", body(id))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cloudEvents_", "cloudEvents:", "ce_", "ce-"})
    void readsCloudEventsWithHeadersOfAnyType(String prefix) {
        var time = OffsetDateTime.parse("2026-01-01T10:00:00Z");
        Map<String, @Nullable Object> headers = new HashMap<>(JSON);
        headers.put(prefix + "specversion", ByteBuffer.wrap("1.0".getBytes(UTF_8)));
        headers.put(prefix + "id", id.getBytes(UTF_8));
        headers.put(prefix + "source", new StringBuilder("urn:till"));
        headers.put(prefix + "type", TYPE);
        headers.put(prefix + "subject", "Zoë %41");
        headers.put(prefix + "time", Date.from(time.toInstant()));
        headers.put(prefix + "paid", time);
        headers.put(prefix + "count", 7);
        headers.put(prefix + "dataschema", null);
        headers.put(prefix + "nested", List.of(Map.of("bytes", new byte[1])));

        receipts.receive("till", headers, body(id));

        CloudEvent event = awaitEffect(id);
        assertThat(event.getSubject()).isEqualTo("Zoë %41");
        assertThat(event.getTime()).isEqualTo(time);
        assertThat(event.getExtension("paid")).isEqualTo("2026-01-01T10:00:00Z");
        assertThat(event.getExtensionNames()).contains("count").doesNotContain("nested");
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop", "till"})
    void poisonMessageIsStoredOnceWithoutSecretsOrForgedPosition(String producer) {
        byte[] body = ("\0{" + id).getBytes(UTF_8);
        Map<String, Object> headers = Map.of(
                "__TypeId__",
                "\0\ud800" + "x".repeat(100_000),
                "ce_id",
                new byte[] {-1, 0},
                "ce_\0",
                "",
                "a-".repeat(10_000),
                "",
                "content-type",
                "\r\n\0",
                "traceparent",
                "\0",
                "kafka:topic",
                "forged",
                "Authorization",
                "password");

        receipts.receive(producer, headers, body);
        receipts.receive(producer, headers, body);

        assertThat(findRejections("headers", body)).singleElement().asString().doesNotContain("forged", "password");
        assertThat(ada.get("/rejections/" + findRejections("id", body).get(0)).status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"outbox_id", "correlationId", "idempotency-key"})
    void messagesWhoseIdIsNotFoundStaySeparateRejections(String header) {
        byte[] body = "{\"order\":\"%s\"}".formatted(id).getBytes(UTF_8);

        receipts.receive("shop", Map.of(header, 1), body);
        receipts.receive("shop", Map.of(header, 2), body);

        assertThat(findRejections("headers", body)).hasSize(2);
    }

    @Test
    void messageWithoutABodyIsStored() {
        receipts.receive("shop", Map.of("message-id", id), null);

        assertThat(findRejections("headers", new byte[0])).anyMatch(headers -> headers.contains(id));
    }

    @Test
    void replayReadsTheStoredHeaders() {
        receipts.receive("shop", Map.of("__TypeId__", "com.acme.Größe"), body(id));

        var replay =
                ada.postJson("/rejections/" + findRejections("id", body(id)).get(0) + "/replay", "{}");

        assertThat(replay.at("/event/type")).isEqualTo("com.acme.Größe");
    }

    @Test
    void oversizedMessageThrowsAndOpensAnIncident() {
        assertThatThrownBy(() -> receipts.receive("shop", TYPE_HEADER, new byte[64 * 1024 + 1]))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("max-event-size");

        awaitIncident("remove the message from its queue");
    }

    @ParameterizedTest
    @ValueSource(strings = {"github", "unknown"})
    void onlyAnInProcessProducerMayBeNamed(String producer) {
        assertThatThrownBy(() -> receipts.receive(producer, TYPE_HEADER, body(id)))
                .hasMessageContaining("event-receipts.producers." + producer + ".in-process=true");
    }

    @Test
    void inProcessProducerHasNoWebhookUrl() {
        assertThat(running.client()
                        .post("/webhooks/shop", TYPE_HEADER, body(id))
                        .status())
                .isEqualTo(404);
    }

    @Test
    void requestsAreRefusedWithoutCountingAsWrongSecrets() {
        assertThat(running.client().binary(id, "{}").status()).isEqualTo(401);
        assertThat(running.client().as("Bearer guess").binary(id, "{}").status())
                .isEqualTo(401);

        running.bean(ProducerActivity.class).run();
        assertThat(jdbc.queryForList("select name from event_receipts_producer where failure_count > 0"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop", "quiet"})
    void producerPageMentionsNoUrlOrTopic(String producer) throws IOException {
        assertThat(running.consolePage("/console/producer?name=" + producer))
                .contains(producer + " sends through your application")
                .doesNotContain("URL", "/webhooks", "topic", "Kafka");
    }

    @Test
    void adviceForPlainJsonMentionsNoUrlOrTopic() {
        receipts.receive("till", JSON, body(id));

        assertThat(findRejections("violations", body(id)))
                .singleElement()
                .asString()
                .contains("give its producer a webhook definition")
                .doesNotContain("/webhooks", "topic");
    }

    @Test
    void adviceForSilencePointsToTheBroker() {
        awaitIncident("gets them from the broker");
    }

    @Test
    void databaseTransactionIsRefused() {
        running.bean(TransactionTemplate.class)
                .executeWithoutResult(status -> assertThatThrownBy(() -> receive(receipts, id))
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("outside a database transaction"));

        assertThat(isRecorded(id)).isFalse();
    }

    @Test
    void transactionOfABrokerIsAllowedEvenAfterAQuery() {
        var withoutDatabase = new TransactionTemplate(
                Objects.requireNonNull(running.bean(TransactionTemplate.class).getTransactionManager()));
        withoutDatabase.setPropagationBehavior(TransactionDefinition.PROPAGATION_SUPPORTS);

        withoutDatabase.executeWithoutResult(status -> {
            TransactionSynchronizationManager.setActualTransactionActive(true); // as a broker's manager does
            jdbc.execute("select 1");
            receive(receipts, id);
        });

        assertThat(isRecorded(id)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"in-bean", "in-runner"})
    void startingThreadIsRefused(String event) {
        assertThat(failuresAtStartup.get(event))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("starting the application");
        assertThat(isRecorded(event)).isFalse();
    }

    @Test
    void backlogWaitsForTheFirstStartup() {
        assertThat(awaitEffect("backlog").getType()).isEqualTo(TYPE);
    }

    @Test
    void waitsUntilTheDatabaseAcceptsWrites() throws Exception {
        try (Connection outage = blockWrites()) {
            Call call = Call.startAndAwaitPause(() -> receive(receipts, id));
            outage.rollback();
            call.join();
        }
        assertThat(isRecorded(id)).isTrue();
    }

    @Test
    void waitEndsAtItsLimit() throws SQLException {
        try (Connection outage = blockWrites()) {
            assertThatThrownBy(() -> running.bean(InProcessDeliveryService.class)
                            .receive("shop", TYPE_HEADER, body(id), Duration.ZERO))
                    .isInstanceOf(TransientDataAccessException.class);
            outage.rollback();
        }
    }

    @Test
    void interruptEndsTheWaitAndIsKept() throws Exception {
        try (Connection outage = blockWrites()) {
            Call call = Call.startAndAwaitPause(() -> {
                assertThatThrownBy(() -> receive(receipts, id)).isInstanceOf(TransientDataAccessException.class);
                assertThat(Thread.interrupted()).isTrue();
            });
            call.thread().interrupt();
            call.join();
            outage.rollback();
        }
    }

    @Test
    void waitGoesOnWhileTheReceiverItselfStops() throws Exception {
        RunningReceiver stopping = start(application -> {});
        EventReceipts own = stopping.receipts();
        var slowPart = new Container();
        stopping.addBean("slowPart", slowPart);
        Thread shutdown = new Thread(stopping::close);
        shutdown.start();
        try (Connection outage = blockWrites()) {
            slowPart.isStopping.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            Call call = Call.startAndAwaitPause(() -> receive(own, id));
            outage.rollback();
            call.join();
        } finally {
            slowPart.mayStop.complete(true);
            shutdown.join();
        }
        assertThat(isRecorded(id)).isTrue();
    }

    @Test
    void pauseEndsTheWaitAndRestartRestoresIt() throws Exception {
        try (Connection outage = blockWrites()) {
            Call call = Call.startAndAwaitPause(() -> receive(receipts, id));
            sharedApplication.pause();
            assertThatThrownBy(call::join).hasCauseInstanceOf(TransientDataAccessException.class);
            outage.rollback();
        } finally {
            sharedApplication.restart();
        }

        waitsUntilTheDatabaseAcceptsWrites();
    }

    @Test
    void shutdownEndsTheWaitBeforeContainersStopAndLetsNoMessageOvertake() throws Exception {
        var container = new Container();
        RunningReceiver stopping = start(application -> application.registerBean(Container.class, () -> container));
        EventReceipts own = stopping.receipts();
        Thread shutdown = new Thread(stopping::close);
        try (Connection outage = blockWrites()) {
            Call call = Call.startAndAwaitPause(() -> receive(own, id));
            shutdown.start();
            assertThatThrownBy(call::join).hasCauseInstanceOf(TransientDataAccessException.class);
            outage.rollback();

            long before = System.nanoTime();
            assertThatThrownBy(() -> receive(own, "next")).isInstanceOf(TransientDataAccessException.class);
            assertThat(Duration.ofNanos(System.nanoTime() - before))
                    .as("the pause that saves deliveries if a container stops in a later phase")
                    .isGreaterThan(Duration.ofSeconds(4));
        } finally {
            container.mayStop.complete(true);
            shutdown.join();
        }
        assertThat(isRecorded("next")).isFalse();
    }

    @Test
    void messagesAreStoredWhileContainersStop() throws Exception {
        var container = new Container();
        RunningReceiver stopping = start(application -> application.registerBean(Container.class, () -> container));
        EventReceipts own = stopping.receipts();
        Thread shutdown = new Thread(stopping::close);
        shutdown.start();
        try {
            container.isStopping.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            receive(own, id);
        } finally {
            container.mayStop.complete(true);
            shutdown.join();
        }
        assertThat(isRecorded(id)).isTrue();
    }

    /** Holds up the shutdown, as a listener container does until its threads have returned. */
    static class Container implements SmartLifecycle {

        final CompletableFuture<Boolean> isStopping = new CompletableFuture<>();
        final CompletableFuture<Boolean> mayStop = new CompletableFuture<>();

        @Override
        public void start() {}

        @Override
        public void stop() {
            isStopping.complete(true);
            mayStop.join();
        }

        @Override
        public boolean isRunning() {
            return !mayStop.isDone();
        }
    }

    private static Connection blockWrites() throws SQLException {
        Connection connection = PostgresServer.connect(database);
        connection.setAutoCommit(false);
        try (var statement = connection.createStatement()) {
            statement.execute("lock table event_receipts_receipt in share mode");
        }
        return connection;
    }

    private static void receive(EventReceipts receiver, String id) {
        receiver.receive("shop", TYPE_HEADER, body(id));
    }

    private static byte[] body(String id) {
        return "{\"eventId\":\"%s\"}".formatted(id).getBytes(UTF_8);
    }

    private static boolean isRecorded(String id) {
        return !receipts.findByEvent("urn:webhook:shop", id).isEmpty();
    }

    private static List<String> findRejections(String column, byte[] body) {
        return jdbc.query(
                "select * from event_receipts_rejection where body = ?",
                (row, number) -> row.getString(column),
                (Object) body);
    }

    private static CloudEvent awaitEffect(String id) {
        await().until(() -> handled.containsKey(id));
        return Objects.requireNonNull(handled.get(id));
    }

    private static void awaitIncident(String text) {
        await().untilAsserted(() -> assertThat(ada.get("/incidents").text()).contains(text));
    }
}
