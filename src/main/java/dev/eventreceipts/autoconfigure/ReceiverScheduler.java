package dev.eventreceipts.autoconfigure;

import dev.eventreceipts.support.host.BackgroundThread;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ScheduledFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Runs periodic tasks, each wrapped in a {@link PeriodicTask}. Spring's {@code ErrorHandler} is not enough for that,
 * because it learns neither which task has failed nor when the task succeeds again.
 */
@SuppressWarnings("serial")
final class ReceiverScheduler extends ThreadPoolTaskScheduler {

    private final BooleanSupplier isShuttingDown;

    ReceiverScheduler(String threadNamePrefix, int threads, BooleanSupplier isShuttingDown) {
        this.isShuttingDown = isShuttingDown;
        setTaskDecorator(task -> () -> {
            if (!isShuttingDown.getAsBoolean()) {
                task.run();
            }
        });
        setThreadNamePrefix(threadNamePrefix);
        setPoolSize(threads);
        // Shutdown waits for running tasks, because an interrupted thread breaks an open H2 database.
        setWaitForTasksToCompleteOnShutdown(true);
        setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        setAwaitTerminationSeconds(10);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
        return super.scheduleWithFixedDelay(new PeriodicTask(task, isShuttingDown), delay);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant startTime, Duration delay) {
        return super.scheduleWithFixedDelay(new PeriodicTask(task, isShuttingDown), startTime, delay);
    }

    @Override
    public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
        return super.schedule(new PeriodicTask(task, isShuttingDown), trigger);
    }

    @Override
    public Thread createThread(Runnable task) {
        return new BackgroundThread(task, nextThreadName());
    }

    @Override
    public void shutdown() {
        start(); // Resumes a paused scheduler, whose threads would wait forever. Their tasks are skipped.
        super.shutdown();
    }
}
