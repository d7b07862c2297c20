package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.eventreceipts.core.cloudevent.AttributeSyntax;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.StrictJson;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Which secrets a definition accepts, and what it stores of a request. */
class ProviderDefinitionTests {

    private static ProviderDefinition define(Map<String, String> keys) {
        return new Binder(new MapConfigurationPropertySource(keys)).bindOrCreate("", ProviderDefinition.class);
    }

    private static IncomingWebhook request(Map<String, String> headers, String body) {
        return new IncomingWebhook(headers::get, null, null, body.getBytes(UTF_8));
    }

    private static List<Delivery> deliveries(ProviderDefinition webhook, Map<String, String> headers, String body) {
        return webhook.splitter().toDeliveries("producer", request(headers, body), headers.keySet());
    }

    private static boolean acceptsHmacWith(ProviderDefinition webhook, String key, List<String> secrets) {
        byte[] hmac = SignatureScheme.hmac(new SecretKeySpec(key.getBytes(UTF_8), "HmacSHA256"), "{}".getBytes(UTF_8));
        IncomingWebhook request = request(Map.of("X-Hmac", HexFormat.of().formatHex(hmac)), "{}");
        return webhook.verifier().verify(request, secrets, Instant.now()) == null;
    }

    @ParameterizedTest
    @CsvSource({"{?access_token}", "{?key}"})
    void attributeMustNotReadACredentialFromTheQuery(String subject) {
        assertThatException()
                .isThrownBy(() ->
                        define(Map.of("signature.from", "{?key}", "signature.value", "{secret}", "subject", subject)))
                .withStackTraceContaining("must not read the token");
    }

    @Test
    void publicKeyIsNoSecretForTheOtherSignature() throws GeneralSecurityException {
        ProviderDefinition webhook = define(Map.of(
                "signature.header", "X-Ed25519", "signature.algorithm", "Ed25519", "other-signature.header", "X-Hmac"));
        String publicKey = Base64.getEncoder()
                .encodeToString(KeyPairGenerator.getInstance("Ed25519")
                        .generateKeyPair()
                        .getPublic()
                        .getEncoded());
        List<String> secrets = List.of(publicKey, "made-up-secret");

        assertThat(acceptsHmacWith(webhook, publicKey, secrets)).isFalse();
        assertThat(acceptsHmacWith(webhook, "made-up-secret", secrets)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"at":1700000000}  | accepted
            {"at":"yesterday"} | expired-signature
            {}                 | no-credentials
            """)
    void signedBodyNeedsAReadableTimestamp(String body, String expected) {
        ProviderDefinition webhook = define(
                Map.of("signature.header", "X-Hmac", "signature.value", "{base64}", "signature.timestamp", "{/at}"));
        IncomingWebhook request = request(Map.of("X-Hmac", sign("made-up-secret".getBytes(UTF_8), body)), body);
        Instant now = Instant.ofEpochSecond(1_700_000_000);

        var failure = webhook.verifier().verify(request, List.of("made-up-secret"), now);

        assertThat(failure == null ? "accepted" : failure.reason()).isEqualTo(expected);
    }

    @Test
    void schemeIsSkippedOnlyIfTheSecretsAreForTheOtherScheme() {
        ProviderDefinition webhook = define(Map.of(
                "signature.header", "X-Ed25519", "signature.algorithm", "Ed25519", "other-signature.header", "X-Hmac"));
        IncomingWebhook request = request(Map.of("X-Ed25519", "00"), "{}");

        assertThat(webhook.verifier().verify(request, List.of("made-up-secret"), Instant.EPOCH))
                .hasFieldOrPropertyWithValue("reason", "no-credentials");
        assertThat(webhook.verifier().verify(request, List.of(), Instant.EPOCH))
                .hasFieldOrPropertyWithValue("reason", "wrong-signature");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stripe    | whsec_${UNSET}                    | has a placeholder
            stripe    | whsec_$STRIPE_SECRET              | has a placeholder
            stripe    | $(STRIPE_SECRET)                  | has a placeholder
            stripe    | whsec_                            | has a placeholder
            stripe    | whsec_...                         | has a placeholder
            stripe    | whsec_<your secret>               | has a placeholder
            paddle    | pdl_ntfset_                       | has a placeholder
            github    | changeme                          | has a placeholder
            chargebee | shop:${UNSET}                     | has a placeholder
            stripe    | whsec_abc                         | is easy to guess
            standard  | whsec_AAAAAAAAAAAAAAAAAAAAAAAA    | is easy to guess
            chargebee | :                                 | is easy to guess
            chargebee | administrator:                    | is easy to guess
            okta      | administrator:                    | is easy to guess
            chargebee | made-up-password                  | must have the form user:password
            gitlab    | whpk_xnxvS9UtIxtkMv               | must have the form
            github    | -----BEGIN PUBLIC KEY-----MCowBQ  | must have the form
            github    | Infinity                          | was read as a number
            github    | 4.821937E61                       | was read as a number
            github    | "made-up-secret"                  | begins and ends with a quotation mark
            stripe    | whsec_old-secret,whsec_new-secret | has several in one value
            """)
    void secretThatAnybodyCanGuessOrThatCannotWorkIsRejected(String provider, String secret, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ProviderDefinition.valueOf(provider).checkSettings(List.of(secret), null))
                .withMessageStartingWith("secrets " + message);
    }

    @Test
    void answerWithAnUnknownCharsetIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> new ProviderDefinition.Answer(Template.valueOf(""), "ok", "text/plain; charset=bogus"))
                .withMessageContaining("bogus");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            supabase  | made-up-secret   | bearer made-up-secret          | true
            supabase  | made-up-secret   | BEARER   made-up-secret        | true
            supabase  | made-up-secret   | Bearer MADE-UP-SECRET          | false
            chargebee | made-up:password | basic  bWFkZS11cDpwYXNzd29yZA== | true
            okta      | made-up-secret   | MADE-UP-SECRET                 | false
            """)
    void authenticationSchemeMayBeInAnyCase(String provider, String secret, String header, boolean isAccepted) {
        IncomingWebhook request = request(Map.of("Authorization", header), "{}");

        assertThat(ProviderDefinition.valueOf(provider).verifier().verify(request, List.of(secret), Instant.now())
                        == null)
                .isEqualTo(isAccepted);
    }

    @Test
    void senderCannotChooseWhichHeadersAreStored() {
        ProviderDefinition webhook = define(Map.of("signature.header", "X-Hook-Id", "signature.value", "{secret}"));
        Map<String, String> headers = Map.of(
                "X-Api-Key|Cookie|x-id", "a",
                "X-Api-Key", "hidden",
                "Cookie", "hidden",
                "X-Api-Key-Id", "hidden",
                "X-Hook-Id", "hidden",
                "X-Delivery", "1");

        assertThat(deliveries(webhook, headers, "{}").get(0).headers())
                .extracting(Header::name)
                .containsExactly("Content-Type", "X-Delivery");
    }

    @Test
    void credentialsInTheBodyAreNotStored() {
        ProviderDefinition withToken = define(Map.of("signature.from", "{/token}", "signature.value", "{secret}"));
        String withoutEvent = """
                {"signature":{"token":"a","signature":"hidden"}}""";

        assertThat(deliveries(withToken, Map.of(), "token=hidden&type=paid")
                        .get(0)
                        .body())
                .asString(UTF_8)
                .isEqualTo("{\"type\":\"paid\"}");
        assertThat(deliveries(ProviderDefinition.valueOf("mailgun"), Map.of(), withoutEvent)
                        .get(0)
                        .body())
                .asString(UTF_8)
                .doesNotContain("hidden");
    }

    @Test
    void loneSurrogatesStayInTheDataAndMakeAnIdInvalid() {
        ProviderDefinition webhook = define(Map.of("events", "/", "id", "{/id}"));
        List<Delivery> events = deliveries(webhook, Map.of(), """
                [{"id":"a\\ud800"},{"id":"a\\udc00"},{"id":"a?😀"}]""");

        assertThat(events)
                .map(event -> StrictJson.parse(event.body()).path("id").stringValue())
                .containsExactly("a\uD800", "a\uDC00", "a?😀");
        assertThat(events)
                .map(event -> AttributeSyntax.isNonEmptyText(
                        (String) webhook.attributes("urn:a", event).get("id")))
                .containsExactly(false, false, true);
        assertThat(events.get(2).body())
                .as("{hash} depends on these bytes")
                .asString(UTF_8)
                .isEqualTo("{\"id\":\"a?😀\"}");
    }

    private static List<String> bodies(String provider, String body) {
        return deliveries(ProviderDefinition.valueOf(provider), Map.of(), body.replace('\'', '"')).stream()
                .map(event -> new String(event.body(), UTF_8).replace('"', '\''))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'a':1, 'a':2}", "'\t'", "[1e99999999999]", "{'a':NaN}", "NaN", "'\\x'"})
    void oddItemIsStoredAsItCameAndChangesNoOther(String odd) {
        assertThat(bodies("sendgrid", "[{'a': 'ä'}, 12," + odd + " ,null]"))
                .containsExactly("{'a':'ä'}", "12", odd, "null");
        assertThat(bodies("okta", "{'a':{'events':[]},'data':{'b':[1],'events':[" + odd + ",{}]},'c':1}"))
                .containsExactly(odd, "{}");
        String entry = "{'id':'ä','changes':[{'value':{'statuses':[%s]}}]}";
        assertThat(bodies("whatsapp", "{'entry':[" + entry.formatted("{'a':1}," + odd + ",{'a':3}") + "]}"))
                .containsExactly(entry.formatted("{'a':1}"), entry.formatted(odd), entry.formatted("{'a':3}"));
    }

    @Test
    void itemThatIsNotUtf8IsStoredAsItCame() {
        var request = new IncomingWebhook(name -> null, null, null, "[\"ä\",{}]".getBytes(ISO_8859_1));

        assertThat(ProviderDefinition.valueOf("sendgrid").splitter().toDeliveries("producer", request, List.of()))
                .map(event -> new String(event.body(), ISO_8859_1))
                .containsExactly("\"ä\"", "{}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'events':[1,2],'events':[3]}", "{'events':[1,2]} {}", "{'events':[1,2", "{'events':"})
    void listInABodyThatIsOddItselfIsNotSplit(String body) {
        assertThat(bodies("mailtrap", body)).containsExactly(body);
    }

    @Test
    void eachMessageAndStatusOfWhatsAppIsAnEventAsIfItHadComeAlone() {
        String change = "{'value':{'metadata':{},%s},'field':'messages'}";
        String first = change.formatted("'statuses':[{'id':'a'},{'id':'b'}],'messages':[{'id':'c'}]");
        String second = change.formatted("'statuses':[{'id':'d'}]");
        String entry = "{'id':'1','changes':[%s]}";

        assertThat(bodies("whatsapp", "{'entry':[" + entry.formatted(first + "," + second) + ",{'id':'2'}]}"))
                .containsExactly(
                        entry.formatted(change.formatted("'messages':[{'id':'c'}]")),
                        entry.formatted(change.formatted("'statuses':[{'id':'a'}]")),
                        entry.formatted(change.formatted("'statuses':[{'id':'b'}]")),
                        entry.formatted(second),
                        "{'id':'2'}");
    }

    @Test
    void eventStaysWholeIfItsCopiesWouldFillTheMemory() {
        String entry = "{'id':'" + "x".repeat(100_000) + "','changes':[" + "1,".repeat(10_000) + "1]}";

        assertThat(bodies("meta", "{'entry':[" + entry + "]}")).containsExactly(entry);
    }

    @Test
    void failedMessageAndFailedCallHaveDifferentTypes() {
        ProviderDefinition twilio = ProviderDefinition.valueOf("twilio");

        assertThat(List.of("MessageStatus=failed", "CallStatus=failed", "Other=failed"))
                .map(body -> twilio.attributes("urn:a", request(Map.of(), body)).get("type"))
                .containsExactly("failed", "call.failed", "callback");
    }

    /** As {@code validateRequest} in {@code src/webhooks/webhooks.ts} of twilio-node. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            https://a.example:8443/in?x=:1, https://a.example/in?x=:1,      true
            https://a.example:8443/in,      https://a.example:8443/in,      true
            https://a.example/in,           https://a.example:443/in,       true
            http://a.example/in,            http://a.example:80/in,         true
            https://[2001:db8::1]:8443/in,  https://[2001:db8::1]/in,       true
            https://a.example/in,           https://a.example:8443/in,      false
            https://a.example:8443/in,      https://a.example:443/in,       false
            """)
    void twilioMaySignTheUrlWithOrWithoutItsPort(String configured, String signed, boolean isAuthentic) {
        var key = new SecretKeySpec("token".getBytes(UTF_8), "HmacSHA1");
        String signature =
                Base64.getEncoder().encodeToString(SignatureScheme.hmac(key, (signed + "a1").getBytes(UTF_8)));
        var request = new IncomingWebhook(
                Map.of("X-Twilio-Signature", signature)::get, null, configured, "a=1".getBytes(UTF_8));

        var failure = ProviderDefinition.valueOf("twilio").verifier().verify(request, List.of("token"), Instant.EPOCH);

        assertThat(failure == null).isEqualTo(isAuthentic);
    }

    /** See https://www.twilio.com/docs/api/errors/15003. */
    @ParameterizedTest
    @ValueSource(strings = {"MessageStatus=delivered", "CallStatus=completed", "SmsStatus=received"})
    void twilioGetsEmptyTwiMl(String body) {
        assertThat(ProviderDefinition.valueOf("twilio").answerTo(request(Map.of(), body)))
                .extracting(ProviderDefinition.Answer::body, ProviderDefinition.Answer::contentType)
                .containsExactly("<Response/>", "text/xml");
    }

    @Test
    void tokenInTheQueryIsNotStored() {
        var request = new IncomingWebhook(
                name -> null, "access_token=hidden&order=7", "https://a.example", "a=1".getBytes(UTF_8));

        assertThat(ProviderDefinition.valueOf("twilio")
                        .splitter()
                        .toDeliveries("producer", request, List.of())
                        .get(0)
                        .webhook()
                        .outerValues())
                .containsExactly(Map.entry("signed query", "order=7"));
    }

    private static String sign(byte[] key, String text) {
        return Base64.getEncoder()
                .encodeToString(SignatureScheme.hmac(new SecretKeySpec(key, "HmacSHA256"), text.getBytes(UTF_8)));
    }

    /** The first two columns are the configured query and the signed text after the path. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''     | ?a=7{"b":"&type=c"} | a=7      | {"b":"&type=c"}     | true
            ?a=1   | ?a=7{}              | a=7      | {}                  | true
            ?a=b:c | ?a=b:c{}            | a=b%3Ac  | {}                  | true
            ?a=7   | ?a=7{}              |          | {}                  | true
            ''     | {}                  | a=7      | {}                  | false
            ''     | ?a=7{"b":"&type=c"} | ''       | a=7{"b":"&type=c"}  | false
            ''     | ?a=7{"b":"&type=c"} |          | ?a=7{"b":"&type=c"} | false
            ''     | ?a=7{"b":{}}        | a=7{"b": | {}}                 | false
            """)
    void queryIsSignedAndSharesNothingWithTheBody(
            String configured, String signed, String query, String body, boolean isAccepted) {
        String signature = sign("made-up-secret".getBytes(UTF_8), "https://a.example/square" + signed);
        var request = new IncomingWebhook(
                name -> signature, query, "https://a.example/square" + configured, body.getBytes(UTF_8));

        assertThat(ProviderDefinition.valueOf("square")
                                .verifier()
                                .verify(request, List.of("made-up-secret"), Instant.now())
                        == null)
                .isEqualTo(isAccepted);
    }

    @Test
    void adyensTwoSignaturesDoNotStandInForEachOther() {
        ProviderDefinition adyen = ProviderDefinition.valueOf("adyen");
        List<String> secrets = List.of("ABCDEF0123456789");
        byte[] key = HexFormat.of().parseHex(secrets.get(0));
        String fields = "A::::::CAPTURE:true";
        String body = "{\"note\":\":::::CAPTURE:true\"}";
        String item = """
                {"notificationItems":[{"NotificationRequestItem":{"pspReference":"{\\"note\\"","originalReference":"\\"",
                "eventCode":"CAPTURE","success":"true\\"}","additionalData":{"hmacSignature":"%s"}}}]}""".formatted(sign(key, body));

        assertThat(List.of(request(Map.of("HmacSignature", sign(key, fields)), fields), request(Map.of(), item)))
                .map(forged ->
                        adyen.verifier().verify(forged, secrets, Instant.now()).detail())
                .containsOnly("The signature was made for another kind of webhook.");
    }

    @Test
    void formsThatAreNotUtf8StayDifferent() {
        ProviderDefinition webhook = define(Map.of("id", "{/id}"));

        assertThat(deliveries(webhook, Map.of(), "id=%FE&type=a").get(0).body())
                .isNotEqualTo(
                        deliveries(webhook, Map.of(), "id=%FF&type=a").get(0).body());
    }

    @ParameterizedTest
    @CsvSource({"Käse, 1, true", "a\\nb, 1, false", "a, 257, false"})
    void extensionIsStoredWithEachEventIfItIsReadableAndShort(String text, int times, boolean isStored) {
        ProviderDefinition webhook = define(Map.of("events", "/items", "extensions.shop", "{../shop/name}"));
        String body = """
                {"shop":{"name":"%s"},"items":[1,2]}""".formatted(text.repeat(times));

        assertThat(deliveries(webhook, Map.of("../shop/name", "forged"), body))
                .map(event -> webhook.attributes("urn:a", event).get("shop"))
                .hasSize(2)
                .containsOnly(isStored ? text : null);
    }

    @ParameterizedTest
    @CsvSource({"shop-domain", "source", "data", "schemaversion"})
    void extensionNeedsALegalAndFreeName(String name) {
        assertThatException()
                .isThrownBy(() -> define(Map.of("extensions." + name, "{X-Shop}")))
                .withStackTraceContaining("extensions." + name + " needs another name");
    }

    @Test
    void likelyHeadersAreNotCopiedToEachEventOfALongList() {
        ProviderDefinition webhook = define(Map.of("events", "/"));
        Map<String, String> headers = Map.of("X-Event", "paid");

        assertThat(deliveries(webhook, headers, "[1,1]").get(0).headers("X-Event"))
                .containsExactly("paid");
        assertThat(deliveries(webhook, headers, "[" + "1,".repeat(100) + "1]"))
                .hasSize(101)
                .allMatch(delivery -> delivery.headers("X-Event").isEmpty());
    }
}
