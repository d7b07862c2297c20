package dev.eventreceipts.autoconfigure;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.eventreceipts.core.cloudevent.EventRules;
import dev.eventreceipts.core.producer.ProducerProperties;
import dev.eventreceipts.core.producer.ProducerProperties.Entry;
import dev.eventreceipts.core.producer.ProducerProperties.Topic;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.outbound.sender.TargetProperties;
import dev.eventreceipts.support.host.InvalidSetupException;
import dev.eventreceipts.support.security.SecurityProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Files, variables and tests each set a part of the settings, and names arrive as they were written. */
class SettingSourcesTests {

    private static final String HASH = "$2a$04$Jfm9agZO2Rj5AD6RgO0jdueirOBvSWhavj64TJ.TC6Rd92effxSpW";

    private final StandardEnvironment environment = new StandardEnvironment();

    @BeforeEach
    void configureTwoProducers() throws IOException {
        addYaml("""
                event-receipts.producers:
                  stripe: { secrets: [whsec_old-secret, whsec_new-secret], rate: 60 }
                  gitlab-token: { webhook: gitlab, secrets: token-in-the-file }
                """);
    }

    @Test
    void nameIsTheProviderUnlessAWebhookIsSet() {
        assertThat(producer("stripe").webhook()).isEqualTo(ProviderDefinition.valueOf("stripe"));
        assertThat(producer("stripe").effectiveSources()).containsExactly("urn:webhook:stripe");
        assertThat(producer("gitlab-token").webhook()).isEqualTo(ProviderDefinition.valueOf("gitlab"));
    }

    @Test
    void testOverridesOneSecretAndKeepsTheRest() {
        TestPropertyValues.of("event-receipts.producers.stripe.secrets=whsec_of-the-test")
                .applyTo(environment);

        assertThat(producer("stripe").secrets()).containsExactly("whsec_of-the-test");
        assertThat(producer("stripe").rate()).isEqualTo(60);
        assertThat(producer("gitlab-token").secrets()).containsExactly("token-in-the-file");
    }

    @Test
    void variablesAddOneProducerAndChangeAnother() {
        addVariables(Map.of(
                "EVENTRECEIPTS_PRODUCERS_GITHUB_SECRETS_0", "first-secret",
                "EVENTRECEIPTS_PRODUCERS_GITHUB_SECRETS_1", "second-secret",
                "EVENTRECEIPTS_PRODUCERS_GITLABTOKEN_SECRETS", "token-in-a-variable"));

        assertThat(properties().producers()).containsOnlyKeys("stripe", "github", "gitlab-token");
        assertThat(producer("github").secrets()).containsExactly("first-secret", "second-secret");
        assertThat(producer("gitlab-token").secrets()).containsExactly("token-in-a-variable");
        assertThat(producer("gitlab-token").effectiveSources()).containsExactly("urn:webhook:gitlab-token");
    }

    @ParameterizedTest
    @ValueSource(strings = {"EVENTRECEIPTS_REQUIRESUBJECT", "EVENT_RECEIPTS_REQUIRE_SUBJECT"})
    void variableSetsASingleValue(String name) {
        addVariables(Map.of(name, "true"));

        assertThat(settings().get(EventRules.class).requireSubject()).isTrue();
    }

    @Test
    void filesOfAKubernetesSecretAddOneProducerAndChangeAnother(@TempDir Path secret) throws IOException {
        Files.writeString(secret.resolve("event-receipts.producers.gitlab-token.secrets"), "token,with-a-comma\n");
        Files.writeString(secret.resolve("event-receipts.producers.second-shop.secrets"), "0123456701");
        Files.writeString(secret.resolve("event-receipts.producers.second-shop.webhook"), "shopify");
        environment.getPropertySources().addFirst(new ConfigTreePropertySource("secret", secret));

        assertThat(properties().producers()).containsOnlyKeys("stripe", "second-shop", "gitlab-token");
        assertThat(producer("gitlab-token").secrets()).containsExactly("token,with-a-comma");
        assertThat(producer("second-shop").secrets()).containsExactly("0123456701");
    }

    @Test
    void numberedSecretFilesFormAList(@TempDir Path secret) throws IOException {
        Files.writeString(secret.resolve("event-receipts.producers.github.secrets.0"), "first-secret");
        Files.writeString(secret.resolve("event-receipts.producers.github.secrets.1"), "second-secret");
        Files.writeString(secret.resolve("event-receipts.producers.stripe.secrets[0]"), "whsec_third-secret");
        environment.getPropertySources().addFirst(new ConfigTreePropertySource("secret", secret));

        assertThat(producer("github").secrets()).containsExactly("first-secret", "second-secret");
        assertThat(producer("stripe").secrets()).containsExactly("whsec_third-secret");
    }

    @Test
    void namesKeepTheirSpelling() throws IOException {
        addYaml("""
                event-receipts:
                  producers:
                    Shop_EU: { webhook: shopify, secrets: made-up-secret }
                  operators:
                    "[ann@example.com]": { password: "%s" }
                  targets:
                    invoiceHandler: { handler: invoiceHandler }
                  topics:
                    "[orders.v1]": { producer: Shop_EU }
                    payments: { name: test.payments, producer: Shop_EU }
                """.formatted(HASH));
        addVariables(Map.of("EVENTRECEIPTS_PRODUCERS_SHOPEU_RATE", "5"));

        assertThat(properties().producers()).containsOnlyKeys("stripe", "gitlab-token", "Shop_EU");
        assertThat(producer("Shop_EU").rate()).isEqualTo(5);
        assertThat(settings()
                        .get(SecurityProperties.class)
                        .operators()
                        .get("ann@example.com")
                        .name())
                .isEqualTo("ann@example.com");
        assertThat(settings().get(TargetProperties.class).names()).containsExactly("invoiceHandler");
        assertThat(properties().topics().values())
                .extracting(Topic::name)
                .containsExactly("orders.v1", "test.payments");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}"})
    void topicNeedsNoSettings(String nothing) throws IOException {
        environment.getPropertySources().stream()
                .filter(source -> source.getName().startsWith("event-receipts"))
                .forEach(source -> environment.getPropertySources().remove(source.getName()));
        addYaml("event-receipts.topics:\n  orders: " + nothing);

        assertThat(properties().topics().values()).containsExactly(new Topic("orders", null, null, null, true));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            topics.orders.v1.producer: stripe       | [event-receipts.topics.orders.v1.producer] were left unbound
            operators.ann@example.com.role: admin     | Put the whole name in brackets
            operators.jürgen.role: admin              | Put the whole name in brackets
            producers.stripe.name: other            | The name is the key below event-receipts.producers
            targets[0].name: billing                | The name is the key below event-receipts.targets
            """)
    void nameThatSpringWouldChangeIsRejected(String setting, String message) throws IOException {
        addYaml("event-receipts." + setting);

        assertThatThrownBy(this::settings)
                .isInstanceOf(InvalidSetupException.class)
                .hasMessageContaining(message);
    }

    @Test
    void otherSpellingOfANameChangesTheSameEntry() throws IOException {
        addYaml("event-receipts.producers.Stripe.rate: 1");

        assertThat(properties().producers()).containsOnlyKeys("Stripe", "gitlab-token");
        assertThat(producer("Stripe").secrets()).containsExactly("whsec_old-secret", "whsec_new-secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"EVENTRECEIPTS_PRODUCERS_GITLAB_TOKEN_SECRETS", "EVENTRECEIPTS_PRODUCERS_STRIPE_SECRET"})
    void variableThatWouldMissItsEntryIsRejected(String name) {
        addVariables(Map.of(name, "made-up-secret"));

        assertThatThrownBy(this::settings)
                .hasMessageContainingAll(name, "were left unbound")
                .hasMessageNotContaining("made-up-secret")
                .hasNoCause();
    }

    @Test
    void variableThatSpringWouldIgnoreIsRejected() {
        addVariables(Map.of("EVENT_RECEIPTS_PRODUCERS_GITHUB_SECRETS", "made-up-secret"));

        assertThatThrownBy(this::settings)
                .hasMessageContaining("Rename it to EVENTRECEIPTS_PRODUCERS_GITHUB_SECRETS")
                .hasMessageNotContaining("made-up-secret");
    }

    @Test
    void keysOfTheApplicationAndOfKubernetesAreLeftAlone() throws IOException {
        addYaml("receiver.email: ann@example.com");
        addVariables(Map.of("EVENT_RECEIPTS_PORT", "tcp://10.0.0.1:80", "EVENTRECEIPTS_SERVICE_HOST", "10.0.0.2"));

        assertThat(properties().producers()).containsOnlyKeys("stripe", "gitlab-token");
    }

    @Test
    void emptyValueLeavesTheDefault() {
        TestPropertyValues.of("event-receipts.producers.stripe.rate=").applyTo(environment);

        assertThat(producer("stripe").rate()).isNull();
    }

    private void addYaml(String yaml) throws IOException {
        new YamlPropertySourceLoader()
                .load(yaml, new ByteArrayResource(yaml.getBytes(UTF_8)))
                .forEach(environment.getPropertySources()::addFirst);
    }

    private void addVariables(Map<String, Object> variables) {
        environment
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment", variables));
    }

    private SettingsBinder settings() {
        ConfigurationPropertySources.attach(environment);
        return new SettingsBinder(environment);
    }

    private ProducerProperties properties() {
        return settings().get(ProducerProperties.class);
    }

    private Entry producer(String name) {
        return properties().producers().get(name);
    }
}
