package dev.eventreceipts.outbound.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonAlias;
import dev.eventreceipts.EventOrder;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.operations.replay.DeploymentReplay;
import dev.eventreceipts.outbound.worker.WorkerManager;
import io.cloudevents.CloudEvent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.htmlunit.WebClient;
import org.htmlunit.html.DomNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.JsonNode;

/** The life of one event type in an application on two instances, which are replaced one at a time. */
@Tag("slow")
@Tag("slowest")
class SchemaEvolutionIntegrationTests {

    private static final String TYPE = "com.acme.counted";
    private static final String TOKEN = "made-up-token";

    private static final String RECORDED = "201 effect-recorded";
    private static final String DUPLICATE = "200 duplicate-or-replay-suppressed";
    private static final String UNKNOWN_VERSION = "422 contract-update-required schema-version-not-accepted";

    // All of these events have the ordering key "bolt".
    private static final String VERSION_1 = "{\"sku\":\"bolt\",\"count\":10}";
    private static final String RENAMED = "{\"sku\":\"bolt\",\"quantity\":11}";
    private static final String VERSION_2 = """
            {"schemaVersion":2,"sku":"bolt","stock":{"units":20}}""";
    private static final String VERSION_3 = """
            {"schemaVersion":3,"sku":"bolt","stock":{"units":30}}""";

    private final String database = PostgresServer.newDatabase();

    /** The running instances, oldest first. */
    private final List<Deployment> instances = new ArrayList<>();

    record Original(String sku, int count) {}

    record Counted(String sku, @JsonAlias("quantity") int count) {}

    record CountedV2(String sku, Stock stock) {}

    record Stock(int units) {}

    abstract static class Release {

        private final JdbcTemplate jdbc;

        Release(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
            jdbc.execute(
                    "create table if not exists effect (number int generated always as identity, event text, units int)");
        }

        void addEffect(CloudEvent event, int units) {
            jdbc.update("insert into effect (event, units) values (?, ?)", event.getId(), units);
        }
    }

    static class FirstRelease extends Release {

        FirstRelease(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @WebhookListener(id = "stock", from = "acme", type = TYPE, key = "sku", order = EventOrder.STRICT)
        void onVersion1(Original counted, CloudEvent event) {
            addEffect(event, counted.count());
        }
    }

    static class WithAlias extends Release {

        WithAlias(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @WebhookListener(id = "stock", from = "acme", type = TYPE, key = "sku", order = EventOrder.STRICT)
        void onVersion1(Counted counted, CloudEvent event) {
            addEffect(event, counted.count());
        }
    }

    static class OnlyVersion2 extends Release {

        OnlyVersion2(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @WebhookListener(
                id = "stock",
                from = "acme",
                type = TYPE,
                versions = "2",
                key = "sku",
                order = EventOrder.STRICT)
        void onVersion2(CountedV2 counted, CloudEvent event) {
            addEffect(event, counted.stock().units());
        }
    }

    static class BothVersions extends OnlyVersion2 {

        BothVersions(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @WebhookListener(id = "stock", from = "acme", type = TYPE, key = "sku", order = EventOrder.STRICT)
        void onVersion1(Counted counted, CloudEvent event) {
            addEffect(event, counted.count());
        }
    }

    private record Effect(String event, int units) {}

    @AfterEach
    void stopInstances() {
        instances.forEach(Deployment::close);
    }

    @Test
    void eachEventHasOneEffectThroughRenamedFieldNewVersionAndRemovedVersion() throws IOException {
        startWithVersion1();
        renameField();
        rollOutVersion2ToOneInstance();
        rollBackWithPendingMessages();
        rollOutVersion2Again();
        rejectVersion3();
        removeVersion1();

        assertThat(effects())
                .containsExactlyInAnyOrder(
                        new Effect("first", 10),
                        new Effect("second", 10),
                        new Effect("renamed", 11),
                        new Effect("renamed-during-rollout", 11),
                        new Effect("early-v2", 20),
                        new Effect("failed-v2", 20),
                        new Effect("blocked-v1", 10),
                        new Effect("other-key", 10),
                        new Effect("v2-after-rollback", 20),
                        new Effect("last-v2", 20));
        for (Deployment instance : instances) {
            assertThat(listEventIds(instance, "/receipts")).containsExactlyInAnyOrderElementsOf(eventsWithEffect());
            assertThat(listEventIds(instance, "/rejections?resolution=open")).isEmpty();
            assertThat(listRevisions(instance))
                    .containsExactly(
                            "added: FirstRelease.onVersion1",
                            "changed: WithAlias.onVersion1",
                            "changed: BothVersions.onVersion1, BothVersions.onVersion2",
                            "rolled back to revision 2: WithAlias.onVersion1",
                            "declared again as in revision 3: BothVersions.onVersion1, BothVersions.onVersion2",
                            "changed: OnlyVersion2.onVersion2");
            assertThat(describeListener(instance)).contains("onVersion2").doesNotContain("onVersion1");
        }
    }

    private void startWithVersion1() {
        start(FirstRelease.class);
        start(FirstRelease.class);

        assertThat(send(older(), "first", VERSION_1)).isEqualTo(RECORDED);
        assertThat(send(newer(), "first", VERSION_1)).isEqualTo(DUPLICATE);
        assertThat(send(newer(), "second", VERSION_1)).isEqualTo(RECORDED);
        awaitEffects("first", "second");
    }

    private void renameField() {
        for (Deployment instance : instances) {
            assertThat(send(instance, "renamed", RENAMED)).isEqualTo("422 contract-update-required missing-data-count");
        }
        assertThat(listEventIds(older(), "/rejections?resolution=open")).containsExactly("renamed");

        replace(older(), WithAlias.class);
        assertThat(send(older(), "renamed-during-rollout", RENAMED)).isEqualTo(RECORDED);
        replace(older(), WithAlias.class);

        awaitEffects("renamed", "renamed-during-rollout");
        assertThat(send(newer(), "renamed", RENAMED)).isEqualTo(DUPLICATE);
        assertThat(send(newer(), "first", VERSION_1)).isEqualTo(DUPLICATE);
    }

    private void rollOutVersion2ToOneInstance() throws IOException {
        assertThat(send(older(), "early-v2", VERSION_2)).isEqualTo(UNKNOWN_VERSION);

        replace(older(), BothVersions.class);

        awaitEffects("early-v2");
        // The old instance knows the second method only from the stored revision.
        for (Deployment instance : instances) {
            assertThat(send(instance, "early-v2", VERSION_2)).isEqualTo(DUPLICATE);
            assertThat(listRevisions(instance)).last().asString().contains("onVersion1", "onVersion2");
            assertThat(describeListener(instance))
                    .containsSubsequence("onVersion1", "in version 1", "onVersion2", "in version 2");
        }
    }

    /**
     * An old instance leases no messages while a newer revision is active. After a rollback, it leases the version 2
     * message that the new instance has left.
     */
    private void rollBackWithPendingMessages() {
        newer().bean(WorkerManager.class).stop();
        assertThat(send(older(), "failed-v2", VERSION_2)).isEqualTo(RECORDED);
        assertThat(send(older(), "blocked-v1", VERSION_1)).isEqualTo(RECORDED);

        replace(newer(), WithAlias.class);

        eventually(() ->
                assertThat(listEventIds(older(), "/messages?outcome=failed")).containsExactly("failed-v2"));
        assertThat(send(newer(), "v2-after-rollback", VERSION_2)).isEqualTo(UNKNOWN_VERSION);
        assertThat(send(newer(), "early-v2", VERSION_2)).isEqualTo(DUPLICATE);

        // The failed message blocks only its own key, which both versions share.
        assertThat(send(older(), "other-key", VERSION_1.replace("bolt", "nut"))).isEqualTo(RECORDED);
        awaitEffects("other-key");
        assertThat(eventsWithEffect()).doesNotContain("failed-v2", "blocked-v1");
    }

    /** Nobody retries or replays anything by hand, and the effects occur while an old instance is still running. */
    private void rollOutVersion2Again() {
        replace(older(), BothVersions.class);

        awaitEffects("failed-v2", "blocked-v1", "v2-after-rollback");
        assertThat(eventsWithEffect()).containsSubsequence("failed-v2", "blocked-v1");

        replace(older(), BothVersions.class);
    }

    private void rejectVersion3() {
        for (Deployment instance : instances) {
            assertThat(send(instance, "v3", VERSION_3)).isEqualTo(UNKNOWN_VERSION);
        }
    }

    private void removeVersion1() {
        replace(older(), OnlyVersion2.class);
        replace(older(), OnlyVersion2.class);

        for (Deployment instance : instances) {
            assertThat(send(instance, "first", VERSION_1)).isEqualTo(DUPLICATE);
            assertThat(send(instance, "renamed", RENAMED)).isEqualTo(DUPLICATE);
            assertThat(send(instance, "late-v1", VERSION_1)).isEqualTo(UNKNOWN_VERSION);
        }
        assertThat(send(older(), "last-v2", VERSION_2)).isEqualTo(RECORDED);
        // Both rejected events hold the key until a person has decided.
        assertThat(listEventIds(older(), "/rejections?resolution=open")).containsExactlyInAnyOrder("v3", "late-v1");
        for (JsonNode rejection : list(older(), "/rejections?resolution=open")) {
            assertThat(eventsWithEffect()).doesNotContain("last-v2");
            older().operator()
                    .postJson(
                            "/rejections/" + rejection.at("/id").asString() + "/dismiss", "{\"reason\":\"obsolete\"}");
        }
        awaitEffects("last-v2");
    }

    private void start(Class<? extends Release> release) {
        instances.add(new Deployment(
                database,
                release,
                "event-receipts.producers.acme.sources=" + ReceiverClient.SOURCE,
                "event-receipts.producers.acme.tokens=" + Fingerprint.sha256(TOKEN.getBytes(UTF_8))));
    }

    private void replace(Deployment instance, Class<? extends Release> release) {
        instances.remove(instance);
        instance.close();
        start(release);
    }

    private Deployment older() {
        return instances.get(0);
    }

    private Deployment newer() {
        return instances.get(1);
    }

    /** Returns the response's status, state and reason. */
    private static String send(Deployment instance, String id, String data) {
        Map<String, String> headers = EventBuilder.order().id(id).type(TYPE).headers();
        return instance.operator()
                .as("Bearer " + TOKEN)
                .post("/events", headers, data)
                .line();
    }

    /** Triggers the automatic replay, which would otherwise run only every five seconds. */
    private void awaitEffects(String... events) {
        eventually(() -> {
            instances.forEach(instance -> instance.bean(DeploymentReplay.class).run());
            assertThat(eventsWithEffect()).contains(events);
        });
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().untilAsserted(assertion);
    }

    private List<Effect> effects() {
        return older().database()
                .query(
                        "select event, units from effect order by number",
                        (row, number) -> new Effect(row.getString(1), row.getInt(2)));
    }

    private List<String> eventsWithEffect() {
        return effects().stream().map(Effect::event).toList();
    }

    private static List<String> listEventIds(Deployment instance, String path) {
        return list(instance, path).stream()
                .map(item -> item.at("/event/id").asString())
                .toList();
    }

    /** The reason and the methods of each revision, without the methods' package and outer class. */
    private static List<String> listRevisions(Deployment instance) {
        return list(instance, "/consumers/stock/revisions").stream()
                .map(revision -> revision.at("/reason").asString() + ": "
                        + revision.at("/source/origin").asString())
                .map(line -> line.replace(SchemaEvolutionIntegrationTests.class.getName() + "$", ""))
                .toList();
    }

    private static List<JsonNode> list(Deployment instance, String path) {
        Response response = instance.operator().get(path);
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.items().valueStream().toList();
    }

    /** The section about the listener's methods on the consumer's page of the console. */
    private static String describeListener(Deployment instance) throws IOException {
        try (WebClient browser = Browsers.withoutScripts()) {
            return instance.open(browser, "/consumer?id=stock")
                    .<DomNode>querySelector("#listener")
                    .getTextContent();
        }
    }
}
