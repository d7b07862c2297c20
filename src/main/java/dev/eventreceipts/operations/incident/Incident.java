package dev.eventreceipts.operations.incident;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentKind;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Something that needs a person, from its detection until it is resolved: a row of the incident table.
 *
 * @param subject the name of the producer, consumer or target; empty for invalid events without a producer
 * @param count how many events or requests it concerns; once it is closed, the highest such number
 * @param closedAt null while it is open
 * @param openings more than 1 if it came back within an hour after it had closed
 * @param unsentEvent the notification about its latest change, until that has been delivered
 */
public record Incident(
        UUID id,
        IncidentKind kind,
        String subject,
        @JsonIgnore String cause,
        String title,
        String detail,
        long count,
        @JsonIgnore long maxCount,
        Instant startedAt,
        @Nullable Instant closedAt,
        int openings,
        @JsonIgnore Notified notified,
        @JsonIgnore @Nullable String unsentEvent) {

    /** How long a closed incident opens again instead of a new one, and counts towards the limits of notifications. */
    private static final Duration RECENT = Duration.ofHours(1);

    /** A target may be unreachable for this long without a notification, as during its restart or a rollout. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(15);

    /** What the latest notification about an incident has said. */
    enum Notified {
        NOTHING,
        OPENED,
        CLOSED
    }

    /** What identifies an incident among the open and recent ones. */
    record Key(IncidentKind kind, String subject, String cause) {

        static Key of(Finding finding) {
            return new Key(finding.kind(), finding.subject(), finding.cause());
        }
    }

    static Incident open(Finding found) {
        return new Incident(
                UUID.randomUUID(),
                found.kind(),
                found.subject(),
                found.cause(),
                found.title(),
                found.detail(),
                found.count(),
                found.count(),
                found.since(),
                null,
                1,
                Notified.NOTHING,
                null);
    }

    /** {@code critical} or {@code warning}. */
    @JsonProperty
    public String severity() {
        return kind.severity();
    }

    @JsonIgnore
    public boolean isOpen() {
        return closedAt == null;
    }

    /** Whether it is about deliveries that were not stored, so that there are no events to replay or to dismiss. */
    @JsonIgnore
    public boolean isAboutGap() {
        return kind == IncidentKind.SECRET_MISMATCH || (kind == IncidentKind.EVENTS_MISSING && cause.isEmpty());
    }

    /** Whether its subject is a target. */
    @JsonIgnore
    public boolean isAboutMessages() {
        return kind == IncidentKind.CONSUMER_STALLED
                || kind == IncidentKind.TARGET_UNREACHABLE
                || kind == IncidentKind.MESSAGES_NEED_DECISION;
    }

    Key key() {
        return new Key(kind, subject, cause);
    }

    boolean isOpenOrRecent(Instant now) {
        return closedAt == null || closedAt.plus(RECENT).isAfter(now);
    }

    boolean isInGracePeriod(Instant time) {
        return kind == IncidentKind.TARGET_UNREACHABLE
                && startedAt.plus(GRACE_PERIOD).isAfter(time);
    }

    /**
     * Takes the current values, and opens the incident again if it is closed. If it closed within its grace period, it
     * gets a new one.
     */
    Incident update(Finding found) {
        return new Incident(
                id,
                kind,
                subject,
                cause,
                found.title(),
                found.detail(),
                found.count(),
                Math.max(maxCount, found.count()),
                closedAt != null && isInGracePeriod(closedAt) ? found.since() : startedAt,
                null,
                isOpen() ? openings : openings + 1,
                notified,
                unsentEvent);
    }

    Incident close(Instant now) {
        return new Incident(
                id,
                kind,
                subject,
                cause,
                title,
                detail,
                maxCount,
                maxCount,
                startedAt,
                now,
                openings,
                notified,
                unsentEvent);
    }

    /** @param event null if no consumer subscribes to it */
    Incident withNotification(@Nullable String event) {
        return new Incident(
                id,
                kind,
                subject,
                cause,
                title,
                detail,
                count,
                maxCount,
                startedAt,
                closedAt,
                openings,
                isOpen() ? Notified.OPENED : Notified.CLOSED,
                event);
    }

    /** The sentences that follow the title: what to do while the incident is open, and afterwards what has happened. */
    public String explanation() {
        if (closedAt == null) {
            return detail;
        }
        return "It lasted from %s to %s.".formatted(Finding.format(startedAt), Finding.format(closedAt));
    }

    /** The text for the log and for chats. */
    String announcement() {
        return "Incident %s: %s. %s"
                .formatted(isOpen() ? "opened" : "closed", title, explanation())
                .strip();
    }
}
