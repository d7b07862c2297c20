package dev.eventreceipts.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.support.database.DatabaseClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.htmlunit.WebClient;
import org.htmlunit.html.DomElement;
import org.htmlunit.html.DomNode;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * The pages of an incident and of an event lead to the repair that fits, and show what has happened. Each test has an
 * event type of its own.
 */
@Tag("slow")
class RepairAdviceIntegrationTests {

    private static final ContractDirectory CONTRACTS = new ContractDirectory();
    private static final String READS = "reads: [{ field: driverId, type: string }]\n";
    private static final String FIRST_VERSION = """
            {"schemaVersion": 1, "driverId": "ada"}""";
    private static final String RENAMED = """
            {"schemaVersion": 3, "driver": {"id": "bob"}}""";

    private static RunningReceiver running;
    private static WebClient browser;

    @BeforeAll
    static void start() throws IOException {
        CONTRACTS.write("idle", "{ id: idle, from: [app], types: [idle] }");
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--event-receipts.contracts=" + CONTRACTS.path(),
                "--event-receipts.operators.ada.role=admin",
                "--event-receipts.operators.ada.password=" + BCrypt.hashpw("ada-password", BCrypt.gensalt(10)),
                "--event-receipts.producers.app.sources=urn:app",
                "--event-receipts.producers.app.tokens=" + Fingerprint.sha256("app".getBytes(UTF_8)),
                "--event-receipts.producers.kiosk.sources=urn:kiosk",
                "--event-receipts.producers.kiosk.tokens=" + Fingerprint.sha256("kiosk".getBytes(UTF_8)));
        browser = Browsers.withoutScripts();
        HtmlPage login = open("/console");
        login.<HtmlInput>getElementByName("username").setValue("ada");
        login.<HtmlInput>getElementByName("password").setValue("ada-password");
        login.<HtmlButton>querySelector("form button").click();
    }

    @AfterAll
    static void stop() {
        browser.close();
        running.close();
    }

    @Test
    void firstSnippetForARenamedFieldHasAnAdapterThatLoadsOnlyWhenItIsFilledIn() throws IOException {
        declare("renamed", "renamed", READS);
        send("app", "renamed", "r-1", FIRST_VERSION);
        send("app", "renamed", "r-2", RENAMED);

        String snippet =
                texts(openIncidentOfVersion3("renamed"), ".repairs pre").get(0);

        assertThat(snippet).endsWith("- { version: 3, adapt: [{ field: driverId, pointer: <where it is now> }] }");
        assertThatExceptionOfType(InvalidContractException.class)
                .isThrownBy(() -> running.bean(ContractRegistry.class)
                        .parse("id: renamed\nfrom: [app]\ntypes: [renamed]\n" + READS + snippet))
                .withMessageContaining("must be a JSON Pointer");
        declare("renamed", "renamed", READS + snippet.replace("<where it is now>", "/driver/id"));
        assertThat(send("app", "renamed", "r-2", RENAMED).at("/receipts/0/projection/driverId"))
                .isEqualTo("bob");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "multiplied | number | multiply: 100                | multiply: <was 100>",
                "mapped     | string | values: [{ from: A, to: a }] | values: <as before>"
            })
    void snippetDoesNotLoadWithoutADecisionAboutTheConversionOfTheLastVersion(
            String name, String type, String conversion, String placeholder) throws IOException {
        String keys = """
                reads: [{ field: fare, type: %s }]
                accepts:
                - { version: 1 }
                - { version: 2, adapt: [{ field: fare, pointer: /fare, %s }] }
                """.formatted(type, conversion);
        declare(name, name, keys);
        send("app", name, name, "{\"schemaVersion\": 3, \"fare\": 12}");

        String snippet = texts(openIncidentOfVersion3(name), ".repairs pre").get(0);

        assertThat(snippet).contains("{ field: fare, pointer: <where it is now>, " + placeholder);
        String contract = "id: a\nfrom: [app]\ntypes: [a]\n" + keys + snippet.replace("<where it is now>", "/fare");
        ContractRegistry registry = running.bean(ContractRegistry.class);
        assertThatExceptionOfType(InvalidContractException.class).isThrownBy(() -> registry.parse(contract));
        assertThatNoException().isThrownBy(() -> registry.parse(contract.replace(placeholder, conversion)));
    }

    @Test
    void eachButtonOfARejectedContentConcernsOneConsumer() throws IOException {
        declare("north", "both", READS);
        declare("south", "both", READS);
        String rejection = send("app", "both", "both", RENAMED).at("/rejection");
        declare("north", "both", READS + "versions: [1, 3]");
        send("app", "both", "both", RENAMED);
        declare("south", "both", "versions: [1, 3]");

        HtmlPage page = open("/console" + rejection);

        assertThat(texts(page, "button.irreversible"))
                .containsExactlyInAnyOrder("Dismiss for north", "Dismiss for south");
        HtmlPage replayed = page.<HtmlButton>getFirstByXPath("//button[.='Replay for south']")
                .click();
        assertThat(replayed.asNormalizedText()).contains("south accepted it");
    }

    @Test
    void conflictShowsWhereLongValuesDiffer() throws IOException {
        declare("linked", "linked", "");
        String data = "{\"url\": \"https://example.com/" + "a".repeat(100) + "?signature=%s\"}";
        send("app", "linked", "linked", data.formatted("first"));
        String rejection =
                send("app", "linked", "linked", data.formatted("second")).at("/rejection");

        assertThat(String.join(" ", texts(open("/console" + rejection), ".changed td")))
                .containsSubsequence("signature=first", "signature=second");
    }

    @Test
    void pagePointsToTheContractUntilTheVersionHasBeenAccepted() throws IOException {
        declare("bare", "bare", READS);
        send("app", "bare", "b-1", FIRST_VERSION);
        send("app", "bare", "b-2", RENAMED);
        declare("bare", "bare", READS + "versions: [1, 3]");

        HtmlPage page = openIncidentOfVersion3("bare");

        assertThat(texts(page, "#answer a")).containsExactly("Change the consumer");
        assertThat(texts(page, ".steps h2"))
                .endsWith("Change the consumer", "Replay the rejected events", "Or contact app");
        assertThat(texts(page, ".repairs pre")).startsWith("adapt: [{ field: driverId, pointer: <where it is now> }]");
        send("app", "bare", "b-3", FIRST_VERSION.replace("1", "3"));
        assertThat(texts(openIncidentOfVersion3("bare"), "#answer a")).containsExactly("Ask app to correct the events");
    }

    @Test
    void lastAcceptedEventIsOneOfTheSameProducer() throws IOException {
        declare("shared", "shared", READS);
        send("app", "shared", "of-app", FIRST_VERSION.replace("}", ", \"tip\": 1}"));
        send("kiosk", "shared", "of-kiosk", FIRST_VERSION);
        send("app", "shared", "s-3", RENAMED.replace("}}", "}, \"tip\": 2}"));

        HtmlPage page = openIncidentOfVersion3("shared");

        assertThat(texts(page, ".diff thead a")).containsExactly("of-app", "s-3");
        assertThat(texts(page, ".diff .new th")).containsExactly("/driver/id");
    }

    @Test
    void conflictHasOneSectionForEachContentThatShowsWhatDiffers() throws IOException {
        declare("billing", "fare.*", "");
        declare("mail", "fare.*", "");
        send("app", "fare.due", "twice", "{\"cents\": 1.0, \"stops\": [1, 2], \"note\": \"a\"}");
        String rejection = send("app", "fare.paid", "twice", "{\"cents\": 1, \"stops\": [1, 3], \"tip\": 5}")
                .at("/rejection");
        send("app", "fare.due", "twice", "{}");

        HtmlPage page = open("/console" + rejection);

        assertThat(texts(page, ".rejected-content h2"))
                .containsExactly(
                        "This later delivery with the same id was rejected by billing and mail",
                        "Another delivery with the same id was rejected by billing and mail");
        DomNode section = page.querySelector(".rejected-content");
        assertThat(texts(section, ".diff thead th")).contains("Recorded by billing and mail");
        assertThat(texts(section, ".changed th")).containsExactly("type", "/stops/1");
        assertThat(texts(section, ".changed td")).contains("\"fare.due\"", "\"fare.paid\"", "2", "3");
        assertThat(texts(section, ".removed th, .new th")).containsExactly("/note", "/tip");
        assertThat(texts(section, "button.irreversible")).containsExactly("Dismiss for billing", "Dismiss for mail");

        section.<HtmlInput>querySelector("input[name=reason]").setValue("a mistake");
        HtmlPage dismissed = section.<HtmlButton>getFirstByXPath(".//button[.='Dismiss for mail']")
                .click();
        assertThat(texts(dismissed, ".rejected-content h2"))
                .contains("This later delivery with the same id was rejected by billing");
    }

    @Test
    void conflictIsComparedWithTheContentOfTheRejectingConsumerUnlessThatHasExpired() throws IOException {
        declare("any", "split", "");
        declare("picky", "split", READS);
        send("app", "split", "split", "{\"driverId\": 7}");
        send("app", "split", "split", FIRST_VERSION);
        String rejection = send("app", "split", "split", FIRST_VERSION.replace("ada", "eve"))
                .at("/rejection");

        DomNode section = open("/console" + rejection).querySelector(".rejected-content");

        assertThat(texts(section, ".diff thead th")).contains("Recorded by any", "Recorded by picky");
        assertThat(texts(section, ".changed td")).containsSubsequence("7", "\"eve\"", "\"ada\"", "\"eve\"");
        running.bean(JdbcTemplate.class)
                .update("update event_receipts_event set data = null, data_removed = true where event_id = 'split'");
        assertThat(open("/console" + rejection).asNormalizedText())
                .contains("The content that picky recorded has expired");
    }

    @Test
    void incidentShowsThatAReplayHasEndedInAConflict() throws IOException {
        declare("late", "late", READS);
        send("app", "late", "no-conflict", RENAMED);
        String rejection = send("app", "late", "late", "{\"schemaVersion\": 3, \"driverId\": \"bob\"}")
                .at("/rejection");
        declare("late", "late", READS + "versions: [1, 3]");
        send("app", "late", "late", FIRST_VERSION);
        assertThat(replay(rejection).reason()).isEqualTo("identity-conflict");

        HtmlPage page = openIncidentOfVersion3("late");

        assertThat(page.asNormalizedText())
                .contains("1 event of this incident is now rejected for the following reason. identity-conflict")
                .doesNotContain("Change the consumer", "There is a new version", "with the same id");
        assertThat(texts(page, ".changed th")).contains("/driverId");
        assertThat(texts(page, "#contact pre").get(0))
                .startsWith("Your event late ")
                .doesNotContain("no-conflict");
        assertThat(texts(open("/console" + rejection), ".rejected-content p small"))
                .containsExactly("identity-conflict");
    }

    @Test
    void correctionWithTheSameIdIsRecordedAlthoughItConflictsForAnotherConsumer() throws IOException {
        declare("strict-reader", "corrected", READS);
        send("app", "corrected", "changes-fare", "{\"fare\": 1}");
        send("app", "corrected", "keeps-fare", "{\"fare\": 1}");
        assertThat(texts(openIncidentOfMissingDriver("strict-reader", "corrected"), "#contact pre")
                        .get(0))
                .contains("with the same ids")
                .doesNotContain("409");
        declare("fares", "corrected", "reads: [{ field: fare, type: integer }]");
        send("app", "corrected", "changes-fare", "{\"fare\": 1}");
        send("app", "corrected", "keeps-fare", "{\"fare\": 1}");

        assertThat(texts(openIncidentOfMissingDriver("strict-reader", "corrected"), "#contact pre")
                        .get(0))
                .contains(
                        "with the same ids",
                        "A correction gets 409 if it changes what that consumer reads or filters by,",
                        "strict-reader records the correction nevertheless, so it needs no new id.");

        Response kept = send("app", "corrected", "keeps-fare", "{\"fare\": 1, \"driverId\": \"ada\"}");
        Response changed = send("app", "corrected", "changes-fare", "{\"fare\": 2, \"driverId\": \"bob\"}");
        assertThat(kept.status()).isEqualTo(201);
        assertThat(changed.status()).isEqualTo(409);
        ReceiverClient operator = running.client().asOperator("ada", "ada-password");
        assertThat(operator.get("/receipts?consumer=strict-reader").items())
                .map(receipt -> receipt.at("/projection/driverId").asString())
                .containsExactlyInAnyOrder("ada", "bob");
        running.runTasksOf("RejectionResolver");
        await().untilAsserted(() -> assertThat(operator.get("/rejections?consumer=strict-reader&resolution=open")
                        .items())
                .isEmpty());
    }

    @Test
    void correctionIsNotPromisedToAConsumerThatHasFilteredTheEvent() throws IOException {
        declare("widened", "widening", READS + "when: [/fare=2]");
        declare("bystander", "widening", "");
        send("app", "widening", "widening", "{\"fare\": 1}");
        declare("widened", "widening", READS);
        ReceiverClient operator = running.client().asOperator("ada", "ada-password");
        operator.postJson("/replays", """
                {"events": {"consumer": "widened"}}""");
        await().until(() ->
                !operator.get("/rejections?consumer=widened").items().isEmpty());

        assertThat(texts(openIncidentOfMissingDriver("widened", "widening"), "#contact pre")
                        .get(0))
                .contains("apply the correction by hand")
                .doesNotContain("nevertheless");
        assertThat(send("app", "widening", "widening", FIRST_VERSION).status()).isEqualTo(409);
    }

    @Test
    void adviceForOneEventWarnsOfTheConflictOnlyIfTheOtherConsumerGetsItsProducersEvents() throws IOException {
        declare("lonely", "single", READS);
        declare("neighbour", "kiosk", "single", "");
        send("app", "single", "single", "{}");
        assertThat(texts(openIncidentOfMissingDriver("lonely", "single"), "#contact pre")
                        .get(0))
                .endsWith("with the same id.");

        declare("neighbour", "app", "single", "");

        assertThat(texts(openIncidentOfMissingDriver("lonely", "single"), "#contact pre")
                        .get(0))
                .endsWith("lonely records the correction nevertheless, so it needs no new id.");
    }

    @Test
    void adviceWarnsOfTheConflictIfAnotherConsumerSubscribesToAnyTypeOfTheIncident() throws IOException {
        declare("rides", "ride.*", READS);
        declare("endings", "ride.ended", "");
        send("app", "ride.begun", "begun", "{}");
        send("app", "ride.ended", "ended", "{}");

        assertThat(texts(openIncidentOfMissingDriver("rides", "ride.begun"), "#contact pre")
                        .get(0))
                .contains("begun, ended", "A correction gets 409");
    }

    @Test
    void adviceForAViolatedSchemaWarnsOfTheConflictForAnotherConsumer() throws IOException {
        Files.writeString(Path.of(CONTRACTS.path(), "fare.json"), "{\"required\": [\"fare\"]}");
        declare("validating", "validated", "accepts: [{ version: 1, schema: fare.json }]");
        declare("lenient", "validated", "");
        send("app", "validated", "validated", FIRST_VERSION);

        HtmlPage page = open(
                "/console/incident?reason=data-violates-schema&schemaVersion=1&producer=app&consumer=validating&type=validated");

        assertThat(page.getElementById("fix").asNormalizedText())
                .contains("with the same ids", "A correction gets 409", "validating records the correction");
    }

    @Test
    void consumerWithoutATargetCountsTheEventsOfAReplay() throws IOException {
        declare("counted", "counted", READS);
        send("app", "counted", "c-1", FIRST_VERSION);
        String rejection =
                send("app", "counted", "c-2", FIRST_VERSION.replace("1", "3")).at("/rejection");
        declare("counted", "counted", READS + "versions: [1, 3]");

        replay(rejection);

        assertThat(texts(open("/console/consumer?id=counted"), ".facts span")).contains("2 recorded");
    }

    @Test
    void timelineDatesARejectionFromAReplayAfterItsConsumerHasSubscribed() throws IOException {
        declare("early", "dated", READS);
        declare("added", "another-type", READS);
        String rejection = send("app", "dated", "dated", RENAMED).at("/rejection");
        Instant added = running.bean(DatabaseClock.class).instant();
        declare("added", "dated", READS);

        replay(rejection);

        assertThat(findTimeOfRejection(rejection, "added")).isAfter(added);
        send("app", "dated", "dated", RENAMED);
        assertThat(findTimeOfRejection(rejection, "added")).isAfter(added);
        assertThat(findTimeOfRejection(rejection, "early")).isBefore(added);
    }

    /** The time of the consumer's first line in the timeline on a rejection's page. */
    private static Instant findTimeOfRejection(String rejection, String consumer) throws IOException {
        DomElement time = open("/console" + rejection)
                .getFirstByXPath("//ol[@class='timeline']/li[div/b='%s']/time".formatted(consumer));
        return Instant.parse(time.getAttribute("datetime"));
    }

    private static Response replay(String rejection) {
        return running.client().asOperator("ada", "ada-password").postJson(rejection + "/replay", "{}");
    }

    private static void declare(String consumer, String type, String keys) {
        declare(consumer, "app, kiosk", type, keys);
    }

    private static void declare(String consumer, String from, String type, String keys) {
        CONTRACTS.write(consumer, "id: %s\nfrom: [%s]\ntypes: ['%s']\n%s".formatted(consumer, from, type, keys));
        ContractDirectory.reload(running.bean(ContractRegistry.class));
    }

    private static Response send(String producer, String type, String id, String data) {
        String event = """
                {"specversion": "1.0", "id": "%s", "source": "urn:%s", "type": "%s", "data": %s}""";
        return running.client()
                .post(
                        "/events",
                        Map.of("Authorization", "Bearer " + producer, "Content-Type", "application/cloudevents+json"),
                        event.formatted(id, producer, type, data));
    }

    /** @param name of the consumer, and of its event type */
    private static HtmlPage openIncidentOfVersion3(String name) throws IOException {
        return open(
                "/console/incident?reason=schema-version-not-accepted&schemaVersion=3&producer=app&consumer=%1$s&type=%1$s"
                        .formatted(name));
    }

    private static HtmlPage openIncidentOfMissingDriver(String consumer, String type) throws IOException {
        return open("/console/incident?reason=missing-data-driverId&schemaVersion=1&producer=app&consumer=%s&type=%s"
                .formatted(consumer, type));
    }

    private static HtmlPage open(String path) throws IOException {
        return browser.getPage("http://localhost:" + running.port() + path);
    }

    private static List<String> texts(DomNode parent, String selector) {
        return parent.querySelectorAll(selector).stream()
                .map(DomNode::getTextContent)
                .toList();
    }
}
