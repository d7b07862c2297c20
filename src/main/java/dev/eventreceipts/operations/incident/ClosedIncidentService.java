package dev.eventreceipts.operations.incident;

import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.core.rejection.RejectionQueries;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.springframework.stereotype.Service;

/** Finds out which rejections a closed incident was about. Its row has only a hash of their cause. */
@Service
public class ClosedIncidentService {

    /** The times of an incident are estimates of the database's clock, from which a rejection has its own. */
    private static final Duration MARGIN = Duration.ofSeconds(1);

    private final RejectionQueries rejectionQueries;
    private final RejectionGroupService rejectionGroups;

    ClosedIncidentService(RejectionQueries rejectionQueries, RejectionGroupService rejectionGroups) {
        this.rejectionQueries = rejectionQueries;
        this.rejectionGroups = rejectionGroups;
    }

    /** The earliest time at which one of the incident's rejections can have closed. */
    public static Instant startOf(Incident incident) {
        return incident.startedAt().minus(MARGIN);
    }

    /** The latest such time. The incident must be closed. */
    public static Instant endOf(Incident incident) {
        return Objects.requireNonNull(incident.closedAt()).plus(MARGIN);
    }

    /**
     * Finds the causes of those incidents that are closed and about rejections, by {@link Incident#cause}. A cause is
     * missing if its rejections have been deleted.
     */
    public Map<String, RejectionCause> findCauses(List<Incident> incidents) {
        List<Incident> closed = incidents.stream()
                .filter(incident -> incident.isAboutRejections() && !incident.isOpen())
                .toList();
        if (closed.isEmpty()) {
            return Map.of();
        }
        Instant from = Collections.min(
                closed.stream().map(ClosedIncidentService::startOf).toList());
        Instant to = Collections.max(
                closed.stream().map(ClosedIncidentService::endOf).toList());
        return rejectionQueries.findCausesClosedBetween(from, to).stream()
                .collect(Collectors.toMap(RejectionGroupService::incidentOf, cause -> cause, (first, _) -> first));
    }

    /**
     * Closes incidents. One about rejections gets the title of their stored reason, which is true of all events that it
     * counts. Its last title may have described only those that were left.
     */
    List<Incident> close(List<Incident> open, Instant now) {
        List<Incident> closed =
                open.stream().map(each -> each.close(now, each.title())).toList();
        Map<String, RejectionCause> causes = findCauses(closed);
        return closed.stream()
                .map(each -> each.isAboutRejections() ? each.close(now, titleOf(each, causes)) : each)
                .toList();
    }

    private String titleOf(Incident incident, Map<String, RejectionCause> causes) {
        RejectionCause cause = causes.get(incident.cause());
        if (cause == null) {
            return "Events were rejected" + (incident.subject().isEmpty() ? "" : " (" + incident.subject() + ")");
        }
        return RejectionGroupService.describeStoredReason(rejectionGroups.withPlainNames(cause));
    }
}
