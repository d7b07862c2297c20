package dev.eventreceipts.support.database;

import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.support.host.Stopwatch;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.dao.DataAccessException;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;

/**
 * Checks that the pool for deliveries can commit a write. It does not check the application's pool, because deliveries
 * work while that pool is exhausted. The health endpoint needs no authentication, so the database is checked once a
 * second at most.
 */
@Component("ledgerHealthIndicator")
class DatabaseHealth implements HealthIndicator {

    private final SqlWriter deliveries;
    private final AtomicReference<Deadline> nextCheck = new AtomicReference<>(Deadline.PASSED);
    private volatile Health last = Health.up().build();

    DatabaseHealth(Database database) {
        this.deliveries = database.deliveries();
    }

    @Override
    public Health health() {
        Deadline due = nextCheck.get();
        if (due.hasPassed() && nextCheck.compareAndSet(due, Deadline.after(Duration.ofSeconds(1)))) {
            last = check();
        }
        return last;
    }

    private Health check() {
        Stopwatch stopwatch = Stopwatch.started();
        try {
            deliveries.atomically(() -> deliveries.jdbc().update("update event_receipts_turn set id = id"));
            long took = stopwatch.elapsed().toMillis();
            return Health.up().withDetail("insertMillis", took).build();
        } catch (DataAccessException | TransactionException e) {
            return Health.down()
                    .withDetail("reason", "The database does not accept writes: " + Database.describe(e))
                    .build();
        }
    }
}
