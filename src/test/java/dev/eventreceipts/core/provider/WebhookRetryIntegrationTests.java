package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.ledger.LedgerRetention;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.support.database.Database;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.htmlunit.WebClient;
import org.htmlunit.html.DomNode;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Which webhooks with a known id are duplicates. The consumer reads no field. */
class WebhookRetryIntegrationTests {

    private static final String RECORDED = "200 effect-recorded";
    private static final String DUPLICATE = "200 duplicate-or-replay-suppressed";
    private static final String CONFLICT = "200 rejected identity-conflict";
    private static final String SECRET = "ABCDEF0123456789";
    private static final String REASON = "{\"reason\":\"another payment\"}";
    private static final ContractDirectory CONTRACTS = new ContractDirectory();

    private static String database;
    private static RunningReceiver running;
    private static ReceiverClient ada;

    private final String id = ReceiverClient.newId();

    /** A provider's request, which is signed when it is sent. */
    private record Request(String provider, Map<String, String> headers, String body) {

        OutgoingWebhook sign() {
            ProviderDefinition webhook = ProviderDefinition.valueOf(provider);
            var request = new OutgoingWebhook(webhook, null, headers, body.getBytes(UTF_8));
            request.sign(webhook.keys().findSigningKey(SECRET).orElseThrow(), Instant.now());
            return request;
        }

        Response send() {
            if (provider.equals("gitlab")) { // A definition makes up the headers that old versions lack.
                return running.client().post("/webhooks/gitlab", headers, body);
            }
            OutgoingWebhook request = sign();
            return running.client().post("/webhooks/" + provider, request.headers(), request.body());
        }
    }

    @BeforeAll
    static void start() {
        CONTRACTS.write(
                "all",
                "{ id: all, from: [adyen, gitlab, mailgun, shopify, stripe], types: ['*'], when: [subject?!=filtered], deliver-to: away }");
        List<String> settings = new ArrayList<>(
                List.of(
                        "--event-receipts.contracts=" + CONTRACTS.path(),
                        "--event-receipts.targets.away.url=http://localhost:1",
                        "--event-receipts.targets.away.idempotent=true",
                        "--event-receipts.operators.ada.role=admin",
                        "--event-receipts.operators.ada.password=$2a$04$Jfm9agZO2Rj5AD6RgO0jdueirOBvSWhavj64TJ.TC6Rd92effxSpW"));
        for (String provider : List.of("adyen", "gitlab", "mailgun", "shopify", "stripe")) {
            settings.add("--event-receipts.producers.%s.secrets=%s".formatted(provider, SECRET));
        }
        settings.add("--event-receipts.producers.connect.webhook=stripe");
        settings.add("--event-receipts.producers.connect.secrets=" + SECRET);
        database = PostgresServer.newDatabase();
        running = RunningReceiver.start(database, settings.toArray(String[]::new));
        ada = running.client().asOperator("ada");
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    private Request stripe(int amount, int pending) {
        return stripe("pi_1", amount, pending);
    }

    private Request stripe(String subject, int amount, int pending) {
        return new Request("stripe", Map.of(), """
                {"id":"%s","type":"paid","pending_webhooks":%d,"data":{"object":{"id":"%s","amount":%d}}}""".formatted(id, pending, subject, amount));
    }

    private Request adyen(String code, String reason, int day) {
        return new Request("adyen", Map.of(), """
                {"live":"true","notificationItems":[{"NotificationRequestItem":{"pspReference":"%s","eventCode":"%s",
                "success":"true","reason":"%s","eventDate":"2026-01-0%dT00:00:00Z"}}]}""".formatted(id, code, reason, day));
    }

    private Request mailgun(String timestamp) {
        return new Request("mailgun", Map.of(), """
                {"event-data":{"id":"%s","event":"opened","timestamp":%s}}""".formatted(id, timestamp));
    }

    private Request gitlab(String uuid) {
        return new Request(
                "gitlab",
                Map.of("X-Gitlab-Token", SECRET, "X-Gitlab-Event", "Push Hook", "X-Gitlab-Event-UUID", uuid),
                "{\"ref\":\"%s\"}".formatted(id));
    }

    private static List<String> send(Request... requests) {
        return List.of(requests).stream().map(request -> request.send().line()).toList();
    }

    private static void removeData(UUID receipt) {
        LedgerRetention ledgerRetention = running.bean(LedgerRetention.class);
        running.bean(Database.class)
                .inWriteTransaction(() -> ledgerRetention.expireData(ledgerRetention.findByIds(List.of(receipt))));
    }

    private static void erase(String provider, String id) {
        String scope = """
                {"source":"urn:webhook:%s","id":"%s","reason":"asked"}""".formatted(provider, id);
        String erasure = ada.postJson("/erasures", scope).at("/href");
        await().until(() -> ada.get(erasure).at("/state").equals("finished"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pi_1", "filtered"})
    void onlyWhatChangesInRetriesMayDifferAlsoAfterRetention(String subject) {
        String receipt = stripe(subject, 100, 3).send().at("/receipts/0/id");

        assertThat(send(stripe(subject, 100, 2), stripe(subject, 200, 3))).containsExactly(DUPLICATE, CONFLICT);
        removeData(UUID.fromString(receipt));
        assertThat(send(stripe(subject, 100, 1), stripe(subject, 300, 3))).containsExactly(DUPLICATE, CONFLICT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "false"})
    void consoleShowsTheValueOfShopifysTestHeader(String isTest) throws IOException {
        var headers = Map.of("X-Shopify-Webhook-Id", id, "X-Shopify-Topic", "paid", "X-Shopify-Test", isTest);
        String receipt = new Request("shopify", headers, "{}").send().at("/receipts/0/href");

        try (WebClient browser = Browsers.withoutScripts()) {
            HtmlPage login = browser.getPage("http://127.0.0.1:" + running.port() + "/console" + receipt);
            login.<HtmlInput>getElementByName("username").setValue("ada");
            login.<HtmlInput>getElementByName("password").setValue("ada-password");
            HtmlPage event = login.<HtmlButton>querySelector("button").click();

            assertThat(event.asNormalizedText()).contains("test\t" + isTest);
        }
    }

    @Test
    void sameIdAndBodyFromAnotherShopIsAConflict() {
        List<Request> shops = List.of("a", "a", "b").stream()
                .map(shop ->
                        Map.of("X-Shopify-Webhook-Id", id, "X-Shopify-Topic", "paid", "X-Shopify-Shop-Domain", shop))
                .map(headers -> new Request("shopify", headers, "{}"))
                .toList();

        assertThat(send(shops.toArray(Request[]::new))).containsExactly(RECORDED, DUPLICATE, CONFLICT);
        Map<String, String> third = new HashMap<>(shops.get(2).headers);
        third.put("X-Shopify-Shop-Domain", "c");
        assertThat(new Request("shopify", third, "{}").send().at("/rejection"))
                .isNotEqualTo(shops.get(2).send().at("/rejection"));
    }

    @Test
    void ofTwoEventsThatComeAtOnceOneIsRecordedAndTheOtherStored() {
        var answers = IntStream.range(0, 8)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> stripe(i % 2, i).send().line(), task -> new Thread(task).start()))
                .toList();

        assertThat(answers)
                .map(CompletableFuture::join)
                .containsExactlyInAnyOrder(
                        RECORDED, DUPLICATE, DUPLICATE, DUPLICATE, CONFLICT, CONFLICT, CONFLICT, CONFLICT);
    }

    @Test
    void differentEventsHaveDifferentIds() {
        assertThat(send(
                        adyen("ISSUER_COMMENTS", "a", 1),
                        adyen("ISSUER_COMMENTS", "b", 2),
                        adyen("ISSUER_COMMENTS", "b", 3)))
                .containsExactly(RECORDED, RECORDED, DUPLICATE);
        assertThat(send(mailgun("1767225600.25"), mailgun("1767312000.25"), mailgun("1767225600.25")))
                .containsExactly(RECORDED, RECORDED, DUPLICATE);
        assertThat(send(gitlab("1"), gitlab("2"), gitlab("1"))).containsExactly(RECORDED, RECORDED, DUPLICATE);
    }

    @Test
    void adyensUnsignedFieldsCannotDoubleAPayment() {
        assertThat(send(adyen("CAPTURE", "a", 1), adyen("CAPTURE", "a", 2), adyen("CAPTURE", "b", 1)))
                .containsExactly(RECORDED, DUPLICATE, CONFLICT);
    }

    @Test
    void laterEventWithTheSameIdDoesNotCorrectARejectedOne() {
        Request rejected = new Request(
                "stripe",
                Map.of(),
                stripe(1, 1).body.replace("{\"id\":\"" + id, "{\"api_version\":\"x\",\"id\":\"" + id));
        String rejection = rejected.send().at("/rejection");
        stripe(2, 1).send();

        ada.post(rejection + "/replay", Map.of(), "");

        assertThat(ada.get(rejection).at("/resolution")).isEqualTo("open");
        assertThat(ada.postJson(rejection + "/record-as-new", REASON).status()).isEqualTo(400);
    }

    @Test
    void conflictAndItsRetryBecomeOneNewEventThatCanBeErased() {
        stripe(100, 2).send();
        String conflict = stripe(200, 2).send().at("/rejection");
        assertThat(stripe(200, 1).send().at("/rejection")).isEqualTo(conflict);
        assertThat(ada.get(conflict).at("/count")).isEqualTo("2");

        Response recorded = ada.postJson(conflict + "/record-as-new", REASON);

        assertThat(recorded.line()).isEqualTo("201 effect-recorded");
        assertThat(recorded.at("/event/id")).matches(id + "~\\p{XDigit}{16}");
        assertThat(ada.get("/messages/" + recorded.at("/receipts/0/id")).at("/consumer"))
                .isEqualTo("all");
        assertThat(ada.get(conflict).at("/resolution")).isEqualTo("resolved");
        Response retry = stripe(200, 0).send();
        assertThat(retry.line()).isEqualTo(CONFLICT);
        assertThat(retry.at("/rejection")).isEqualTo(conflict);
        assertThat(ada.postJson(conflict + "/record-as-new", REASON).status()).isEqualTo(409);

        erase("stripe", recorded.at("/event/id"));
        assertThat(ada.get(conflict).status()).isEqualTo(404);
    }

    /** An older release reopens the rejection during a rolling deployment, and so does the statement here. */
    @Test
    void reopenedConflictIsNotRecordedASecondTime() {
        stripe(100, 1).send();
        String conflict = stripe(200, 1).send().at("/rejection");
        String receipt = ada.postJson(conflict + "/record-as-new", REASON).at("/receipts/0/href");
        PostgresServer.execute(database, """
                update event_receipts_rejection set seen = seen + 1, resolution = 'open', closed_at = null, receipts = null
                where event_id = '%s'""".formatted(id));

        assertThat(ada.postJson(conflict + "/record-as-new", REASON).line()).isEqualTo(DUPLICATE);
        assertThat(ada.get(conflict).at("/receipts/0")).isEqualTo(receipt);
    }

    @Test
    void conflictIsClosedAlthoughARetryIsCountedWhileItIsRecordedAsNew() throws SQLException {
        stripe(100, 1).send();
        String conflict = stripe(200, 1).send().at("/rejection");
        var observer = new JdbcTemplate(new DriverManagerDataSource(database, "postgres", "postgres"));
        String isWaiting = """
                select count(*) > 0 from pg_stat_activity
                where datname = current_database() and wait_event_type = 'Lock' and query like '%rejection%for update'""";

        try (Connection retry = PostgresServer.connect(database)) {
            retry.setAutoCommit(false);
            new JdbcTemplate(new SingleConnectionDataSource(retry, true))
                    .update("update event_receipts_rejection set seen = seen + 1 where event_id = ?", id);
            var recorded = CompletableFuture.supplyAsync(() -> ada.postJson(conflict + "/record-as-new", REASON));
            await().until(() -> Boolean.TRUE.equals(observer.queryForObject(isWaiting, Boolean.class)));
            retry.commit();
            assertThat(recorded.join().status()).isEqualTo(201);
        }

        assertThat(ada.get(conflict).at("/resolution")).isEqualTo("resolved");
    }

    @Test
    void replayResolvesAnUnhandledWebhookWhoseRetryWasRecordedAsNew() {
        String unhandled = sendToConnect(200).at("/rejection");
        CONTRACTS.write("late", "{ id: late, from: [connect], types: [paid] }");
        running.bean(ContractRegistry.class).reload();
        sendToConnect(100);
        String conflict = sendToConnect(200).at("/rejection");
        ada.postJson(conflict + "/record-as-new", REASON);

        ada.post(unhandled + "/replay", Map.of(), "");

        assertThat(ada.get(conflict).at("/resolution")).isEqualTo("resolved");
        assertThat(ada.get(unhandled).at("/resolution")).isEqualTo("resolved");
    }

    /** Sends to a second endpoint for Stripe, to which no consumer subscribes at first. */
    private Response sendToConnect(int amount) {
        OutgoingWebhook request = stripe(amount, 1).sign();
        return running.client().post("/webhooks/connect", request.headers(), request.body());
    }

    @Test
    void replayLeavesOutADismissedConflictThatAnotherConsumerHasRecordedAsNew() {
        String start = Instant.now().toString();
        declareOther("types: [paid]");
        try {
            stripe(100, 1).send();
            stripe(200, 1).send();
            Map.of("all", "/record-as-new", "other", "/dismiss").forEach((consumer, action) -> {
                String conflict = ada.get("/rejections?id=" + id + "&consumer=" + consumer)
                        .at("/items/0/href");
                assertThat(ada.postJson(conflict + action, REASON).status()).isLessThan(300);
            });

            assertThat(countReplayForOther(start)).isEqualTo("0");
        } finally {
            declareOther("types: [none]");
        }
    }

    @Test
    void replayCountsTheCopiesOfTwoApiVersionsOnce() {
        String start = Instant.now().toString();
        for (String version : List.of("old", "new")) {
            String body = """
                    {"id":"%s","type":"copied","api_version":"%s"}""".formatted(id, version);
            new Request("stripe", Map.of(), body).send();
        }
        declareOther("types: [copied], versions: ['*']");

        assertThat(countReplayForOther(start)).isEqualTo("1");
    }

    private static void declareOther(String keys) {
        CONTRACTS.write("other", "{ id: other, from: [stripe], %s }".formatted(keys));
        running.bean(ContractRegistry.class).reload();
    }

    private static String countReplayForOther(String from) {
        String request = """
                {"events":{"consumer":"other","from":"%s"}}""".formatted(from);
        return ada.postJson("/replays/preview", request).at("/total");
    }

    @Test
    void consoleShowsWhatDiffersAndRecordsTheEvent() throws IOException {
        stripe(100, 2).send();
        String conflict = stripe(200, 1).send().at("/rejection");
        try (WebClient browser = Browsers.withoutScripts()) {
            HtmlPage login = browser.getPage("http://localhost:" + running.port() + "/console" + conflict);
            login.<HtmlInput>getElementByName("username").setValue("ada");
            login.<HtmlInput>getElementByName("password").setValue("ada-password");
            HtmlPage page = login.<HtmlButton>querySelector("form button").click();
            assertThat(page.querySelectorAll(".diff .changed th"))
                    .map(DomNode::getTextContent)
                    .containsExactly("/data/object/amount");

            page.<HtmlInput>getElementByName("reason").setValue("another payment");
            HtmlPage recorded = page.<HtmlButton>querySelector("button[formaction$=record-as-new]")
                    .click();

            assertThat(recorded.querySelector("#event-id").getTextContent()).startsWith(id + "~");
        }
    }
}
