package dev.eventreceipts.inbound.kafka;

import dev.eventreceipts.core.producer.ProducerProperties.Topic;
import dev.eventreceipts.core.producer.Shard;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * Ensures that records with the same key always reach the same database, because another database would not recognize a
 * repeated event as a duplicate. The database stores the shard and the number of partitions with which it first read
 * the topic. Reading stops if either has changed since, or if another database reads the same shard.
 */
final class ShardGuard {

    /**
     * The shard and the number of partitions with which this database first read the topic.
     *
     * @param owner identifies this database in the metadata of the offsets that it commits; empty without a shard
     */
    private record FirstRead(@Nullable String shard, int partitions, String owner) {}

    private final Topic topic;
    private final String group;
    private final Database database;

    private volatile String owner = "";

    ShardGuard(Topic topic, String group, Database database) {
        this.topic = topic;
        this.group = group;
        this.database = database;
    }

    String group() {
        return group;
    }

    /**
     * Returns the id of this database, which is committed as the metadata of each offset so that other databases notice
     * that the shard is taken. Empty if the topic has no shard.
     */
    String owner() {
        return owner;
    }

    /** @throws InvalidSetupException if this database has read the topic with another {@code shard} */
    void requireUnchangedSetting() {
        find().flatMap(this::compareSetting).ifPresent(conflict -> {
            throw new InvalidSetupException(conflict);
        });
    }

    /**
     * Checks that a topic without a {@link Shard} was not read with one before, and stores that setting on first use.
     * Returns the reason why the topic must not be read, or empty if it may be read.
     */
    Optional<String> checkWithoutShard() {
        return compareSetting(find().orElseGet(() -> remember(0, "")));
    }

    /**
     * Checks that this database may read the shard, and stores the shard and the number of partitions on first use.
     *
     * @param committed the group's offsets
     * @return why the topic must not be read; empty if it may
     */
    Optional<String> check(Shard shard, int partitions, Map<TopicPartition, OffsetAndMetadata> committed) {
        if (partitions < shard.count()) {
            return Optional.of("It has fewer partitions (%s) than shards (%s). Use a topic with more partitions."
                    .formatted(partitions, shard.count()));
        }
        List<String> owners = committed.entrySet().stream()
                .filter(entry -> entry.getKey().topic().equals(topic.name()) && entry.getValue() != null)
                .map(entry -> entry.getValue().metadata())
                .filter(StringUtils::hasText)
                .toList();
        Optional<FirstRead> known = find();
        if (!owners.stream().allMatch(known.map(FirstRead::owner).orElse("")::equals)) {
            String conflict =
                    "Another database has read the shard %s. Give each database its own shard. If this one is to take"
                            + " over, stop the instances of the other, and run: kafka-consumer-groups.sh --group %s --topic %s"
                            + " --reset-offsets --to-current --execute";
            return Optional.of(conflict.formatted(shard, group, topic.name()));
        }
        FirstRead first =
                known.orElseGet(() -> remember(partitions, UUID.randomUUID().toString()));
        owner = first.owner();
        return compareSetting(first).or(() -> comparePartitions(first, partitions));
    }

    private Optional<String> compareSetting(FirstRead first) {
        if (Objects.equals(first.shard(), topic.shard())) {
            return Optional.empty();
        }
        String conflict = "This database has read the topic %1$s %2$s, but is now configured to read it %3$s. Events"
                + " could then reach another database than before, and have a second effect. Restore the setting. To"
                + " change the shards, move the producers to a new topic, and read it once %1$s is drained. If the"
                + " topic's events have had no effect yet, you can instead run in the database:"
                + " delete from event_receipts_topic where name = '%1$s'";
        return Optional.of(conflict.formatted(topic.name(), describe(first.shard()), describe(topic.shard())));
    }

    private static String describe(@Nullable String shard) {
        return shard == null ? "without a shard" : "as shard " + shard;
    }

    private Optional<String> comparePartitions(FirstRead first, int partitions) {
        if (first.partitions() == partitions) {
            return Optional.empty();
        }
        String conflict = "It has %1$s partitions instead of %2$s, so events can overtake earlier events of their key."
                + " Unless both numbers are multiples of the number of shards, some keys also belong to another database now,"
                + " where an event that is sent again has a second effect. The records wait in Kafka. To accept that and continue, run in each database:"
                + " update event_receipts_topic set partitions = %1$s where name = '%3$s'";
        return Optional.of(conflict.formatted(partitions, first.partitions(), topic.name()));
    }

    /** How many partitions the topic had when the group last had all its offsets; 0 if it has never had them. */
    int findStartedPartitions() {
        return database.shared()
                .sql("select started_partitions from event_receipts_topic where name = ?")
                .param(topic.name())
                .query(Integer.class)
                .optional()
                .orElse(0);
    }

    /** Never lowers the number, because an instance may not have noticed new partitions yet. */
    void storeStartedPartitions(int partitions) {
        String update =
                "update event_receipts_topic set started_partitions = ? where name = ? and started_partitions < ?";
        database.runInWriteTransaction(
                () -> database.shared().jdbc().update(update, partitions, topic.name(), partitions));
    }

    private Optional<FirstRead> find() {
        return database.shared()
                .sql("select shard, partitions, owner from event_receipts_topic where name = ?")
                .param(topic.name())
                .query((row, _) -> new FirstRead(row.getString(1), row.getInt(2), row.getString(3)))
                .optional();
    }

    /** Inserts the topic's row unless another instance has already done so, and returns the stored row. */
    private FirstRead remember(int partitions, String newOwner) {
        @Nullable Object[] row = {topic.name(), topic.shard(), partitions, newOwner};
        database.runInWriteTransaction(() -> database.shared()
                .insertMissing(
                        "insert into event_receipts_topic (name, shard, partitions, owner) values (?, ?, ?, ?)",
                        "name",
                        List.<@Nullable Object[]>of(row)));
        return find().orElseThrow();
    }
}
