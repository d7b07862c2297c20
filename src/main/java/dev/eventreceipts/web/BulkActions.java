package dev.eventreceipts.web;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;

/** Begins an action on many events in the request, and finishes it in the background: a million take minutes. */
@Component
public class BulkActions {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    /** Attempts at one step: at least 15 minutes. */
    private static final int MAX_ATTEMPTS = 180;

    private static final Logger log = LoggerFactory.getLogger(BulkActions.class);

    private final TaskScheduler scheduler;

    BulkActions(TaskScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Pauses after each step for as long as it took, so that deliveries and pages go first. A shutdown ends the action
     * after a step, and so does a step that keeps failing. The other events are then still shown as they were.
     *
     * @param step takes the cursor from the step before, at first null; is repeated if the database fails in the
     *     background
     * @return the result of the first step
     */
    public Changed start(Function<@Nullable String, Changed> step) {
        return run(step, null);
    }

    private Changed run(Function<@Nullable String, Changed> step, @Nullable String cursor) {
        long start = System.nanoTime();
        Changed result = step.apply(cursor);
        if (result.next() != null) {
            schedule(step, result.next(), Duration.ofNanos(System.nanoTime() - start), 1);
        }
        return result;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the scheduler logs failures
    private void schedule(Function<@Nullable String, Changed> step, String cursor, Duration delay, int attempt) {
        Runnable next = () -> {
            try {
                run(step, cursor);
            } catch (DataAccessException | TransactionException e) {
                if (attempt == MAX_ATTEMPTS) {
                    log.error("A decision about many events has ended early. Decide again about the others", e);
                    return;
                }
                log.warn(
                        "A decision about many events goes on later: {}",
                        e.getClass().getSimpleName());
                schedule(step, cursor, RETRY_DELAY, attempt + 1);
            }
        };
        scheduler.schedule(next, Instant.now().plus(delay));
    }
}
