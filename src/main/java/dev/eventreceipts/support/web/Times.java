package dev.eventreceipts.support.web;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;

/** Reads the times that operators send, and refuses a period that would silently select nothing. */
public final class Times {

    private Times() {}

    /** @throws ProblemException with 400 if the period ends before it begins. A null time is an open end */
    public static void checkPeriod(@Nullable Instant from, @Nullable Instant to) {
        ProblemType.INVALID_PARAMETER.throwIf(
                from != null && to != null && to.isBefore(from),
                "The period ends before it begins. Swap the two times.");
    }

    /**
     * Returns the later of a start and the start of a period that ends now.
     *
     * @param period such as {@code 24h}; null for no further limit
     */
    public static @Nullable Instant limitToLast(@Nullable String period, @Nullable Instant from, Instant now) {
        if (period == null) {
            return from;
        }
        ProblemType.INVALID_PARAMETER.throwIf(
                !period.matches("\\d{1,4}[mhd]"), "period must be a number of minutes, hours or days, such as 24h.");
        Instant start = now.minus(DurationStyle.SIMPLE.parse(period));
        return from != null && from.isAfter(start) ? from : start;
    }

    /**
     * Checks the parameters {@code from} and {@code to}, and each pair like {@code closedFrom} and {@code closedTo}.
     */
    static void checkPeriods(Map<String, String[]> parameters) {
        parameters.forEach((name, from) -> {
            boolean isStart = name.equals("from") || name.endsWith("From");
            String[] to = isStart ? parameters.get(name.replace("from", "to").replace("From", "To")) : null;
            if (to != null) {
                try {
                    checkPeriod(parse(from[0]), parse(to[0]));
                } catch (IllegalArgumentException | DateTimeException _) {
                    // The field of a form is empty, or the binding of the parameter reports the malformed time.
                }
            }
        });
    }

    /**
     * Parses an ISO 8601 time. Spring's own converter also accepts epoch milliseconds, so {@code 2026} would be a
     * moment in 1970.
     */
    static Instant parse(String text) {
        if (text.matches("[+-].*")) {
            throw new IllegalArgumentException("The year must be between 0 and 9999.");
        }
        String withColon = text.replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2"); // Generated Python clients write +0000.
        return Instant.parse(withColon);
    }
}
