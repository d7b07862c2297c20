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

    private final Queue<Runnable> scheduled = new ArrayDeque<>();
    private final List<String> cursors = new ArrayList<>();
    private final BulkActions actions = new BulkActions(new ThreadPoolTaskScheduler() {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, Instant time) {
            scheduled.add(task);
            return null;
        }
    });

    @Test
    void stepThatKeepsFailingEndsTheAction() {
        actions.start(cursor -> {
            cursors.add(cursor);
            if (cursor != null) {
                throw new CannotAcquireLockException("locked");
            }
            return new Changed(1_000, "second");
        });
        for (int i = 0; i < 1_000 && !scheduled.isEmpty(); i++) {
            scheduled.remove().run();
        }

        assertThat(cursors).as("the first step, and 180 attempts of the second").hasSize(181);
    }

    @Test
    void stepThatFailsInTheBackgroundIsRepeated() {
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
