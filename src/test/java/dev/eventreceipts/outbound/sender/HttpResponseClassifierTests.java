package dev.eventreceipts.outbound.sender;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.attempt.AttemptResult.Availability;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpResponseClassifierTests {

    private static final Instant NOW = Instant.parse("2026-10-21T07:26:00.5Z");

    @ParameterizedTest
    @CsvSource({
        "200, confirmed, confirmed",
        "299, confirmed, confirmed",
        "302, failed, failed",
        "400, failed, failed",
        "401, pending, pending",
        "403, pending, pending",
        "404, pending, pending",
        "407, pending, pending",
        "408, pending, uncertain",
        "409, pending, uncertain",
        "425, pending, pending",
        "429, pending, pending",
        "500, pending, uncertain",
        "503, pending, uncertain",
    })
    void statusDecidesTheState(int status, String idempotent, String other) {
        AttemptResult result = HttpResponseClassifier.toResult(status, null, NOW);
        assertThat(result.nextState(1, true)).hasToString(idempotent);
        assertThat(result.nextState(1, false)).hasToString(other);
    }

    @ParameterizedTest
    @CsvSource({"400, pending", "401, pending", "403, pending", "410, failed", "422, failed"})
    void forwardedRequestIsRetriedForALimitedTimeIfItsSignatureMayBeTheCause(int status, String state) {
        AttemptResult result =
                HttpResponseClassifier.retryRejectedSignature(HttpResponseClassifier.toResult(status, null, NOW));

        assertThat(result.nextState(74, false)).hasToString(state);
        assertThat(result.nextState(75, true)).hasToString("failed");
    }

    @Test
    void notFoundIsNotRetriedForever() {
        assertThat(HttpResponseClassifier.toResult(404, null, NOW).nextState(75, true))
                .hasToString("failed");
    }

    @ParameterizedTest
    @CsvSource({
        "200, AVAILABLE",
        "404, AVAILABLE",
        "500, AVAILABLE",
        "429, UNAVAILABLE",
        "502, UNAVAILABLE",
        "503, UNAVAILABLE",
        "504, UNAVAILABLE"
    })
    void statusSaysWhetherTheTargetIsUnavailable(int status, Availability availability) {
        assertThat(HttpResponseClassifier.toResult(status, null, NOW).availability())
                .isEqualTo(availability);
    }

    @ParameterizedTest
    @CsvSource({
        "20, 20",
        "999999, 3600",
        "0, 1",
        "99999999999999999999999, 3600",
        "'Wed, 21 Oct 2026 07:28:00 GMT', 120",
        "'Fri, 31 Dec 9999 23:59:59 GMT', 3600",
        "'Wed, 21 Oct 2015 07:28:00 GMT', 1",
        "soon, 1",
        ", 1",
    })
    void retryAfterDelaysTheNextAttempt(@Nullable String retryAfter, int seconds) {
        assertThat(HttpResponseClassifier.toResult(503, retryAfter, NOW).delay(1))
                .isBetween(Duration.ofMillis(800L * seconds), Duration.ofMillis(1200L * seconds));
    }

    @Test
    void rateLimitWaitsAsLongAsItAsksHoweverOftenItHasRefused() {
        assertThat(HttpResponseClassifier.toResult(429, "20", NOW).delay(10)).hasSeconds(20);
    }
}
