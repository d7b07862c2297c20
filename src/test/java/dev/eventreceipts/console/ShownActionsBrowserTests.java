package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.Erasure;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.operations.retention.ErasureService;
import dev.eventreceipts.outbound.outbox.PauseService;
import java.io.IOException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * A button acts on what its page shows, and a page says what is true. Each test has a consumer and a type of its own.
 */
class ShownActionsBrowserTests {

    private static final ContractDirectory CONTRACTS = new ContractDirectory();
    private static final String PAID = "\"status\": \"paid\"";
    private static final String RENAMED = "\"state\": \"paid\"";

    /** The target holds its answer to the event {@code slow} between these two. */
    private static final CompletableFuture<Boolean> slowHasArrived = new CompletableFuture<>();

    private static final CompletableFuture<Boolean> slowMayEnd = new CompletableFuture<>();

    private static WebServer target;
    private static RunningReceiver running;
    private static PauseService pauses;
    private static ChromeDriver browser;

    @BeforeAll
    static void start() throws IOException {
        target = new WebServer(exchange -> {
            if ("slow".equals(exchange.getRequestHeaders().getFirst("ce-id"))) {
                slowHasArrived.complete(true);
                slowMayEnd.join();
            }
            WebServer.answer(204).handle(exchange);
        });
        CONTRACTS.write("idle", "{ id: idle, types: [idle] }");
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--event-receipts.contracts=" + CONTRACTS.path(),
                "--event-receipts.targets.erp.url=" + target.url(),
                "--event-receipts.targets.erp.idempotent=true");
        pauses = running.bean(PauseService.class);
        browser = Browsers.chromium("--window-size=1400,900");
    }

    @AfterAll
    static void stop() {
        slowMayEnd.complete(true);
        browser.quit();
        running.close();
        target.close();
    }

    @Test
    void changedFieldWithdrawsTheButtonWhichNamesItsText() {
        preview("text", "lee@example.org");
        assertThat(text("button.irreversible")).isEqualTo("Erase the text “lee@example.org”");

        find("[name=text]").sendKeys(Keys.HOME, Keys.RIGHT, Keys.RIGHT, Keys.DELETE, "a");

        assertThat(all("button.irreversible")).isEmpty();
        assertThat(text("main")).contains("This preview is out of date");

        find("[name=text]").sendKeys(Keys.ENTER);
        awaitText("button.irreversible", "lea@example.org");
    }

    @Test
    void refusedPreviewWithdrawsTheButton() {
        preview("text", "lee@example.org");

        browser.executeScript("document.querySelector('[name=subject]').value = 'lea'");
        button("Preview").click();

        awaitText("main", "Name either a subject");
        assertThat(all("button.irreversible")).isEmpty();
    }

    @Test
    void changedPeriodWithdrawsTheButtonOfAReplay() {
        declare("period", "1");
        send("period", "one", 1, PAID);
        open("/replay?consumer=period&type=period&from=2020-01-02T12:00:00Z");
        assertThat(text("#count button"))
                .startsWith("Replay 1 event of period from")
                .contains("Jan");

        find("[name=to]").sendKeys("01012021", Keys.TAB, "010101A");

        assertThat(all("#count button")).isEmpty();
    }

    @Test
    void dismissalFromAPageBeforeARepairAsksAgain() {
        declare("repaired", "1");
        send("repaired", "right", 3, PAID);
        openIncident("repaired");
        declare("repaired", "1, 4");

        dismissIncident();

        awaitText("main", "Nothing was dismissed, because a replay would now accept");
        assertThat(countOpenRejections("repaired")).isEqualTo(3);

        dismissIncident();

        awaitText("h1", "repaired does not accept schema version 4", "closed");
        assertThat(text("main")).contains("You have dismissed 3 events.");
        assertThat(countOpenRejections("repaired")).isZero();
    }

    @Test
    void addressDoesNotTurnOffTheCheckForARepair() {
        declare("asked", "1");
        send("asked", "right", 2, PAID);
        open("/incident?reason=schema-version-not-accepted&schemaVersion=4&consumer=asked&type=asked&repaired=true");
        declare("asked", "1, 4");

        dismissIncident();

        awaitText("main", "Nothing was dismissed");
        assertThat(countOpenRejections("asked")).isEqualTo(2);
        browser.navigate().refresh();
        assertThat(text("main")).doesNotContain("Nothing was dismissed");
    }

    @Test
    void addressReportsNoDecision() {
        open("/consumer?id=idle&decided=5&watching=true");

        assertThat(text("main")).doesNotContain("Your decision");
        assertThat(running.client().get("/console/consumer?id=nope&decided=5").status())
                .isEqualTo(404);
    }

    @Test
    void confirmationLeavesOutWhatAColleagueHasDecided() {
        declare("shared", "4");
        pauses.pause("shared", "ada", null);
        send("shared", "shared", 3, PAID);
        open("/consumer?id=shared&outcome=pending");
        all("[name=message]").forEach(WebElement::click);
        String message = running.client().get("/messages?id=shared-0").at("/items/0/href");
        running.client().postJson(message + "/dismiss", "{\"reason\": \"a colleague\"}");

        find("[name=reason]").sendKeys("a test");
        button("Dismiss selected").click();

        awaitText("h1", "Dismiss");
        assertThat(text("h1")).isEqualTo("Dismiss 2 events?");
    }

    @Test
    void rejectionNamesItsHoldAndItsIncidentAndForgetsARepairedReplay() {
        String strict =
                "{ id: strict, types: [strict], versions: [%s], order: { key: subject, mode: strict }, deliver-to: erp }";
        CONTRACTS.write("strict", strict.formatted("1"));
        ContractDirectory.reload(running.bean(ContractRegistry.class));
        send("strict", "strict", PAID);
        open("/event?source=urn:strict&id=strict");
        button("Replay for strict").click();
        awaitText("main", "The last replay was rejected again");
        assertThat(text("main")).contains("later events of the same key wait");

        CONTRACTS.write("strict", strict.formatted("1, 4"));
        ContractDirectory.reload(running.bean(ContractRegistry.class));
        open("/event?source=urn:strict&id=strict");

        assertThat(text("main")).contains("This cause is gone").doesNotContain("The last replay was rejected again");
        browser.findElement(By.linkText("See its incident")).click();
        awaitText("main", "Event type", "strict");
    }

    @Test
    void resendRepeatsItsSelectionAndCountsBeyondAThousand() {
        declare("many", "4");
        pauses.pause("many", "ada", null);
        String batch = IntStream.range(0, 1_100).mapToObj("""
                        {"specversion": "1.0", "id": "%d", "source": "urn:many", "type": "many", "data": {"schemaVersion": 4, "status": "paid"}}"""::formatted).collect(Collectors.joining(",", "[", "]"));
        running.client().post("/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch);
        running.bean(JdbcTemplate.class)
                .update(
                        "update event_receipts_outbox set state = 'confirmed', due_at = null, result_version = 7 where consumer = 'many'");
        open("/consumer?id=many&processAgain=true");

        find("[name=resultVersion]").sendKeys("7", Keys.ENTER);

        awaitText("h1", "Resend");
        assertThat(text("h1")).isEqualTo("Resend 1,100 events?");
        assertThat(text(".facts")).contains("the beginning", "now", "7");
    }

    @Test
    void dismissalOfOneEventFromAPageBeforeARepairAsksAgain() {
        declare("single", "1");
        send("single", "right", 1, PAID);
        open("/event?source=urn:single&id=right-0");
        declare("single", "1, 4");

        find("[name=reason]").sendKeys("a test");
        find("button.irreversible").click();

        awaitText("main", "Nothing was dismissed");
        assertThat(countOpenRejections("single")).isOne();

        find("[name=reason]").sendKeys("a test");
        find("button.irreversible").click();

        awaitText("main", "The rejection is dismissed");
    }

    @Test
    void listAndAdviceAndClosedIncidentAreTrueAfterAPartialRepair() {
        declare("partly", "1");
        send("partly", "right", 4, PAID);
        send("partly", "wrong", 2, RENAMED);
        openIncident("partly");
        declare("partly", "1, 4");
        openIncident("partly");
        assertThat(text("#fix"))
                .contains("lack the field status", "field: status")
                .doesNotContain("buyer");
        find("#forecast button").click();
        awaitText("main", "Replay finished: 4 of 6 events accepted");
        awaitText("h1", "partly cannot find the field status");

        open("/events?consumer=partly&outcome=rejected&resolution=open");
        assertThat(text("#events")).contains("schema-version-not-accepted on arrival");

        openIncident("partly");
        dismissIncident();
        awaitText("h1", "partly does not accept schema version 4", "closed");
        assertThat(text("main")).doesNotContain("so far: 2");
        browser.findElement(By.linkText("6 events")).click();
        awaitText("h1", "Events");
        assertThat(all("#events .row")).hasSize(6);
        open("/incidents");
        assertThat(text("main"))
                .contains("partly does not accept schema version 4")
                .doesNotContain("cannot find");
    }

    @Test
    void previewWithinASourceSaysThatReasonsWereNotSearched() {
        open("/erasures");
        find("[name=source]").sendKeys("urn:shop");
        find("[name=text]").sendKeys("lee@example.org", Keys.ENTER);

        awaitText("main", "What would be erased");
        assertThat(text(".pairs")).contains("were not searched").doesNotContain("0 in reasons");
        assertThat(text("button.irreversible")).endsWith("in urn:shop");
    }

    @Test
    void textInQuotesIsErasedWhereItIsAWholeWordOfAReason() {
        declare("quoted", "1");
        pauses.pause("quoted", "ada", "CUS_71, but not cus_712 or xcus_71, has complained");

        preview("text", "\"cus_71\"");
        find("[name=reason]").sendKeys("cus_71 has asked", Keys.ENTER);

        awaitText("#erasures li", "“[erased] has asked”", "FINISHED");
        open("/activity");
        assertThat(text("main")).contains("[erased], but not cus_712 or xcus_71, has complained");
        assertThat(pauses.find("quoted").orElseThrow().reason()).startsWith("[erased], but not cus_712");
    }

    @Test
    void pastedSubjectIsTrimmedUnlessAnEventHasItsSpaces() {
        declare("pasted", "4");
        send("pasted", "pasted", 1, PAID);

        preview("subject", " pasted-0\u00a0");

        assertThat(text(".pairs")).contains("1 lose their data");
        assertThat(text("button.irreversible")).isEqualTo("Erase the subject “pasted-0”");

        send("pasted", " pasted-0", PAID);
        preview("subject", " pasted-0");

        assertThat(text("button.irreversible")).isEqualTo("Erase the subject “ pasted-0”");
    }

    @Test
    void eventThatWasErasedDuringItsAttemptMayHaveBeenDelivered() {
        declare("slow", "4");
        send("slow", "slow", PAID);
        slowHasArrived.join();

        erase("slow", "slow");
        slowMayEnd.complete(true);

        open("/event?source=urn:slow&id=slow");
        assertThat(text(".timeline")).contains("may have been delivered").doesNotContain("had not been delivered");
    }

    @Test
    void secondPauseIsRecordedAndNamesTheFirst() {
        declare("twice", "4");
        open("/consumer?id=twice");
        pauses.pause("twice", "grace", "the first reason");

        find("[name=pauseReason]").sendKeys("the second reason", Keys.ENTER);

        awaitText("main", "already paused: grace paused it at", "the first reason");
        open("/activity");
        assertThat(text("main")).contains("the second reason", "twice: already paused");
    }

    @Test
    void listOfAPausedConsumerPointsToConfirmAndExplainsADecisionWithoutEffect() {
        declare("held", "4");
        pauses.pause("held", "ada", null);
        send("held", "held", 1, PAID);
        open("/consumer?id=held&outcome=pending");
        assertThat(text("#messages")).contains("choose Confirm on its page");
        pauses.resume("held", "grace", null);
        awaitDelivery("held", 1);

        find("[name=reason]").sendKeys("a test");
        button("Dismiss selected").click();

        awaitText("main", "Nothing was changed", "had changed since your page was shown");
    }

    @Test
    void idleConsumerIsRefreshedExceptForAFormInUse() {
        declare("refreshed", "4");
        pauses.pause("refreshed", "ada", null);
        open("/consumer?id=refreshed");
        assertThat(find("#backlog").getDomAttribute("hx-trigger")).isEqualTo("every 30s");

        pauses.resume("refreshed", "grace", null);
        refreshBacklog();
        assertThat(text(".pause button")).isEqualTo("Pause");

        WebElement reason = find("[name=pauseReason]");
        reason.click();
        pauses.pause("refreshed", "grace", null);
        refreshBacklog();
        assertThat(browser.switchTo().activeElement()).isEqualTo(reason);

        reason.sendKeys("half a senten");
        find("h1").click();
        refreshBacklog();
        assertThat(find("[name=pauseReason]").getDomProperty("value")).isEqualTo("half a senten");
        assertThat(text("#backlog")).contains("All events wait");
    }

    @Test
    void resendCountsOnlyEventsThatHaveTheirData() {
        declare("again", "4");
        send("again", "again", 3, PAID);
        awaitDelivery("again", 3);
        erase("again", "again-0");
        open("/consumer?id=again&processAgain=true");

        LocalDateTime end =
                LocalDateTime.now(ZoneId.systemDefault()).withNano(0).plusSeconds(1);
        await().until(() -> LocalDateTime.now(ZoneId.systemDefault()).isAfter(end));
        browser.executeScript(
                "document.querySelector('#process-again ~ form').to.value = arguments[0]", end.toString());
        button("Count events to resend").click();

        awaitText("h1", "Resend");
        assertThat(text("h1")).isEqualTo("Resend 2 events?");
        assertThat(text("button.irreversible")).isEqualTo("Resend 2 events");
    }

    @Test
    void eventWhoseReceiptsExceedAPageIsListedOnce() {
        for (String id : List.of("wide-1", "wide-2")) {
            CONTRACTS.write(
                    id,
                    "{ id: %s, types: [wide], versions: [4], reads: [{ field: status, type: string }] }".formatted(id));
        }
        declare("wide", "4");
        send("wide", "wide", 2, "\"status\": \"%s\"".formatted("x".repeat(1_010_000)));

        open("/events?type=wide");

        assertThat(all("#events .row")).extracting(WebElement::getText).containsExactly("wide-1", "wide-0");
        assertThat(all("#events tbody tr")).hasSize(6);
    }

    @Test
    void phoneShowsTheFiltersAboveTheList() {
        open("/events?type=invoice.*&outcome=failed&period=24h");
        assertThat(find("main").getText()).doesNotContain("×");
        try {
            browser.executeCdpCommand(
                    "Emulation.setDeviceMetricsOverride",
                    Map.of("width", 390, "height", 800, "deviceScaleFactor", 1, "mobile", true));

            assertThat(all(".filters .chip"))
                    .extracting(WebElement::getText)
                    .containsExactly("invoice.* ×", "failed ×", "last 24h ×");
            assertThat(find(".filters").getRect().getY())
                    .isLessThan(find("#results").getRect().getY());
        } finally {
            browser.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
        }
    }

    private static void declare(String type, String versions) {
        CONTRACTS.write(
                type,
                "{ id: %1$s, types: [%1$s], versions: [%2$s], reads: [{ field: status, type: string }], deliver-to: erp }"
                        .formatted(type, versions));
        ContractDirectory.reload(running.bean(ContractRegistry.class));
    }

    private static void send(String type, String prefix, int count, String member) {
        for (int i = 0; i < count; i++) {
            send(type, prefix + "-" + i, member);
        }
    }

    /** Sends an event of version 4, whose subject is its id. */
    private static void send(String type, String id, String member) {
        String event = """
                {"specversion": "1.0", "id": "%1$s", "subject": "%1$s", "source": "urn:%2$s", "type": "%2$s",
                 "data": {"schemaVersion": 4, %3$s}}""".formatted(id, type, member);
        ReceiverClient.Response response =
                running.client().post("/events", Map.of("Content-Type", "application/cloudevents+json"), event);
        assertThat(response.status()).isIn(201, 422);
    }

    private static void awaitDelivery(String consumer, int count) {
        await().until(() -> running.client()
                        .get("/receipts?outcome=delivered&consumer=" + consumer)
                        .items()
                        .size()
                == count);
    }

    private static int countOpenRejections(String consumer) {
        return running.client()
                .get("/rejections?resolution=open&consumer=" + consumer)
                .items()
                .size();
    }

    private static void erase(String type, String id) {
        ErasureService erasures = running.bean(ErasureService.class);
        UUID erasure = erasures.start(Erasure.Scope.byEvent("urn:" + type, id), "ada", "a test");
        await().until(() -> erasures.find(erasure).orElseThrow().endedAt() != null);
    }

    private static void preview(String field, String value) {
        open("/erasures");
        find("[name=" + field + "]").sendKeys(value, Keys.ENTER);
        awaitText("main", "What would be erased");
    }

    private static void openIncident(String type) {
        open("/incident?reason=schema-version-not-accepted&schemaVersion=4&consumer=%1$s&type=%1$s".formatted(type));
    }

    private static void dismissIncident() {
        browser.findElement(By.xpath("//summary[.='Or dismiss them']")).click();
        find("[name=why]").sendKeys("a test", Keys.ENTER);
    }

    /** Sends the request that the timer would send, and waits for its end. */
    private static void refreshBacklog() {
        browser.executeAsyncScript("""
                const source = document.querySelector('#backlog');
                htmx.ajax('GET', source.getAttribute('hx-get'), { source }).then(arguments[0]);""");
    }

    private static void open(String path) {
        Browsers.open(browser, running.port(), "/console" + path);
    }

    private static WebElement find(String selector) {
        return browser.findElement(By.cssSelector(selector));
    }

    private static List<WebElement> all(String selector) {
        return browser.findElements(By.cssSelector(selector));
    }

    private static WebElement button(String label) {
        return browser.findElement(By.xpath("//button[normalize-space()='" + label + "']"));
    }

    private static String text(String selector) {
        return Browsers.text(browser, selector);
    }

    private static void awaitText(String selector, String... parts) {
        Browsers.awaitText(browser, selector, parts);
    }
}
