package dev.eventreceipts.console;

import dev.eventreceipts.core.rejection.RejectionQueries.EffectOnOrder;
import dev.eventreceipts.operations.incident.Incident;
import dev.eventreceipts.operations.incident.RejectionGroupService.Group;
import dev.eventreceipts.operations.replay.Selection.EventFilter;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the page of an incident shows.
 *
 * @param incident null for stored events without an incident, such as those of an unhandled type
 * @param path the page's URL, relative to the context path
 * @param count how many events the incident concerns
 * @param groups the rejections by event type, the most frequent first; empty for other kinds of incidents
 * @param moreTypes how many rarer types {@code groups} leaves out
 * @param diagnosis explains one of the groups; null if there is none
 * @param progress the latest replay of the rejections; null if there is none
 * @param missedPeriod the period that a consumer has missed; null for other kinds of incidents
 * @param backlog null unless the incident is open, and about a consumer's messages
 * @param order what the rejections of {@code diagnosis} mean for a strict order; null if there is no such incident
 */
record IncidentPageModel(
        @Nullable Incident incident,
        String path,
        Instant shownAt,
        long count,
        List<Group> groups,
        int moreTypes,
        @Nullable Diagnosis diagnosis,
        @Nullable ReplayProgress progress,
        @Nullable EventFilter missedPeriod,
        @Nullable BacklogView backlog,
        @Nullable EffectOnOrder order) {

    static IncidentPageModel withoutIncident(
            String path, Instant shownAt, Diagnosis diagnosis, @Nullable ReplayProgress progress) {
        Group group = diagnosis.group();
        return new IncidentPageModel(
                null,
                path,
                shownAt,
                group.count(),
                List.of(group),
                0,
                diagnosis,
                progress,
                /* missedPeriod= */ null,
                /* backlog= */ null,
                /* order= */ null);
    }

    public String title() {
        return groups.isEmpty()
                ? Objects.requireNonNull(incident).title()
                : groups.getFirst().title();
    }

    public boolean isOpen() {
        return incident == null ? hasOpenRejections() : incident.isOpen();
    }

    public boolean isReplaying() {
        return progress != null && progress.isRunning();
    }

    public boolean hasOpenRejections() {
        return diagnosis != null && (diagnosis.isFixed() || diagnosis.steps() != null);
    }

    public boolean awaitsReplay() {
        return diagnosis != null && diagnosis.isFixed();
    }

    /** If a replay would accept only some events, a dismissal is meant for the others, but would lose those too. */
    public boolean needsReplayBeforeDismissal() {
        return diagnosis != null && diagnosis.isFixed() && diagnosis.steps() != null;
    }

    public boolean hasClosedAllRejections() {
        return !isOpen() && (incident == null || incident.isAboutRejections());
    }

    /** Whether only a person can close the incident, by saying that no event is missing. */
    public boolean isDismissible() {
        return incident != null && incident.isOpen() && (incident.isAboutGap() || incident.isAboutMissedEvents());
    }

    private boolean isAboutLaterType() {
        return incident != null
                && diagnosis != null
                && diagnosis.cause().toRejectionCause().isAboutLaterType();
    }

    public String countLabel() {
        if (incident == null) {
            return "Stored";
        }
        return diagnosis == null ? "Affected" : "Rejected";
    }

    /** The count with its noun, such as "146 events" or "3 requests". */
    public String quantity() {
        if (incident == null || !incident.isAboutGap()) {
            return TextFormatter.quantity(count, "event");
        }
        return TextFormatter.quantity(count, incident.isAboutRemovedRecords() ? "record" : "request");
    }

    /** The path of the list of the rejections that {@link #count} counts. The page must have a diagnosis. */
    public String eventsPath() {
        Diagnosis shown = Objects.requireNonNull(diagnosis);
        return EventPages.pathOf(incident == null ? shown.cause().filter() : shown.filter(), isOpen() ? "open" : null);
    }

    /** How many of the events were stored before the incident, while their type was unhandled. */
    public long formerlyUnhandled() {
        return incident != null
                        && diagnosis != null
                        && !isAboutLaterType()
                        && diagnosis.group().reasonType().isUnknownType()
                ? Math.max(0, count - incident.count())
                : 0;
    }
}
