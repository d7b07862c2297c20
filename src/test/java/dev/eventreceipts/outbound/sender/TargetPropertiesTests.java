package dev.eventreceipts.outbound.sender;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import dev.eventreceipts.autoconfigure.SettingsBinder;
import dev.eventreceipts.outbound.attempt.Failures;
import dev.eventreceipts.outbound.sender.TargetProperties.TargetSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;

/** Each key of a target is obeyed or rejected. {@code SettingsTests} has the keys that are wrong by themselves. */
class TargetPropertiesTests {

    private static Map<String, TargetSettings> targets(String... settings) {
        MockEnvironment environment = new MockEnvironment();
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            environment.setProperty("event-receipts.targets." + parts[0], parts[1]);
        }
        return new SettingsBinder(environment)
                .get(TargetProperties.class)
                .withForwards(Map.of("plain", "http://shop/hook", "tls", "https://shop/hook"), Set.of("tls"))
                .withHandlers(Map.of("book", new StubListener("book", List.of())))
                .targets();
    }

    @Test
    void forwardToTakesTheKeysOfItsEntry() {
        Map<String, TargetSettings> targets =
                targets("forward-tls.ssl-bundle=shop", "forward-tls.concurrency=3", "forward-tls.headers.X_Key=a\n");

        assertThat(targets.get("forward-tls"))
                .returns("shop", TargetSettings::sslBundle)
                .returns(3, TargetSettings::concurrency)
                .returns(Map.of("X_Key", "a"), TargetSettings::headers)
                .returns(true, TargetSettings::isIdempotent);
    }

    @Test
    void topicIsIdempotentUnlessItsEntrySaysOtherwise() {
        assertThat(targets("a.topic=a").get("a").isIdempotent()).isTrue();
        assertThat(targets("a.topic=a", "a.idempotent=false").get("a").isIdempotent())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            forward-plain.ssl-bundle=shop       | event-receipts.targets.forward-plain.ssl-bundle needs a url that begins with https://
            forward-plain.handler=forward-plain | has a url, a topic or a handler already
            forward-other.url=http://shop       | event-receipts.targets.forward-other.idempotent is missing
            forward-other.timeout=5s            | belongs to no forward-to
            book.timeout=1m                     | event-receipts.targets.book does not apply to the listener book
            other.handler=book                  | event-receipts.targets.other does not apply to the listener book
            """)
    void keyThatCannotBeObeyedIsRejected(String setting, String message) {
        assertThatException().isThrownBy(() -> targets(setting)).withMessageContaining(message);
    }

    /** The last listener is missing, as it is in a test of one module. */
    @ParameterizedTest
    @ValueSource(strings = {"book.timeout=1m", "book.concurrency=2", "book.batch-size=2", "missing.timeout=1m"})
    void settingOfAListenerNamesTheAttributes(String setting) {
        assertThatException()
                .isThrownBy(() -> targets(setting))
                .withMessageContaining("timeout, concurrency or batchSize in its @WebhookListener");
    }

    @Test
    void listenerDeclaresItsOwnLimits() {
        assertThat(targets().get("book"))
                .returns(Duration.ofSeconds(20), TargetSettings::timeout)
                .returns(2, TargetSettings::concurrency);
    }

    @ParameterizedTest
    @CsvSource({
        "http://crm:8080, http://crm:8080",
        "/login?next=a, /login?***",
        "http://ada:pass?word@crm/, ***?***",
        "http://crm;jsessionid=7, ***",
        "https://crm.example/api/v1/stripe-events/, https://crm.example/api/v1/stripe-events/",
        "https://acme.example/mysupersecret/correct-horse-battery, https://acme.example/***/***",
        "https://hooks.slack.com/services/T01/B02/kXoPqa, https://hooks.slack.com/services/***/***/***",
        "https://acme.example/hooks/qwertzuiopasdfghjkl?sig=abc, https://acme.example/hooks/***?***"
    })
    void urlIsShownWithoutWhatMayBeSecret(String url, String shown) {
        assertThat(TargetHeaders.hideInUrl(url)).isEqualTo(shown);
    }

    @Test
    void tokensInAUrlAreSecrets() {
        assertThat(TargetHeaders.findSecretsInUrl("https://acme.example/hooks/8HqZ3vLm0w8HqZ?v=2&sig=Lm0w8HqZ3vLm0w"))
                .containsExactly("8HqZ3vLm0w8HqZ", "Lm0w8HqZ3vLm0w");
    }

    @Test
    void ordinaryWordsOfASecretStayReadable() {
        String answer = "The webhook has the wrong secret: my-webhook-secret or 8HqZ3vLm0w8HqZ.";

        assertThat(TargetHeaders.hideIn(answer, List.of("my-webhook-secret", "whsec_8HqZ3vLm0w8HqZ")))
                .isEqualTo("The webhook has the wrong secret: *** or ***.");
    }

    @Test
    void answerThatIsCutWithinAHeadersValueHidesItsBeginning() {
        assertThat(TargetHeaders.hideIn("got 8HqZ3vLm" + Failures.CUT_MARK, List.of("Bearer 8HqZ3vLm0w8HqZ")))
                .isEqualTo("got ***" + Failures.CUT_MARK);
    }
}
