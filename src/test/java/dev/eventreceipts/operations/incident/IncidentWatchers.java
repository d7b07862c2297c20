package dev.eventreceipts.operations.incident;

import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.support.database.DatabaseClock;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;

/** Creates watchers for tests that observe or disturb a check for incidents. */
final class IncidentWatchers {

    private IncidentWatchers() {}

    /** Returns a watcher that uses the receiver's database and notifier, but asks only the given detectors. */
    static IncidentWatcher withDetectors(RunningReceiver receiver, List<IncidentDetector> detectors) {
        return new IncidentWatcher(
                detectors,
                receiver.bean(SeverityRule.class),
                receiver.bean(IncidentTable.class),
                receiver.bean(ClosedIncidentService.class),
                receiver.bean(IncidentLog.class),
                receiver.bean(Notifier.class),
                receiver.bean(DatabaseClock.class),
                new SimpleMeterRegistry());
    }
}
