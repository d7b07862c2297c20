package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.eventreceipts.faults.Proxy.Network;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * How many round trips an operator's lookup needs, and what follows if one fails. Only requests reach the database
 * through the proxy, so it sees no background statements. Their connections are serializable by default.
 */
@Tag("slow")
class LookupIntegrationTests {

    private static final String BY_EVENT = "source=" + ReceiverClient.SOURCE + "&id=event-7";

    private static String url;
    private static Proxy proxy;
    private static HikariDataSource direct;
    private static HikariDataSource proxied;
    private static HikariDataSource withoutAutoCommit;
    private static volatile String poolOfRequests = "proxied";
    private static JdbcTemplate observer;
    private static RunningReceiver running;
    private static String receipt;

    @BeforeAll
    static void start() throws IOException {
        url = PostgresServer.newDatabase();
        observer = new JdbcTemplate(new DriverManagerDataSource(url, "postgres", "postgres"));
        proxy = new Proxy(portOf(url));
        direct = RoundTripIntegrationTests.createPool(url, 10);
        proxied = createProxiedPool();
        withoutAutoCommit = createProxiedPool();
        withoutAutoCommit.setAutoCommit(false);
        var byThread = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return RequestContextHolder.getRequestAttributes() == null ? "direct" : poolOfRequests;
            }
        };
        byThread.setTargetDataSources(Map.of("direct", direct, "proxied", proxied, "manual", withoutAutoCommit));
        running = RunningReceiver.start(url, beans -> beans.registerBean(DataSource.class, () -> byThread));
        for (int i = 0; i < 60; i++) {
            receipt = deliver(EventBuilder.order().id("event-" + i).subject("order-" + i % 20));
        }
    }

    private static int portOf(String jdbcUrl) {
        return URI.create(jdbcUrl.substring("jdbc:".length())).getPort();
    }

    private static String through(Proxy network, String jdbcUrl) {
        return jdbcUrl.replace(":" + portOf(jdbcUrl), ":" + network.port()) + "&sslmode=disable&gssEncMode=disable";
    }

    private static HikariDataSource createProxiedPool() {
        HikariDataSource pool = RoundTripIntegrationTests.createPool(through(proxy, url), 1);
        pool.addDataSourceProperty("options", "-c default_transaction_isolation=serializable");
        pool.addDataSourceProperty("ApplicationName", "requests");
        return pool;
    }

    /** Returns the id of the receipt. */
    private static String deliver(EventBuilder event) {
        return running.client()
                .post("/events", event.headers(), ReceiverClient.data(1, "paid"))
                .at("/receipts/0/id");
    }

    @AfterEach
    void useAutoCommit() {
        poolOfRequests = "proxied";
    }

    @AfterAll
    static void stop() {
        running.close();
        List.of(proxied, withoutAutoCommit, direct).forEach(HikariDataSource::close);
        proxy.close();
    }

    /** The ids of receipts are hashes, so a subject needs a round trip to find its events. */
    @ParameterizedTest
    @CsvSource({
        "/receipts/{id}, 1",
        "/receipts?" + BY_EVENT + ", 1",
        "/receipts?subject=order-7, 1",
        "/receipts, 1",
        "/receipts?limit=200&from=2020-01-01T00:00:00Z, 1"
    })
    void lookupNeedsNoTransaction(String path, int expected) {
        assertThat(recordRoundTrips(path)).hasSize(expected);
    }

    /** Hibernate keeps a translation only if it recognizes the next query, which depends on details of that query. */
    @ParameterizedTest
    @ValueSource(strings = {"?source=" + ReceiverClient.SOURCE + "&id=event-%s", "?subject=order-%s", "?cursor="})
    void lookupsShareOneTranslation(String query) {
        Statistics statistics = running.bean(EntityManagerFactory.class)
                .unwrap(SessionFactory.class)
                .getStatistics();
        statistics.setStatisticsEnabled(true);
        running.client().get("/receipts" + query.replace("%s", "0"));
        long before = statistics.getQueryPlanCacheHitCount();

        for (int i = 1; i <= 20; i++) {
            assertThat(running.client()
                            .get("/receipts" + query.replace("%s", "" + i % 20))
                            .items())
                    .isNotEmpty();
        }

        assertThat(statistics.getQueryPlanCacheHitCount() - before).isGreaterThanOrEqualTo(20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"proxied", "manual"})
    void lookupsFindTheirReceiptsAndLeaveNoTransactionOpen(String pool) {
        poolOfRequests = pool;
        ReceiverClient client = running.client();

        assertThat(client.get("/receipts/" + receipt).at("/event/id")).isEqualTo("event-59");
        assertThat(client.get("/receipts?" + BY_EVENT).items()).hasSize(1);
        assertThat(client.get("/receipts?subject=order-7").items()).hasSize(3);
        Response newest = client.get("/receipts");
        assertThat(newest.items()).hasSize(50);
        assertThat(newest.at("/items/0/id")).isEqualTo(receipt);
        assertThat(client.get("/receipts?cursor=" + newest.at("/next")).items()).hasSize(10);
        assertThat(observer.queryForList("""
                        select query from pg_stat_activity
                        where datname = current_database() and state = 'idle in transaction' and application_name = 'requests'""")).isEmpty();
    }

    @Test
    void historyReadsTheReceiptsOnceAndSearchesRejectionsWithACustomPlan() {
        List<String> roundTrips = recordRoundTrips("/event-history?" + BY_EVENT);

        assertThat(roundTrips)
                .filteredOn(sql -> sql.contains("event_receipts_receipt") && sql.contains("order by"))
                .hasSize(1);
        assertThat(String.join("\n", roundTrips))
                .containsSubsequence("force_custom_plan", "event_receipts_rejection", "COMMIT");
    }

    /** Four of these rows fill a page. */
    @ParameterizedTest
    @CsvSource({
        "/receipts?limit=200, event_receipts_receipt set projection",
        "/receipts?subject=large, event_receipts_receipt set projection",
        "/receipts?source=" + ReceiverClient.SOURCE + ", event_receipts_receipt set adaptations",
        "/receipts?limit=10, event_receipts_event set dataschema"
    })
    void pageOfLargeRowsLoadsLittleMoreThanItShows(String path, String column) {
        withLargeRows(column, ids -> {
            long before = proxy.bytesOfRows();
            Response page = running.client().withoutValidation().get(path);

            assertThat(page.items()).hasSize(4);
            assertThat(proxy.bytesOfRows() - before).isBetween(1_200_000L, 1_300_000L);

            List<String> listed = new ArrayList<>(page.items().findValuesAsString("key"));
            while (page.nextCursor().isPresent()) {
                page = running.client().withoutValidation().get(path + "&cursor=" + page.at("/next"));
                listed.addAll(page.items().findValuesAsString("key"));
            }
            assertThat(listed)
                    .map(key -> key.replaceFirst(".*:", ""))
                    .startsWith(ids.reversed().toArray(String[]::new));
        });
    }

    @Test
    void exportLoadsNoProjection() {
        withLargeRows("event_receipts_receipt set projection", ids -> {
            long before = proxy.bytesOfRows();

            assertThat(running.client().get("/events.jsonl").text()).contains(ids);

            assertThat(proxy.bytesOfRows() - before).isLessThan(300_000);
        });
    }

    /** Runs a test with the ids of 30 new events, whose rows have 300 KB in this column. */
    private static void withLargeRows(String column, Consumer<List<String>> test) {
        List<String> ids = Stream.generate(ReceiverClient::newId).limit(30).toList();
        String events = "(select id from event_receipts_event where subject = 'large')";
        try {
            ids.forEach(id -> deliver(EventBuilder.order().id(id).subject("large")));
            observer.update("update %s = json_build_object('text', repeat('x', 300000))::text where %s in %s"
                    .formatted(column, column.startsWith("event_receipts_event") ? "id" : "event", events));
            test.accept(ids);
        } finally {
            observer.update("delete from event_receipts_receipt where event in " + events);
            observer.update("delete from event_receipts_event where subject = 'large'");
        }
    }

    /** A view stands in for the table, because a real conflict needs three transactions in a certain order. */
    @ParameterizedTest
    @ValueSource(strings = {"proxied", "manual"})
    void lookupThatCannotBeSerializedIsRepeatedAtReadCommitted(String pool) {
        poolOfRequests = pool;
        observer.execute("""
                create function conflict() returns boolean language plpgsql as $$ begin
                    if current_setting('transaction_isolation') = 'serializable' then raise serialization_failure; end if;
                    return true; end $$;
                alter table event_receipts_receipt rename to receipts;
                create view event_receipts_receipt as select * from receipts where conflict()""");
        try {
            assertThat(running.client().get("/receipts/" + receipt).status()).isEqualTo(200);
            assertThat(running.client().get("/receipts?" + BY_EVENT).items()).hasSize(1);
            assertThat(running.client().get("/receipts").items()).hasSize(50);
        } finally {
            observer.execute("drop function conflict cascade; alter table receipts rename to event_receipts_receipt");
        }
    }

    @Test
    void lookupWhoseSessionIsEndedIsRepeated() throws SQLException {
        try (Connection connection = PostgresServer.connect(url);
                Statement lock = connection.createStatement()) {
            lock.execute("begin; lock table event_receipts_event");
            var response = CompletableFuture.supplyAsync(() -> running.client().get("/receipts/" + receipt));
            String terminate = """
                    select pg_terminate_backend(pid) from pg_stat_activity
                    where datname = current_database() and wait_event = 'relation' and query like 'select sr1_0.id%'""";
            await().until(() -> !observer.queryForList(terminate).isEmpty());
            lock.execute("rollback");

            assertThat(response.join().status()).isEqualTo(200);
        }
    }

    /**
     * Each refusal takes the pool's two seconds. On its own, HikariCP would make no attempt between the fifth and the
     * tenth second of the outage.
     */
    @Test
    void programReadsAgainAsSoonAsTheDatabaseIsBack() throws IOException {
        try (Proxy network = new Proxy(portOf(url));
                RunningReceiver program = RunningReceiver.start(through(network, PostgresServer.newDatabase()))) {
            network.set(Network.CUT);
            program.bean(HikariDataSource.class).getHikariPoolMXBean().softEvictConnections();
            for (int read = 0; read < 3; read++) {
                assertThat(program.client().get("/receipts").status()).isEqualTo(503);
            }

            network.set(Network.UP);

            assertThat(program.client().get("/receipts").status()).isEqualTo(200);
        }
    }

    /** After a quick restart, HikariCP would hand out each dead connection that was used in the last half second. */
    @Test
    void sessionThatTheServerEndsRetiresTheOtherConnections() {
        try (RunningReceiver program = RunningReceiver.start(PostgresServer.newDatabase())) {
            var reads = new JdbcTemplate(program.bean(HikariDataSource.class));
            JdbcTemplate deliveries = program.bean(dev.eventreceipts.support.database.Database.class)
                    .deliveries()
                    .jdbc();
            List<Integer> earlier = reads.queryForList("select pid from pg_stat_activity", Integer.class);

            assertThatException().isThrownBy(() -> deliveries.execute("select pg_terminate_backend(pg_backend_pid())"));

            assertThat(reads.queryForObject("select pg_backend_pid()", Integer.class))
                    .isNotIn(earlier);
        }
    }

    private static List<String> recordRoundTrips(String path) {
        List<String> roundTrips = proxy.recordRoundTrips();
        assertThat(running.client().get(path.replace("{id}", receipt)).status()).isEqualTo(200);
        return List.copyOf(roundTrips);
    }
}
