package dev.eventreceipts.operations.search;

import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.Horizon;
import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Reads the {@link Horizon} for searches, and lets them wait for it. Call it outside a transaction. */
@Component
class ReceiptHorizon {

    private static final Duration MAX_WAIT = Duration.ofSeconds(15);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

    /** A client that asks for everything until now may have a clock that is slightly ahead. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(1);

    private final Database database;
    private final DatabaseClock clock;

    /** A horizon stays true on the primary. */
    private final AtomicReference<Instant> latest = new AtomicReference<>(Instant.MIN);

    ReceiptHorizon(Database database, DatabaseClock clock) {
        this.database = database;
        this.clock = clock;
    }

    /** Returns a time before which all receipts are visible. */
    Instant read() {
        Instant horizon = database.dialect().horizon().read(database.shared().jdbc());
        if (horizon == null) {
            throw new ProblemException(
                    ProblemType.LEDGER_UNAVAILABLE,
                    "The database is a standby, which may lack receipts. Try again after the failover.");
        }
        return latest.accumulateAndGet(horizon, BinaryOperator.maxBy(Comparator.<Instant>naturalOrder()));
    }

    /**
     * Waits until all receipts before the end of a period are visible, unless the period is still open.
     *
     * @throws ProblemException if that takes too long, because an incomplete list would look like a complete one
     */
    void awaitIfPassed(@Nullable Instant end) {
        if (end == null || end.isAfter(clock.instant().plus(CLOCK_TOLERANCE))) {
            return;
        }
        Deadline deadline = Deadline.after(MAX_WAIT);
        while (read().isBefore(end)) {
            ProblemType.LEDGER_UNAVAILABLE.throwIf(
                    deadline.hasPassed() || !pause(),
                    "Receipts of this period are still being committed, perhaps because the database waits for a"
                            + " standby. Try again, or choose an earlier time for to.");
        }
    }

    /** Runs a search on a connection to the primary. During a failover, a pool may have connections to both servers. */
    <T> T onPrimary(Supplier<T> search) {
        return database.inSnapshot(() -> {
            read();
            return search.get();
        });
    }

    /** Returns false if the thread is interrupted. */
    private static boolean pause() {
        try {
            Thread.sleep(CHECK_INTERVAL);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
