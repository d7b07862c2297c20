package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.core.cloudevent.CloudEventWriter;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.producer.ProducerProperties.Topic;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.trace.EventSpan;
import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.outbox.MessageBatch;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.sender.TargetProperties.TargetSettings;
import dev.eventreceipts.outbound.worker.Sender;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.TestIsolation;
import io.micrometer.observation.transport.Kind;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.ProducerFactory;

/**
 * Sends messages to a Kafka topic, in binary mode where possible (CloudEvents Kafka binding 1.0.2 section 3.2). After a
 * timeout the topic may get an event again; its readers can deduplicate it by source and id.
 */
final class TopicSender implements Sender {

    private final TargetSettings target;
    private final ContractRegistry contracts;
    private final ProducerFactory<byte[], byte[]> producers;

    /** Gets the records instead of the topic; null unless a test must not reach the brokers. */
    private final @Nullable HeldBackMessages heldBack;

    TopicSender(
            TargetSettings target,
            ContractRegistry contracts,
            Host host,
            TestIsolation isolation,
            HeldBackMessages heldBack) {
        ProducerFactory<?, ?> configured = host.find(ProducerFactory.class).orElseThrow(Topic::missingKafka);
        // linger.ms defaults to 0 here, because many threads send at the same time, so batches fill anyway.
        Map<String, Object> settings = new HashMap<>(Map.of("linger.ms", 0, "max.block.ms", 10_000));
        settings.putAll(configured.getConfigurationProperties());
        settings.remove("transactional.id");
        settings.put("acks", "all");
        // Derive Kafka's timeouts from the target's. By default, Kafka would retry a record for two minutes, and the
        // record could then arrive after the next event of its key.
        int timeout = Math.toIntExact(target.timeout().toMillis());
        int linger = Integer.parseInt(String.valueOf(settings.get("linger.ms")).strip());
        settings.put("request.timeout.ms", timeout);
        settings.put("delivery.timeout.ms", linger + timeout + timeout / 2);
        this.heldBack =
                isolation.holdsBackBrokers(settings.get("bootstrap.servers"), "sending to the topic " + target.topic())
                        ? heldBack
                        : null;
        this.target = target;
        this.contracts = contracts;
        this.producers =
                new DefaultKafkaProducerFactory<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    public @Nullable Set<UUID> scopeOf(String consumer) {
        return heldBack == null ? null : heldBack.findReceived(consumer);
    }

    @Override
    public String destination() {
        return "topic " + target.topic();
    }

    @Override
    public void close() {
        producers.reset();
    }

    @Override
    public AttemptResult send(MessageBatch batch) throws InterruptedException {
        OutboxMessage message = batch.single().message();
        EventSpan span = batch.single().span();
        Contracts active = contracts.freshIfAvailable();
        AttemptResult success =
                EventAdapter.noteFormerValues(target, message, active).apply(AttemptResult.confirmed("stored"));
        var record = EventAdapter.write(
                target,
                message,
                active,
                event -> toRecord(Objects.requireNonNull(target.topic()), recordKeyOf(message, event), event));
        span.handOver("send", Kind.PRODUCER)
                .forEach((name, value) -> record.headers().add(name, utf8(value)));
        if (message.overtaken()) {
            record.headers().add(OVERTAKEN, utf8("true"));
        }
        if (heldBack != null) {
            return heldBack.add(toEntry(message, record));
        }
        try {
            // The factory returns one shared producer. It is not created at startup,
            // because that fails while no broker's name resolves.
            producers.createProducer().send(record).get(target.timeout().toMillis(), TimeUnit.MILLISECONDS);
            return success;
        } catch (TimeoutException _) {
            return AttemptResult.unanswered("No answer within " + target.timeoutAsText());
        } catch (ExecutionException e) {
            boolean isTooLarge = e.getCause() instanceof RecordTooLargeException;
            AttemptResult result = isTooLarge
                    ? AttemptResult.permanentFailure("too large for the topic")
                    : AttemptResult.unanswered("not acknowledged by Kafka");
            return result.causedBy(e);
        }
    }

    /**
     * Chooses the record's key: the value by which the contract orders, or else the received Kafka key, the partition
     * key attribute, or the subject. A received Kafka key keeps its original bytes.
     */
    private byte @Nullable [] recordKeyOf(OutboxMessage message, ValidEvent event) {
        String received = ValidEvent.toPartitionKey(event.recordKey());
        String key = message.findKey(contracts.freshIfAvailable())
                .or(() -> Optional.ofNullable(received))
                .or(() -> Optional.ofNullable(event.attribute(ValidEvent.PARTITION_KEY)))
                .orElse(event.subject());
        if (key == null) {
            return null;
        }
        return key.equals(received) ? event.recordKey() : utf8(key);
    }

    static ProducerRecord<byte[], byte[]> toRecord(String topic, byte @Nullable [] key, ValidEvent event) {
        Delivery message = CloudEventWriter.needsStructuredMode(event.datacontenttype())
                ? CloudEventWriter.toDelivery(event, null)
                : CloudEventWriter.toUnencodedDelivery(event);
        boolean hasValue = event.data() != null || message.body().length > 0;
        var record = new ProducerRecord<byte[], byte[]>(topic, key, hasValue ? message.body() : null);
        // The Kafka binding differs from the SDK's HTTP messages only in the names of the headers.
        for (Header header : message.headers()) {
            record.headers().add(header.name().toLowerCase(Locale.ROOT).replace("ce-", "ce_"), utf8(header.value()));
        }
        return record;
    }

    private static HeldBackMessages.Entry toEntry(OutboxMessage message, ProducerRecord<byte[], byte[]> record) {
        List<Header> headers = Stream.of(record.headers().toArray())
                .map(header -> new Header(header.key(), new String(header.value(), StandardCharsets.UTF_8)))
                .toList();
        byte[] value = Objects.requireNonNullElse(record.value(), new byte[0]);
        return new HeldBackMessages.Entry(
                message.id(), message.consumer(), record.topic(), record.key(), headers, value);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
