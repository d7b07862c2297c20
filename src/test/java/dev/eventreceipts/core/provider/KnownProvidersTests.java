package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.provider.ProviderFile.Example;
import dev.eventreceipts.fixtures.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tries each definition on the example requests in its {@link ProviderFile}. */
class KnownProvidersTests {

    private static final JsonMapper JSON = JsonMapper.shared();

    static Stream<Example> webhooks() {
        return ProviderFile.selectedExamples().filter(example -> example.answer() == null);
    }

    static Stream<Example> events() {
        return ProviderFile.selectedExamples().filter(example -> example.events() != null);
    }

    static Stream<Example> verifications() {
        return ProviderFile.selectedExamples().filter(example -> example.answer() != null);
    }

    @ForEachProvider
    @MethodSource("webhooks")
    void onlyTheFreshAndUnchangedRequestIsAuthentic(Example example) {
        ProviderDefinition webhook = ProviderDefinition.valueOf(example.provider());
        SignatureScheme scheme =
                webhook.signature().parseKey(example.secret()) == null ? webhook.otherSignature() : webhook.signature();
        if (example.events() != null) { // the other examples are from documentation, with secrets such as "secret"
            webhook.checkSettings(List.of(example.secret()), example.url());
        }

        assertThat(example.check(example.body(), example.secret(), 0)).isEqualTo("valid");
        assertThat(example.check(
                        example.body(), example.secret(), scheme.tolerance().toSeconds() + 2))
                .isEqualTo(scheme.timestamp() == null ? "valid" : "expired-signature");
        boolean signsOnlyQuery = example.provider().equals("mercadopago"); // The list of providers says so.
        if (!signsOnlyQuery && scheme.value().toString().matches(".*(hex|base64).*")) {
            assertThat(example.check(example.body().replace('0', '1') + " ", example.secret(), 0))
                    .isNotEqualTo("valid");
        }
        if (scheme.algorithm().startsWith("Hmac")) {
            assertThat(example.check(example.body(), example.secret().replaceFirst("^(whsec_)?", "$0abcd"), 0))
                    .isEqualTo("wrong-signature");
        }
    }

    @ForEachProvider
    @MethodSource("webhooks")
    void signedTimeIsChecked(Example example) {
        SignatureScheme scheme = ProviderDefinition.valueOf(example.provider()).signature();
        if (scheme.content().toString().matches("(?is).*(timestamp|date|:ts?)}.*")) {
            assertThat(scheme.timestamp()).isNotNull();
            assertThat(scheme.content().toString()).contains(scheme.timestamp().toString());
        }
    }

    @ForEachProvider
    @MethodSource("events")
    void eventsHaveTheProvidersAttributesAndNoSecret(Example example) {
        ProviderDefinition webhook = ProviderDefinition.valueOf(example.provider());
        List<Delivery> deliveries = webhook.splitter()
                .toDeliveries(
                        "producer",
                        example.request(example.body()),
                        example.headers().keySet());

        assertThat(deliveries).hasSameSizeAs(example.events());
        for (int i = 0; i < deliveries.size(); i++) {
            Map<String, Object> expected = new HashMap<>(Map.of("specversion", "1.0", "source", "urn:test:a"));
            example.events().get(i).forEach((name, value) -> expected.put(name.toLowerCase(Locale.ROOT), value));
            assertThat(webhook.attributes("urn:test:a", deliveries.get(i))).isEqualTo(expected);
            assertThat(deliveries.get(i).headers().toString()).doesNotContain(example.secret(), "Authorization");
        }
        assertThat(answer(example)).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            github | {"workflow_job":{"started_at":"%1$s","completed_at":null},"deployment":{"updated_at":"%2$s"}}
            github | {"workflow_job":{"started_at":"%2$s","completed_at":"%1$s"}}
            github | {"check_run":{"started_at":"%2$s","completed_at":"%1$s"}}
            github | {"check_suite":{"updated_at":"%1$s"}}
            github | {"deployment_status":{"updated_at":"%1$s"},"workflow_run":{"updated_at":"%2$s"}}
            github | {"milestone":{"updated_at":"%2$s"},"issue":{"updated_at":"%1$s"}}
            gitlab | {"object_attributes":{"updated_at":"2026-01-16 05:56:22 UTC"}}
            gitlab | {"build_started_at":"%2$s","build_finished_at":"2026-01-16 05:56:22 UTC"}
            gitlab | {"status_changed_at":"2026-01-16 07:56:22 +0200"}
            """)
    void timeIsThatOfTheLatestChangeOfTheEventsObject(String provider, String body) {
        String time = "2026-01-16T05:56:22Z";
        byte[] bytes = body.formatted(time, "2026-01-01T00:00:00Z").getBytes(UTF_8);
        var request = new IncomingWebhook(name -> null, null, null, bytes);

        assertThat(ProviderDefinition.valueOf(provider).attributes("urn:test:a", request))
                .hasEntrySatisfying(
                        "time",
                        found -> assertThat(Instant.parse((String) found)).hasToString(time));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"data":{"object":{"id":"in_1","object":"invoice","customer":"cus_1"}}}  | in_1
            {"data":{"object":{"object":"invoice","customer":"cus_1"}}}              | cus_1
            {"data":{"object":{"object":"balance","available":[]}}}                  | balance
            {"object":"v2.core.event","related_object":null}                         | v2.core.event
            """)
    void everyEventOfStripeHasASubject(String body, String subject) {
        var request = new IncomingWebhook(name -> null, null, null, body.getBytes(UTF_8));

        assertThat(ProviderDefinition.valueOf("stripe").attributes("urn:test:a", request))
                .containsEntry("subject", subject);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            twitch | Twitch-Eventsub-Message-Type | revocation | {"subscription":{"type":"stream.online"}} | revocation.stream.online
            wise   | X-Test-Notification          | true       | {"event_type":"balances#credit"}          | test.balances#credit
            """)
    void controlMessageHasATypeOfItsOwn(String provider, String header, String value, String body, String type) {
        ProviderDefinition definition = ProviderDefinition.valueOf(provider);
        var request = new IncomingWebhook(Map.of(header, value)::get, null, null, body.getBytes(UTF_8));

        assertThat(definition.attributes("urn:test:a", request)).containsEntry("type", type);
        assertThat(definition.typeHeader())
                .as("the test kit writes the type into the body")
                .isEmpty();
    }

    /** Each period is from the page that the provider's definition has cited for its retries. */
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(textBlock = """
            shopify,  4 hours
            zoom,     85 minutes
            linear,   7 hours
            deepgram, 5 minutes
            webflow,  30 minutes
            postmark, 10 hours
            calendly, 24 hours
            razorpay, 24 hours
            square,   24 hours
            vercel,   24 hours
            """)
    void providerThatGivesUpWithinADayDoesNotCountAsRetrying(String provider, String period) {
        assertThat(ProviderDefinition.valueOf(provider).retries())
                .as("gives up after " + period)
                .isFalse();
    }

    private static boolean recognizes(String provider, Example example) {
        ProviderDefinition origin = ProviderDefinition.valueOf(example.provider());
        return origin
                .splitter()
                .toDeliveries(
                        "producer",
                        example.request(example.body()),
                        example.headers().keySet())
                .stream()
                .anyMatch(event -> {
                    Map<String, String> recorded = new HashMap<>();
                    origin.attributes("urn:test:a", event)
                            .forEach((name, value) -> recorded.put(name, value.toString()));
                    return ProviderDefinition.valueOf(provider).couldHaveProduced(recorded, event.body());
                });
    }

    @Test
    void definitionIsRecognizedByItsRecordedEvents() {
        List<Example> examples =
                events().filter(example -> !example.events().isEmpty()).toList();
        List<String> common = List.of("stripe", "github", "shopify", "slack", "twilio", "paddle", "adyen");

        assertThat(examples.stream()
                        .filter(example -> recognizes(example.provider(), example))
                        .map(Example::provider))
                .containsAll(examples.stream().map(Example::provider).toList());
        assertThat(examples.stream()
                        .filter(example -> common.contains(example.provider()))
                        .flatMap(example -> common.stream()
                                .filter(other -> !other.equals(example.provider()) && recognizes(other, example))
                                .map(other -> example.provider() + " as " + other)))
                .isEmpty();
    }

    /** If a provider is wrongly believed to retry, an outage loses its events without an incident. */
    @Test
    void providerRetriesOnlyIfItsDefinitionNamesASource() throws IOException {
        List<String> claims = Files.readAllLines(
                        Project.file("src/main/resources/dev/eventreceipts/core/provider/providers.yaml"))
                .stream()
                .filter(line -> line.startsWith("  retries: true"))
                .toList();

        assertThat(claims).allMatch(line -> line.matches(".* # .{10,}"));
        assertThat(ProviderDefinition.knownProviders())
                .filteredOn(name -> ProviderDefinition.valueOf(name).retries())
                .hasSameSizeAs(claims)
                .contains("stripe")
                .doesNotContain("supabase");
    }

    @ForEachProvider
    @MethodSource("events")
    void requestThatADefinitionSignsWithARandomKeyIsAuthentic(Example example) {
        ProviderDefinition webhook = ProviderDefinition.valueOf(example.provider());
        SigningKey key = webhook.generateSigningKey().orElseThrow();
        Map<String, String> headers = new HashMap<>();
        webhook.typeHeader().ifPresent(name -> headers.put(name, "made-up"));
        var request = new OutgoingWebhook(
                webhook, example.url(), headers, example.body().getBytes(UTF_8));
        Instant now = Instant.now();

        request.sign(key, now);

        webhook.checkSettings(List.of(key.secret()), example.url());
        assertThat(webhook.verifier().verify(request.read(), List.of(key.secret()), now))
                .isNull();
        assertThat(webhook.splitter()
                        .toDeliveries(
                                "producer", request.read(), request.headers().keySet()))
                .hasSameSizeAs(example.events())
                .allSatisfy(event ->
                        assertThat(webhook.attributes("urn:test:a", event)).containsKeys("id", "type"));
        String other = webhook.generateSigningKey().orElseThrow().secret();
        assertThat(webhook.verifier()
                        .verify(request.read(), List.of(other), now)
                        .reason())
                .isEqualTo("wrong-signature");
    }

    /** The examples whose signature follows from their secret and their time in seconds. */
    static Stream<Example> repeatable() {
        List<String> withOtherTimes = List.of("box", "plain", "revolut"); // with an offset or milliseconds
        List<String> withOtherScheme = List.of("auth0", "okta", "polar");
        return events().filter(example -> !withOtherTimes.contains(example.provider())
                && !withOtherScheme.contains(example.provider())
                && ProviderDefinition.valueOf(example.provider())
                        .keys()
                        .findSigningKey(example.secret())
                        .filter(key -> example.request(example.body())
                                        .text(key.scheme().from())
                                != null)
                        .isPresent());
    }

    @Test
    void eventOfAMailgunSubaccountIsVerifiedWithThePrimaryAccountsKey() {
        String body = """
                {"signature": {"token": "madeup2001", "timestamp": "1767225600", "signature": "%s",
                 "parent-signature": "bd11076359934d96776ef88183fa232c946c8fcb396ac326ee63cf6fdc1cb458"},
                 "event-data": {"id": "madeup2", "event": "delivered"}}""".formatted("5b".repeat(32));
        var request = new IncomingWebhook(_ -> null, null, null, body.getBytes(UTF_8));
        SignatureVerifier verifier = ProviderDefinition.valueOf("mailgun").verifier();
        Instant now = Instant.ofEpochSecond(1767225600);

        assertThat(verifier.verify(request, List.of("made-up-secret-for-mailgun"), now))
                .isNull();
        assertThat(verifier.verify(request, List.of("another-made-up-secret"), now))
                .isNotNull();
    }

    @ForEachProvider
    @MethodSource("repeatable")
    void definitionMakesTheSignatureThatTheProviderHasMade(Example example) {
        ProviderDefinition webhook = ProviderDefinition.valueOf(example.provider());
        SigningKey key = webhook.keys().findSigningKey(example.secret()).orElseThrow();
        var request = new OutgoingWebhook(
                webhook,
                example.query() == null ? example.url() : example.url() + "?" + example.query(),
                example.headers(),
                example.body().getBytes(UTF_8));

        request.sign(key, Instant.ofEpochSecond(example.now()));

        Template from = key.scheme().from();
        // PagerDuty's header begins with a second signature, and Infisical's with a time that is not signed.
        assertThat(example.request(example.body()).text(from))
                .endsWith(request.read().text(from));
        assertThat(request.read().json())
                .isEqualTo(example.request(example.body()).json());
    }

    @ForEachProvider
    @MethodSource("events")
    void eachEventHasTheObjectOfItsPayload(Example example) {
        ProviderDefinition webhook = ProviderDefinition.valueOf(example.provider());
        // Stripe's thin events and Adyen's other webhooks have another form.
        boolean hasOtherForm =
                example.body().contains("v2.core.event") || example.headers().containsKey("HmacSignature");

        for (Delivery event : webhook.splitter().toDeliveries("producer", example.request(example.body()), List.of())) {
            assertThat(JSON.readTree(event.body())
                            .at(webhook.payload().object())
                            .isObject())
                    .isEqualTo(!hasOtherForm);
        }
    }

    @ForEachProvider
    @MethodSource("verifications")
    void verificationRequestIsAnswered(Example example) {
        assertThat(answer(example)).asString(UTF_8).isEqualTo(example.answer());
    }

    private static byte[] answer(Example example) {
        return ProviderDefinition.valueOf(example.provider())
                .answerVerification(
                        Objects.toString(example.method(), "POST"),
                        example.request(example.body()),
                        List.of(example.secret()),
                        null,
                        Instant.ofEpochSecond(example.now()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            push              | {"ref":"refs/heads/main"}                                    | push
            issues            | {"action":"opened"}                                          | issues.opened
            create            | {"ref_type":"tag"}                                           | create.tag
            membership        | {"action":"added","scope":"team"}                            | membership.team.added
            deployment        | {"action":"created"}                                         | deployment
            deployment_status | {"action":"created","deployment_status":{"state":"success"}} | deployment_status.success
            """)
    void gitHubsTypesAreThoseOfTheCloudEventsAdapter(String event, String body, String type) {
        Delivery delivery = new Delivery("github", List.of(new Header("X-GitHub-Event", event)), body.getBytes(UTF_8));

        assertThat(ProviderDefinition.valueOf("github").attributes("urn:test:a", delivery))
                .containsEntry("type", "com.github." + type);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            github       | {"issue":{"number":7},"repository":{"full_name":"a/shop"}}    | a/shop#7
            github       | {"ref":"refs/heads/main","repository":{"full_name":"a/shop"}} | a/shop#refs/heads/main
            github       | {"starred_at":null,"repository":{"full_name":"a/shop"}}       | a/shop
            github       | {"team":{"slug":"ops"},"organization":{"login":"a"}}          | a#ops
            github       | {"action":"revoked","sender":{"login":"ada"}}                 | ada
            bigcommerce  | {"data":{"cart_id":"c1"}}                                     | c1
            checkout-com | {"data":{"session_id":"s1"}}                                  | s1
            shopify      | {"fulfillment_order":{"id":"f1"}}                             | f1
            """)
    void subjectIsWhatTheEventIsAbout(String provider, String body, String subject) {
        assertThat(attributes(provider, body)).containsEntry("subject", subject);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hubspot   | workflow   | {"portalId":1,"objectType":"DEAL","objectId":%d}
            pipedrive | added.deal | {"meta":{"v":1,"action":"added","object":"deal","id":7,"timestamp_micro":%d}}
            """)
    void formsWithoutAnIdOfTheirOwnGetOne(String provider, String type, String body) {
        Map<String, Object> first = attributes(provider, body.formatted(1));

        assertThat(first).containsEntry("type", type).containsKey("subject");
        assertThat(first.get("id"))
                .isNotNull()
                .isNotEqualTo(attributes(provider, body.formatted(2)).get("id"));
    }

    private static Map<String, Object> attributes(String provider, String body) {
        return ProviderDefinition.valueOf(provider)
                .attributes("urn:test:a", new Delivery(provider, List.of(), body.getBytes(UTF_8)));
    }

    /** A provider may re-sign each attempt, so a time or a signature in an event's data changes. */
    @ForEachProvider
    @MethodSource("events")
    void definitionKnowsThatCountersAndSignaturesChangeInRetries(Example example) {
        ProviderDefinition webhook = ProviderDefinition.valueOf(example.provider());
        boolean hasNoId = example.provider().equals("infisical"); // Only the time of sending tells its events apart.
        List<Reference> signing = hasNoId ? List.of() : webhook.signature().signatureAndTime();

        for (Delivery event : webhook.splitter().toDeliveries("producer", example.request(example.body()), List.of())) {
            JsonNode stable = webhook.withoutChanges(JSON.readTree(event.body()));
            assertThat(stable.toString()).doesNotContainPattern("(?i)attempt|retry|redeliver|pending_|sent_at");
            assertThat(Reference.pointers(signing))
                    .noneMatch(pointer -> !stable.at(pointer).isMissingNode());
        }
    }
}
