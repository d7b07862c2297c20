package dev.eventreceipts.inbound.delivery;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseEntity;

/**
 * The {@code Prefer} headers of a request (RFC 7240 section 2).
 *
 * @param values by the name of the preference in lower case; empty for a preference without a value
 */
record Preferences(Map<String, String> values) {

    private static final String QUOTED = "\"(?:[^\"\\\\]++|\\\\.)*+\"?+";

    /** Matches one preference: its name, its value, and the parameters up to the next comma outside quotes. */
    private static final Pattern PREFERENCE =
            Pattern.compile("(?<name>[^\\s,;=\"]++)\\s*+(?:=\\s*+(?<value>QUOTED|[^\\s,;\"]*+))?+(?:QUOTED|[^,\"]++)*+"
                    .replace("QUOTED", QUOTED));

    private static final Pattern OUTER_QUOTES = Pattern.compile("^\"|\"$");

    private static final Pattern ESCAPED_CHARACTER = Pattern.compile("\\\\(.)");

    static Preferences from(HttpServletRequest request) {
        return parse(Collections.list(request.getHeaders("Prefer")));
    }

    /** Parses the values of {@code Prefer} headers. If a preference occurs twice, the first occurrence counts. */
    static Preferences parse(List<String> headers) {
        Map<String, String> values = new HashMap<>();
        for (String header : headers) {
            Matcher preference = PREFERENCE.matcher(header);
            while (preference.find()) {
                String value = preference.group("value") == null ? "" : unquote(preference.group("value"));
                values.putIfAbsent(preference.group("name").toLowerCase(Locale.ROOT), value);
            }
        }
        return new Preferences(values);
    }

    private static String unquote(String value) {
        String content = OUTER_QUOTES.matcher(value).replaceAll("");
        return ESCAPED_CHARACTER.matcher(content).replaceAll("$1");
    }

    /** Whether the sender has asked for {@code return=minimal} (RFC 7240 section 4.2). */
    boolean wantsMinimalResponse() {
        return "minimal".equalsIgnoreCase(values.get("return"));
    }

    /** Whether the sender has asked for {@code return=representation} (RFC 7240 section 4.2). */
    boolean wantsFullResponse() {
        return "representation".equalsIgnoreCase(values.get("return"));
    }

    /**
     * Whether a success should have no body. Knative's brokers send {@code Prefer: reply} and treat a response body
     * that is not an event as a failure (knative/eventing#6394).
     */
    boolean wantsNoBody() {
        return wantsMinimalResponse() || values.containsKey("reply");
    }

    /** Removes the body of a 200 or 201 if the sender wants none. Returns any other response unchanged. */
    ResponseEntity<Object> applyTo(ResponseEntity<Object> response) {
        int status = response.getStatusCode().value();
        if (!wantsNoBody() || (status != 200 && status != 201)) {
            return response;
        }
        HttpHeaders headers = HttpHeaders.copyOf(response.getHeaders());
        headers.remove(HttpHeaders.CONTENT_TYPE);
        if (wantsMinimalResponse()) {
            headers.set("Preference-Applied", "return=minimal");
        }
        // A response without a body must be 201 or 204, not 200 (CloudEvents webhooks 1.0.2 section 2.2).
        return ResponseEntity.status(status == 200 ? 204 : 201).headers(headers).build();
    }
}
