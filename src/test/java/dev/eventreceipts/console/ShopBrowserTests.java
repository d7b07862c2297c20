package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.acme.BackOffice;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * Follows an operator through the console of a shop, as one scenario. Each page is saved in {@code target/screenshots},
 * in light and dark and at a phone's width. With {@code -Dregenerate}, it also replaces the manual's picture.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ShopBrowserTests {

    private static final String ORDER = """
            {"schemaVersion":%d,"orderId":"order-%d",%s,"totalCents":%d,"currency":"EUR"}""";

    private static RunningReceiver running;
    private static ChromeDriver browser;

    @BeforeAll
    static void start() throws NoSuchAlgorithmException {
        List<String> settings = new ArrayList<>(List.of(
                "--event-receipts.producers.stripe.secrets=" + Shop.SECRET,
                "--event-receipts.operators.ada.role=admin",
                "--event-receipts.operators.ada.password=" + BCrypt.hashpw("ada-password", BCrypt.gensalt(4))));
        for (String producer : List.of("checkout", "warehouse")) {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(producer.getBytes(StandardCharsets.UTF_8));
            settings.add("--event-receipts.producers.%1$s.sources=urn:acme:%1$s".formatted(producer));
            settings.add("--event-receipts.producers.%s.tokens=%s"
                    .formatted(producer, HexFormat.of().formatHex(hash)));
        }
        ContractDirectory contracts = new ContractDirectory();
        contracts.write("archive", "{ id: archive-invoices, from: [stripe], types: [invoice.paid] }");
        settings.add("--event-receipts.contracts=" + contracts.path());
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                application -> application.registerBean(BackOffice.class),
                settings.toArray(String[]::new));
        running.bean(JdbcTemplate.class).execute("""
                create table parcel (order_id text, customer text);
                create table booking (invoice text, cents bigint);
                create table stock_entry (article text, quantity int)""");
        addPastHour("checkout", "ship-orders", 14);
        addPastHour("stripe", "book-invoices", 11);
        addPastHour("stripe", "archive-invoices", 11);
        addPastHour("warehouse", "count-stock", 5);
        for (int number = 4801; number <= 4812; number++) {
            placeOrder(number, number > 4806 && number != 4811 ? 2 : 1);
            payInvoice(number);
            if (number % 2 == 0) {
                deliverGoods(number);
            }
        }
        placeOrder(4811, 1);
        browser = Browsers.chromium();
        open("");
        Browsers.signIn(browser, "ada", "ada-password");
    }

    @AfterAll
    static void stop() {
        browser.quit();
        running.close();
    }

    @Test
    @Order(1)
    void changedFieldIsOneClickFromTheOverview() throws IOException {
        String title = "ship-orders does not accept schema version 2 from checkout";
        reloadUntil("", title);
        takePictures("overview", 1100);

        browser.findElement(By.linkText(title)).click();

        awaitText("read as customerId");
        assertThat(browser.findElements(By.cssSelector(".diff .chip")))
                .map(WebElement::getText)
                .containsExactly("missing", "new", "changed");
        awaitText("""
                (id = "ship-orders", from = "checkout", type = "com.acme.checkout.order.placed", versions = "2")""");
        takePictures("rejected", 1070);
    }

    @Test
    @Order(2)
    void listShowsWholeTypesAndLeadsToAnEvent() throws IOException {
        open("/events");
        takePictures("events", 720);
        assertThat(browser.findElements(By.cssSelector("#events .wide .name")))
                .isNotEmpty()
                .allSatisfy(type ->
                        assertThat(type.getDomProperty("scrollWidth")).isEqualTo(type.getDomProperty("clientWidth")));

        browser.findElement(By.linkText("checkout-4811")).click();

        awaitText("Delivered to ship-orders");
        takePictures("event", 720);
        open("/erasures");
        browser.findElement(By.name("text")).sendKeys("cus_4803", Keys.ENTER);
        awaitText("What would be erased");
        takePictures("erasure", 700);
    }

    @Test
    @Order(3)
    void onlyTheFirstPageOfAListRefreshesAndItKeepsTheFocus() {
        By refreshing = By.cssSelector("#results[hx-trigger]");
        open("/events?q=cus_4803");
        assertThat(browser.findElements(refreshing)).isEmpty();
        open("/events?limit=5");
        browser.get(browser.findElement(By.linkText("Older")).getDomProperty("href"));
        assertThat(browser.findElements(refreshing)).isEmpty();
        open("/events");
        browser.executeScript("arguments[0].focus()", browser.findElement(By.linkText("checkout-4811")));

        deliverGoods(4813);

        awaitText("warehouse-4813");
        assertThat(browser.switchTo().activeElement().getText()).isEqualTo("checkout-4811");
    }

    @Test
    @Order(4)
    void listOfFailingEventsLeadsToTheirRetry() throws IOException {
        running.bean(JdbcTemplate.class).execute("drop table stock_entry");
        IntStream.range(4820, 4832).forEach(ShopBrowserTests::deliverGoods);
        String title = "Events of count-stock are failing";
        reloadUntil("", title);
        browser.findElement(By.linkText(title)).click();
        awaitText("Retry all");
        takePictures("failing", 760);

        open("/events?consumer=count-stock&outcome=retrying");
        browser.findElement(By.partialLinkText("Retry or dismiss")).click();

        await().until(() ->
                !browser.findElements(By.cssSelector("button[value=RETRY]")).isEmpty());
    }

    /** Writes only the counters from which the charts are drawn. */
    private static void addPastHour(String producer, String consumer, int perMinute) {
        running.bean(JdbcTemplate.class).update("""
                insert into event_receipts_traffic_minute (id, measure, name, total)
                select floor(extract(epoch from now()) / 60) - ago, measure, name,
                    size * (1 + sin(ago / 8.0) / 4 + sin(ago * ago * size) / 4)
                from generate_series(1, 60) ago, (values (?)) rate (size),
                    (values ('ACCEPTED', ?), ('ACCEPTED_BY_CONSUMER', ?), ('DELIVERED', ?)) counter (measure, name)
                on conflict do nothing""", perMinute, producer, consumer, consumer);
    }

    private static void placeOrder(int number, int version) {
        String customer = version == 1 ? "\"customer\":{\"id\":\"cus_%d\"}" : "\"buyer\":{\"reference\":\"cus_%d\"}";
        String data = ORDER.formatted(version, number, customer.formatted(number), 1990 + number % 7 * 1500);
        send("checkout", "order.placed", number, "order-" + number, data);
    }

    private static void deliverGoods(int number) {
        send("warehouse", "goods.arrived", number, "anvil", "{\"article\":\"anvil\",\"quantity\":12}");
    }

    private static void send(String producer, String type, int number, String subject, String data) {
        var event = EventBuilder.order()
                .source("urn:acme:" + producer)
                .id(producer + "-" + number)
                .type("com.acme." + producer + "." + type)
                .subject(subject);
        running.client().as("Bearer " + producer).post("/events", event.headers(), data);
    }

    private static void payInvoice(int number) {
        String body = """
                {"id":"evt_3Qx%1$dLk","type":"invoice.paid",
                 "data":{"object":{"id":"in_1Qx%1$d","customer":"cus_%1$d","amount_paid":4990}}}""".formatted(number);
        long now = Instant.now().getEpochSecond();
        String signature = "t=%d,v1=%s".formatted(now, Shop.sign(Shop.SECRET, now + "." + body));
        running.client()
                .post(
                        "/webhooks/stripe",
                        Map.of("Content-Type", "application/json", "Stripe-Signature", signature),
                        body);
    }

    private static void open(String path) {
        Browsers.open(browser, running.port(), "/console" + path);
    }

    private static void reloadUntil(String path, String link) {
        await().pollInterval(Duration.ofSeconds(1)).until(() -> {
            open(path);
            return !browser.findElements(By.linkText(link)).isEmpty();
        });
    }

    private static void awaitText(String text) {
        Browsers.awaitText(browser, "body", text);
    }

    private static void takePictures(String name, int height) throws IOException {
        Path folder = Files.createDirectories(Project.file("target", "screenshots"));
        for (int width : List.of(390, 1200)) {
            for (String colors : List.of("dark", "light")) {
                browser.executeCdpCommand(
                        "Emulation.setDeviceMetricsOverride",
                        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 500));
                browser.executeCdpCommand(
                        "Emulation.setEmulatedMedia",
                        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", colors))));
                assertThat(browser.executeScript("return document.documentElement.scrollWidth"))
                        .as("the width of %s", name)
                        .isEqualTo((long) width);
                Files.write(
                        folder.resolve("shop-%s-%d-%s.png".formatted(name, width, colors)),
                        ConsoleBrowserTests.wholePage(browser));
            }
        }
        if (Boolean.getBoolean("regenerate")) {
            Files.write(Project.file("src/docs/images", name + ".png"), browser.getScreenshotAs(OutputType.BYTES));
        }
    }
}
