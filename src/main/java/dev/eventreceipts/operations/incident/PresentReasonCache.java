package dev.eventreceipts.operations.incident;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.incident.ForecastService.Change;
import dev.eventreceipts.support.host.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/**
 * Remembers the incidents whose stored reason no longer applies to any of their events. Reading events is too slow for
 * every check, so an incident is examined only at startup, after a contract has changed, and after some of its
 * rejections have closed.
 */
@Component
class PresentReasonCache {

    /** Only the first incidents are examined, because senders can create any number. */
    private static final int MAX_INCIDENTS = 100;

    /** A check begins no examination after this time, and leaves the rest to the next check. */
    private static final Duration TIME_LIMIT = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(PresentReasonCache.class);

    private final ForecastService forecasts;
    private final ContractRegistry contracts;

    private volatile Map<String, Entry> byIncident = Map.of();
    private @Nullable Contracts lastActive;

    /** The change of an incident, and the contracts and the number of rejections for which it is valid. */
    private record Entry(@Nullable Contracts contracts, long count, Change change) {

        /** A further rejection proves that the stored reason applies, so it outdates only an entry with a change. */
        boolean isValidFor(Contracts active, long presentCount) {
            return active.equals(contracts) && (change.isNone() ? presentCount >= count : presentCount == count);
        }
    }

    PresentReasonCache(ForecastService forecasts, ContractRegistry contracts) {
        this.forecasts = forecasts;
        this.contracts = contracts;
    }

    /** What has replaced an incident's stored reason; usually nothing. */
    Change find(String incident) {
        Entry entry = byIncident.get(incident);
        return entry == null ? Change.NONE : entry.change;
    }

    /** @param incidents the causes of each {@link Incident#cause}, the most important incident first */
    synchronized void update(Map<String, List<RejectionCause>> incidents, Map<RejectionCause, Long> counts) {
        Contracts active = contracts.lastLoaded();
        Deadline deadline = Deadline.after(TIME_LIMIT);
        Map<String, Entry> updated = new HashMap<>();
        incidents.forEach((incident, causes) -> {
            long count = causes.stream().mapToLong(counts::get).sum();
            // A new incident has arisen since the last check, so under the contracts of that check or later ones.
            Entry entry = byIncident.getOrDefault(incident, new Entry(lastActive, count, Change.NONE));
            if (entry.isValidFor(active, count)) {
                entry = new Entry(active, count, entry.change);
            } else if (updated.size() < MAX_INCIDENTS && !deadline.hasPassed()) {
                entry = examine(causes, active, count);
            }
            updated.put(incident, entry);
        });
        byIncident = updated;
        lastActive = active;
    }

    private Entry examine(List<RejectionCause> causes, Contracts active, long count) {
        Reason stored = Reason.fromCode(causes.getFirst().reason());
        if (stored.isConflict() || stored.isTooLarge()) { // These never change.
            return new Entry(active, count, Change.NONE);
        }
        try {
            return new Entry(active, count, forecasts.findChange(causes, count));
        } catch (RuntimeException | StackOverflowError e) { // No stored event may stop the check for incidents.
            log.debug("An incident keeps its stored reason, because its events could not be examined", e);
            return new Entry(null, count, Change.NONE);
        }
    }
}
