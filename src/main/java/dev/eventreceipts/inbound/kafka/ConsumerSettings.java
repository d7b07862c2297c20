package dev.eventreceipts.inbound.kafka;

import dev.eventreceipts.core.producer.ProducerProperties.Topic;
import dev.eventreceipts.core.producer.Shard;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.MicrometerConsumerListener;
import org.springframework.util.StringUtils;

/** Derives the settings of the receiver's Kafka consumers from the application's {@code spring.kafka}. */
final class ConsumerSettings {

    /**
     * The default size limit of a fetch. The consumer holds one fetch while it requests the next, so Kafka's default of
     * 50 MB would exhaust a small heap.
     */
    private static final int MAX_BYTES_PER_FETCH = 4 << 20;

    private final Host host;
    private final Map<String, Object> common = new HashMap<>();

    ConsumerSettings(Host host) {
        this.host = host;
        ConsumerFactory<?, ?> configured = host.find(ConsumerFactory.class).orElseThrow(Topic::missingKafka);
        // If a consumer created its topic, a misspelt name would go unnoticed.
        common.put("allow.auto.create.topics", false);
        common.put("fetch.max.bytes", MAX_BYTES_PER_FETCH);
        common.putAll(configured.getConfigurationProperties());
        common.putAll(Map.of("isolation.level", "read_committed", "enable.auto.commit", false));
        if (!letsBrokersAssignPartitions()) {
            // Other instances take over the partitions of a killed instance after this time. The group protocol of
            // KIP-848 forbids this setting.
            common.putIfAbsent("session.timeout.ms", 10_000);
        }
    }

    /** The settings that do not depend on the topic. */
    Map<String, Object> common() {
        return common;
    }

    /** Where a new consumer group starts. */
    OffsetManager.Reset offsetReset() {
        String value = Objects.toString(common.get("auto.offset.reset"), "earliest");
        try {
            return OffsetManager.Reset.valueOf(value.strip().toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException _) {
            throw new InvalidSetupException(
                    "With event-receipts.topics, spring.kafka.consumer.auto-offset-reset must be earliest, latest or none.");
        }
    }

    /**
     * The name of the consumer group. Each {@link Shard} has its own group, so that no partition can move to another
     * database.
     *
     * @param key the topic's key in the settings
     */
    String groupOf(String key, Topic topic) {
        String group = topic.group();
        if (group == null) {
            throw missingGroup(key, topic);
        }
        Shard shard = topic.parseShard();
        return shard == null ? group : group + "-shard-" + shard.number() + "-of-" + shard.count();
    }

    /** Names the group that earlier builds used by default, because a new group would read the topic again. */
    private InvalidSetupException missingGroup(String key, Topic topic) {
        String setting = Topic.nameSetting(key, "group");
        String application = host.context().getEnvironment().getProperty("spring.application.name");
        String keep = Stream.of(Objects.toString(common.get("group.id"), null), application)
                .filter(StringUtils::hasText)
                .findFirst()
                .map(group -> " If an earlier build has read this topic, keep its offsets with %s=%s"
                        .formatted(setting, group))
                .orElse("");
        return new InvalidSetupException(
                "The topic " + topic.name() + " has no consumer group.",
                "Set %s to a name that no other consumer of this topic uses.%s".formatted(setting, keep));
    }

    ConsumerFactory<byte[], byte[]> createConsumerFactory(Topic topic, String group) {
        Map<String, Object> settings = new HashMap<>(common);
        settings.put("group.id", group);
        settings.put("auto.offset.reset", "none"); // OffsetManager resets offsets, and reports skipped records.
        if (topic.shard() != null) {
            if (letsBrokersAssignPartitions()) {
                throw new InvalidSetupException(
                        "The topic " + topic.name() + " has a shard, but with group.protocol=consumer the brokers"
                                + " would assign all partitions to this database.",
                        "Set spring.kafka.consumer.properties.group.protocol=classic.");
            }
            settings.put("partition.assignment.strategy", ShardAssignor.class.getName());
            settings.put(ShardAssignor.SHARD, topic.shard());
        }
        ConsumerFactory<byte[], byte[]> consumers =
                new DefaultKafkaConsumerFactory<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        host.find(MeterRegistry.class)
                .ifPresent(metrics -> consumers.addListener(new MicrometerConsumerListener<>(metrics)));
        return consumers;
    }

    /** Whether the consumers use the group protocol of KIP-848. */
    private boolean letsBrokersAssignPartitions() {
        return "consumer"
                .equalsIgnoreCase(String.valueOf(common.get("group.protocol")).strip());
    }
}
