package dev.eventreceipts.operations.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlElement;
import org.htmlunit.html.HtmlForm;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import tools.jackson.databind.json.JsonMapper;

/** The endpoints, the console and the log agree in what a filter selects, and in what they say about a rejection. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class SameAnswerIntegrationTests {

    private static final String CONTRACT = """
            id: orders
            types: ["*"]
            accepts: [{ version: 1, schema: order-schema.json }]
            reads: [{ field: amount, type: integer }]
            deliver-to: billing
            """;

    private static WebServer billing;
    private static RunningReceiver running;
    private static ReceiverClient client;

    @BeforeAll
    static void start(@TempDir Path contracts) throws IOException {
        Files.writeString(contracts.resolve("orders.yaml"), CONTRACT);
        Files.writeString(contracts.resolve("order-schema.json"), """
                {"properties": {"amount": true, "schemaVersion": true}, "additionalProperties": false}""");
        billing = new WebServer(WebServer.answer(204));
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--event-receipts.contracts=" + contracts,
                "--event-receipts.targets.billing.idempotent=true",
                "--event-receipts.targets.billing.url=" + billing.url());
        client = running.client();
        for (String type : List.of("bulk.a", "bulk.b", "bulk.*", "bulky")) {
            send(type, type, "{\"schemaVersion\": 1, \"amount\": 1}");
            send("rejected-" + type, type, "{\"schemaVersion\": 1}");
        }
        await().until(() -> client.get("/messages?outcome=delivered").items().size() == 4);
    }

    @AfterAll
    static void stop() {
        running.close();
        billing.close();
    }

    @ParameterizedTest
    @CsvSource({"bulk.a, 1", "bulk.*, 3", "bulk*, 4", "bulk.\\*, 1", "bul_*, 0", "bulk, 0"})
    void typeMeansTheSameEverywhere(String type, int count) throws IOException {
        String query = "type=" + ReceiverClient.encode(type);
        String json = JsonMapper.shared().writeValueAsString(type);

        for (String list : List.of("/receipts?", "/rejections?", "/messages?outcome=delivered&", "/types?")) {
            assertThat(client.get(list + query).items()).as(list).hasSize(count);
        }
        assertThat(client.get("/events.jsonl?" + query).text().lines()).hasSize(count);
        assertThat(client.get("/console/events?export=csv&" + query).text().lines())
                .hasSize(1 + 2 * count);
        for (String selection : List.of(
                "{\"rejections\": {\"type\": %s}}", "{\"events\": {\"consumer\": \"orders\", \"type\": %s}}", """
                {"rejections": {"reason": "missing-data-amount", "consumer": "orders", "producer": "",
                                "schemaVersion": "1", "type": %s}}""")) {
            Response preview = client.postJson("/replays/preview", selection.formatted(json));
            assertThat(preview.at("/total")).as(selection).isEqualTo(Integer.toString(count));
        }
        Response check = client.post("/contracts/check?" + query, Map.of(), CONTRACT);
        assertThat(List.of(check.at("/stillAccepted"), check.at("/stillRejected/count")))
                .containsOnly(Integer.toString(count));
    }

    @Test
    void messageIsFoundByItsIdAndAPrefix() {
        assertThat(client.get("/messages?outcome=delivered&id=bulk.a&type=bulk.*")
                        .items())
                .hasSize(1);
    }

    @Test
    void incidentOfAnAsteriskCoversOnlyThatType() throws IOException {
        String violatesSchema = "{\"schemaVersion\": 1, \"amount\": 1, \"unknown\": 1}";
        send("star", "*", violatesSchema);
        send("beside-star", "other", violatesSchema);
        String path = "/console/incident?reason=data-violates-schema&consumer=orders&schemaVersion=1&type=*";

        try (WebClient browser = Browsers.withoutScripts()) {
            HtmlPage page = open(browser, path);
            HtmlPage events = page.<HtmlElement>getFirstByXPath("//a[contains(@href, 'reason=')]")
                    .click();
            assertThat(events.asNormalizedText()).contains("star").doesNotContain("beside-star");

            page = open(browser, path);
            HtmlForm dismiss = page.getFirstByXPath("//form[contains(@action, '/incident/dismiss')]");
            String action = dismiss.getActionAttribute();
            // The page offers Replay only after a repair, so the form of Dismiss is sent to that address.
            submit(dismiss, action.replace("/dismiss", "/replay"));
            await().until(() -> client.get("/replays").at("/items/0/state").equals("finished"));
            assertThat(client.get("/replays").at("/items/0/done")).isEqualTo("1");

            submit(open(browser, path).getFirstByXPath("//form[contains(@action, '/incident/dismiss')]"), action);
        }

        assertThat(client.get("/rejections?resolution=dismissed").items())
                .extracting(rejection -> rejection.at("/event/id").asString())
                .containsExactly("star");
    }

    @Test
    void rejectionByASchemaNamesItsFileEverywhereButTheMemberOnlyToPeopleWhoAsk(CapturedOutput log) throws IOException {
        Response response = send("strict", "strict", "{\"schemaVersion\": 1, \"amount\": 1, \"<b>ada@shop.test\": 1}");
        running.runTasksOf("IncidentWatcher");

        assertThat(response.at("/detail")).contains("order-schema.json", "\"/<b>ada@shop.test\"");
        assertThat(client.post("/contracts/check?type=strict", Map.of(), CONTRACT)
                        .text())
                .contains("order-schema.json");
        String incidents = await().until(() -> client.get("/incidents").text(), text -> text.contains("strict"));
        assertThat(incidents).contains("order-schema.json").doesNotContain("ada@");
        String line = await().until(
                        () -> log.getAll()
                                .lines()
                                .filter(each -> each.contains("rejects the event strict"))
                                .toList(),
                        lines -> !lines.isEmpty())
                .get(0);
        assertThat(line).contains("order-schema.json").doesNotContain("orders.yaml");
        assertThat(log).doesNotContain("ada@");
        try (WebClient browser = Browsers.withoutScripts()) {
            HtmlPage page = open(
                    browser,
                    "/console/incident?reason=data-violates-schema&consumer=orders&schemaVersion=1&type=strict");
            assertThat(page.asNormalizedText()).contains("\"/<b>ada@shop.test\"");
            assertThat(page.getElementById("fix").asNormalizedText())
                    .contains("order-schema.json")
                    .doesNotContain("orders.yaml", "adapter");
        }
    }

    private static Response send(String id, String type, String data) {
        return client.post("/events", EventBuilder.order().id(id).type(type).headers(), data);
    }

    private static HtmlPage open(WebClient browser, String path) throws IOException {
        return browser.getPage("http://localhost:" + running.port() + path);
    }

    private static void submit(HtmlForm form, String action) throws IOException {
        form.setActionAttribute(action);
        form.getInputByName("why").setValue("a test");
        form.getElementsByTagName("button").get(0).click();
    }
}
