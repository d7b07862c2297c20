package dev.eventreceipts.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.eventreceipts.autoconfigure.Settings;
import dev.eventreceipts.security.SecurityProperties.Operator;
import dev.eventreceipts.security.SecurityProperties.Producer;
import dev.eventreceipts.security.SecurityProperties.Role;
import dev.eventreceipts.security.SecurityProperties.Topic;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class SecurityPropertiesTests {

    private static final String TOKEN = "a1af48b70a83e02c9f426754d3461431f6459db53e00bc77f1b197d9daacbcf5";

    private static Producer producer(String name, String token) {
        return new Producer(
                name,
                List.of("urn:shop:"),
                List.of(token),
                List.of(),
                null,
                List.of(),
                null,
                null,
                List.of(),
                null,
                null);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "my password",
                "<bcrypt hash>",
                "<bcrypt hash: htpasswd -nBC 10 ada>",
                "$2a$10$<bcrypt hash>",
                "ada:$2y$10$WCA2594VzNk9Wepo/zqaIe4iB9v2p2c5ptxNM/ddARYxaih0jL6Cy"
            })
    void passwordThatIsNoHashIsRefusedWithTheCommandThatMakesOne(String password) {
        assertThatThrownBy(() -> new Operator("ada", password, Role.ACT))
                .hasMessage("password must be a bcrypt hash (starts with $2), not the password itself."
                        + " To make one: htpasswd -nBC 10 ada, and copy what follows the colon");
    }

    /** The last one is the hash of no text at all. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "<SHA-256 of the token>",
                "my token",
                "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
            })
    void tokenThatIsNoHashIsRefusedWithTheCommandThatMakesOne(String token) {
        assertThatThrownBy(() -> producer("shop", token))
                .hasMessageStartingWith("tokens must be SHA-256 hashes")
                .hasMessageEndingWith("printf %s \"$token\" | sha256sum");
    }

    @Test
    void variablesKeepTheirCommasAndLoseTheirNewlines() {
        String key = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLwSw";
        var environment = new StandardEnvironment();
        Map<String, Object> variables = Map.of(
                "EVENTRECEIPTS_PRODUCERS_0_NAME", "meta",
                "EVENTRECEIPTS_PRODUCERS_0_WEBHOOK", "meta",
                "EVENTRECEIPTS_PRODUCERS_0_SECRETS", "k,8HqZ3vLm0w\n",
                "EVENTRECEIPTS_PRODUCERS_0_VERIFYTOKEN", "chosen\r\n",
                "EVENTRECEIPTS_PRODUCERS_1_NAME", "shop",
                "EVENTRECEIPTS_PRODUCERS_1_SOURCES", "urn:shop:",
                "EVENTRECEIPTS_PRODUCERS_1_TOKENS_0", TOKEN + "\n",
                "EVENTRECEIPTS_PRODUCERS_1_SIGNINGKEYS_0", key + "\n");
        environment
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment", variables));
        ConfigurationPropertySources.attach(environment);

        List<Producer> producers =
                new Settings(environment).get(SecurityProperties.class).producers();

        assertThat(producers.get(0).secrets()).containsExactly("k,8HqZ3vLm0w");
        assertThat(producers.get(0).verifyToken()).isEqualTo("chosen");
        assertThat(producers.get(1).tokens()).containsExactly(TOKEN);
        assertThat(producers.get(1).signingKeys()).containsExactly(key);
    }

    @Test
    void producerNeedsSourcesAndCredentials() {
        assertThatThrownBy(() -> new Producer(
                        "shop",
                        List.of(),
                        List.of(TOKEN),
                        List.of(),
                        null,
                        List.of(),
                        null,
                        null,
                        List.of(),
                        null,
                        null))
                .hasMessage("sources must have at least one entry");
        Producer withoutTokens = new Producer(
                "shop", List.of("urn:shop:"), List.of(), List.of(), null, List.of(), null, null, List.of(), null, null);
        assertThatThrownBy(() -> new SecurityProperties(List.of(withoutTokens), List.of(), List.of()))
                .hasMessage("event-receipts.producers.tokens is missing:"
                        + " a producer needs tokens, jwt, signing-keys, a webhook with secrets, or a topic");
        assertThatNoException()
                .isThrownBy(() -> new SecurityProperties(
                        List.of(withoutTokens), List.of(), List.of(new Topic("orders", "shop", "receivers"))));
    }

    @Test
    void topicNeedsAKnownProducer() {
        assertThatThrownBy(() -> new SecurityProperties(
                        List.of(producer("shop", TOKEN)), List.of(), List.of(new Topic("orders", null, "receivers"))))
                .hasMessage("event-receipts.topics must name a producer of event-receipts.producers, if there are any");
    }

    @Test
    void twoProducersCannotShareAToken() {
        assertThatThrownBy(() -> new SecurityProperties(
                        List.of(producer("shop", TOKEN), producer("till", TOKEN.toUpperCase(java.util.Locale.ROOT))),
                        List.of(),
                        List.of()))
                .hasMessage("event-receipts.producers has the same name, token or signing key twice");
    }
}
