package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.provider.ProviderFile.Example;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** What {@code forward-to} sends for the request of each known provider. */
class StoredRequestTests {

    private static final String URL = "http://localhost:3000/hook";
    private static final String SECRET = "made-up-secret";
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    /** Their time of signing stands in the body, so the body cannot stay as it is. */
    private static final Set<String> WITH_TIME_IN_BODY = Set.of("infisical", "linear", "mailgun", "plain");

    /**
     * Their examples have a time zone, fractions of a second or a second signature, which the receiver does not write.
     */
    private static final Set<String> SIGNED_IN_ANOTHER_WAY = Set.of("box", "pagerduty", "plain", "revolut");

    /** Adyen's list of several items is not forwarded, and has a test of its own. */
    static Stream<Example> withSharedSecret() {
        return KnownProvidersTests.events()
                .filter(example -> !example.events().isEmpty())
                .filter(example ->
                        !example.provider().equals("adyen") || example.events().size() == 1)
                .filter(example -> !ProviderDefinition.valueOf(example.provider())
                        .keys()
                        .hasOnlyPublicKeys(List.of(example.secret())));
    }

    static Stream<Example> withPublicKey() {
        return KnownProvidersTests.events()
                .filter(example -> ProviderDefinition.valueOf(example.provider())
                        .keys()
                        .hasOnlyPublicKeys(List.of(example.secret())));
    }

    private static List<Delivery> receive(
            ProviderDefinition webhook, IncomingWebhook request, Set<String> names, String secret) {
        return StoredRequest.addTo(
                webhook.splitter().toWholeDeliveries("producer", request, names),
                webhook,
                request,
                headersOf(request, names),
                List.of(secret));
    }

    private static Map<String, List<String>> headersOf(IncomingWebhook request, Set<String> names) {
        Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        names.forEach(name -> headers.put(name, List.of(request.value(Reference.parse(name)))));
        return headers;
    }

    private static List<Delivery> receive(Example example) {
        return receive(
                ProviderDefinition.valueOf(example.provider()),
                example.request(example.body()),
                example.headers().keySet(),
                example.secret());
    }

    private static List<Delivery> receive(
            ProviderDefinition webhook, Map<String, String> headers, @Nullable String query, String body) {
        Map<String, String> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        byName.putAll(headers);
        return receive(
                webhook, new IncomingWebhook(byName::get, query, URL, body.getBytes(UTF_8)), headers.keySet(), SECRET);
    }

    private static StoredRequest requestOf(Delivery delivery) {
        return StoredRequest.parse(Objects.requireNonNull(delivery.request()), delivery.body());
    }

    private static OutgoingWebhook forward(ProviderDefinition webhook, Delivery delivery) {
        return requestOf(delivery).sign(webhook, URL, List.of(SECRET), NOW);
    }

    /** The attributes of the only event in a request. The time is left out: it may be that of signing. */
    private static Map<String, Object> attributes(ProviderDefinition webhook, OutgoingWebhook request) {
        List<Delivery> events = webhook.splitter()
                .toWholeDeliveries("producer", request.read(), request.headers().keySet());
        assertThat(events).hasSize(1);
        return attributes(webhook, events.get(0));
    }

    private static Map<String, Object> attributes(ProviderDefinition webhook, Delivery delivery) {
        Map<String, Object> attributes = new HashMap<>(webhook.attributes("urn:test", delivery));
        attributes.remove("time");
        return attributes;
    }

    @ForEachProvider
    @MethodSource("withSharedSecret")
    void eachEventIsAuthenticTenDaysLater(Example example) {
        ProviderDefinition webhook = ProviderDefinition.valueOf(example.provider());
        List<String> secrets = List.of(example.secret());
        Instant later = Instant.ofEpochSecond(example.now()).plus(Duration.ofDays(10));

        for (Delivery delivery : receive(example)) {
            OutgoingWebhook request = requestOf(delivery).sign(webhook, URL, secrets, later);

            assertThat(delivery.request()).isNotNull().doesNotContain(example.secret());
            assertThat(webhook.verifier().verify(request.read(), secrets, later))
                    .isNull();
            if (!example.provider().equals("infisical")) { // Its id is the hash of a body with the time.
                assertThat(attributes(webhook, request)).isEqualTo(attributes(webhook, delivery));
            }
            if (!WITH_TIME_IN_BODY.contains(example.provider())) {
                assertThat(request.body()).asString(UTF_8).isEqualTo(example.body());
            }
        }
    }

    @ForEachProvider
    @MethodSource("withSharedSecret")
    void requestThatIsSignedAtTheSameTimeIsTheProvidersOwn(Example example) {
        ProviderDefinition webhook = ProviderDefinition.valueOf(example.provider());
        String url = example.url() == null ? URL : example.url();

        OutgoingWebhook request = requestOf(receive(example).get(0))
                .sign(webhook, url, List.of(example.secret()), Instant.ofEpochSecond(example.now()));

        Map<String, String> expected = new HashMap<>(example.headers());
        expected.remove("X-Attempt-Number");
        assertThat(request.headers())
                .doesNotContainKey("X-Attempt-Number")
                .containsKeys(expected.keySet().toArray(String[]::new));
        if (!SIGNED_IN_ANOTHER_WAY.contains(example.provider())) {
            assertThat(request.body()).asString(UTF_8).isEqualTo(example.body());
            assertThat(request.headers()).containsAllEntriesOf(expected);
        }
    }

    @ForEachProvider
    @MethodSource("withPublicKey")
    void signatureForAPublicKeyIsSentOn(Example example) {
        ProviderDefinition webhook = ProviderDefinition.valueOf(example.provider());
        List<String> keys = List.of(example.secret());
        Instant now = Instant.ofEpochSecond(example.now());

        OutgoingWebhook request = requestOf(receive(example).get(0)).sign(webhook, URL, keys, now);
        assertThat(webhook.verifier().verify(request.read(), keys, now)).isNull();
        assertThat(webhook.findLimitOfForwarding(keys).orElseThrow()).contains("raise its tolerance");
    }

    @Test
    void headersOfTheConnectionOfProxiesAndWithCredentialsAreNotStored() {
        ProviderDefinition github = ProviderDefinition.valueOf("github");
        Map<String, String> headers = new HashMap<>(Map.of(
                "X-GitHub-Event", "push", "User-Agent", "GitHub-Hookshot/1", "X-Hub-Signature-256", "sha256=private"));
        Stream.of(
                        "Authorization",
                        "Cookie",
                        "Host",
                        "Content-Length",
                        "X-Forwarded-For",
                        "CF-Connecting-IP",
                        "X-Real-IP",
                        "Proxy-Authorization",
                        "X-Api-Key",
                        "X-Team-Secret",
                        "Baggage",
                        "Transfer-Encoding",
                        "X-Private")
                .forEach(name -> headers.put(name, "private"));
        headers.put("Connection", "close, x-private");

        Delivery delivery =
                receive(github, headers, "access_token=private", "{}").get(0);

        assertThat(delivery.request()).doesNotContain("private", "body");
        assertThat(forward(github, delivery).headers())
                .containsOnlyKeys("User-Agent", "X-GitHub-Event", "X-Hub-Signature-256");
    }

    @Test
    void signedQueryIsSentOnWithoutTheToken() {
        ProviderDefinition twilio = ProviderDefinition.valueOf("twilio");

        Delivery delivery = receive(twilio, Map.of(), "order=7&access_token=private", "MessageStatus=sent")
                .get(0);

        assertThat(forward(twilio, delivery).urlWithQuery()).isEqualTo(URL + "?order=7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"github", "twilio"})
    void queryIsSentOnWithoutCredentials(String provider) {
        ProviderDefinition webhook = ProviderDefinition.valueOf(provider);
        String query = "shop=a%20b&Token=private&api%5Fkey=private&key=private&code=private&x-auth=private&sig=private"
                + "&author=ann&project_key=7&flag";

        Delivery delivery = receive(webhook, Map.of(), query, "a=1").get(0);

        assertThat(delivery.webhook().toJson()).doesNotContain("private");
        assertThat(forward(webhook, delivery).urlWithQuery())
                .isEqualTo(URL + "?shop=a%20b&author=ann&project_key=7&flag");
    }

    @Test
    void parameterWithTheProducersSecretIsNotStoredWhateverItsName() {
        ProviderDefinition github = ProviderDefinition.valueOf("github");
        String query = "s=" + SECRET.replace("-", "%2D") + "&a=1&" + SECRET;

        assertThat(forward(github, receive(github, Map.of(), query, "{}").get(0))
                        .urlWithQuery())
                .isEqualTo(URL + "?a=1");
    }

    @Test
    void queryIsCutAfterTheLastParameterThatFits() {
        ProviderDefinition github = ProviderDefinition.valueOf("github");
        String query = "a=1&b=" + "x".repeat(9_000);

        assertThat(forward(github, receive(github, Map.of(), query, "{}").get(0))
                        .urlWithQuery())
                .isEqualTo(URL + "?a=1");
    }

    @Test
    void senderCannotOverrideAParameterOfForwardTo() {
        ProviderDefinition github = ProviderDefinition.valueOf("github");
        Delivery delivery = receive(github, Map.of(), "sho%70=theirs&a=1", "{}").get(0);

        OutgoingWebhook request = requestOf(delivery).sign(github, URL + "?shop=ours", List.of(SECRET), NOW);

        assertThat(request.urlWithQuery()).isEqualTo(URL + "?shop=ours&a=1");
    }

    /** ASP.NET ignores case, PHP drops spaces and cuts at NUL, Rails reads brackets, and older parsers split at ";". */
    @ParameterizedTest
    @ValueSource(
            strings = {"Shop_Id", "+shop.id", "shop_id%00x", "shop_id%5B%5D", "[shop_id]", "b=;shop_id", "_method"})
    void senderCannotOverrideAParameterInAnotherSpellingOrTheMethod(String name) {
        ProviderDefinition github = ProviderDefinition.valueOf("github");
        Delivery delivery =
                receive(github, Map.of(), name + "=theirs&a=1;2&;", "{}").get(0);

        OutgoingWebhook request = requestOf(delivery).sign(github, URL + "?shop_id=ours", List.of(SECRET), NOW);

        assertThat(request.urlWithQuery()).isEqualTo(URL + "?shop_id=ours&a=1;2&;");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "X_Forwarded_For",
                "X.Role",
                "X-HTTP-Method-Override",
                "X-HTTP-Method",
                "X-Method-Override",
                "X-Rewrite-URL"
            })
    void headerThatPosesAsAnotherOrChangesTheRouteIsNotForwarded(String name) {
        ProviderDefinition github = ProviderDefinition.valueOf("github");

        Delivery delivery = receive(github, Map.of(name, "theirs"), null, "{}").get(0);

        assertThat(forward(github, delivery).headers()).doesNotContainKey(name);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Proxy",
                "Client-IP",
                "X-Originating-IP",
                "X-Forwarded",
                "X-Host",
                "Remote-User",
                "X-Remote-User",
                "X-User-Id",
                "X-MS-Client-Principal-Name",
                "X-SSL-Client-S-DN",
                "X-Middleware-Subrequest",
                "X-JWT-Assertion",
                "X-Functions-Key",
                "X-Vercel-Forwarded-For",
                "X-Sendfile-Type",
                "OIDC-Claim-Sub",
                "Ocp-Apim-Subscription-Key"
            })
    void headerThatClaimsAnAddressOrAnIdentityOrHasAKeyIsNotStored(String name) {
        ProviderDefinition github = ProviderDefinition.valueOf("github");

        Delivery delivery = receive(github, Map.of(name, "theirs", "Idempotency-Key", "kept"), null, "{}")
                .get(0);

        assertThat(delivery.request()).doesNotContain("theirs").contains("kept");
    }

    @Test
    void headerWithTheProducersSecretIsNotStoredWhateverItsName() {
        ProviderDefinition github = ProviderDefinition.valueOf("github");

        assertThat(receive(github, Map.of("X-Check", "is " + SECRET), null, "{}")
                        .get(0)
                        .request())
                .doesNotContain(SECRET);
    }

    @Test
    void queryThatIsNoValidUriIsEscaped() {
        ProviderDefinition twilio = ProviderDefinition.valueOf("twilio");

        OutgoingWebhook request = forward(
                twilio, receive(twilio, Map.of(), "d=50%&e=a|%2F", "a=1").get(0));

        assertThat(request.urlWithQuery()).isEqualTo(URL + "?d=50%25&e=a%7C%2F");
        assertThat(twilio.verifier().verify(request.read(), List.of(SECRET), NOW))
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void adyensSignatureIsNotStoredAndOnlyASingleItemIsForwarded(int items) {
        ProviderDefinition adyen = ProviderDefinition.valueOf("adyen");
        List<String> keys = List.of("ABCDEF0123456789");
        String item = """
                {"NotificationRequestItem":{"pspReference":"A","eventCode":"CAPTURE","success":"true"}}""";
        String list = "{\"notificationItems\":[" + String.join(",", Collections.nCopies(items, item)) + "]}";
        var sent = new OutgoingWebhook(adyen, URL, Map.of(), list.getBytes(UTF_8));
        sent.sign(adyen.keys().findSigningKey(keys.get(0)).orElseThrow(), NOW);
        String signature =
                sent.read().json().findValuesAsString("hmacSignature").get(0);

        Delivery delivery = receive(adyen, sent.read(), Set.of(), keys.get(0)).get(0);

        assertThat(delivery.body()).asString(UTF_8).doesNotContain(signature);
        if (items > 1) {
            assertThat(delivery.request()).isNull();
            return;
        }
        StoredRequest stored = requestOf(delivery);
        assertThat(new String(Objects.requireNonNull(stored.body()), UTF_8)).doesNotContain(signature);
        assertThat(adyen.verifier().verify(stored.sign(adyen, URL, keys, NOW).read(), keys, NOW))
                .isNull();
    }

    /** The attacker has captured an item, and adds what Adyen's other webhooks have. */
    @Test
    void adyensSignedItemNeverGetsASignatureForTheWholeBody() {
        ProviderDefinition adyen = ProviderDefinition.valueOf("adyen");
        List<String> keys = List.of("ABCDEF0123456789");
        String item = """
                {"NotificationRequestItem":{"pspReference":"A","eventCode":"CAPTURE","success":"true"},
                "type":"balancePlatform.transfer.updated","data":{"id":"FORGED"}}""";
        byte[] list = ("{\"notificationItems\":[" + item + "]}").getBytes(UTF_8);
        var captured = new OutgoingWebhook(adyen, URL, Map.of("HmacSignature", "forged"), list);
        captured.sign(adyen.keys().findSigningKey(keys.get(0)).orElseThrow(), NOW);
        IncomingWebhook alone = captured.read().withBody(captured.read().json().at("/notificationItems/0"));

        assertThat(adyen.verifier().verify(alone, keys, NOW)).isNotNull();
        assertThat(adyen.verifier().verify(captured.read(), keys, NOW)).isNull();
        for (IncomingWebhook request : List.of(alone, captured.read())) {
            Delivery stored = receive(adyen, request, Set.of("HmacSignature"), keys.get(0))
                    .get(0);
            assertThat(attributes(adyen, stored))
                    .containsAllEntriesOf(Map.of("id", "A:CAPTURE:true", "type", "CAPTURE", "subject", "A"));
            assertThat(requestOf(stored).sign(adyen, URL, keys, NOW).headers()).doesNotContainKey("HmacSignature");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void gitlabsTokenIsSentOnAndIsNeverTheSigningKey(boolean isSignedToo) {
        ProviderDefinition gitlab = ProviderDefinition.valueOf("gitlab");
        SigningKey key = gitlab.generateSigningKey().orElseThrow();
        List<String> secrets = List.of(key.secret(), SECRET);
        byte[] body = "{}".getBytes(UTF_8);
        var sent = new OutgoingWebhook(gitlab, URL, Map.of("X-Gitlab-Token", SECRET), body);
        if (isSignedToo) {
            sent.sign(key, NOW);
        }
        Set<String> names = sent.headers().keySet();
        Delivery delivery = StoredRequest.addTo(
                        gitlab.splitter().toWholeDeliveries("producer", sent.read(), names),
                        gitlab,
                        sent.read(),
                        headersOf(sent.read(), names),
                        secrets)
                .get(0);
        StoredRequest stored = requestOf(delivery);

        assertThat(stored.sign(gitlab, URL, secrets, NOW).headers()).containsEntry("X-Gitlab-Token", SECRET);
        assertThat(stored.sign(gitlab, URL, secrets, NOW).headers().get("webhook-signature"))
                .isEqualTo(sent.headers().get("webhook-signature"));
        assertThat(stored.sign(gitlab, URL, List.of(key.secret()), NOW).headers())
                .doesNotContainKey("X-Gitlab-Token");
    }

    @Test
    void equalBatchesWithDifferentKeysAreDifferentEvents() {
        ProviderDefinition attio = ProviderDefinition.valueOf("attio");

        List<Object> ids = Stream.of("a", "a", "b")
                .flatMap(key -> receive(attio, Map.of("Idempotency-Key", key), null, "{\"events\":[{},{}]}").stream())
                .map(batch -> attributes(attio, batch).get("id"))
                .toList();

        assertThat(ids.get(0)).isEqualTo(ids.get(1)).isNotEqualTo(ids.get(2));
    }

    @Test
    void emptyBatchIsNoEvent() {
        assertThat(receive(ProviderDefinition.valueOf("line"), Map.of(), null, "{\"events\":[]}"))
                .isEmpty();
    }

    @Test
    void unverifiedRepetitionOfASignedHeaderIsNotForwarded() {
        ProviderDefinition svix = ProviderDefinition.valueOf("svix");
        SigningKey key = svix.generateSigningKey().orElseThrow();
        List<String> secrets = List.of(key.secret());
        var sent = new OutgoingWebhook(svix, URL, Map.of(), "{}".getBytes(UTF_8));
        sent.sign(key, NOW);
        Map<String, List<String>> headers =
                headersOf(sent.read(), sent.headers().keySet());
        headers.replaceAll((name, values) -> name.startsWith("webhook-") ? List.of(values.get(0), "forged") : values);
        List<Delivery> events = svix.splitter().toDeliveries("producer", sent.read(), headers.keySet());

        Delivery delivery =
                StoredRequest.addTo(events, svix, sent.read(), headers, secrets).get(0);

        assertThat(requestOf(delivery).sign(svix, URL, secrets, NOW).allHeaders())
                .isEqualTo(sent.allHeaders());
    }

    @Test
    void largeBatchIsStoredOnce() {
        String body = "{\"large\": \"%s\", \"events\": [%s{}]}".formatted("x".repeat(200_000), "{},".repeat(200));

        assertThat(receive(ProviderDefinition.valueOf("line"), Map.of(), null, body))
                .singleElement()
                .satisfies(batch -> assertThat(batch.request()).hasSizeLessThan(100));
    }

    @Test
    void onlyTheTimeChangesInABodyThatHasIt() {
        ProviderDefinition linear = ProviderDefinition.valueOf("linear");
        String body =
                "{ \"data\": {\"webhookTimestamp\": 1, \"a\": \"\\u00e4 ä\", \"n\": 1e3},\n \"webhookTimestamp\" : %d }";

        Delivery delivery = receive(linear, Map.of(), null, body.formatted(1)).get(0);

        assertThat(forward(linear, delivery).body()).asString(UTF_8).isEqualTo(body.formatted(NOW.toEpochMilli()));
    }

    @Test
    void secretInTheBodyIsNotStoredAndIsWrittenAgain() {
        var settings = Map.of("acme.signature.from", "{/token}", "acme.signature.value", "{secret}");
        ProviderDefinition acme = new Binder(new MapConfigurationPropertySource(settings))
                .bind("acme", ProviderDefinition.class)
                .get();
        String body = "{ \"token\": \"" + SECRET + "\", \"type\": \"a\" }";

        Delivery json = receive(acme, Map.of(), null, body).get(0);
        Delivery form = receive(acme, Map.of(), null, "type=a&token=" + SECRET).get(0);

        assertThat(requestOf(json).body()).asString(UTF_8).doesNotContain(SECRET);
        assertThat(forward(acme, json).body()).asString(UTF_8).isEqualTo(body);
        assertThat(form.request()).isNull();
    }
}
