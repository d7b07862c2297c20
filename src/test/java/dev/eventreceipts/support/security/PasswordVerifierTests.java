package dev.eventreceipts.support.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.security.crypto.bcrypt.BCryptPasswordEncoder;

class PasswordVerifierTests {

    private final BCryptPasswordEncoder quick = new BCryptPasswordEncoder(4);
    private final PasswordVerifier passwords = new PasswordVerifier(new SimpleMeterRegistry());

    private String hash(String password) {
        return Objects.requireNonNull(quick.encode(password));
    }

    private void guess(String hash) {
        IntStream.range(0, 5)
                .forEach(i -> assertThat(passwords.matches("guess " + i, hash)).isFalse());
    }

    @Test
    void fewGuessesDoNotLockOutAnOperatorWhoHasLoggedInBefore() {
        String ada = hash("ada's");
        String bob = hash("bob's");
        assertThat(passwords.matches("ada's", ada)).isTrue();
        guess(ada);
        assertThat(passwords.matches("ada's", ada)).isTrue();
        assertThat(passwords.matches("ada's", bob)).isFalse();
        assertThat(passwords.matches("bob's", bob)).isTrue();
    }

    @Test
    void fewGuessesDoNotLockOutTheFirstLogin() {
        String ada = hash("ada's");
        guess(ada);
        assertThat(passwords.matches("ada's", ada)).isTrue();
    }

    @Test
    void floodOfGuessesIsLimitedAndAnotherAddressGoesFirst() throws InterruptedException {
        passwords.matches("192.0.2.3", "192.0.2.3", "cached", () -> true);
        passwords.matches("192.0.2.2", "192.0.2.2", "typo", () -> false);
        CompletableFuture<Void> go = new CompletableFuture<>();
        List<String> compared = new CopyOnWriteArrayList<>();
        List<String> accepted = new CopyOnWriteArrayList<>();
        List<Thread> requests = new ArrayList<>();
        for (int i = 0; i <= 200; i++) {
            String password = i == 200 ? "right" : i == 20 ? "cached" : "guess " + i;
            String address = i < 200 ? "192.0.2.1" : "192.0.2.2";
            Thread request = new Thread(() -> catchThrowable(() -> {
                if (passwords.matches(address, address, password, () -> {
                    go.join();
                    compared.add(password);
                    return password.equals("right");
                })) {
                    accepted.add(password);
                }
            }));
            requests.add(request);
            request.start();
            await().pollInterval(Duration.ofMillis(1))
                    .until(() -> !request.isAlive() || request.getState() == Thread.State.WAITING);
        }

        go.complete(null);
        for (Thread request : requests) {
            request.join();
        }

        assertThat(compared).hasSize(PasswordVerifier.FAILURES_PER_MINUTE + 1).startsWith("guess 0", "right");
        assertThat(accepted)
                .as("a cached password among the guesses does not overtake them")
                .containsExactly("right");
    }
}
