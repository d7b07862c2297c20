package dev.eventreceipts.operations.incident;

import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.core.rejection.RejectionStored;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.outbound.worker.AttemptEnded;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.support.host.Schedulers;
import dev.eventreceipts.support.host.Stopwatch;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Periodically asks each {@link IncidentDetector} for the current problems, and opens, updates and closes incidents
 * accordingly. One such round is called a <em>check</em>.
 *
 * <p>Every instance checks, but only one at a time can store its result: a check that began before another one was
 * stored is discarded. So each change is logged and notified once, and no lock is held while the detectors run, which
 * means that a frozen instance cannot stop the others from watching.
 */
@Component
class IncidentWatcher {

    /** Limits the incidents that one check stores, to keep the transaction short. Later checks store the rest. */
    private static final int MAX_CHANGES = 500;

    /** Checks still load an incident for this long after it has closed, because its notification may still be due. */
    private static final Duration NOTIFICATION_PERIOD = Duration.ofDays(1);

    private static final int MAX_CLOSED = 2_000;

    /** A slow check, as with a million open rejections, is followed by a pause that is this many times as long. */
    private static final int PAUSE_FACTOR = 10;

    private static final Duration MAX_PAUSE = Duration.ofSeconds(20);

    /**
     * The pause between checks while no incident is open, and this instance has seen no rejection or failed attempt for
     * {@link #ALERT_PERIOD}.
     */
    private static final Duration QUIET_PAUSE = Duration.ofSeconds(5);

    private static final Duration ALERT_PERIOD = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(IncidentWatcher.class);

    private final List<IncidentDetector> detectors;
    private final SeverityRule severity;
    private final IncidentTable table;
    private final ClosedIncidentService closedIncidents;
    private final IncidentLog incidentLog;
    private final Notifier notifier;
    private final DatabaseClock clock;
    private final MultiGauge gauge;

    private Map<Tags, Long> gaugeValues = Map.of();
    private Stopwatch lastCheck = Stopwatch.started();
    private volatile Deadline pausedUntil = Deadline.PASSED;
    private volatile Deadline quietUntil = Deadline.PASSED;
    private volatile Deadline alertUntil = Deadline.PASSED;
    private volatile List<Incident> unsent = List.of();

    IncidentWatcher(
            List<IncidentDetector> detectors,
            SeverityRule severity,
            IncidentTable table,
            ClosedIncidentService closedIncidents,
            IncidentLog incidentLog,
            Notifier notifier,
            DatabaseClock clock,
            MeterRegistry registry) {
        this.detectors = detectors;
        this.severity = severity;
        this.table = table;
        this.closedIncidents = closedIncidents;
        this.incidentLog = incidentLog;
        this.notifier = notifier;
        this.clock = clock;
        this.gauge = MultiGauge.builder("event_receipts.incidents.open")
                .description("Open incidents, by kind, subject and severity")
                .register(registry);
    }

    @Scheduled(fixedDelay = 2, timeUnit = TimeUnit.SECONDS, scheduler = Schedulers.URGENT)
    void watch() {
        if (pausedUntil.hasPassed() && (quietUntil.hasPassed() || !alertUntil.hasPassed())) {
            Stopwatch stopwatch = Stopwatch.started();
            run();
            // Only scheduled runs set the pause. A check by refresh() sends no notifications, so it must not delay the
            // next scheduled run, which sends them.
            Duration pause = stopwatch.elapsed().multipliedBy(PAUSE_FACTOR);
            pausedUntil = Deadline.after(Collections.min(List.of(pause, MAX_PAUSE)));
        }
    }

    @EventListener(RejectionStored.class)
    void becomeAlert() {
        alertUntil = Deadline.after(ALERT_PERIOD);
    }

    @EventListener
    void becomeAlertAfterFailure(AttemptEnded attempt) {
        if (!MessageState.FINISHED.contains(attempt.state())) {
            becomeAlert();
        }
    }

    void run() {
        try {
            check(Stopwatch.started());
        } finally {
            unsent.forEach(notifier::send);
        }
    }

    /**
     * Checks for incidents now. It is called before incidents are shown, so that an operator sees the effect of a
     * repair at once.
     */
    void refresh() {
        try {
            check(Stopwatch.started());
        } catch (RuntimeException e) { // The periodic check reports the failure.
            log.debug("The incidents could not be checked, so they are shown as they were stored", e);
        }
    }

    /**
     * Runs a check, unless one has started since the request. Callers that wait for the lock at the same time therefore
     * share one check.
     */
    private synchronized void check(Stopwatch request) {
        if (lastCheck.startedAfter(request)) {
            return;
        }
        lastCheck = Stopwatch.started();
        if (!tryCheck()) {
            tryCheck();
        }
        quietUntil = gaugeValues.isEmpty() && unsent.isEmpty() ? Deadline.after(QUIET_PAUSE) : Deadline.PASSED;
    }

    /**
     * Runs the detectors, and stores and logs the changed incidents. Returns false and stores nothing if another
     * instance has stored its own result in the meantime.
     */
    private boolean tryCheck() {
        long version = table.readVersion();
        Instant now = clock.instant();
        Map<UUID, Incident> before = new LinkedHashMap<>();
        table.findClosedSince(now.minus(NOTIFICATION_PERIOD), MAX_CLOSED).forEach(each -> before.put(each.id(), each));
        table.findOpen().forEach(each -> before.put(each.id(), each));
        updateGauge(before.values());

        Map<Incident.Key, Finding> found = new LinkedHashMap<>();
        RuntimeException failure = null;
        for (IncidentDetector detector : detectors) {
            try {
                detector.detect().forEach(finding -> found.putIfAbsent(Incident.Key.of(finding), finding));
            } catch (RuntimeException e) { // One broken detector must not hide what the others find.
                failure = e;
            }
        }
        List<Incident> current = apply(found, before.values(), failure == null, now);
        try {
            current = severity.apply(current, found, now);
        } catch (RuntimeException e) { // The incidents are still reported, with the severity that they had.
            failure = e;
        }
        List<Incident> after = notifier.addNotifications(current, now);
        List<Incident> changed = after.stream()
                .filter(each -> !each.equals(before.get(each.id())))
                .sorted(Comparator.comparing(Incident::kind))
                .limit(MAX_CHANGES)
                .toList();
        if (!changed.isEmpty() && !table.store(version, changed)) {
            return false;
        }
        for (Incident incident : changed) {
            Incident previous = before.put(incident.id(), incident);
            boolean hasRisen = previous != null && !previous.isCritical() && incident.isCritical();
            if (previous == null || previous.isOpen() != incident.isOpen() || hasRisen) {
                incidentLog.logChange(incident, previous == null);
            }
        }
        updateGauge(before.values());
        unsent = before.values().stream()
                .filter(each -> each.unsentEvent() != null)
                .toList();
        if (failure != null) {
            throw failure;
        }
        return true;
    }

    /** Updates or closes the stored incidents, and opens an incident for each new finding. */
    private List<Incident> apply(
            Map<Incident.Key, Finding> found, Collection<Incident> stored, boolean mayClose, Instant now) {
        Map<Incident.Key, Finding> unmatched = new LinkedHashMap<>(found);
        List<Incident> result = new ArrayList<>();
        List<Incident> ended = new ArrayList<>();
        for (Incident incident : stored) {
            Finding finding = incident.isOpen() ? unmatched.remove(incident.key()) : null;
            if (finding != null) {
                result.add(incident.update(finding));
            } else if (incident.isOpen() && mayClose && !isUndecided(incident)) {
                ended.add(incident);
            } else {
                result.add(incident);
            }
        }
        result.addAll(closedIncidents.close(ended, now));
        unmatched.values().forEach(finding -> result.add(Incident.open(finding)));
        return result;
    }

    private boolean isUndecided(Incident incident) {
        return detectors.stream().anyMatch(detector -> detector.isUndecided(incident.kind(), incident.subject()));
    }

    private void updateGauge(Collection<Incident> incidents) {
        Map<Tags, Long> values = incidents.stream()
                .filter(Incident::isOpen)
                .collect(Collectors.groupingBy(
                        each -> Tags.of(
                                "kind", each.kind().toString(), "subject", each.subject(), "severity", each.severity()),
                        Collectors.counting()));
        if (!values.equals(gaugeValues)) {
            List<MultiGauge.Row<?>> rows = new ArrayList<>();
            values.forEach((tags, count) -> rows.add(MultiGauge.Row.of(tags, count)));
            gauge.register(rows, true);
            gaugeValues = values;
        }
    }
}
