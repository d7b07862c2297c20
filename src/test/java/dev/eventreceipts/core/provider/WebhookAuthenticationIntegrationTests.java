package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.slack.api.app_backend.SlackSignature;
import com.squareup.square.utilities.WebhooksHelper;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Webhooks that the providers' own libraries sign, and senders with tokens. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class WebhookAuthenticationIntegrationTests extends AbstractWebhookIntegrationTests {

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
        Response response = slack(FORM, "payload=" + ReceiverClient.encode("""
                {"type":"block_actions","text":"Käse & Brot"}"""));

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.text()).isEmpty();
        assertThat(response.headers()).containsEntry("Content-Type", "text/plain");
        assertThat(ada.get(ada.get("/receipts?type=block_actions").at("/items/0/href"))
                        .at("/event/data/text"))
                .isEqualTo("Käse & Brot");
        assertThat(slack(FORM, "command=%2Forder&text=a").text())
                .as("rejected and kept")
                .isEmpty();
        String event = """
                {"event_id":"1","type":"acme.seen"}""";
        assertThat(slack("application/json", event).line()).isEqualTo(RECORDED);
    }

    @Test
    void slacksCheckOfTlsNeedsNoSignatureAndIsNotStored() {
        assertThat(post("/webhooks/slack", "ssl_check=1&token=a&command=forged").status())
                .isEqualTo(200);
        assertThat(post("/webhooks/slack", "ssl_check=0&token=a&command=forged").status())
                .isEqualTo(401);
        assertThat(ada.get("/rejections?type=forged").items()).isEmpty();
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
    void verificationRequestsNeedTheirCredentials() {
        String challenge = """
                {"type":"url_verification","challenge":"abc"}""";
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
        String body = """
                {"event_id":"1","type":"payment.updated"}""";
        String signature = base64Signature("made-up-secret", url + body);

        assertThat(WebhooksHelper.verifySignature(body, signature, "made-up-secret", url))
                .isTrue();
        assertThat(post("/webhooks/square", body, "x-square-hmacsha256-signature", signature)
                        .line())
                .isEqualTo(RECORDED);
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
    void adyensSignedItemDoesNotVouchForAnotherOne() throws Exception {
        String signed = adyenItem(id, ADYENS_KEY);
        String forged = """
                {"NotificationRequestItem":{"pspReference":"F","eventCode":"AUTHORISATION","success":"true"}}""";

        assertThat(post("/webhooks/adyen", "{\"notificationItems\":" + forged + "," + signed.substring(1))
                        .status())
                .isEqualTo(401);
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
        assertThat(ada.get("/rejections?producer=notion").items()).isEmpty();
        String verification = """
                {"type":"url_verification","token":"hidden"}""";
        assertThat(slack("application/json", verification).line())
                .as("without its challenge")
                .isEqualTo("400  malformed-event");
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

    private Response event(String path, String source, String token) {
        return post(
                path,
                "{\"schemaVersion\":1}",
                "Authorization",
                "Bearer " + token,
                "ce-specversion",
                "1.0",
                "ce-id",
                ReceiverClient.newId(),
                "ce-source",
                source,
                "ce-type",
                "acme.paid",
                "ce-subject",
                "1");
    }

    @Test
    void problemDetailsDoNotRepeatTheTokenInTheAddress() {
        Response rejected = post("/events?access_token=shop-token", "{}");

        assertThat(rejected.at("/state")).isEqualTo("rejected");
        assertThat(rejected.text()).doesNotContain("shop-token");
    }

    @Test
    void azureValidatesAndDeliversWithATokenInTheAddress() {
        String path = "/events?access_token=shop-token";
        ReceiverClient azure = running.client();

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
    @Order(1) // No other test may have loaded the issuer's keys yet.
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
