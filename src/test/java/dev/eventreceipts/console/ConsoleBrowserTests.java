package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.OnH2;
import dev.eventreceipts.Receiver;
import dev.eventreceipts.RunningReceiver;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.By;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/**
 * The pages in Chromium: {@code ./mvnw -Pbrowser verify}. Debian has it in the packages chromium and chromium-driver.
 * Screenshots are in {@code target/screenshots}.
 */
class ConsoleBrowserTests {

    private static final Path SCREENSHOTS = Path.of("target", "screenshots");
    private static final String SCRIPT = "<script>alert(1)</script><img src=x onerror=alert(1)>";
    private static final String LONG = "W".repeat(900);

    /** Those that every receiver has; {@link #start} adds others. */
    private static final Map<String, String> PAGES = new LinkedHashMap<>(Map.of(
            "overview", "/console",
            "accepted", "/console/events",
            "refused", "/console/rejections",
            "consumers", "/console/consumers",
            "consumer", "/console/consumer?id=orders-projection%401&usage=true",
            "outbox", "/console/outbox",
            "activity", "/console/activity",
            "incident",
                    "/console/incident?reason=schema-version-not-accepted&consumer=orders-projection%401&schemaVersion=3&type="
                            + Receiver.TYPE,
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
                Path.of("src/main/resources/dev/eventreceipts/contract/orders-projection.yaml"),
                contracts.resolve("orders.yaml"));
        Files.writeString(contracts.resolve("payments.yaml"), PAYMENTS);
        running = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--receiver.contracts=" + contracts,
                "--receiver.targets[0].name=billing",
                "--receiver.targets[0].url=http://127.0.0.1:1/", // never answers
                "--receiver.targets[0].idempotent=true");
        Receiver receiver = running.client();
        for (String text : List.of("paid", SCRIPT, LONG)) {
            String id = text + Receiver.newId();
            assertThat(receiver.structured(id, Receiver.data(1, text)).status()).isEqualTo(201);
            assertThat(receiver.structured(id, Receiver.data(1, "other")).status())
                    .isEqualTo(409);
            assertThat(receiver.structured("3" + id, Receiver.data(3, text)).status())
                    .isEqualTo(422);
            assertThat(receiver.structured(id, text).reason()).isEqualTo("malformed-event");
            PAGES.put("event-" + text.length(), "/console/find?id=" + Receiver.encode(id));
        }
        PAGES.put(
                "unreadable",
                receiver.get("/rejections?limit=1").at("/items/0/href").replaceFirst("", "/console"));
        browser = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(new File("/usr/bin/chromedriver"))
                        .build(),
                options());
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.quit();
        }
        running.close();
    }

    private static ChromeOptions options() {
        LoggingPreferences log = new LoggingPreferences();
        log.enable(LogType.BROWSER, Level.ALL);
        ChromeOptions options = new ChromeOptions();
        options.setBinary("/usr/bin/chromium");
        options.setCapability("goog:loggingPrefs", log);
        if ("root".equals(System.getProperty("user.name"))) {
            options.addArguments("--no-sandbox"); // does not start without it
        }
        return options.addArguments("--headless=new", "--disable-dev-shm-usage", "--hide-scrollbars");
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
        for (Map.Entry<String, String> page : PAGES.entrySet()) {
            open(page.getValue());
            Files.write(SCREENSHOTS.resolve(page.getKey() + "-" + width + "-" + colours + ".png"), wholePage());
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
        }
    }

    @Test
    void timesAreInTheTimeZoneOfTheReader() {
        browser.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", "Asia/Kathmandu"));
        open("/console/events?from=2026-01-15T10:00:00Z");
        assertThat(browser.findElement(By.cssSelector(".filters time")).getText())
                .endsWith("15:45");

        browser.findElement(By.tagName("summary")).click();
        browser.findElement(By.cssSelector(".filters button")).click();

        await().untilAsserted(() ->
                assertThat(browser.getCurrentUrl()).endsWith("/console/events?from=2026-01-15T10%3A00%3A00.000Z"));
    }

    /** The story that the console is for, with three clicks and one field. */
    @Test
    void renamedFieldIsFoundInTheContractAndItsEventsAreReplayed() {
        pay("""
                {"schemaVersion":1,"amount":64.90,"customer":{"id":"cus_2071"}}""", 201);
        for (int i = 0; i < 3; i++) {
            pay("""
                    {"schemaVersion":2,"amount":28.50,"payer":{"reference":"cus_1189"}}""", 422);
        }
        open("/console");
        browser.findElement(By.linkText("payments@1 does not accept schema version 2"))
                .click();
        awaitText(".diff .missing", "customerId is missing here");
        awaitText("#check", "0\nof 3 refused events would be accepted");

        browser.findElement(By.name("or.customerId")).sendKeys("/payer/reference");
        awaitText("#check", "3\nof 3 refused events would be accepted");
        click("Apply contract");
        awaitText("#incident", "3\nof 3 refused events will be accepted");

        click("Replay 3 events");
        awaitText("#incident", "closed", "Replay finished: 3 of 3 events accepted");
        open("/console");
        assertThat(text("main")).doesNotContain("payments@1 does not accept");
    }

    private static void pay(String data, int status) {
        Map<String, String> headers = Receiver.headers(Receiver.newId());
        headers.put("ce-type", "payment.succeeded");
        assertThat(running.client().post("/events", headers, data).status()).isEqualTo(status);
    }

    private static void click(String button) {
        browser.findElement(By.xpath("//button[normalize-space()='" + button + "']"))
                .click();
    }

    /** A click may return before the next page is there. */
    private static void awaitText(String selector, String... parts) {
        await().untilAsserted(() -> assertThat(text(selector)).contains(parts));
    }

    private static String text(String selector) {
        // in one step, since htmx may replace the element
        return String.valueOf(
                browser.executeScript("return document.querySelector(arguments[0])?.innerText", selector));
    }

    private static void open(String path) {
        browser.get("http://127.0.0.1:" + running.port() + path);
        await().until(() ->
                browser.findElements(By.cssSelector("[hx-trigger=load]")).isEmpty());
    }

    private static byte[] wholePage() {
        Object height = browser.executeScript("return document.documentElement.scrollHeight");
        Object width = browser.executeScript("return innerWidth");
        Map<String, Object> clip = Map.of("x", 0, "y", 0, "width", width, "height", height, "scale", 1);
        Map<String, Object> image = browser.executeCdpCommand(
                "Page.captureScreenshot", Map.of("captureBeyondViewport", true, "clip", clip));
        return Base64.getDecoder().decode(String.valueOf(image.get("data")));
    }
}
