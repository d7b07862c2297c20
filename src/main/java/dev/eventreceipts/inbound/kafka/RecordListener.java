package dev.eventreceipts.inbound.kafka;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.RecordPosition;
import dev.eventreceipts.core.producer.ProducerProperties.Topic;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.inbound.delivery.BrokerMessage;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Converts the records of a topic to deliveries, and has them stored. */
final class RecordListener {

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
        BrokerMessage.storeInChunks(
                StreamSupport.stream(records.spliterator(), false).flatMap(this::toDeliveries), store);
    }

    private Stream<Delivery> toDeliveries(ConsumerRecord<byte[], byte[]> record) {
        var message = new BrokerMessage(orEmpty(record.value()));
        record.headers().forEach(header -> message.addHeader(header.key(), orEmpty(header.value())));
        var position = new RecordPosition(record.topic(), record.partition(), record.offset());
        return message.toDeliveries(topic.producer(), definition)
                .map(event -> event.withRecord(position, orEmpty(record.key())));
    }

    private static byte[] orEmpty(byte @Nullable [] bytes) {
        return bytes == null ? new byte[0] : bytes;
    }
}
