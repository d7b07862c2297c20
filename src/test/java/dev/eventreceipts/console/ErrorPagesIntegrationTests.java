package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.Map;
import org.htmlunit.HttpMethod;
import org.htmlunit.WebClient;
import org.htmlunit.WebRequest;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A browser gets a page where a program gets a problem as JSON. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class ErrorPagesIntegrationTests {

    private static String database;
    private static RunningReceiver running;
    private static WebClient browser;

    @BeforeAll
    static void logIn() throws IOException {
        database = PostgresServer.newDatabase();
        running = RunningReceiver.start(database, "--spring.config.additional-location=classpath:secured.yaml");
        browser = Browsers.withoutScripts();
        browser.getOptions().setThrowExceptionOnFailingStatusCode(false);
        browser.getOptions().setPrintContentOnFailingStatusCode(false);
        HtmlPage login = open("/console");
        login.<HtmlInput>getElementByName("username").setValue("ada");
        login.<HtmlInput>getElementByName("password").setValue("ada-password");
        login.<HtmlButton>querySelector("main button").click();
    }

    @AfterAll
    static void stop() {
        browser.close();
        running.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/console/nothing",
                "/console/no/such/page",
                "/console/receipts/xyz",
                "/console/assets/none.css",
                "/admin"
            })
    void unknownAddressIsAPage(String path) throws IOException {
        assertPage(path, 404, "There is nothing at this address.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"})
    void errorPathIsAnUnknownAddress(String method) {
        ReceiverClient ada = running.client().asOperator("ada");

        Response response = ada.send(
                ada.request("/error").method(method, BodyPublishers.noBody()).build());

        assertThat(response.status()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/console/events?type%5B0%5D=1",
                "/console/events?type%5Ba%5D=1",
                "/console/events?type.a=1",
                "/console/activity?limit%5B0%5D=1",
                "/console/incident?reason%5B0%5D=1"
            })
    void indexedOrNestedParameterIsRejected(String path) throws IOException {
        assertPage(path, 400, "The name of a parameter must not contain");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /incident/replay  | type=LONG
            /incident/dismiss | producer=LONG&why=a&shownAt=2026-01-01T00:00:00Z
            /outbox           | decision=RETRY&consumer=LONG&all=true&seenAt=2026-01-01T00:00:00Z
            /outbox           | decision=DISMISS&consumer=a&all=true&resultVersion=1&seenAt=2026-01-01T00:00:00Z
            """)
    void invalidFormIsRejected(String path, String fields) throws IOException {
        String token = open("/console").<HtmlInput>getElementByName("_csrf").getValue();
        var form = new WebRequest(
                URI.create("http://localhost:" + running.port() + "/console" + path)
                        .toURL(),
                HttpMethod.POST);
        form.setRequestBody(fields.replace("LONG", "a".repeat(10_000)) + "&confirmed=true&reason=a&_csrf=" + token);

        assertThat(browser.loadWebResponse(form).getStatusCode()).isEqualTo(400);
    }

    @Test
    void programsAndProducersStillGetProblems() throws IOException {
        ReceiverClient ada = running.client().asOperator("ada");

        assertThat(ada.get("/admin").reason()).isEqualTo("not-found");
        assertThat(ada.post("/event", Map.of("Accept", "text/html"), "{}").reason())
                .isEqualTo("not-found");
        var connection = URI.create("http://localhost:" + running.port() + "/console/assets/none.css")
                .toURL()
                .openConnection();
        assertThat(connection.getContentType()).isEqualTo("application/problem+json");
    }

    /** Spring Session saves when the response is first written, and again at the end. Only the first save fails. */
    @ParameterizedTest
    @ValueSource(strings = {"/console", "/console/events", "/console/nothing", "/", "/receipts"})
    void sessionThatCannotBeSavedDuringTheResponseIsAnswered503(String path) throws IOException {
        PostgresServer.execute(database, """
                create sequence saves;
                alter table event_receipts_session add constraint fails_once check (nextval('saves') > 1) not valid""");
        try {
            assertPage(path, 503, "The database is unavailable.");
            assertThat(open("/console").asNormalizedText()).contains("Signed in as ada");
        } finally {
            PostgresServer.execute(database, "drop sequence saves cascade");
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void unavailableDatabaseIsAPage() throws IOException {
        String name = database.replaceFirst(".*/(\\w+).*", "$1");
        PostgresServer.execute(database.replace("/" + name, "/postgres"), """
                alter database %1$s allow_connections false;
                commit;
                select pg_terminate_backend(pid) from pg_stat_activity where datname = '%1$s'""".formatted(name));

        assertPage("/console", 503, "The database is unavailable.");
        Response withoutSession = running.client()
                .send(running.client()
                        .request("/receipts")
                        .header("Accept", "text/html")
                        .header("Authorization", ReceiverClient.basic("ada", "ada-password"))
                        .build());
        assertThat(withoutSession.text()).contains("<h1>The database is unavailable.");
    }

    private static void assertPage(String path, int status, String text) throws IOException {
        HtmlPage page = open(path);
        assertThat(page.getWebResponse().getStatusCode()).isEqualTo(status);
        assertThat(page.asNormalizedText()).contains(text, "Go to the overview");
    }

    private static HtmlPage open(String path) throws IOException {
        return browser.getPage("http://localhost:" + running.port() + path);
    }
}
