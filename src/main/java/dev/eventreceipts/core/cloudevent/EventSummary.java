package dev.eventreceipts.core.cloudevent;

import org.jspecify.annotations.Nullable;

/** The attributes by which people search for an event. Each is absent if it is missing or unreadable. */
public record EventSummary(
        @Nullable String source,
        @Nullable String id,
        @Nullable String type,
        @Nullable String subject) {

    private static final int MAX_SHOWN = 1_000;

    /** The summary of an input whose other attributes could not be read. */
    public static EventSummary ofSource(@Nullable String source) {
        return new EventSummary(source, null, null, null);
    }

    /** For reports and pages: each attribute is cut after 1,000 characters, and then ends with an ellipsis. */
    public EventSummary abbreviated() {
        return new EventSummary(abbreviate(source), abbreviate(id), abbreviate(type), abbreviate(subject));
    }

    /** Whether source or id is too long to be a part of a link. */
    public boolean hasLongIdentity() {
        return isLong(source) || isLong(id);
    }

    private static boolean isLong(@Nullable String text) {
        return text != null && text.length() > MAX_SHOWN;
    }

    private static @Nullable String abbreviate(@Nullable String text) {
        return text != null && isLong(text)
                ? text.substring(0, text.offsetByCodePoints(MAX_SHOWN + 1, -1)) + "…"
                : text;
    }
}
