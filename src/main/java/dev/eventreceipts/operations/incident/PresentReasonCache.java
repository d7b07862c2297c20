package dev.eventreceipts.operations.incident;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.core.revision.ContractRegistry;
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
 * Remembers the incidents whose events are all rejected for other reasons than the stored one by now. Reading events is
 * too slow for every check, so an incident is examined only at startup, after a contract has changed, and after some of
 * its rejections have closed.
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

    /** The new reasons of an incident, and the contracts and the number of rejections for which they are valid. */
    private record Entry(@Nullable Contracts contracts, long count, List<String> reasons) {

        /** A further rejection proves that the stored reason applies, so it outdates only an entry with new reasons. */
        boolean isValidFor(Contracts active, long presentCount) {
            return active.equals(contracts) && (reasons.isEmpty() ? presentCount >= count : presentCount == count);
        }
    }

    PresentReasonCache(ForecastService forecasts, ContractRegistry contracts) {
        this.forecasts = forecasts;
        this.contracts = contracts;
    }

    /** The reasons that have replaced an incident's stored reason, the most frequent first; usually none. */
    List<String> find(String incident) {
        Entry entry = byIncident.get(incident);
        return entry == null ? List.of() : entry.reasons;
    }

    /** @param incidents the causes of each {@link Incident#cause}, the most important incident first */
    synchronized void update(Map<String, List<RejectionCause>> incidents, Map<RejectionCause, Long> counts) {
        Contracts active = contracts.lastLoaded();
        Deadline deadline = Deadline.after(TIME_LIMIT);
        Map<String, Entry> updated = new HashMap<>();
        incidents.forEach((incident, causes) -> {
            long count = causes.stream().mapToLong(counts::get).sum();
            // A new incident has arisen since the last check, so under the contracts of that check or later ones.
            Entry entry = byIncident.getOrDefault(incident, new Entry(lastActive, count, List.of()));
            if (entry.isValidFor(active, count)) {
                entry = new Entry(active, count, entry.reasons);
            } else if (updated.size() < MAX_INCIDENTS && !deadline.hasPassed()) {
                entry = examine(causes, active, count);
            }
            updated.put(incident, entry);
        });
        byIncident = updated;
        lastActive = active;
    }

    private Entry examine(List<RejectionCause> causes, Contracts active, long count) {
        Reason stored = Reason.fromCode(causes.get(0).reason());
        if (stored.isConflict() || stored.isTooLarge()) { // These never change.
            return new Entry(active, count, List.of());
        }
        try {
            return new Entry(active, count, forecasts.findNewReasons(causes, count));
        } catch (RuntimeException | StackOverflowError e) { // No stored event may stop the check for incidents.
            log.debug("An incident keeps its stored reason, because its events could not be examined", e);
            return new Entry(null, count, List.of());
        }
    }
}
