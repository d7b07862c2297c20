package dev.eventreceipts.core.cloudevent;

import java.util.regex.Pattern;

/**
 * Handles a percent sign that begins no escape (RFC 3986 section 2.1), as in {@code 50%}. Senders write it in headers,
 * forms and queries, and Java's decoders throw on it.
 */
public final class PercentEncoding {

    private static final Pattern LONE_PERCENT_SIGN = Pattern.compile("%(?!\\p{XDigit}{2})");

    private PercentEncoding() {}

    static boolean hasLonePercentSign(String value) {
        return LONE_PERCENT_SIGN.matcher(value).find();
    }

    /** Encodes each lone percent sign, so that it stands for itself when the value is decoded. */
    public static String escapeLonePercentSigns(String value) {
        return LONE_PERCENT_SIGN.matcher(value).replaceAll("%25");
    }
}
