package dev.eventreceipts.support.database;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.dao.DataAccessException;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;

/**
 * Checks that the pool for deliveries can commit a write. It does not check the application's pool, because deliveries
 * work while that pool is exhausted. The health endpoint needs no authentication, so it is checked once a second at
 * most.
 */
@Component("ledgerHealthIndicator")
class DatabaseHealth implements HealthIndicator {

    private final SqlWriter deliveries;
    private final AtomicLong nextCheck = new AtomicLong(System.nanoTime());
    private volatile Health last = Health.up().build();

    DatabaseHealth(Database database) {
        this.deliveries = database.deliveries();
    }

    @Override
    public Health health() {
        long now = System.nanoTime();
        long due = nextCheck.get();
        if (now - due >= 0 && nextCheck.compareAndSet(due, now + TimeUnit.SECONDS.toNanos(1))) {
            last = check();
        }
        return last;
    }

    private Health check() {
        long start = System.nanoTime();
        try {
            deliveries.atomically(() -> deliveries.jdbc().update("update event_receipts_turn set id = id"));
            long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            return Health.up().withDetail("insertMillis", took).build();
        } catch (DataAccessException | TransactionException e) {
            return Health.down()
                    .withDetail("reason", "The database does not accept writes: " + Database.describe(e))
                    .build();
        }
    }
}
