package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.OnH2;
import dev.eventreceipts.Receiver;
import dev.eventreceipts.RunningReceiver;
import dev.eventreceipts.WebServer;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;

/** The night in which a producer renamed a field, another sent malformed times, and a target failed. */
class NightBrowserTests {

    private static final String TIME = "2026-12-24T18:36:00Z";
    private static final String USUAL = "{\"schemaVersion\":1,\"orderId\":\"order-104\"}";
    private static final String RENAMED = "{\"schemaVersion\":2,\"orderNumber\":\"order-104\"}";

    private final List<String> delivered = new CopyOnWriteArrayList<>();
    private volatile boolean repaired;
    private WebServer billing;
    private RunningReceiver running;
    private ChromeDriver browser;
    private int clicks;
    private int typedFields;

    @BeforeEach
    void start(@TempDir Path contracts) throws IOException {
        billing = new WebServer(exchange -> {
            if (repaired) {
                delivered.add(exchange.getRequestHeaders().getFirst("ce-id"));
                exchange.sendResponseHeaders(204, -1);
            } else {
                exchange.getResponseHeaders().add("Retry-After", "3600"); // as rare as attempts are by the morning
                exchange.sendResponseHeaders(500, 0);
                exchange.getResponseBody().write("The disk is full".getBytes(StandardCharsets.UTF_8));
            }
            exchange.close();
        });

        Files.copy(Path.of("src/test/resources/outbox-contracts/billing.yaml"), contracts.resolve("billing.yaml"));
        running = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--spring.config.additional-location=classpath:secured.yaml",
                "--event-receipts.contracts=" + contracts,
                "--event-receipts.targets.billing.url=" + billing.url(),
                "--event-receipts.targets.billing.idempotent=true");
        browser = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(new File("/usr/bin/chromedriver"))
                        .build(),
                ConsoleBrowserTests.options().addArguments("--window-size=1400,900"));
    }

    @AfterEach
    void stop() {
        billing.close();
        running.close();
        browser.quit();
    }

    @Test
    void nightTakesAtMostTenClicksAndTwoFields() {
        send(78, "shop", "usual", TIME, USUAL, 201);
        send(20, "shop", "renamed", TIME, RENAMED, 422);
        send(3, "till", "time", "2026-12-24 18:36", USUAL, 400);
        browser.get("http://127.0.0.1:" + running.port() + "/console");
        browser.findElement(By.name("username")).sendKeys("ada", Keys.TAB, "ada-password", Keys.ENTER);
        awaitText("3 open incidents", "status 500", "78 events wait");

        click("billing has been failing since", "The disk is full");
        assertThat(browser.findElement(By.cssSelector(".timeline a")).getCssValue("text-decoration-line"))
                .isEqualTo("underline");
        repaired = true;
        type("reason", "billing has space again");
        click("Send 78 events again", "billing has no failed events");

        click("Overview", "2 open incidents");
        click("does not accept schema version 2", "would accept 0 of the 20");
        click("/orderNumber", "would accept 20 of the 20");
        click("Apply contract", "will be accepted");
        click("Replay 20 events", "20 of 20 events accepted");

        click("Overview", "1 open incident");
        click("Invalid time", "Tell till");
        click("Copy", "Copied");
        send(3, "till", "time", TIME, USUAL, 201); // as the copied note asks

        assertThat(clicks).isLessThanOrEqualTo(10);
        assertThat(typedFields).isLessThanOrEqualTo(2);
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    assertThat(delivered).hasSize(78 + 20 + 3).doesNotHaveDuplicates();
                    browser.get("http://127.0.0.1:" + running.port() + "/console");
                    assertThat(text()).contains("No open incidents");
                });
    }

    private void send(int count, String producer, String name, String time, String data, int status) {
        for (int i = 0; i < count; i++) {
            Map<String, String> headers = Receiver.headers(name + "-" + i);
            headers.putAll(
                    Map.of("ce-type", "billing", "ce-source", "urn:checkout:" + producer + ":1", "ce-time", time));
            Receiver receiver = running.client().as("Bearer " + producer + "-token");
            assertThat(receiver.post("/events", headers, data).status()).isEqualTo(status);
        }
    }

    private void click(String label, String expected) {
        clicks++;
        browser.findElement(By.xpath("(//a | //button | //label)[contains(., '" + label + "')]"))
                .click();
        awaitText(expected);
    }

    private void type(String field, String text) {
        typedFields++;
        browser.findElement(By.name(field)).sendKeys(text);
    }

    private void awaitText(String... parts) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(text()).contains(parts));
    }

    private String text() {
        return String.valueOf(
                browser.executeScript("return document.readyState == 'complete' && document.body.innerText"));
    }
}
