package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.WebServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;

/** An instance that is frozen inside a transaction. Unlike a killed one, it keeps its connections open. */
class FreezeFaultTests {

    private static final int LISTENERS = 3;

    /**
     * Holds the sequencer of one listener while the test has the advisory lock. It stops the statement that lines up a
     * message, because the one that chooses a head travels together with the commit.
     */
    private static final String TRAP = """
            create function trap() returns trigger language plpgsql set lock_timeout = 0
                as $$ begin perform pg_advisory_xact_lock_shared(55); return null; end $$;
            create trigger trap after update on event_receipts_outbox for each row
                when (new.consumer = 'listener-strict' and new.state = 'waiting' and old.check_at is not null and new.check_at is null)
                execute function trap();
            select pg_advisory_lock(55)""";

    private static final String FIND_LOCKED_SEQUENCERS = """
            select consumer from event_receipts_sequencer
            where consumer not in (select consumer from event_receipts_sequencer for update skip locked)""";

    @TempDir
    Path directory;

    @Test
    void otherInstanceTakesOverFromOneThatIsFrozenInTheSequencer() throws Exception {
        try (Database database = new Database(directory.resolve("postgres"));
                WebServer server = new WebServer(WebServer.answer(204));
                PackagedReceiver first = start("first", database, server);
                PackagedReceiver second = start("second", database, server)) {
            JdbcClient jdbc = database.jdbc();
            PackagedReceiver frozen;
            try (Connection connection = PostgresServer.connect(database.url());
                    Statement statement = connection.createStatement()) {
                statement.execute(TRAP);
                deliver(first, 0);
                frozen = awaitInstance(jdbc, "wait_event = 'advisory'").equals("first") ? first : second;
                frozen.freeze();
            }
            PackagedReceiver other = frozen == first ? second : first;
            awaitInstance(jdbc, "state = 'idle in transaction' and query like '%case searches.n%'");
            assertThat(jdbc.sql(FIND_LOCKED_SEQUENCERS).query(String.class).list())
                    .contains("listener-strict");

            for (int customer = 1; customer < 10; customer++) {
                deliver(other, customer);
            }
            awaitEffects(jdbc, 10);

            frozen.resume();
            other.terminate();
            other.exitCode();
            frozen.awaitReadiness();
            deliver(frozen, 0);
            awaitEffects(jdbc, 11);
        }
    }

    private PackagedReceiver start(String name, Database database, WebServer server) {
        Map<String, String> environment = new HashMap<>(Database.environment(database.port()));
        environment.merge("SPRING_DATASOURCE_URL", "&ApplicationName=" + name, String::concat);
        environment.put("SPRING_PROFILES_ACTIVE", "order");
        environment.put("TEST_SERVER", server.url());
        return PackagedReceiver.start(directory, environment);
    }

    private static void deliver(PackagedReceiver instance, int customer) {
        Map<String, String> headers = EventBuilder.order().type("change").headers();
        String data = "{\"schemaVersion\":1,\"customer\":\"%s\"}".formatted(customer);
        await().atMost(Duration.ofSeconds(20))
                .until(() -> instance.client().post("/events", headers, data).status() < 300);
    }

    /** Returns the name of the instance that has a connection in this condition. */
    private static String awaitInstance(JdbcClient jdbc, String condition) {
        var names = jdbc.sql("select application_name from pg_stat_activity where " + condition);
        List<String> found = await().atMost(Duration.ofSeconds(20))
                .until(() -> names.query(String.class).list(), each -> !each.isEmpty());
        return found.get(0);
    }

    /** Allows for the messages that the frozen instance has leased: the listeners' timeout, and 30 s more. */
    private static void awaitEffects(JdbcClient jdbc, int events) {
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(jdbc.sql("select receipt from handled")
                                .query(String.class)
                                .list())
                        .hasSize(events * LISTENERS)
                        .doesNotHaveDuplicates());
    }
}
