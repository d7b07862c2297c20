package dev.eventreceipts.outbound.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.outbound.attempt.AttemptResult.Availability;
import dev.eventreceipts.outbound.attempt.AttemptResult.Outcome;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AttemptResultTests {

    private static final AttemptResult NO_ANSWER =
            AttemptResult.of("no answer", Outcome.UNKNOWN, Availability.UNAVAILABLE);
    private static final AttemptResult NO_CONNECTION =
            AttemptResult.of("no connection", Outcome.NOT_PROCESSED, Availability.UNAVAILABLE);

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 5", "3, 30", "4, 120", "5, 600", "6, 1800", "7, 3600", "74, 3600"})
    void attemptsBecomeRarer(int attempts, int seconds) {
        assertThat(NO_ANSWER.delay(attempts))
                .isBetween(Duration.ofMillis(800L * seconds), Duration.ofMillis(1200L * seconds));
    }

    @Test
    void unknownOutcomeNeedsADecisionAfterManyAttempts() {
        assertThat(NO_ANSWER.nextState(74, true)).hasToString("pending");
        assertThat(NO_ANSWER.nextState(75, true)).hasToString("uncertain");
        assertThat(NO_CONNECTION.nextState(75, true)).hasToString("pending");
    }
}
