package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.htmlunit.Page;
import org.htmlunit.WebClient;
import org.htmlunit.html.DomAttr;
import org.htmlunit.html.HtmlElement;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.json.JsonMapper;

/** Unusual texts, failing audit entries and stale pages, through the API and the console. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class OperatorIntegrationTests {

    private static final String CONTRACT = """
            id: %s
            types: [%s]
            result-version: 1
            accepts: [{ version: 1 }]
            """;

    private static final List<String> NAMES = List.of(
            "..",
            "no",
            " spaces around ",
            "a/../b;c=d,e\\f",
            "100% %2F+{x}?y=1&z#top",
            "__${7+7}__ [[1]] |'\"<b>$1",
            "größe-注文-😀",
            "x".repeat(249) + "😀" + "ü".repeat(9_000));

    private final ContractDirectory contracts = new ContractDirectory();
    private RunningReceiver running;
    private ReceiverClient receiver;
    private WebServer target;
    private final WebClient browser = Browsers.withoutScripts();

    @BeforeAll
    void start() throws IOException {
        contracts.write("parcels", CONTRACT.formatted("parcels@1", "\"parcel.*\"") + "deliver-to: parcels");
        for (int i = 0; i < NAMES.size(); i++) {
            String name = NAMES.get(i);
            String id = name.length() > 200 ? "@".repeat(200) : name.replaceAll("[^a-z]", "_");
            contracts.write("named-" + i, CONTRACT.formatted(quote(id), quote(name)) + "deliver-to: parcels");
        }
        target = new WebServer(WebServer.answer(422));
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--event-receipts.targets.parcels.url=" + target.url(),
                "--event-receipts.targets.parcels.idempotent=true",
                "--event-receipts.contracts=" + contracts.path(),
                "--server.max-http-request-header-size=8KB"); // as in an application, and behind nginx
        receiver = running.client();
        browser.getOptions().setThrowExceptionOnFailingStatusCode(false);
        browser.getOptions().setPrintContentOnFailingStatusCode(false);
    }

    @AfterAll
    void stop() {
        browser.close();
        running.close();
        target.close();
    }

    @Test
    void textsThatCannotBeStoredAreRejectedWith400() {
        String rejection = newRejection();
        String message = newRejectedMessage();
        String replay = newPausedReplay();
        for (String text : List.of("a\0b", "a\uD800b", "x".repeat(70_000))) {
            List<String> requests = List.of(
                    rejection + "/dismiss {\"reason\": %s}",
                    rejection + "/replay {\"reason\": %s}",
                    rejection + "/replay {\"operator\": %s}",
                    replay + "/cancel {\"reason\": %s}",
                    message + "/dismiss {\"reason\": %s}",
                    "/messages/dismiss?outcome=failed {\"reason\": %s}",
                    "/replays {\"rejections\": {}, \"reason\": %s}",
                    "/replays {\"rejections\": {\"subject\": %s}}",
                    "/replays {\"events\": {\"consumer\": \"parcels@1\", \"type\": %s}}");
            for (String request : requests) {
                String[] parts = request.split(" ", 2);
                Response response = receiver.postJson(parts[0], parts[1].formatted(quote(text)));
                assertThat(response.line()).as(request).isEqualTo("400  invalid-parameter");
            }
            for (String yaml : List.of(
                    CONTRACT.formatted(quote(text), "a"),
                    CONTRACT.formatted("a", "a") + quote(text) + ": 1",
                    CONTRACT.formatted("a", "a") + "deliver-to: " + quote(text),
                    CONTRACT.formatted("a", "a") + "reads: [{ field: a, type: string, default: " + quote(text)
                            + " }]")) {
                assertThat(receiver.post("/contracts/check", Map.of(), yaml).status())
                        .isEqualTo(400);
            }
        }
        byte[] latin1 = CONTRACT.formatted("größe", "a").getBytes(StandardCharsets.ISO_8859_1);
        assertThat(receiver.post("/contracts/check", Map.of(), latin1).at("/detail"))
                .contains("UTF-8");
    }

    @Test
    void timesInFiltersNeverCauseAServerError() {
        for (String filter : List.of("\"rejections\": {%s}", "\"events\": {\"consumer\": \"parcels@1\", %s}")) {
            for (String name : List.of("\"from\": ", "\"to\": ")) {
                String body = "{" + filter + "}";
                for (String time : List.of("\"+999999999-01-01T00:00:00Z\"", "1e15", "[]", "{}")) {
                    Response response = receiver.postJson("/replays/preview", body.formatted(name + time));
                    assertThat(response.status()).as(time).isEqualTo(400);
                }
                for (String time : List.of("\"0000-01-01T00:00:00Z\"", "\"9999-12-31T23:59:59-18:00\"", "null")) {
                    Response response = receiver.postJson("/replays/preview", body.formatted(name + time));
                    assertThat(response.status()).as(time).isEqualTo(200);
                }
            }
        }
    }

    @Test
    void consoleRejectsTextsThatCannotBeStoredWith400() throws IOException {
        for (String page : List.of(
                "events?q=",
                "events?subject=",
                "events?outcome=rejected&type=",
                "consumer?id=orders-projection@1&outcome=failed&result=",
                "types?type=",
                "event?source=a&id=")) {
            assertThat(receiver.get("/console/" + page + "a%00b").status())
                    .as(page)
                    .isEqualTo(400);
            assertThat(receiver.get("/console/" + page + "%FF").status())
                    .as(page)
                    .isEqualTo(400);
        }
        String rejection = newRejection();
        for (String reason : List.of("a\0b", " ", "x".repeat(2_001))) {
            HtmlPage page = open("/console" + rejection);
            page.<HtmlInput>getElementByName("reason").setValue(reason);
            assertThat(page.<HtmlElement>querySelector("button[formaction*=dismiss]")
                            .<HtmlPage>click()
                            .getWebResponse()
                            .getStatusCode())
                    .isEqualTo(400);
        }
    }

    @Test
    void noActionTakesEffectWithoutItsAuditEntry() {
        String rejection = newRejection();
        String message = newRejectedMessage();
        String replay = newPausedReplay();
        List<String> subjects = List.of(rejection, message, replay);
        List<String> before =
                subjects.stream().map(path -> receiver.get(path).text()).toList();
        running.bean(JdbcTemplate.class)
                .execute("alter table event_receipts_audit_entry add check (reason <> 'rejected')");

        for (String action : List.of(
                rejection + "/dismiss",
                rejection + "/replay",
                message + "/retry",
                "/messages/dismiss?outcome=failed",
                replay + "/cancel")) {
            assertThat(receiver.postJson(action, "{\"reason\": \"rejected\"}").status())
                    .as(action)
                    .isEqualTo(500);
        }
        assertThat(receiver.postJson("/replays", "{\"rejections\": {}, \"reason\": \"rejected\"}")
                        .status())
                .isEqualTo(500);

        assertThat(subjects.stream().map(path -> receiver.get(path).text())).isEqualTo(before);
        assertThat(receiver.get("/replays").at("/items/0/href")).isEqualTo(replay);
    }

    @Test
    void checkNamesEveryChangeThatLosesEvents() {
        String yaml = CONTRACT.formatted("fees", "fee.due") + "deliver-to: parcels\n";
        declare("fees", yaml);
        deliverNew("fee.due", "1");

        Map.of(
                        yaml + "when: [/live?=true]",
                        "would be filtered",
                        yaml + "reads: [{ field: total, type: number }]",
                        "would be rejected",
                        yaml.replace("fee.due", "fee.paid"),
                        "would not be subscribed to",
                        yaml.replace("deliver-to: parcels", ""),
                        "would go nowhere")
                .forEach((changed, cause) -> {
                    Response response = receiver.post("/contracts/check", Map.of(), changed);
                    assertThat(response.at("/summary")).contains("1 of 1", "no longer reach parcels: 1 " + cause);
                });
    }

    @Test
    void dismissOnAStalePageLeavesNewerEventsOpen() throws IOException {
        declare("spam", CONTRACT.formatted("spam", "spam.sent"));
        String shown = deliverNew("spam.sent", "2").at("/rejection");
        HtmlPage page = open("/console/consumer?id=spam")
                .getAnchorByText("spam does not accept schema version 2")
                .click();
        String newer = deliverNew("spam.sent", "2").at("/rejection");

        page.<HtmlInput>querySelector("form[action*=dismiss] [name=why]").setValue("a test");
        click(page, "Dismiss 1 event");

        assertThat(receiver.get(shown).at("/resolution")).isEqualTo("dismissed");
        assertThat(receiver.get(newer).at("/resolution")).isEqualTo("open");
    }

    private Response deliverNew(String type, String schemaVersion) {
        return deliver(ReceiverClient.SOURCE, ReceiverClient.newId(), type, schemaVersion);
    }

    @Test
    void everyLinkOpensWhateverThingsAreCalled() throws IOException {
        for (String name : NAMES) {
            String source = "urn:checkout:../;+?#" + ReceiverClient.encode(name);
            assertThat(deliver(source, name, name, "1").status()).isEqualTo(201);
            deliver(source, name + "2", name, "2");
            deliver(source, name + "3", name, quote(name));
            deliver(source, name + "4", "unknown" + name, "1");
            String filter = "{\"rejections\": {\"id\": %s}}".formatted(quote(name + "4"));
            assertThat(receiver.postJson("/replays", filter).status()).isEqualTo(202);
        }
        await().until(() -> receiver.get("/messages?outcome=pending").items().isEmpty());

        assertThat(findBrokenLinks()).isEmpty();

        for (String name : NAMES.subList(0, NAMES.size() - 1)) {
            HtmlPage list = open("/console/events?type=" + ReceiverClient.encode(name));
            HtmlPage event = list.<HtmlElement>getFirstByXPath(
                            "//a[@class = 'row'][contains(@href, '/receipts/')][bdi]")
                    .click();
            assertThat(event.querySelector("#event-id").getTextContent()).isEqualTo(name);
            HtmlPage found = open("/console/events?q=" + ReceiverClient.encode(name));
            assertThat(found.asXml()).doesNotContain("Nothing found");
        }
    }

    /** Follows every link, and every address that htmx loads. */
    private List<String> findBrokenLinks() throws IOException {
        List<String> broken = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        Queue<URL> links = new ArrayDeque<>(List.of(open("/console").getUrl()));
        while (!links.isEmpty()) {
            URL address = links.remove();
            Page page = browser.getPage(address);
            if (page.getWebResponse().getStatusCode() == 200 && page instanceof HtmlPage html) {
                // The address of a form needs its fields.
                String linksOfPage = "//main//@href | //nav//@href | //*[not(self::form)]/@hx-get";
                for (DomAttr link : html.<DomAttr>getByXPath(linksOfPage)) {
                    URL next = html.getFullyQualifiedUrl(link.getValue());
                    // of the links that export a list or remove one of its filters, one of each kind is enough
                    String kind =
                            link.getValue().startsWith("?") ? next.getFile().replaceAll("=[^&]*", "") : next.getFile();
                    if (seen.add(kind)) {
                        links.add(next);
                    }
                }
            }
            if (page.getWebResponse().getStatusCode() != 200) {
                broken.add("%s %.200s"
                        .formatted(
                                page.getWebResponse().getStatusCode(),
                                page.getUrl().getFile()));
            }
        }
        return broken;
    }

    private Response deliver(String source, String id, String type, String schemaVersion) {
        String event = """
                    {"specversion": "1.0", "source": %s, "id": %s, "type": %s, "subject": %2$s,
                     "data": {"schemaVersion": %s}}""";
        return receiver.post(
                "/events",
                Map.of("Content-Type", "application/cloudevents+json"),
                event.formatted(quote(source), quote(id), quote(type), schemaVersion));
    }

    private HtmlPage open(String path) throws IOException {
        return browser.getPage("http://127.0.0.1:" + running.port() + path);
    }

    private String newRejection() {
        return deliver(ReceiverClient.SOURCE, ReceiverClient.newId(), "parcel.sent", "2")
                .at("/rejection");
    }

    private String newRejectedMessage() {
        String receipt = deliver(ReceiverClient.SOURCE, ReceiverClient.newId(), "parcel.sent", "1")
                .at("/receipts/0/id");
        await().until(() -> receiver.get("/messages/" + receipt).at("/outcome").equals("failed"));
        return "/messages/" + receipt;
    }

    /** At one input a second, it does not end before it is paused. */
    private String newPausedReplay() {
        for (int i = 0; i < 30; i++) {
            deliver(ReceiverClient.SOURCE, ReceiverClient.newId(), "parcel.lost", "2");
        }
        String request = """
                {"rejections": {"type": "parcel.lost"}, "rate": 1}""";
        String replay = receiver.postJson("/replays", request).at("/href");
        assertThat(receiver.postJson(replay + "/pause", "{}").status()).isEqualTo(200);
        return replay;
    }

    private void declare(String consumer, String yaml) {
        contracts.write(consumer, yaml);
        running.bean(ContractRegistry.class).reload();
    }

    private static HtmlPage click(HtmlPage page, String button) throws IOException {
        return page.<HtmlElement>getFirstByXPath("//button[normalize-space() = '" + button + "']")
                .click();
    }

    /** A string of JSON and YAML. A lone surrogate is escaped, since UTF-8 cannot carry it. */
    private static String quote(String text) {
        return JsonMapper.shared().writeValueAsString(text).replace("a\uD800", "a\\uD800");
    }
}
