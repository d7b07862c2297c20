package dev.eventreceipts.inbound.kafka;

import dev.eventreceipts.core.producer.Shard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Distributes the partitions of one {@link Shard} over the members of a consumer group, and leaves all other partitions
 * unassigned. It is public because Kafka instantiates it.
 */
public final class ShardAssignor implements ConsumerPartitionAssignor, Configurable {

    /**
     * The consumer property that holds the shard. All members of a group have the same shard, because it is part of the
     * group's name.
     */
    static final String SHARD = "event-receipts.shard";

    private @Nullable Shard shard;

    @Override
    public void configure(Map<String, ?> settings) {
        shard = Shard.parse(String.valueOf(settings.get(SHARD)));
    }

    @Override
    public String name() {
        return "event-receipts-shard";
    }

    @Override
    public GroupAssignment assign(Cluster cluster, GroupSubscription group) {
        Map<String, Subscription> members = group.groupSubscription();
        Map<String, Assignment> assignments = new HashMap<>();
        members.keySet().forEach(member -> assignments.put(member, new Assignment(new ArrayList<>())));
        for (String topic : cluster.topics()) {
            List<Assignment> subscribers = members.entrySet().stream()
                    .filter(member -> member.getValue().topics().contains(topic))
                    .sorted(Map.Entry.comparingByKey())
                    .map(member -> assignments.get(member.getKey()))
                    .toList();
            List<Integer> partitions = Objects.requireNonNull(shard).partitions(cluster.partitionCountForTopic(topic));
            for (int i = 0; i < partitions.size() && !subscribers.isEmpty(); i++) {
                subscribers.get(i % subscribers.size()).partitions().add(new TopicPartition(topic, partitions.get(i)));
            }
        }
        return new GroupAssignment(assignments);
    }
}
