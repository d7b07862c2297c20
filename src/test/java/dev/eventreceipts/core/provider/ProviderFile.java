package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.fixtures.Project;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.util.Assert;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * A provider's file in {@code src/test/resources/providers}: its texts for the manual, and example requests.
 * {@code CONTRIBUTING.md} shows such a file.
 *
 * @param title the provider's name as its makers write it
 * @param secret which of the provider's credentials users must configure
 * @param note anything else that users must know; optional
 * @param subject what the subject of its events is; absent if the definition has none
 * @param withoutTime which events lack a time, if only some do
 * @param compared the source with which ids, types, subjects and times were compared, over several event types;
 *     optional
 * @param cases see {@link ProviderCasesIntegrationTests}; optional
 */
record ProviderFile(
        String title,
        String secret,
        String note,
        String subject,
        String withoutTime,
        String compared,
        List<Example> examples,
        List<Case> cases) {

    private static final YAMLMapper YAML = YAMLMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();
    private static final Map<String, ProviderFile> FILES = new ConcurrentHashMap<>();

    /**
     * One request of a provider. An example without a secret has no signature either, and is signed when it is read.
     *
     * @param evidence who has signed this request, such as the provider's library; absent if we have signed it
     * @param source where the form of a request without evidence comes from
     * @param now the time of the request, in seconds since 1970
     * @param events the attributes of each event that the request must yield; absent to test only the signature
     * @param answer the expected response, if this is a request by which the provider verifies the URL
     */
    record Example(
            String provider,
            String evidence,
            String source,
            String secret,
            String url,
            String query,
            String method,
            Long now,
            Map<String, String> headers,
            String body,
            List<Map<String, String>> events,
            String answer) {

        Example {
            now = Objects.requireNonNullElse(
                    now, Instant.parse("2026-01-01T00:00:00Z").getEpochSecond());
            headers = Objects.requireNonNullElse(headers, Map.of());
        }

        IncomingWebhook request(String text) {
            Map<String, String> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            byName.putAll(headers);
            return new IncomingWebhook(byName::get, query, url, text.getBytes(UTF_8));
        }

        /** Verifies the request with another body, secret or time. Returns "valid", or the reason of the failure. */
        String check(String text, String key, long secondsLater) {
            SignatureVerifier.Refusal failure = ProviderDefinition.valueOf(provider)
                    .verifier()
                    .verify(request(text), List.of(key), Instant.ofEpochSecond(now + secondsLater));
            return failure == null ? "valid" : failure.reason();
        }

        private Example signIfUnsigned() {
            if (secret != null) {
                return this;
            }
            Assert.isNull(evidence, "An example with evidence needs the secret with which the provider has signed it.");
            ProviderDefinition definition = ProviderDefinition.valueOf(provider);
            SigningKey key = definition.generateSigningKey().orElseThrow();
            var signed = new OutgoingWebhook(definition, url, headers, body.getBytes(UTF_8));
            signed.sign(key, Instant.ofEpochSecond(now));
            return new Example(
                    provider,
                    null,
                    source,
                    key.secret(),
                    url,
                    signed.query(),
                    method,
                    now,
                    signed.headers(),
                    new String(signed.body(), UTF_8),
                    events,
                    answer);
        }

        @Override
        public String toString() {
            return provider;
        }
    }

    record Case(String name, List<Request> requests) {}

    /**
     * An unsigned request with one event.
     *
     * @param age how many seconds ago it was signed
     * @param expect attributes of the event, empty for an absent one, and its {@code outcome}: {@code delivered} (the
     *     default), {@code duplicate} or {@code superseded}
     */
    record Request(Map<String, String> headers, String query, Long age, String body, Map<String, String> expect) {

        Request {
            headers = Objects.requireNonNullElse(headers, Map.of());
            age = Objects.requireNonNullElse(age, 0L);
            expect = Objects.requireNonNullElse(expect, Map.of());
        }
    }

    /** The providers to test: the one that {@code -Dprovider} names, or else all. */
    static List<String> selectedProviders() {
        String selected = System.getProperty("provider");
        if (selected == null) {
            return ProviderDefinition.knownProviders();
        }
        Assert.isTrue(
                ProviderDefinition.knownProviders().contains(selected),
                "providers.yaml has no definition named " + selected + ".");
        return List.of(selected);
    }

    /** The examples of the {@link #selectedProviders}. */
    static Stream<Example> selectedExamples() {
        return selectedProviders().stream().flatMap(provider -> of(provider).examples.stream());
    }

    static ProviderFile of(String provider) {
        return FILES.computeIfAbsent(provider, ProviderFile::read);
    }

    private static ProviderFile read(String provider) {
        Path path = Project.file("src/test/resources/providers", provider + ".yaml");
        Assert.isTrue(Files.exists(path), "Each provider needs an example. Create " + path + ".");
        var tree = YAML.readTree(path);
        tree.path("examples").forEach(example -> ((ObjectNode) example).put("provider", provider));
        ProviderFile file = YAML.treeToValue(tree, ProviderFile.class);
        Assert.isTrue(
                file.title != null
                        && file.secret != null
                        && file.examples != null
                        && file.withEvents().findAny().isPresent(),
                path + " needs a title, a secret, and an example with events.");
        return new ProviderFile(
                file.title,
                file.secret,
                Objects.toString(file.note, ""),
                file.subject,
                file.withoutTime,
                file.compared,
                file.examples.stream().map(Example::signIfUnsigned).toList(),
                Objects.requireNonNullElse(file.cases, List.of()));
    }

    Stream<Example> withEvents() {
        return examples.stream().filter(example -> example.events != null);
    }

    /** Whether a signature that we have not made ourselves confirms the definition. */
    boolean isVerified() {
        return examples.stream().anyMatch(example -> example.evidence != null && example.answer == null);
    }
}
