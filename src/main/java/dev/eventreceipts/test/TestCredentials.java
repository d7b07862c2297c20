package dev.eventreceipts.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.autoconfigure.SettingOverrides;
import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.producer.ProducerProperties;
import dev.eventreceipts.core.producer.ProducerProperties.Entry;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.provider.SigningKey;
import dev.eventreceipts.core.provider.StandardWebhooks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * Lets tests run without real secrets, in two steps. First, a secret whose environment variable is not set gets a
 * random value, so that the application starts. Second, each producer gets the credentials that the tester cannot
 * derive from the settings: an additional token where only hashes are configured, and an additional key pair where only
 * a public key is configured.
 */
final class TestCredentials implements SettingOverrides {

    private static final int LOWEST_BCRYPT_COST = 4;

    /** The tokens that {@link WebhookTester} sends, by producer name. The signing {@link #keys} are stored likewise. */
    private final Map<String, String> tokens = new ConcurrentHashMap<>();

    private final Map<String, SigningKey> keys = new ConcurrentHashMap<>();

    /** Empty if the producer needs no token. */
    Optional<String> findToken(String producer) {
        return Optional.ofNullable(tokens.get(producer));
    }

    /** Empty if the producer does not sign. */
    Optional<SigningKey> findKey(String producer) {
        return Optional.ofNullable(keys.get(producer));
    }

    @Override
    public Object override(ConfigurationPropertyName key, Object value, Binder settings) {
        if (value instanceof ProducerProperties properties) {
            Map<String, Entry> producers = new LinkedHashMap<>(properties.producers());
            producers.replaceAll((_, producer) -> withTestersCredentials(producer));
            return new ProducerProperties(producers, properties.topics());
        }
        if (value instanceof List<?> values) {
            return values.stream()
                    .map(each -> generateIfUnresolved(key, each, settings))
                    .toList();
        }
        return generateIfUnresolved(key, value, settings);
    }

    private static Object generateIfUnresolved(ConfigurationPropertyName key, Object value, Binder settings) {
        if (!(value instanceof String text && text.matches("(?s).*\\$\\{.*}.*"))) {
            return value;
        }
        return switch (key.getLastElement(Form.UNIFORM)) {
            case "secrets" ->
                findDefinition(key.getParent(), settings)
                        .flatMap(ProviderDefinition::generateSigningKey)
                        .map(SigningKey::secret)
                        .orElse(text);
            case "signingkey", "signingkeys" ->
                generateKey(StandardWebhooks.DEFINITION).secret();
            case "tokens" -> hash(randomText());
            case "token", "verifytoken" -> randomText();
            case "password" -> BCrypt.hashpw(randomText(), BCrypt.gensalt(LOWEST_BCRYPT_COST));
            default -> value;
        };
    }

    /**
     * Finds the provider definition in the producer's {@code webhook} setting, or else by the producer's name. Empty if
     * there is none; startup then fails, as it does outside tests.
     */
    private static Optional<ProviderDefinition> findDefinition(ConfigurationPropertyName producer, Binder settings) {
        String name = producer.getLastElement(Form.ORIGINAL).toLowerCase(Locale.ROOT);
        Supplier<Optional<ProviderDefinition>> byName = () -> Optional.of(name)
                .filter(ProviderDefinition.knownProviders()::contains)
                .map(ProviderDefinition::valueOf);
        return settings.bind(producer + ".webhook", ProviderDefinition.class)
                .map(Optional::of)
                .orElseGet(byName);
    }

    /**
     * Adds the tester's token and keys to a producer's settings. A producer that only signs gets no token, because all
     * its requests would then need one.
     */
    private Entry withTestersCredentials(Entry producer) {
        List<String> hashes = new ArrayList<>(producer.tokens());
        List<String> signingKeys = new ArrayList<>(producer.signingKeys());
        List<String> secrets = new ArrayList<>(producer.secrets());
        if (producer.needsToken() || !producer.hasCredentials()) { // The token stands in for a broker.
            hashes.add(hash(tokens.computeIfAbsent(producer.name(), _ -> randomText())));
        }
        if (!signingKeys.isEmpty()) {
            keys.put(producer.name(), findOrAddKey(StandardWebhooks.DEFINITION, signingKeys));
        }
        if (producer.webhook() != null && !secrets.isEmpty()) {
            keys.put(producer.name(), findOrAddKey(producer.webhook(), secrets));
        }
        return producer.withCredentials(hashes, signingKeys, secrets);
    }

    private static SigningKey findOrAddKey(ProviderDefinition definition, List<String> secrets) {
        for (String secret : secrets) {
            Optional<SigningKey> shared = definition.keys().findSigningKey(secret);
            if (shared.isPresent()) {
                return shared.get();
            }
        }
        SigningKey own = generateKey(definition);
        secrets.add(own.secret());
        return own;
    }

    private static SigningKey generateKey(ProviderDefinition definition) {
        return definition.generateSigningKey().orElseThrow();
    }

    private static String randomText() {
        return UUID.randomUUID().toString();
    }

    private static String hash(String token) {
        return Fingerprint.sha256(token.getBytes(UTF_8));
    }
}
