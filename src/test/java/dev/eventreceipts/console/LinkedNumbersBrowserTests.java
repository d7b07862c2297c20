package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.support.database.DatabaseClock;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.springframework.jdbc.core.JdbcTemplate;

/** A number's link, and a value that is copied into a filter, lead to the events that the page has meant. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LinkedNumbersBrowserTests {

    private static final String SOURCE = "https://shop.example/regions/eu/orders";
    private static final String BOTH_VERSIONS = "[{ version: 1 }, { version: 2 }]";
    private static final ContractDirectory contracts = new ContractDirectory();

    private static WebServer target;
    private static RunningReceiver running;
    private static ReceiverClient receiver;
    private static ChromeDriver browser;

    @BeforeAll
    static void start() throws IOException {
        target = new WebServer(WebServer.answer(204));
        contracts.write("books", "{ id: books, types: [order.*] }");
        contracts.write(
                "mail",
                "{ id: mail, types: [order.paid], accepts: %s, when: [/status=paid] }".formatted(BOTH_VERSIONS));
        contracts.write("stock", "{ id: stock, types: [order.paid], accepts: %s }".formatted(BOTH_VERSIONS));
        contracts.write("parcels", "{ id: parcels, types: [parcel.sent], deliver-to: post }");
        contracts.write(
                "copies", "{ id: copies, types: [copy], order: { key: subject, mode: once }, deliver-to: post }");
        contracts.write("notes", "{ id: notes, types: [note.*] }");
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.targets.post.url=" + target.url(),
                "--event-receipts.targets.post.idempotent=true");
        receiver = running.client();
        browser = Browsers.chromium("--window-size=1400,900");
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.quit();
        }
        running.close();
        target.close();
    }

    /** Runs first, because the chart counts the events of all tests. The rows fill two pages. */
    @Test
    @Order(1)
    void acceptedInTheChartOpensEachAcceptedEventOnce() {
        List<String> accepted = new ArrayList<>(
                IntStream.range(0, 20).mapToObj(n -> "order-" + n).toList());
        accepted.forEach(id -> send(id, "order.paid", 1, id.endsWith("1") ? "open" : "paid", 201));
        send("order-0", "order.paid", 1, "paid", 200);
        send("filtered-and-rejected", "order.paid", 2, "open", 422);
        send("rejected-by-all", "order.lost", 2, "paid", 422);
        send("retried", "order.paid", 2, "paid", 422);
        contracts.write("books", "{ id: books, types: [order.*], accepts: %s }".formatted(BOTH_VERSIONS));
        ContractDirectory.reload(running.bean(ContractRegistry.class));
        send("retried", "order.paid", 2, "paid", 201);
        accepted.add("retried");
        replay("books");
        send("still-rejected", "order.lost", 3, "paid", 422);

        open("/console/chart?hours=24");
        assertThat(Browsers.text(browser, ".legend .accepted b")).isEqualTo("21");
        assertThat(openSegments("accepted", "a.row")).containsExactlyInAnyOrderElementsOf(accepted);

        accepted.addAll(List.of("filtered-and-rejected", "rejected-by-all"));
        open("/console/chart?hours=24&consumer=books");
        assertThat(Browsers.text(browser, ".legend .accepted b")).isEqualTo("23");
        assertThat(openSegments("accepted", "a.row")).containsExactlyInAnyOrderElementsOf(accepted);
    }

    @Test
    void deliveredInTheChartOpensOnlyTheEventsOfItsPeriod() {
        send("parcel-old", "parcel.sent", 1, "paid", 201);
        send("parcel-new", "parcel.sent", 1, "paid", 201);
        awaitMessages("consumer=parcels&outcome=delivered", 2);
        backdateMessage("parcel-old");

        await().untilAsserted(() -> {
            open("/console/chart?hours=24&consumer=parcels");
            assertThat(Browsers.text(browser, ".legend .delivered b")).isEqualTo("2");
        });

        assertThat(openSegments("delivered", "#messages .check bdi, a.row")).containsExactly("parcel-new");
    }

    @Test
    void supersededInTheLastHourOpensNoOlderEvents() {
        Stream.of("copy-1", "copy-2", "copy-3").forEach(id -> send(id, "copy", 1, "paid", 201));
        awaitMessages("consumer=copies&outcome=superseded", 2);
        backdateMessage("copy-2");
        open("/console/consumer?id=copies");

        follow("1 superseded");

        assertThat(texts("#messages .check bdi")).containsExactly("copy-3");
        follow("Show all");
        assertThat(texts("#messages .check bdi")).containsExactly("copy-3", "copy-2");
    }

    @Test
    void bulkDismissalInActivityOpensOnlyItsEvents() {
        send("dismissed-earlier", "note.added", 7, "paid", 422);
        dismissIncident("notes does not accept schema version 7");
        send("dismissed-1", "note.added", 7, "paid", 422);
        send("dismissed-2", "note.added", 7, "paid", 422);
        dismissIncident("notes does not accept schema version 7");
        open("/console/activity");
        String label = texts(".timeline a").get(0);

        follow(label);

        assertThat(texts("a.row")).containsExactly("dismissed-2", "dismissed-1");
        assertThat(label).isEqualTo("dismissed 2 rejected events");
    }

    @Test
    void incidentOfEventsWithoutATypeOpensNoEventsWithOne() {
        for (String type : List.of("", "\"type\":\"note.added\",", "\"type\":\"note.removed\",")) {
            receiver.post("/events", Map.of("Content-Type", "application/cloudevents+json"), """
                    {"specversion":"1.0",%s"source":"urn:notes"}""".formatted(type));
        }
        open("/console");
        follow("The attribute id is missing in events");

        follow("1 event");

        assertThat(texts("a.row")).hasSize(1);
    }

    @Test
    void valueInTheColumnProducerIsFoundByThatFilter() {
        send("by-producer", "note.added", 1, "paid", 201);
        receiver.post("/events", EventBuilder.order().type("note.added").headers(), ReceiverClient.data(1, "paid"));
        open("/console/events?id=by-producer");

        filter("producer", texts("#events td.minor").get(0));

        assertThat(texts("a.row")).contains("by-producer");
        assertThat(texts("#events td.minor")).containsOnly(SOURCE);
    }

    @Test
    void filtersIgnoreSpacesAroundAPastedValue() {
        send("pasted", "note.pasted", 1, "paid", 201);
        Map.of("type", "note.pasted", "producer", SOURCE, "consumer", "notes", "source", SOURCE, "id", "pasted")
                .forEach((name, value) -> {
                    filter(name, " " + value + " ");
                    assertThat(texts("a.row")).as(name).contains("pasted");
                });
    }

    @Test
    void lastEventOfAProducerIsItsLastDeliveryAndNeverAReplay() {
        DatabaseClock clock = running.bean(DatabaseClock.class);
        contracts.write("late", "{ id: late, types: [late] }");
        ContractDirectory.reload(running.bean(ContractRegistry.class));
        send("in-time", "late", 1, "paid", 201);
        Instant before = clock.instant();
        send("late", "late", 2, "paid", 422);
        Instant after = clock.instant();

        assertThat(readLastEvent()).isBetween(before, after);

        contracts.write("late", "{ id: late, types: [late], accepts: %s }".formatted(BOTH_VERSIONS));
        ContractDirectory.reload(running.bean(ContractRegistry.class));
        replay("late");
        running.runTasksOf("ProducerActivity");

        assertThat(readLastEvent()).isBetween(before, after.plusNanos(1_000));
    }

    @Test
    void incidentOfAnEmptyVersionListsAndDismissesItsEvent() {
        declare("blank", "{ id: blank, types: [blank] }");
        Response rejected = sendEmptyVersion("blank");
        String title = "blank does not accept events without a schema version";
        open("/console");
        follow(title);
        String incident = Browsers.text(browser, "main");

        follow("1 event");

        assertThat(texts("a.row")).containsExactly("blank");
        assertThat(rejected.text()).contains("version is blank").doesNotContain("add that version");
        assertThat(incident).doesNotContain("add that version", "name: \"\"");
        dismissIncident(title);
    }

    @Test
    void replayOfAnIncidentIncludesAnEmptyVersion() {
        declare("any", "{ id: any, types: [any] }");
        sendEmptyVersion("any");
        declare("any", "{ id: any, types: [any], versions: ['*'] }");
        open("/console/incident?reason=schema-version-not-accepted&consumer=any&type=any");

        browser.findElement(By.cssSelector("form[action*='/incident/replay'] button"))
                .click();

        Browsers.awaitText(browser, "main", "Replay finished");
        assertThat(Browsers.text(browser, "main")).contains("1 of 1 events accepted");
    }

    @Test
    void staleDismissalSaysThatNothingWasLeft() {
        send("stale", "note.added", 8, "paid", 422);
        open("/console");
        follow("notes does not accept schema version 8");
        String staleTab = browser.getWindowHandle();
        browser.switchTo().newWindow(WindowType.TAB);
        dismissIncident("notes does not accept schema version 8");
        String firstResult = Browsers.text(browser, "main");
        browser.close();
        browser.switchTo().window(staleTab);

        dismissShownIncident();

        assertThat(Browsers.text(browser, "main")).contains("Nothing was left to dismiss", "reason was not recorded");
        assertThat(firstResult).doesNotContain("Nothing was left");
    }

    @Test
    void enteredValueReplacesTheFilterForItsAbsence() {
        send("typed", "note.typed", 1, "paid", 201);
        open("/console/events?lacks=type");

        browser.findElement(By.name("type")).sendKeys("note.typed", Keys.ENTER);
        await().until(() -> browser.getCurrentUrl().contains("type=note.typed"));
        Browsers.awaitText(browser, "h1", "Events");

        assertThat(texts(".filters .chip:not(.in-form)")).isEmpty();
        assertThat(texts("a.row")).containsExactly("typed");
        assertThat(browser.findElements(By.name("lacks"))).isEmpty();

        open("/console/events?lacks=consumer,version&consumer=notes");
        follow("notes ×");
        assertThat(texts(".filters .chip:not(.in-form)")).containsExactly("without version ×");
    }

    @Test
    void activityCountsTheFilteredEventsOfAReplay() {
        declare("picky", "{ id: picky, types: [picky], when: [/status=paid] }");
        send("picky-paid", "picky", 2, "paid", 422);
        send("picky-open", "picky", 2, "open", 422);
        declare("picky", "{ id: picky, types: [picky], accepts: %s, when: [/status=paid] }".formatted(BOTH_VERSIONS));
        replay("picky");

        open("/console/activity");

        assertThat(texts(".timeline small")).contains("finished: 1 of 2 accepted by picky, 1 filtered");
    }

    @Test
    void activityDescribesAPauseAndItsEnd() {
        receiver.postJson("/consumers/parcels/pause", "{}");
        receiver.postJson("/consumers/parcels/resume", "{}");

        open("/console/activity");

        assertThat(texts(".timeline a")).startsWith("resumed a consumer", "paused a consumer");
    }

    @Test
    void processAgainNamesAReversedPeriod() {
        open("/console/consumer?id=parcels");
        browser.findElement(By.id("process-again")).click();
        browser.executeScript("""
                const form = document.querySelector('#process-again ~ form');
                form.elements.from.value = '2026-02-01T00:00';
                form.elements.to.value = '2026-01-01T00:00';""");

        browser.findElement(By.cssSelector("#process-again ~ form button")).click();

        Browsers.awaitText(browser, "main", "The period ends before it begins.");
    }

    @Test
    void reasonOfInvisibleCharactersIsBlank() {
        for (String reason : List.of("\u00a0", "\u200b", " \ufeff\u3164")) {
            Response response = receiver.postJson("/consumers/parcels/resume", "{\"reason\":\"%s\"}".formatted(reason));

            assertThat(response.status()).isEqualTo(400);
            assertThat(response.text()).contains("reason must not be blank");
        }
    }

    private static void declare(String consumer, String contract) {
        contracts.write(consumer, contract);
        ContractDirectory.reload(running.bean(ContractRegistry.class));
    }

    private static Response sendEmptyVersion(String idAndType) {
        Response response = receiver.post(
                "/events",
                EventBuilder.order()
                        .id(idAndType)
                        .source(SOURCE)
                        .type(idAndType)
                        .headers(),
                "{\"schemaVersion\":\"\"}");
        assertThat(response.status()).as(response.text()).isEqualTo(422);
        return response;
    }

    private static Instant readLastEvent() {
        open("/console");
        return Instant.parse(browser.findElement(By.xpath("//tr[td/a = 'All producers']//time"))
                .getDomAttribute("datetime"));
    }

    private static void send(String id, String type, int version, String status, int expected) {
        Response response = receiver.post(
                "/events",
                EventBuilder.order().id(id).source(SOURCE).type(type).headers(),
                ReceiverClient.data(version, status));
        assertThat(response.status()).as(response.text()).isEqualTo(expected);
    }

    private static void replay(String consumer) {
        String replay = receiver.postJson("/replays", "{\"rejections\":{\"consumer\":\"%s\"}}".formatted(consumer))
                .at("/href");
        await().until(() -> receiver.get(replay).at("/state").equals("finished"));
    }

    private static void awaitMessages(String query, int count) {
        await().until(() -> receiver.get("/messages?" + query).items().size() == count);
    }

    private static void backdateMessage(String eventId) {
        running.bean(JdbcTemplate.class).update("""
                update event_receipts_outbox set changed_at = changed_at - interval '2 hours' where receipt in (
                    select r.id from event_receipts_receipt r join event_receipts_event e on e.id = r.event
                    where e.event_id = ?)""", eventId);
    }

    private static void dismissIncident(String title) {
        open("/console");
        follow(title);
        dismissShownIncident();
    }

    private static void dismissShownIncident() {
        browser.findElement(By.xpath("//summary[. = 'Or dismiss them']")).click();
        browser.findElement(By.name("why")).sendKeys("a trial", Keys.ENTER);
        Browsers.awaitText(browser, "h1", "closed");
    }

    private static void filter(String field, String value) {
        open("/console/events");
        browser.findElement(By.cssSelector("#search summary")).click();
        browser.findElement(By.cssSelector("#search [name=" + field + "]")).sendKeys(value, Keys.ENTER);
        await().until(() -> browser.getCurrentUrl().contains(field + "="));
        Browsers.awaitText(browser, "h1", "Events");
    }

    /** Opens the links of the chart's segments with this class, and reads these elements on all pages of each. */
    private static List<String> openSegments(String style, String selector) {
        List<String> links = browser.findElements(By.cssSelector(".chart a:has(." + style + ")")).stream()
                .map(link -> link.getDomAttribute("href"))
                .toList();
        List<String> found = new ArrayList<>();
        for (String link : links) {
            open(link);
            found.addAll(texts(selector));
            while (!browser.findElements(By.linkText("Older")).isEmpty()) {
                follow("Older");
                found.addAll(texts(selector));
            }
        }
        return found;
    }

    private static void follow(String linkText) {
        browser.get(browser.findElement(By.linkText(linkText)).getDomProperty("href"));
    }

    private static void open(String path) {
        Browsers.open(browser, running.port(), path);
    }

    private static List<String> texts(String selector) {
        Object texts = browser.executeScript(
                "return [...document.querySelectorAll(arguments[0])].map(each => each.innerText)", selector);
        return ((List<?>) texts).stream().map(String::valueOf).toList();
    }
}
