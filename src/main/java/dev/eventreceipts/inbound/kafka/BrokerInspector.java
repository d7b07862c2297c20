package dev.eventreceipts.inbound.kafka;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Asks the brokers about topics and groups, with the consumers' credentials. A Kafka consumer cannot report a missing
 * topic or an unreachable broker, because it silently waits for them.
 */
final class BrokerInspector {

    private static final int TIMEOUT_MILLIS = 5_000;

    private final Map<String, Object> settings;
    private @Nullable Admin admin;

    BrokerInspector(Map<String, Object> settings) {
        this.settings = settings;
    }

    /** Requests the descriptions of all topics at once, and returns a function from a topic's name to its future. */
    Function<String, CompletableFuture<TopicDescription>> describe(List<String> topics) {
        try {
            var results = connect()
                    .describeTopics(topics, new DescribeTopicsOptions().timeoutMs(TIMEOUT_MILLIS))
                    .topicNameValues();
            return topic -> toFuture(Objects.requireNonNull(results.get(topic)));
        } catch (KafkaException e) {
            return _ -> CompletableFuture.failedFuture(e);
        }
    }

    /** @throws CompletionException if the group's coordinator does not answer, or denies the request */
    Map<TopicPartition, OffsetAndMetadata> findCommittedOffsets(String group) {
        var options = new ListConsumerGroupOffsetsOptions().timeoutMs(TIMEOUT_MILLIS);
        return toFuture(connect().listConsumerGroupOffsets(group, options).partitionsToOffsetAndMetadata())
                .join();
    }

    /** @throws CompletionException unless the leader of each partition answers */
    void requireLeaders(List<TopicPartition> partitions) {
        Map<TopicPartition, OffsetSpec> latest =
                partitions.stream().collect(Collectors.toMap(partition -> partition, _ -> OffsetSpec.latest()));
        toFuture(connect()
                        .listOffsets(latest, new ListOffsetsOptions().timeoutMs(TIMEOUT_MILLIS))
                        .all())
                .join();
    }

    /** Returns the admin client. It is created on demand, because creation fails while no broker's name resolves. */
    private synchronized Admin connect() {
        if (admin == null) {
            admin = Admin.create(settings);
        }
        return admin;
    }

    /** Closes the admin client, so that pending requests fail at once. The next request creates a new client. */
    synchronized void disconnect() {
        if (admin != null) {
            admin.close(Duration.ZERO);
            admin = null;
        }
    }

    private static <T> CompletableFuture<T> toFuture(KafkaFuture<T> result) {
        return result.toCompletionStage().toCompletableFuture();
    }
}
