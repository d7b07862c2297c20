package dev.eventreceipts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.stripe.Stripe;
import com.stripe.net.Webhook;
import com.sun.net.httpserver.HttpServer;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.Project;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Follows {@code stripe.md} with the versions of {@code src/examples/stripe} on one database. {@code -Phosts} builds
 * it.
 */
class CutOverHostTests {

    private static final String SECRET = "whsec_8Jq2vXn4Lr7TzKd1Wm5Yb9Hc3Fp6Gs0A";
    private static final String UNFINISHED = "select count(*) from event_receipts_outbox where state <> 'confirmed'";

    private final String database = PostgresServer.newDatabase();
    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(database, "postgres", "postgres"));

    @TempDir
    private Path directory;

    @Test
    void cutOverAndRollbackFulfilEachOrderOnce() throws Exception {
        try (var controller = start(Map.of("EVENTRECEIPTS_ENABLED", "false"));
                var listener = start(Map.of("SPRING_PROFILES_ACTIVE", "receiver"))) {
            jdbc.update("insert into orders values ('old'), ('new'), ('slow-old'), ('slow-new')");

            assertThat(checkout(controller, "old")).isEqualTo(200);
            assertThat(checkout(listener, "old")).isEqualTo(200);
            assertThat(checkout(listener, "new")).isEqualTo(200);
            awaitCount(UNFINISHED, 0);
            assertThat(checkout(controller, "new")).isEqualTo(200);

            sendToBothAtOnce(controller, listener, "slow-old");
            sendToBothAtOnce(listener, controller, "slow-new");

            // Without their orders, these events are acknowledged but not handled when the rollback begins.
            assertThat(checkout(listener, "waiting")).isEqualTo(200);
            assertThat(checkout(listener, "resent")).isEqualTo(200);
            assertThat(checkout(controller, "resent")).isEqualTo(500);
            awaitCount(UNFINISHED + " and attempts > 0", 2);
            listener.terminate();
            listener.exitCode();
            jdbc.update("insert into orders values ('waiting'), ('resent')");
            assertThat(checkout(controller, "resent")).isEqualTo(200);
        }
        try (var rolledBack = start(Map.of())) {
            assertThat(checkout(rolledBack, "new")).isEqualTo(200);
            awaitCount(UNFINISHED, 0);
        }

        assertThat(jdbc.queryForList("select order_id from parcel", String.class))
                .containsExactlyInAnyOrder("old", "new", "slow-old", "slow-new", "waiting", "resent");
    }

    @Test
    void listenersCallStripeWithOneKeyAndFetchTheObjectOfAThinEvent() throws IOException {
        List<String> keys = new CopyOnWriteArrayList<>();
        HttpServer api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.createContext("/v1", exchange -> {
            boolean isPost = exchange.getRequestMethod().equals("POST");
            if (isPost) {
                keys.add(String.valueOf(exchange.getRequestHeaders().getFirst("Idempotency-Key")));
            }
            byte[] body = "{\"display_name\": \"Tokens\"}".getBytes(UTF_8);
            exchange.sendResponseHeaders(isPost && keys.size() == 1 ? 503 : 200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        api.start();
        String base = "http://127.0.0.1:" + api.getAddress().getPort();
        try (var listener = start(Map.of("SPRING_PROFILES_ACTIVE", "receiver", "STRIPE_API_BASE", base))) {
            send(listener, event("1", "invoice.finalized", """
                    {"id": "in_1", "object": "invoice"}"""));
            send(listener, """
                    {"id": "evt_2", "object": "v2.core.event", "type": "v1.billing.meter.error_report_triggered",
                     "created": "2026-01-16T05:56:22.000Z", "related_object": {"id": "mtr_1"}}""");

            awaitCount("select count(*) from meter_error where meter = 'Tokens'", 1);
            awaitCount(UNFINISHED, 0);
            assertThat(keys).hasSizeGreaterThan(1).containsOnly(keys.get(0)).doesNotContain("null");
        } finally {
            api.stop(0);
        }
    }

    /** Holds the first version inside its transaction until the second one has the event too, as after a timeout. */
    private void sendToBothAtOnce(PackagedReceiver first, PackagedReceiver second, String order) throws Exception {
        String blocked = """
                select count(*) from pg_stat_activity
                where datname = current_database() and wait_event_type = 'Lock'
                  and query ~ '^insert into (parcel|handled_stripe_event)'""";
        try (Connection connection = PostgresServer.connect(database);
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("lock table parcel");
            var delivery = CompletableFuture.supplyAsync(() -> checkout(first, order));
            awaitCount(blocked, 1);
            var retry = CompletableFuture.supplyAsync(() -> checkout(second, order));
            awaitCount(blocked, 2);
            connection.commit();
            assertThat(List.of(delivery.get(), retry.get())).containsOnly(200);
        }
        awaitCount(UNFINISHED, 0);
    }

    private void awaitCount(String sql, int expected) {
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() ->
                        assertThat(jdbc.queryForObject(sql, Integer.class)).isEqualTo(expected));
    }

    private PackagedReceiver start(Map<String, String> settings) {
        Map<String, String> environment = new HashMap<>(settings);
        environment.put("SPRING_DATASOURCE_URL", database);
        environment.put("SPRING_DATASOURCE_USERNAME", "postgres");
        environment.put("STRIPE_WEBHOOK_SECRET", SECRET);
        environment.put("STRIPE_API_KEY", "sk_test_unused");
        Path jar = PackagedReceiver.jar(Project.file("target/hosts/examples/stripe/target"));
        return PackagedReceiver.start(jar, directory, environment);
    }

    private static int checkout(PackagedReceiver version, String order) {
        String session = """
                {"id": "cs_%1$s", "object": "checkout.session", "metadata": {"order_id": "%1$s"}}""";
        return send(version, event(order, "checkout.session.completed", session.formatted(order)));
    }

    private static String event(String id, String type, String object) {
        return """
                {"id": "evt_%s", "object": "event", "type": "%s", "api_version": "%s", "data": {"object": %s}}""".formatted(id, type, Stripe.API_VERSION, object);
    }

    private static int send(PackagedReceiver version, String body) {
        long time = Instant.now().getEpochSecond();
        try {
            String signature = "t=" + time + ",v1=" + Webhook.Util.computeHmacSha256(SECRET, time + "." + body);
            var headers = Map.of("Stripe-Signature", signature, "Content-Type", "application/json");
            return version.client().post("/api/stripe", headers, body).status();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
