package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.Rectangle;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;

/**
 * The consumer billing has six incidents, and archive has none, although its target postpones an event. Screenshots are
 * in {@code target/screenshots}.
 */
class ConsumerPageBrowserTests {

    private static final String TIME = "2026-12-24T18:36:00+01:00";
    private static final String BILLING = "/consumer?id=billing";
    private static final String EVENT = "/event?source=" + ReceiverClient.SOURCE + "&id=";
    private static final String CONTRACT = """
            id: %s
            types: [%s]
            accepts: [{ version: 2 }, { version: 1 }]
            reads: [{ field: amount, type: number }]
            """;

    private static WebServer target;
    private static RunningReceiver running;
    private static ChromeDriver browser;

    @BeforeAll
    static void start() throws IOException {
        target = new WebServer(ConsumerPageBrowserTests::answer);
        ContractDirectory contracts = new ContractDirectory();
        contracts.write(
                "1",
                CONTRACT.formatted("billing", "invoice.paid")
                        + "deliver-to: books\norder: { key: subject, mode: once }");
        contracts.write("2", CONTRACT.formatted("archive", "invoice.sent") + "deliver-to: files");
        contracts.write("3", CONTRACT.formatted("reports", "invoice.paid"));
        contracts.write("4", CONTRACT.formatted("audit", "invoice.paid"));
        contracts.write("5", CONTRACT.formatted("reminders", "invoice.due") + "deliver-to: files");
        contracts.write("6", CONTRACT.formatted("letters", "invoice.reminded") + "deliver-to: files");
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.targets.books.url=" + target.url(),
                "--event-receipts.targets.books.idempotent=true",
                "--event-receipts.targets.files.url=" + target.url(),
                "--event-receipts.targets.files.idempotent=true");
        send("archived", "invoice.sent", 1, "\"amount\":1");
        send("booked", "invoice.paid", 1, "\"amount\":1");
        send("failed", "invoice.paid", 1, "\"amount\":1");
        send("missing", "invoice.paid", 1, "\"total\":1");
        send("invalid", "invoice.paid", 1, "\"amount\":true");
        List.of(10, 3, 4).forEach(version -> send("version-" + version, "invoice.paid", version, "\"amount\":1"));
        browser = Browsers.chromium("--window-size=1400,900");
        send("postponed", "invoice.sent", 1, "\"amount\":1");
        await().until(() -> running.client().get("/console/chart").text().contains("postponed attempts"));
        await().until(() -> running.client().get("/incidents").text().contains("events-failing"));
    }

    private static void answer(HttpExchange exchange) throws IOException {
        String id = String.valueOf(exchange.getRequestHeaders().getFirst("ce-id"));
        if (id.equals("postponed")) {
            exchange.getResponseHeaders().add("Retry-After", "600");
        }
        WebServer.answer(Map.of("failed", 422, "postponed", 429).getOrDefault(id, 204))
                .handle(exchange);
    }

    private static void send(String id, String type, int version, String member) {
        Map<String, String> headers =
                EventBuilder.order().id(id).type(type).subject(id).time(TIME).headers();
        running.client().post("/events", headers, "{\"schemaVersion\":%d,%s}".formatted(version, member));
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
    void eachIncidentIsShownOnce() throws IOException {
        open(BILLING);
        screenshot("six-incidents");

        assertThat(texts("a[href*='/incidents/']")).hasSize(6).doesNotHaveDuplicates();
        assertThat(texts(".banner")).isEmpty();
    }

    @Test
    void failedEventsHaveOneRetryButton() {
        open(BILLING);

        assertThat(texts("[value=RETRY]")).containsExactly("Retry all");
    }

    @Test
    void warningBeforeADismissalFitsIntoThePage() {
        open(EVENT + "failed");

        assertThat(texts(".act > small").get(0)).contains("choose Confirm");
        assertThat(browser.executeScript("return document.documentElement.scrollWidth <= window.innerWidth"))
                .isEqualTo(true);
    }

    @Test
    void contractComesFirstAndTheChartsAreSideBySide() {
        open("/consumer?id=archive");
        Browsers.awaitText(browser, "main", "Average delay");

        assertThat(texts("main").get(0))
                .containsSubsequence("/amount", "Who sends which version", "Replay", "Process again", "Average delay");
        List<Rectangle> charts = findPlaces(".chart");
        assertThat(charts).hasSize(2);
        assertThat(charts.get(1).y).isEqualTo(charts.get(0).y);
    }

    @Test
    void consumersOfAnEventAreOnConsecutiveLines() {
        open("/events?id=booked");

        assertThat(texts("#events .first small")).as("the subject's line").hasSize(1);
        List<Rectangle> names = findPlaces("#events td:nth-last-child(2) .name");
        assertThat(names).hasSize(3);
        for (int i = 1; i < names.size(); i++) {
            assertThat(names.get(i).y).isEqualTo(names.get(i - 1).y + names.get(i - 1).height);
        }
    }

    private static List<Rectangle> findPlaces(String selector) {
        return browser.findElements(By.cssSelector(selector)).stream()
                .map(WebElement::getRect)
                .toList();
    }

    @Test
    void replayYamlAndRevisionsAreFolded() throws IOException {
        open("/consumer?id=archive");
        screenshot("no-incident");
        String[] folded = {"Count events to replay", "deliver-to", "Revision 1"};
        assertThat(texts("main").get(0)).doesNotContain(folded);

        browser.findElements(By.cssSelector(".fold > summary")).forEach(WebElement::click);

        assertThat(texts("main").get(0)).contains(folded);
        screenshot("unfolded");
    }

    @Test
    void pauseBesideTheTitleKeepsItsReason() throws IOException {
        open("/consumer?id=reminders");

        browser.findElement(By.cssSelector("h1 + * form [name=pauseReason]")).sendKeys("a wrong template", Keys.ENTER);

        await().ignoreExceptions().until(() -> texts("h1 + * form button").contains("Resume"));
        assertThat(texts("#backlog").get(0)).contains("reminders is paused", "a wrong template");
        screenshot("paused");
    }

    @Test
    void replayLeadsToProcessAgainWhichCountsAndResendsAPeriodInTheReadersTimeZone() throws IOException {
        send("reminded", "invoice.reminded", 1, "\"amount\":1");
        await().until(() -> running.client()
                        .get("/messages?resultVersion=1&id=reminded")
                        .items()
                        .size()
                == 1);
        ZoneId zone = ZoneId.of("Asia/Tokyo");
        browser.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", zone.getId()));
        try {
            open("/replay?consumer=letters");
            assertThat(texts("#count").get(0)).contains("skips the events that were delivered");
            browser.findElement(By.linkText("Process again")).click();
            Browsers.awaitText(browser, "main", "The active version is 1.");
            screenshot("process-again");
            LocalDateTime end = LocalDateTime.now(zone).withNano(0).plusSeconds(1);
            await().until(() -> LocalDateTime.now(zone).isAfter(end));
            browser.executeScript(
                    "const form = document.querySelector('#process-again ~ form');"
                            + " form.from.value = arguments[0]; form.to.value = arguments[1]",
                    end.minusHours(1).toString(),
                    end.toString());
            browser.findElement(By.cssSelector("#process-again ~ form button")).click();
            Browsers.awaitText(
                    browser, "main", "Resend 1 event?", "delivered with result version 1", "otherwise run first");
            screenshot("count-of-resend");
            browser.findElement(By.name("reason")).sendKeys("a wrong address", Keys.ENTER);

            Browsers.awaitText(browser, "main", "Your decision was applied to 1 event.");
        } finally {
            browser.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", ""));
        }
        await().until(() -> running.client()
                        .get("/messages?resultVersion=1&id=reminded")
                        .body()
                        .at("/items/0/history")
                        .size()
                == 2);
        open(EVENT + "reminded");
        assertThat(texts("main").get(0))
                .containsSubsequence("Values in the receipt of letters", "the target may have got other values");
        open(EVENT + "archived");
        assertThat(texts("main").get(0)).doesNotContain("other values");
    }

    @Test
    void versionsAreSortedByTheirNumbers() {
        open("/types?type=invoice.paid");
        assertThat(texts("td:nth-child(2)")).containsExactly("version 1", "version 3", "version 4", "version 10");
    }

    @ParameterizedTest
    @CsvSource({EVENT + "failed, .facts dt", "/events?id=failed, #events td:nth-last-child(2)"})
    void consumersOfAnEventAreSortedByName(String page, String selector) {
        open(page);

        assertThat(texts(selector)).containsExactly("audit", "billing", "reports");
    }

    @ParameterizedTest
    @ValueSource(strings = {"booked", "missing"})
    void eventShowsItsTime(String id) {
        open(EVENT + id);

        assertThat(texts(".pairs tr")).contains("time " + TIME);
    }

    @Test
    void overviewCountsTheBacklogOfAllConsumers() throws IOException {
        open("");
        screenshot("overview");

        assertThat(texts(".lead")).anyMatch(text -> text.startsWith("2 events are not delivered yet"));
    }

    @Test
    void overviewExplainsWhyItsTablesCountMoreRejections() {
        open("");

        assertThat(texts(".backlog")).contains("15 rejected");
        assertThat(texts(".lead").get(0)).contains("5 events are rejected", "once for each consumer");
    }

    @Test
    void chartLeavesTheTitleOfTheTabAlone() {
        open(BILLING);
        refresh("#chart");
        browser.findElement(By.id("period-24")).click();
        await().until(() -> !browser.findElements(By.cssSelector("#period-24[aria-current]"))
                .isEmpty());

        assertThat(browser.getTitle()).startsWith("billing");
    }

    @ParameterizedTest
    @CsvSource({"#overview, .row[href$=billing]", "#chart, a:has(.rejections)"})
    void refreshKeepsTheFocus(String part, String link) {
        open("");
        browser.executeScript("document.querySelector(arguments[0]).focus()", part + " " + link);

        refresh(part);

        assertThat(browser.executeScript("return document.activeElement.matches(arguments[0])", link))
                .isEqualTo(true);
    }

    /** Sends the request that the part's timer would send, and waits until the part is replaced. */
    private static void refresh(String part) {
        browser.executeScript("""
                const source = document.querySelector(arguments[0]);
                htmx.ajax('GET', source.getAttribute('hx-get'), { source });
                return new Promise(done => addEventListener('htmx:afterSettle', () => source.isConnected || done()));""", part);
    }

    private static void open(String path) {
        Browsers.open(browser, running.port(), "/console" + path);
    }

    private static List<String> texts(String selector) {
        return browser.findElements(By.cssSelector(selector)).stream()
                .map(WebElement::getText)
                .toList();
    }

    private static void screenshot(String name) throws IOException {
        Path folder = Files.createDirectories(Project.file("target", "screenshots"));
        Files.write(folder.resolve("consumer-" + name + ".png"), ConsoleBrowserTests.wholePage(browser));
    }
}
