package dev.eventreceipts.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ScheduledFuture;
import org.junit.jupiter.api.Test;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

class BulkActionsTests {

    @Test
    void stepThatFailsInTheBackgroundIsRepeated() {
        Queue<Runnable> scheduled = new ArrayDeque<>();
        List<String> cursors = new ArrayList<>();
        BulkActions actions = new BulkActions(new ThreadPoolTaskScheduler() {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, Instant time) {
                scheduled.add(task);
                return null;
            }
        });

        Changed first = actions.start(cursor -> {
            cursors.add(cursor);
            if (cursors.size() == 2) {
                throw new CannotAcquireLockException("locked");
            }
            return new Changed(1_000, cursor == null ? "second" : cursor.equals("second") ? "third" : null);
        });
        while (!scheduled.isEmpty()) {
            scheduled.remove().run();
        }

        assertThat(first).isEqualTo(new Changed(1_000, "second"));
        assertThat(cursors).containsExactly(null, "second", "second", "third");
    }
}
