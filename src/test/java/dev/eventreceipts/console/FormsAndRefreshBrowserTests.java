package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.AwaitDefaults;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RoundRobin;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.outbound.outbox.PauseService;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;

/** The rules that all pages share: a form is sent once and keeps its mistakes, and a page stays true or says so. */
class FormsAndRefreshBrowserTests {

    private static final String SOURCE = "urn:checkout:shop:1";
    private static final String PASSWORD = "ada-password";
    private static final String PASSWORD_HASH = "$2a$04$Jfm9agZO2Rj5AD6RgO0jdueirOBvSWhavj64TJ.TC6Rd92effxSpW";
    private static final String MARKUP = "<img src=x>\"'&amp;";
    private static final String STALE = "may be out of date";

    /** The ids of the events that the target refuses. */
    private static final Set<String> REFUSED = ConcurrentHashMap.newKeySet();

    /** The target answers when this is complete. */
    private static volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

    private static WebServer target;
    private static RunningReceiver running;
    private static RoundRobin proxy;
    private static ChromeDriver browser;

    @BeforeAll
    static void start() throws IOException {
        target = new WebServer(FormsAndRefreshBrowserTests::answer);
        ContractDirectory contracts = new ContractDirectory();
        for (String name : List.of("billing", "letters", "mail", "notes", "parcels", "reminders", "stock", "tickets")) {
            contracts.write(name, "{ id: %1$s, from: [shop], types: [%1$s], deliver-to: erp }".formatted(name));
        }
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--spring.config.additional-location=classpath:secured.yaml",
                "--event-receipts.operators.prometheus.role=metrics",
                "--event-receipts.operators.prometheus.password=" + PASSWORD_HASH,
                "--event-receipts.operators.grace.role=admin",
                "--event-receipts.operators.grace.password=" + PASSWORD_HASH,
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.targets.erp.url=" + target.url(),
                "--event-receipts.targets.erp.idempotent=true",
                RoundRobin.TRUST_PROXY);
        proxy = new RoundRobin(running);
        send("mail", "first");
        browser = Browsers.chromium("--window-size=1400,900");
        browser.executeCdpCommand("Network.enable", Map.of());
    }

    private static void answer(HttpExchange exchange) throws IOException {
        gate.join();
        boolean isRefused =
                REFUSED.contains(String.valueOf(exchange.getRequestHeaders().getFirst("ce-id")));
        WebServer.answer(isRefused ? 422 : 204).handle(exchange);
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.quit();
        }
        proxy.close();
        target.close();
    }

    @BeforeEach
    void signIn() {
        openLogin();
        Browsers.signIn(browser, "ada", PASSWORD);
        proxy.requests().clear();
    }

    @AfterEach
    void repair() {
        gate.complete(true);
        proxy.answerWith(null);
        setNetwork(false, 0);
        browser.executeScript("sessionStorage.clear()");
    }

    @Test
    void doubleClickStartsOneErasure() {
        preview("double@example.com");
        find("[name=reason]").sendKeys("ticket 4711");
        setNetwork(false, 300);

        doubleClick(button("Erase the text “double@example.com”"));

        awaitText("#erasures", "ticket 4711");
        assertThat(proxy.requests()).containsOnlyOnce("POST /console/erasures");
    }

    @Test
    void secondEnterIsIgnoredAndTheButtonsValueIsSent() {
        sendRefused("stock", "dismissed");
        open("/consumer?id=stock");
        find(".cause [name=reason]").sendKeys("a test", Keys.TAB);
        setNetwork(false, 300);

        new Actions(browser)
                .sendKeys(Keys.ENTER)
                .pause(Duration.ofMillis(150))
                .sendKeys(Keys.ENTER)
                .perform();

        awaitText("main", "Your decision was applied to 1 event.");
        assertThat(proxy.requests())
                .filteredOn(request -> request.startsWith("POST"))
                .hasSize(1);
    }

    @Test
    void doubleClickSignsInOnce() {
        openLogin();
        find("[name=username]").sendKeys("ada", Keys.TAB, PASSWORD);
        setNetwork(false, 300);

        doubleClick(button("Sign in"));

        awaitText("footer", "Signed in as ada");
        assertThat(proxy.requests()).containsOnlyOnce("POST /console/login");
    }

    /** Resume takes the place of Pause, and a fast receiver shows it between the two clicks. */
    @Test
    void secondClickOfADoubleClickDoesNotActOnTheNextPage() {
        open("/consumer?id=reminders");
        button("Pause").click();
        awaitText(".pause", "Resume");

        var place = button("Resume").getRect();
        for (String type : List.of("mousePressed", "mouseReleased")) {
            browser.executeCdpCommand(
                    "Input.dispatchMouseEvent",
                    Map.of("type", type, "x", place.x + 5, "y", place.y + 5, "button", "left", "clickCount", 2));
        }

        awaitText("footer", "Signed in"); // A form that was sent has then been answered.
        assertThat(text(".pause")).contains("Resume");
        assertThat(running.bean(PauseService.class).findPaused()).contains("reminders");
    }

    @Test
    void backlogIsFollowedAfterResume() {
        running.bean(PauseService.class).pause("billing", "ada", null);
        gate = new CompletableFuture<>();
        List.of("a", "b", "c").forEach(id -> send("billing", id));
        open("/consumer?id=billing");
        button("Resume").click();
        awaitText(".pause", "Pause");
        awaitText("#backlog", "3 pending");

        gate.complete(true);

        await().atMost(AwaitDefaults.PROMPTLY)
                .untilAsserted(
                        () -> assertThat(text("#backlog")).contains("Backlog").doesNotContain("pending"));
    }

    @Test
    void eventIsFollowedAfterRetry() {
        sendRefused("letters", "retried");
        REFUSED.remove("retried");
        gate = new CompletableFuture<>();
        open("/event?source=" + SOURCE + "&id=retried");
        button("Retry").click();
        await().until(() -> text("h1").matches("(Pending for|Retrying in) letters"));
        String timeline = text(".timeline");

        gate.complete(true);

        awaitText("h1", "Delivered to letters");
        assertThat(text(".timeline")).isNotEqualTo(timeline);
        assertThat(text("main")).contains("Resend to letters").doesNotContain("An attempt is running");
    }

    @Test
    void failedRefreshIsShownUntilOneSucceeds() throws IOException {
        open("");

        setNetwork(true, 0);
        refresh("#overview");
        awaitText("body", STALE, "The receiver does not answer.");
        setNetwork(false, 0);

        proxy.answerWith(WebServer.answer(502));
        refresh("#overview");
        awaitText("body", STALE, "status 502");

        proxy.answerWith(WebServer.answer(200)); // such as a proxy's own login page
        refresh("#overview");
        awaitText("body", STALE, "status 200");
        assertThat(text("#overview")).contains("mail");
        assertThat(ConsoleBrowserTests.axeFindings(browser)).isEmpty();

        proxy.answerWith(null);
        await().atMost(AwaitDefaults.PROMPTLY)
                .untilAsserted(() -> assertThat(text("body")).contains("Health").doesNotContain(STALE));
    }

    @Test
    void refreshWithAnExpiredSessionLeadsThroughTheLoginBackToThePage() {
        open("/events?type=mail");
        find("[name=producer]").sendKeys("shop");
        expireSession();

        refresh("#results");

        awaitText("h1", "Sign in");
        Browsers.signIn(browser, "ada", PASSWORD);
        awaitText("main", "Your session had expired", "first");
        assertThat(valueOf("[name=producer]")).isEqualTo("shop");
    }

    @Test
    void filterAgreesWithTheListAfterBackAndWorksAgain() {
        open("/events?type=mail");
        find("[name=producer]").sendKeys("nobody", Keys.ENTER);
        awaitText("main", "No events match.");

        browser.navigate().back();

        awaitText("#events", "first");
        assertThat(valueOf("[name=producer]")).isEmpty();

        find("[name=producer]").sendKeys("never sent");
        browser.findElement(By.linkText("first")).click();
        awaitText("h1", "mail");
        browser.navigate().back();

        awaitText("#events", "first");
        assertThat(valueOf("[name=producer]")).isEmpty();
        assertThat(valueOf("[name=type]")).isEqualTo("mail");
        find("[name=producer]").sendKeys("nobody", Keys.ENTER);
        awaitText("main", "No events match.");
    }

    @Test
    void backFromAConfirmationShowsTheFormAgain() {
        open("/consumer?id=mail&processAgain=true");
        find("[name=resultVersion]").sendKeys("7", Keys.ENTER);
        awaitText("h1", "Resend 0 events?");

        browser.navigate().back();
        awaitText("h1", "mail");

        find("[name=resultVersion]").clear();
        find("[name=resultVersion]").sendKeys("8", Keys.ENTER);
        awaitText("h1", "Resend 0 events?");
    }

    @Test
    void missingSelectionAndBlankReasonStayInTheirForm() throws IOException {
        sendRefused("parcels", "parcel-1");
        sendRefused("parcels", "parcel-2");
        open("/consumer?id=parcels&outcome=failed");

        find("#messages [name=reason]").sendKeys(MARKUP);
        button("Dismiss selected").click();

        awaitText("#messages form", "Select at least one event.");
        assertThat(valueOf("#messages [name=reason]")).isEqualTo(MARKUP);
        assertThat(ConsoleBrowserTests.axeFindings(browser)).isEmpty();

        find("[name=message]").click();
        find("#messages [name=reason]").clear();
        find("#messages [name=reason]").sendKeys("  ");
        button("Dismiss selected").click();

        awaitText("#messages form", "“Reason to dismiss” must not be blank.");
        assertThat(text("main")).doesNotContain("Select at least one event.");
        assertThat(find("[name=message]").isSelected()).isTrue();

        find("#messages [name=reason]").sendKeys("a test");
        button("Dismiss selected").click();
        awaitText("main", "Your decision was applied to 1 event.");
    }

    @Test
    void mistakeSurvivesARefreshOfItsForm() {
        running.bean(PauseService.class).pause("tickets", "ada", null);
        send("tickets", "waiting");
        open("/event?source=" + SOURCE + "&id=waiting");
        find("[name=reason]").sendKeys(" ");
        button("Dismiss").click();
        awaitText(".cause form", "must not be blank.");
        WebElement heading = find("h1");

        refresh("#outcome");

        await().until(() -> !find("h1").equals(heading));
        assertThat(text(".cause form")).contains("must not be blank.");
        assertThat(valueOf("[name=reason]")).isEqualTo(" ");
    }

    @Test
    void invalidVersionStaysInTheFilter() {
        open("/events");
        find("#search summary").click();
        find("[name=schemaVersion]").sendKeys("v3");
        find("#search summary").click();

        find("[name=type]").sendKeys("mail", Keys.ENTER);

        awaitText("#search", "“Schema version” must be a whole number.");
        assertThat(browser.switchTo().activeElement().getDomProperty("value")).isEqualTo("v3");
        assertThat(valueOf("[name=type]")).isEqualTo("mail");
    }

    @Test
    void mistakesInProcessAgainNameTheFields() {
        open("/consumer?id=mail&processAgain=true");
        String form = "#process-again ~ form";

        button("Count events to resend").click();

        awaitText(form, "Fill in “Result version”, “Delivered until”, or both.");

        browser.executeScript("arguments[0].value = '2999-01-01T00:00'", find(form + " [name=to]"));
        button("Count events to resend").click();

        awaitText(form, "The end of the period (“Delivered until”) is in the future");
    }

    @Test
    void formThatAProxyRefusesKeepsItsValuesAndCanBeSentAgain() {
        open("/erasures");
        proxy.answerWith(WebServer.answer(502));

        find("[name=text]").sendKeys(MARKUP, Keys.ENTER);

        awaitText("main form", "status 502");
        proxy.answerWith(null);
        button("Preview").click();
        awaitText("main", "What would be erased");
        assertThat(valueOf("[name=text]")).isEqualTo(MARKUP);
        assertThat(browser.findElements(By.cssSelector("main img"))).isEmpty();
    }

    @Test
    void sessionThatExpiresOnAPreviewReturnsToItsForm() {
        preview("expired@example.com");
        expireSession();

        find("[name=reason]").sendKeys("ticket 4712", Keys.ENTER);

        awaitText("h1", "Sign in");
        find("[name=username]").sendKeys("ada", Keys.TAB, PASSWORD, Keys.ENTER);
        awaitText("main", "Your session had expired, so nothing was changed.", "Erase personal data");
        assertThat(valueOf("[name=text]")).isEqualTo("expired@example.com");
        assertThat(proxy.requests()).noneMatch(request -> request.contains("example.com"));
        assertThat(browser.executeScript("return JSON.stringify(sessionStorage)"))
                .asString()
                .doesNotContain("example.com");
    }

    @Test
    void addressOfAFormLeadsToTheOverview() {
        open("/erasures/preview");

        assertThat(browser.getCurrentUrl()).endsWith("/console");
    }

    @Test
    void errorPagesHaveSignOut() {
        for (String path : List.of("/nothing", "/no/such/page", "/events?schemaVersion=v3")) {
            open(path);
            assertThat(text("footer")).as(path).contains("Signed in as ada", "Sign out");
        }
        openLogin();
        find("[name=username]").sendKeys("prometheus", Keys.TAB, PASSWORD, Keys.ENTER);
        awaitText("body", "You may not do this", "Signed in as prometheus");

        button("Sign out").click();

        awaitText("main", "You are signed out.");
    }

    @Test
    void unansweredFormSaysThatItMayHaveArrivedAndFreesThePage() {
        open("/erasures");
        browser.executeScript("""
                const timeout = AbortSignal.timeout.bind(AbortSignal);
                AbortSignal.timeout = millis => timeout(millis / 100);""");
        proxy.answerWith(exchange -> {}); // The exchange stays open.

        find("[name=text]").sendKeys("frozen@example.com", Keys.ENTER);

        awaitText("main form", "The receiver does not answer.", "The form may have arrived");
        assertThat(valueOf("[name=text]")).isEqualTo("frozen@example.com");
        proxy.answerWith(null);
        button("Sign out").click();
        awaitText("main", "You are signed out.");
    }

    @Test
    void staleTokenKeepsTheValuesAndChangesNothing() {
        open("/erasures");
        signInInAnotherTab();

        find("[name=text]").sendKeys("stale@example.com", Keys.ENTER);

        awaitText("main", "Your session had expired", "What you entered is still here.");
        assertThat(text("main")).doesNotContain("What would be erased");
        assertThat(valueOf("[name=text]")).isEqualTo("stale@example.com");

        browser.manage().deleteAllCookies();
        button("Preview").click();
        awaitText("h1", "Sign in");
        Browsers.signIn(browser, "ada", PASSWORD);
        awaitText("main", "What you entered is still here.");
        button("Preview").click();
        awaitText("main", "What would be erased");
    }

    @Test
    void staleTokenDoesNotPreventSigningOutOrIn() {
        open("/erasures");
        signInInAnotherTab();

        button("Sign out").click();

        awaitText("main", "You are signed out.");
        open("/erasures");
        awaitText("h1", "Sign in");
        browser.manage().deleteAllCookies();
        Browsers.signIn(browser, "ada", PASSWORD);
    }

    @Test
    void missingRoleIsNotCalledAnExpiredForm() {
        openLogin();

        find("[name=username]").sendKeys("prometheus", Keys.TAB, PASSWORD, Keys.ENTER);

        awaitText("h1", "You may not do this");
        assertThat(text("h1")).contains("role viewer").doesNotContain("expired");
    }

    @Test
    void savedValuesAreNotRestoredForAnotherOperator() {
        open("/erasures");
        expireSession();
        find("[name=text]").sendKeys("private@example.com", Keys.ENTER);
        awaitText("h1", "Sign in");

        Browsers.signIn(browser, "grace", PASSWORD);

        awaitText("main", "Erase personal data", "had expired");
        assertThat(valueOf("[name=text]")).isEmpty();
        assertThat(text("main")).doesNotContain("Your session", "still here");
        assertThat(browser.executeScript("return JSON.stringify(sessionStorage)"))
                .asString()
                .doesNotContain("example.com");
    }

    @Test
    void bannerDoesNotPromiseValuesWhoseFormHasGone() {
        running.bean(PauseService.class).pause("notes", "ada", null);
        send("notes", "gone");
        open("/event?source=" + SOURCE + "&id=gone");
        find("[name=reason]").sendKeys("a test");
        expireSession();
        refresh("#outcome");
        awaitText("h1", "Sign in");
        running.bean(PauseService.class).resume("notes", "ada", null);
        ReceiverClient ada = running.client().asOperator("ada");
        await().until(() ->
                !ada.get("/messages?outcome=delivered&id=gone").items().isEmpty());

        Browsers.signIn(browser, "ada", PASSWORD);

        awaitText("main", "Your session had expired");
        assertThat(text(".expired")).contains("could not be kept").doesNotContain("still here", "this form");
    }

    @Test
    void longTextIsCalledTooLong() {
        open("/erasures");
        browser.executeScript("arguments[0].value = 'a'.repeat(300000)", find("[name=text]"));
        button("Preview").click();
        awaitText("main form", "The text is too long.");

        open("/events");
        proxy.answerWith(WebServer.answer(414));
        find("[name=type]").sendKeys("mail", Keys.ENTER);
        awaitText("#search", "The text is too long.");
    }

    @Test
    void yearWithFiveDigitsIsAMistakeInItsField() {
        open("/consumer?id=mail&processAgain=true");
        String form = "#process-again ~ form";
        browser.executeScript("""
                window.errors = [];
                addEventListener('error', event => errors.push(event.message));
                arguments[0].value = '20270-01-01T00:00';""", find(form + " [name=to]"));

        button("Count events to resend").click();

        awaitText(form, "“Delivered until” is not valid.");
        assertThat(browser.executeScript("return errors.join()")).isEqualTo("");
    }

    /** Replaces the session and the CSRF token, while the present tab keeps its page. */
    private static void signInInAnotherTab() {
        String first = browser.getWindowHandle();
        browser.switchTo().newWindow(WindowType.TAB);
        openLogin();
        Browsers.signIn(browser, "ada", PASSWORD);
        browser.close();
        browser.switchTo().window(first);
    }

    private static void send(String type, String id) {
        Map<String, String> headers =
                EventBuilder.order().id(id).type(type).source(SOURCE).headers();
        ReceiverClient shop = running.client().as("Bearer shop-token");
        assertThat(shop.post("/events", headers, "{\"schemaVersion\":1}").status())
                .isEqualTo(201);
    }

    private static void sendRefused(String type, String id) {
        REFUSED.add(id);
        send(type, id);
        ReceiverClient ada = running.client().asOperator("ada");
        await().until(() ->
                !ada.get("/messages?outcome=failed&id=" + id).items().isEmpty());
    }

    private static void openLogin() {
        browser.get("about:blank"); // A refresh could otherwise find the session gone.
        browser.executeCdpCommand("Network.clearBrowserCookies", Map.of());
        open("/login");
    }

    private static void expireSession() {
        browser.manage().deleteCookieNamed("EVENT-RECEIPTS-SESSION");
    }

    private static void preview(String text) {
        open("/erasures");
        find("[name=text]").sendKeys(text, Keys.ENTER);
        awaitText("main", "What would be erased");
    }

    private static void setNetwork(boolean isOffline, int latency) {
        browser.executeCdpCommand(
                "Network.emulateNetworkConditions",
                Map.of("offline", isOffline, "latency", latency, "downloadThroughput", -1, "uploadThroughput", -1));
    }

    private static void doubleClick(WebElement button) {
        new Actions(browser).click(button).pause(Duration.ofMillis(150)).click().perform();
    }

    /** Sends the request that the part's timer would send. */
    private static void refresh(String part) {
        browser.executeScript("""
                const source = document.querySelector(arguments[0]);
                htmx.ajax('GET', source.getAttribute('hx-get'), { source }).catch(() => {});""", part);
    }

    private static void open(String path) {
        Browsers.open(browser, proxy.port(), "/console" + path);
    }

    private static WebElement find(String selector) {
        return browser.findElement(By.cssSelector(selector));
    }

    private static WebElement button(String label) {
        return browser.findElement(By.xpath("//button[normalize-space()='" + label + "']"));
    }

    private static String valueOf(String selector) {
        return Objects.requireNonNull(find(selector).getDomProperty("value"));
    }

    private static String text(String selector) {
        return Browsers.text(browser, selector);
    }

    private static void awaitText(String selector, String... parts) {
        await().atMost(AwaitDefaults.PROMPTLY)
                .untilAsserted(() -> assertThat(text(selector)).contains(parts));
    }
}
