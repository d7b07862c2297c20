package dev.eventreceipts.core.cloudevent;

import dev.eventreceipts.core.cloudevent.ReadResult.Invalid;
import dev.eventreceipts.core.cloudevent.ReadResult.Item;
import dev.eventreceipts.core.cloudevent.ReadResult.Valid;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonPointer;
import tools.jackson.core.JsonToken;

/** Reads deliveries in binary, structured and batched mode. Thread-safe. */
public final class CloudEventReader {

    /** The violation for a webhook whose body was too large to read; see {@link Delivery#tooLarge}. */
    public static final Violation TOO_LARGE = new Violation(
            Reason.EVENT_TOO_LARGE,
            "Events may be missing, because webhooks were too large to be stored. Anybody can send such a request, so"
                    + " look for responses with status 413 in the provider's delivery log. If there are any, raise"
                    + " event-receipts.max-event-size and let the provider send them again. Then dismiss this rejection.");

    /** A lower bound for the size of a valid event in JSON. */
    public static final int MIN_EVENT_BYTES = 50;

    /** The most objects that are read from a list whose objects are too small to be events. Each costs memory. */
    private static final int MAX_TINY_OBJECTS = 50_000;

    private static final String EVENT_FORMATS = "application/cloudevents";
    private static final String BATCH_FORMAT = "application/cloudevents-batch+json";

    /**
     * Matches a {@code Content-Encoding} that lists nothing but {@code identity}. The header is a comma-separated list
     * (RFC 9110 section 5.6.1).
     */
    private static final Pattern NO_ENCODING = Pattern.compile("(?i)(?:identity\\b|[ \\t,])*+");

    private static final EventSummary UNREADABLE = EventSummary.ofSource(null);

    private final EventRules rules;
    private final Map<String, Function<Delivery, Map<String, Object>>> webhooks;
    private final Set<String> inProcessProducers;

    /** @param webhooks for each provider's producer name, the function that finds the attributes in its webhooks */
    public CloudEventReader(
            EventRules rules,
            Map<String, Function<Delivery, Map<String, Object>>> webhooks,
            Set<String> inProcessProducers) {
        this.rules = rules;
        this.webhooks = webhooks;
        this.inProcessProducers = inProcessProducers;
    }

    public EventRules rules() {
        return rules;
    }

    /**
     * Prepares a recorded event for a consumer's verdict, by looking for a {@link StrayVersion}.
     *
     * @param producer null where no producers are configured
     */
    public ValidEvent withStrayVersion(ValidEvent recorded, @Nullable String producer) {
        return sendsWebhooks(producer) ? recorded : recorded.withStrayVersion(rules.schemaVersion());
    }

    /** Where an event's data has its schema version. */
    public JsonPointer schemaVersion() {
        return rules.schemaVersion().pointer();
    }

    /**
     * Splits a batch, even if it is invalid or lacks its content type.
     *
     * @return each of its events in structured mode; empty if the delivery is not a batch
     */
    public List<Delivery> splitBatch(Delivery delivery) {
        boolean isBinary = !delivery.headers("ce-specversion").isEmpty()
                && delivery.headers("Content-Type").stream().noneMatch(CloudEventReader::isEventFormat);
        if (isBinary) {
            return List.of();
        }
        List<BatchItem> batch = StrictJson.parseCloudEvent(delivery.body(), CloudEventReader::readArray);
        if (batch == null) {
            return List.of();
        }
        return batch.stream().map(item -> delivery.eventOfBatch(item.json())).toList();
    }

    /**
     * Validates the attributes and finds the schema version; the package's documentation lists the steps. Invalid input
     * is a result, never an exception.
     */
    public ReadResult read(Delivery delivery) {
        if (delivery.isTooLarge()) {
            return new Invalid(List.of(TOO_LARGE), UNREADABLE);
        }
        List<String> contentTypes = delivery.headers("Content-Type");
        // In a header, a tab is white space (RFC 9110 section 5.6.3). An attribute must not contain one.
        String contentType =
                contentTypes.isEmpty() ? null : contentTypes.getFirst().replace('\t', ' ');
        if (hasContentEncoding(delivery)) {
            return rejectContentEncoding(delivery, contentType);
        }
        if (contentTypes.size() > 1) {
            return new Invalid(Reason.UNSUPPORTED_CONTENT_TYPE, "The Content-Type must be given once.", UNREADABLE);
        }
        if (contentType == null || !isEventFormat(contentType)) {
            return readBinaryMode(delivery, contentType);
        }
        String format = AttributeSyntax.parseMediaType(contentType);
        if ("application/cloudevents+json".equals(format)) {
            return readStructuredMode(delivery);
        }
        if (BATCH_FORMAT.equals(format)) {
            return readBatchedMode(delivery);
        }
        return new Invalid(
                Reason.UNSUPPORTED_CONTENT_TYPE,
                "The event format must be application/cloudevents+json or application/cloudevents-batch+json.",
                UNREADABLE);
    }

    private static boolean hasContentEncoding(Delivery delivery) {
        for (String encoding : delivery.headers("Content-Encoding")) {
            if (!NO_ENCODING.matcher(encoding).matches()) {
                return true;
            }
        }
        return false;
    }

    private Invalid rejectContentEncoding(Delivery delivery, @Nullable String contentType) {
        boolean isBinary = contentType == null || !isEventFormat(contentType);
        EventSummary event = isBinary ? readHeaders(delivery, contentType).summary() : UNREADABLE;
        return new Invalid(
                Reason.UNSUPPORTED_CONTENT_ENCODING, "The body must be sent without a content encoding.", event);
    }

    private ReadResult readBinaryMode(Delivery delivery, @Nullable String contentType) {
        RawEvent event = readHeaders(delivery, contentType);
        if (event.isMissing("specversion") && event.isMissing("id")) {
            Invalid undeclared = undeclaredFormatOf(delivery);
            if (undeclared != null) {
                return undeclared;
            }
            if (event.attributes().isEmpty()) {
                String advice = isFromHttp(delivery)
                        ? "No header that begins with ce- has arrived, so this request is not a CloudEvent. Spring's RestClient drops those headers unless it has bufferContent. For plain JSON, replace /events in the URL with /webhooks/<producer>, and give that producer a webhook definition."
                        : "This message is not a CloudEvent. To read plain JSON, give its producer a webhook definition.";
                return addAdvice(readSingle(event, delivery), advice);
            }
        }
        return readSingle(event, delivery);
    }

    private boolean isFromHttp(Delivery delivery) {
        boolean isInProcess = delivery.producer() != null && inProcessProducers.contains(delivery.producer());
        return delivery.recordKey() == null && !isInProcess;
    }

    /** Appends sentences to the first violation of an invalid event. */
    private static ReadResult addAdvice(ReadResult result, String advice) {
        if (!(result instanceof Invalid invalid)) {
            return result;
        }
        List<Violation> violations = new ArrayList<>(invalid.violations());
        violations.set(0, violations.getFirst().withAdvice(advice));
        return new Invalid(violations, invalid.event());
    }

    private ReadResult readStructuredMode(Delivery delivery) {
        RawEvent event = StrictJson.parseCloudEvent(delivery.body(), CloudEventReader::readObject);
        if (event == null) {
            return malformedBody("one JSON object" + StrictJson.explainCloudEvent(delivery.body()));
        }
        return readSingle(event, delivery);
    }

    private ReadResult readBatchedMode(Delivery delivery) {
        List<BatchItem> events = StrictJson.parseCloudEvent(delivery.body(), CloudEventReader::readArray);
        if (events == null) {
            return malformedBody("one JSON array of objects" + StrictJson.explainCloudEvent(delivery.body()));
        }
        return readBatch(events, delivery);
    }

    private static Invalid malformedBody(String expected) {
        return new Invalid(Reason.MALFORMED_EVENT, "The body must be " + expected, UNREADABLE);
    }

    /**
     * Whether a {@code Content-Type} announces structured or batched mode (CloudEvents HTTP binding 1.0.2 section 3).
     */
    public static boolean isEventFormat(String contentType) {
        return contentType.strip().regionMatches(true, 0, EVENT_FORMATS, 0, EVENT_FORMATS.length());
    }

    /** Whether a {@code Content-Type} announces a batch in JSON. */
    public static boolean isBatchFormat(String contentType) {
        return BATCH_FORMAT.equals(AttributeSyntax.parseMediaType(contentType));
    }

    private RawEvent readHeaders(Delivery delivery, @Nullable String contentType) {
        var webhook = delivery.producer() == null ? null : webhooks.get(delivery.producer());
        return webhook == null
                ? RawEvent.fromHeaders(delivery, contentType, isFromHttp(delivery))
                : RawEvent.fromWebhook(webhook.apply(delivery), delivery, contentType);
    }

    /**
     * Detects a structured event or a batch that was sent without the matching content type, as Dapr does on Kafka.
     * Returns the rejection that explains the mistake, or null if the body is neither.
     */
    private static @Nullable Invalid undeclaredFormatOf(Delivery delivery) {
        List<BatchItem> batch = StrictJson.parseCloudEvent(delivery.body(), CloudEventReader::readArray);
        RawEvent event = batch == null || batch.isEmpty()
                ? StrictJson.parseCloudEvent(delivery.body(), CloudEventReader::readObject)
                : batch.getFirst().event();
        if (event == null || event.isMissing("specversion")) {
            return null;
        }
        String detail = "The attributes are in the body, so the header content-type must be %s%s+json."
                .formatted(EVENT_FORMATS, batch == null ? "" : "-batch");
        // any other content type declares binary mode (CloudEvents HTTP binding 1.0.2 section 3)
        Violation violation = delivery.headers("Content-Type").isEmpty()
                ? new Violation(Reason.UNSUPPORTED_CONTENT_TYPE, detail)
                : new Violation(Reason.MISSING_ATTRIBUTE, "id", detail);
        return new Invalid(List.of(violation), event.summary());
    }

    private ReadResult readSingle(RawEvent raw, Delivery delivery) {
        return new EventValidator(rules, raw, sendsWebhooks(delivery.producer())).validate(delivery);
    }

    private boolean sendsWebhooks(@Nullable String producer) {
        boolean isProvider = producer != null && webhooks.containsKey(producer);
        return isProvider || OwnEvents.PRODUCER.equals(producer);
    }

    /**
     * Validates each event of a batch. One invalid event rejects the whole batch; the location of each violation is its
     * event's index.
     */
    private ReadResult readBatch(List<BatchItem> batch, Delivery delivery) {
        List<Item> items = new ArrayList<>();
        List<Violation> violations = new ArrayList<>();
        EventSummary firstInvalid = UNREADABLE;
        TraceContext trace = delivery.trace();
        for (int i = 0; i < batch.size() && violations.size() < EventValidator.MAX_VIOLATIONS; i++) {
            BatchItem item = batch.get(i);
            Delivery single = delivery.eventOfBatch(item.json()).withTrace(trace);
            ReadResult read = readSingle(item.event(), single);
            items.addAll(read.events());
            if (read instanceof Invalid invalid) {
                if (violations.isEmpty()) {
                    firstInvalid = invalid.event();
                }
                String pointer = "/" + i;
                invalid.violations().stream()
                        .limit(EventValidator.MAX_VIOLATIONS - violations.size())
                        .forEach(violation -> violations.add(violation.at(pointer)));
            }
        }
        return violations.isEmpty() ? Valid.ofBatch(items) : new Invalid(violations, firstInvalid);
    }

    /** @param json the event's part of the body */
    private record BatchItem(RawEvent event, byte[] json) {}

    private static @Nullable RawEvent readObject(JsonParser parser, String text) {
        return parser.currentToken() == JsonToken.START_OBJECT ? RawEvent.fromJson(parser, text) : null;
    }

    private static @Nullable List<BatchItem> readArray(JsonParser parser, String text) {
        if (parser.currentToken() != JsonToken.START_ARRAY) {
            return null;
        }
        List<BatchItem> events = new ArrayList<>();
        int maxEvents = Math.max(MAX_TINY_OBJECTS, text.length() / MIN_EVENT_BYTES);
        while (parser.nextToken() == JsonToken.START_OBJECT && events.size() < maxEvents) {
            int start = (int) parser.currentTokenLocation().getCharOffset();
            RawEvent event = RawEvent.fromJson(parser, text);
            int end = (int) parser.currentLocation().getCharOffset();
            events.add(new BatchItem(event, text.substring(start, end).getBytes(StandardCharsets.UTF_8)));
        }
        return parser.currentToken() == JsonToken.END_ARRAY ? events : null;
    }
}
