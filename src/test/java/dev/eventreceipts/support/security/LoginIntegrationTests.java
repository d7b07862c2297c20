package dev.eventreceipts.support.security;

import static dev.eventreceipts.support.security.Browser.click;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OpenIdProvider;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.RawHttp;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RoundRobin;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.security.crypto.bcrypt.BCrypt;

/** Two instances on one PostgreSQL behind round robin, with passwords and with single sign-on. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class LoginIntegrationTests {

    private static final String SECURED = "--spring.config.additional-location=classpath:secured.yaml";
    private static final String SESSION = "EVENT-RECEIPTS-SESSION";

    private static String url;
    private static JdbcTemplate database;
    private static OpenIdProvider provider;
    private static RunningReceiver first;
    private static RoundRobin balancer;
    private static ReceiverClient stranger;
    private static String console;

    private final Browser browser = new Browser();

    @BeforeAll
    static void start() throws IOException {
        url = PostgresServer.newDatabase();
        database = new JdbcTemplate(new DriverManagerDataSource(url, "postgres", "postgres"));
        provider = new OpenIdProvider();
        String[] settings =
                provider.settings(SECURED, RoundRobin.TRUST_PROXY, "--event-receipts.operators.eve.role=metrics");
        first = RunningReceiver.start(url, settings);
        balancer = new RoundRobin(first, RunningReceiver.start(url, settings));
        stranger = balancer.client();
        console = balancer.url() + "/console";

        // On a busy machine, the provider's first answers take longer than an instance waits for keys.
        ReceiverClient script = stranger.as(provider.bearer("ci", "support"));
        await().until(() -> script.get("/receipts").status() == 200
                && script.get("/receipts").status() == 200);
    }

    @AfterEach
    void closeBrowser() {
        browser.close();
    }

    @AfterAll
    static void stop() {
        balancer.close();
        provider.close();
    }

    private HtmlPage signOn(String page, String name, String... roles) throws IOException {
        provider.willLogIn(name, roles);
        return click(browser.open(page), "single sign-on");
    }

    private static int statusWith(String cookie, ReceiverClient receiver) {
        return receiver.send(
                        receiver.request("/receipts").header("Cookie", cookie).build())
                .status();
    }

    private static Response startReplay(ReceiverClient receiver) {
        return receiver.postJson("/replays", "{\"rejections\":{}}");
    }

    @Test
    void loginAndLogoutHoldOnBothInstances() throws IOException {
        for (int i = 0; i < 5; i++) {
            HtmlPage page = browser.logIn(console, "ada");
            assertThat(page.asNormalizedText()).contains("Signed in as ada");
            String cookie = browser.cookie(SESSION);
            assertThat(List.of(statusWith(cookie, stranger), statusWith(cookie, stranger)))
                    .containsOnly(200);

            assertThat(click(page, "Sign out").asNormalizedText()).contains("You are signed out");
            assertThat(List.of(statusWith(cookie, stranger), statusWith(cookie, stranger)))
                    .containsOnly(401);
        }
    }

    @Test
    void signInWithAPasswordIsLogged(CapturedOutput log) throws IOException {
        browser.logIn(console, "bob");

        assertThat(log).containsPattern("bob has signed in to the console from \\d");
    }

    @Test
    void signInAtTheIdentityProviderIsLoggedInOneLine(CapturedOutput log) throws IOException {
        signOn(console, "joan\nclarke", "support");

        assertThat(log).contains("joan clarke has signed in to the console");
    }

    /** The values in Base64 are {@code /%zz}, {@code /?%zz}, {@code http://a:b} and a NUL. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Cookie: REDIRECT_URI=",
                "Cookie: EVENT-RECEIPTS-SESSION=",
                "Cookie: EVENT-RECEIPTS-CSRF=",
                "Cookie: EVENT-RECEIPTS-LOGIN=a.b.",
                "Authorization: Basic ",
                "Authorization: Bearer ",
                "X-XSRF-TOKEN: ",
                "Accept: ",
                "Accept: text/html;charset=",
                "Accept-Language: ",
                "Content-Type: ",
                "Content-Type: text/plain;charset=",
                "Origin: ",
                "Sec-Fetch-Site: ",
                "HX-Request: ",
                "Range: bytes=",
                "If-None-Match: ",
                "If-Modified-Since: ",
                "Forwarded: host=",
                "X-Forwarded-For: ",
                "X-Forwarded-Host: ",
                "X-Forwarded-Proto: ",
                "X-Forwarded-Proto: https\r\nX-Forwarded-Port: ",
                "traceparent: ",
                "baggage: "
            })
    void malformedHeaderBeforeALoginCausesNoErrorAndNoStackTrace(String header, CapturedOutput log) {
        List<String> failed = new ArrayList<>();
        for (String line : List.of(
                "GET /console",
                "GET /console/login",
                "POST /console/login",
                "GET /console/login/oidc",
                "GET /console/login/oidc/callback?state=a&error=b",
                "GET /console/assets/icon.svg",
                "GET /receipts",
                "GET /actuator/health/liveness",
                "OPTIONS /events")) {
            for (String value : List.of(
                    "",
                    "LyV6eg==",
                    "Lz8leno=",
                    "aHR0cDovL2E6Yg==",
                    "AA==",
                    "%zz{[",
                    "*/*",
                    "-9",
                    "multipart/form-data")) {
                int start = log.getAll().length();
                int status = RawHttp.status(RawHttp.exchange(
                        first.port(), line + " HTTP/1.1\r\nHost: localhost\r\n" + header + value + "\r\n\r\n"));
                if (status >= 500 || log.getAll().substring(start).contains("\tat ")) {
                    failed.add(line + " with " + header + value);
                }
            }
        }

        assertThat(failed).isEmpty();
    }

    @Test
    void singleSignOnLeadsBackToThePageAndLogsOutAtTheProvider() throws IOException {
        HtmlPage page = signOn(console + "/events?type=a", "grace", "staff", "on-call");
        assertThat(page.getUrl()).hasToString(console + "/events?type=a");
        assertThat(page.asNormalizedText()).contains("Signed in as grace");
        assertThat(page.getWebResponse().getResponseHeaderValue("Content-Security-Policy"))
                .endsWith("form-action 'self'");

        String csrf = page.querySelector("footer [name=_csrf]")
                .getAttributes()
                .getNamedItem("value")
                .getNodeValue();
        String cookie = browser.cookie(SESSION);
        Response logout = stranger.post(
                "/console/logout?_csrf=" + csrf,
                Map.of("Cookie", cookie + "; " + browser.cookie("EVENT-RECEIPTS-CSRF")),
                "");
        assertThat(logout.status())
                .as("form-action forbids a redirect to another origin")
                .isEqualTo(200);
        assertThat(logout.text())
                .contains("content=\"0; url=" + provider.issuer() + "/endsession?id_token_hint=")
                .contains("post_logout_redirect_uri=" + console + "/login");
        assertThat(statusWith(cookie, stranger)).isEqualTo(401);
    }

    @Test
    void claimDecidesTheRoleInTheConsole(CapturedOutput log) throws IOException {
        assertThat(signOn(console, "mallory", "staff", "monitoring").asNormalizedText())
                .contains("Your account has no role here");
        assertThat(log).contains("the claim realm_access.roles of mallory has no value");
        assertThat(browser.status(balancer.url() + "/receipts")).isEqualTo(401);

        assertThat(signOn(console, "sam", "support").asNormalizedText()).contains("Signed in as sam");
        assertThat(stranger.post("/replays", Map.of("Cookie", browser.cookie(SESSION)), "{}")
                        .status())
                .isEqualTo(403);
    }

    @Test
    void answerOfTheProviderCountsOnlyInTheBrowserThatAsked() throws IOException {
        String authorize = stranger.get("/console/login/oidc").headers().get("Location");
        assertThat(authorize)
                .contains(
                        "scope=openid%20profile%20email&",
                        "code_challenge=", "redirect_uri=" + console + "/login/oidc/callback");

        assertThat(browser.open(authorize).asNormalizedText()).contains("Single sign-on failed");
    }

    @Test
    void failedLoginsOfAStrangerDoNotFillTheLog(CapturedOutput log) {
        for (int i = 0; i < 60; i++) {
            stranger.get("/console/login/oidc/callback?error=made-up&state=" + i);
        }

        assertThat(log.getAll().lines().filter(line -> line.contains("Single sign-on failed")))
                .hasSizeBetween(1, 30);
    }

    @Test
    void apiAcceptsTokensAndTheClaimDecidesTheRole() {
        assertThat(startReplay(stranger.as(provider.bearer("ci", "on-call"))).status())
                .isEqualTo(202);
        ReceiverClient support = stranger.as(provider.bearer("sam", "support"));
        assertThat(support.get("/receipts").status()).isEqualTo(200);
        assertThat(startReplay(support).status()).isEqualTo(403);
        assertThat(stranger.as(provider.bearer("mallory", "staff"))
                        .get("/receipts")
                        .status())
                .isEqualTo(403);
        assertThat(support.binary("x", ReceiverClient.data(1, "paid")).status()).isEqualTo(401);
    }

    @Test
    void apiRejectsTokensThatAreNotMadeForIt() {
        Map<String, Object> claims = OpenIdProvider.claims("ci", "on-call");
        Map<String, Object> idToken = new HashMap<>(claims);
        idToken.put("nonce", "1");
        String valid = provider.bearer("ci", "on-call");
        for (String token : List.of(
                provider.bearer("staff", "another-application", claims, 300),
                provider.bearer("customers", OpenIdProvider.CLIENT, claims, 300),
                provider.bearer("staff", OpenIdProvider.CLIENT, claims, -300),
                provider.bearer("staff", OpenIdProvider.CLIENT, idToken, 300),
                valid.replaceFirst("[^.]+$", "AAAA"),
                "Bearer shop-token",
                "Bearer a b")) {
            assertThat(stranger.as(token).get("/receipts").line()).as(token).isEqualTo("401  unauthorized");
        }
    }

    @Test
    void roleMetricsReadsMetricsAndHealthAlone() {
        for (String credentials :
                List.of(ReceiverClient.basic("eve", "eve-password"), provider.bearer("prometheus", "monitoring"))) {
            ReceiverClient monitor = stranger.as(credentials);
            assertThat(List.of("/actuator/prometheus", "/actuator/metrics/jvm.threads.live", "/actuator/health"))
                    .allMatch(path -> monitor.get(path).status() == 200);
            assertThat(List.of("/receipts", "/rejections", "/events.jsonl", "/audit", "/consumers", "/actuator/info"))
                    .allMatch(path -> monitor.get(path).status() == 403);
            assertThat(monitor.postJson("/contracts/check", "id: x").status()).isEqualTo(403);
        }
        assertThat(stranger.asOperator("bob").get("/actuator/prometheus").status())
                .isEqualTo(200);
    }

    /** These are the settings of the Helm chart. On Linux, 127.0.0.2 stands for the address of the pod. */
    @Test
    void managementPortServesProbesAndMetricsAndNothingElse() throws IOException {
        int port = PackagedReceiver.freePort();
        try (RunningReceiver running = RunningReceiver.start(
                url,
                SECURED,
                RoundRobin.TRUST_PROXY,
                "--event-receipts.operators.eve.role=metrics",
                "--server.address=0.0.0.0",
                "--management.server.port=" + port)) {
            assertThat(browser.status("http://127.0.0.2:" + port + "/actuator/health/liveness"))
                    .isEqualTo(200);
            ReceiverClient management = new ReceiverClient(port);
            await().until(() -> management.get("/actuator/health/readiness").status() == 200);
            assertThat(management.get("/actuator/prometheus").status()).isEqualTo(401);
            assertThat(management.asOperator("eve").get("/actuator/prometheus").text())
                    .contains("event_receipts_");
            assertThat(management
                            .asOperator("ada")
                            .withoutValidation()
                            .get("/receipts")
                            .status())
                    .isEqualTo(404);
            assertThat(running.client()
                            .asOperator("eve")
                            .get("/actuator/prometheus")
                            .status())
                    .isEqualTo(404);
        }
    }

    /** The Helm chart publishes /webhooks/, and not every Ingress controller normalizes paths. */
    @Test
    void dotSegmentsBelowWebhooksDoNotReachOperatorsAddresses() throws IOException {
        for (String up : List.of("..", "%2e%2e", "..;")) {
            for (String path : List.of("/receipts", "/console/login", "/actuator/prometheus")) {
                try (RawHttp client = new RawHttp(first.port())) {
                    client.send("GET /webhooks/%s%s HTTP/1.0\r\nHost: a\r\nAuthorization: %s\r\n\r\n"
                            .formatted(up, path, ReceiverClient.basic("ada", "ada-password")));
                    assertThat(RawHttp.status(client.response())).as(up + path).isBetween(400, 404);
                }
            }
        }
    }

    @Test
    void scriptsAndStrangersLeaveNoSessions() {
        database.execute("delete from event_receipts_session");

        stranger.asOperator("ada").get("/receipts");
        stranger.as(provider.bearer("ci", "on-call")).get("/receipts");
        List.of("/receipts", "/console", "/console/login", "/console/login/oidc", "/console/login/oidc/callback?code=1")
                .forEach(stranger::get);
        assertThat(stranger.get("/console/login/other").status()).isEqualTo(404);
        assertThat(statusWith(SESSION + "=AAAA", stranger)).isEqualTo(401);

        assertThat(database.queryForList("select * from event_receipts_session"))
                .isEmpty();
    }

    @Test
    void sessionEndsAfterTwelveHoursAlthoughItIsUsed() throws IOException {
        signOn(console, "grace", "on-call");
        database.execute("update event_receipts_session set creation_time = creation_time - 12 * 3600 * 1000");

        assertThat(browser.open(console).getUrl()).hasPath("/console/login");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingInTheTablesIsEnoughToSignIn(boolean usesSingleSignOn) throws IOException {
        database.execute("delete from event_receipts_session");
        HtmlPage page = usesSingleSignOn ? signOn(console, "grace", "on-call") : browser.logIn(console, "ada");
        assertThat(page.asNormalizedText()).contains("Signed in as");
        String cookie = browser.cookie(SESSION);

        String stored = database.queryForList("""
                select primary_id, session_id, encode(attribute_bytes, 'escape')
                from event_receipts_session, event_receipts_session_attributes""").toString();

        assertThat(stored).doesNotContain(cookie.substring(cookie.length() - 30), "ada-password", "$2a$", "$2y$");
        String id = database.queryForObject("select session_id from event_receipts_session", String.class);
        assertThat(statusWith(SESSION + "=" + id, stranger)).isEqualTo(401);
        // An RS256 signature has 342 characters, after which the serialized session goes on.
        List<String> tokens = Pattern.compile("eyJ[\\w-]+\\.[\\w-]+\\.[\\w-]{342}")
                .matcher(stored)
                .results()
                .map(MatchResult::group)
                .toList();
        assertThat(tokens)
                .hasSize(usesSingleSignOn ? 1 : 0)
                .allSatisfy(token -> assertThat(
                                stranger.as("Bearer " + token).get("/receipts").status())
                        .isEqualTo(401));
        assertThat(statusWith(cookie, stranger)).isEqualTo(200);
    }

    @Test
    void sessionThatCannotBeDeserializedLeadsToTheLogin() throws IOException {
        browser.logIn(console, "ada");
        database.execute("update event_receipts_session_attributes set attribute_bytes = 'from another release'");

        assertThat(browser.open(console).getUrl()).hasPath("/console/login");
        assertThat(browser.<HtmlPage>logIn(console, "ada").asNormalizedText()).contains("Signed in as ada");
    }

    @Test
    void expiredSessionsAreRemoved() throws IOException {
        browser.logIn(console, "ada");
        database.execute("update event_receipts_session set expiry_time = 0");

        first.bean(SessionFilter.class).removeExpired();

        assertThat(database.queryForList("select * from event_receipts_session_attributes"))
                .isEmpty();
    }

    @Test
    void sessionThatCannotBeReadIsAnswered503() throws IOException {
        browser.logIn(console, "ada");
        database.execute("alter table event_receipts_session rename to away");
        try {
            assertThat(browser.status(console)).isEqualTo(503);
        } finally {
            database.execute("alter table away rename to event_receipts_session");
        }
        assertThat(browser.open(console).asNormalizedText()).contains("Signed in as ada");
    }

    @Test
    void sessionEndsWhenItsOperatorsSettingsChange() throws IOException {
        browser.logIn(console, "ada");
        String ada = browser.cookie(SESSION);
        try (Browser other = new Browser();
                RunningReceiver changed = RunningReceiver.start(
                        url,
                        provider.settings(
                                SECURED,
                                "--event-receipts.operators.ada.role=viewer",
                                "--event-receipts.oidc.base-url=https://receipts.example/"))) {
            other.logIn(console, "bob");

            assertThat(statusWith(ada, changed.client())).isEqualTo(401);
            assertThat(statusWith(other.cookie(SESSION), changed.client())).isEqualTo(200);
            assertThat(changed.client().get("/console/login/oidc").headers().get("Location"))
                    .contains("redirect_uri=https://receipts.example/console/login/oidc/callback");
        }
    }

    @Test
    void sessionEndsWhenItsOperatorsPasswordChanges() throws IOException {
        browser.logIn(console, "ada");
        String ada = browser.cookie(SESSION);
        String password = "--event-receipts.operators.ada.password=" + BCrypt.hashpw("new", BCrypt.gensalt(4));
        try (RunningReceiver changed = RunningReceiver.start(url, provider.settings(SECURED, password))) {
            assertThat(statusWith(ada, stranger)).isEqualTo(200);
            assertThat(statusWith(ada, changed.client())).isEqualTo(401);
        }
    }

    @Test
    void clientSecretIsReadFromAConfigTreeAtStartup(@TempDir Path secrets) throws IOException {
        Files.writeString(secrets.resolve("event-receipts.oidc.client-secret"), "secret-in-a-file\n");
        try (OpenIdProvider own = new OpenIdProvider();
                RunningReceiver running = RunningReceiver.start(
                        url, own.settings("--spring.config.import=configtree:" + secrets + "/"))) {
            click(browser.open("http://127.0.0.1:" + running.port() + "/console/login"), "single sign-on");

            assertThat(own.takeClientCredentials()).isEqualTo("receipts:secret-in-a-file");
        }
    }

    @Test
    void unreachableProviderBlocksNeitherStartupNorDeliveriesNorPasswords(CapturedOutput log) throws IOException {
        String nowhere = "http://127.0.0.1:" + PackagedReceiver.freePort();
        try (RunningReceiver running = RunningReceiver.start(url, OpenIdProvider.settingsFor(nowhere, SECURED))) {
            Map<String, String> headers =
                    EventBuilder.order().source("urn:checkout:shop:1").headers();
            ReceiverClient shop = running.client().as("Bearer shop-token");
            assertThat(shop.post("/events", headers, ReceiverClient.data(1, "paid"))
                            .status())
                    .isEqualTo(201);

            String own = "http://127.0.0.1:" + running.port() + "/console";
            assertThat(click(browser.open(own), "single sign-on").asNormalizedText())
                    .contains("identity provider is unavailable");
            assertThat(log).contains("Check event-receipts.oidc.issuer");
            String token = provider.bearer("staff", OpenIdProvider.CLIENT, Map.of("iss", nowhere), 300);
            assertThat(running.client().as(token).get("/receipts").status()).isEqualTo(503);
            assertThat(browser.<HtmlPage>logIn(own, "ada").asNormalizedText()).contains("Signed in as ada");
        }
    }

    @Test
    void exportsAreInTheAuditLog() throws IOException {
        ReceiverClient sam = stranger.as(provider.bearer("sam", "support"));
        assertThat(sam.get("/events.jsonl?type=a&source=" + "x".repeat(5_000)).status())
                .isEqualTo(200);
        signOn(console, "grace", "support");
        assertThat(browser.status(console + "/events?type=b&consumer=&export=csv"))
                .isEqualTo(200);

        assertThat(sam.get("/audit?action=export").items())
                .map(entry -> String.join(
                        " ",
                        entry.path("operator").asString(),
                        entry.path("target").asString(),
                        entry.path("outcome").asString()))
                .containsExactly(
                        "grace /console/events type=b", "sam /events.jsonl type=a, source=" + "x".repeat(5_000));
        assertThat(browser.open(console + "/activity").getAnchors())
                .filteredOn(link -> link.getTextContent().equals("exported a list"))
                .map(link -> link.getHrefAttribute())
                .containsExactly("/console/events", "/console/events");
    }
}
