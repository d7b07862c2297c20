package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RejectionFilters;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.operations.replay.DismissalService;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.By;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import tools.jackson.databind.JsonNode;

/**
 * A producer moves to version 4, and some of its events have {@code state} instead of {@code status}. Once the
 * contracts accept that version, the pages tell the two kinds of events apart. Each test has an event type of its own,
 * with a consumer of the same name, and a second consumer that filters.
 */
class ChangedCauseBrowserTests {

    private static final ContractDirectory CONTRACTS = new ContractDirectory();
    private static final String PAID = "\"status\": \"paid\"";
    private static final String OPEN = "\"status\": \"open\"";
    private static final String RENAMED = "\"state\": \"paid\"";

    private static RunningReceiver running;
    private static ChromeDriver browser;

    @BeforeAll
    static void start() {
        CONTRACTS.write("idle", "{ id: idle, types: [idle] }");
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--event-receipts.contracts=" + CONTRACTS.path(),
                "--event-receipts.max-event-size=5MB");
        browser = Browsers.chromium("--window-size=1400,900");
    }

    /** The overview lists only the first incidents, so no test leaves its own behind. */
    @AfterEach
    void dismissRejections() {
        running.bean(DismissalService.class).dismissAll(RejectionFilters.ALL, "ada", "The test has ended.");
    }

    @AfterAll
    static void stop() {
        browser.quit();
        running.close();
    }

    @ParameterizedTest
    @CsvSource({"oldest, 0", "newest, 125"})
    void incidentForecastsAllEventsAndBlamesOnlyTheWrongOnes(String type, int sentBefore) throws IOException {
        declare(type, "1");
        send(type, "early", sentBefore, PAID);
        send(type, "wrong", 12, RENAMED);
        send(type, "late", 125 - sentBefore, OPEN);
        declare(type, "1, 4");

        openIncident(type, type);

        assertThat(tally())
                .containsExactly(
                        "125 of 137 rejected events will be accepted", "12 will be rejected again missing-data-status");
        assertThat(text("#contact pre"))
                .startsWith("12 of your events were rejected")
                .contains("wrong-0", "wrong-11")
                .doesNotContain("early-", "late-");
        assertThat(text("main")).doesNotContain("dismiss them", "Download all of them", "sample");
        assertThat(browser.findElements(By.cssSelector("form[action*=dismiss]")))
                .isEmpty();
        assertThat(ConsoleBrowserTests.axeFindings(browser)).isEmpty();

        openIncident(type + "-paid", type);

        assertThat(tally())
                .startsWith(sentBefore + " of 137 rejected events will be accepted")
                .endsWith("12 will be rejected again missing-data-status");
        assertThat(tally().contains("125 will be filtered")).isEqualTo(sentBefore == 0);
    }

    @Test
    void presentReasonIsShownEverywhereAfterTheReplay() {
        declare("replayed", "1");
        send("replayed", "paid", 100, PAID);
        send("replayed", "wrong", 12, RENAMED);
        send("replayed", "open", 25, OPEN);
        declare("replayed", "1, 4");

        replay("replayed", "replayed", "Replay finished: 125 of 137 events accepted");
        replay("replayed-paid", "replayed", "Replay finished: 100 of 137 events accepted, 25 filtered");

        open("/console");
        assertThat(text("#overview"))
                .containsPattern("replayed cannot find the field status in events\\s+missing-data-status\\s+12")
                .contains("replayed-paid cannot find the field status in events")
                .doesNotContainPattern("replayed\\S* does not accept");
        browser.findElement(By.linkText("replayed cannot find the field status in events"))
                .click();
        Browsers.awaitText(browser, "h1", "replayed cannot find the field status in events");
        assertThat(text("main"))
                .contains("12 of your events were rejected", "Or dismiss them")
                .doesNotContain("schema version 4");
        open("/console/consumer?id=replayed");
        assertThat(text(".incidents")).contains("replayed cannot find the field status in events");

        // Notifications and the log take their titles from the same row as the API.
        JsonNode incident = running.client()
                .get("/incidents?limit=100")
                .items()
                .valueStream()
                .filter(each -> each.path("subject").asString().equals("replayed"))
                .findFirst()
                .orElseThrow();
        assertThat(incident.path("title").asString()).isEqualTo("replayed cannot find the field status in events");
        assertThat(incident.at("/rejections/0/reason").asString()).isEqualTo("schema-version-not-accepted");
        assertThat(incident.at("/rejections/0/presentReason").asString()).isEqualTo("missing-data-status");
        assertThat(incident.at("/rejections/0/fixedBy").asString()).isEqualTo("producer");

        declare("replayed", "1");
        open("/console");
        assertThat(text("#overview")).contains("replayed does not accept schema version 4");
    }

    @Test
    void eventIsExplainedByTheActiveContracts() {
        declare("explained", "1");
        send("explained", "right", 1, PAID);
        send("explained", "wrong", 1, RENAMED);
        declare("explained", "1, 4");

        openEvent("explained", "wrong-0");
        assertThat(text(".rejected-content")).contains("missing-data-status", "A replay would be rejected again");
        assertThat(text("main")).doesNotContain("To accept 4");

        openEvent("explained", "right-0");
        assertThat(text(".rejected-content")).contains("This cause is gone", "Replay for explained");
        assertThat(text("main")).doesNotContain("To accept 4");
    }

    @Test
    void forecastOfALargeIncidentIsCalledASampleAndCoversTheWholePeriod() {
        declare("large", "1");
        send("large", "right", 1_000, PAID);
        send("large", "wrong", 500, RENAMED);
        declare("large", "1, 4");

        openIncident("large", "large");

        assertThat(text("main")).contains("a sample of the 1,500 events");
        List<Integer> numbers = browser.findElements(By.cssSelector(".tally b")).stream()
                .map(number -> Integer.valueOf(number.getText()))
                .toList();
        assertThat(numbers).hasSize(2);
        assertThat(numbers.get(0) + numbers.get(1)).isLessThanOrEqualTo(1_000);
        assertThat(numbers.get(0)).isBetween(numbers.get(1), 4 * numbers.get(1));
        assertThat(text("#contact pre"))
                .startsWith("At least " + numbers.get(1) + " of your events")
                .doesNotContain("right-");
    }

    @Test
    void sampleOfLargePayloadsIsSmall() {
        CONTRACTS.write("heavy", "{ id: heavy, types: [heavy], versions: [1] }");
        reload();
        for (int i = 0; i < 8; i++) {
            send("heavy", "scan-" + i, 1, "\"image\": \"" + "a".repeat(4_000_000) + "\"");
        }
        CONTRACTS.write("heavy", "{ id: heavy, types: [heavy], versions: [1, 4] }");
        reload();

        openIncident("heavy", "heavy");

        assertThat(text("main")).contains("a sample of the 8 events");
        assertThat(tally()).singleElement().asString().matches("([1-6]) of \\1 sampled events will be accepted");
    }

    @Test
    void invalidContractIsShownOnTheIncidentAndOnTheEvent() {
        declare("edited", "1");
        send("edited", "edited", 1, PAID);
        try {
            declare("edited", "1, 4]");

            openIncident("edited", "edited");
            assertThat(text("main")).contains("The contract files are not valid", "edited.yaml");
            openEvent("edited", "edited-0");
            assertThat(text("main")).contains("The contract files are not valid", "edited.yaml");
        } finally {
            declare("edited", "1");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nameless | 1 | missing-id | ''
            several  | 2 | missing-id | ''
            control  | 2 | invalid-id | '"id": "a\\u0001b",'
            """)
    void eventWithoutAUsableIdIsNotAskedForWithTheSameId(String type, int count, String reason, String id) {
        for (int i = 0; i < count; i++) {
            String event = """
                    {"specversion": "1.0", %s "source": "urn:shop", "type": "%s", "data": %d}""";
            ReceiverClient.Response response = running.client()
                    .post(
                            "/events",
                            Map.of("Content-Type", "application/cloudevents+json"),
                            event.formatted(id, type, i));
            assertThat(response.reason()).isEqualTo(reason);
        }

        open("/console/incident?reason=%s&type=%s".formatted(reason, type));

        assertThat(text("#contact pre")).endsWith("again.").doesNotContain("same id", "event  was");
        assertThat(text("#contact")).contains("dismiss");
    }

    @ParameterizedTest
    @CsvSource({"few, 125, 12, false", "most, 12, 125, false", "nearly, 1, 99, true"})
    void adviceAdaptsOnlyAFieldThatNearlyAllEventsLack(String type, int right, int wrong, boolean adapts) {
        declare(type, "1");
        send(type, "right", right, PAID);
        send(type, "wrong", wrong, RENAMED);

        openIncident(type, type);

        assertThat(text("#fix .repairs pre"))
                .endsWith(adapts ? "adapt: [{ field: status, pointer: <where it is now> }] }" : "- { version: 4 }");
        assertThat(text("#fix")).contains("%d of %d events lack the field status".formatted(wrong, right + wrong));
        assertThat(text(".diff").contains("/state")).isEqualTo(wrong > right);
        assertThat(text(".diff").contains("Newest")).isEqualTo(wrong > right);
    }

    @Test
    void titleSaysThatEventsWaitForAReplayOnceTheirVersionIsAccepted() {
        declare("waiting", "1");
        send("waiting", "wrong", 2, RENAMED);
        send("waiting", "right", 3, PAID);
        open("/console");
        assertThat(text("#overview")).contains("waiting does not accept schema version 4");
        declare("waiting", "1, 4");

        String title = "Some events that waiting has rejected wait for a replay";
        open("/console");
        assertThat(text("#overview")).contains(title).doesNotContainPattern("waiting\\S* does not accept");
        openIncident("waiting", "waiting");
        assertThat(text("h1")).startsWith(title);
        open("/console/consumer?id=waiting");
        assertThat(text(".incidents")).contains(title);
        assertThat(running.client().get("/incidents?limit=100").text())
                .contains(title)
                .doesNotContain("waiting does not accept");

        CONTRACTS.write("waiting", "{ id: waiting, types: [waiting], versions: [1, 4] }");
        reload();
        open("/console");
        assertThat(text("#overview")).contains("Events that waiting has rejected wait for a replay");
    }

    @Test
    void timelineGivesTheReasonOfAClosedRejectionInThePastTense() {
        declare("past", "1");
        send("past", "right", 1, PAID);
        send("past", "wrong", 1, RENAMED);
        declare("past", "1, 4");
        replay("past", "past", "1 of 2 events accepted");

        openEvent("past", "right-0");

        assertThat(text(".timeline"))
                .containsSubsequence("past rejected it", "Schema version 4 was not accepted", "past accepted it")
                .doesNotContain("To accept 4", "accepts only");
    }

    @Test
    void rejectionsOfOneInputForOneConsumerAreOneOnTheEventsPage() {
        declare("twice", "1");
        send("twice", "right", 1, PAID);
        send("twice", "wrong", 2, RENAMED);
        declare("twice", "1, 4");
        replay("twice", "twice", "1 of 3 events accepted");
        replay("twice-paid", "twice", "1 of 3 events accepted");
        openEvent("twice", "wrong-0");
        dismiss("twice");
        String dismissed = browser.getCurrentUrl();

        send("twice", "wrong", 1, RENAMED, "missing-data-status");

        browser.get(dismissed);
        assertThat(browser.findElements(By.cssSelector("button.irreversible")))
                .extracting(WebElement::getText)
                .containsExactly("Dismiss for twice", "Dismiss for twice-paid");
        assertThat(text("main")).startsWith("Rejected by twice").doesNotContain("will not be replayed");
        assertThat(text(".timeline"))
                .containsSubsequence("dismissed the rejection for twice", "twice rejected it again", "has reopened")
                .containsOnlyOnce("reopened");

        // Other content with the same id is another input, which the button must leave open.
        send("twice", "wrong", 1, "\"other\": 1", "missing-data-status");
        browser.get(dismissed);
        dismiss("twice-paid");

        assertThat(browser.findElements(By.cssSelector("button.irreversible")))
                .extracting(WebElement::getText)
                .containsExactlyInAnyOrder("Dismiss for twice", "Dismiss for twice", "Dismiss for twice-paid");
        assertThat(text("main")).contains("will not be replayed for twice-paid.");
        assertThat(text(".timeline")).containsOnlyOnce("dismissed the rejection for twice-paid");
    }

    /** Presses the first Dismiss button of a consumer on an event's page. */
    private static void dismiss(String consumer) {
        WebElement button = browser.findElement(By.xpath("//button[.='Dismiss for %s']".formatted(consumer)));
        button.findElement(By.xpath("ancestor::form//input[@name='reason']")).sendKeys("a test");
        button.click();
        Browsers.awaitText(browser, "main", "The rejection is dismissed");
    }

    private static void replay(String consumer, String type, String result) {
        openIncident(consumer, type);
        browser.findElement(By.cssSelector("#forecast button")).click();
        Browsers.awaitText(browser, "main", result);
    }

    private static void declare(String type, String versions) {
        String contract = """
                id: %s
                types: [%s]
                versions: [%s]
                reads: [{ field: status, type: string }]
                """;
        CONTRACTS.write(type, contract.formatted(type, type, versions));
        CONTRACTS.write(
                type + "-paid",
                contract.formatted(type + "-paid", type, versions.replace("]", "")) + "when: [/status=paid]");
        reload();
    }

    private static void reload() {
        ContractDirectory.reload(running.bean(ContractRegistry.class));
    }

    /** Sends events of version 4, whose ids are the prefix with a number. */
    private static void send(String type, String prefix, int count, String member) {
        send(type, prefix, count, member, "schema-version-not-accepted");
    }

    private static void send(String type, String prefix, int count, String member, String reason) {
        String event = """
                {"specversion": "1.0", "id": "%s-%d", "source": "urn:%s", "type": "%3$s",
                 "data": {"schemaVersion": 4, %4$s}}""";
        for (int start = 0; start < count; start += 100) {
            String batch = IntStream.range(start, Math.min(count, start + 100))
                    .mapToObj(number -> event.formatted(prefix, number, type, member))
                    .collect(Collectors.joining(",", "[", "]"));
            assertThat(running.client()
                            .post("/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch)
                            .text())
                    .contains(reason);
        }
    }

    private static void openIncident(String consumer, String type) {
        open("/console/incident?reason=schema-version-not-accepted&schemaVersion=4&consumer=%s&type=%s"
                .formatted(consumer, type));
    }

    private static void openEvent(String type, String id) {
        open("/console/event?source=urn:%s&id=%s".formatted(type, id));
    }

    private static void open(String path) {
        Browsers.open(browser, running.port(), path);
        await().until(() -> "complete".equals(browser.executeScript("return document.readyState")));
    }

    /** The lines of the forecast. */
    private static List<String> tally() {
        return browser.findElements(By.cssSelector(".tally li")).stream()
                .map(WebElement::getText)
                .map(line -> line.replaceAll("\\s+", " "))
                .toList();
    }

    private static String text(String selector) {
        return Browsers.text(browser, selector);
    }
}
