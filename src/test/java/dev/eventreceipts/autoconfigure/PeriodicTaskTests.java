package dev.eventreceipts.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.scheduling.support.PeriodicTrigger;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

@ExtendWith(OutputCaptureExtension.class)
class PeriodicTaskTests {

    private static final RuntimeException OUTAGE = new QueryTimeoutException("data of an event");

    private volatile @Nullable RuntimeException failure;
    private boolean isShuttingDown;

    private final PeriodicTask task = new PeriodicTask(this::cleanUp, () -> isShuttingDown);

    @Test
    void briefDatabaseFailuresAreNotLogged(CapturedOutput output) {
        for (int i = 0; i < 3; i++) {
            run(2, OUTAGE);
            run(1, null);
        }

        assertThat(linesAboutTask(output)).isEmpty();
    }

    @Test
    void persistentDatabaseFailureIsLoggedOncePerStreakWithoutItsMessage(CapturedOutput output) {
        run(100, OUTAGE);
        run(5, null);
        run(3, OUTAGE);

        assertThat(linesAboutTask(output))
                .satisfiesExactly(
                        line -> assertThat(line)
                                .contains("WARN", "task PeriodicTaskTests keeps failing with QueryTimeoutException"),
                        line -> assertThat(line).contains("INFO", "task PeriodicTaskTests works again"),
                        line -> assertThat(line).contains("WARN", "keeps failing"));
        assertThat(output).doesNotContain("data of an event");
    }

    @Test
    void unexpectedFailureIsLoggedOnceWithItsStackTraceEvenAfterAnOutage(CapturedOutput output) {
        run(3, OUTAGE);
        run(100, new IllegalStateException("a bug"));

        assertThat(linesAboutTask(output)).hasSize(2);
        assertThat(output).containsOnlyOnce("IllegalStateException: a bug");
    }

    @Test
    void failuresDuringShutdownAreNotLogged(CapturedOutput output) {
        isShuttingDown = true;
        run(3, new IllegalStateException("The context is closed"));

        assertThat(linesAboutTask(output)).isEmpty();
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored")
    void schedulerLogsTheFailuresOfEachKindOfSchedule(CapturedOutput output) throws Exception {
        failure = OUTAGE;
        Runnable method = new ScheduledMethodRunnable(this, "cleanUp");
        Duration delay = Duration.ofMillis(5);
        ReceiverScheduler scheduler = new ReceiverScheduler("test-", 1, () -> false);
        scheduler.initialize();
        try {
            scheduler.scheduleWithFixedDelay(method, delay);
            scheduler.scheduleWithFixedDelay(method, Instant.now(), delay);
            scheduler.schedule(method, new PeriodicTrigger(delay));

            await().untilAsserted(() -> assertThat(linesAboutTask(output))
                    .hasSize(3)
                    .allMatch(line -> line.contains("task PeriodicTaskTests.cleanUp keeps failing")));
        } finally {
            scheduler.shutdown();
        }
    }

    public void cleanUp() {
        RuntimeException next = failure;
        if (next != null) {
            throw next;
        }
    }

    private void run(int times, @Nullable RuntimeException outcome) {
        failure = outcome;
        for (int i = 0; i < times; i++) {
            task.run();
        }
    }

    private static List<String> linesAboutTask(CapturedOutput output) {
        return output.getAll()
                .lines()
                .filter(line -> line.contains("The periodic task PeriodicTaskTests"))
                .toList();
    }
}
