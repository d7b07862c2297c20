package dev.eventreceipts.inbound.kafka;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.RecordPosition;
import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.core.producer.ProducerProperties.Topic;
import dev.eventreceipts.core.provider.IncomingWebhook;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.provider.WebhookSplitter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Converts the records of a topic to deliveries, and has them stored. */
final class RecordListener {

    /**
     * The most deliveries that are stored together, as one chunk. A chunk also ends when it reaches
     * {@link #MAX_CHUNK_BYTES}. Chunks are limited because their deliveries share one timeout, and are held in memory
     * several times.
     */
    private static final int MAX_CHUNK_DELIVERIES = 500;

    private static final int MAX_CHUNK_BYTES = 1 << 20;

    private final Topic topic;
    private final @Nullable ProviderDefinition definition;
    private final Consumer<List<Delivery>> store;

    /**
     * @param definition describes where to find the event's attributes in a plain JSON record; null if the records are
     *     CloudEvents
     * @param store stores a chunk, and returns after the commit
     */
    RecordListener(Topic topic, @Nullable ProviderDefinition definition, Consumer<List<Delivery>> store) {
        this.topic = topic;
        this.definition = definition;
        this.store = store;
    }

    /** Records the events of one poll in their order, and returns when all are committed. */
    void receive(Iterable<ConsumerRecord<byte[], byte[]>> records) {
        List<Delivery> chunk = new ArrayList<>();
        long bytes = 0;
        for (var record : records) {
            for (Delivery delivery : toDeliveries(record)) {
                if (chunk.size() == MAX_CHUNK_DELIVERIES || bytes >= MAX_CHUNK_BYTES) {
                    store.accept(chunk);
                    chunk = new ArrayList<>();
                    bytes = 0;
                }
                chunk.add(delivery);
                bytes += delivery.size();
            }
        }
        store.accept(chunk);
    }

    private List<Delivery> toDeliveries(ConsumerRecord<byte[], byte[]> record) {
        // Reads the headers as in HTTP: names are case-insensitive, and each byte of a value becomes one character.
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        record.headers().forEach(header -> {
            headers.put(header.key(), new String(orEmpty(header.value()), StandardCharsets.ISO_8859_1));
        });
        byte[] body = orEmpty(record.value());
        List<Delivery> events = definition == null
                ? List.of(new Delivery(topic.producer(), withLikelyAttributes(toEventHeaders(record), headers), body))
                : definition
                        .splitter()
                        .toDeliveries(
                                Objects.requireNonNull(topic.producer()),
                                new IncomingWebhook(headers::get, null, null, body),
                                headers.keySet());
        TraceContext trace = TraceContext.read(headers::get);
        var position = new RecordPosition(record.topic(), record.partition(), record.offset());
        return events.stream()
                .map(event -> event.withTrace(trace).withRecord(position, orEmpty(record.key())))
                .toList();
    }

    /**
     * Converts Kafka headers such as {@code ce_id} to HTTP headers such as {@code ce-id}, and percent-encodes their
     * values (CloudEvents Kafka binding 1.0.2 section 3). A record without such headers may have the HTTP names, which
     * Spring Cloud Stream writes if the record has no key.
     */
    private static List<Header> toEventHeaders(ConsumerRecord<byte[], byte[]> record) {
        boolean hasKafkaNames = Stream.of(record.headers().toArray())
                .anyMatch(header -> header.key().startsWith("ce_"));
        List<Header> headers = new ArrayList<>();
        for (var header : record.headers()) {
            byte[] value = orEmpty(header.value());
            if (header.key().startsWith(hasKafkaNames ? "ce_" : "ce-")) {
                headers.add(Header.encode("ce-" + header.key().substring(3), value));
            } else if (header.key().equalsIgnoreCase("content-type")) {
                headers.add(new Header("Content-Type", new String(value, StandardCharsets.UTF_8)));
            }
        }
        return headers;
    }

    /**
     * Adds the headers that may hold an id or a type, if the record is not a CloudEvent. Records with equal values then
     * remain separate rejections, which can be replayed once their producer has a definition.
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

    private static byte[] orEmpty(byte @Nullable [] bytes) {
        return bytes == null ? new byte[0] : bytes;
    }
}
