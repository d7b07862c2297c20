package dev.eventreceipts;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/**
 * The order in which a consumer receives events that have the same source and {@linkplain WebhookListener#key() key}.
 * In every mode, at most one such event is processed at a time, across all instances. Events with other keys are not
 * delayed. For {@link #ONCE}, the event's type is part of the key.
 */
public enum EventOrder {
    /**
     * The event with the oldest {@code time} is processed next; ties are broken by order of arrival. An event whose
     * attempt fails is retried later and does not block the key. Use this mode for providers, which send events in any
     * order.
     */
    ONE_AT_A_TIME,

    /**
     * Events are processed in order of arrival. If an attempt fails, the key is blocked until that event is delivered
     * or dismissed. An event that the consumer rejects blocks its key too, if that can be read, and keeps its place for
     * a replay. Use this mode for producers that send events in order.
     */
    STRICT,

    /**
     * Like {@link #ONE_AT_A_TIME}, but an event is skipped as superseded if a newer event has already been delivered.
     * An event whose time has no fraction is never superseded within the same second. A time after the event's arrival
     * counts as that arrival, and a webhook whose time cannot be read is rejected. Use this mode if every event carries
     * the complete state of an object.
     */
    LATEST,

    /**
     * Only the first event with the same source, <em>type</em> and key is processed. Use this mode if a producer may
     * repeat an event under a new id, and if the key names something that happens only once, such as the payment of an
     * invoice.
     *
     * <p>Later copies wait as under {@link #STRICT} while the first event is retrying, failed or uncertain, and are
     * skipped as superseded once it has been delivered. If it is dismissed instead, the next copy is processed, so
     * confirm a failed or uncertain event that has had its effect. An event of another type is never skipped and does
     * not wait, even if it has the same key.
     *
     * <p>Only events that were recorded under this mode and key count, and only as long as their receipts are kept. An
     * event that lacks a part of its key is rejected. Startup fails if this mode is combined with a pattern among the
     * types, or with {@link WebhookListener#orderBy()}.
     */
    ONCE;

    /** Returns the name that contract files use, such as {@code one-at-a-time}. */
    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
