package dev.eventreceipts.console;

import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.operations.incident.RejectionGroupService;
import dev.eventreceipts.operations.incident.RejectionGroupService.Group;
import dev.eventreceipts.operations.search.RejectionFilter;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.web.util.UriComponentsBuilder;

/** A {@link RejectionCause} as the parameters of a link or a button. */
record IncidentCause(String reason, String consumer, String type, String schemaVersion, String producer) {

    /** Turns missing attributes into empty strings, because null would match any value in a filter. */
    IncidentCause(
            @Nullable String reason,
            @Nullable String consumer,
            @Nullable String type,
            @Nullable String schemaVersion,
            @Nullable String producer) {
        this.reason = Objects.toString(reason, "");
        this.consumer = Objects.toString(consumer, "");
        this.type = Objects.toString(type, "");
        this.schemaVersion = Objects.toString(schemaVersion, "");
        this.producer = Objects.toString(producer, "");
    }

    static IncidentCause of(Group group) {
        return new IncidentCause(
                group.reason(), group.consumer(), group.type(), group.schemaVersion(), group.producer());
    }

    static IncidentCause of(RejectionCause cause) {
        return new IncidentCause(
                cause.reason(), cause.consumer(), cause.type(), cause.schemaVersion(), cause.producer());
    }

    static IncidentCause of(RejectionFilter filter) {
        return new IncidentCause(
                filter.reason(), filter.consumer(), filter.exactType(), filter.schemaVersion(), filter.producer());
    }

    String incidentKey() {
        return RejectionGroupService.incidentOf(toRejectionCause());
    }

    RejectionCause toRejectionCause() {
        return new RejectionCause(reason, consumer, producer, schemaVersion, type);
    }

    RejectionFilter filter() {
        return RejectionFilter.ofCause(reason, consumer, producer, type, schemaVersion, null);
    }

    /**
     * Returns a filter for all rejections of the incident. Unlike {@link #filter}, it includes other event types if
     * they share the incident, as they do when a field is missing.
     */
    RejectionFilter wholeIncident() {
        return wholeIncidentBefore(null);
    }

    RejectionFilter wholeIncidentBefore(@Nullable Instant end) {
        String onlyType = toRejectionCause().sharesIncidentWithOtherTypes() ? null : type;
        return RejectionFilter.ofCause(reason, consumer, producer, onlyType, schemaVersion, end);
    }

    /**
     * Returns the URL of the incident page for this cause, relative to the context path.
     *
     * @param suffix empty for the page itself, or the path of an action, such as {@code /replay}
     */
    public String path(String suffix) {
        String query = "?reason={reason}&consumer={consumer}&type={type}&schemaVersion={version}&producer={name}";
        return UriComponentsBuilder.fromUriString("/console/incident" + suffix + query)
                .build(reason, consumer, type, schemaVersion, producer)
                .toString();
    }
}
