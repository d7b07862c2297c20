package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.support.database.DatabaseUnavailableException;
import dev.eventreceipts.support.host.Deadline;
import java.time.Duration;
import java.util.function.Function;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.TransactionException;

/** The timeout and retry policy for those steps of a delivery that need the database. */
interface DatabaseWait {

    /**
     * Runs a step, and returns its result.
     *
     * @param step receives its timeout as the argument
     */
    <T> T run(Function<Duration, T> step);

    /** Attempts each step once, and leaves retries to the sender. */
    record Once(Duration timeout) implements DatabaseWait {

        @Override
        public <T> T run(Function<Duration, T> step) {
            return step.apply(timeout);
        }
    }

    /**
     * Retries a step while the database is unavailable, until a deadline that all steps share. That way, the timeouts
     * of the pool, the socket and the statements can stay short. If a failed attempt was committed after all, the
     * ledger deduplicates the next one.
     */
    final class Retrying implements DatabaseWait {

        private static final Duration PAUSE = Duration.ofMillis(200);

        /** The minimum timeout of a step, which applies even if earlier steps have used up the time. */
        private static final Duration MIN_TIMEOUT = Duration.ofMillis(500);

        private final Deadline deadline;

        Retrying(Duration timeout) {
            this.deadline = Deadline.after(timeout);
        }

        @Override
        public <T> T run(Function<Duration, T> step) {
            while (true) {
                try {
                    return step.apply(Duration.ofNanos(Math.max(deadline.remainingNanos(), MIN_TIMEOUT.toNanos())));
                } catch (DatabaseUnavailableException e) {
                    if (!isWorthRetrying(e) || deadline.remainingNanos() < PAUSE.toNanos()) {
                        throw e;
                    }
                    pause();
                }
            }
        }

        /**
         * Whether the database itself has failed. An overload is not retried, because that would make it worse, and any
         * other failure would only happen again.
         */
        private static boolean isWorthRetrying(DatabaseUnavailableException failure) {
            Throwable cause = failure.getCause();
            return !failure.isOverloaded()
                    && (cause == null || cause instanceof DataAccessException || cause instanceof TransactionException);
        }

        private static void pause() {
            try {
                Thread.sleep(PAUSE);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new DatabaseUnavailableException(false, e);
            }
        }
    }
}
