package dev.eventreceipts.operations.incident;

import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.core.revision.InstanceTable;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.PoolHealth;
import dev.eventreceipts.support.host.Schedulers;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Opens the incident about this instance's hanging pool. The {@link IncidentWatcher} cannot, because it waits for that
 * pool too. It closes the incident as usual: on this instance when the pool works again, or on another one when this
 * instance has stopped.
 */
@Component
class HangingPoolReporter implements IncidentDetector {

    private final PoolHealth pool;
    private final InstanceTable instances;
    private final IncidentTable table;
    private final Notifier notifier;
    private final IncidentLog incidentLog;
    private final DatabaseClock clock;

    HangingPoolReporter(
            PoolHealth pool,
            InstanceTable instances,
            IncidentTable table,
            Notifier notifier,
            IncidentLog incidentLog,
            DatabaseClock clock) {
        this.pool = pool;
        this.instances = instances;
        this.table = table;
        this.notifier = notifier;
        this.incidentLog = incidentLog;
        this.clock = clock;
    }

    @Scheduled(fixedDelay = 2, timeUnit = TimeUnit.SECONDS, scheduler = Schedulers.POOL)
    void report() {
        if (!pool.isHanging()) {
            return;
        }
        Instant now = clock.instant();
        var finding = new Finding(
                IncidentKind.POOL_HANGING,
                instances.ownId().toString(),
                "The connection pool on %s hangs".formatted(instances.ownHost()),
                "The database answers, but the application's pool provides no connection, so this instance delivers no"
                        + " events. New events are stored. Look for long transactions, or restart the instance.",
                0,
                now.minus(PoolHealth.MAX_WAIT));
        // The notification is attached now, because the next check may already close the incident.
        Incident incident =
                notifier.addNotifications(List.of(Incident.open(finding)), now).getFirst();
        if (table.openWithPoolForDeliveries(incident)) {
            incidentLog.logChange(incident, true);
        }
    }

    @Override
    public List<Finding> detect() {
        return List.of();
    }

    @Override
    public boolean isUndecided(IncidentKind kind, String subject) {
        if (kind != IncidentKind.POOL_HANGING) {
            return false;
        }
        return subject.equals(instances.ownId().toString())
                ? pool.isHanging()
                : instances.list().stream()
                        .anyMatch(instance -> subject.equals(instance.id().toString()));
    }
}
