package dev.eventreceipts.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.provider.OutgoingWebhook;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.chrome.ChromeDriver;

/** The page of an event tells what has happened to it after retries, conflicts and erasures. */
class EventHistoryBrowserTests {

    private static final String SECRET = "whsec_a-secret-of-the-endpoint";
    private static final String REASON = "{\"reason\":\"checked\"}";
    private static final String PAID = ReceiverClient.data(1, "paid");
    private static final String CANCELLED = ReceiverClient.data(1, "cancelled");

    private static WebServer target;
    private static RunningReceiver running;
    private static ReceiverClient ada;
    private static ChromeDriver browser;

    private final String id = ReceiverClient.newId();

    @BeforeAll
    static void start() throws IOException {
        target = new WebServer(exchange -> {
            byte[] answer = "No account for kim@example.test".getBytes(UTF_8);
            exchange.sendResponseHeaders(422, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        var contracts = new ContractDirectory();
        contracts.write(
                "orders", "{ id: orders, from: [shop], types: [order.*], reads: [{ field: status, type: string }] }");
        contracts.write("mail", "{ id: mail, from: [shop], types: [signup], deliver-to: mail }");
        contracts.write("billing", "{ id: billing, from: [stripe], types: [paid] }");
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--spring.config.additional-location=classpath:secured.yaml",
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.producers.stripe.secrets=" + SECRET,
                "--event-receipts.targets.mail.url=" + target.url(),
                "--event-receipts.targets.mail.idempotent=true");
        ada = running.client().asOperator("ada");
        browser = Browsers.chromium();
        Browsers.open(browser, running.port(), "/console");
        Browsers.signIn(browser, "ada", "ada-password");
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.quit();
        }
        running.close();
        target.close();
    }

    @Test
    void timelineSaysThatARetryHasReopenedADismissedRejection() {
        String rejection = sendOrder("{}").at("/rejection");
        sendOrder("{}");
        ada.postJson(rejection + "/dismiss", REASON);
        open(rejection);
        assertThat(text(".timeline")).doesNotContain("reopened");

        sendOrder("{}");

        open(rejection);
        assertThat(text(".timeline"))
                .containsSubsequence("ada dismissed", "orders rejected it 2 more times", "has reopened the rejection")
                .doesNotContain("no effect");

        ada.postJson(rejection + "/dismiss", REASON);
        open(rejection);
        assertThat(text(".timeline"))
                .containsSubsequence("ada dismissed", "has reopened the rejection", "ada dismissed")
                .doesNotContain("the rejection 2 times");
    }

    @Test
    void conflictThatWasRecordedAsNewStaysClosedAndBothPagesLinkToEachOther() {
        sendPayment(100);
        String conflict = sendPayment(200).at("/rejection");
        open(conflict);
        assertThat(text(".rejected-content form"))
                .contains("Record as a new event")
                .doesNotContain("Replay for");
        String newId = ada.postJson(conflict + "/record-as-new", REASON).at("/event/id");

        sendPayment(200);

        open(conflict);
        assertThat(text("h1")).isEqualTo("Recorded as a new event for billing");
        assertThat(browser.findElements(By.cssSelector("button[formaction$=record-as-new]")))
                .isEmpty();
        assertThat(text(".timeline")).contains("stays closed").doesNotContain("reopened");

        browser.findElement(By.linkText("See the new event")).click();
        Browsers.awaitText(browser, "#event-id", newId);
        browser.findElement(By.linkText("See the rejection")).click();
        await().until(() -> String.valueOf(browser.getCurrentUrl()).endsWith(conflict));
    }

    @Test
    void conflictShowsItsOwnAttributesBesideItsBody() {
        String receipt = send("order.paid", "first-order", PAID).at("/receipts/0/href");
        String conflict = send("order.cancelled", "second-order", CANCELLED).at("/rejection");

        open(conflict);
        assertThat(text(".lead")).contains("order.cancelled");
        assertThat(text(".columns > div:last-child"))
                .contains("order.cancelled", "second-order")
                .doesNotContain("order.paid", "first-order");

        open(receipt);
        assertThat(text(".columns > div:last-child")).contains("order.paid").doesNotContain("second-order");
    }

    /** The deliveries are those of the samples 01, 02, 04 and 04. */
    @Test
    void duplicateAndRepeatedConflictEachHaveTheirOwnLine() {
        String receipt = sendOrder(PAID).at("/receipts/0/href");
        List.of(PAID, CANCELLED, CANCELLED).forEach(this::sendOrder);

        open(receipt);

        assertThat(text(".timeline"))
                .containsSubsequence(
                        "orders accepted it",
                        "shop sent it once more",
                        "Duplicates have no effect on orders",
                        "orders rejected another delivery with the same id",
                        "orders rejected that delivery once more")
                .doesNotContain("differed");
    }

    @Test
    void duplicateWithOtherContentSaysSo() {
        String receipt = sendOrder(PAID).at("/receipts/0/href");
        assertThat(sendOrder(PAID.replace("order-104", "order-105")).at("/receipts/0/inputDiffered"))
                .isEqualTo("true");

        open(receipt);

        assertThat(text(".timeline")).containsSubsequence("shop sent it once more", "differed from the recorded event");
    }

    @Test
    void failureIsStillNamedAfterTheTargetsResponseWasErased() {
        Response sent = send("signup", "account-1", "{}");
        String message = "/messages/" + sent.at("/receipts/0/id");
        await().until(() -> ada.get(message).at("/outcome").equals("failed"));
        String erasure = ada.postJson("/erasures", "{\"text\":\"kim@example.test\",\"reason\":\"asked\"}")
                .at("/href");
        await().until(() -> ada.get(erasure).at("/state").equals("finished"));

        open(sent.at("/receipts/0/href"));

        assertThat(text(".cause h2")).isEqualTo("status 422");
        assertThat(text("main")).contains("has removed the details").doesNotContain("kim@example.test");
    }

    private Response sendOrder(String data) {
        return send("order.changed", "order-104", data);
    }

    private Response send(String type, String subject, String data) {
        var headers = Map.of("Authorization", "Bearer shop-token", "Content-Type", "application/cloudevents+json");
        String event = """
                {"specversion":"1.0","id":"%s","source":"urn:checkout:shop:1","type":"%s","subject":"%s","data":%s}""";
        return running.client().post("/events", headers, event.formatted(id, type, subject, data));
    }

    private Response sendPayment(int amount) {
        String body = """
                {"id":"%s","type":"paid","data":{"object":{"id":"pi_1","amount":%d}}}""".formatted(id, amount);
        ProviderDefinition stripe = ProviderDefinition.valueOf("stripe");
        var webhook = new OutgoingWebhook(stripe, null, Map.of(), body.getBytes(UTF_8));
        webhook.sign(stripe.keys().findSigningKey(SECRET).orElseThrow(), Instant.now());
        return running.client().post("/webhooks/stripe", webhook.headers(), webhook.body());
    }

    /** Opens the console's page for a path of the API. */
    private static void open(String path) {
        Browsers.open(browser, running.port(), "/console" + path);
    }

    private static String text(String selector) {
        return Browsers.text(browser, selector);
    }
}
