package dev.eventreceipts.core.cloudevent;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The position of the Kafka record that carried a delivery. A {@link Delivery} holds it as three headers, so that it is
 * stored with a rejection. No HTTP request can have these headers, because their names contain a colon, which HTTP
 * forbids.
 */
public record RecordPosition(String topic, int partition, long offset) {

    private static final String TOPIC = "kafka:topic";
    private static final String PARTITION = "kafka:partition";
    private static final String OFFSET = "kafka:offset";

    static boolean isHeader(String name) {
        return name.equals(TOPIC) || name.equals(PARTITION) || name.equals(OFFSET);
    }

    static @Nullable RecordPosition of(Delivery delivery) {
        List<String> topic = delivery.headers(TOPIC);
        if (topic.isEmpty()) {
            return null;
        }
        return new RecordPosition(
                topic.getFirst(),
                Integer.parseInt(delivery.headers(PARTITION).getFirst()),
                Long.parseLong(delivery.headers(OFFSET).getFirst()));
    }

    List<Header> toHeaders() {
        return List.of(
                new Header(TOPIC, topic),
                new Header(PARTITION, Integer.toString(partition)),
                new Header(OFFSET, Long.toString(offset)));
    }
}
