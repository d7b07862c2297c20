package dev.eventreceipts.core.detection;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/**
 * An incident that should be open now. The kind, the subject and the cause identify it; the other values may change
 * while it is open. All texts go to the log and to chats, so they must contain no secret, no value of a payload, and
 * nothing that an unauthenticated sender has chosen.
 *
 * @param subject the name of the producer, consumer or topic. It becomes a metric tag, so it must not come from a
 *     request
 * @param cause distinguishes several incidents of one kind and subject; otherwise empty
 * @param title what is wrong, as a short sentence without its full stop
 * @param detail complete sentences that say what to do; may be empty
 * @param count how many events or requests it concerns; 0 if that is unknown
 * @param since when the problem began
 * @param haveEventsStopped whether the detector has seen that no event gets through, which makes the incident critical.
 *     A detector whose text depends on this reports it here, so that the text and the severity describe the same moment
 */
public record Finding(
        IncidentKind kind,
        String subject,
        String cause,
        String title,
        String detail,
        long count,
        Instant since,
        boolean haveEventsStopped) {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss 'UTC'").withZone(ZoneOffset.UTC);

    /** Creates a finding whose detector does not judge whether events have stopped. */
    public Finding(
            IncidentKind kind, String subject, String cause, String title, String detail, long count, Instant since) {
        this(kind, subject, cause, title, detail, count, since, false);
    }

    /** Creates a finding without a cause, for an {@link IncidentKind} that has at most one incident per subject. */
    public Finding(IncidentKind kind, String subject, String title, String detail, long count, Instant since) {
        this(kind, subject, "", title, detail, count, since);
    }

    /** Formats a time for a title or a detail. */
    public static String format(Instant time) {
        return TIME.format(time);
    }
}
