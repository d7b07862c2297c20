package dev.eventreceipts.outbound.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.stripe.Stripe;
import com.stripe.StripeClient;
import com.stripe.exception.StripeException;
import com.stripe.model.Subscription;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.PostgresServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.StringUtils;

/** Follows what {@code stripe.md} says about an object's state, merging listeners, and upgrading the SDK. */
@Tag("slow")
class StripeGuideIntegrationTests {

    private static final String CREATED = "customer.subscription.created";
    private static final String UPDATED = "customer.subscription.updated";
    private static final String DELETED = "customer.subscription.deleted";

    private final String database = PostgresServer.newDatabase();
    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(database, "postgres", "postgres"));
    private final Map<String, String> statusAtStripe = new ConcurrentHashMap<>();
    private final CompletableFuture<Boolean> slowRequest = new CompletableFuture<>();
    private final CompletableFuture<Boolean> slowResponse = new CompletableFuture<>();
    private final ExecutorService apiThreads = Executors.newCachedThreadPool();

    private HttpServer api;

    static class Subscriptions {

        final JdbcTemplate jdbc;
        private final StripeClient stripe;

        Subscriptions(JdbcTemplate jdbc, @Value("${stripe.api}") String api) {
            this.jdbc = jdbc;
            this.stripe = StripeClient.builder()
                    .setApiKey("sk_test_1")
                    .setApiBase(api)
                    .build();
        }

        record Changed(String id) {}

        @WebhookListener(
                id = "sync",
                from = "stripe",
                type = "customer.subscription.*",
                versions = "*",
                key = "subject",
                timeout = "2m")
        void sync(Changed changed) throws StripeException {
            Subscription current = stripe.v1().subscriptions().retrieve(changed.id());
            jdbc.update("""
                    insert into subscription (id, status) values (?, ?)
                    on conflict (id) do update set status = excluded.status""", current.getId(), current.getStatus());
        }
    }

    static class OnePerType {

        private final JdbcTemplate jdbc;

        OnePerType(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @WebhookListener(id = "created", from = "stripe", type = CREATED)
        void created(Subscription created) {
            jdbc.update("insert into subscription values (?, ?)", created.getId(), created.getStatus());
            jdbc.update("insert into credit values (?)", created.getId());
        }

        @WebhookListener(id = "updated", from = "stripe", type = UPDATED)
        void updated(Subscription updated) {
            jdbc.update("update subscription set status = ? where id = ?", updated.getStatus(), updated.getId());
        }
    }

    static class Merged extends Subscriptions {

        Merged(JdbcTemplate jdbc, @Value("${stripe.api}") String api) {
            super(jdbc, api);
        }

        @WebhookListener(id = "created", from = "stripe", type = CREATED)
        void created(Subscription created) {
            jdbc.update("insert into credit values (?)", created.getId());
        }
    }

    /** One JVM has only one SDK, so {@code versions} stands in for an older one. */
    static class OldSdk {

        @WebhookListener(id = "sync", from = "stripe", type = UPDATED, versions = "*.old", key = "subject")
        void sync() {
            throw new IllegalStateException("The event keeps retrying");
        }
    }

    static class NewSdk {

        @WebhookListener(id = "sync", from = "stripe", type = UPDATED, key = "subject")
        void sync(Subscription subscription) {}
    }

    @BeforeEach
    void startApi() throws IOException {
        jdbc.execute("create table subscription (id varchar primary key, status varchar)");
        jdbc.execute("create table credit (subscription varchar)");
        api = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        api.createContext("/v1/subscriptions", this::respondWithSubscription);
        api.setExecutor(apiThreads);
        api.start();
    }

    @AfterEach
    void stopApi() {
        slowResponse.complete(true);
        api.stop(0);
        apiThreads.shutdown();
    }

    @Test
    void eventsBackToBackLeaveEachSubscriptionInItsCurrentState() throws GeneralSecurityException {
        try (Deployment shop = deploy(Subscriptions.class)) {
            change(shop, CREATED, "sub_slow", "incomplete");
            await().until(slowRequest::isDone);
            change(shop, DELETED, "sub_slow", "canceled");
            for (int i = 0; i < 20; i++) {
                change(shop, CREATED, "sub_" + i, "incomplete");
                change(shop, DELETED, "sub_" + i, "canceled");
                shop.send(event(UPDATED, "sub_" + i, "active", Stripe.API_VERSION)); // arrives late
            }
            awaitMessages("confirmed", 60);

            // Without the key, this outdated response would overwrite the cancellation.
            slowResponse.complete(true);
            awaitMessages("confirmed", 62);

            assertThat(statuses()).hasSize(21).containsOnly("canceled");
        }
    }

    @Test
    void replayForTheMergedListenerRepairsTheStateAndRepeatsNoEffect() throws GeneralSecurityException {
        try (Deployment old = deploy(OnePerType.class)) {
            change(old, UPDATED, "sub_1", "active");
            awaitMessages("confirmed", 1);
            old.send(event(CREATED, "sub_1", "incomplete", Stripe.API_VERSION));
            awaitMessages("confirmed", 2);
            assertThat(statuses()).containsExactly("incomplete");
        }
        try (Deployment merged = deploy(Merged.class)) {
            merged.replay("sync");
            awaitMessages("confirmed", 4);
            change(merged, CREATED, "sub_2", "active");
            awaitMessages("confirmed", 6);

            assertThat(statuses()).containsExactly("active", "active");
            assertThat(jdbc.queryForList("select subscription from credit", String.class))
                    .containsExactlyInAnyOrder("sub_1", "sub_2");
        }
    }

    @Test
    void recordRecoversAnEventThatWasRetryingDuringTheUpgrade() throws GeneralSecurityException {
        statusAtStripe.put("sub_1", "active");
        try (Deployment old = deploy(OldSdk.class)) {
            old.send(event(UPDATED, "sub_1", "active", "2001-01-01.old"));
        }
        try (Deployment upgraded = deploy(NewSdk.class)) {
            awaitMessages("failed", 1);
            assertThat(jdbc.queryForList("select result from event_receipts_outbox", String.class))
                    .containsExactly("the event no longer fits the listener");
            assertThat(upgraded.send(event(UPDATED, "sub_1", "active", Stripe.API_VERSION))
                            .line())
                    .isEqualTo("200 duplicate-or-replay-suppressed");
        }
        try (Deployment repaired = deploy(Subscriptions.class)) {
            awaitMessages("confirmed", 1);
            assertThat(repaired.database().queryForList("select status from subscription", String.class))
                    .containsExactly("active");
        }
    }

    private void respondWithSubscription(HttpExchange exchange) throws IOException {
        String id = StringUtils.getFilename(exchange.getRequestURI().getPath());
        byte[] body =
                subscription(id, statusAtStripe.getOrDefault(id, "unknown")).getBytes(UTF_8);
        if (id.equals("sub_slow") && slowRequest.complete(true)) {
            slowResponse.join();
        }
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private Deployment deploy(Class<?> listeners, String... settings) {
        String address = "stripe.api=http://127.0.0.1:" + api.getAddress().getPort();
        return new Deployment(database, listeners, StringUtils.addStringToArray(settings, address));
    }

    private void change(Deployment shop, String type, String id, String status) throws GeneralSecurityException {
        statusAtStripe.put(id, status);
        assertThat(shop.send(event(type, id, status, Stripe.API_VERSION)).line())
                .isEqualTo("200 effect-recorded");
    }

    private static String event(String type, String id, String status, String version) {
        return """
                {"id": "evt_%s_%s", "object": "event", "type": "%s", "api_version": "%s", "created": 1764547200,
                 "data": {"object": %s}}""".formatted(id, status, type, version, subscription(id, status));
    }

    private static String subscription(String id, String status) {
        return """
                {"id": "%s", "object": "subscription", "status": "%s"}""".formatted(id, status);
    }

    private List<String> statuses() {
        return jdbc.query("select status from subscription", (row, number) -> row.getString(1));
    }

    private void awaitMessages(String state, int count) {
        String sql = "select count(*) from event_receipts_outbox where state = ?";
        await().untilAsserted(() ->
                assertThat(jdbc.queryForObject(sql, Integer.class, state)).isGreaterThanOrEqualTo(count));
    }
}
