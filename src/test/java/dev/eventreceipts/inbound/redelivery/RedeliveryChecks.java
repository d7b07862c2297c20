package dev.eventreceipts.inbound.redelivery;

import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.traffic.ProducerActivity;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Objects;
import org.springframework.jdbc.core.JdbcTemplate;

/** Spares tests the five minutes between checks, and the second between steps. The receiver must have one hook. */
public final class RedeliveryChecks {

    private RedeliveryChecks() {}

    /** Waits until the receiver has noted the first use of the setting. Earlier events are never redelivered. */
    public static void awaitFirstUse(RunningReceiver receiver) {
        JdbcTemplate jdbc = receiver.bean(JdbcTemplate.class);
        await().until(() -> !jdbc.queryForList("select producer from event_receipts_redelivery")
                .isEmpty());
    }

    /**
     * Ends the current pause, and takes steps until the check is complete, fails or meets a rate limit. Cancel the
     * tasks of {@code Redeliverer} on other instances first. Events are requested by one check, and the next check
     * notices that they have arrived.
     *
     * @return the pause before the next step
     */
    public static Duration run(RunningReceiver receiver) {
        JdbcTemplate jdbc = receiver.bean(JdbcTemplate.class);
        Redeliverer redeliverer = receiver.bean(Redeliverer.class);
        receiver.bean(ProducerActivity.class).run();
        Duration pause;
        synchronized (redeliverer) {
            do {
                makeDue(receiver);
                redeliverer.takeDueSteps();
                OffsetDateTime next =
                        jdbc.queryForObject("select next_step_at from event_receipts_redelivery", OffsetDateTime.class);
                pause = Duration.between(
                        Instant.now(), Objects.requireNonNull(next).toInstant());
            } while (pause.toSeconds() < 1);
        }
        receiver.bean(ProducerActivity.class).run();
        return pause;
    }

    static void makeDue(RunningReceiver receiver) {
        receiver.bean(JdbcTemplate.class).update("update event_receipts_redelivery set next_step_at = first_used_at");
    }
}
