package dev.eventreceipts.core.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.core.traffic.ProducerState.Mismatch;
import dev.eventreceipts.core.traffic.ProducerState.Requests;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ProducerStateTests {

    private final ProducerState healthy = new ProducerState(
            "stripe",
            minute(0),
            minute(1),
            Duration.ZERO,
            Instant.EPOCH,
            Requests.NONE,
            Mismatch.NONE,
            ProducerState.Dropped.NONE);

    @Test
    void wrongSecretCoversTheRollingRestartsThatBeginAndEndIt() {
        ProducerState state = healthy.withFailures(Requests.one(minute(5)))
                .withEvent(minute(6))
                .withFailures(new Requests(3, minute(7), minute(9)))
                .withEvent(minute(11))
                .withFailures(Requests.one(minute(10)))
                .withEvent(minute(500));

        assertThat(state.gaps())
                .containsExactly(new Gap(IncidentKind.SECRET_MISMATCH, "stripe", minute(5), minute(10), 5));
        assertThat(state.mismatch().after()).isEqualTo(minute(1));
    }

    @Test
    void strangersRequestIsForgottenAfterAnHour() {
        ProducerState state = healthy.withFailures(Requests.one(minute(5))).withEvent(minute(66));

        assertThat(state.mismatch()).isEqualTo(Mismatch.NONE);
    }

    private static Instant minute(int number) {
        return Instant.parse("2026-01-01T03:00:00Z").plus(Duration.ofMinutes(number));
    }
}
