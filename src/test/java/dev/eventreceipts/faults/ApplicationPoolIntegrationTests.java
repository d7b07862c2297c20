package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.DriverDataSource;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.support.database.ConnectionEvictor;
import dev.eventreceipts.support.database.PoolHealth;
import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** An application whose pool has HikariCP's defaults, and no {@code socketTimeout} in its URL. */
@Tag("slow")
@Tag("slowest")
@ExtendWith(OutputCaptureExtension.class)
class ApplicationPoolIntegrationTests {

    private final String url = PostgresServer.newDatabase();
    private final int port = URI.create(url.substring("jdbc:".length())).getPort();
    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url, "postgres", "postgres"));
    private final HikariDataSource pool = new HikariDataSource();

    static class Books {

        @WebhookListener(id = "book", type = "paid")
        void book() {}
    }

    @BeforeEach
    void configurePool() {
        pool.setUsername("postgres");
        pool.setPassword("postgres");
    }

    @AfterEach
    void closePool() {
        pool.close();
    }

    /** The URL lists the frozen server first, and the driver remembers no failure, so every login meets that server. */
    @Test
    void listenersRecoverFromALoginThatHangsOnAFrozenPrimary() throws IOException {
        try (Proxy primary = new Proxy(port);
                RunningReceiver running = start(url.replace(":" + port, ":" + primary.port() + ",localhost:" + port)
                        + "&sslmode=disable&gssEncMode=disable&hostRecheckSeconds=0")) {
            primary.set(Proxy.Network.CUT);
            primary.set(Proxy.Network.SILENT);
            pool.getHikariPoolMXBean().softEvictConnections();

            await().until(() -> deliver(running) == 201);

            awaitThatAllAreHandled();
            assertThat(new JdbcTemplate(pool).execute(Connection::getNetworkTimeout))
                    .as("the limit of the application's queries")
                    .isZero();
            assertThat(DriverManager.getLoginTimeout())
                    .as("as the application's pool has set it")
                    .isEqualTo(30);
        }
    }

    @Test
    void loginTimeoutsOfTheApplicationAndOfDriverManagerStayAsTheyWere() throws SQLException {
        pool.addDataSourceProperty("loginTimeout", "45");
        pool.setJdbcUrl(url);
        pool.getConnection().close(); // HikariCP sets the timeout of DriverManager when a pool starts.
        DriverManager.setLoginTimeout(77);
        DataSource before = pool.unwrap(DriverDataSource.class);

        try (RunningReceiver running = RunningReceiver.start(url, this::registerBeans)) {
            assertThat(deliver(running)).isEqualTo(201);
            assertThat(DriverManager.getLoginTimeout()).isEqualTo(77);
            // The program's own pool reconnects through a wrapper. A login timeout would replace what it wraps.
            assertThat(pool.getHikariPoolMXBean())
                    .extracting("dataSource.targetDataSource")
                    .isSameAs(before);
        }
    }

    /** As Vault does it. */
    @Test
    void deliveriesGoOnAfterTheDatabaseUserIsRotated() {
        String first = createUser();
        pool.setUsername(first);
        RunningReceiver.start(url).close(); // The tables must not belong to a user that is dropped.
        try (RunningReceiver running = start(url.replaceFirst("\\?.*", "?currentSchema=" + schema()))) {
            assertThat(deliver(running)).isEqualTo(201);

            pool.setUsername(createUser());
            pool.getHikariPoolMXBean().softEvictConnections();
            jdbc.execute("drop user " + first);

            await().atMost(Duration.ofSeconds(20)).until(() -> deliver(running) == 201);
            awaitThatAllAreHandled();
        }
    }

    @Test
    void deliveriesCallTheGettersOfAPoolThatMakesTokens() {
        String flag = "com.zaxxer.hikari.legacy.supportUserPassDataSourceOverride";
        String user = createUser();
        System.setProperty(flag, "true");
        try (HikariDataSource tokens = new HikariDataSource() {
            @Override
            public String getUsername() {
                return Thread.currentThread().getName().startsWith("event-receipts:") ? user : "postgres";
            }
        }) {
            tokens.setUsername("postgres");
            tokens.setJdbcUrl(url.replaceFirst("\\?.*", "?currentSchema=" + schema()));
            try (RunningReceiver running =
                    RunningReceiver.start(url, beans -> beans.registerBean(DataSource.class, () -> tokens))) {
                JdbcTemplate deliveries = running.bean(dev.eventreceipts.support.database.Database.class)
                        .deliveries()
                        .jdbc();
                ConnectionEvictor.evict(Objects.requireNonNull(deliveries.getDataSource()));

                await().until(() -> user.equals(deliveries.queryForObject("select current_user", String.class)));
            }
        } finally {
            System.clearProperty(flag);
        }
    }

    private String createUser() {
        String user = "user_" + UUID.randomUUID().toString().replace("-", "");
        jdbc.execute("create user %s in role postgres".formatted(user));
        return user;
    }

    private String schema() {
        return Objects.requireNonNull(jdbc.queryForObject("select current_schema", String.class));
    }

    /** The other instance is healthy, and must leave the incident open. */
    @Test
    void hangingPoolShowsInTheHealthAndOpensAnIncident(CapturedOutput log) throws SQLException {
        pool.setMaximumPoolSize(3);
        try (RunningReceiver running = start(url);
                RunningReceiver other = RunningReceiver.start(url)) {
            try (Connection first = pool.getConnection();
                    Connection second = pool.getConnection();
                    Connection third = pool.getConnection()) {
                assertThat(List.of(first, second, third)).doesNotHaveDuplicates();
                await().until(() -> log.getOut().contains("The connection pool on "));

                assertThat(running.bean(PoolHealth.class).health().getStatus()).isEqualTo(Status.DOWN);
                assertThat(other.client().get("/incidents").text()).contains("pool-hanging", "critical");
                UUID id = findOpenIncidents().get(0);
                assertThat(other.client().get("/console/incidents/" + id).text())
                        .contains("The connection pool on ");
                assertThat(deliver(running)).isEqualTo(201);
            }

            await().until(() -> findOpenIncidents().isEmpty());
            assertThat(running.bean(PoolHealth.class).health().getStatus()).isEqualTo(Status.UP);
            awaitThatAllAreHandled();
        }
    }

    private List<UUID> findOpenIncidents() {
        return jdbc.queryForList(
                "select id from event_receipts_incident where kind = 'pool-hanging' and closed_at is null", UUID.class);
    }

    private RunningReceiver start(String database) {
        pool.setJdbcUrl(database);
        return RunningReceiver.start(database, this::registerBeans);
    }

    private void registerBeans(GenericApplicationContext beans) {
        beans.registerBean(DataSource.class, () -> pool);
        beans.registerBean(Books.class);
    }

    private static int deliver(RunningReceiver running) {
        return running.client()
                .post("/events", EventBuilder.order().type("paid").headers(), "{\"schemaVersion\":1}")
                .status();
    }

    private void awaitThatAllAreHandled() {
        await().untilAsserted(
                        () -> assertThat(jdbc.queryForList("select state from event_receipts_outbox", String.class))
                                .containsOnly("confirmed"));
    }
}
