package dev.eventreceipts.operations.retention;

import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.host.Stopwatch;
import java.time.Duration;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.stereotype.Component;

/**
 * Runs {@link Retention} every minute, and batch after batch while it is behind. Each batch is scheduled separately, so
 * that other periodic tasks that are due get the thread first. If the database allows only one writer at a time,
 * deliveries wait for a batch, so each batch is followed by a pause of the same length.
 */
@Component
class RetentionJob implements SchedulingConfigurer {

    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration INTERVAL_WHILE_BLOCKED = Duration.ofSeconds(1);

    private final RetentionLimits limits;
    private final Retention retention;
    private final DatabaseClock clock;
    private final boolean writersTakeTurns;

    private Duration pause = INTERVAL;

    RetentionJob(RetentionLimits limits, Retention retention, DatabaseClock clock, Database database) {
        this.limits = limits;
        this.retention = retention;
        this.clock = clock;
        this.writersTakeTurns = database.dialect().writersTakeTurns();
    }

    @Override
    public void configureTasks(ScheduledTaskRegistrar registrar) {
        registrar.addTriggerTask(
                this::run, context -> context.getClock().instant().plus(pause));
    }

    void run() {
        Stopwatch stopwatch = Stopwatch.started();
        pause = INTERVAL; // This pause applies if the batch fails.
        pause = switch (retention.removeBatch(limits, clock.instant())) {
            case CAUGHT_UP -> INTERVAL;
            case BLOCKED -> INTERVAL_WHILE_BLOCKED;
            case BEHIND -> writersTakeTurns ? stopwatch.elapsed() : Duration.ZERO;
        };
    }
}
