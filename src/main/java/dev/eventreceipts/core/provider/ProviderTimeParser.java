package dev.eventreceipts.core.provider;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts timestamps that deviate slightly from RFC 3339, but are still unambiguous, to RFC 3339. */
public final class ProviderTimeParser {

    private static final Pattern WITH_OFFSET = Pattern.compile(
            "(?<date>\\d{4}-\\d\\d-\\d\\d)[T ](?<time>\\d\\d:\\d\\d:\\d\\d(?:\\.\\d++)?+) ?(?:Z|UTC|(?<hours>[+-]\\d\\d):?(?<minutes>\\d\\d)?)");

    private ProviderTimeParser() {}

    /**
     * Rewrites times such as GitLab's {@code 2026-01-16 05:56:22 UTC} and Jira's {@code 2026-01-16T06:56:22.000+0100}.
     * Returns any other text unchanged.
     */
    public static String toRfc3339(String text) {
        Matcher time = WITH_OFFSET.matcher(text);
        if (!time.matches()) {
            return text;
        }
        String offset = time.group("hours") == null
                ? "Z"
                : time.group("hours") + ":" + Objects.toString(time.group("minutes"), "00");
        return time.group("date") + "T" + time.group("time") + offset;
    }
}
