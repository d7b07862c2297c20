package dev.eventreceipts.outbound.sender;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.attempt.AttemptResult.Availability;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TenantCircuitBreakersTests {

    private Instant now = Instant.parse("2026-10-21T07:26:00Z");
    private final TenantCircuitBreakers breakers = new TenantCircuitBreakers(Duration.ofSeconds(10), () -> now);

    private AttemptResult send(String tenant, int status) {
        return breakers.send(tenant, false, () -> HttpResponseClassifier.toResult(status, null, now));
    }

    @BeforeEach
    void openTheBreakerOfOneTenant() {
        for (int i = 0; i < 5; i++) {
            assertThat(send("down", 503))
                    .returns(503, AttemptResult::status)
                    .returns(Availability.AVAILABLE, AttemptResult::availability);
        }
    }

    @Test
    void onlyTheUnavailableTenantsMessagesWaitWithoutARequest() {
        assertThat(send("other", 200).status()).isEqualTo(200);
        assertThat(send("down", 200).nextState(1, false)).hasToString("pending");
    }

    @Test
    void oneProbeRunsAtATimeAndItsSuccessClosesTheBreaker() {
        now = now.plusSeconds(5);

        AttemptResult probe = breakers.send("down", false, () -> {
            now = now.plusSeconds(9);
            assertThat(send("down", 200).status()).isNull();
            return HttpResponseClassifier.toResult(200, null, now);
        });

        assertThat(probe.status()).isEqualTo(200);
        assertThat(send("down", 200).status()).isEqualTo(200);
    }

    @Test
    void retryAfterOutlastsAnEarlierRequestThatSucceeds() {
        breakers.send("limited", false, () -> {
            breakers.send("limited", false, () -> HttpResponseClassifier.toResult(429, "600", now));
            return HttpResponseClassifier.toResult(200, null, now);
        });

        now = now.plusSeconds(590);
        assertThat(send("limited", 200).delay(1)).hasSeconds(10);
        now = now.plusSeconds(10);
        assertThat(send("limited", 200).status()).isEqualTo(200);
    }

    @Test
    void messagesBehindATenantsRateLimitArePostponed() {
        for (int i = 0; i < 5; i++) {
            send("limited", 429);
        }

        assertThat(send("limited", 200).isPostponed()).isTrue();
        assertThat(send("down", 200).isPostponed()).isFalse();
    }
}
