package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.adyen.model.notification.Amount;
import com.adyen.model.notification.NotificationRequestItem;
import com.adyen.util.HMACValidator;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.slack.api.app_backend.SlackSignature;
import com.squareup.square.utilities.WebhooksHelper;
import dev.eventreceipts.PostgresServer;
import dev.eventreceipts.RawHttp;
import dev.eventreceipts.Receiver;
import dev.eventreceipts.Receiver.Response;
import dev.eventreceipts.RunningReceiver;
import dev.eventreceipts.TenantSecrets;
import dev.eventreceipts.WebServer;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.outbound.listener.StripeEvents;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.crypto.spec.SecretKeySpec;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlForm;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.Assert;
import tools.jackson.databind.JsonNode;

/** Webhooks that the providers' own libraries sign, and senders with identity tokens. */
@ExtendWith(OutputCaptureExtension.class)
class WebhookIntegrationTests {

    private static final String RECORDED = "200 effect-recorded";
    private static final String DUPLICATE = "200 duplicate-or-replay-suppressed";
    private static final String ADYENS_KEY = "ABCDEF0123456789";
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final ContractDirectory CONTRACTS = new ContractDirectory();
    private static final String SUBSCRIPTIONS = """
            id: subscriptions@1
            types: [customer.subscription.*]
            result-version: 1
            reads:
              - { field: paidUntil, type: number, pointer: /data/object/current_period_end }
            accepts:
              - { version: 1, name: 2025-02-24.acacia }
            """;

    private static String database;
    private static RunningReceiver running;
    private static Receiver ada;
    private static WebServer issuer;
    private static RSAKey issuersKey;
    private static volatile boolean issuerIsAway;

    private final String id = Receiver.newId();
    private final long now = Instant.now().getEpochSecond();

    /** A filter of an application that reads the body, as the header {@code X-Read} says. */
    @Order(Ordered.HIGHEST_PRECEDENCE)
    static class ReadingFilter implements Filter {

        @Override
        public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
                throws IOException, ServletException {
            switch (String.valueOf(((HttpServletRequest) request).getHeader("X-Read"))) {
                case "stream" -> request.getInputStream().readAllBytes();
                case "beginning" -> request.getInputStream().readNBytes(3);
                case "reader" -> request.getReader().readLine();
                case "parameters" -> request.getParameterMap();
                default -> {}
            }
            chain.doFilter(request, response);
        }
    }

    /** Knows the tenants whose names begin with a or b. */
    static class Accounts implements TenantSecrets {

        @Override
        public List<String> findSecrets(String producer, String tenant) {
            Assert.state(!tenant.equals("failing"), "the table of accounts is away");
            if (tenant.startsWith("invalid-")) {
                return Arrays.asList(null, tenant.substring("invalid-".length()));
            }
            if (tenant.equals("a.evil")) { // An invalid secret would be logged with its tenant.
                return List.of("secret-of-" + tenant);
            }
            return tenant.matches("[ab].*") ? List.of("", "secret-of-" + tenant) : List.of();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        issuersKey = new RSAKeyGenerator(2048).keyID("first").generate();
        issuer = new WebServer(exchange -> {
            Map<String, String> bodies = Map.of(
                    "/.well-known/openid-configuration",
                    "{\"jwks_uri\":\"" + issuer.url() + "/keys\"}",
                    "/keys",
                    new JWKSet(issuersKey).toString());
            exchange.sendResponseHeaders(issuerIsAway ? 503 : 200, 0);
            exchange.getResponseBody()
                    .write(bodies.get(exchange.getRequestURI().getPath()).getBytes(UTF_8));
            exchange.close();
        });
        CONTRACTS.write("subscriptions", SUBSCRIPTIONS);
        CONTRACTS.write(
                "others",
                "{ id: others@1, types: [acme.*, delivery, block_actions, payment.*, AUTHORISATION], result-version: 1, reads: [], accepts: [{ version: 1 }, { version: 2 }] }");
        database = PostgresServer.newDatabase();
        running = RunningReceiver.start(
                database,
                "--spring.config.additional-location=classpath:webhooks.yaml",
                "--spring.main.sources=" + ReadingFilter.class.getName() + "," + Accounts.class.getName(),
                "--logging.level.org.springframework.web.servlet.PageNotFound=warn", // as in an application
                "--server.request.header.forwarded.strategy=web-server",
                "--issuer=" + issuer.url(),
                "--event-receipts.contracts=" + CONTRACTS.path());
        ada = running.client().as("Basic " + Base64.getEncoder().encodeToString("ada:ada-password".getBytes(UTF_8)));
    }

    @AfterAll
    static void stop() {
        running.close();
        issuer.close();
    }

    private static Response post(String path, String body, String... headers) {
        Map<String, String> all = new HashMap<>(Map.of("Content-Type", "application/json"));
        for (int i = 0; i < headers.length; i += 2) {
            all.put(headers[i], headers[i + 1]);
        }
        return running.client().post(path, all, body);
    }

    private String subscription(String version, String object) {
        return """
                {"id":"%s","type":"customer.subscription.updated","api_version":"%s","pending_webhooks":2,"data":{"object":%s}}""".formatted(id, version, object);
    }

    private Response stripe(String producer, String secret, String body) throws Exception {
        String signature = com.stripe.net.Webhook.Util.computeHmacSha256(secret, now + "." + body);
        return post(
                "/webhooks/" + producer, body, "Stripe-Signature", "t=" + now + ",v1=00,v1=" + signature + ",v0=00");
    }

    @Test
    void stripesRetryIsADuplicateWithAnotherBodyAndSecret() throws Exception {
        String body = subscription("2025-02-24.acacia", "{\"current_period_end\":1}");

        assertThat(stripe("stripe", "whsec_old-secret", body).line()).isEqualTo(RECORDED);
        assertThat(stripe("stripe", "whsec_new-secret", body.replace(":2,", ":1,"))
                        .line())
                .isEqualTo(DUPLICATE);
        assertThat(stripe("stripe-test", "whsec_test-secret", body).line())
                .as("another account")
                .isEqualTo(RECORDED);
    }

    @Test
    void wrongSignatureNamesTheSchemeAndTheMissingHeader() throws Exception {
        String scheme = " Expected: HmacSHA256 of {Stripe-Signature:t}.{body} as v1={hex} in Stripe-Signature.";

        assertThat(stripe("stripe", "whsec_test-secret", "{}").at("/detail"))
                .isEqualTo("Webhook of stripe: No configured secret matches." + scheme);
        assertThat(post("/webhooks/stripe", "{}").at("/detail"))
                .isEqualTo("Webhook of stripe: The header Stripe-Signature is missing." + scheme);
        assertThat(post("/webhooks/stripe?access_token=shop-token", "{}").status())
                .isEqualTo(401);
        assertThat(post("/webhooks/shop?access_token=shop-token", "{}").status())
                .isEqualTo(404);
    }

    @Test
    void tenantsShareNeitherSecretsNorIds() throws Exception {
        String body = subscription("2025-02-24.acacia", "{\"current_period_end\":1}");

        assertThat(stripe("accounts/acme", "secret-of-acme", body).line()).isEqualTo(RECORDED);
        assertThat(stripe("accounts/acme/", "secret-of-acme", body).line()).isEqualTo(DUPLICATE);
        assertThat(stripe("accounts/b.example", "secret-of-acme", body).status())
                .isEqualTo(401);
        assertThat(stripe("accounts/b.example", "secret-of-b.example", body).line())
                .isEqualTo(RECORDED);
        assertThat(stripe("stripe/acme", "whsec_new-secret", body).status()).isEqualTo(404);

        assertThat(ada.get("/receipts?id=" + id).body().findValuesAsString("source"))
                .containsExactly("urn:webhook:accounts/b.example", "urn:webhook:accounts/acme");
        assertThat(ada.get("/receipts?source=urn:webhook:accounts/b.example")
                        .body()
                        .path("items"))
                .hasSize(1);
        assertThat(running.bean(Traffic.class)
                        .flushAndFind(new Traffic.Filter(null, "accounts", null, null, null, null, null)))
                .extracting(row -> row.kind().source())
                .containsOnly("urn:webhook:accounts/*");
        assertThat(ada.get("/actuator/prometheus").text()).doesNotContain("b.example");
    }

    @ParameterizedTest
    @ValueSource(strings = {"text", "subject"})
    void erasureInTheSourceOfOneTenantLeavesTheOthersAlone(String criterion) throws Exception {
        String customer = "cus_" + id;
        String paid = subscription("2025-02-24.acacia", "{\"current_period_end\":1,\"id\":\"" + customer + "\"}");
        // One body is not JSON, and the other has no type.
        String invalid = criterion.equals("text")
                ? customer
                : paid.replace("\"type\"", "\"kind\"").replace(id + "\",", "other\",");
        List<String> rejections = new ArrayList<>();
        for (String tenant : List.of("a-" + criterion, "b-" + criterion)) {
            assertThat(stripe("accounts/" + tenant, "secret-of-" + tenant, paid).line())
                    .isEqualTo(RECORDED);
            rejections.add(
                    stripe("accounts/" + tenant, "secret-of-" + tenant, invalid).at("/rejection"));
        }
        Map<String, String> json = Map.of("Content-Type", "application/json");
        ada.post(rejections.get(1) + "/dismiss", json, "{\"reason\":\"asked by " + customer + "\"}");

        Response started = ada.post("/erasures", json, """
                {"%s":"%s","source":"urn:webhook:accounts/a-%1$s","reason":"deleted"}""".formatted(criterion, customer));

        assertThat(started.status()).as(started.text()).isEqualTo(202);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> ada.get(started.at("/href")).at("/state").equals("finished"));
        assertThat(ada.get(started.at("/href")).body().path("counts").toString())
                .isEqualTo(
                        "{\"events\":1,\"undeliveredMessages\":0,\"rejections\":1,\"openRejections\":1,\"quotes\":0}");
        assertThat(rejections).map(path -> ada.get(path).status()).containsExactly(404, 200);
        assertThat(ada.get("/receipts?subject=" + customer).body().findValuesAsString("source"))
                .containsExactly("urn:webhook:accounts/b-" + criterion);
    }

    @Test
    void tenantCannotPutALinkIntoAnIncident() throws Exception {
        String body = subscription("pay.example/renew", "{}").replace("updated", "pay.example/renew");

        assertThat(stripe("accounts/acme", "secret-of-acme", body).at("/reason"))
                .isEqualTo("schema-version-not-accepted");

        stopWaitingForCopies();
        assertThat(ada.get("/incidents").body().path("items").valueStream())
                .map(incident -> incident.path("title").asString()
                        + incident.path("detail").asString())
                .anyMatch(text -> text.contains("schema version (not shown) from accounts"))
                .noneMatch(text -> text.contains("pay.example"));
    }

    @Test
    void unknownTenantLooksLikeAWrongSignature() throws Exception {
        String wrong = stripe("accounts/acme", "guess", "{}").at("/detail");

        for (String tenant : List.of("", "/unknown", "/a%20b", "/a:b", "/" + "a".repeat(101))) {
            Response response = stripe("accounts" + tenant, "secret-of-" + tenant.replace("/", ""), "{}");

            assertThat(response.status()).isEqualTo(401);
            assertThat(response.at("/detail")).isEqualTo(wrong);
        }
        assertThat(post("/webhooks/accounts/unknown", "{}").at("/detail"))
                .isEqualTo(post("/webhooks/accounts/acme", "{}").at("/detail"));
    }

    @Test
    void tenantsSecretThatIsNullOrEasyToGuessVerifiesNothing() throws Exception {
        for (String secret : List.of("x", "whsec_", "changeme")) {
            assertThat(stripe("accounts/invalid-" + secret, secret, "{}").status())
                    .isEqualTo(401);
        }
    }

    @Test
    void webhookMustBeSentAgainIfTheTenantsSecretsCannotBeFound(CapturedOutput log) throws Exception {
        Response response = stripe("accounts/failing", "secret-of-failing", "{}");

        assertThat(response.line()).isEqualTo("503  secrets-unavailable");
        assertThat(response.headers()).containsKey("Retry-After");
        assertThat(response.text()).doesNotContain("table");
        assertThat(log).contains("the table of accounts is away");
    }

    @Test
    void replayOfARejectionKeepsItsTenant() throws Exception {
        Response rejected =
                stripe("accounts/acme", "secret-of-acme", "{\"id\":\"%s\",\"type\":\"tenant.moved\"}".formatted(id));
        CONTRACTS.write(
                "moves",
                "{ id: moves@1, from: [accounts], types: [tenant.moved], when: [tenant=acme], reads: [{ field: type, type: string }] }");
        ContractDirectory.reload(running.bean(ContractRegistry.class));

        Response replayed = ada.post(rejected.at("/rejection") + "/replay", Map.of(), "");

        assertThat(replayed.at("/event/source")).isEqualTo("urn:webhook:accounts/acme");
        assertThat(replayed.at("/receipts/0/projection/type")).isEqualTo("tenant.moved");
    }

    @Test
    void tenantsAddressIsSignedAndCanBeVerified() {
        String body = "{\"event_id\":\"1\",\"type\":\"payment.updated\"}";
        String signature = base64Signature("secret-of-acme", "https://hooks.example/webhooks/tills/acme" + body);
        String meta = "/webhooks/pages/acme?hub.mode=subscribe&hub.challenge=123&hub.verify_token=";

        assertThat(post("/webhooks/tills/acme", body, "x-square-hmacsha256-signature", signature)
                        .line())
                .isEqualTo(RECORDED);
        assertThat(running.client().get(meta + "chosen").text()).isEqualTo("123");
        assertThat(running.client().get(meta + "guess").status()).isEqualTo(401);
    }

    private static String base64Signature(String secret, String content) {
        var key = new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA256");
        return Base64.getEncoder().encodeToString(SignatureScheme.hmac(key, content.getBytes(UTF_8)));
    }

    @Test
    void newApiVersionIsStoredShownAndReplayed() throws Exception {
        Response rejected = stripe(
                "stripe",
                "whsec_new-secret",
                subscription("2025-03-31.basil", "{\"items\":{\"data\":[{\"current_period_end\":7}]}}"));
        assertThat(rejected.line()).isEqualTo("200 contract-update-required schema-version-not-accepted");
        stopWaitingForCopies();
        assertThat(ada.get("/incidents").text())
                .contains("subscriptions@1 does not accept schema version 2025-03-31.basil from stripe");
        assertThat(consolePage("/console/incident?reason=schema-version-not-accepted&consumer=subscriptions@1"
                        + "&producer=stripe&type=customer.subscription.updated&schemaVersion=2025-03-31.basil"))
                .contains("paidUntil is missing here", "/data/object/items/data/0/current_period_end");

        CONTRACTS.write(
                "subscriptions",
                SUBSCRIPTIONS
                        + "  - { version: 2, name: 2025-03-31.basil, adapt: [{ field: paidUntil, pointer: /data/object/items/data/0/current_period_end }] }");
        ContractDirectory.reload(running.bean(ContractRegistry.class));

        assertThat(ada.post(rejected.at("/rejection") + "/replay", Map.of(), "").at("/receipts/0/projection/paidUntil"))
                .isEqualTo("7");
    }

    /**
     * With several secrets, a rejected Stripe event is an incident only if no accepted copy follows within 30 seconds.
     */
    private static void stopWaitingForCopies() {
        running.bean(JdbcTemplate.class).update("""
                update event_receipts_rejection set first_seen_at = current_timestamp - interval '1' minute
                where reason = 'schema-version-not-accepted'""");
    }

    private Response slack(String contentType, String body) {
        return post(
                "/webhooks/slack",
                body,
                "Content-Type",
                contentType,
                "X-Slack-Request-Timestamp",
                "" + now,
                "X-Slack-Signature",
                new SlackSignature.Generator("made-up-secret").generate("" + now, body));
    }

    @Test
    void slacksFormBecomesJsonAndGetsAnEmptyAnswer() {
        Response response =
                slack(FORM, "payload=" + Receiver.encode("{\"type\":\"block_actions\",\"text\":\"Käse & Brot\"}"));

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.text()).isEmpty();
        assertThat(response.headers()).containsEntry("Content-Type", "text/plain");
        assertThat(ada.get(ada.get("/receipts?type=block_actions").at("/items/0/href"))
                        .at("/event/data/text"))
                .isEqualTo("Käse & Brot");
        assertThat(slack(FORM, "command=%2Forder&text=a").text())
                .as("rejected and kept")
                .isEmpty();
        assertThat(slack("application/json", "{\"event_id\":\"1\",\"type\":\"acme.seen\"}")
                        .line())
                .isEqualTo(RECORDED);
    }

    @Test
    void slacksCheckOfTlsNeedsNoSignatureAndIsNotStored() {
        assertThat(post("/webhooks/slack", "ssl_check=1&token=a&command=forged").status())
                .isEqualTo(200);
        assertThat(post("/webhooks/slack", "ssl_check=0&token=a&command=forged").status())
                .isEqualTo(401);
        assertThat(ada.get("/rejections?type=forged").body().path("items")).isEmpty();
    }

    @Test
    void twilioSignsTheQueryAndGetsTwiMlForAMessage() {
        String signed = "https://hooks.example/webhooks/twilio?order=7MessageSid" + id + "SmsStatusreceived";
        var key = new SecretKeySpec("made-up-secret".getBytes(UTF_8), "HmacSHA1");
        String signature = Base64.getEncoder().encodeToString(SignatureScheme.hmac(key, signed.getBytes(UTF_8)));
        String body = "SmsStatus=received&MessageSid=" + id;

        Response response = post("/webhooks/twilio?order=7", body, "X-Twilio-Signature", signature);

        assertThat(response.text()).isEqualTo("<Response/>");
        assertThat(response.headers()).containsEntry("Content-Type", "text/xml");
        assertThat(ada.get(ada.get("/rejections?subject=" + id).at("/items/0/href"))
                        .text())
                .contains("order=7");
        assertThat(post("/webhooks/twilio?order=8", body, "X-Twilio-Signature", signature)
                        .status())
                .isEqualTo(401);
    }

    @Test
    void longListIsRecordedAndItsOddItemsAreStored() {
        String item = "{\"event\":\"delivery\",\"event_id\":\"%s\",\"message_id\":\"%s\",\"note\":%s}";
        String text = RandomGenerator.getDefault()
                .ints(5_000)
                .mapToObj(Integer::toHexString)
                .collect(joining());
        List<String> odd = List.of(
                "7",
                "{\"event_id\":\"without a type\"}",
                item.formatted("a\\ud800", "", 0),
                item.formatted("a\\u0000", "", 0),
                item.formatted(id, "", "0,\"note\":1"),
                item.formatted(id, "", "[".repeat(5_000) + "]".repeat(5_000)));
        List<String> items = new ArrayList<>(odd);
        items.add(item.formatted(text, text, "\"\\u0000\\ud800" + "x".repeat(300_000) + "\""));
        IntStream.range(0, 3_000).forEach(n -> items.add(item.formatted(id + n, id, "\"" + "x".repeat(50) + "\"")));
        String body = "{\"events\":[" + String.join(",", items) + "]}";
        String signature = hexSignature("made-up-secret", body).replace("sha256=", "");

        for (String state : List.of("effect-recorded", "duplicate-or-replay-suppressed")) {
            JsonNode answers = post("/webhooks/mailtrap", body, "Mailtrap-Signature", signature)
                    .body()
                    .path("items");

            assertThat(answers).hasSameSizeAs(items);
            assertThat(answers.valueStream().limit(odd.size())).allMatch(answer -> answer.has("rejection"));
            assertThat(answers.valueStream()
                            .skip(odd.size())
                            .map(answer -> answer.path("state").asString())
                            .distinct())
                    .containsExactly(state);
        }
    }

    @Test
    void verificationRequestsNeedTheirCredentials() {
        String challenge = "{\"type\":\"url_verification\",\"challenge\":\"abc\"}";
        String meta = "/webhooks/whatsapp?hub.mode=subscribe&hub.challenge=123&hub.verify_token=";

        assertThat(slack("application/json", challenge).text()).isEqualTo("abc");
        assertThat(post("/webhooks/slack", challenge).status()).isEqualTo(401);
        assertThat(running.client().get(meta + "chosen").text()).isEqualTo("123");
        assertThat(running.client().get(meta + "guess").status()).isEqualTo(401);
        assertThat(post(
                                "/webhooks/zoom",
                                "{\"event\":\"endpoint.url_validation\",\"payload\":{\"plainToken\":\"sign me\"}}")
                        .status())
                .isEqualTo(401);
    }

    /** Square's library only verifies. */
    @Test
    void squareSignsTheAddress() {
        String url = "https://hooks.example/webhooks/square";
        String body = "{\"event_id\":\"1\",\"type\":\"payment.updated\"}";
        String signature = base64Signature("made-up-secret", url + body);

        assertThat(WebhooksHelper.verifySignature(body, signature, "made-up-secret", url))
                .isTrue();
        assertThat(post("/webhooks/square", body, "x-square-hmacsha256-signature", signature)
                        .line())
                .isEqualTo(RECORDED);
    }

    private static String adyenItem(String reference, String key) throws Exception {
        return adyenItem(reference, "AUTHORISATION", key);
    }

    private static String adyenItem(String reference, String code, String key) throws Exception {
        NotificationRequestItem item = new NotificationRequestItem();
        item.setPspReference(reference);
        item.setEventCode(code);
        item.setSuccess(true);
        item.setAmount(new Amount().currency("EUR").value(2000L));
        return """
                {"NotificationRequestItem":{"pspReference":"%s","eventCode":"%s","success":"true",
                "amount":{"currency":"EUR","value":2000},"additionalData":{"hmacSignature":"%s"}}}""".formatted(reference, code, new HMACValidator().calculateHMAC(item, key));
    }

    @Test
    void eachItemOfAdyenIsAnEventWithItsOwnSignature() throws Exception {
        String body = "{\"notificationItems\":[" + adyenItem("A", ADYENS_KEY) + ",%s]}";

        assertThat(post("/webhooks/adyen", body.formatted(adyenItem("B", "123456")))
                        .status())
                .isEqualTo(401);
        assertThat(post("/webhooks/adyen", "{\"notificationItems\":[]}").status())
                .isEqualTo(401);
        Response both = post("/webhooks/adyen", body.formatted(adyenItem("B", ADYENS_KEY)));
        assertThat(both.line()).isEqualTo(RECORDED);
        assertThat(both.at("/items/1/event/id")).isEqualTo("B:AUTHORISATION:true");
    }

    /** Adyen signs neither a time nor the whole item, so a viewer could send other content with the signature. */
    @Test
    void operatorsCannotReadTheSignatureOfAdyen() throws Exception {
        String body = "{\"notificationItems\":[%s]}";
        Response recorded = post("/webhooks/adyen", body.formatted(adyenItem(id, ADYENS_KEY)));
        Response rejected = post("/webhooks/adyen", body.formatted(adyenItem(id, "ISSUER_COMMENTS", ADYENS_KEY)));

        assertThat(recorded.line()).isEqualTo(RECORDED);
        assertThat(List.of("/events.jsonl?source=urn:webhook:adyen", rejected.at("/rejection")))
                .map(path -> ada.get(path).text())
                .allSatisfy(
                        text -> assertThat(text).contains(id, "pspReference").doesNotContain("hmacSignature"));
    }

    @Test
    void extensionOutlivesARejectionAndIsReadByFiltersAndKeys() throws Exception {
        String body = "{\"live\":\"%s\",\"notificationItems\":[%s]}";
        Response live = post("/webhooks/adyen", body.formatted("true", adyenItem(id, "CAPTURE", ADYENS_KEY)));
        assertThat(consolePage("/console" + live.at("/rejection"))).containsPattern("live\\s+true");

        CONTRACTS.write(
                "live", "{ id: live@1, types: [CAPTURE], when: [live=true], order: { key: live }, deliver-to: away }");
        ContractDirectory.reload(running.bean(ContractRegistry.class));
        Response replayed = ada.post(live.at("/rejection") + "/replay", Map.of(), "");
        Response test = post("/webhooks/adyen", body.formatted("false", adyenItem(id + "t", "CAPTURE", ADYENS_KEY)));

        assertThat(replayed.line()).isEqualTo("201 effect-recorded");
        assertThat(replayed.text()).doesNotContain("filteredBy");
        assertThat(consolePage("/console" + replayed.at("/receipts/0/href"))).containsPattern("live\\s+true");
        assertThat(test.at("/receipts/0/filteredBy")).isEqualTo("live=true");
    }

    @Test
    void adyensSignedItemDoesNotVouchForAnotherOne() throws Exception {
        String signed = adyenItem(id, ADYENS_KEY);
        String forged =
                "{\"NotificationRequestItem\":{\"pspReference\":\"F\",\"eventCode\":\"AUTHORISATION\",\"success\":\"true\"}}";

        assertThat(post("/webhooks/adyen", "{\"notificationItems\":" + forged + "," + signed.substring(1))
                        .status())
                .isEqualTo(401);
    }

    private static String hexSignature(String secret, String body) {
        var key = new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA256");
        return "sha256=" + HexFormat.of().formatHex(SignatureScheme.hmac(key, body.getBytes(UTF_8)));
    }

    private Response github(String secret, String body) {
        return post(
                "/webhooks/github",
                body,
                "X-GitHub-Delivery",
                id,
                "X-GitHub-Event",
                "push",
                "X-Hub-Signature-256",
                hexSignature(secret, body));
    }

    @Test
    void commaIsAPartOfASecret() {
        assertThat(github("k,with-a-comma", "{}").status()).isEqualTo(200);
        assertThat(github("k", "{}").status()).isEqualTo(401);
        assertThat(github("with-a-comma", "{}").status()).isEqualTo(401);
    }

    @Test
    void signedVerificationRequestIsAnsweredAndNotStored() {
        String body = "{\"verification_token\":\"made-up-secret\"}";

        assertThat(post("/webhooks/notion", body, "X-Notion-Signature", hexSignature("made-up-secret", body))
                        .text())
                .isEqualTo("ok");
        assertThat(ada.get("/rejections?producer=notion").body().path("items")).isEmpty();
        assertThat(slack("application/json", "{\"type\":\"url_verification\",\"token\":\"hidden\"}")
                        .line())
                .as("without its challenge")
                .isEqualTo("400  malformed-event");
    }

    @Test
    void webhookThatIsTooLargeBecomesAnIncidentThatOnlyADismissalCloses(CapturedOutput log) throws IOException {
        Response response = github("k,with-a-comma", "{\"text\":\"" + "x".repeat(6_000_000) + "\"}");

        assertThat(response.line()).isEqualTo("413 rejected event-too-large");
        assertThat(response.at("/detail")).contains("event-receipts.max-event-size");
        assertThat(log).contains("A webhook for github is rejected as too large (6000011 bytes)");
        assertThat(ada.get("/actuator/prometheus").text())
                .containsPattern("event_receipts_webhooks_oversized_total [1-9]");
        assertThat(ada.get("/incidents").text()).contains("Webhooks from github were too large");
        assertThat(consolePage("/console/incident?reason=event-too-large&producer=github"))
                .contains("in the provider's delivery log", "Dismiss 1 event")
                .doesNotContain("Replay 1 event");

        String rejection = "/rejections/"
                + ada.get("/rejections?producer=github&reason=event-too-large").at("/items/0/id");
        assertThat(consolePage("/console" + rejection))
                .contains("in the provider's delivery log")
                .doesNotContain("Replay");
        assertThat(ada.post(rejection + "/replay", Map.of(), "").line()).isEqualTo("413 rejected event-too-large");
        assertThat(ada.get(rejection).at("/resolution")).isEqualTo("open");
        assertThat(ada.post(
                                rejection + "/dismiss",
                                Map.of("Content-Type", "application/json"),
                                "{\"reason\":\"sent again\"}")
                        .at("/resolution"))
                .isEqualTo("dismissed");

        github("k,with-a-comma", "x".repeat(6_000_000));
        assertThat(ada.get(rejection).at("/resolution")).isEqualTo("open");
    }

    @ParameterizedTest
    @ValueSource(strings = {"adyen", "twilio"})
    void bodyThatMustBeParsedBeforeItIsVerifiedHasALowerLimit(String producer) {
        Response response = post("/webhooks/" + producer, "{\"notificationItems\":[" + "NaN,".repeat(70_000) + "1]}");

        assertThat(response.line()).isEqualTo("413 rejected event-too-large");
        assertThat(ada.get("/incidents").text()).contains("Webhooks from " + producer + " were too large");
    }

    @Test
    void webhookWithManyValuesIsRecordedShownAndReplayed() {
        Response response =
                acme("1", FORM, "{\"event\":\"pushed\",\"commits\":[" + "{\"id\":1},".repeat(60_000) + "{}]}");
        assertThat(response.line()).isEqualTo(RECORDED);
        CONTRACTS.write("pushes", "{ id: pushes@1, types: [acme.pushed], reads: [{ field: event, type: string }] }");
        ContractDirectory.reload(running.bean(ContractRegistry.class));

        ada.post("/replays", Map.of("Content-Type", "application/json"), "{\"events\":{\"consumer\":\"pushes@1\"}}");

        await().untilAsserted(
                        () -> assertThat(ada.get("/receipts?consumer=pushes@1").at("/items/0/projection/event"))
                                .isEqualTo("pushed"));
        assertThat(ada.get(response.at("/receipts/0/href")).body().at("/event/data/commits"))
                .hasSize(60_001);
    }

    @Test
    void listOfTooManyEventsIsStoredAsAWebhookThatIsTooLarge() {
        Response response = post("/webhooks/lists?token=made-up-token", "[" + "1,".repeat(20_000) + "1]");

        assertThat(response.line()).isEqualTo("413 rejected event-too-large");
        assertThat(ada.get("/rejections?producer=lists").body().path("items")).hasSize(1);
    }

    private static String consolePage(String path) throws IOException {
        try (WebClient browser = new WebClient()) {
            browser.getOptions().setJavaScriptEnabled(false);
            browser.getOptions().setCssEnabled(false);
            HtmlPage login = browser.getPage("http://localhost:" + running.port() + path);
            HtmlForm form = login.getForms().get(0);
            form.getInputByName("username").setValue("ada");
            form.getInputByName("password").setValue("ada-password");
            HtmlPage page = form.getElementsByTagName("button").get(0).click();
            return page.querySelector("main").getTextContent();
        }
    }

    @Test
    void strangerCannotFillTheDatabaseWithWebhooksThatAreTooLarge() {
        for (int i = 0; i < 110; i++) {
            RawHttp.exchange(
                    running.port(),
                    "POST /webhooks/shopify HTTP/1.1\r\nHost: localhost\r\nX-Shopify-Webhook-Id: " + i
                            + "\r\nX-Shopify-Topic: " + "x".repeat(5_000) + "\r\nContent-Length: 9999999\r\n\r\n");
        }

        JsonNode kept = ada.get("/rejections?producer=shopify&limit=200").body().path("items");
        assertThat(kept).hasSize(1);
        assertThat(kept.at("/0/count").asInt()).isEqualTo(110);
        assertThat(kept.toString()).doesNotContain("xxx");
    }

    /** In the requests, ~ ends a line. Each is sent 30 times. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST /webhooks/gitlab                    | X-Gitlab-Event: evil~Idempotency-Key: evil~Content-Length: 9999999~~
            POST /webhooks/accounts/a.evil           | Content-Length: 9999999~~
            POST /webhooks/accounts/a.evil           | Stripe-Signature: t=evil,v1=evil~Content-Length: 4~~evil
            POST /webhooks/evil                      | ~
            POST /webhooks/a/b/evil                  | ~
            EVIL /webhooks/stripe                    | ~
            POST /webhooks/stripe;evil=%ff           | Content-Type: evil~Accept: evil~~
            POST /webhooks/stripe                    | Content-Type: multipart/form-data; boundary=evil~Content-Length: 4~~evil
            POST /webhooks/stripe                    | Transfer-Encoding: chunked~~evil~
            POST /webhooks/slack?%evil=%ff           | Content-Length: 7~~a=%evil
            OPTIONS /webhooks/stripe                 | Origin: evil:[~Access-Control-Request-Method: evil~~
            POST /events?access_token=evil           | ce-type: evil~traceparent: evil~~
            POST /events                             | Authorization: Bearer evil.evil.evil~~
            OPTIONS /events                          | WebHook-Request-Origin: eventgrid.azure.net~WebHook-Request-Callback: https://evil.example~~
            GET /receipts/evil?evil=%ff              | Authorization: Basic ZXZpbDpldmls~~
            GET /receipts//evil;%2e                  | Authorization: Basic evil~~
            GET /console/evil?evil=%ff               | Cookie: EVENT-RECEIPTS-SESSION=evil; REDIRECT_URI=evil!~~
            GET /console/login?error=evil            | Cookie: REDIRECT_URI=evil!; EVENT-RECEIPTS-CSRF=evil~~
            GET /console/login?evil=%ff              | ~
            POST /console/login                      | Content-Type: application/x-www-form-urlencoded~Content-Length: 11~~_csrf=%evil
            POST /console/login                      | Cookie: EVENT-RECEIPTS-CSRF=evil~Content-Type: application/x-www-form-urlencoded~Content-Length: 10~~_csrf=evil
            GET /console/assets/evil                 | ~
            GET /console/assets/%2e%2e/evil          | ~
            GET /console/assets/console.css          | Range: bytes=evil~If-Modified-Since: evil~~
            OPTIONS /console/login                   | Origin: evil:[~Access-Control-Request-Method: evil~~
            GET /actuator/health/liveness?evil=%ff   | Accept: evil~~
            GET /actuator/health/liveness            | Accept: text/evil~~
            POST /actuator/health/liveness           | Content-Type: evil~~
            GET /actuator/health/liveness            | Origin: evil:[~~
            GET /evil                                | ~
            POST /webhooks/stripe;evil=%zz           | ~
            GET /receipts;evil=%                     | ~
            GET /evil;evil=%zz                       | ~
            GET /console/assets/console.css?evil=%zz | ~
            GET /console/assets/console.css          | Accept: evil~~
            GET /actuator/health/liveness?evil=%zz   | ~
            GET /actuator/health/liveness?=evil      | ~
            PUT /actuator/health/liveness            | Content-Type: application/x-www-form-urlencoded~Content-Length: 7~~a=%evil
            """)
    void strangerNeitherPlacesTextNorFillsTheLog(String line, String rest, CapturedOutput log) {
        int start = log.getAll().length();

        for (int i = 0; i < 30; i++) {
            // The stranger's wrong passwords must not count against the operator's address.
            String request = line + " HTTP/1.1~Host: localhost~X-Forwarded-For: 192.0.2.1~" + rest;
            RawHttp.exchange(running.port(), request.replace("~", "\r\n"));
        }

        String logged = log.getAll().substring(start);
        assertThat(logged.lines()).hasSizeLessThan(20).noneMatch(each -> each.contains("evil"));
        assertThat(List.of("/incidents", "/rejections", "/audit", "/actuator/prometheus"))
                .map(ada::get)
                .allSatisfy(response -> {
                    assertThat(response.status()).isEqualTo(200);
                    assertThat(response.text()).doesNotContainIgnoringCase("evil");
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "beginning", "reader", "parameters"})
    void bodyThatAFilterHasReadIsNotAcknowledged(String how, CapturedOutput log) {
        Response response = post(
                "/webhooks/acme?token=made-up-token",
                "event=paid",
                "X-Acme-Delivery",
                id,
                "Content-Type",
                FORM,
                "X-Read",
                how);

        assertThat(response.line()).isEqualTo("500  body-already-read");
        assertThat(ada.get("/rejections?id=" + id).body().path("items")).isEmpty();
        assertThat(log).contains("Let that filter skip the addresses below event-receipts.path");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stream | Transfer-Encoding: chunked | 2~{}~0~~ | 500
            none   | Transfer-Encoding: chunked | 0~~      | 200
            none   | Content-Length: 10         | {}       | 400
            """)
    void missingBodyIsOurFailureOnlyIfTheSenderHasSentIt(String how, String header, String body, int status) {
        String request = "POST /webhooks/acme?token=made-up-token HTTP/1.1~Host: localhost~X-Read: %s~%s~~%s"
                .formatted(how, header, body);

        assertThat(RawHttp.status(RawHttp.exchange(running.port(), request.replace("~", "\r\n"))))
                .isEqualTo(status);
    }

    @Test
    void svixHasOtherHeadersForTheStandardScheme() throws Exception {
        String body = "{\"type\":\"payment.made\"}";
        String signature = new com.svix.Webhook("whsec_3kCyXr9iHTSZ0vAKnaBw1hQsRLD6mOfE").sign(id, now, body);

        assertThat(Stream.of("svix-", "webhook-")
                        .map(prefix -> post(
                                        "/webhooks/standard",
                                        body,
                                        prefix + "id",
                                        id,
                                        prefix + "timestamp",
                                        "" + now,
                                        prefix + "signature",
                                        signature)
                                .line()))
                .containsExactly(RECORDED, DUPLICATE);
    }

    private Response acme(String version, String contentType, String body) {
        return post(
                "/webhooks/acme?token=made-up-token",
                body,
                "X-Acme-Delivery",
                id,
                "X-Acme-Version",
                version,
                "Content-Type",
                contentType);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2       | {"event":"paid","at":"yesterday"} | 200 effect-recorded
            2026-01 | {"event":"paid"}                  | 200 contract-update-required schema-version-not-accepted
            1       | {"event":{}}                      | 200 rejected missing-type
            1       | <event/>                          | 200 rejected malformed-event
            """)
    void everythingThatIsStoredIsAnswered200(String version, String body, String expected) {
        Response response = acme(version, "text/plain", body);

        assertThat(response.line()).isEqualTo(expected);
        assertThat(ada.get(response.at("/rejection") + response.at("/receipts/0/href"))
                        .text())
                .contains(id, "https://acme.example")
                .doesNotContain("made-up-token");
    }

    @Test
    void headerThatTheDefinitionMayHaveMeantIsStored(CapturedOutput log) {
        Response rejected = post(
                "/webhooks/acme?token=made-up-token", "{\"event\":\"paid\"}", "X-Delivery", id, "X-Token-Id", "hidden");

        assertThat(rejected.line()).isEqualTo("200 rejected missing-id");
        assertThat(ada.get(rejected.at("/rejection")).text()).contains(id).doesNotContain("hidden");
        assertThat(log).doesNotContain("ProblemDetail");
    }

    @ParameterizedTest
    @CsvSource({"paused, other", "resumed, current_period_ends"})
    void fieldThatAProviderDoesNotSendIsFixedInTheContract(String action, String member) throws Exception {
        String body = subscription("2025-02-24.acacia", "{\"%s\":1}".formatted(member));
        stripe("stripe-test", "whsec_test-secret", body.replace("updated", action));
        JsonNode incident = ada.get("/incidents")
                .body()
                .path("items")
                .valueStream()
                .filter(each -> each.at("/rejections/0/type").asString("").endsWith(action))
                .map(each -> each.at("/rejections/0"))
                .findFirst()
                .orElseThrow();
        String page = "/console/incident?consumer=subscriptions@1&producer=stripe-test&schemaVersion=2025-02-24.acacia"
                + "&type=customer.subscription." + action + "&reason="
                + incident.path("reason").asString();

        assertThat(incident.path("fixedBy").asString()).isEqualTo("contract");
        assertThat(consolePage(page)).contains("Change the consumer").doesNotContain("Contact stripe-test");
    }

    @Test
    void pageOfAnUnhandledTypeNamesItsApiVersion() throws Exception {
        stripe("stripe", "whsec_new-secret", StripeEvents.invoice(id, StripeEvents.ACACIA, "sub_1"));

        assertThat(consolePage("/console/incident?reason=type-not-in-contract&producer=stripe&type=invoice.paid"
                        + "&schemaVersion=" + StripeEvents.ACACIA))
                .contains("has the type invoice.paid and the version 2025-02-24.acacia");
    }

    @Test
    void largeRejectedWebhookIsStoredAndAcknowledged() {
        Response response = acme("9", FORM, "event=paid&note=" + "\"".repeat(200_000));

        assertThat(response.status()).isEqualTo(200);
        assertThat(ada.get(response.at("/rejection")).at("/resolution")).isEqualTo("open");
    }

    @Test
    void webhookMustBeSentAgainWhileTheDatabaseHangs() throws SQLException {
        try (Connection other = PostgresServer.connect(database)) {
            other.setAutoCommit(false);
            other.createStatement().execute("lock table event_receipts_receipt");

            assertThat(acme("1", FORM, "event=paid").line()).isEqualTo("503  ledger-unavailable");
        }
    }

    @Test
    void recordedWebhookKeepsItsVersionInAReplayIntoANewConsumer() {
        acme("2", FORM, "event=order_late&tag=a+b&tag=100%");
        CONTRACTS.write(
                "late",
                "{ id: late@1, types: [acme.order_*], result-version: 1, reads: [{ field: tag, type: array }], accepts: [{ version: 2 }] }");
        ContractDirectory.reload(running.bean(ContractRegistry.class));

        ada.post("/replays", Map.of("Content-Type", "application/json"), "{\"events\":{\"consumer\":\"late@1\"}}");

        await().untilAsserted(() -> assertThat(
                        ada.get("/receipts?consumer=late@1").body().at("/items/0/projection/tag"))
                .hasToString("[\"a b\",\"100%\"]"));
    }

    @Test
    void startupLogNamesTheFixForLikelyMistakes(CapturedOutput log) {
        assertThat(log)
                .contains(
                        "The source \"urn:shop\" matches only itself. To accept all sources below it, write \"urn:shop:\"",
                        "The target unused gets no events. Add \"deliver-to: unused\" to a contract")
                .doesNotContain("acme.example\" matches");
    }

    private Response event(String path, String source, String token) {
        return post(
                path,
                "{\"schemaVersion\":1}",
                "Authorization",
                "Bearer " + token,
                "ce-specversion",
                "1.0",
                "ce-id",
                Receiver.newId(),
                "ce-source",
                source,
                "ce-type",
                "acme.paid",
                "ce-subject",
                "1");
    }

    @Test
    void azureValidatesAndDeliversWithATokenInTheAddress() {
        String path = "/events?access_token=shop-token";
        Receiver azure = running.client();

        assertThat(azure.send(azure.request(path)
                                .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                                .header("WebHook-Request-Origin", "eventgrid.azure.net")
                                .build())
                        .headers())
                .containsEntry("WebHook-Allowed-Origin", "eventgrid.azure.net");
        assertThat(event(path, "urn:till:1", "of-the-platform").line()).isEqualTo("201 effect-recorded");
    }

    private JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .issuer(issuer.url())
                .audience("receiver")
                .subject("99")
                .claim("email", "sender@example.test")
                .claim("email_verified", true)
                .claim("exp", now + 600);
    }

    private static String sign(JWTClaimsSet.Builder claims, RSAKey key) throws Exception {
        return sign(claims, key, new JWSHeader.Builder(JWSAlgorithm.RS256));
    }

    private static String sign(JWTClaimsSet.Builder claims, RSAKey key, JWSHeader.Builder header) throws Exception {
        SignedJWT token = new SignedJWT(header.keyID(key.getKeyID()).build(), claims.build());
        token.sign(new RSASSASigner(key));
        return token.serialize();
    }

    @ParameterizedTest
    @CsvSource({"JWT, 201", "at+jwt, 201", "application/AT+JWT, 201", "logout+jwt, 401"})
    void identityTokenMayBeAnAccessToken(String type, int status) throws Exception {
        var header = new JWSHeader.Builder(JWSAlgorithm.RS256).type(new JOSEObjectType(type));

        assertThat(event("/events", "urn:google:a", sign(claims(), issuersKey, header))
                        .status())
                .isEqualTo(status);
    }

    @Test
    void tokenInTheAddressMayBePercentEncoded() {
        assertThat(event("/events?access_token=shop%2Dtoken", "urn:till:1", "other")
                        .status())
                .isEqualTo(201);
    }

    @Test
    void identityTokenMustBeValidAndMadeForTheProducer() throws Exception {
        assertThat(event("/events", "urn:google:a", sign(claims(), issuersKey)).at("/receipts/0/producer"))
                .isEqualTo("eventarc");

        assertThat(List.of(
                        sign(claims().audience("other"), issuersKey),
                        sign(claims().issuer("https://other.example"), issuersKey),
                        sign(claims().claim("email_verified", false), issuersKey),
                        sign(claims().claim("email", "other@example.test").subject("1234"), issuersKey),
                        sign(claims().claim("exp", now - 600), issuersKey),
                        sign(claims().claim("exp", null), issuersKey),
                        sign(claims(), new RSAKeyGenerator(2048).keyID("first").generate()),
                        new PlainJWT(claims().build()).serialize()))
                .map(token -> event("/events", "urn:google:a", token).status())
                .containsOnly(401);
    }

    @Test
    void keysAreLoadedWhenFirstNeededAndCachedWhileTheIssuerIsUnavailable() throws Exception {
        Function<String, String> push = token -> post(
                        "/webhooks/pubsub", "{\"message\":{\"messageId\":\"1\"}}", "Authorization", "Bearer " + token)
                .line();
        String valid = sign(claims().subject("1234"), issuersKey);
        String ofUnknownKey = sign(
                claims().subject("1234"),
                new RSAKeyGenerator(2048).keyID("second").generate());
        try {
            issuerIsAway = true;
            assertThat(push.apply(valid)).isEqualTo("503  issuer-unavailable");
            issuerIsAway = false;
            assertThat(push.apply(valid)).isEqualTo(RECORDED);
            issuerIsAway = true;
            // longer than the pause between two loads, so that one of them fails
            await().during(Duration.ofSeconds(6))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> push.apply(ofUnknownKey).startsWith("503"));
            assertThat(push.apply(valid)).isEqualTo(DUPLICATE);
        } finally {
            issuerIsAway = false;
        }
    }
}
