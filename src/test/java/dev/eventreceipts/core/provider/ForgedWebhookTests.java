package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.StrictJson;
import dev.eventreceipts.core.provider.ProviderFile.Example;
import java.security.Key;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Changes the example requests of each provider without the secret. What gets through is what the provider leaves
 * unsigned, and {@link ProviderTableTests} publishes it. {@code -Dforgery.seed=} repeats a run, and
 * {@code -Dforgery.rounds=} makes it longer.
 */
class ForgedWebhookTests {

    private static final long SEED = Long.getLong("forgery.seed", new Random().nextLong());
    private static final int ROUNDS = Integer.getInteger("forgery.rounds", 100);

    private static final Map<String, String> ATTRIBUTES =
            Map.of("id", "id", "type", "type", "time", "time", "subject", "subject", "schemaversion", "version");

    private static final List<String> SIGNED_BY_ADYEN = List.of(
            "pspReference",
            "originalReference",
            "merchantAccountCode",
            "merchantReference",
            "amount/value",
            "amount/currency",
            "eventCode",
            "success");

    @BeforeAll
    static void printSeed() {
        System.out.println("forgery.seed=" + SEED);
    }

    static Stream<String> providers() {
        return ProviderFile.selectedProviders().stream();
    }

    @ForEachProvider
    @MethodSource("providers")
    void onlyWhatTheManualListsAsUnsignedCanBeChanged(String provider) {
        Set<String> unsigned = findUnsigned(provider);
        for (Attack attack : attacksOn(provider)) {
            if (attack.scheme.sendsSecret()) { // Whoever has read such a request knows the secret.
                attack.assertNothingPassesWithoutTheSecret();
                if (!unsigned.contains("everything")) {
                    assertThat(ProviderFile.of(provider).note()).contains("everything is unsigned");
                }
            } else {
                attack.assertRandomChangesStayWithin(unsigned);
            }
        }
    }

    /**
     * Finds out what an attacker can change in an intercepted request: attributes such as "id", the request's "age",
     * parts of the data, or "everything".
     */
    static Set<String> findUnsigned(String provider) {
        List<Attack> signed = attacksOn(provider).stream()
                .filter(attack -> !attack.scheme.sendsSecret())
                .toList();
        Set<String> found = new TreeSet<>();
        signed.forEach(attack -> found.addAll(attack.tryEachChange()));
        return signed.isEmpty() || found.contains("data") ? Set.of("everything") : found;
    }

    private static List<Attack> attacksOn(String provider) {
        return ProviderFile.of(provider).withEvents().map(Attack::new).toList();
    }

    /** Changes of one example. */
    private static final class Attack {

        private final Random random = new Random(SEED);
        private final Example example;
        private final ProviderDefinition webhook;
        private final SignatureScheme scheme;
        private final List<String> readHeaders;
        private final List<Forgery> originals = new ArrayList<>();

        Attack(Example example) {
            this.example = example;
            this.webhook = ProviderDefinition.valueOf(example.provider());
            IncomingWebhook request = request(new Forgery(example.headers(), example.body()));
            Key key = webhook.signature().parseKey(example.secret());
            boolean isFirst = webhook.otherSignature() == null
                    || (key != null
                            && SignatureVerifier.verify(
                                            webhook.signature(),
                                            request,
                                            List.of(key),
                                            Instant.ofEpochSecond(example.now()))
                                    == null);
            this.scheme = isFirst ? webhook.signature() : webhook.otherSignature();
            this.readHeaders = Stream.concat(
                            Reference.headerNames(webhook.attributeReferences()),
                            scheme.content().headerNames())
                    .distinct()
                    .toList();
            originals.add(new Forgery(example.headers(), example.body()));
            if (!scheme.usesPublicKey()
                    && !scheme.sendsSecret()
                    && scheme.content().toString().contains("{body}")
                    && example.body().startsWith("{")) {
                originals.add(signWithAttackersText(originals.get(0)));
            }
        }

        /** The example as the provider signs it when a customer has chosen the time and a form as a name. */
        private Forgery signWithAttackersText(Forgery original) {
            String time = Objects.toString(request(original).text(scheme.timestamp()), "");
            String name = Stream.of(".", ":", "")
                    .map(separator -> separator + time + separator + "type=forged&")
                    .collect(Collectors.joining());
            String body = "{\"customer\":\"" + name + "\"," + original.body().substring(1);
            Key key = scheme.parseKey(example.secret());
            List<String> before = encodings(key, original);
            List<String> after = encodings(key, new Forgery(original.headers(), body));
            Map<String, String> headers = new HashMap<>(original.headers());
            for (int i = 0; i < before.size(); i++) {
                String from = before.get(i);
                String to = after.get(i);
                headers.replaceAll((header, value) -> value.replace(from, to));
            }
            return new Forgery(headers, body);
        }

        private List<String> encodings(Key key, Forgery request) {
            byte[] hmac = SignatureScheme.hmac(key, request(request).bytes(scheme.content()));
            return List.of(
                    HexFormat.of().formatHex(hmac),
                    Base64.getEncoder().encodeToString(hmac),
                    Base64.getUrlEncoder().withoutPadding().encodeToString(hmac));
        }

        /** What single changes reach; the same for every seed. */
        Set<String> tryEachChange() {
            Set<String> reached = new TreeSet<>();
            for (Forgery original : originals) {
                List<Delivery> signed = receive(original, Duration.ZERO);
                assertThat(signed).as("%s", original).hasSameSizeAs(example.events());
                original.changes(readHeaders, random)
                        .forEach(change -> reached.addAll(differences(signed, change.get())));
                if (!receive(original, Duration.ofDays(30)).isEmpty()) {
                    reached.add("age");
                }
            }
            return reached;
        }

        void assertRandomChangesStayWithin(Set<String> unsigned) {
            for (Forgery original : unsigned.contains("everything") ? List.<Forgery>of() : originals) {
                List<Delivery> signed = receive(original, Duration.ZERO);
                for (int round = 0; round < ROUNDS; round++) {
                    Forgery forgery = changeAtRandom(original);
                    assertThat(differences(signed, forgery))
                            .as("forgery.seed=%s %s", SEED, forgery)
                            .isSubsetOf(unsigned);
                }
            }
        }

        void assertNothingPassesWithoutTheSecret() {
            Map<String, String> headers = new HashMap<>(example.headers());
            headers.put(scheme.header(), scheme.value().wrap("guess"));
            for (int round = 0; round < ROUNDS; round++) {
                Forgery forgery = changeAtRandom(new Forgery(headers, example.body()));
                assertThat(receive(forgery, Duration.ZERO))
                        .as("forgery.seed=%s %s", SEED, forgery)
                        .isEmpty();
            }
        }

        private Forgery changeAtRandom(Forgery original) {
            Forgery forgery = original;
            for (int steps = 2 + random.nextInt(2); steps > 0; steps--) {
                List<Supplier<Forgery>> changes = forgery.changes(readHeaders, random);
                forgery = changes.get(random.nextInt(changes.size())).get();
            }
            return forgery;
        }

        private IncomingWebhook request(Forgery forgery) {
            return new IncomingWebhook(
                    forgery.headers()::get,
                    example.query(),
                    example.url(),
                    forgery.body().getBytes(UTF_8));
        }

        /** What the receiver would record, or store as rejections. */
        private List<Delivery> receive(Forgery forgery, Duration age) {
            IncomingWebhook request = request(forgery);
            Instant now = Instant.ofEpochSecond(example.now()).plus(age);
            return webhook.verifier().verify(request, List.of(example.secret()), now) == null
                    ? webhook.splitter()
                            .toDeliveries("producer", request, forgery.headers().keySet())
                    : List.of();
        }

        /** How each event of a forgery differs from the signed event that is most like it. */
        private Set<String> differences(List<Delivery> signed, Forgery forgery) {
            return receive(forgery, Duration.ZERO).stream()
                    .flatMap(stored -> signed.stream()
                            .map(event -> differences(event, stored))
                            .min(Comparator.comparing((Set<String> parts) -> parts.contains("data"))
                                    .thenComparing(Set::size))
                            .orElse(Set.of("data"))
                            .stream())
                    .collect(Collectors.toSet());
        }

        private Set<String> differences(Delivery signed, Delivery stored) {
            Set<String> parts = new TreeSet<>();
            Map<String, Object> before = webhook.attributes("urn:a", signed);
            Map<String, Object> after = webhook.attributes("urn:a", stored);
            ATTRIBUTES.forEach((attribute, word) -> {
                if (!Objects.equals(before.get(attribute), after.get(attribute))) {
                    parts.add(word);
                }
            });
            if (webhook.extensions().keySet().stream()
                    .anyMatch(name -> !Objects.equals(before.get(name), after.get(name)))) {
                parts.add("extensions");
            }
            JsonNode data = StrictJson.parse(signed.body());
            JsonNode storedData = StrictJson.parse(stored.body());
            if (!data.equals(storedData)) {
                parts.add(storedData == null ? "data" : nameDifference(data, storedData));
            }
            return parts;
        }

        /** Two providers sign a part of the data. */
        private String nameDifference(JsonNode signed, JsonNode stored) {
            return switch (example.provider()) {
                case "adyen" -> signedByAdyen(signed).equals(signedByAdyen(stored)) ? "other fields" : "data";
                case "twilio" -> signedByTwilio(signed).equals(signedByTwilio(stored)) ? "field boundaries" : "data";
                default -> "data";
            };
        }

        private static List<String> signedByAdyen(JsonNode item) {
            return SIGNED_BY_ADYEN.stream()
                    .map(field -> item.at("/NotificationRequestItem/" + field))
                    .map(value -> value.isContainer() ? value.toString() : value.asString(""))
                    .toList();
        }

        private static String signedByTwilio(JsonNode form) {
            return form.propertyStream()
                    .map(field -> field.getKey() + field.getValue().asString("a list"))
                    .collect(Collectors.joining());
        }
    }
}
