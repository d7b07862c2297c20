package dev.eventreceipts.support.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.mock.env.MockEnvironment;

/** A database with Supabase's default grants, which give the roles of its public API every new table. */
@ExtendWith(OutputCaptureExtension.class)
class ApiRoleIntegrationTests {

    private static final String GRANT = "grant all on event_receipts_event, event_receipts_history to anon";

    private final String url = PostgresServer.newDatabase().replaceFirst("\\?.*", "");
    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url, "postgres", "postgres"));

    @BeforeEach
    void grantAsSupabaseDoes() {
        for (String role : List.of("anon", "anonymous", "authenticated", "not_owner")) {
            if (jdbc.queryForList("select from pg_roles where rolname = ?", role)
                    .isEmpty()) {
                jdbc.execute("create user " + role);
            }
        }
        jdbc.execute("""
                alter default privileges grant all on tables to anon, anonymous, authenticated, not_owner;
                alter default privileges grant all on sequences to anon, authenticated;
                create table orders (id integer);
                create table event_receipts_report (id integer)""");
        jdbc.execute("grant usage on schema %s to not_owner"
                .formatted(jdbc.queryForObject("select current_schema", String.class)));
    }

    @Test
    void onlyTheApplicationsTablesStayExposedInANewAndInAnExistingDatabase(CapturedOutput log) {
        migrate("postgres", new MockEnvironment());
        assertThat(findExposed()).containsExactly("event_receipts_report", "orders");

        jdbc.execute(GRANT);
        migrate("postgres", new MockEnvironment());
        assertThat(findExposed()).containsExactly("event_receipts_report", "orders");

        migrate("postgres", new MockEnvironment());
        assertThat(log.getOut().lines().filter(line -> line.contains("which were revoked")))
                .hasSize(2);
    }

    @Test
    void userWhoCannotRevokeDoesNotStartWithoutEventsUnlessAMigrationUserRevokes() {
        migrate("postgres", new MockEnvironment());
        jdbc.execute(GRANT);

        assertThatThrownBy(() -> migrate("not_owner", new MockEnvironment()))
                .hasMessageFindingMatch("owner: revoke all on .*event_receipts_history from anon");

        migrate("not_owner", new MockEnvironment().withProperty("spring.flyway.user", "postgres"));
        assertThat(findExposed()).containsExactly("event_receipts_report", "orders");
    }

    @Test
    void instanceStartsWhileAnotherOneRevokes() throws SQLException {
        migrate("postgres", new MockEnvironment());
        jdbc.execute(GRANT);
        CompletableFuture<Void> second;
        try (Connection first = new DriverManagerDataSource(url, "postgres", "postgres").getConnection();
                Statement statement = first.createStatement()) {
            statement.execute("begin; revoke all on event_receipts_event from anon");
            second = CompletableFuture.runAsync(() -> migrate("postgres", new MockEnvironment()));
            await().until(() -> second.isDone() || isAnySessionBlocked());
            statement.execute("commit");
        }
        second.join();

        assertThat(findExposed()).containsExactly("event_receipts_report", "orders");
    }

    @Test
    @Tag("slow")
    void userWhoCannotRevokeOpensAnIncidentOnceEventsAreStored() {
        String inSchema = url + "?currentSchema=" + jdbc.queryForObject("select current_schema", String.class);
        try (RunningReceiver owner = RunningReceiver.start(inSchema + "&user=postgres&password=postgres")) {
            owner.client().binary("stored", ReceiverClient.data(1, "paid"));
        }
        jdbc.execute(GRANT);

        try (RunningReceiver receiver = RunningReceiver.start(inSchema + "&user=not_owner&password=postgres")) {
            var incidents = await().until(
                            () -> receiver.client().get("/incidents"),
                            page -> !page.items().isEmpty());
            assertThat(incidents.at("/items/0/severity")).isEqualTo("critical");

            jdbc.execute(incidents.at("/items/0/detail").replaceFirst(".*owner: ", ""));

            await().until(() -> receiver.client().get("/incidents").items().isEmpty());
        }
    }

    private boolean isAnySessionBlocked() {
        return !jdbc.queryForList(
                        "select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'")
                .isEmpty();
    }

    private void migrate(String user, MockEnvironment settings) {
        String schema = jdbc.queryForObject("select current_schema", String.class);
        SchemaMigrator.run(
                new DriverManagerDataSource(url + "?currentSchema=" + schema, user, "postgres"),
                "postgresql",
                settings);
    }

    /** Includes sequences and views, so that the test fails if a migration adds one that stays exposed. */
    private List<String> findExposed() {
        return jdbc.queryForList("""
                select distinct relname from pg_class, aclexplode(relacl)
                where relnamespace = current_schema::regnamespace and grantee in ('anon'::regrole, 'anonymous'::regrole, 'authenticated'::regrole)
                order by 1""", String.class);
    }
}
