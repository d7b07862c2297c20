package dev.eventreceipts.console;

import static dev.eventreceipts.fixtures.AwaitDefaults.PROMPTLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.outbound.listener.StripeEvents;
import java.io.IOException;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import org.htmlunit.Page;
import org.htmlunit.WebClient;
import org.htmlunit.html.DomAttr;
import org.htmlunit.html.DomNode;
import org.htmlunit.html.HtmlAnchor;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * These tests are one scenario, a shop's first day. Each needs the events of those before it, so run the whole class.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class OverviewIntegrationTests {

    private Shop shop;
    private WebClient ada;

    @BeforeAll
    void start() throws IOException {
        shop = new Shop(PostgresServer.newDatabase());
        ada = logIn("ada");
    }

    @AfterAll
    void stop() {
        ada.close();
        shop.close();
    }

    @Test
    @Order(1)
    void emptyOverviewShowsTheWebhookUrlsAndHowToGetAFirstEvent() throws IOException {
        shop.sendGitHub("push", "another secret");

        assertThat(text("/console", "main"))
                .contains(shop.url("/webhooks/stripe"), "stripe trigger", shop.url("/webhooks/github"), "push a commit")
                .contains("1 request for github had a wrong signature")
                .doesNotContain("curl");
        assertThat(open("/console?wasUnused=true").getWebResponse().getResponseHeaderValue("HX-Refresh"))
                .isNull();
    }

    @Test
    @Order(2)
    void healthyDayHasOneRowForEachProducerAndConsumerAndNothingRed() throws IOException {
        List.of("in_1", "in_2", "in_2").forEach(shop::payInvoice);
        List.of("push", "star", "star", "watch").forEach(event -> shop.sendGitHub(event, Shop.SECRET));

        assertThat(row("stripe")).matches("stripe healthy .* UTC 2 none");
        assertThat(row("github")).matches("github 2 unhandled types healthy 1 unauthorized request .* UTC 4 none");
        assertThat(row("extend-subscriptions")).isEqualTo("extend-subscriptions no recent events 0 recorded none");
        await().untilAsserted(() ->
                assertThat(row("book-invoices")).matches(".* to billing healthy .* UTC 2 delivered none"));
        assertThat(text("/console/chart", ".legend")).isEqualTo("accepted 3 duplicates 1 unhandled 3 unauthorized 1");
        assertThat(text("/console/chart?producer=stripe&hours=24", ".legend")).isEqualTo("accepted 2 duplicates 1");
        assertThat(open("/console/chart").querySelectorAll(".rejections")).isEmpty();
        assertThat(open("/console?wasUnused=true").getWebResponse().getResponseHeaderValue("HX-Refresh"))
                .isEqualTo("true");
    }

    @Test
    @Order(3)
    void producerHasItsUrlAndOnlyItsOwnTypes() throws IOException {
        HtmlPage github = open("/console").getAnchorByText("github").click();

        assertThat(github.asNormalizedText())
                .contains(shop.url("/webhooks/github"), "com.github.push", "2 unhandled event types", "com.github.star")
                .doesNotContain("invoice.paid");
    }

    @Test
    @Order(4)
    void failureIsRedUntilItsIncidentClosesAndStaysInTheChart() throws IOException {
        shop.updateSubscription(StripeEvents.BASIL);

        assertThat(row("stripe")).contains("events rejected").endsWith("1 rejected");
        assertThat(row("extend-subscriptions")).contains("events rejected").endsWith("1 rejected");
        assertThat(row("github")).contains("healthy");
        assertThat(text("/console/chart?producer=stripe", ".legend .rejections"))
                .isEqualTo("rejected 1");
        assertThat(open("/console/chart?producer=github").querySelectorAll(".rejections"))
                .isEmpty();

        HtmlPage incident = open("/console/producer?name=stripe")
                .<HtmlAnchor>querySelector(".incidents a")
                .click();
        assertThat(oneLine(incident.querySelector("h1 .chip.warn"))).isEqualTo("open");
        incident.<HtmlInput>querySelector("form[action*=dismiss] input:not([type=hidden])")
                .setValue("only a trial");
        incident.<HtmlButton>querySelector("form[action*=dismiss] button").click();

        await().untilAsserted(() -> assertThat(row("stripe")).contains("healthy"));
        assertThat(text("/console/chart", ".legend .rejections")).isEqualTo("rejected 1");
        assertThat(open("/console/chart").querySelectorAll("svg .rejections"))
                .as("the bar keeps its color")
                .hasSize(1);
    }

    @Test
    @Order(5)
    void consumerHasItsTargetFailuresAndDelay() throws IOException {
        shop.billingStatus = 422;
        shop.payInvoice("in_3");

        await().atMost(PROMPTLY)
                .untilAsserted(() -> assertThat(row("book-invoices"))
                        .contains("events failing")
                        .endsWith("1 failed"));
        assertThat(text("/console/consumer?id=book-invoices", "main"))
                .contains("Delivers to billing", "Events of book-invoices are failing");
        assertThat(text("/console/chart", ".legend .failures"))
                .as("the overview's chart")
                .isEqualTo("failed attempts 1");
        String chart = "/console/chart?consumer=book-invoices";
        assertThat(text(chart, ".legend")).isEqualTo("delivered 2 failed attempts 1");
        assertThat(text(chart, ".legend .failures")).isEqualTo("failed attempts 1");
        assertThat(text(chart, "#chart section")).containsPattern("Average delay .* m?s at the slowest");
    }

    @Test
    @Order(6)
    void eachPartOfABarOpensTheEventsThatItCounts() throws IOException {
        assertThat(openBars("producer=stripe", "accepted"))
                .contains("evt_in_1", "evt_in_3")
                .doesNotContain("com.github");
        assertThat(openBars("producer=github", "unhandled"))
                .contains("com.github.star")
                .doesNotContain("com.github.push");
        for (String chart : List.of("", "producer=stripe", "consumer=extend-subscriptions")) {
            assertThat(openBars(chart, "rejected"))
                    .contains("customer.subscription.updated")
                    .doesNotContain("invoice.paid", "com.github");
        }

        // After an outage, messages are delivered long after their events have arrived.
        shop.running
                .bean(JdbcTemplate.class)
                .update("update event_receipts_receipt set recorded_at = current_timestamp - interval '2 hours'");
        assertThat(openBars("consumer=book-invoices", "delivered"))
                .contains("evt_in_1", "evt_in_2")
                .doesNotContain("evt_in_3");
        assertThat(openBars("consumer=book-invoices", "failed attempts"))
                .contains("status 422", "1 failed")
                .doesNotContain("evt_in_1");
    }

    /** The text of all pages to which the parts with this label link, without the suggestions of their forms. */
    private String openBars(String chart, String label) throws IOException {
        StringBuilder text = new StringBuilder();
        for (DomAttr link : open("/console/chart?" + chart)
                .<DomAttr>getByXPath("//*[name()='a'][contains(*[name()='title'], ' %s')]/@href".formatted(label))) {
            open(link.getValue())
                    .querySelectorAll("#events, #messages, #backlog")
                    .forEach(each -> text.append(oneLine(each)));
        }
        return text.toString();
    }

    @Test
    @Order(7)
    void viewerIsOfferedAllThatOnlyReadsAndNothingElse() throws IOException {
        shop.updateSubscription(StripeEvents.BASIL);
        Set<String> ofAdmin = crawl(ada, false);
        long changes = countAuditEntries();

        try (WebClient bob = logIn("bob")) {
            Set<String> ofViewer = crawl(bob, true);

            assertThat(countAuditEntries()).isEqualTo(changes);
            assertThat(ofAdmin).contains("POST /console/outbox", "POST /console/incident/replay");
            ofAdmin.removeIf(offer -> offer.matches("POST .*(?<!/preview)"));
            assertThat(ofViewer).isEqualTo(ofAdmin);
        }
    }

    /**
     * Opens one page of each kind that links lead to, and fails if one is denied.
     *
     * @param pressesButtons whether to submit each form too
     * @return the method and the path of all links and buttons
     */
    private Set<String> crawl(WebClient browser, boolean pressesButtons) throws IOException {
        Set<String> offers = new TreeSet<>();
        Set<String> seen = new HashSet<>();
        Queue<Page> pages = new ArrayDeque<>(List.of(browser.<Page>getPage(shop.url("/console"))));
        while (!pages.isEmpty()) {
            if (!(pages.remove() instanceof HtmlPage page)) {
                continue;
            }
            for (DomAttr link : page.<DomAttr>getByXPath(
                    "//main//@href[not(starts-with(., '#'))] | //nav//@href | //footer//@href | //*[not(self::form)]/@hx-get")) {
                URL url = page.getFullyQualifiedUrl(link.getValue());
                // Values that tell apart the pages of one path count, and ids, times and other filters do not.
                String kind = url.getFile().replaceAll("(?<!name|show|reason|consumer\\?id)=[^&]*", "");
                if (!url.getFile().matches(".*(export=|/console/api).*") && seen.add(kind)) {
                    offers.add("GET " + url.getPath());
                    pages.add(browser.getPage(url));
                }
            }
            for (HtmlButton button :
                    page.<HtmlButton>getByXPath("//main//form[@method='post']//button[not(@type or @form)]")) {
                String action = button.hasAttribute("formaction")
                        ? button.getAttribute("formaction")
                        : button.getEnclosingForm().getActionAttribute();
                if (offers.add("POST " + page.getFullyQualifiedUrl(action).getPath()) && pressesButtons) {
                    browser.getCurrentWindow().setEnclosedPage(page);
                    button.getEnclosingForm().getInputsByName("text").forEach(text -> text.setValue("nobody"));
                    pages.add(button.click());
                }
            }
        }
        return offers;
    }

    private long countAuditEntries() {
        return shop.running
                .bean(JdbcTemplate.class)
                .queryForObject("select count(*) from event_receipts_audit_entry", Long.class);
    }

    private WebClient logIn(String operator) throws IOException {
        WebClient browser = Browsers.withoutScripts();
        HtmlPage login = browser.getPage(shop.url("/console"));
        login.<HtmlInput>getElementByName("username").setValue(operator);
        login.<HtmlInput>getElementByName("password").setValue(operator + "-password");
        login.<HtmlButton>querySelector("main button").click();
        return browser;
    }

    private HtmlPage open(String path) throws IOException {
        return ada.getPage(shop.url(path));
    }

    private String text(String path, String selector) throws IOException {
        return oneLine(open(path).querySelector(selector));
    }

    private String row(String name) throws IOException {
        return oneLine(open("/console").getFirstByXPath("//tr[td/a = '" + name + "']"));
    }

    private static String oneLine(DomNode node) {
        return node.asNormalizedText().replaceAll("\\s+", " ").strip();
    }
}
