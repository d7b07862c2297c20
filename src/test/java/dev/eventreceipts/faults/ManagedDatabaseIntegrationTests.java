package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.traffic.TrafficCounter;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.operations.message.BacklogService;
import dev.eventreceipts.outbound.outbox.MessageRepository;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Parts of a failover. {@link DnsFailoverFaultTests} has the whole. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
@Tag("slowest")
class ManagedDatabaseIntegrationTests {

    private final String url = PostgresServer.newDatabase();
    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url, "postgres", "postgres"));

    static class Books {

        @WebhookListener(id = "book", type = "paid")
        void book() {}
    }

    static class NextBooks {

        @WebhookListener(
                id = "book",
                type = "paid",
                versions = {"1", "2"})
        void book() {}
    }

    /**
     * Notes the network timeout of each statement and of each returned connection. Like some pools, it restores none.
     */
    private static final class ObservedDataSource extends DriverManagerDataSource {

        private final Set<String> timeouts = ConcurrentHashMap.newKeySet();
        private final Set<Integer> rollbackTimeouts = ConcurrentHashMap.newKeySet();

        ObservedDataSource(String url) {
            super(url, "postgres", "postgres");
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection connection = super.getConnection();
            // The pool for deliveries takes its connections from here too, and sets its own timeouts.
            return Thread.currentThread().getName().startsWith("event-receipts:")
                    ? connection
                    : (Connection) observe(connection, connection);
        }

        private Object observe(Object target, Connection connection) {
            var proxy = new ProxyFactory(target);
            proxy.addAdvice((MethodInterceptor) call -> {
                String method = call.getMethod().getName();
                if (method.startsWith("execute")) {
                    boolean isListener = Thread.currentThread().getName().endsWith("-handler");
                    timeouts.add((isListener ? "listener " : "receiver ") + connection.getNetworkTimeout());
                } else if (method.equals("rollback")) {
                    rollbackTimeouts.add(connection.getNetworkTimeout());
                } else if (method.equals("close") && target instanceof Connection) {
                    timeouts.add("returned " + connection.getNetworkTimeout());
                }
                Object result = call.proceed();
                return result instanceof Statement ? observe(result, connection) : result;
            });
            return proxy.getProxy();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 30000", "50, 50000"})
    void onlyTheReceiversOwnStatementsGetANetworkTimeout(int configuredSeconds, int expectedMillis) {
        var dataSource = new ObservedDataSource(url + "&socketTimeout=" + configuredSeconds);
        try (RunningReceiver running = RunningReceiver.start(
                url,
                beans -> beans.registerBean(DataSource.class, () -> dataSource),
                "--spring.main.sources=" + Books.class.getName())) {
            dataSource.timeouts.clear();

            deliver(running, 1);
            awaitDelivered(1);
            running.client().postJson("/consumers/book/pause", "");
            running.runTasksOf(TrafficCounter.class);
            running.bean(MessageRepository.class).now(); // JPA without a transaction
            assertThat(List.of("/incidents", "/receipts", "/console/consumer?id=book"))
                    .allMatch(path -> running.client().get(path).status() == 200);

            int configured = configuredSeconds * 1000;
            assertThat(dataSource.timeouts)
                    .containsExactlyInAnyOrder(
                            "receiver " + expectedMillis, "listener " + configured, "returned " + configured);
        }
    }

    @Test
    void poolWithoutAutoCommitHasNothingLeftToRollBackWithoutATimeout() {
        var dataSource = new ObservedDataSource(url);
        try (var pool = new HikariDataSource()) {
            pool.setDataSource(dataSource);
            pool.setAutoCommit(false);
            try (RunningReceiver running =
                    RunningReceiver.start(url, beans -> beans.registerBean(DataSource.class, () -> pool))) {
                dataSource.rollbackTimeouts.clear();

                running.bean(MessageRepository.class).now();
                running.bean(JdbcTemplate.class).queryForList("select 1");

                assertThat(dataSource.rollbackTimeouts).isNotEmpty().doesNotContain(0);
            }
        }
    }

    @Test
    void readOnlyConnectionsAreReplacedAndMeanwhileTheInstanceKnowsItsListeners() {
        try (RunningReceiver running = start(url, Books.class)) {
            String database = jdbc.queryForObject("select current_database()", String.class);
            var admin = new JdbcTemplate(new DriverManagerDataSource(
                    url + "&options=-c%20default_transaction_read_only%3Doff", "postgres", "postgres"));
            admin.execute("alter database %s set default_transaction_read_only = on".formatted(database));
            admin.execute("""
                    select pg_terminate_backend(pid) from pg_stat_activity
                    where datname = current_database() and pid <> pg_backend_pid()""");
            JdbcTemplate ofApplication = running.bean(JdbcTemplate.class);
            await().ignoreExceptions()
                    .until(() -> "on".equals(ofApplication.queryForObject("show transaction_read_only", String.class)));
            await().until(() -> deliver(running, 1) == 503);
            admin.update("update event_receipts_instance set expires_at = current_timestamp");

            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(running.bean(BacklogService.class)
                                    .find("book")
                                    .missingTarget())
                            .isNull());

            admin.execute("alter database %s reset default_transaction_read_only".formatted(database));
            await().until(() -> deliver(running, 1) == 201);
            awaitDelivered(1);
        }
    }

    /** A cursor that a lagging standby has advanced would skip receipts for good. */
    @Test
    void standbyAnswersNeitherTheFeedNorACompletePeriod(@TempDir Path directory) throws Exception {
        try (Database primary = new Database(directory.resolve("primary"));
                Database standby = primary.startStandby(directory.resolve("standby"));
                Proxy address = new Proxy(primary.port());
                RunningReceiver running = start(
                        Database.environment(address.port()).get("SPRING_DATASOURCE_URL")
                                + "&user=postgres&password=postgres",
                        Books.class)) {
            List<String> paths = List.of("/receipts?after=", "/receipts?to=2020-01-01T00:00:00Z");
            assertThat(paths).allMatch(path -> running.client().get(path).status() == 200);

            address.redirect(standby.port());
            address.set(Proxy.Network.CUT);
            address.set(Proxy.Network.UP);

            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(paths)
                            .extracting(path -> running.client().get(path))
                            .allMatch(response ->
                                    response.status() == 503 && response.text().contains("is a standby")));
            assertThat(running.client().get("/receipts").status()).isEqualTo(200);
        }
    }

    @Test
    void brokenConnectionIsLoggedWithItsReason(CapturedOutput log) throws IOException {
        int port = URI.create(url.substring("jdbc:".length())).getPort();
        try (Proxy proxy = new Proxy(port);
                RunningReceiver running = start(
                        url.replace(":" + port, ":" + proxy.port()) + "&sslmode=disable&gssEncMode=disable",
                        Books.class)) {
            proxy.swallowCommit();

            deliver(running, 1);

            assertThat(log).contains("answered 503: An I/O error occurred").doesNotContain("503: null");
        }
    }

    /** Another instance holds one of these locks while it activates its contracts. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lock table event_receipts_audit_entry
            lock table event_receipts_instance in exclusive mode
            """)
    void instanceBecomesReadyOnlyAfterItHasActivatedItsContractsDespiteALock(String lock, CapturedOutput log)
            throws SQLException {
        start(url, Books.class).close();
        CompletableFuture<RunningReceiver> next;
        try (Connection other = PostgresServer.connect(url);
                Statement statement = other.createStatement()) {
            statement.execute("begin; " + lock);
            next = CompletableFuture.supplyAsync(() -> start(url, NextBooks.class));
            await().until(() -> next.isDone() || log.getOut().contains("another transaction has locked the contracts"));

            assertThat(next).isNotDone();
        }
        try (RunningReceiver running = next.join()) {
            assertThat(deliver(running, 2)).isEqualTo(201);
        }
    }

    @Test
    void automaticReplayWritesTheAuditRowsOfAPageTogether() {
        try (RunningReceiver running = start(url, Books.class)) {
            List<Integer> statuses = new ArrayList<>();
            while (statuses.size() < 10) {
                statuses.add(deliver(running, 2));
            }
            assertThat(statuses).containsOnly(422);
        }
        jdbc.execute("""
                create sequence inserts;
                create function count_insert() returns trigger language plpgsql as $$ begin perform nextval('inserts'); return null; end $$;
                create trigger count_insert after insert on event_receipts_audit_item for each statement execute function count_insert()""");

        try (RunningReceiver running = start(url, NextBooks.class)) {
            awaitDelivered(10);

            assertThat(running.bean(JdbcTemplate.class).queryForList("select 1 from event_receipts_audit_item"))
                    .hasSize(10);
            assertThat(jdbc.queryForObject("select last_value from inserts", Integer.class))
                    .isOne();
        }
    }

    private static RunningReceiver start(String database, Class<?> listeners) {
        return RunningReceiver.start(database, beans -> beans.registerBean(listeners));
    }

    private static int deliver(RunningReceiver running, int version) {
        return running.client()
                .post(
                        "/events",
                        EventBuilder.order().type("paid").headers(),
                        "{\"schemaVersion\":%s}".formatted(version))
                .status();
    }

    private void awaitDelivered(int count) {
        String select = "select count(*) from event_receipts_outbox where state = 'confirmed'";
        await().until(() -> Objects.equals(jdbc.queryForObject(select, Integer.class), count));
    }
}
