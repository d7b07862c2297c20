package dev.eventreceipts.autoconfigure;

import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.TransactionException;

/**
 * Logs the failures of a periodic task, so that no task needs a {@code catch} of its own. Each type of failure is
 * logged once, until the task succeeds again. Database failures often pass, so they are logged only if they persist.
 */
final class PeriodicTask implements Runnable {

    private static final int DATABASE_FAILURES_BEFORE_WARNING = 3;

    private static final Logger log = LoggerFactory.getLogger(PeriodicTask.class);

    private final Runnable task;
    private final String name;
    private final BooleanSupplier isShuttingDown;

    private final Set<Class<?>> loggedFailures = new HashSet<>();
    private int failuresInARow;

    PeriodicTask(Runnable task, BooleanSupplier isShuttingDown) {
        this.task = task;
        // "SessionFilter.removeExpired" for a @Scheduled method, "JobRunner" for a lambda in that class
        this.name = task.toString().replaceAll("^([a-z]+\\.)+|\\$\\$Lambda.*", "");
        this.isShuttingDown = isShuttingDown;
    }

    @Override
    public void run() {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            if (!isShuttingDown.getAsBoolean()) { // Failures are expected then: a closed context provides no beans.
                logFailure(e);
            }
            return;
        }
        if (!loggedFailures.isEmpty()) {
            log.info("The periodic task {} works again", name);
        }
        loggedFailures.clear();
        failuresInARow = 0;
    }

    private void logFailure(Throwable failure) {
        failuresInARow++;
        log.debug("The periodic task {} has failed", name, failure);
        if (failure instanceof DataAccessException || failure instanceof TransactionException) {
            // Only the type is logged: the message may quote an event, and an outage fails all tasks at once.
            if (failuresInARow >= DATABASE_FAILURES_BEFORE_WARNING && loggedFailures.add(failure.getClass())) {
                String type = failure.getClass().getSimpleName();
                log.warn("The periodic task {} keeps failing with {}. It is retried on its schedule", name, type);
            }
        } else if (loggedFailures.add(failure.getClass())) {
            log.warn("The periodic task {} has failed. It is retried on its schedule", name, failure);
        }
    }
}
