package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import tools.jackson.databind.json.JsonMapper;

/**
 * The night in which a producer renamed a field, a provider sent 200 unhandled event types, and a target that is not
 * idempotent first failed and then hung. Screenshots are in {@code target/screenshots}.
 */
class IncidentPagesBrowserTests {

    private static final String TIME = "2026-12-24T18:36:00Z";
    private static final String TOKEN = "a-token-that-the-provider-sends";

    /** With these lines, a payload has 10 KB. */
    private static final String LINES =
            IntStream.range(0, 100).mapToObj(i -> """
                    {"sku":"A-%d","title":"A bag of coffee beans, roasted this week","price":{"cents":950,"currency":"EUR"}}""".formatted(i)).collect(Collectors.joining(",", "[", "]"));

    private final List<String> orders = new ArrayList<>();
    private final List<String> bookings = new CopyOnWriteArrayList<>();
    private final CountDownLatch repaired = new CountDownLatch(1);
    private WebServer billing;
    private RunningReceiver running;
    private ChromeDriver browser;
    private int clicks;

    /** Billing knows only the old name of the field. Until it is repaired, an order's name tells what goes wrong. */
    private void book(HttpExchange exchange) throws IOException {
        String order = JsonMapper.shared()
                .readTree(exchange.getRequestBody())
                .path("orderId")
                .asString("");
        boolean isBroken = repaired.getCount() > 0;
        if (order.isEmpty()) {
            exchange.sendResponseHeaders(400, -1);
        } else if (isBroken && order.startsWith("failed")) {
            exchange.sendResponseHeaders(500, 0);
            exchange.getResponseBody().write("The disk is full".getBytes(StandardCharsets.UTF_8));
        } else if (isBroken && order.startsWith("slow")) {
            if (!order.equals("slow-1")) {
                bookings.add(order);
            }
            awaitRepair();
        } else {
            bookings.add(order);
            exchange.sendResponseHeaders(204, -1);
        }
        exchange.close();
    }

    private void awaitRepair() throws IOException {
        try {
            repaired.await();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    @TempDir
    private Path contracts;

    @BeforeEach
    void start() throws IOException {
        billing = new WebServer(this::book);
        String contract = Files.readString(Project.file("src/test/resources/outbox-contracts/billing.yaml"));
        Files.writeString(contracts.resolve("billing.yaml"), "from: [shop]\n" + contract);
        running = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--spring.config.additional-location=classpath:secured.yaml",
                "--event-receipts.contracts=" + contracts,
                "--event-receipts.producers.crm.secrets=" + TOKEN,
                "--event-receipts.producers.crm.webhook.signature.header=X-Token",
                "--event-receipts.producers.crm.webhook.signature.value={secret}",
                "--event-receipts.producers.crm.webhook.id={/id}",
                "--event-receipts.producers.crm.webhook.type={/type}",
                "--event-receipts.targets.billing.url=" + billing.url(),
                "--event-receipts.targets.billing.idempotent=false",
                "--event-receipts.targets.billing.timeout=5s");
        browser = Browsers.chromium("--window-size=1400,900");
    }

    @AfterEach
    void stop() {
        billing.close();
        running.close();
        browser.quit();
    }

    @Test
    void eachOrderIsBookedOnceAfterAtMostTwelveClicks() throws IOException {
        sendOrders(10, "usual", 1, "orderId", 201);
        await().until(() -> bookings.size() == 10);
        sendOrders(60, "failed", 1, "orderId", 201);
        sendOrders(3, "slow", 1, "orderId", 201);
        sendOrders(150, "renamed", 2, "orderNumber", 422);
        sendUnhandledTypes(200);
        logIn();
        reloadUntil("2 open incidents", "63 uncertain", "200 unhandled types");

        click("Events of billing@1 are failing", "status 500", "60 uncertain", "No answer", "3 uncertain");
        assertThat(browser.findElement(By.linkText("60 uncertain")).getCssValue("text-decoration-line"))
                .isEqualTo("underline");
        inspect("consumer");
        sixtyMessagesAreSelectedWithOneClick();
        repaired.countDown();
        giveReason("status 500", "billing has space again");
        click("Retry 60 uncertain events", "Retry 60 events?");
        click("Retry 60 events", "applied to 60 events");
        click(By.xpath("//section[contains(.//h2, 'No answer')]//a"), "Uncertain events");
        click(By.xpath("//tr[contains(., 'slow-1')]//input"), "Retry selected");
        inspect("messages");
        giveReason("Uncertain events", "not in the books");
        click("Retry selected", "2 uncertain");
        giveReason("No answer", "found in the books");
        click("Confirm 2 uncertain events", "No unfinished events are left");

        click("Overview", "1 open incident");
        click("does not accept schema version 2", "/orderNumber");
        String lines = "accepts: [{ version: 1 }, { version: 2, adapt: [{ field: orderId, pointer: /orderNumber }] }]";
        Path file = contracts.resolve("billing.yaml");
        Files.writeString(file, Files.readString(file).replaceFirst("accepts:.*(\n .*)*", lines));
        running.bean(ContractRegistry.class).reload();
        browser.navigate().refresh();
        inspect("fixed");
        assertThat(browser.executeScript(
                        "return document.querySelector('.primary').getBoundingClientRect().bottom < innerHeight"))
                .as("the next step is visible without scrolling")
                .isEqualTo(true);
        click("Replay 150 events", "150 of 150 events accepted");

        assertThat(clicks).isLessThanOrEqualTo(12);
        await().until(() -> bookings.size() >= orders.size());
        reloadUntil("No open incidents");
        assertThat(bookings).containsExactlyInAnyOrderElementsOf(orders);
        open("/event?source=urn:checkout:shop:1&id=evt-renamed-7", "ada replayed it");
        open(
                "/event?source=urn:checkout:shop:1&id=evt-failed-7",
                "ada retried it for billing",
                "billing has space again");
        click("Resend to billing", "will process them once more");
        inspect("warning");

        producerIsToldWhatOnlyItCanRepair();
    }

    private void sixtyMessagesAreSelectedWithOneClick() {
        By selected = By.cssSelector("[name=message]:checked");
        open("/consumer?id=billing@1&outcome=uncertain&result=status+500&limit=100", "Uncertain events");
        WebElement all = browser.findElement(By.xpath("//label[contains(., 'Select all')]/input"));
        all.click();
        assertThat(browser.findElements(selected)).hasSize(60);

        browser.findElement(selected).click();
        assertThat(all.isSelected()).as("all, after one was deselected").isFalse();
        open("/consumer?id=billing@1", "The disk is full");
    }

    private void producerIsToldWhatOnlyItCanRepair() {
        send("time", "2026-12-24 18:36", 1, "orderId", 400);
        reloadUntil("1 open incident");
        click("time is invalid", "Contact shop");
        click("Copy", "Copied");
        send("time", TIME, 1, "orderId", 201); // as the copied note asks
        reloadUntil("No open incidents");
    }

    private void sendOrders(int count, String name, int version, String field, int status) {
        for (int i = 0; i < count; i++) {
            orders.add(name + "-" + i);
            send(name + "-" + i, TIME, version, field, status);
        }
    }

    private void send(String order, String time, int version, String field, int status) {
        Map<String, String> headers = EventBuilder.order()
                .id("evt-" + order)
                .type("billing")
                .source("urn:checkout:shop:1")
                .subject(order)
                .time(time)
                .headers();
        String data = """
                {"schemaVersion":%d,"lines":%s,"%s":"%s"}""".formatted(version, LINES, field, order);
        assertThat(data).hasSizeGreaterThan(10_000);
        ReceiverClient shop = running.client().as("Bearer shop-token");
        assertThat(shop.post("/events", headers, data).status()).isEqualTo(status);
    }

    private void sendUnhandledTypes(int count) {
        Map<String, String> headers = Map.of("Content-Type", "application/json", "X-Token", TOKEN);
        for (int i = 0; i < count; i++) {
            String body = """
                    {"id":"%1$d","type":"unhandled.%1$d","lines":%2$s}""".formatted(i, LINES);
            assertThat(running.client().post("/webhooks/crm", headers, body).status())
                    .isEqualTo(200);
        }
    }

    private void logIn() {
        open("", "Sign in");
        browser.findElement(By.name("username")).sendKeys("ada", Keys.TAB, "ada-password", Keys.ENTER);
        awaitText("Signed in as ada");
    }

    private void open(String path, String... expected) {
        browser.get("http://127.0.0.1:" + running.port() + "/console" + path);
        // On a busy machine, get() has returned before the page was complete.
        await().until(() -> "complete".equals(browser.executeScript("return document.readyState")));
        assertThat(text()).contains(expected);
    }

    /** Waits for the overview to say this. */
    private void reloadUntil(String... expected) {
        await().pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> open("", expected));
    }

    private void click(String label, String... expected) {
        click(By.xpath("(//a | //button | //label)[contains(., '" + label + "')]"), expected);
    }

    private void click(By control, String... expected) {
        clicks++;
        useFresh(control, WebElement::click);
        awaitText(expected);
    }

    private void giveReason(String cause, String reason) {
        useFresh(
                By.xpath("//section[contains(.//h2, '" + cause + "')]//input[@name='reason']"),
                field -> field.sendKeys(reason));
    }

    /** A page that follows a decision replaces its content every few seconds. */
    private void useFresh(By control, Consumer<WebElement> action) {
        await().ignoreException(StaleElementReferenceException.class)
                .untilAsserted(() -> action.accept(browser.findElement(control)));
    }

    /** Checks the page's accessibility, and saves a screenshot. */
    private void inspect(String name) throws IOException {
        assertThat(ConsoleBrowserTests.axeFindings(browser)).isEmpty();
        Path folder = Files.createDirectories(Project.file("target", "screenshots"));
        Files.write(folder.resolve("night-" + name + ".png"), browser.getScreenshotAs(OutputType.BYTES));
    }

    private void awaitText(String... parts) {
        await().untilAsserted(() -> assertThat(text()).contains(parts));
    }

    private String text() {
        return Browsers.text(browser, "body");
    }
}
