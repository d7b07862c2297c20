package dev.eventreceipts.operations.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentKind;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class IncidentTests {

    private static final Instant START = Instant.parse("2026-01-01T03:00:00Z");

    private final Incident critical = Incident.open(
                    new Finding(IncidentKind.EVENTS_REJECTED, "payments", "Rejected", "", 5, START))
            .withSeverity(true, START)
            .withNotification(null);

    @Test
    void occasionalSuccessDoesNotLowerTheSeverity() {
        assertThat(critical.withSeverity(false, START.plusSeconds(600))).isEqualTo(critical);
    }

    @Test
    void recoveryIsSilentAndTheNextRiseIsNotified() {
        Incident recovered = critical.withSeverity(false, START.plusSeconds(1_000));
        assertThat(recovered.severity()).isEqualTo("warning");
        assertThat(recovered.news()).isEqualTo(recovered.notified());

        Incident again = recovered.withSeverity(true, START.plusSeconds(2_000));
        assertThat(again.news()).isNotEqualTo(again.notified());
    }

    @Test
    void closedIncidentKeepsItsSeverity() {
        assertThat(critical.close(START, "A title")
                        .withSeverity(false, START.plusSeconds(1_000))
                        .severity())
                .isEqualTo("critical");
    }
}
