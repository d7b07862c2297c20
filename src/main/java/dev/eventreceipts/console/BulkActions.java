package dev.eventreceipts.console;

import java.time.Instant;
import java.util.Iterator;
import java.util.stream.IntStream;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.stereotype.Component;

/** Begins an action on many events in the request, and finishes it in the background: a million take minutes. */
@Component
record BulkActions(TaskScheduler scheduler) {

    static final int IN_REQUEST = 1_000;

    /**
     * A failure or a shutdown ends the action after a batch. The other events are then still shown as they were.
     *
     * @param batches changes a batch whenever it is read, and tells how many events that were
     * @return how many are changed so far; below {@link #IN_REQUEST} if that is all
     */
    int start(IntStream batches) {
        Iterator<Integer> rest = batches.iterator();
        int changed = 0;
        while (changed < IN_REQUEST && rest.hasNext()) {
            changed += rest.next();
        }
        if (changed >= IN_REQUEST) {
            scheduleNext(rest);
        }
        return changed;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the scheduler logs failures
    private void scheduleNext(Iterator<Integer> rest) {
        scheduler.schedule(
                () -> {
                    if (rest.hasNext()) {
                        rest.next();
                        scheduleNext(rest);
                    }
                },
                Instant.now());
    }
}
