package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.core.provider.IncomingWebhook;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.provider.WebhookSplitter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka record, or a message that the application has taken from another broker. It has CloudEvents or plain JSON.
 */
public final class BrokerMessage {

    /**
     * The most deliveries that are stored together, as one chunk. A chunk also ends when it reaches
     * {@link #MAX_CHUNK_BYTES}. Chunks are limited because their deliveries share one timeout, and are held in memory
     * several times.
     */
    private static final int MAX_CHUNK_DELIVERIES = 500;

    private static final int MAX_CHUNK_BYTES = 1 << 20;

    /**
     * The prefixes of attributes in the CloudEvents bindings for Kafka, HTTP and AMQP. Only the first one that a
     * message uses counts. Spring Cloud Stream writes the HTTP names if a record has no key.
     */
    private static final List<String> ATTRIBUTE_PREFIXES = List.of("ce_", "ce-", "cloudEvents_", "cloudEvents:");

    /** As in HTTP, each byte of a value is one character. */
    private final List<Header> headers = new ArrayList<>();

    private final byte[] body;

    public BrokerMessage(byte[] body) {
        this.body = body;
    }

    public void addHeader(String name, byte[] value) {
        headers.add(new Header(name, new String(value, StandardCharsets.ISO_8859_1)));
    }

    /**
     * @param definition describes where plain JSON has the event's attributes; null if the producer sends CloudEvents
     */
    public Stream<Delivery> toDeliveries(@Nullable String producer, @Nullable ProviderDefinition definition) {
        Map<String, String> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.forEach(header -> byName.put(header.name(), header.value()));
        List<Delivery> events = definition == null
                ? List.of(new Delivery(producer, withLikelyAttributes(toEventHeaders(), byName), body))
                : definition
                        .splitter()
                        .toDeliveries(
                                Objects.requireNonNull(producer),
                                new IncomingWebhook(byName::get, null, null, body),
                                byName.keySet());
        TraceContext trace = TraceContext.read(byName::get);
        return events.stream().map(event -> event.withTrace(trace));
    }

    /** Passes the deliveries to {@code store} in their order, one chunk at a time. */
    public static void storeInChunks(Stream<Delivery> deliveries, Consumer<List<Delivery>> store) {
        Iterator<Delivery> remaining = deliveries.iterator();
        while (remaining.hasNext()) {
            List<Delivery> chunk = new ArrayList<>();
            long bytes = 0;
            while (chunk.size() < MAX_CHUNK_DELIVERIES && bytes < MAX_CHUNK_BYTES && remaining.hasNext()) {
                Delivery delivery = remaining.next();
                chunk.add(delivery);
                bytes += delivery.size();
            }
            store.accept(chunk);
        }
    }

    /**
     * Converts headers such as {@code ce_id} to HTTP headers such as {@code ce-id}, and percent-encodes their values
     * (section 3 of the CloudEvents Kafka and AMQP bindings).
     */
    private List<Header> toEventHeaders() {
        String prefix = ATTRIBUTE_PREFIXES.stream()
                .filter(each ->
                        headers.stream().anyMatch(header -> header.name().startsWith(each)))
                .findFirst()
                .orElse("ce-");
        List<Header> converted = new ArrayList<>();
        for (Header header : headers) {
            byte[] value = header.value().getBytes(StandardCharsets.ISO_8859_1);
            if (header.name().startsWith(prefix)) {
                converted.add(Header.encode("ce-" + header.name().substring(prefix.length()), value));
            } else if (header.name().equalsIgnoreCase("content-type")) {
                converted.add(new Header("Content-Type", new String(value, StandardCharsets.UTF_8)));
            }
        }
        return converted;
    }

    /**
     * Adds the headers that may hold an id or a type, if the message is not a CloudEvent. Messages with equal bodies
     * then remain separate rejections, which can be replayed once their producer has a definition.
     */
    private static List<Header> withLikelyAttributes(List<Header> eventHeaders, Map<String, String> all) {
        boolean isCloudEvent =
                eventHeaders.stream().anyMatch(header -> header.name().equals("ce-specversion"))
                        || CloudEventReader.isEventFormat(all.getOrDefault("content-type", ""));
        if (isCloudEvent) {
            return eventHeaders;
        }
        List<Header> stored = new ArrayList<>(eventHeaders);
        all.forEach((name, value) -> {
            if (!Delivery.isEventHeader(name)
                    && WebhookSplitter.LIKELY_ATTRIBUTE.matcher(name).matches()) {
                stored.add(new Header(name, value));
            }
        });
        return stored;
    }
}
