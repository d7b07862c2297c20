package dev.eventreceipts.inbound.kafka;

import dev.eventreceipts.core.producer.ProducerProperties.Topic;
import dev.eventreceipts.core.producer.Shard;
import dev.eventreceipts.core.traffic.ProducerActivity;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.kafka.listener.ConsumerAwareRebalanceListener;

/**
 * Commits offsets, and decides where a consumer continues if its group has no valid one. That replaces Kafka's
 * {@code auto.offset.reset}, which treats a new group and expired records alike, and so skips those records unnoticed.
 */
final class OffsetManager implements ConsumerAwareRebalanceListener {

    /** The values of {@code auto.offset.reset}. Here they apply only to a group that is new or has lost its offsets. */
    enum Reset {
        EARLIEST,
        LATEST,
        /** The consumer stops until somebody sets the group's offsets. */
        NONE
    }

    private static final Logger log = LoggerFactory.getLogger(OffsetManager.class);

    private final Topic topic;
    private final Reset reset;
    private final ProducerActivity activity;
    private final ShardGuard guard;

    /** The committed offset of each assigned partition, so that a position is committed only if it has advanced. */
    private final Map<TopicPartition, Long> lastCommitted = new ConcurrentHashMap<>();

    OffsetManager(Topic topic, Reset reset, ProducerActivity activity, ShardGuard guard) {
        this.topic = topic;
        this.reset = reset;
        this.activity = activity;
        this.guard = guard;
    }

    /**
     * Commits the offsets at which a poll has ended, after its records are stored, and the position of each other
     * partition that has advanced. A position also passes transaction markers and aborted records. If these were left
     * uncommitted, they would count as lag, and later as removed records. No position is past a record that is not
     * stored, because the container seeks back after a failure, before it polls again.
     */
    void commitEndOf(ConsumerRecords<?, ?> records, Consumer<?, ?> consumer) {
        Map<TopicPartition, Long> next = findAdvancedPositions(consumer);
        records.nextOffsets().forEach((partition, end) -> next.put(partition, end.offset()));
        if (!next.isEmpty()) {
            commit(consumer, next);
        }
    }

    private Map<TopicPartition, Long> findAdvancedPositions(Consumer<?, ?> consumer) {
        Map<TopicPartition, Long> advanced = new HashMap<>();
        for (TopicPartition partition : consumer.assignment()) {
            Long committed = lastCommitted.get(partition);
            if (committed == null) {
                continue;
            }
            try {
                long position = consumer.position(partition, Duration.ZERO);
                if (position > committed) {
                    advanced.put(partition, position);
                }
            } catch (TimeoutException _) { // A partition without a leader must not delay the others.
                log.debug("The position of {} is not known yet", partition);
            }
        }
        return advanced;
    }

    /**
     * Commits the starting offsets of partitions that have none. Without a committed offset, the group would not notice
     * if Kafka deleted records before the first one was read.
     */
    @Override
    public void onPartitionsAssigned(Consumer<?, ?> consumer, Collection<TopicPartition> partitions) {
        partitions.forEach(lastCommitted::remove);
        var committed = consumer.committed(Set.copyOf(partitions));
        committed.forEach((partition, offset) -> {
            if (offset != null) {
                lastCommitted.put(partition, offset.offset());
            }
        });
        List<TopicPartition> withoutOffset =
                partitions.stream().filter(each -> committed.get(each) == null).toList();
        if (!withoutOffset.isEmpty() && reset != Reset.NONE) {
            start(consumer, withoutOffset);
        }
        int count = consumer.partitionsFor(topic.name()).size();
        storeIfStarted(count, consumer.committed(Set.copyOf(listOwnPartitions(count))));
    }

    /**
     * Chooses where partitions without an offset start. Once the group has had all its offsets, it is not new: either a
     * partition was added, and all its records are wanted, or Kafka has forgotten the offset.
     */
    private void start(Consumer<?, ?> consumer, List<TopicPartition> partitions) {
        int started = guard.findStartedPartitions();
        boolean isNewGroup = started == 0;
        Map<TopicPartition, Long> starts = new HashMap<>(consumer.beginningOffsets(partitions));
        if (reset == Reset.LATEST) {
            starts.putAll(consumer.endOffsets(partitions.stream()
                    .filter(each -> isNewGroup || each.partition() < started)
                    .toList()));
        }
        long withGap = starts.values().stream().filter(offset -> offset > 0).count();
        if (!isNewGroup && withGap > 0) {
            // The number of unread records is unknown, so each partition counts as one.
            activity.storeRemovedRecords(topic.name(), withGap);
            log.warn(
                    "The group {} lacks offsets, so reading continues at {}. Earlier records may not have been read",
                    guard.group(),
                    starts);
        }
        moveTo(consumer, starts);
    }

    /** Stores the topic's number of partitions if the group has an offset for each of those that it reads. */
    void storeIfStarted(int partitions, Map<TopicPartition, OffsetAndMetadata> committed) {
        boolean hasAllOffsets = listOwnPartitions(partitions).stream().allMatch(each -> committed.get(each) != null);
        if (hasAllOffsets && partitions > guard.findStartedPartitions()) {
            guard.storeStartedPartitions(partitions);
        }
    }

    /** The partitions that this database reads if the topic has so many. */
    List<TopicPartition> listOwnPartitions(int count) {
        return Objects.requireNonNullElse(topic.parseShard(), Shard.WHOLE_TOPIC).partitions(count).stream()
                .map(partition -> new TopicPartition(topic.name(), partition))
                .toList();
    }

    /**
     * Moves the consumer to a valid offset when Kafka no longer has the requested one. If records were deleted, first
     * opens the incident "Events may be missing", and only then continues with the oldest remaining records.
     */
    void skipRemovedRecords(Consumer<?, ?> consumer, OffsetOutOfRangeException failure) {
        Map<TopicPartition, Long> wanted = failure.offsetOutOfRangePartitions();
        Map<TopicPartition, Long> next = new HashMap<>(consumer.beginningOffsets(wanted.keySet()));
        if (failure instanceof LogTruncationException truncation) {
            // A new leader has replaced records that were already read. Its own records are still there.
            truncation.divergentOffsets().forEach((partition, first) -> next.put(partition, first.offset()));
        } else {
            // Counts the deleted records. If the topic was deleted and created again, its offsets have gone back and
            // the number is unknown, so each partition counts as at least one record.
            long removed = wanted.entrySet().stream()
                    .mapToLong(each -> Math.max(1, Objects.requireNonNull(next.get(each.getKey())) - each.getValue()))
                    .sum();
            activity.storeRemovedRecords(topic.name(), removed);
        }
        log.warn("Kafka no longer has the records at the offsets {}, so reading continues at {}", wanted, next);
        moveTo(consumer, next);
    }

    private void moveTo(Consumer<?, ?> consumer, Map<TopicPartition, Long> offsets) {
        offsets.forEach(consumer::seek);
        commit(consumer, offsets);
    }

    private void commit(Consumer<?, ?> consumer, Map<TopicPartition, Long> offsets) {
        Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
        offsets.forEach((partition, offset) -> commits.put(partition, new OffsetAndMetadata(offset, guard.owner())));
        consumer.commitSync(commits);
        lastCommitted.putAll(offsets);
    }
}
