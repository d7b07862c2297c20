package dev.eventreceipts.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.provider.OutgoingWebhook;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.outbound.listener.StripeEvents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.logging.LogType;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * A viewer answers each of the daily questions in at most three clicks, among 100,000 invoices of 10 KB from Stripe.
 * Each question is one test, which {@linkplain #begin begins} at the overview. Screenshots are in
 * {@code target/screenshots}.
 */
class DailyQuestionsBrowserTests {

    private static final int EVENTS = 100_000;
    private static final int MAX_CLICKS = 3;
    private static final String SECRET = "whsec_a-secret-of-the-endpoint";
    private static final String INVOICE = StripeEvents.invoice("in_1", StripeEvents.BASIL, "sub_1");

    private static final String BILLING = """
            id: billing
            from: [stripe]
            types: [invoice.*]
            accepts: [{ version: 1, name: "*.basil" }]
            reads:
              - { field: invoice, type: string, pointer: /data/object/id }
              - { field: customer, type: string, pointer: /data/object/customer }
              - { field: amount, type: number, pointer: /data/object/amount_paid }
            deliver-to: billing
            """;

    private static RunningReceiver running;
    private static ChromeDriver browser;

    private int width;
    private int clicks;

    @BeforeAll
    static void start(@TempDir Path contracts) throws IOException {
        String database = PostgresServer.newDatabase();
        Files.writeString(contracts.resolve("billing.yaml"), BILLING);
        running = RunningReceiver.start(
                database,
                "--spring.config.additional-location=classpath:secured.yaml",
                "--event-receipts.contracts=" + contracts,
                "--event-receipts.console-url=https://console.example/console",
                "--event-receipts.producers.stripe.secrets=" + SECRET,
                "--event-receipts.targets.billing.url=http://billing.invalid", // no message is due
                "--event-receipts.targets.billing.idempotent=true");
        fill(JdbcClient.create(new DriverManagerDataSource(database, "postgres", "postgres")));
        String wanted = INVOICE.replace("cus_secret", "cus_Wanted");
        send(wanted.replace("in_1", "in_rejected").replace("\"amount_paid\":1200,", ""));
        send(wanted.replace("in_1", "ch_unhandled").replace("invoice.paid", "charge.succeeded"));
        browser = Browsers.chromium();
        browser.get("http://127.0.0.1:" + running.port() + "/console");
        browser.findElement(By.name("username")).sendKeys("bob", Keys.TAB, "bob-password", Keys.ENTER);
        awaitText("footer", "Signed in as bob");
    }

    private static void fill(JdbcClient jdbc) throws IOException {
        jdbc.sql("create table sample as select cast(? as bytea) as data")
                .param(INVOICE.getBytes(UTF_8))
                .update();
        String fill = new ClassPathResource("fill-invoices.sql").getContentAsString(UTF_8);
        jdbc.sql(fill.replace(":events", "" + EVENTS)).update();
        jdbc.sql("analyze").update();
    }

    private static void send(String body) {
        ProviderDefinition stripe = ProviderDefinition.valueOf("stripe");
        var webhook =
                new OutgoingWebhook(stripe, "https://hooks.example/webhooks/stripe", Map.of(), body.getBytes(UTF_8));
        webhook.sign(stripe.keys().findSigningKey(SECRET).orElseThrow(), Instant.now());
        assertThat(running.client()
                        .post("/webhooks/stripe", webhook.headers(), webhook.body())
                        .status())
                .isBetween(200, 202);
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.quit();
        }
        running.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1400, 390})
    void whatBecameOfACustomersPayment(int width) throws IOException {
        begin(width);

        click(By.cssSelector("header [type=search]")).sendKeys("cus_Wanted", Keys.ENTER);
        awaitText("#searched", "Searched all stored events");
        assertThat(browser.findElements(By.cssSelector("#events td:last-child > span")))
                .extracting(WebElement::getText)
                .containsExactly("unhandled", "rejected", "delivered", "failed");
        int topOfResults = browser.findElement(By.id("events")).getRect().getY();
        int topOfFilters = browser.findElement(By.id("search")).getRect().getY();
        assertThat(topOfResults < topOfFilters).as("results come first").isEqualTo(width == 390);
        inspect("search");

        click(By.xpath("//tr[.//span[.='failed']]//a"));
        awaitText("h1", "Failed in billing");
        assertThat(text(".timeline"))
                .containsSubsequence("stripe sent it", "billing accepted it", "The account is closed");
        assertThat(text(".pairs")).contains("cus_Wanted", "1200");
        assertThat(text(".payload")).contains("cus_Wanted").doesNotContain("price_1");
        assertThat((Long) browser.executeScript("return document.documentElement.scrollHeight"))
                .isLessThan(2_000);
        inspect("event");
    }

    @ParameterizedTest
    @ValueSource(ints = {1400, 390})
    void howAreStripeAndBillingDoing(int width) throws IOException {
        begin(width);
        awaitText("#chart", "unhandled 1", "rejected 1");
        assertThat(row("stripe")).contains("events rejected", "1 unhandled type", "1 rejected");
        assertThat(row("billing")).contains("events failing", "1 failed", "1 rejected");
        inspect("overview");

        click(By.linkText("stripe"));
        awaitText("main", "invoice.paid", "85,715", "charge.succeeded", "Events received");
        assertThat(text("pre"))
                .as("the path alone, because the console has its own host")
                .isEqualTo("/webhooks/stripe");
        inspect("producer");

        browser.navigate().back();
        click(By.linkText("billing"));
        awaitText("main", "Events of billing are failing", "Average delay", "Who sends which version");
        inspect("consumer");
        awaitText("main", "status 422", "1 failed", "The account is closed");

        click(By.linkText("invoice.*"));
        awaitText("main", "invoice.paid", "85,715");
    }

    @Test
    void barOfRejectionsOpensOnlyTheRejectedEvent() {
        begin(1400);
        awaitText("#chart", "rejected 1");

        click(By.cssSelector(".chart .rejections"));

        awaitText("#events", "evt_in_rejected");
        assertThat(browser.findElements(By.className("row"))).hasSize(1);
    }

    private static String row(String name) {
        return browser.findElement(By.xpath("//tr[td/a = '" + name + "']")).getText();
    }

    @Test
    void oldEventIsFoundByItsIdAndListedOnce() throws IOException {
        begin(1400);

        click(By.cssSelector("header [type=search]")).sendKeys("evt_1Qc4ca4238a0b923820dcc50", Keys.ENTER);
        awaitText("#events", "delivered");
        screenshot("searching");

        awaitText("#searched", "Searched all stored events");
        await().until(() -> browser.findElements(By.className("row")).size() == 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1400, 390})
    void eventsAreFilteredByProducerTypeAndOutcome(int width) throws IOException {
        begin(width);
        click(By.linkText("Events"));
        awaitText("h1", "Events");
        inspect("list");
        assertThat(browser.findElements(By.cssSelector("#types option")))
                .extracting(option -> option.getDomAttribute("value"))
                .contains("invoice.*", "invoice.paid");

        browser.findElement(By.name("producer")).sendKeys("stripe", Keys.TAB, "invoice.*", Keys.TAB, "rejected");
        click(By.cssSelector(".search button"));
        await().until(() -> browser.findElements(By.className("row")).size() == 1);

        click(By.linkText("evt_in_rejected"));
        awaitText("h1", "Rejected by billing");
        inspect("rejected");
    }

    private void begin(int width) {
        this.width = width;
        browser.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", width < 500));
        browser.get("http://127.0.0.1:" + running.port() + "/console");
        browser.manage().logs().get(LogType.BROWSER); // forgets what the test before has left behind
    }

    private WebElement click(By control) {
        assertThat(++clicks).as("clicks").isLessThanOrEqualTo(MAX_CLICKS);
        WebElement element = browser.findElement(control);
        browser.executeScript("arguments[0].scrollIntoView({ block: 'center' })", element); // above a phone's menu
        element.click();
        return element;
    }

    /** Checks that the page fits, is accessible and obeys the content security policy, and saves a screenshot. */
    private void inspect(String name) throws IOException {
        screenshot(name);
        assertThat(browser.executeScript("return document.documentElement.scrollWidth"))
                .isEqualTo((long) width);
        assertThat(browser.manage().logs().get(LogType.BROWSER)).isEmpty();
        assertThat(ConsoleBrowserTests.axeFindings(browser)).isEmpty();
    }

    private void screenshot(String name) throws IOException {
        Path folder = Files.createDirectories(Project.file("target", "screenshots"));
        Files.write(folder.resolve("daily-" + name + "-" + width + ".png"), ConsoleBrowserTests.wholePage(browser));
    }

    private static void awaitText(String selector, String... parts) {
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(text(selector)).contains(parts));
    }

    private static String text(String selector) {
        return Browsers.text(browser, selector);
    }
}
