package dev.eventreceipts.core.rejection;

import com.fasterxml.jackson.annotation.JsonValue;
import jakarta.persistence.EnumeratedValue;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Whether a rejection is open, or how it was closed. */
public enum Resolution {
    /** The rejection waits for a replay or for a person's decision. */
    OPEN,
    /** The rejected events have been recorded since, for example by a replay. */
    RESOLVED,
    /** A person has decided that the rejected input is not needed. */
    DISMISSED;

    @EnumeratedValue
    private final String text = name().toLowerCase(Locale.ROOT);

    /** The reverse of {@link #toString}; empty if the string is unknown. */
    public static Optional<Resolution> fromText(String text) {
        return Stream.of(values()).filter(each -> each.text.equals(text)).findFirst();
    }

    /** The name in responses and in the table. */
    @JsonValue
    @Override
    public String toString() {
        return text;
    }
}
