package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OpenIdProvider;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RoundRobin;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.chrome.ChromeDriver;

/** Two instances on one PostgreSQL. Each request of the browser goes to the other one. */
class RoundRobinBrowserTests {

    private static final String USUAL = "{\"schemaVersion\":1,\"orderId\":\"order-104\"}";
    private static final String RENAMED = "{\"schemaVersion\":2,\"orderNumber\":\"order-104\"}";

    private final OpenIdProvider provider = new OpenIdProvider();
    private RoundRobin balancer;
    private ChromeDriver browser;

    @TempDir
    private Path contracts;

    @BeforeEach
    void start() throws IOException {
        Files.writeString(contracts.resolve("billing.yaml"), """
                id: billing@1
                from: [shop]
                types: [billing]
                reads: [{ field: orderId, type: string }]
                """);
        String database = PostgresServer.newDatabase();
        String[] settings = provider.settings(
                "--spring.config.additional-location=classpath:secured.yaml",
                "--event-receipts.contracts=" + contracts,
                RoundRobin.TRUST_PROXY);
        balancer = new RoundRobin(RunningReceiver.start(database, settings), RunningReceiver.start(database, settings));
        browser = Browsers.chromium("--window-size=1400,900");
    }

    @AfterEach
    void stop() {
        browser.quit();
        balancer.close();
        provider.close();
    }

    @Test
    void operatorSignsOnChangesTheContractAndReplays() throws IOException {
        send(4, USUAL, 201);
        send(20, RENAMED, 422);
        provider.willLogIn("grace", "on-call");

        browser.get(balancer.url() + "/console");
        click("Sign in with single sign-on", "Signed in as grace");
        click("does not accept schema version 2", "/orderNumber");
        String lines = "accepts: [{ version: 1 }, { version: 2, adapt: [{ field: orderId, pointer: /orderNumber }] }]";
        Path file = contracts.resolve("billing.yaml");
        Files.writeString(file, Files.readString(file) + lines);
        click("Replay 20 events", "20 of 20 events accepted");
        send(4, RENAMED, 201);

        click("Activity", "deployment declared a contract", "grace started a replay");
        click("Sign out", "You are signed out");
    }

    private void send(int count, String data, int status) {
        ReceiverClient shop = balancer.client().as("Bearer shop-token");
        for (int i = 0; i < count; i++) {
            Map<String, String> headers = EventBuilder.order()
                    .type("billing")
                    .source("urn:checkout:shop:1")
                    .headers();
            assertThat(shop.post("/events", headers, data).status()).isEqualTo(status);
        }
    }

    private void click(String label, String... expected) {
        browser.findElement(By.xpath("(//a | //button | //label)[contains(., '" + label + "')]"))
                .click();
        Browsers.awaitText(browser, "body", expected);
    }
}
