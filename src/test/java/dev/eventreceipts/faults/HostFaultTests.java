package dev.eventreceipts.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.stripe.net.Webhook;
import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Kills {@code src/examples/shop} while five of its listeners write rows. */
class HostFaultTests {

    private static final int IDS_PER_ROUND = 40;
    private static final int BATCH_LOCK = 4711;
    private static final String SECRET = "whsec_made-up-for-this-test";

    /** For each listener, the query for the ids in its rows. */
    private static final List<String> EFFECTS = List.of(
            "select invoice from booking",
            "select order_id from parcel",
            "select subscription from subscription_period",
            "select version from download",
            "select delivery from stock_entry");

    /** Sends one event, freshly signed each time. */
    private interface Event extends Function<ReceiverClient, Response> {}

    private final List<String> ids = new ArrayList<>();
    private final Set<Event> unacknowledged = ConcurrentHashMap.newKeySet();

    @Test
    void eachEffectExistsOnce(@TempDir Path directory) throws Exception {
        Random random = Scale.random();
        int kills = Scale.of(30);
        try (Database database = new Database(directory.resolve("postgres"))) {
            JdbcClient jdbc = database.jdbc();
            for (int round = 0; round < kills; round++) {
                try (var shop = start(database, directory)) {
                    addEvents(jdbc);
                    int rows = countRows(jdbc) + 1 + random.nextInt(IDS_PER_ROUND * EFFECTS.size() / 2);
                    var sending = CompletableFuture.runAsync(() -> sendUnacknowledged(shop));
                    await().pollInterval(Duration.ofMillis(10)).until(() -> countRows(jdbc) >= rows);
                    shop.kill();
                    assertThat(shop.exitCode()).isEqualTo(137);
                    sending.join();
                }
            }
            try (var shop = start(database, directory)) {
                // An acknowledged event is never sent again, so one that a kill has lost would be missing.
                await().atMost(Duration.ofMinutes(5)).until(() -> {
                    sendUnacknowledged(shop);
                    return unacknowledged.isEmpty() && countMessages(jdbc, "state <> 'confirmed'") == 0;
                });
                assertThatEachEffectExistsOnce(jdbc);

                assertThat(ids.parallelStream()
                                .flatMap(id -> events(id).stream())
                                .map(event -> event.apply(client(shop)).state()))
                        .containsOnly("duplicate-or-replay-suppressed");
                assertThatEachEffectExistsOnce(jdbc);
            }
            System.out.printf(
                    "%s kills of the shop, %s rows, %s listeners interrupted%n",
                    kills, countRows(jdbc), countMessages(jdbc, "attempts > 1"));
        }
    }

    @Test
    void eachEffectExistsOnceAfterKillsInsideBatches(@TempDir Path directory) throws Exception {
        Random random = Scale.random();
        var batches = Map.of("SPRING_PROFILES_ACTIVE", "batches");
        try (Database database = new Database(directory.resolve("postgres"))) {
            JdbcClient jdbc = database.jdbc();
            for (int round = 0; round < Scale.of(10); round++) {
                try (var shop = start(database, directory, batches)) {
                    killInsideBatch(shop, database, 8 + random.nextInt(8));
                }
            }
            assertThat(countRows(jdbc)).isLessThan(ids.size());

            try (var shop = start(database, directory, batches)) {
                await().atMost(Duration.ofMinutes(5)).until(() -> countMessages(jdbc, "state <> 'confirmed'") == 0);
                assertThat(ids.stream()
                                .map(id -> fromWarehouse(id).apply(client(shop)).state()))
                        .containsOnly("duplicate-or-replay-suppressed");
            }

            assertThat(jdbc.sql("select delivery from stock_entry")
                            .query(String.class)
                            .list())
                    .containsExactlyInAnyOrderElementsOf(ids);
            int transactions = jdbc.sql("select count(distinct xmin::text) from stock_entry")
                    .query(Integer.class)
                    .single();
            assertThat(transactions).isLessThan(ids.size());
            System.out.printf(
                    "%s rows in %s transactions, %s messages interrupted%n",
                    ids.size(), transactions, countMessages(jdbc, "attempts > 1"));
        }
    }

    /**
     * Builds a backlog, and kills the shop while a batch has uncommitted rows.
     *
     * @param row the row at which to interrupt the insert, counting only those that are not the first of their
     *     transaction
     */
    private void killInsideBatch(PackagedReceiver shop, Database database, int row) throws Exception {
        try (Connection connection = DriverManager.getConnection(database.url(), "postgres", "postgres");
                Statement locks = connection.createStatement()) {
            connection.setAutoCommit(false);
            locks.execute("lock table stock_entry");
            locks.execute("""
                    select pg_advisory_lock(%1$s);
                    drop sequence if exists later_rows;
                    create sequence later_rows;
                    create or replace function block_batch() returns trigger language plpgsql as $$
                    begin
                        if exists (select from stock_entry where xmin = pg_current_xact_id()::xid) then
                            if nextval('later_rows') = %2$s then
                                perform pg_advisory_xact_lock(%1$s);
                            end if;
                        end if;
                        return new;
                    end $$;
                    create or replace trigger block_batch before insert on stock_entry
                        for each row execute function block_batch()""".formatted(BATCH_LOCK, row));
            for (int i = 0; i < IDS_PER_ROUND; i++) {
                String id = ReceiverClient.newId();
                assertThat(fromWarehouse(id).apply(client(shop)).state()).isEqualTo("effect-recorded");
                ids.add(id);
            }
            connection.commit(); // This unlocks the table, but keeps the advisory lock.

            String isBlocked = "select count(*) > 0 from pg_locks where not granted and objid = " + BATCH_LOCK;
            await().until(() ->
                    database.jdbc().sql(isBlocked).query(Boolean.class).single());
            shop.kill();
            assertThat(shop.exitCode()).isEqualTo(137);
        }
    }

    private static PackagedReceiver start(Database database, Path directory) {
        return start(database, directory, Map.of());
    }

    private static PackagedReceiver start(Database database, Path directory, Map<String, String> settings) {
        Map<String, String> environment = new HashMap<>(Database.environment(database.port()));
        environment.putAll(settings);
        environment.put("STRIPE_WEBHOOK_SECRET", SECRET);
        environment.put("GITHUB_WEBHOOK_SECRET", SECRET);
        environment.put("WAREHOUSE_TOKEN_SHA256", Fingerprint.sha256(SECRET.getBytes(UTF_8)));
        Path jar = PackagedReceiver.jar(Project.file("target/hosts/examples/shop/target"));
        return PackagedReceiver.start(jar, directory, environment);
    }

    private static ReceiverClient client(PackagedReceiver shop) {
        return shop.client().below("/event-receipts");
    }

    private void addEvents(JdbcClient jdbc) {
        List<String> added = new ArrayList<>();
        for (int i = 0; i < IDS_PER_ROUND; i++) {
            String id = ReceiverClient.newId();
            added.add(id);
            unacknowledged.addAll(events(id));
        }
        jdbc.sql("insert into orders select unnest(string_to_array(?, ','))")
                .param(String.join(",", added))
                .update();
        ids.addAll(added);
    }

    private void sendUnacknowledged(PackagedReceiver shop) {
        ReceiverClient receiver = client(shop);
        List.copyOf(unacknowledged).parallelStream().forEach(event -> {
            try {
                Response response = event.apply(receiver);
                if (response.status() != 503) {
                    assertThat(response.state()).isIn("effect-recorded", "duplicate-or-replay-suppressed");
                    unacknowledged.remove(event);
                }
            } catch (UncheckedIOException e) {
                // The shop is dead. The next one gets the event.
            }
        });
    }

    private void assertThatEachEffectExistsOnce(JdbcClient jdbc) {
        for (String query : EFFECTS) {
            assertThat(jdbc.sql(query).query(String.class).list()).as(query).containsExactlyInAnyOrderElementsOf(ids);
        }
    }

    private static int countRows(JdbcClient jdbc) {
        return jdbc.sql("select count(*) from (" + String.join(" union all ", EFFECTS) + ") effects")
                .query(Integer.class)
                .single();
    }

    private static int countMessages(JdbcClient jdbc, String condition) {
        return jdbc.sql("select count(*) from event_receipts_outbox where " + condition)
                .query(Integer.class)
                .single();
    }

    /** One event for each listener, which then writes a row with this id. */
    private static List<Event> events(String id) {
        return List.of(
                fromStripe(id, "invoice.paid", """
                        "customer": "cus_1", "amount_paid": 1200"""),
                fromStripe(id, "checkout.session.completed", """
                        "mode": "payment", "payment_status": "paid", "client_reference_id": "%s",
                        "customer_details": {"email": "ada@example.com"}""".formatted(id)),
                fromStripe(id, "customer.subscription.updated", """
                        "status": "active", "items": {"data": [{"current_period_end": 1798761600}]}"""),
                fromGitHub(id),
                fromWarehouse(id));
    }

    private static Event fromStripe(String id, String type, String members) {
        String body = """
                {"id": "%1$s-%2$s", "type": "%2$s", "api_version": "2025-09-30.clover",
                 "data": {"object": {"id": "%1$s", %3$s}}}""".formatted(id, type, members);
        return shop -> {
            long time = Instant.now().getEpochSecond();
            String signature = "t=" + time + ",v1=" + hmac(time + "." + body);
            return shop.post("/webhooks/stripe", Map.of("Stripe-Signature", signature), body);
        };
    }

    private static Event fromGitHub(String id) {
        String body = """
                {"action": "published", "release": {"id": 1, "tag_name": "%s",
                 "assets": [{"name": "acme.zip", "browser_download_url": "https://example.com/acme.zip"}]}}""".formatted(id);
        var headers = Map.of(
                "X-GitHub-Event", "release", "X-GitHub-Delivery", id, "X-Hub-Signature-256", "sha256=" + hmac(body));
        return shop -> shop.post("/webhooks/github", headers, body);
    }

    private static Event fromWarehouse(String id) {
        String body = """
                {"specversion": "1.0", "id": "%1$s", "source": "urn:acme:warehouse", "type": "com.acme.goods.arrived",
                 "subject": "%1$s", "data": {"article": "anvil", "quantity": 12}}""".formatted(id);
        var headers = Map.of("Content-Type", "application/cloudevents+json", "Authorization", "Bearer " + SECRET);
        return shop -> shop.post("/events", headers, body);
    }

    private static String hmac(String text) {
        try {
            return Webhook.Util.computeHmacSha256(SECRET, text);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
