package dev.eventreceipts.support.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.standardwebhooks.Webhook;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.RawHttp;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.Together;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.htmlunit.Page;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlForm;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.servlet.handler.MappedInterceptor;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/** Who may deliver, read and act. */
@Tag("slow")
class SecurityIntegrationTests {

    private static final String PREVIEW = "{\"rejections\":{}}";

    private static final String OLD_SECRET = "whsec_sjumX3w995WBHLBh2qfdGkgal9UnW2iw";
    private static final String NEW_SECRET = "whsec_0SLKqzAPpnYQthqA/bgZwDEm50WzaYxU";

    private static final String VAULT_SECRET = "whsec_cZ/hExjxKsS9dQMVCJCTqigWzulJqfKd";

    private static String event(String source, String id) {
        return """
                {"specversion":"1.0","id":"%s","source":"%s","type":"%s","subject":"order-104","data":%s}""".formatted(id, source, ReceiverClient.TYPE, ReceiverClient.data(1, "paid"));
    }

    private static Response post(ReceiverClient receiver, String path, String body, String... headers) {
        Map<String, String> all = new HashMap<>(Map.of("Content-Type", "application/json"));
        for (int i = 0; i < headers.length; i += 2) {
            all.put(headers[i], headers[i + 1]);
        }
        return receiver.post(path, all, body);
    }

    /** With the credentials of {@code secured.yaml}. */
    @Nested
    @ExtendWith(OutputCaptureExtension.class)
    class WithCredentials {

        private static RunningReceiver running;
        private static ReceiverClient stranger;
        private static ReceiverClient ada;
        private static ReceiverClient bob;

        @BeforeAll
        static void start() {
            running = RunningReceiver.start(
                    OnH2.Database.newDatabase(),
                    "--spring.config.additional-location=classpath:secured.yaml",
                    "--server.request.header.forwarded.strategy=web-server",
                    "--event-receipts.producers.github.secrets=made-up-secret");
            stranger = running.client();
            ada = stranger.asOperator("ada");
            bob = stranger.asOperator("bob");
        }

        @AfterAll
        static void stop() {
            running.close();
        }

        private static Response deliver(String body, String... headers) {
            String[] all = Stream.concat(Stream.of("Content-Type", "application/cloudevents+json"), Stream.of(headers))
                    .toArray(String[]::new);
            return post(stranger, "/events", body, all);
        }

        private static Response batch(String token, String... events) {
            return post(
                    stranger.as("Bearer " + token),
                    "/events",
                    "[" + String.join(",", events) + "]",
                    "Content-Type",
                    "application/cloudevents-batch+json");
        }

        private static String[] signed(String secret, long time, String body) throws Exception {
            return new String[] {
                "webhook-id", "msg_1",
                "webhook-timestamp", Long.toString(time),
                "webhook-signature", new Webhook(secret).sign("msg_1", time, body)
            };
        }

        private static void assertNothingIsStored(String id) {
            assertThat(ada.get("/receipts?id=" + id).items()).isEmpty();
            assertThat(ada.get("/rejections?id=" + id).items()).isEmpty();
        }

        // producers

        @Test
        void tokenIdentifiesTheProducer() {
            String id = ReceiverClient.newId();
            String event = event("urn:checkout:shop:1", id);
            assertThat(deliver(event, "Authorization", "Bearer shop-token").at("/receipts/0/producer"))
                    .isEqualTo("shop");
            assertThat(post(
                                    stranger,
                                    "/events?a=b&access_token=shop-token",
                                    event,
                                    "Content-Type",
                                    "application/cloudevents+json")
                            .line())
                    .isEqualTo("200 duplicate-or-replay-suppressed");
        }

        @ParameterizedTest
        @ValueSource(strings = {"", "Bearer", "Bearer wrong-token", "Basic wrong-token", "shop-token"})
        void wrongTokenIsRejectedBeforeTheBodyIsSent(String authorization, CapturedOutput log) {
            String response = RawHttp.exchange(
                    running.port(), """
                    POST /events HTTP/1.1
                    Host: localhost
                    Expect: 100-continue
                    Authorization: %s
                    Content-Type: application/cloudevents+json
                    Content-Length: 100

                    """.formatted(authorization).replace("\n", "\r\n"));
            assertThat(response)
                    .startsWith("HTTP/1.1 401 ")
                    .contains("WWW-Authenticate: Bearer", "\"reason\":\"unauthorized\"");
            assertThat(log).doesNotContain("wrong-token", "shop-token");
        }

        @Test
        void rejectedProducersLeaveNothing() {
            String id = ReceiverClient.newId();
            assertThat(deliver(event("urn:checkout:shop:1", id)).line()).isEqualTo("401  unauthorized");
            assertThat(deliver(event("urn:checkout:till:1", id), "Authorization", "Bearer shop-token")
                            .line())
                    .isEqualTo("403 rejected source-not-allowed");
            assertThat(batch("shop-token", event("urn:checkout:shop:1", id), event("urn:checkout:till:1", id))
                            .line())
                    .isEqualTo("403 rejected source-not-allowed");
            assertNothingIsStored(id);
        }

        @Test
        void signatureIdentifiesTheProducerWhileItRotatesItsSecret() throws Exception {
            String event = event("urn:checkout:payments:1", ReceiverClient.newId());
            long now = Instant.now().getEpochSecond();
            assertThat(deliver(event, signed(OLD_SECRET, now, event)).at("/receipts/0/producer"))
                    .isEqualTo("payments");
            String[] twice = signed(NEW_SECRET, now, event);
            twice[5] = "v1,AAAA v1a,AAAA " + twice[5];
            assertThat(deliver(event, twice).status()).isEqualTo(200);
        }

        @Test
        void signatureIsValidForFiveMinutesAndOnlyForItsBody() throws Exception {
            String id = ReceiverClient.newId();
            String event = event("urn:checkout:payments:1", id);
            long now = Instant.now().getEpochSecond();
            assertThat(deliver(event, signed(OLD_SECRET, now - 310, event)).status())
                    .isEqualTo(401);
            assertThat(deliver(event, signed(OLD_SECRET, now + 310, event)).status())
                    .isEqualTo(401);
            assertThat(deliver(event.replace("paid", "sent"), signed(OLD_SECRET, now, event))
                            .status())
                    .isEqualTo(401);
            assertThat(deliver(event, signed(VAULT_SECRET, now, event)).status())
                    .as("the secret of another producer, who needs a token as well")
                    .isEqualTo(401);
            assertNothingIsStored(id);
            assertThat(deliver(event, signed(OLD_SECRET, now - 310, event)).at("/detail"))
                    .isEqualTo(
                            "The signature is too old, or from the future: check the sender's clock and the receiver's.");
        }

        /** They are in headers there, which nobody has signed. */
        @Test
        void signatureDoesNotProveTheAttributesOfBinaryMode() throws Exception {
            Map<String, String> headers =
                    EventBuilder.order().source("urn:checkout:payments:1").headers();
            String data = ReceiverClient.data(1, "paid");
            String[] signature = signed(OLD_SECRET, Instant.now().getEpochSecond(), data);
            for (int i = 0; i < signature.length; i += 2) {
                headers.put(signature[i], signature[i + 1]);
            }
            assertThat(stranger.post("/events", headers, data).status()).isEqualTo(401);
        }

        @Test
        void producerWithTokenAndKeyNeedsBoth() throws Exception {
            String event = event("urn:checkout:vault:1", ReceiverClient.newId());
            String[] signature = signed(VAULT_SECRET, Instant.now().getEpochSecond(), event);
            assertThat(deliver(event, signature).status()).isEqualTo(401);
            assertThat(deliver(event, "Authorization", "Bearer vault-token").status())
                    .isEqualTo(401);
            String[] both = Stream.concat(Stream.of("Authorization", "Bearer vault-token"), Stream.of(signature))
                    .toArray(String[]::new);
            assertThat(deliver(event, both).status()).isEqualTo(201);
        }

        /** Its rate is 60 events a minute. */
        @Test
        void producerWaitsAfterABatchThatExceedsItsRate() {
            String[] events = Stream.generate(() -> event("urn:checkout:till:1", ReceiverClient.newId()))
                    .limit(100)
                    .toArray(String[]::new);
            assertThat(batch("till-token", events).status()).isEqualTo(200);

            String id = ReceiverClient.newId();
            Response late = deliver(event("urn:checkout:till:1", id), "Authorization", "Bearer till-token");
            assertThat(late.line()).isEqualTo("429  too-many-requests");
            assertThat(Integer.parseInt(late.headers().get("Retry-After"))).isBetween(30, 100);
            assertNothingIsStored(id);
            assertThat(deliver(event("urn:checkout:shop:1", id), "Authorization", "Bearer shop-token")
                            .status())
                    .isEqualTo(201);
        }

        /** Deliveries have metrics of their own. */
        @Test
        void deliveriesAreNotObservedAsRequests() {
            deliver(event("urn:checkout:shop:1", ReceiverClient.newId()), "Authorization", "Bearer shop-token");
            ada.get("/receipts");
            String metric = "/actuator/metrics/http.server.requests?tag=method:";
            assertThat(ada.get(metric + "GET&tag=uri:/receipts").status()).isEqualTo(200);
            assertThat(ada.get(metric + "POST&tag=uri:/events").status()).isEqualTo(404);
        }

        /** A proxy that publishes only the producers' paths passes all of these on. */
        @ParameterizedTest
        @CsvSource({
            "/events, 405",
            "/events/, 405",
            "/events//, 400",
            "/webhooks/, 404",
            "/%65vents, 400",
            "/webho%6Fks/github, 400"
        })
        void producersPathsDoNotRevealWhetherAPasswordIsCorrect(String path, int status) {
            assertThat(List.of(ada, stranger, stranger.asOperator("ada", "guess")))
                    .map(client -> client.withoutValidation().get(path).status())
                    .containsOnly(status);
        }

        // operators

        @ParameterizedTest
        @ValueSource(strings = {"/contracts/check", "/replays/preview", "/console/login"})
        void multipartIsAnUnsupportedMediaType(String path) {
            assertThat(post(ada, path, "--a--", "Content-Type", "Multipart/form-data; boundary=a")
                            .status())
                    .isEqualTo(415);
        }

        @Test
        void pageWhoseAddressDoesNotFitACookieLeadsToTheLogin() {
            assertThat(stranger.get("/console?a=" + "1".repeat(7_000)).status()).isEqualTo(302);
        }

        @Test
        void addressThatReachesTheLimitIsLoggedOnce(CapturedOutput log) {
            for (int i = 0; i < 15; i++) {
                getAsEve("192.0.2.4", "guess-" + i);
            }

            assertThat(log).containsOnlyOnce("192.0.2.4 has reached the limit").doesNotContain("guess-");
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "/",
                    "/receipts",
                    "/events",
                    "/event-history",
                    "/events.jsonl",
                    "/rejections",
                    "/replays",
                    "/audit",
                    "/console",
                    "/console/events?outcome=rejected",
                    "/console/assets/../rejections",
                    "/actuator/health",
                    "/actuator/health/readiness/ledger",
                    "/actuator/prometheus",
                    "/v3/api-docs",
                    "/error",
                    "//receipts",
                    "/receipts;x=y",
                    "/%72eceipts"
                })
        void strangersSeeNothing(String path) {
            for (String method : List.of("GET", "HEAD", "POST", "PUT", "DELETE")) {
                String response = RawHttp.exchange(
                        running.port(),
                        method + " " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n");
                assertThat(RawHttp.status(response)).as(response).isIn(302, 400, 401, 403, 405);
                assertThat(response).doesNotContain("Set-Cookie: EVENT-RECEIPTS-SESSION");
            }
        }

        @Test
        void trailingSlashChangesNeitherTheAnswerNorWhoMayAsk() {
            Map<String, String> headers =
                    EventBuilder.order().source("urn:checkout:shop:1").headers();
            String data = ReceiverClient.data(1, "paid");
            ReceiverClient stranger = running.client();

            assertThat(stranger.post("/events/", headers, data).status()).isEqualTo(401);
            assertThat(stranger.as("Bearer shop-token")
                            .post("/events/", headers, data)
                            .status())
                    .isEqualTo(201);
            assertThat(stranger.get("/event-history/?source=a&id=b").status()).isEqualTo(401);
            assertThat(stranger.get("/receipts/").status()).isEqualTo(401);
            assertThat(stranger.get("/console/").status()).isEqualTo(302);
            assertThat(stranger.get("/console/login/").status()).isEqualTo(200);
        }

        @Test
        void probesNeedNoCredentials() {
            assertThat(stranger.get("/actuator/health/liveness").text()).isEqualTo("{\"status\":\"UP\"}");
            assertThat(stranger.get("/actuator/health/readiness").text()).isEqualTo("{\"status\":\"UP\"}");
        }

        @Test
        void viewerReadsTimelineTrafficAndDownloadsButAProducerDoesNot() {
            ReceiverClient shop = running.client().as("Bearer shop-token");
            String receipt = deliver(
                            event("urn:checkout:shop:1", ReceiverClient.newId()), "Authorization", "Bearer shop-token")
                    .at("/receipts/0/href");
            deliver(
                    event("urn:checkout:shop:1", ReceiverClient.newId()).replace(ReceiverClient.TYPE, "unknown"),
                    "Authorization",
                    "Bearer shop-token");
            String rejection = bob.get("/rejections?type=unknown").at("/items/0/href");

            for (String path : List.of(
                    "/timeline",
                    "/traffic",
                    receipt + "/curl",
                    receipt + "/cloudevent",
                    rejection + "/curl",
                    rejection + "/cloudevent")) {
                assertThat(bob.get(path).status()).as(path).isEqualTo(200);
                assertThat(bob.get(path).text()).doesNotContain("shop-token");
                assertThat(shop.get(path).status()).as(path).isEqualTo(401);
            }
            assertThat(bob.get("/traffic").items().findValuesAsString("producer"))
                    .contains("shop");
        }

        @Test
        void roleDecidesWhetherAnOperatorMayMakeChanges() {
            assertThat(bob.get("/receipts").status()).isEqualTo(200);
            assertThat(post(bob, "/contracts/check", "id: x").line()).isEqualTo("400  invalid-contract");
            Response rejected = post(bob, "/replays", "{}");
            assertThat(rejected.line()).isEqualTo("403  forbidden");
            assertThat(rejected.at("/instance")).isEqualTo("/replays");
            assertThat(post(ada, "/replays", "{}").status()).isEqualTo(400);
            assertThat(post(bob, "/erasures", "{}").status()).isEqualTo(403);
            assertThat(post(ada, "/erasures", "{}").status()).isEqualTo(400);
        }

        @Test
        void viewerMayPreview() {
            assertThat(post(bob, "/replays/preview", PREVIEW).status()).isEqualTo(200);
            assertThat(post(bob, "/erasures/preview", "{\"subject\":\"a\"}").status())
                    .isEqualTo(200);
        }

        @Test
        void operatorIsNoProducerAndProducerIsNoOperator() {
            assertThat(post(ada, "/events", event("urn:checkout:shop:1", "x")).status())
                    .isEqualTo(401);
            Response rejected = stranger.as("Bearer shop-token").get("/receipts");
            assertThat(rejected.line()).isEqualTo("401  unauthorized");
            assertThat(rejected.headers().get("WWW-Authenticate")).startsWith("Basic ");
        }

        /** Browsers remember passwords, and send them with the requests of any page. */
        @ParameterizedTest
        @CsvSource({"Origin, http://evil.example", "Origin, null", "Sec-Fetch-Site, same-site"})
        void pagesOfOtherSitesCannotAct(String header, String value) {
            assertThat(post(ada, "/replays/preview", PREVIEW, header, value).line())
                    .isEqualTo("403  forbidden");
        }

        private static Response getAsEve(String address, String password) {
            return stranger.send(stranger.request("/receipts")
                    .header("X-Forwarded-For", address)
                    .header("Authorization", ReceiverClient.basic("eve", password))
                    .build());
        }

        @Test
        void guessesLockOutTheirOwnAddressButNoOther() throws InterruptedException {
            assertThat(Together.times(
                            20, i -> getAsEve("192.0.2.1", "eve-password").status()))
                    .containsOnly(200);

            assertThat(Together.times(
                            20, i -> getAsEve("192.0.2.1", "guess-" + i).status()))
                    .containsOnly(401, 429)
                    .filteredOn(status -> status == 401)
                    .hasSize(10);

            Response right = getAsEve("192.0.2.1", "eve-password");
            assertThat(right.line()).isEqualTo("429  too-many-requests");
            assertThat(Integer.parseInt(right.headers().get("Retry-After"))).isBetween(1, 60);
            assertThat(getAsEve("192.0.2.2", "eve-password").status()).isEqualTo(200);
        }

        @Test
        void loginFormLimitsGuessesAlsoForUnknownNames() throws IOException {
            try (WebClient browser = Browsers.withoutScripts()) {
                browser.getOptions().setThrowExceptionOnFailingStatusCode(false);
                browser.addRequestHeader("X-Forwarded-For", "192.0.2.3");
                HtmlPage login = browser.getPage("http://localhost:" + running.port() + "/console/login");
                for (int i = 0; i < 9; i++) {
                    login = (HtmlPage) login(login, "guess-" + i);
                }
                ReceiverClient nobody = stranger.asOperator("nobody", "guess");
                assertThat(post(nobody, "/replays/preview", PREVIEW, "X-Forwarded-For", "192.0.2.3")
                                .status())
                        .isEqualTo(401);

                var response = login(login, "ada-password").getWebResponse();

                assertThat(response.getStatusCode()).isEqualTo(429);
                assertThat(response.getResponseHeaderValue("Retry-After")).isNotNull();
                assertThat(post(nobody, "/replays/preview", PREVIEW, "X-Forwarded-For", "192.0.2.3")
                                .status())
                        .isEqualTo(429);
            }
        }

        @Test
        void administratorsGetInWhileViewersOccupyAllTheirPlaces() {
            Object limit = Stream.of(Objects.requireNonNull(
                            running.bean(RequestMappingHandlerMapping.class).getAdaptedInterceptors()))
                    .map(each -> each instanceof MappedInterceptor mapped ? mapped.getInterceptor() : each)
                    .filter(each -> each.getClass().getSimpleName().equals("ConcurrencyLimit"))
                    .findFirst()
                    .orElseThrow();
            Semaphore places =
                    (Semaphore) Objects.requireNonNull(ReflectionTestUtils.getField(limit, "queriesOfViewers"));
            int occupied = places.drainPermits();
            try {
                assertThat(stranger.get("/console/login").status()).isEqualTo(200);
                assertThat(ada.get("/receipts").status()).isEqualTo(200);
            } finally {
                places.release(occupied);
            }
        }

        @Test
        void loginLeadsBackToThePageThatWasAskedFor() throws IOException {
            try (WebClient browser = Browsers.withoutScripts()) {
                browser.getOptions().setThrowExceptionOnFailingStatusCode(false);
                String page = "http://localhost:" + running.port() + "/console/events?reason=a%26b";
                HtmlPage login = browser.getPage(page);
                assertThat(login.getUrl().getPath()).isEqualTo("/console/login");

                HtmlPage rejected = (HtmlPage) login(login, "guess");
                assertThat(rejected.getUrl().getFile()).isEqualTo("/console/login?error");
                assertThat(browser.getCookieManager().getCookie("EVENT-RECEIPTS-SESSION"))
                        .isNull();

                assertThat(login(rejected, "ada-password").getUrl()).hasToString(page);
                assertThat(browser.getCookieManager()
                                .getCookie("EVENT-RECEIPTS-SESSION")
                                .isHttpOnly())
                        .isTrue();
                assertThat(browser.getPage("http://localhost:" + running.port() + "/receipts")
                                .getWebResponse()
                                .getStatusCode())
                        .isEqualTo(200);
            }
        }

        private static Page login(HtmlPage page, String password) throws IOException {
            HtmlForm form = page.getForms().get(0);
            form.getInputByName("username").setValue("ada");
            form.getInputByName("password").setValue(password);
            return form.getElementsByTagName("button").get(0).click();
        }

        @Test
        void formNeedsItsCsrfToken() {
            Response rejected = post(
                    stranger,
                    "/console/login",
                    "username=ada&password=ada-password",
                    "Content-Type",
                    "application/x-www-form-urlencoded");
            assertThat(rejected.status()).isEqualTo(403);
        }

        /** htmx would show the login inside of the page. */
        @Test
        void partOfAPageReloadsTheWholePageWhenTheSessionHasEnded() {
            Response response = stranger.send(
                    stranger.request("/console").header("HX-Request", "true").build());
            assertThat(response.headers()).containsEntry("HX-Refresh", "true");
            assertThat(response.text()).isEmpty();
        }

        @Test
        void pagesRunNoScriptsOfOthersAndStandInNoFrame() {
            assertThat(stranger.get("/console/login").headers().get("Content-Security-Policy"))
                    .contains("default-src 'self'", "frame-ancestors 'none'");
        }
    }

    @Nested
    @OnH2
    class WithoutCredentials {

        @LocalServerPort
        private int port;

        private int status(String method, String path, String... headers) {
            return RawHttp.status(RawHttp.exchange(
                    port,
                    Stream.of(headers)
                            .collect(Collectors.joining("\r\n", method + " " + path + " HTTP/1.1\r\n", "\r\n\r\n"))));
        }

        @Test
        void everybodyOnThisMachineMayDoEverything() {
            ReceiverClient receiver = new ReceiverClient(port);
            assertThat(receiver.get("/receipts").status()).isEqualTo(200);
            assertThat(post(receiver, "/replays/preview", PREVIEW).status()).isEqualTo(200);
            assertThat(post(receiver, "/replays/preview", PREVIEW, "Origin", "http://127.0.0.1:" + port)
                            .status())
                    .isEqualTo(200);
        }

        /** The browser treats a page of evil.example as the receiver's own if that name resolves to this machine. */
        @Test
        void pageWhoseNamePointsToThisMachineMayDoNothing() {
            String host = "Host: evil.example:" + port;
            String origin = "Origin: http://evil.example:" + port;
            assertThat(status("GET", "/receipts", host)).isEqualTo(403);
            assertThat(status("POST", "/events", host, origin, "Content-Length: 0"))
                    .isEqualTo(403);
        }

        /** A browser sends these content types to any site, without a preflight request. */
        @ParameterizedTest
        @CsvSource({
            "text/plain, Origin, http://evil.example",
            "text/plain, Origin, http://localhost:1",
            "application/x-www-form-urlencoded, Origin, null",
            "multipart/form-data; boundary=a, Sec-Fetch-Site, cross-site",
            ", Sec-Fetch-Site, same-site"
        })
        void pageOfAnotherSiteStoresNothing(String contentType, String header, String value) {
            ReceiverClient receiver = new ReceiverClient(port);
            String text = ReceiverClient.newId();
            Map<String, String> headers =
                    contentType == null ? Map.of(header, value) : Map.of(header, value, "Content-Type", contentType);
            String rejections = "/rejections?from=" + Instant.now();

            assertThat(receiver.post("/events", headers, text).line()).isEqualTo("403  forbidden");
            assertThat(receiver.post("/webhooks/stripe", headers, text).status())
                    .isEqualTo(404);
            assertThat(receiver.get(rejections).body().path("items")).isEmpty();
        }

        /** The requests are from Node's {@code fetch}, Azure Event Grid, and the receiver's own page of the API. */
        @ParameterizedTest
        @CsvSource({"Sec-Fetch-Mode, cors", "Origin, eventgrid.azure.net", "Sec-Fetch-Site, same-origin"})
        void programsAndOwnPagesStillDeliver(String header, String value) {
            Map<String, String> headers =
                    EventBuilder.order().id(ReceiverClient.newId()).headers();
            headers.put(header, value);

            assertThat(new ReceiverClient(port)
                            .post("/events", headers, ReceiverClient.data(1, "paid"))
                            .status())
                    .isEqualTo(201);
        }

        @Test
        void tunnelLetsProducersDeliverAndNobodyRead() {
            String host = "Host: tunnel.example";
            String client = "X-Forwarded-For: 192.0.2.1";
            assertThat(status("POST", "/events", host, client, "Content-Length: 0"))
                    .isEqualTo(400);
            assertThat(status("POST", "/events", host, client, "Origin: eventgrid.azure.net", "Content-Length: 0"))
                    .isEqualTo(400);
            assertThat(status("POST", "/events", host, client, "Origin: null", "Content-Length: 0"))
                    .isEqualTo(403);
            assertThat(status("GET", "/receipts", "Host: localhost", client)).isEqualTo(403);
            assertThat(status("GET", "/receipts", "Host: 203.0.113.7")).isEqualTo(403);
        }

        @ParameterizedTest
        @CsvSource({"POST, /replays", "OPTIONS, /receipts", "OPTIONS, /console"})
        void originThatIsNoUrlIsAnotherSite(String method, String path) {
            assertThat(status(
                            method,
                            path,
                            "Host: localhost",
                            "Origin: http://a:b",
                            "Access-Control-Request-Method: POST"))
                    .isEqualTo(403);
        }

        /** On Linux, 127.0.0.2 reaches a server that listens on all addresses. */
        @Test
        void managementPortListensOnTheLoopbackAddress() throws IOException {
            int management = PackagedReceiver.freePort();
            try (var running = RunningReceiver.start(
                            OnH2.Database.newDatabase(), "--management.server.port=" + management);
                    Socket socket = new Socket()) {
                assertThat(running.port()).isNotEqualTo(management);
                assertThat(new ReceiverClient(management)
                                .get("/actuator/health/liveness")
                                .status())
                        .isEqualTo(200);
                assertThatThrownBy(() -> socket.connect(new InetSocketAddress("127.0.0.2", management), 2_000))
                        .isInstanceOf(IOException.class);
            }
        }

        @Test
        void managementPortListensOnNoOtherAddress() {
            assertThatThrownBy(() -> RunningReceiver.start(
                                    OnH2.Database.newDatabase(),
                                    "--management.server.port=0",
                                    "--management.server.address=0.0.0.0")
                            .close())
                    .hasStackTraceContaining("management.server.address must be 127.0.0.1");
        }

        @Test
        void receiverListensOnNoOtherAddress() {
            assertThatThrownBy(() -> RunningReceiver.start(OnH2.Database.newDatabase(), "--server.address=0.0.0.0"))
                    .hasStackTraceContaining("must be 127.0.0.1 as long as no credentials are configured");
        }
    }
}
