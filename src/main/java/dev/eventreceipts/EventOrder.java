package dev.eventreceipts;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/**
 * The order in which a consumer receives events that have the same source and {@linkplain WebhookListener#key() key}.
 * In every mode, at most one such event is processed at a time, across all instances. Events with other keys are not
 * delayed.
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
     * or dismissed. Use this mode for producers that send events in order.
     */
    STRICT,

    /**
     * Like {@link #ONE_AT_A_TIME}, but an event is skipped as superseded if a newer event has already been delivered.
     * An event whose time has no fraction is never superseded within the same second. A time after the event's arrival
     * counts as that arrival. Use this mode if every event carries the complete state of an object.
     */
    LATEST;

    /** Returns the name that contract files use, such as {@code one-at-a-time}. */
    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
