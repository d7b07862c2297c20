package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.outbound.listener.StripeEvents;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.htmlunit.WebClient;
import org.htmlunit.html.DomNode;
import org.htmlunit.html.HtmlAnchor;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages as a browser without scripts sees them. */
@Tag("slow")
class ConsoleIntegrationTests {

    private static final String CONTRACT = """
            id: %s
            types: ["%s"]
            result-version: 1
            accepts: [{ version: %d }]
            reads: [{ field: status, type: string }]
            """;

    private static final String REFUND = "refund.created";
    private static final String NO_TARGET = "has no deliver-to, so its events are recorded, but not sent anywhere.";

    @TempDir
    static Path contracts;

    private static WebServer target;
    private static RunningReceiver running;
    private static ReceiverClient receiver;

    @BeforeAll
    static void start() throws IOException {
        declare("orders@1", ReceiverClient.TYPE, 1);
        declare("refunds@1", REFUND, 1);
        for (String consumer : List.of("fares@1", "trips@1")) {
            Files.writeString(
                    contracts.resolve(consumer + ".yaml"),
                    CONTRACT.formatted(consumer, "trip.*", 1).replace("1 }]", "1 }, { version: 2 }]"));
        }
        declare("letters@1", "letter.sent", 1);
        declare("parcels@1", "parcel.sent", 1);
        Files.writeString(contracts.resolve("parcels@1.yaml"), "deliver-to: parcels\n", StandardOpenOption.APPEND);
        target = new WebServer(exchange -> WebServer.answer(
                        exchange.getRequestHeaders().getFirst("ce-type").equals("parcel.sent") ? 422 : 204)
                .handle(exchange));
        running = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--event-receipts.targets.parcels.url=" + target.url(),
                "--event-receipts.targets.parcels.idempotent=true",
                "--event-receipts.contracts=" + contracts,
                "--event-receipts.require-schema-version=true",
                "--server.servlet.context-path=/shop");
        receiver = running.client();
    }

    @AfterAll
    static void stop() {
        running.close();
        target.close();
    }

    private static void declare(String consumer, String type, int version) throws IOException {
        Files.writeString(contracts.resolve(consumer + ".yaml"), CONTRACT.formatted(consumer, type, version));
    }

    private static void deploy(String consumer, String yaml) throws IOException {
        Files.writeString(contracts.resolve(consumer + ".yaml"), yaml);
        running.bean(ContractRegistry.class).reload();
    }

    private static WebClient browser() {
        WebClient browser = Browsers.withoutScripts();
        browser.getOptions().setThrowExceptionOnFailingStatusCode(false);
        return browser;
    }

    private static HtmlPage open(WebClient browser, String path) throws IOException {
        return browser.getPage("http://127.0.0.1:" + running.port() + "/shop" + path);
    }

    private static void deliver(String id, String data, int status) {
        deliver(ReceiverClient.TYPE, id, data, status);
    }

    private static void deliver(String type, String id, String data, int status) {
        Map<String, String> headers = EventBuilder.order().id(id).type(type).headers();
        assertThat(receiver.post("/shop/events", headers, data).status()).isEqualTo(status);
    }

    @Test
    void producerIsAskedForAllEventsOfARejectedBatch() throws IOException {
        deploy("boxes", "{ id: boxes, types: [box.packed], versions: [1] }");
        String batch = """
                [{"specversion": "1.0", "id": "good", "source": "urn:checkout:orders", "type": "box.packed",
                  "subject": "box-1", "data": {"schemaVersion": 1}},
                 {"specversion": "1.0", "id": "bad", "source": "urn:checkout:orders", "type": "box.packed",
                  "subject": "box-2", "data": {}}]""";
        receiver.post("/shop/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch);
        try (WebClient browser = browser()) {
            HtmlPage incident = open(browser, "/console/incident?reason=missing-schema-version&type=box.packed");

            assertThat(incident.asNormalizedText())
                    .contains("Your event bad was rejected")
                    .contains("The other events of its batch were rejected with it, so send them again too.");
            assertThat(incident.asXml()).contains("href=\"/shop/console/runbooks#events-rejected\"");
        }
    }

    /** Sends a batch. The ids are the type with a number. */
    private static void deliverAll(String type, int count, IntFunction<String> data) {
        String event = """
                {"specversion":"1.0","id":"%s-%d","source":"%s","type":"%1$s","subject":"s","data":%s}""";
        for (int start = 0; start < count; start += 100) {
            String batch = IntStream.range(start, Math.min(count, start + 100))
                    .mapToObj(n -> event.formatted(type, n, ReceiverClient.SOURCE, data.apply(n)))
                    .collect(Collectors.joining(",", "[", "]"));
            receiver.post("/shop/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch);
        }
    }

    private static HtmlPage incident(WebClient browser, String type, String reason, String consumer, int version)
            throws IOException {
        return open(
                browser,
                "/console/incident?type=%s&reason=%s&consumer=%s&schemaVersion=%d"
                        .formatted(type, reason, consumer, version));
    }

    private static List<String> texts(HtmlPage page, String selector) {
        return page.querySelectorAll(selector).stream()
                .map(DomNode::getTextContent)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"20, Their ids:, 20", "201, The first 200 ids:, 200"})
    void textForTheProducerNamesTheEvents(int count, String introduction, int named) throws IOException {
        String type = "lost" + count;
        deploy(type, CONTRACT.formatted(type, type, 1));
        deliverAll(type, count, n -> "{\"schemaVersion\":1}");
        try (WebClient browser = browser()) {
            HtmlPage page = incident(browser, type, "missing-data-status", type, 1);
            String text = texts(page, "#contact pre").get(0);

            assertThat(text).startsWith(count + " of your events were rejected").contains(introduction);
            assertThat(text.split(type + "-")).hasSize(named + 1);
            assertThat(receiver.get(page.<HtmlAnchor>querySelector("a[href$=csv]")
                                    .getHrefAttribute())
                            .text())
                    .hasLineCount(count + 1);
        }
    }

    /** An optional field is marked as missing too, because its default would hide that it has moved. */
    @ParameterizedTest
    @CsvSource({"required, ''", "optional, ', default: null'"})
    void movedFieldOfALargeInvoiceIsShownFirst(String name, String orElse) throws IOException {
        String type = "invoice." + name;
        deploy(name, """
                id: %s
                types: [%s]
                deliver-to: parcels
                reads: [{ field: subscription, type: string, pointer: /data/object/subscription%s }]
                """.formatted(name, type, orElse));
        deliver(type, ReceiverClient.newId(), invoice(1, StripeEvents.ACACIA, "sub_1"), 201);
        deliver(type, ReceiverClient.newId(), invoice(2, StripeEvents.BASIL, ""), 422);
        deliver(type, ReceiverClient.newId(), invoice(2, StripeEvents.BASIL, "sub_2"), 422);
        try (WebClient browser = browser()) {
            HtmlPage page = incident(browser, type, "schema-version-not-accepted", name, 2);
            String moved = "/data/object/parent/subscription_details/subscription";
            assertThat(texts(page, ".diff .missing th")).containsExactly("/data/object/subscription");
            assertThat(texts(page, "div > .diff .new th")).contains(moved);
            assertThat(texts(page, "div > .diff tbody th"))
                    .startsWith("/data/object/subscription")
                    .hasSizeLessThanOrEqualTo(12);
            assertThat(texts(page, ".more .diff th")).hasSizeGreaterThan(100);

            Files.writeString(
                    contracts.resolve(name + ".yaml"),
                    "accepts: [{ version: 2, adapt: [{ field: subscription, pointer: %s }] }]".formatted(moved),
                    StandardOpenOption.APPEND);
            button(page, "Replay 2 events").click();
            await().untilAsserted(() -> assertThat(receiver.get("/shop/receipts?consumer=" + name)
                            .body()
                            .findValuesAsString("subscription"))
                    .contains("sub_2"));
        }
    }

    private static String invoice(int number, String version, String subscription) {
        return "{\"schemaVersion\":" + number + ","
                + StripeEvents.invoice("in_1", version, subscription).substring(1);
    }

    @Test
    void senderOfInvalidEventsIsAmongThoseWhoSendAType() throws IOException {
        Map<String, String> headers = EventBuilder.order()
                .type("trip.late")
                .source("urn:checkout:till")
                .time("noon")
                .headers();
        receiver.post("/shop/events", headers, ReceiverClient.data(1, "paid"));
        try (WebClient browser = browser()) {
            assertThat(open(browser, "/console/types?type=trip.late")
                            .asNormalizedText()
                            .replaceAll("\\s+", " "))
                    .contains("urn:checkout:till version unknown 0 1");
        }
    }

    @Test
    void rejectedEventIsReplayedOnceTheContractAcceptsIt() throws IOException {
        String id = ReceiverClient.newId();
        deliver(REFUND, id, ReceiverClient.data(7, "paid"), 422);
        try (WebClient browser = browser()) {
            HtmlPage overview = open(browser, "/");
            HtmlPage incident = overview.getAnchorByText("refunds@1 does not accept schema version 7")
                    .click();
            HtmlPage list = incident.getAnchorByText("1 event").click();
            HtmlPage event = list.getAnchorByText(id).click();
            assertThat(event.asNormalizedText()).contains("refunds@1 accepts only schema version 1.");

            HtmlPage rejectedAgain = button(event, "Replay for refunds@1").click();
            assertThat(rejectedAgain.asNormalizedText()).contains("The last replay was rejected again");

            declare("refunds@1", REFUND, 7);
            await().until(
                            () -> open(browser, "/console/consumer?id=refunds%401")
                                    .asXml(),
                            text -> text.contains("Version 7"));
            HtmlPage resolved = button(rejectedAgain, "Replay for refunds@1").click();
            assertThat(resolved.asNormalizedText()).contains("The rejection is resolved", "anonymous replayed it");
            assertThat(open(browser, "/console/events?id=" + id).getAnchorByText(id))
                    .isNotNull();
        }
    }

    @Test
    void newTypeGetsAContractAndThenAReplay() throws IOException {
        deliver("invoice.sent", ReceiverClient.newId(), "{\"schemaVersion\":1,\"number\":\"2026-1\"}", 422);
        try (WebClient browser = browser()) {
            HtmlPage incident = open(browser, "/console")
                    .getAnchorByText("No consumer subscribes to invoice.sent")
                    .click();
            assertThat(texts(incident, "#fix").get(0)).contains("a new YAML file", "invoice.sent");
            deploy("invoice-sent", "{ id: invoice-sent, types: [invoice.sent] }");
            HtmlPage fixed = browser.getPage(incident.getUrl());
            assertThat(fixed.asNormalizedText()).contains("of 1 rejected events will be accepted", NO_TARGET);
            assertThat(open(browser, "/console/consumer?id=invoice-sent").asNormalizedText())
                    .contains(NO_TARGET);

            HtmlPage replaying = button(fixed, "Replay 1 event").click();
            await().until(
                            () -> browser.<HtmlPage>getPage(replaying.getUrl()).asNormalizedText(),
                            text -> text.contains("Replay finished: 1 of 1 events accepted")
                                    && text.contains(NO_TARGET));
            assertThat(open(browser, "/console/activity").asNormalizedText())
                    .contains(
                            "deployment declared a contract",
                            ": active",
                            "started a replay",
                            "finished: 1 of 1 accepted");
            assertActivityLeadsToPages(browser);
        }
    }

    @ParameterizedTest
    @CsvSource({"Replay, ships", "Dismiss, boats"})
    void buttonCoversAllEventTypesOfTheIncident(String verb, String consumer) throws IOException {
        deploy(consumer, CONTRACT.formatted(consumer, consumer + ".*", 1));
        deliverAll(consumer + ".left", 8, n -> ReceiverClient.data(2, "paid"));
        deliverAll(consumer + ".arrived", 7, n -> ReceiverClient.data(2, n < 2 ? "open" : "paid"));
        deploy(consumer, CONTRACT.formatted(consumer, consumer + ".*", 2) + "when: [/status=paid]");
        try (WebClient browser = browser()) {
            HtmlPage incident = open(browser, "/console")
                    .getAnchorByText("Events that " + consumer + " has rejected wait for a replay")
                    .click();
            assertThat(texts(incident, ".tally li"))
                    .map(String::strip)
                    .containsExactly("13of 15 rejected events will be accepted", "2will be filtered");
            incident.<HtmlInput>getElementByName("why").setValue("not needed");

            HtmlPage after = button(incident, verb + " 15 events").click();

            assertThat(after.getUrl()).hasPath(incident.getUrl().getPath());
            await().untilAsserted(() -> assertThat(texts(browser.getPage(after.getUrl()), "h1 .chip"))
                    .containsExactly("closed"));
            assertThat(receiver.get("/shop/rejections?resolution=open&consumer=" + consumer)
                            .items())
                    .isEmpty();
        }
    }

    @Test
    void incidentIsDismissedWithAReason() throws IOException {
        deliver("letter.sent", ReceiverClient.newId(), ReceiverClient.data(2, "sent"), 422);
        try (WebClient browser = browser()) {
            HtmlPage incident = open(browser, "/console")
                    .getAnchorByText("letters@1 does not accept schema version 2")
                    .click();
            HtmlButton dismiss = button(incident, "Dismiss 1 event");
            HtmlInput why = dismiss.getEnclosingForm().getInputByName("why");
            why.type("nobody reads letters");
            assertThat(dismiss.<HtmlPage>click().asNormalizedText())
                    .contains("All of its events have been accepted or dismissed, or now belong to another incident.");
            assertThat(open(browser, "/console/activity").asNormalizedText()).contains("“nobody reads letters”");
        }
    }

    @Test
    void dismissingManyEventsAsksFirst() throws IOException {
        deliver("letter.sent", ReceiverClient.newId(), ReceiverClient.data(77, "sent"), 422);
        deliver("letter.sent", ReceiverClient.newId(), ReceiverClient.data(77, "sent"), 422);
        try (WebClient browser = browser()) {
            HtmlPage incident = open(browser, "/console")
                    .getAnchorByText("letters@1 does not accept schema version 77")
                    .click();
            HtmlButton dismiss = button(incident, "Dismiss 2 events");
            assertThat(dismiss.getEnclosingElement("details").getTextContent())
                    .containsSubsequence("Dismiss all 2 events?", "cannot be replayed afterwards", "Dismiss 2 events");

            HtmlInput why = dismiss.getEnclosingForm().getInputByName("why");
            why.type("sent by a test system");
            assertThat(dismiss.<HtmlPage>click().asNormalizedText())
                    .contains("All of its events have been accepted or dismissed");
        }
    }

    @Test
    void incidentWithoutATypeIsDismissedAlone() throws IOException {
        Map<String, String> headers =
                EventBuilder.order().id("").type("stamp.sold").headers();
        assertThat(receiver.post("/shop/events", headers, "{}").status()).isEqualTo(400);
        headers.remove("ce-type");
        assertThat(receiver.post("/shop/events", headers, "{}").status()).isEqualTo(400);
        try (WebClient browser = browser()) {
            HtmlPage incident = open(browser, "/console")
                    .getAnchorByText("The attribute id is missing in events")
                    .click();
            HtmlButton dismiss = button(incident, "Dismiss 1 event");
            HtmlInput why = dismiss.getEnclosingForm().getInputByName("why");
            why.type("a test");
            dismiss.click();

            assertThat(open(browser, "/console").asNormalizedText())
                    .contains("The attribute id is missing in stamp.sold")
                    .doesNotContain("The attribute id is missing in events");
        }
    }

    @Test
    void incidentOfAVersionThatNoContractCanHaveIsShown() throws IOException {
        String version = "9".repeat(30);
        deliver(ReceiverClient.newId(), "{\"schemaVersion\":%s}".formatted(version), 422);
        try (WebClient browser = browser()) {
            HtmlPage incident = open(browser, "/console")
                    .getAnchorByText("orders@1 does not accept schema version " + version)
                    .click();
            assertThat(incident.asNormalizedText()).contains("Change the consumer");
        }
    }

    @Test
    void replayThatAcceptsNothingSaysWhy() throws IOException {
        deliver(ReceiverClient.newId(), "{\"schemaVersion\":1}", 422);
        String cause = """
                {"reason":"missing-data-status","consumer":"orders@1",\
                "type":"%s","schemaVersion":"1","producer":""}""".formatted(ReceiverClient.TYPE);
        receiver.postJson("/shop/replays", "{\"rejections\":" + cause + "}");
        try (WebClient browser = browser()) {
            await().untilAsserted(() -> {
                HtmlPage incident = open(browser, "/console")
                        .getAnchorByText("orders@1 cannot find the field status in events")
                        .click();
                assertThat(incident.asNormalizedText()).contains("rejected again missing-data-status");
                assertThat(incident.querySelectorAll("h2.bad"))
                        .extracting(DomNode::asNormalizedText)
                        .containsExactly("Replay finished: 0 of 1 events accepted");
            });
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            absent  | {"schemaVersion":1}           | absent cannot find the field size in events
            invalid | {"schemaVersion":1,"size":1} | invalid does not accept the value of size in events
            """)
    void oneMistakeInSeveralTypesIsOneIncidentThatOneReplayCloses(String consumer, String data, String title)
            throws IOException {
        String contract = "{ id: %1$s, types: ['%1$s.*'], reads: [%2$s] }";
        deploy(consumer, contract.formatted(consumer, "{ field: size, type: string }"));
        for (String type : "b,b,a,c,d,e,f,g,h,i,j,k".split(",")) {
            receiver.post(
                    "/shop/events",
                    EventBuilder.order().type(consumer + "." + type).headers(),
                    data);
        }
        assertThat(receiver.get("/shop/incidents")
                        .items()
                        .valueStream()
                        .map(each -> each.path("title").asString()))
                .filteredOn(each -> each.startsWith(consumer))
                .containsExactly(title);
        try (WebClient browser = browser()) {
            HtmlPage incident = open(browser, "/console").getAnchorByText(title).click();
            incident = incident.getAnchorByText(consumer + ".b (2)").click();
            assertThat(incident.querySelector(".facts").asNormalizedText()).contains(consumer + ".b");

            assertThat(incident.asNormalizedText())
                    .contains("It also covers 1 rarer type.", "12 of your events were rejected");

            deploy(consumer, contract.formatted(consumer, ""));
            button((HtmlPage) incident.refresh(), "Replay 12 events").click();
        }
        await().untilAsserted(() -> assertThat(receiver.get("/shop/incidents").text())
                .doesNotContain(title, "Events that " + consumer + " has rejected"));
        assertThat(receiver.get("/shop/receipts?consumer=" + consumer).items()).hasSize(12);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            omitted | {"schemaVersion":1,"size":"L"}                | Change the consumer
            nulled  | {"schemaVersion":1,"size":null,"app":"shop"} | Change the consumer
            wrong   | {"schemaVersion":1,"size":5,"app":"shop"}    | Ask the producer to correct the events
            """)
    void rejectionByAConditionAdvisesChangingTheConsumer(String consumer, String data, String advice)
            throws IOException {
        deploy(
                consumer,
                "{ id: %1$s, types: [%1$s], when: [/app=shop, /size=L], reads: [{ field: size, type: string }] }"
                        .formatted(consumer));
        deliver(consumer, ReceiverClient.newId(), "{\"schemaVersion\":1,\"size\":\"L\",\"app\":\"shop\"}", 201);
        String rejection = receiver.post(
                        "/shop/events", EventBuilder.order().type(consumer).headers(), data)
                .at("/rejection");

        try (WebClient browser = browser()) {
            HtmlPage incident = open(browser, "/console")
                    .<HtmlAnchor>getFirstByXPath(
                            "//a[starts-with(normalize-space(), '%s ')][contains(@href, '/incidents/')]"
                                    .formatted(consumer))
                    .click();

            assertThat(incident.getElementById("answer").asNormalizedText()).isEqualTo(advice);
        }
        receiver.postJson(rejection + "/dismiss", "{\"reason\":\"test\"}");
    }

    @Test
    void contractChangesOnlyInItsFileAndThePreviousRevisionIsStored() throws IOException {
        declare("mail@1", "mail.sent", 1);
        running.bean(ContractRegistry.class).reload();
        String before = Files.readString(contracts.resolve("mail@1.yaml"));
        String after = before.replace("version: 1 }", "version: 2 }");

        assertThat(put("/shop/consumers/mail@1", after).status()).isEqualTo(405);
        assertThat(textInForce("mail@1")).isEqualTo(before);

        deploy("mail@1", after);
        assertThat(receiver.get("/shop/consumers/mail@1").at("/accepts/0/version"))
                .isEqualTo("2");
        assertThat(receiver.get("/shop/consumers/mail@1/revisions").body().findValuesAsString("text"))
                .containsExactly(before, after);
    }

    @Test
    void fieldThatIsFoundAtAnotherPointerIsNotShownAsMissing() throws IOException {
        deploy(
                "fees",
                "{ id: fees, types: [fee.paid], reads: [{ field: fee, type: number, other-pointers: [/sum] }] }");
        deliver("fee.paid", ReceiverClient.newId(), "{\"schemaVersion\":1,\"fee\":2}", 201);
        deliver("fee.paid", ReceiverClient.newId(), "{\"schemaVersion\":2,\"sum\":2}", 422);
        try (WebClient browser = browser()) {
            HtmlPage page = incident(browser, "fee.paid", "schema-version-not-accepted", "fees", 2);

            assertThat(texts(page, ".diff .new th")).containsExactly("/sum");
            assertThat(texts(page, ".diff .missing th")).isEmpty();
        }
    }

    private static String textInForce(String consumer) {
        return running.bean(ContractRegistry.class)
                .findDeclaration(consumer)
                .orElseThrow()
                .text();
    }

    private static ReceiverClient.Response put(String path, String yaml) {
        return receiver.send(receiver.request(path)
                .PUT(HttpRequest.BodyPublishers.ofString(yaml))
                .build());
    }

    @Test
    void failedMessageIsDecidedWithAReason() throws IOException {
        deliver("parcel.sent", ReceiverClient.newId(), ReceiverClient.data(1, "sent"), 201);
        try (WebClient browser = browser()) {
            // a decision skips messages that changed while their page was rendered
            await().until(() ->
                    !receiver.get("/shop/messages?outcome=failed").items().isEmpty());
            HtmlPage consumer = open(browser, "/console/consumer?id=parcels@1");
            assertThat(consumer.asNormalizedText()).contains("parcels", "failed", "status 422");
            assertThat(open(browser, "/console").asNormalizedText()).contains("to parcels", "1 failed");
            assertThat(export(consumer.getAnchorByText("1 failed").click(), "CSV"))
                    .contains("\"failed\",\"1\",\"status 422\"");
            consumer = open(browser, "/console/consumer?id=parcels@1");
            HtmlInput reason = consumer.getElementByName("reason");
            reason.type("a test parcel");
            HtmlPage decided = button(consumer, "Dismiss 1 failed event").click();
            assertThat(decided.asNormalizedText()).contains("No unfinished events are left");
            assertThat(open(browser, "/console/activity").asNormalizedText())
                    .contains("dismissed an event: “a test parcel”", " for parcels@1");
            assertActivityLeadsToPages(browser);
            assertThat(export(open(browser, "/console/activity"), "JSON lines"))
                    .contains("\"reason\":\"a test parcel\"");
        }
    }

    @Test
    void dismissalNeedsAReason() throws IOException {
        deliver("{", "not JSON", 400);
        try (WebClient browser = browser()) {
            HtmlPage event = open(browser, "/console/events?reason=malformed-event")
                    .getAnchorByText("{")
                    .click();
            assertThat(event.asNormalizedText()).contains("not JSON");

            HtmlPage rejected = button(event, "Dismiss").click();
            assertThat(rejected.getWebResponse().getStatusCode()).isEqualTo(400);

            HtmlInput reason = event.getElementByName("reason");
            reason.type("sent by mistake");
            HtmlPage dismissed = button(event, "Dismiss").click();
            assertThat(dismissed.asNormalizedText())
                    .contains("The rejection is dismissed", "anonymous dismissed the rejection", "“sent by mistake”");
            assertThat(dismissed.getElementsByName("reason")).isEmpty();
        }
    }

    @Test
    void textOfAnEventIsNeverMarkup() throws IOException {
        String id = "<img src=x onerror=alert(1)>'\"&amp;" + ReceiverClient.newId();
        String header = ReceiverClient.encode(id).replace("+", "%20");
        deliver(header, ReceiverClient.data(1, "</pre><script>alert(1)</script>"), 201);
        deliver(header, ReceiverClient.data(1, "<script>alert(1)</script>"), 409);
        try (WebClient browser = browser()) {
            HtmlPage event = open(browser, "/console/events?q=" + ReceiverClient.encode(id))
                    .getAnchorByText(id)
                    .click();
            for (HtmlPage page : List.of(
                    event, open(browser, "/console/events"), open(browser, "/console/events?outcome=rejected"))) {
                assertThat(page.querySelectorAll("main img, main script")).isEmpty();
                assertThat(page.asNormalizedText()).contains("<img src=x");
            }
            assertThat(event.getElementById("event-id").getTextContent()).isEqualTo(id);
            HtmlPage recorded = open(
                    browser, "/console/event?source=" + ReceiverClient.SOURCE + "&id=" + ReceiverClient.encode(id));
            assertThat(recorded.querySelectorAll("main img, main script")).isEmpty();
            assertThat(texts(recorded, "pre").get(0)).contains("\"</pre><script>alert(1)</script>\"");
        }
    }

    @Test
    void consumerShowsItsContractAndLeadsToWhoSendsIt() throws IOException {
        deliver(ReceiverClient.newId(), ReceiverClient.data(1, "paid"), 201);
        deliver(ReceiverClient.newId(), ReceiverClient.data(9, "paid"), 422);
        try (WebClient browser = browser()) {
            HtmlPage consumer =
                    open(browser, "/console").getAnchorByText("orders@1").click();
            assertThat(consumer.getBody().getTextContent()).contains("/status", "result-version: 1");

            HtmlPage type = consumer.getAnchorByText(ReceiverClient.TYPE).click();
            assertThat(type.asNormalizedText()).contains("Who sends which version", ReceiverClient.SOURCE, "version 9");
        }
    }

    @Test
    void unknownPageLeadsBackToTheOverview() throws IOException {
        try (WebClient browser = browser()) {
            for (String path : List.of(
                    "/console/nothing",
                    "/console/event?source=a&id=b",
                    "/console/events?from=x",
                    "/console/rejections/1")) {
                HtmlPage page = open(browser, path);
                assertThat(page.getWebResponse().getStatusCode()).as(path).isIn(400, 404);
                assertThat(page.getAnchorByText("Go to the overview").getHrefAttribute())
                        .isEqualTo("/shop/console");
            }
        }
    }

    @Test
    void operatorSignsInAndGetsThePageThatWasAskedFor() throws IOException {
        try (RunningReceiver secured = RunningReceiver.start(
                        OnH2.Database.newDatabase(), "--spring.config.additional-location=classpath:secured.yaml");
                WebClient browser = browser()) {
            String wanted = "/console/events?outcome=rejected&type=a%2B%7Bb%7D%25%26%C3%BC;/..";
            HtmlPage login = browser.getPage("http://127.0.0.1:" + secured.port() + wanted);
            assertThat(signIn(login, "b\0b", "x".repeat(1_000)).asNormalizedText())
                    .contains("Wrong name or password");
            HtmlPage wrong = signIn(login, "bob", "wrong");
            assertThat(wrong.asNormalizedText()).contains("Wrong name or password");

            HtmlPage list = signIn(wrong, "bob", "bob-password");
            assertThat(list.getUrl().getFile()).isEqualTo(wanted);
            assertThat(list.asNormalizedText()).contains("Signed in as bob", "the database for trials");
            for (String error : List.of("/console/nothing", "/console/consumer?id=nobody")) {
                HtmlPage page = browser.getPage(list.getFullyQualifiedUrl(error));
                assertThat(page.asNormalizedText()).contains("the database for trials");
            }

            HtmlPage signedOut = button(list, "Sign out").click();
            assertThat(signedOut.asNormalizedText()).contains("You are signed out");
        }
    }

    private static void assertActivityLeadsToPages(WebClient browser) throws IOException {
        for (DomNode link : open(browser, "/console/activity").querySelectorAll(".timeline a")) {
            var response = open(browser, ((HtmlAnchor) link).getHrefAttribute().replaceFirst("^/shop", ""))
                    .getWebResponse();
            assertThat(response.getStatusCode()).as(link.asXml()).isEqualTo(200);
        }
    }

    private static String export(HtmlPage list, String format) {
        return receiver.get(
                        list.getUrl().getPath() + list.getAnchorByText(format).getHrefAttribute())
                .text();
    }

    private static ReceiverClient.Response deliverWith(String header, String value, String id, int version) {
        Map<String, String> headers = ReceiverClient.headers(id);
        headers.put(header, value);
        return receiver.post("/shop/events", headers, ReceiverClient.data(version, "paid"));
    }

    @Test
    void searchFindsAnIdASubjectOrAReceipt() throws IOException {
        String receipt = deliverWith("ce-subject", "order-7", "accepted-7", 1).at("/receipts/0/id");
        deliverWith("ce-subject", "order-7", "rejected-7", 5);
        deliverWith("ce-subject", "order-8", "rejected-8", 5);
        try (WebClient browser = browser()) {
            for (var search : Map.of(
                            receipt,
                            "accepted-7",
                            "accepted-7",
                            "accepted-7",
                            "rejected-7",
                            "rejected-7",
                            "order-8",
                            "rejected-8")
                    .entrySet()) {
                assertThat(texts(open(browser, "/console/events?q=" + search.getKey()), "a.row"))
                        .containsExactly(search.getValue());
            }
            assertThat(open(browser, "/console/events?q=order-7").querySelectorAll("a.row"))
                    .extracting(DomNode::asNormalizedText)
                    .containsExactly("rejected-7", "accepted-7");
            assertThat(open(browser, "/console/events?q=order").asNormalizedText())
                    .contains("Nothing found for “order”", "Searched all stored events", "the values in payloads");
            assertThat(export(open(browser, "/console/events?outcome=rejected&subject=order-8"), "CSV"))
                    .hasLineCount(2)
                    .contains("\"rejected-8\"", "\"schema-version-not-accepted\",\"1\",\"open\"");
        }
    }

    @Test
    void acceptedAndRejectedEventsShareOneListWithTheirOutcomes() throws IOException {
        String customer = ReceiverClient.newId();
        List<String> ids = IntStream.range(0, 5).mapToObj(n -> n + customer).toList();
        for (int n = 0; n < ids.size(); n++) {
            deliver("trip.paid", ids.get(n), ReceiverClient.data(n % 2 == 0 ? 1 : 8, customer), n % 2 == 0 ? 201 : 422);
        }
        String list = "/console/events?consumer=trips@1&period=1h&type=trip.*&q=" + customer;
        try (WebClient browser = browser()) {
            List<String> listed = new ArrayList<>();
            HtmlPage page = open(browser, list + "&limit=2");
            assertThat(page.asNormalizedText()).contains("Searched back to").doesNotContain("Searched all");
            listed.addAll(texts(page, "a.row"));
            while (page.querySelector("[rel=next]") instanceof HtmlAnchor older) {
                page = older.click();
                listed.addAll(texts(page, "a.row"));
            }
            assertThat(listed).containsExactly(ids.get(4), ids.get(3), ids.get(2), ids.get(1), ids.get(0));

            assertThat(texts(open(browser, list), "td:last-child > span"))
                    .containsExactly("recorded", "rejected", "recorded", "rejected", "recorded");
            assertThat(texts(open(browser, list + "&outcome=rejected"), "a.row"))
                    .containsExactly(ids.get(3), ids.get(1));
            assertThat(texts(open(browser, list + "&outcome=unhandled"), "a.row"))
                    .isEmpty();
            assertThat(export(open(browser, list), "CSV"))
                    .hasLineCount(6)
                    .contains("\"recorded\"", "\"rejected\",\"schema-version-not-accepted\"");
        }
    }

    @Test
    void dismissedRejectionIsFoundByItsOutcomeAndIsNoLongerRed() throws IOException {
        String id = ReceiverClient.newId();
        deliver(id, "[]", 400);
        String list = "/console/events?q=" + id;
        try (WebClient browser = browser()) {
            assertThat(texts(open(browser, list + "&outcome=dismissed"), "a.row"))
                    .isEmpty();
            HtmlPage event =
                    open(browser, list).<HtmlAnchor>querySelector("a.row").click();
            assertThat(texts(event, ".timeline .rejected")).hasSize(1);

            event.getElementByName("reason").setAttribute("value", "sent by mistake");
            HtmlPage dismissed = button(event, "Dismiss").click();

            assertThat(texts(dismissed, "main .rejected, main .bad")).isEmpty();
            assertThat(texts(open(browser, list + "&outcome=dismissed"), "a.row"))
                    .containsExactly(id);
            assertThat(open(browser, list).asNormalizedText()).contains("rejected, then dismissed");
            assertThat(texts(open(browser, list + "&resolution=open"), "a.row")).isEmpty();
        }
    }

    @Test
    void legendLeadsToTheDuplicatedEventsAndTheirExport() throws IOException {
        deploy("bells", "{ id: bells, types: [bell.rung] }");
        deliver("bell.rung", "rung-once", ReceiverClient.data(1, "paid"), 201);
        deliver("bell.rung", "rung-twice", ReceiverClient.data(1, "paid"), 201);
        deliver("bell.rung", "rung-twice", ReceiverClient.data(1, "paid"), 200);
        deliver("bell.rung", "rung-wrongly", ReceiverClient.data(2, "paid"), 422);
        try (WebClient browser = browser()) {
            await().until(() -> open(browser, "/console/chart").querySelector(".legend .duplicates") != null);

            HtmlPage list = open(browser, "/console/chart")
                    .getAnchorByText("duplicates")
                    .click();

            assertThat(texts(list, "a.row")).contains("rung-twice").doesNotContain("rung-once", "rung-wrongly");
            assertThat(texts(list, ".filters .chip")).singleElement().asString().startsWith("duplicated from");
            assertThat(export(list, "CSV")).contains("rung-twice").doesNotContain("rung-once", "rung-wrongly");
        }
    }

    @Test
    void listMarksAnEventThatHasDuplicates() throws IOException {
        String id = ReceiverClient.newId();
        String list = "/console/events?id=" + id;
        try (WebClient browser = browser()) {
            deliver(id, ReceiverClient.data(1, "paid"), 201);
            assertThat(texts(open(browser, list), "td:last-child small")).isEmpty();

            deliver(id, ReceiverClient.data(1, "paid"), 200);
            assertThat(texts(open(browser, list), "td:last-child small")).containsExactly("1 duplicate");
        }
    }

    @Test
    void eventPageNamesBothVersionsOfAReceipt() throws IOException {
        deploy("lamps", "{ id: lamps, types: [lamp.lit], versions: [2], result-version: 7 }");
        deliver("lamp.lit", "lit", ReceiverClient.data(2, "paid"), 201);
        try (WebClient browser = browser()) {
            HtmlPage page = open(browser, "/console/event?id=lit&source=" + ReceiverClient.SOURCE);

            assertThat(page.asNormalizedText()).contains("schema version 2, result version 7");
        }
    }

    @Test
    void csvHasTheResultVersionAndTheLastDuplicate() {
        String id = ReceiverClient.newId();
        deliver(id, ReceiverClient.data(1, "paid"), 201);
        deliver(id, ReceiverClient.data(1, "paid"), 200);
        String lastDuplicateAt = receiver.get("/shop/receipts?id=" + id).at("/items/0/lastDuplicateAt");

        assertThat(receiver.get("/shop/console/events?export=csv&id=" + id).text())
                .contains(",resultVersion,lastDuplicateAt\n")
                .endsWith(",\"1\",\"" + lastDuplicateAt + "\"\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            doors | ''                 | 1
            gates | versions: [1, 3]   | 3
            locks | versions: ["3*"]   | 31
            """)
    void snippetForAContractWithoutAcceptsKeepsTheOldVersions(String name, String versions, String oldVersion)
            throws IOException {
        String contract = "id: %s\ntypes: [%s]\n".formatted(name, name);
        deploy(name, contract + versions);
        deliver(name, ReceiverClient.newId(), "{\"schemaVersion\":2}", 422);
        try (WebClient browser = browser()) {
            HtmlPage incident = open(
                    browser,
                    "/console/incident?reason=schema-version-not-accepted&schemaVersion=2&consumer=" + name + "&type="
                            + name);
            String snippet = incident.querySelector(".repairs pre").getTextContent();
            assertThat(snippet).startsWith("accepts:");

            deploy(name, contract + snippet);
        }

        deliver(name, ReceiverClient.newId(), "{\"schemaVersion\":2}", 201);
        deliver(name, ReceiverClient.newId(), "{\"schemaVersion\":" + oldVersion + "}", 201);
    }

    @Test
    void exportHasAllPagesOfTheFilteredList() throws IOException {
        String batch = IntStream.range(0, 201)
                .mapToObj(n ->
                        """
                {"specversion":"1.0","id":"=%s","source":"%s","type":"%s","subject":"many","data":%s}""".formatted(n, ReceiverClient.SOURCE, ReceiverClient.TYPE, ReceiverClient.data(1, "paid")))
                .collect(Collectors.joining(",", "[", "]"));
        receiver.post("/shop/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch);
        deliver(ReceiverClient.newId(), ReceiverClient.data(1, "paid"), 201);
        try (WebClient browser = browser()) {
            HtmlPage second = open(browser, "/console/events?q=many")
                    .getAnchorByText("Older")
                    .click();

            assertThat(export(second, "JSON lines").lines()).hasSize(201).doesNotHaveDuplicates();
            assertThat(export(second, "CSV")).hasLineCount(202).contains("\"'=200\"", "{\"\"status\"\":\"\"paid\"\"}");
        }
    }

    @Test
    void typeShowsWhoSendsWhichVersion() throws IOException {
        for (String data : List.of(
                "1,\"fare\":5",
                "1,\"fare\":5",
                "1,\"fare\":5",
                "1,\"fare\":5,\"tip\":1",
                "2,\"fare\":\"5\",\"stops\":[{\"at\":\"Ulm\"},{\"at\":null}]")) {
            deliver("trip.ended", ReceiverClient.newId(), "{\"status\":\"paid\",\"schemaVersion\":" + data + "}", 201);
        }

        var type = receiver.get("/shop/types?type=trip.ended");
        assertThat(type.body().findValuesAsString("events")).containsExactly("5", "4", "1");
        try (WebClient browser = browser()) {
            HtmlPage page = open(browser, "/console/producer")
                    .getAnchorByText("trip.ended")
                    .click();
            assertThat(page.asNormalizedText().replaceAll("\\s+", " "))
                    .contains(
                            ReceiverClient.SOURCE + " version 1 4",
                            ReceiverClient.SOURCE + " version 2 1",
                            "fares@1, trips@1");
        }
    }

    @Test
    void totalsCountAnEventOfTwoConsumersOnce() {
        deliver("trip.begun", ReceiverClient.newId(), ReceiverClient.data(3, "paid"), 422);
        deliver("trip.begun", "before", ReceiverClient.data(1, "paid"), 201);
        deliver("trip.begun", "before", ReceiverClient.data(1, "paid"), 200);
        List<Integer> before = totals();
        deliver("trip.begun", "twice", ReceiverClient.data(1, "paid"), 201);
        deliver("trip.begun", "twice", ReceiverClient.data(1, "paid"), 200);
        deliver("trip.begun", ReceiverClient.newId(), ReceiverClient.data(3, "paid"), 422);

        assertThat(totals())
                .hasSize(4)
                .isEqualTo(before.stream().map(total -> total + 1).toList());
    }

    /** Stored, accepted, duplicate and rejected events. */
    private static List<Integer> totals() {
        return Pattern.compile("\\d+(?= events? (is|are) rejected, and stored|</b>\\s*</li>)")
                .matcher(receiver.get("/shop/console").text()
                        + receiver.get("/shop/console/chart").text())
                .results()
                .limit(4) // Failed attempts follow.
                .map(number -> Integer.valueOf(number.group()))
                .toList();
    }

    @Test
    void missingAndNewFieldsAreShownButNotMatchedWithEachOther() throws IOException {
        deploy("seats", "{ id: seats, types: [seat.booked], reads: [{ field: amountCents, type: number }] }");
        deliver("seat.booked", ReceiverClient.newId(), "{\"schemaVersion\":1,\"amountCents\":150}", 201);
        deliver("seat.booked", ReceiverClient.newId(), "{\"schemaVersion\":2,\"amountEuros\":1.5}", 422);
        try (WebClient browser = browser()) {
            HtmlPage page = incident(browser, "seat.booked", "schema-version-not-accepted", "seats", 2);

            assertThat(texts(page, ".diff .missing")).singleElement().asString().contains("/amountCents", "150");
            assertThat(texts(page, ".diff .new"))
                    .singleElement()
                    .asString()
                    .contains("/amountEuros", "1.5")
                    .doesNotContain("amountCents");
            assertThat(texts(page, "#fix > .repairs dt")).containsExactly("There is a new version");
            assertThat(page.getElementById("fix").getTextContent())
                    .contains("seats.yaml", "multiply: 100", "{ field: amountCents, pointer: <where it is now> }")
                    .doesNotContain("amountEuros", "@WebhookListener");
        }
    }

    @Test
    void invalidValueDoesNotSuggestAChangedUnit() throws IOException {
        deploy("berths", "{ id: berths, types: [berth.booked], reads: [{ field: status, type: number }] }");
        deliver("berth.booked", ReceiverClient.newId(), ReceiverClient.data(1, "paid"), 422);
        try (WebClient browser = browser()) {
            HtmlPage page = incident(browser, "berth.booked", "invalid-data-status", "berths", 1);

            assertThat(texts(page, "#fix > .repairs dt")).containsExactly("A field has a new type or a new value");
        }
    }

    /** Turkish lowercases I to a dotless letter, and Persian has its own digits. */
    @ParameterizedTest
    @ValueSource(strings = {"tr", "fa-IR"})
    void pageIsTheSameInEveryLanguageOfTheBrowser(String language) throws IOException {
        deploy("cabins", "{ id: cabins, types: [cabin.booked], reads: [{ field: deck, type: number }] }");
        deliver("cabin.booked", ReceiverClient.newId(), ReceiverClient.data(2, "paid"), 422);
        try (WebClient browser = browser()) {
            browser.addRequestHeader("Accept-Language", language);

            HtmlPage page = incident(browser, "cabin.booked", "schema-version-not-accepted", "cabins", 2);

            assertThat(texts(page, ".diff .missing .chip")).containsExactly("missing");
            assertThat(open(browser, "/console").asNormalizedText()).doesNotContainPattern("[\\p{Nd}&&[^0-9]]");
        }
    }

    @Test
    void eventWithoutAnIdIsNotCalledUnreadable() throws IOException {
        receiver.post("/shop/events", Map.of("Content-Type", "application/cloudevents+json"), """
                {"specversion":"1.0","source":"urn:checkout:orders","type":"coat.lost","subject":"coat-1"}""");
        try (WebClient browser = browser()) {
            HtmlPage list = open(browser, "/console/events?type=coat.lost");

            HtmlPage event = list.getAnchorByText("no id").click();

            assertThat(texts(event, "#event-id")).containsExactly("no id");
            assertThat(event.getTitleText()).contains("Event without an id");
        }
    }

    @Test
    void rejectedRepeatOfARecordedEventIsShownAsAnotherDelivery() throws IOException {
        deploy("tickets", "{ id: tickets, types: [ticket.sold] }");
        String id = ReceiverClient.newId();
        deliver("ticket.sold", id, ReceiverClient.data(1, "first"), 201);
        deliver("ticket.sold", id, ReceiverClient.data(3, "second"), 422);
        try (WebClient browser = browser()) {
            HtmlPage page = open(browser, "/console/event?source=" + ReceiverClient.SOURCE + "&id=" + id);

            assertThat(page.asNormalizedText())
                    .contains("Recorded for tickets", "Another delivery with the same id was rejected")
                    .doesNotContain("rejected it");
            HtmlPage rejected = page.getAnchorByText("See the rejected payload").click();
            assertThat(texts(rejected, ".payload").get(0)).contains("second");
            assertThat(rejected.asNormalizedText())
                    .contains("This later delivery with the same id was rejected", "The recorded event is unchanged")
                    .doesNotContain("rejected it");
        }
    }

    @Test
    void producersMistakeShowsItsValueAndNoReplay() throws IOException {
        deliverWith("ce-time", "2026-12-24 18:36", ReceiverClient.newId(), 1);
        deliver(ReceiverClient.newId(), ReceiverClient.data(1, "paid"), 201);
        deliver(ReceiverClient.newId(), "{\"schemaVersion\":1,\"status\":17}", 422);
        receiver.post("/shop/events", Map.of("Content-Type", "application/cloudevents-batch+json"), """
                [{"specversion":"0.3","id":"old","source":"urn:checkout:orders","type":"a","subject":"b"}]""");
        try (WebClient browser = browser()) {
            for (var mistake : Map.of(
                            "The attribute time is invalid in " + ReceiverClient.TYPE,
                            "time was 2026-12-24 18:36",
                            "orders@1 does not accept the value of status in events",
                            "status was 17",
                            "The CloudEvents version of a is not supported",
                            "specversion was 0.3")
                    .entrySet()) {
                HtmlPage incident = open(browser, "/console")
                        .getAnchorByText(mistake.getKey())
                        .click();
                for (HtmlPage page : List.of(
                        incident, incident.getAnchorByText("the newest event").<HtmlPage>click())) {
                    assertThat(page.asNormalizedText()).contains(mistake.getValue());
                    assertThat(page.getByXPath("//button[contains(., 'Replay')]"))
                            .isEmpty();
                }
            }
        }
    }

    @Test
    void webhookIsReplayedWithACorrectedProviderDefinition() throws IOException {
        String database = OnH2.Database.newDatabase();
        for (String header : List.of("X-Wrong", "X-Delivery")) {
            try (RunningReceiver other = RunningReceiver.start(
                            database,
                            "--spring.config.additional-location=classpath:secured.yaml",
                            "--event-receipts.producers.acme.tokens=28daa606f54b368209e11244fd3d5612b41212e822258df22e55afe06a7bdae1",
                            "--event-receipts.producers.acme.webhook.type=" + ReceiverClient.TYPE,
                            "--event-receipts.producers.acme.webhook.id={" + header + "}");
                    WebClient browser = browser()) {
                boolean isWrong = header.equals("X-Wrong");
                other.client()
                        .as(isWrong ? "Bearer acme-token" : "Bearer guess")
                        .post("/webhooks/acme", Map.of("X-Delivery", "hook-1"), ReceiverClient.data(1, "paid"));
                String console = "http://127.0.0.1:" + other.port() + "/console";
                HtmlPage overview = signIn(browser.getPage(console), "ada", "ada-password");
                assertThat(overview.asNormalizedText()).contains("1 event is rejected");
                HtmlPage incident = overview.<HtmlAnchor>querySelector("a.row").click();
                assertThat(incident.asNormalizedText())
                        .contains(isWrong ? "Correct the provider definition" : "accepts these events");
                HtmlPage rejected = browser.<HtmlPage>getPage(console + "/events")
                        .<HtmlAnchor>querySelector("a.row")
                        .click();
                assertThat(rejected.asNormalizedText()).contains(isWrong ? "Replay it once" : "This cause is gone");
                if (!isWrong) {
                    button(browser.getPage(incident.getUrl()), "Replay 1 event").click();
                    await().untilAsserted(() -> assertThat(browser.<HtmlPage>getPage(console + "/events?q=hook-1")
                                    .asNormalizedText())
                            .containsPattern("(?s)orders-projection@1.*later, at.*recorded"));
                }
            }
        }
    }

    private static HtmlPage signIn(HtmlPage login, String name, String password) throws IOException {
        HtmlInput nameInput = login.getElementByName("username");
        nameInput.type(name);
        HtmlInput passwordInput = login.getElementByName("password");
        passwordInput.type(password);
        return button(login, "Sign in").click();
    }

    private static HtmlButton button(HtmlPage page, String text) {
        return page.getFirstByXPath("//button[normalize-space()='" + text + "']");
    }
}
