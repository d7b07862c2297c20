package dev.eventreceipts.core.trace;

import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.TraceContext;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;
import org.springframework.util.StringUtils;

/**
 * The delivery of one event, or one attempt to send it, as an {@link Observation}. If the application has a tracer, the
 * observation becomes a span. Otherwise the producer's trace is passed on unchanged.
 */
public final class EventSpan {

    /** The names of all observations begin with this. */
    public static final String PREFIX = "event_receipts.";

    private final ObservationRegistry registry;
    private final EventSummary event;
    private final String consumer;
    private final @Nullable TraceContext parent;
    private final Observation observation;
    private Observation handover = Observation.NOOP;
    private @Nullable String schemaVersion;

    /**
     * Marks a span as failed. A target's response and a handler's exception are left out, because they may quote data.
     */
    private static final class SpanError extends RuntimeException {

        SpanError(String result) {
            super(result, /* cause */ null, /* suppression */ false, /* stack trace */ false);
        }
    }

    /**
     * Starts the span.
     *
     * @param consumer for a delivery, all consumers that subscribe to the event
     * @param parent null to continue the current trace of the application, or else to start a trace
     */
    public EventSpan(
            ObservationRegistry registry,
            String name,
            EventSummary event,
            String consumer,
            @Nullable TraceContext parent) {
        this.registry = registry;
        this.event = event;
        this.consumer = consumer;
        this.parent = parent;
        ReceiverContext<Map<String, String>> context = new ReceiverContext<>(Map::get, Kind.CONSUMER);
        context.setCarrier(headersOfParent());
        this.observation = Observation.start(PREFIX + name, () -> context, registry);
        if (!observation.isNoop()) {
            observation
                    .highCardinalityKeyValue("cloudevents.event_id", printable(event.id()))
                    .highCardinalityKeyValue("cloudevents.event_source", printable(event.source()))
                    .highCardinalityKeyValue("cloudevents.event_type", printable(event.type()))
                    .highCardinalityKeyValue("consumer", consumer);
        }
    }

    /** Adds an attribute to the span, but no tag to its timer. */
    public EventSpan with(String key, String value) {
        observation.highCardinalityKeyValue(key, value);
        return this;
    }

    /** Adds the event's schema version to the logging context. An invalid event has none. */
    public EventSpan withSchemaVersion(String version) {
        schemaVersion = version;
        return this;
    }

    /**
     * Starts the child span in which the event is passed to the ledger or a target. The child ends with this span.
     *
     * @return the headers that continue the trace; empty if there is none
     */
    public Map<String, String> handOver(String name, Kind kind) {
        Map<String, String> headers = headersOfParent();
        if (!observation.isNoop()) {
            SenderContext<Map<String, String>> context =
                    new SenderContext<>((_, key, value) -> headers.put(key, value), kind);
            context.setCarrier(headers);
            handover = observation.scoped(() -> Observation.start(PREFIX + name, () -> context, registry));
        }
        return headers;
    }

    /** Runs work on this thread with this span as the current one, and with the event in the logging context. */
    public void run(Runnable work) {
        Map<String, String> before = Objects.requireNonNullElseGet(MDC.getCopyOfContextMap(), Map::of);
        MDC.put("eventId", printable(event.id()));
        MDC.put("eventSource", printable(event.source()));
        if (schemaVersion != null) {
            MDC.put("schemaVersion", printable(schemaVersion));
        }
        MDC.put("consumer", consumer);
        if (parent != null) {
            MDC.put("traceId", parent.traceId()); // Lets logs show the trace id even without a tracer.
        }
        try {
            observation.scoped(work);
        } finally {
            MDC.setContextMap(before);
        }
    }

    /**
     * Like {@link #run}, for work on a batch that begins with this event. The logging context names only the consumer.
     */
    public void runForBatch(Runnable work) {
        run(() -> {
            MDC.remove("eventId");
            MDC.remove("eventSource");
            MDC.remove("schemaVersion");
            work.run();
        });
    }

    /** @param result must not contain any of the event's data */
    public void end(String result, boolean isSuccess) {
        handover.stop();
        if (!isSuccess) {
            observation.error(new SpanError(result));
        }
        with("result", result);
        observation.stop();
    }

    private Map<String, String> headersOfParent() {
        return parent == null ? new HashMap<>() : parent.toHeaders();
    }

    /**
     * Truncates an attribute and replaces its control characters. A sender may have made it very long, or may have put
     * line breaks into an attribute of an invalid event.
     */
    private static String printable(@Nullable String attribute) {
        String text = StringUtils.truncate(Objects.toString(attribute, ""), 200);
        return text.chars().anyMatch(Character::isISOControl) ? text.replaceAll("\\p{Cc}", " ") : text;
    }
}
