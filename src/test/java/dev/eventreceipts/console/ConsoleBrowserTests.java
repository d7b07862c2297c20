package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.outbound.listener.StripeEvents;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.springframework.core.io.ClassPathResource;

/**
 * The pages in Chromium: {@code ./mvnw test -Dtest='*BrowserTests'}. Debian has it in the packages chromium and
 * chromium-driver. Screenshots are in {@code target/screenshots}.
 */
class ConsoleBrowserTests {

    private static final Path SCREENSHOTS = Project.file("target", "screenshots");
    private static final String SCRIPT = "<script>alert(1)</script><img src=x onerror=alert(1)>";
    private static final String LONG = "W".repeat(900);

    /** The pages that every receiver has; {@link #start} adds others. */
    private static final Map<String, String> PAGES = new LinkedHashMap<>(Map.of(
            "overview", "/console",
            "accepted", "/console/events",
            "rejected", "/console/events?outcome=rejected",
            "consumer-with-target", "/console/consumer?id=payments%401",
            "consumer", "/console/consumer?id=orders-projection%401",
            "activity", "/console/activity",
            "erasures", "/console/erasures",
            "incident",
                    "/console/incident?reason=schema-version-not-accepted&consumer=orders-projection%401&schemaVersion=3&type="
                            + ReceiverClient.TYPE,
            "login", "/console/login?error"));

    private static final String PAYMENTS = """
            id: payments@1
            types: [payment.succeeded]
            result-version: 1
            accepts:
              - { version: 1 }
            reads:
              - { field: amount, type: number }
              - { field: customerId, type: string, pointer: /customer/id }
            deliver-to: billing
            """;

    @TempDir
    static Path contracts;

    private static RunningReceiver running;
    private static ChromeDriver browser;

    @BeforeAll
    static void start() throws IOException {
        Files.createDirectories(SCREENSHOTS);
        Files.copy(
                Project.file("src/main/resources/dev/eventreceipts/core/revision/orders-projection.yaml"),
                contracts.resolve("orders.yaml"));
        Files.writeString(contracts.resolve("payments.yaml"), PAYMENTS);
        running = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--event-receipts.contracts=" + contracts,
                "--event-receipts.targets.billing.url=http://127.0.0.1:1/", // never answers
                "--event-receipts.targets.billing.idempotent=true");
        ReceiverClient receiver = running.client();
        for (String text : List.of("paid", SCRIPT, LONG)) {
            String id = text + ReceiverClient.newId();
            assertThat(receiver.structured(id, ReceiverClient.data(1, text)).status())
                    .isEqualTo(201);
            assertThat(receiver.structured(id, ReceiverClient.data(1, "other")).status())
                    .isEqualTo(409);
            assertThat(receiver.structured("3" + id, ReceiverClient.data(3, text))
                            .status())
                    .isEqualTo(422);
            assertThat(receiver.structured(id, text).reason()).isEqualTo("malformed-event");
            PAGES.put(
                    "event-" + text.length(),
                    "/console/event?source=" + ReceiverClient.SOURCE + "&id=" + ReceiverClient.encode(id));
        }
        PAGES.put(
                "unreadable",
                receiver.get("/rejections?limit=1").at("/items/0/href").replaceFirst("", "/console"));
        receiver.binary("rich", """
                {"schemaVersion":2,"orderId":"o","status":"paid","note":"%s","items":[{"sku":"A-1","price":9.5}]}""".formatted(SCRIPT + LONG));
        Map<String, String> badTime =
                EventBuilder.order().id("bad-time").time("2026-12-24 18:36").headers();
        receiver.post("/events", badTime, ReceiverClient.data(1, "paid"));
        PAGES.put("closed-incidents", "/console/incidents");
        PAGES.put("incident-of-producer", "/console/incident?reason=invalid-time&type=" + ReceiverClient.TYPE);
        PAGES.put("producer", "/console/producer");
        PAGES.put("type", "/console/types?type=" + ReceiverClient.TYPE);
        PAGES.put("found", "/console/events?q=order-104");
        PAGES.put("instances", "/console/instances");
        PAGES.put("replay", "/console/replay?consumer=payments%401");
        PAGES.put("runbooks", "/console/runbooks");
        PAGES.put("chart", "/console/chart");
        String data = """
                {"schemaVersion":1,"amount":1,"customer":{"id":"cus_1"}}""";
        pay(data, 201);
        String failed = await().until(
                        () -> receiver.get("/backlogs").find("/items/0/failures/0/newest/event/id"),
                        Optional::isPresent)
                .orElseThrow();
        PAGES.put("consumer-waiting", "/console/consumer?id=payments%401&outcome=retrying");
        PAGES.put("event-attempts", "/console/event?source=" + ReceiverClient.SOURCE + "&id=" + failed);
        browser = Browsers.chromium();
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.quit();
        }
        running.close();
    }

    @ParameterizedTest
    @CsvSource({"1400, light", "1400, dark", "390, light", "390, dark"})
    void everyPageFitsAndLoadsWithoutComplaints(int width, String colours) throws IOException {
        browser.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", width < 500));
        browser.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", colours))));
        browser.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", "UTC"));
        open("/console/activity");
        browser.manage().logs().get(LogType.BROWSER); // forgets the requests that the test before has left behind
        List<String> findings = new ArrayList<>();
        for (Map.Entry<String, String> page : PAGES.entrySet()) {
            open(page.getValue());
            await().until(() ->
                    browser.findElements(By.className("htmx-request")).isEmpty());
            Files.write(SCREENSHOTS.resolve(page.getKey() + "-" + width + "-" + colours + ".png"), wholePage(browser));
            assertThat(browser.executeScript("return document.documentElement.scrollWidth"))
                    .as("the width of %s", page)
                    .isEqualTo((long) width);
            assertThat(browser.findElements(By.cssSelector("main img, main script")))
                    .as("markup from an event in %s", page)
                    .isEmpty();
            assertThat(browser.manage().logs().get(LogType.BROWSER))
                    .as("log of %s", page)
                    .extracting(LogEntry::getMessage)
                    .isEmpty();
            findings.addAll(axeFindings(browser));
        }
        open("/console/nothing");
        findings.addAll(axeFindings(browser));
        browser.manage().logs().get(LogType.BROWSER); // forgets its 404
        assertThat(findings).isEmpty();

        browser.executeScript("document.querySelector('h1').remove()");
        assertThat(axeFindings(browser)).containsExactly("/console/nothing,page-has-heading-one,html");
    }

    /** What axe-core finds with its default rules, also in parts that are folded away. */
    static List<String> axeFindings(ChromeDriver browser) throws IOException {
        String axe = new ClassPathResource("axe.min.js").getContentAsString(StandardCharsets.UTF_8);
        browser.executeCdpCommand("Runtime.evaluate", Map.of("expression", axe));
        return String.valueOf(browser.executeScript("""
                const folded = [...document.querySelectorAll('details:not([open])')];
                folded.forEach(details => details.open = true);
                return axe.run({ resultTypes: ['violations'], preload: false }).then(result => {
                  folded.forEach(details => details.open = false);
                  return result.violations.map(rule => [location.pathname, rule.id, rule.nodes[0].target]).join('\\n');
                });""")).lines().toList();
    }

    @Test
    void tabReachesEveryControlAndShowsWhereItIs() {
        browser.executeCdpCommand("Emulation.setFocusEmulationEnabled", Map.of("enabled", true));
        for (String page : PAGES.values()) {
            open(page);
            await().until(() -> browser.findElements(By.cssSelector("[autofocus]:not(:focus)"))
                    .isEmpty());
            Object controls = browser.executeScript("""
                    document.querySelectorAll('details').forEach(details => details.open = true);
                    window.unreached = new Set([...document.querySelectorAll('a, button, input, select, textarea, summary')]
                      .filter(control => control.checkVisibility() && !control.disabled));
                    const reach = control => [null, '::after'].some(part => getComputedStyle(control, part).outlineStyle !== 'none')
                      && unreached.delete(control);
                    addEventListener('keydown', event => reach(event.target));
                    addEventListener('keyup', event => reach(event.target));
                    return unreached.size + 8 * document.querySelectorAll('pre, [type=datetime-local]').length""");
            press(Keys.TAB.toString().repeat(Integer.parseInt(String.valueOf(controls))));
            assertThat(browser.executeScript(
                            "return [...unreached].filter(each => each.isConnected).map(each => each.outerHTML)"))
                    .as(page)
                    .isEqualTo(List.of());
        }
    }

    @Test
    void incidentIsFixedWithTheKeyboardAloneAndSurvivesExpiredSessions(@TempDir Path own) throws IOException {
        Files.writeString(own.resolve("payments.yaml"), PAYMENTS.replaceFirst("deliver-to.*", "from: [shop]"));
        try (RunningReceiver secured = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--event-receipts.contracts=" + own,
                "--spring.config.additional-location=classpath:secured.yaml")) {
            Map<String, String> headers = EventBuilder.order()
                    .id("by-keys")
                    .type("payment.succeeded")
                    .source("urn:checkout:shop:1")
                    .headers();
            secured.client().as("Bearer shop-token").post("/events", headers, """
                    {"schemaVersion":2,"amount":1,"payer":{"id":"c"}}""");
            browser.get("http://127.0.0.1:" + secured.port() + "/console");
            typeLogin();
            tabTo("a.row", Keys.ENTER);
            awaitText(".diff", "/payer/id");
            assertThat(axeFindings(browser)).isEmpty();

            browser.manage().deleteCookieNamed("EVENT-RECEIPTS-SESSION");
            tabTo("details:has([name=why]) summary", Keys.ENTER);
            tabTo("[name=why]", "payer is new", Keys.ENTER);
            typeLogin();
            awaitText("main", "Your session had expired");
            assertThat(browser.findElement(By.name("why")).getDomProperty("value"))
                    .isEqualTo("payer is new");

            acceptSecondVersion(own.resolve("payments.yaml"), "/payer/id");
            tabTo("[action*=replay] button", Keys.ENTER);
            awaitText("main", "Replay finished: 1 of 1");
            assertThat(axeFindings(browser)).isEmpty();
            tabTo("[href$=activity]", Keys.ENTER);
            awaitText("main", "ada started a replay");
            assertThat(axeFindings(browser)).isEmpty();
            tabTo("[type=search]", "order-104", Keys.ENTER);
            awaitText("#searched", "order-104");
            tabTo("a.row", Keys.ENTER);
            awaitText(".lead", "by-keys");
        }
    }

    @Test
    void listsWithLongIdsFitAPhone() throws IOException {
        browser.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", 375, "height", 800, "deviceScaleFactor", 1, "mobile", true));
        try (RunningReceiver secured = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--spring.config.additional-location=classpath:secured.yaml",
                "--event-receipts.producers.crm.secrets=a-token-that-is-long-enough",
                "--event-receipts.producers.crm.webhook.signature.header=X-Token",
                "--event-receipts.producers.crm.webhook.signature.value={secret}",
                "--event-receipts.producers.crm.webhook.id={/id}",
                "--event-receipts.producers.crm.webhook.type={/type}")) {
            Map<String, String> headers = EventBuilder.order()
                    .id(UUID.randomUUID().toString())
                    .source("urn:checkout:shop:1")
                    .subject(UUID.randomUUID().toString())
                    .headers();
            ReceiverClient shop = secured.client().as("Bearer shop-token");
            assertThat(shop.post("/events", headers, ReceiverClient.data(1, "paid"))
                            .status())
                    .isEqualTo(201);
            String console = "http://127.0.0.1:" + secured.port() + "/console";
            browser.get(console);
            typeLogin();
            for (String page : List.of("", "/events")) {
                browser.get(console + page);
                await().until(() -> browser.findElements(By.cssSelector("[hx-trigger=load]"))
                        .isEmpty());
                Files.write(SCREENSHOTS.resolve("phone" + page.replace('/', '-') + ".png"), wholePage(browser));
                assertThat(browser.executeScript("return document.documentElement.scrollWidth"))
                        .as("the width of /console%s", page)
                        .isEqualTo(375L);
                assertThat(browser.findElement(By.tagName("h1")).getSize().height)
                        .as("the height of the heading of /console%s", page)
                        .isLessThan(60);
                assertThat(axeFindings(browser)).isEmpty();
            }
        } finally {
            browser.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
        }
    }

    private static void typeLogin() {
        awaitText("h1", "Sign in");
        tabTo("[name=username]", "ada", Keys.TAB, "ada-password", Keys.ENTER);
        awaitText("footer", "Signed in as ada");
    }

    private static void tabTo(String selector, CharSequence... keys) {
        for (int i = 0;
                !Boolean.TRUE.equals(
                        browser.executeScript("return document.activeElement.matches(arguments[0])", selector));
                i++) {
            assertThat(i).as("tabs to %s", selector).isLessThan(60);
            press(Keys.TAB);
        }
        press(keys);
    }

    private static void press(CharSequence... keys) {
        new Actions(browser).sendKeys(keys).perform();
    }

    @Test
    void timesAreInTheTimeZoneOfTheReader() {
        browser.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", "Asia/Kathmandu"));
        open("/console/events?from=2026-01-15T10:00:00Z");
        assertThat(browser.findElement(By.cssSelector(".filters time")).getText())
                .endsWith("15:45");

        browser.findElement(By.tagName("summary")).click();
        browser.findElement(By.cssSelector(".search button")).click();

        await().untilAsserted(() ->
                assertThat(browser.getCurrentUrl()).endsWith("/console/events?from=2026-01-15T10%3A00%3A00.000Z"));
    }

    @Test
    void chartNamesItsTimeZoneAndABarOpensItsEvents() {
        browser.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", "Asia/Tokyo"));
        String id = ReceiverClient.newId();
        running.client().binary(id, ReceiverClient.data(1, "paid"));
        open("/console");
        awaitText("#chart", "Times in Asia/Tokyo");
        assertThat(browser.executeScript("return document.body.textContent"))
                .asString()
                .doesNotContain("UTC");

        List<WebElement> bars = browser.findElements(By.cssSelector(".chart a:has(.accepted) .column"));
        browser.executeScript(
                "arguments[0].dispatchEvent(new MouseEvent('click', { bubbles: true }))", bars.get(bars.size() - 1));

        awaitText("main", id);
        assertThat(browser.getCurrentUrl()).contains("/console/events?", "from=", "to=");
    }

    @Test
    void erasureIsPreviewedBeforeAnythingIsErased() {
        for (int i = 0; i < 3; i++) {
            pay("""
                {"schemaVersion":1,"amount":12.00,"customer":{"id":"cus_5150","email":"ada@example.com"}}""", 201);
        }

        open("/console/erasures");
        browser.findElement(By.name("text")).sendKeys("ada@example.com", Keys.ENTER);

        awaitText("main", "What would be erased", "3 lose their data");
        assertThat(text("button.irreversible")).isEqualTo("Erase the text “ada@example.com”");
    }

    @Test
    void producersHtmlIsDownloadedAndItsScriptDoesNotRun(@TempDir Path downloads) throws IOException {
        Files.writeString(contracts.resolve("pages.yaml"), "{ id: pages, types: [page] }");
        ContractDirectory.reload(running.bean(ContractRegistry.class));
        String html = "<script>localStorage.hasRun = true</script>";
        Map<String, String> headers =
                EventBuilder.order().type("page").datacontenttype("text/html").headers();
        String receipt = running.client().post("/events", headers, html).at("/receipts/0/id");
        browser.executeCdpCommand(
                "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", downloads.toString()));
        open("/console/receipts/" + receipt);

        browser.findElement(By.linkText("Download")).click();

        Path saved = downloads.resolve(receipt + ".bin");
        await().until(() ->
                saved.toFile().length() > 0 || browser.getCurrentUrl().endsWith("/event"));
        assertThat(browser.executeScript("return localStorage.hasRun")).isNull();
        assertThat(saved).hasContent(html);
    }

    /** The story that the console is for. */
    @Test
    void renamedFieldIsFoundInTheContractAndItsEventsAreReplayed() throws IOException {
        pay("""
                {"schemaVersion":1,"amount":64.90,"customer":{"id":"cus_2071"}}""", 201);
        for (int i = 0; i < 3; i++) {
            pay("""
                    {"schemaVersion":2,"amount":28.50,"payer":{"reference":"cus_1189"}}""", 422);
        }
        open("/console");
        browser.findElement(By.linkText("payments@1 does not accept schema version 2"))
                .click();
        awaitText(".diff .missing", "missing", "read as customerId");

        acceptSecondVersion(contracts.resolve("payments.yaml"), "/payer/reference");
        running.bean(ContractRegistry.class).reload();
        browser.navigate().refresh();
        awaitText("#incident", "3\nof 3 rejected events will be accepted");

        assertThat(text("h1")).contains("waiting for a replay").doesNotContain("fixed");

        click("Replay 3 events");
        awaitText("#incident", "closed", "Replay finished: 3 of 3 events accepted");
        open("/console");
        assertThat(text("#overview")).doesNotContain("payments@1 does not accept");
    }

    @Test
    void fieldsOfALargePayloadAreFoldedAndFound() throws IOException {
        String invoice = "{\"schemaVersion\":1,"
                + StripeEvents.invoice("in_1", StripeEvents.BASIL, "sub_1").substring(1);
        Map<String, String> headers = EventBuilder.order().type("invoice.paid").headers();
        running.client().post("/events", headers, invoice);
        open("/console/incident?reason=type-not-in-contract&schemaVersion=1&type=invoice.paid");

        assertThat(axeFindings(browser)).isEmpty();
        Files.writeString(contracts.resolve("invoices.yaml"), "{ id: invoice-paid, types: [invoice.paid] }");
        click("Replay 1 event");
        awaitText("#incident", "1 of 1 events accepted", "recorded, but not sent anywhere");

        headers.put("ce-id", ReceiverClient.newId());
        running.client().post("/events", headers, invoice.replace("\"schemaVersion\":1", "\"schemaVersion\":2"));
        open(
                "/console/incident?reason=schema-version-not-accepted&consumer=invoice-paid&schemaVersion=2&type=invoice.paid");
        assertThat((Long) browser.executeScript("return document.querySelectorAll('.more [data-row]').length"))
                .isGreaterThan(100);
        assertThat(text("main")).doesNotContain("method_39/network");
        browser.findElement(By.cssSelector(".filter input")).sendKeys("method_39");
        assertThat(text("main")).contains("method_39/network").doesNotContain("/schemaVersion");
        assertThat(axeFindings(browser)).isEmpty();
    }

    private static void acceptSecondVersion(Path file, String pointer) throws IOException {
        String entry = "  - { version: 2, adapt: [{ field: customerId, pointer: %s }] }".formatted(pointer);
        Files.writeString(file, Files.readString(file).replace("reads:", entry + "\nreads:"));
    }

    private static void pay(String data, int status) {
        Map<String, String> headers =
                EventBuilder.order().type("payment.succeeded").headers();
        assertThat(running.client().post("/events", headers, data).status()).isEqualTo(status);
    }

    private static void click(String button) {
        browser.findElement(By.xpath("//button[normalize-space()='" + button + "']"))
                .click();
    }

    private static void awaitText(String selector, String... parts) {
        Browsers.awaitText(browser, selector, parts);
    }

    private static String text(String selector) {
        return Browsers.text(browser, selector);
    }

    private static void open(String path) {
        Browsers.open(browser, running.port(), path);
    }

    static byte[] wholePage(ChromeDriver browser) {
        Object height = browser.executeScript("return document.documentElement.scrollHeight");
        Object width = browser.executeScript("return innerWidth");
        Map<String, Object> clip = Map.of("x", 0, "y", 0, "width", width, "height", height, "scale", 1);
        Map<String, Object> image = browser.executeCdpCommand(
                "Page.captureScreenshot", Map.of("captureBeyondViewport", true, "clip", clip));
        return Base64.getDecoder().decode(String.valueOf(image.get("data")));
    }
}
