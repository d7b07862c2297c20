package dev.eventreceipts.web;

import java.time.Instant;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.stereotype.Component;

/** Begins an action on many events in the request, and finishes it in the background: a million take minutes. */
@Component
public record BulkActions(TaskScheduler scheduler) {

    /**
     * A failure or a shutdown ends the action after a step. The other events are then still shown as they were.
     *
     * @param step takes the cursor from the step before, at first null
     * @return the result of the first step
     */
    public Changed start(Function<@Nullable String, Changed> step) {
        return run(step, null);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the scheduler logs failures
    private Changed run(Function<@Nullable String, Changed> step, @Nullable String cursor) {
        long start = System.nanoTime();
        Changed result = step.apply(cursor);
        if (result.next() != null) { // rests for as long as the step took: deliveries and pages go first
            scheduler.schedule(() -> run(step, result.next()), Instant.now().plusNanos(System.nanoTime() - start));
        }
        return result;
    }
}
