package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.traffic.TrafficCounter;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.operations.search.EventHistoryService;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.SqlWriter;
import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.util.ReflectionTestUtils;

/**
 * What new events, duplicates and rejections cost on PostgreSQL, and how they affect each other in one group. Only the
 * ledger's writers reach the database through the proxy, so it sees no background statements.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class MixedTrafficIntegrationTests {

    private static final String RECORDER = "dev.eventreceipts.core.ledger.ReceiptRecorderImpl";

    private static final String WAITS_FOR_LOCK = """
            from pg_stat_activity
            where datname = current_database() and wait_event_type = 'Lock' and query like '%into event_receipts_rejection%'""";

    private final String url = PostgresServer.newDatabase();
    private final JdbcTemplate observer = new JdbcTemplate(new DriverManagerDataSource(url, "postgres", "postgres"));
    private final ContractDirectory contracts = new ContractDirectory();
    private final ExecutorService producers = Executors.newCachedThreadPool();

    /** The event's id of each request that the target has got. */
    private final List<String> effects = new CopyOnWriteArrayList<>();

    private final WebServer target;
    private final Proxy proxy;
    private final HikariDataSource proxied;
    private final RunningReceiver running;
    private final ReceiverClient client;

    private volatile CompletableFuture<Void> writersMayRun = CompletableFuture.completedFuture(null);

    MixedTrafficIntegrationTests() throws IOException {
        target = new WebServer(exchange -> {
            effects.add(exchange.getRequestHeaders().getFirst("ce-id"));
            WebServer.answer(200).handle(exchange);
        });
        int port = URI.create(url.substring("jdbc:".length())).getPort();
        proxy = new Proxy(port);
        proxied = RoundTripIntegrationTests.createPool(
                url.replace(":" + port, ":" + proxy.port()) + "&sslmode=disable&gssEncMode=disable", 1);
        proxied.setConnectionInitSql("set synchronous_commit = off");
        declare("billing", "single, shared, early", "1, 2");
        declare("mail", "shared", "1");
        running = RunningReceiver.start(
                url,
                "--spring.threads.virtual.enabled=false", // countThreadsIn does not see virtual threads.
                "--server.tomcat.threads.max=1000",
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.targets.service.url=" + target.url(),
                "--event-receipts.targets.service.idempotent=false");
        client = running.client();
        connectWritersThroughProxy();
    }

    /** Their new pool has no statement timeout, so a test decides when a wait for a lock ends. */
    private void connectWritersThroughProxy() {
        var stoppable = new DelegatingDataSource(proxied) {
            @Override
            public Connection getConnection() throws SQLException {
                writersMayRun.join();
                return super.getConnection();
            }
        };
        Object recorder = running.beans(AutoCloseable.class).stream()
                .filter(bean -> bean.getClass().getName().equals(RECORDER))
                .findFirst()
                .orElseThrow();
        var writer = new SqlWriter(running.bean(Database.class).dialect(), stoppable, Database.MAX_IDLE_TIME);
        ReflectionTestUtils.setField(recorder, "writer", writer);
    }

    @AfterAll
    void stop() {
        writersMayRun.complete(null);
        producers.shutdownNow();
        running.close();
        proxied.close();
        proxy.close();
        target.close();
    }

    @Test
    void newEventTakesOneRoundTripADuplicateTwoAndOthersAtMostThree() {
        String recorded = newEvent("single", 1);
        post(recorded);

        assertThat(countRoundTrips(201, () -> newEvent("single", 1))).as("new").isOne();
        assertThat(countRoundTrips(201, () -> newEvent("shared", 1)))
                .as("two consumers")
                .isOne();
        assertThat(countRoundTrips(200, () -> recorded)).as("duplicate").isEqualTo(2);
        assertThat(countRoundTrips(400, () -> newEvent("", 1))).as("invalid").isEqualTo(2);
        assertThat(countRoundTrips(422, () -> newEvent("single", 9)))
                .as("unknown version")
                .isEqualTo(3);
        assertThat(countRoundTrips(207, () -> batch(newEvent("single", 1), recorded, newEvent("single", 9))))
                .as("new, duplicate and unknown version")
                .isEqualTo(3);
    }

    @Test
    void insertReturnsAtMost32ExistingReceiptsAndAFurtherQueryFindsTheOthers() {
        String[] events = Stream.generate(() -> newEvent("single", 1)).limit(33).toArray(String[]::new);
        post(batch(events));

        assertThat(countRoundTrips(200, () -> batch(Arrays.copyOf(events, 32)))).isEqualTo(2);
        assertThat(countRoundTrips(200, () -> batch(events))).isEqualTo(3);
    }

    /** The contract now rejects the recorded event, so only the receipt shows that it is a duplicate. */
    @Test
    void recordedEventThatIsNowRejectedStaysADuplicateBeyondTheLimitOfTheInsert() {
        declare("narrowed", "narrowed", "1, 2");
        ContractDirectory.reload(running.bean(ContractRegistry.class));
        List<String> nowRejected =
                Stream.generate(() -> newEvent("narrowed", 2)).limit(5).toList();
        String others =
                Stream.generate(() -> newEvent("narrowed", 1)).limit(100).collect(Collectors.joining(","));
        post(batch(others, String.join(",", nowRejected)));
        declare("narrowed", "narrowed", "1");
        ContractDirectory.reload(running.bean(ContractRegistry.class));

        assertThat(nowRejected)
                .map(event -> post(batch(others, event)).status())
                .containsOnly(200);
        awaitAllDelivered();
    }

    @Test
    void newEventIsRecordedAlthoughAnExistingReceiptOfItsGroupCannotBeMapped() throws Exception {
        String damaged = event("damaged", "single", 1);
        post(damaged);
        awaitAllDelivered();
        observer.update("update event_receipts_event set schema_version = '{' where event_id = 'damaged'");

        List<Future<Response>> responses = postInOneGroup(damaged, event("undamaged", "single", 1));

        assertThat(responses.get(1).get().status()).isEqualTo(201);
        assertThat(responses.get(0).get().status()).isNotIn(200, 201);
        observer.update("update event_receipts_event set schema_version = '1' where event_id = 'damaged'");
    }

    /** The transaction does what a step of an erasure does. The insert waits for it, and keeps its older snapshot. */
    @Test
    void conflictThatHasWaitedForAnErasureIsNotStored() throws Exception {
        String event = event("awaits-erasure", "single", 1);
        String receipt = post(event).at("/receipts/0/id");
        Future<Response> conflict;
        try (Connection erasure = PostgresServer.connect(url)) {
            erasure.setAutoCommit(false);
            erasure.createStatement()
                    .execute("""
                    update event_receipts_receipt set fingerprint = null where id = '%s';
                    insert into event_receipts_tombstone values ('%s', now())""".formatted(receipt, Ids.identity(ReceiverClient.SOURCE, "awaits-erasure")));
            conflict = producers.submit(() -> post(event.replace("ada", "bob")));
            await().until(() -> !observer.queryForList("select " + WAITS_FOR_LOCK.replace("_rejection", "_receipt"))
                    .isEmpty());
            erasure.commit();
        }

        assertThat(conflict.get().status()).isEqualTo(200);
        assertThat(client.items("/rejections", "awaits-erasure")).isEmpty();
    }

    /** The count's commit is what proves that a standby has the receipt. */
    @Test
    void duplicateIsAnsweredOnlyAfterItsCountHasCommittedDurably() throws Exception {
        String event = event("counted", "single", 1);
        post(event);
        observer.execute("""
                create table counts (setting text);
                create function note_count() returns trigger language plpgsql as $$ begin
                    perform pg_advisory_xact_lock(146);
                    insert into counts values (current_setting('synchronous_commit')); return null; end $$;
                create constraint trigger note_count after update of duplicates on event_receipts_receipt
                    initially deferred for each row execute function note_count()""");
        Future<Response> duplicate;
        try (Connection lock = PostgresServer.connect(url)) {
            lock.createStatement().execute("select pg_advisory_lock(146)");
            duplicate = producers.submit(() -> post(event));
            await().until(() -> !observer.queryForList(
                            "select from pg_stat_activity where datname = current_database() and wait_event = 'advisory'")
                    .isEmpty());

            assertThat(duplicate).isNotDone();
        } finally {
            observer.execute("drop function note_count cascade"); // It waits for the count's commit.
        }
        assertThat(duplicate.get().status()).isEqualTo(200);
        assertThat(observer.queryForList("select setting from counts", String.class))
                .containsExactly("on");
    }

    @Test
    void newEventIsAnsweredWhileARejectionOfItsGroupWaitsAndIsNotWrittenAgainIfThatFails() throws Exception {
        String rejected = event("locked", "single", 9);
        post(rejected);
        try (Connection lock = PostgresServer.connect(url)) {
            lock.setAutoCommit(false);
            lock.createStatement().execute("select from event_receipts_rejection where event_id = 'locked' for update");

            List<Future<Response>> responses =
                    postInOneGroup(rejected, event("early", "early", 1), batch(newEvent("single", 1), rejected));

            assertThat(responses.get(1).get().status()).isEqualTo(201);
            await().until(() -> effects.contains("early"));
            await().until(() -> !observer.queryForList("select pg_cancel_backend(pid) " + WAITS_FOR_LOCK)
                    .isEmpty());
            assertThat(responses.get(0).get().status()).isEqualTo(503);
            assertThat(responses.get(2).get().status())
                    .as("a batch is answered whole")
                    .isEqualTo(503);
        }

        await().until(() -> countThreadsIn("write") == 0);
        awaitAllDelivered();
        running.runTasksOf(TrafficCounter.class);
        assertThat(effects).containsOnlyOnce("early");
        assertThat(client.items("/receipts", "early").findValuesAsString("duplicates"))
                .containsExactly("0");
        assertThat(observer.queryForObject(
                        "select sum(events) from event_receipts_traffic where type = 'early'", Long.class))
                .isOne();
    }

    /** The deferred trigger sees the setting with which the statement commits. */
    @Test
    void rejectionWaitsForTheDiskAlthoughTheSessionDoesNot() {
        observer.execute("""
                create table commits (setting text);
                create function note_commit() returns trigger language plpgsql
                    as $$ begin insert into commits values (current_setting('synchronous_commit')); return null; end $$;
                create constraint trigger note_commit after insert or update of seen on event_receipts_rejection
                    initially deferred for each row when (new.event_id = 'durable') execute function note_commit()""");

        post(event("durable", "single", 9));
        post(event("durable", "single", 9));

        assertThat(observer.queryForList("select setting from commits", String.class))
                .containsExactly("on", "on");
    }

    @Test
    void retryAfterARepairedContractHasOneEffectForEachConsumerAndIsErasedFromBothRows() {
        String event = event("repaired", "shared", 2);
        assertThat(post(event).status()).isEqualTo(422);
        declare("mail", "shared", "1, 2");
        ContractDirectory.reload(running.bean(ContractRegistry.class));

        Response retry = post(event);

        assertThat(retry.status()).isEqualTo(201);
        awaitAllDelivered();
        assertThat(effects).filteredOn("repaired"::equals).hasSize(2);
        for (String receipt : List.of(retry.at("/receipts/0/id"), retry.at("/receipts/1/id"))) {
            assertThat(client.get("/messages/" + receipt).at("/attempts")).isEqualTo("1");
            assertThat(client.get("/console/receipts/" + receipt).text()).contains("<dt>billing</dt>", "<dt>mail</dt>");
        }
        assertThat(running.bean(EventHistoryService.class)
                        .find(ReceiverClient.SOURCE, "repaired")
                        .events())
                .hasSize(1);

        Response erasure = client.postJson("/erasures", """
                {"source": "%s", "id": "repaired", "reason": "a test"}""".formatted(ReceiverClient.SOURCE));
        await().until(() ->
                client.get(erasure.headers().get("Location")).state().equals("finished"));

        String isErased =
                "select data is null and subject is null from event_receipts_event where event_id = 'repaired'";
        assertThat(observer.queryForList(isErased, Boolean.class)).containsExactly(true, true);
    }

    /**
     * Takes the least of several counts, because the first request warms up, and the pool checks an idle connection.
     */
    private int countRoundTrips(int status, Supplier<String> bodies) {
        int least = Integer.MAX_VALUE;
        for (int request = 0; request < 5; request++) {
            List<String> roundTrips = proxy.recordRoundTrips();
            assertThat(post(bodies.get()).status()).isEqualTo(status);
            least = Math.min(least, roundTrips.size());
        }
        return least;
    }

    /** Keeps every writer busy with another request until all of these are waiting. */
    private List<Future<Response>> postInOneGroup(String... bodies) {
        post(newEvent("single", 1)); // The first receipt loads the traffic statistics, and holds their lock meanwhile.
        await().until(() -> countThreadsIn("write") == 0);
        writersMayRun = new CompletableFuture<>();
        for (long busy = 1; busy <= running.bean(Database.class).dialect().maxWriters(); busy++) {
            producers.execute(() -> post(newEvent("single", 1)));
            await().until(() -> countThreadsIn("write"), Predicate.isEqual(busy));
        }
        await().until(() -> countThreadsIn("record") == 0); // Those requests have timed out.
        List<Future<Response>> responses = Stream.of(bodies)
                .map(body -> producers.submit(() -> post(body)))
                .toList();
        await().until(() -> countThreadsIn("record") == bodies.length);
        writersMayRun.complete(null);
        return responses;
    }

    private static long countThreadsIn(String methodOfRecorder) {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .filter(frame -> frame.getClassName().equals(RECORDER)
                        && frame.getMethodName().equals(methodOfRecorder))
                .count();
    }

    private void awaitAllDelivered() {
        await().until(() -> client.get("/messages").items().isEmpty());
    }

    private void declare(String consumer, String types, String versions) {
        contracts.write(
                consumer,
                "{ id: %s, types: [%s], versions: [%s], deliver-to: service }".formatted(consumer, types, versions));
    }

    private Response post(String body) {
        String type = body.startsWith("[") ? "application/cloudevents-batch+json" : "application/cloudevents+json";
        return client.post("/events", Map.of("Content-Type", type), body);
    }

    private static String batch(String... events) {
        return "[" + String.join(",", events) + "]";
    }

    private static String newEvent(String type, int version) {
        return event(ReceiverClient.newId(), type, version);
    }

    private static String event(String id, String type, int version) {
        return """
                {"specversion": "1.0", "source": "%s", "id": "%s", "type": "%s", "subject": "ada", "data": {"schemaVersion": %s}}""".formatted(ReceiverClient.SOURCE, id, type, version);
    }
}
