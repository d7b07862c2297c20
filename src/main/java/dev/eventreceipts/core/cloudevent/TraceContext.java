package dev.eventreceipts.core.cloudevent;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The two headers of W3C Trace Context. Baggage is left out, because it could contain personal data. */
public record TraceContext(String traceparent, @Nullable String tracestate) {

    private static final String TRACEPARENT = "traceparent";
    private static final String TRACESTATE = "tracestate";

    /** The version, trace id, parent id and flags. Version ff and ids of only zeros are invalid. */
    private static final Pattern VALID_PARENT =
            Pattern.compile("(?!ff)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}");

    /**
     * Matches a {@code tracestate} of up to 512 characters, which is all that vendors need to propagate (W3C Trace
     * Context section 3.3.1.5).
     */
    private static final Pattern VALID_STATE = Pattern.compile("[ -~]{1,512}");

    /**
     * Reads the trace context from headers, or from the attributes of an event. An invalid value is ignored, and never
     * rejects an event.
     *
     * @return null without a valid {@code traceparent}
     */
    public static @Nullable TraceContext read(Function<String, @Nullable String> values) {
        String parent = values.apply(TRACEPARENT);
        if (parent == null || !VALID_PARENT.matcher(parent).matches()) {
            return null;
        }
        String state = values.apply(TRACESTATE);
        return new TraceContext(
                parent, state != null && VALID_STATE.matcher(state).matches() ? state : null);
    }

    /**
     * The trace context of an event. If the event's distributed tracing extension and the header name different traces,
     * the extension wins, because a broker may have started the header's trace. Within one trace, the header wins,
     * because it names the more recent span.
     */
    public static @Nullable TraceContext of(ValidEvent event, Delivery delivery) {
        TraceContext extension = read(event::attribute);
        TraceContext header = delivery.trace();
        return extension == null || (header != null && header.traceId().equals(extension.traceId()))
                ? header
                : extension;
    }

    public static boolean isHeader(String name) {
        return name.equals(TRACEPARENT) || name.equals(TRACESTATE);
    }

    public String traceId() {
        return traceparent.substring(3, 35);
    }

    /** A new map of the headers by their names. */
    public Map<String, String> toHeaders() {
        Map<String, String> headers = new HashMap<>();
        headers.put(TRACEPARENT, traceparent);
        if (tracestate != null) {
            headers.put(TRACESTATE, tracestate);
        }
        return headers;
    }
}
