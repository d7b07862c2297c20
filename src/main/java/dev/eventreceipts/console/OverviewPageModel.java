package dev.eventreceipts.console;

import dev.eventreceipts.operations.incident.IncidentService.OpenIncidents;
import dev.eventreceipts.support.query.CappedCount;
import dev.eventreceipts.support.query.OffsetPaging;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/**
 * What the start page shows.
 *
 * @param nextUrl the link to more incidents; null if there are none
 * @param closed how many incidents have closed in the last 24 hours
 * @param undelivered the backlogs of all consumers; zero unless an incident is about them
 */
record OverviewPageModel(
        OpenIncidents open,
        OffsetPaging paging,
        @Nullable String nextUrl,
        int closed,
        boolean hasReceipts,
        CappedCount undelivered,
        Health database,
        List<ProducerPages.Setup> setups,
        List<StatusService.Status> producers,
        List<StatusService.Status> consumers) {

    /** Whether no event has arrived yet, so that the page explains how to send one. */
    public boolean isUnused() {
        return open.total() == 0 && !hasReceipts && open.rejected().unhandled().isEmpty();
    }

    public String title() {
        if (open.total() == 0) {
            return isUnused() ? "Waiting for the first event" : "No open incidents";
        }
        return atLeast() + TextFormatter.quantity(open.total(), "open incident");
    }

    /** Says how many events are rejected; null if none is. */
    public @Nullable String rejectedSummary() {
        long events = open.rejected().events();
        if (events == 0) {
            return null;
        }
        return atLeast() + TextFormatter.quantity(events, "event") + (events == 1 ? " is" : " are")
                + " rejected, and stored until the cause is fixed."
                + (consumers.size() > 1 ? " The tables count an event once for each consumer that rejects it." : "");
    }

    /** Says that no event needs attention; null if an incident is open, or no event has arrived. */
    public @Nullable String calmSummary() {
        if (open.total() > 0 || isUnused()) {
            return null;
        }
        if (open.rejected().unhandled().isEmpty()) {
            return "Every event is accepted, resolved or dismissed.";
        }
        return hasReceipts
                ? "Every event that a consumer subscribes to is accepted, resolved or dismissed."
                : "Events arrive, and no consumer subscribes to their types yet.";
    }

    /** Says how many events are not delivered; null unless an incident is about them. */
    public @Nullable String undeliveredSummary() {
        if (undelivered.value() == 0) {
            return null;
        }
        return undelivered.withNoun("event")
                + (undelivered.value() == 1
                        ? " is not delivered yet. It is stored."
                        : " are not delivered yet. They are stored.")
                + (consumers.size() > 1 ? " An event counts once for each consumer that waits for it." : "");
    }

    public boolean isDatabaseDown() {
        return !database.getStatus().equals(Status.UP);
    }

    public String databaseState() {
        if (isDatabaseDown()) {
            return Objects.toString(database.getDetails().get("reason"), "");
        }
        if (database.getDetails().get("insertMillis") instanceof Number millis) {
            return "writes a row in %s ms".formatted(millis.doubleValue() < 1 ? "less than 1" : millis);
        }
        return "accepts writes";
    }

    private String atLeast() {
        return open.rejected().exact() ? "" : "At least ";
    }
}
