package dev.eventreceipts.inbound.kafka;

import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.core.revision.InstanceTable;
import dev.eventreceipts.core.revision.InstanceTable.UnreadableTopic;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/**
 * Detects the topics that a running instance cannot read. Instances without topics run this detector too, because they
 * would otherwise close the incidents that other instances have opened. This class must therefore not use Kafka's
 * classes, which may be absent.
 */
@Component
class TopicDetector implements IncidentDetector {

    private final InstanceTable instances;

    TopicDetector(InstanceTable instances) {
        this.instances = instances;
    }

    @Override
    public List<Finding> detect() {
        return findReported()
                .filter(topic -> topic.advice() != null)
                .map(topic -> new Finding(
                        IncidentKind.TOPIC_UNREADABLE,
                        topic.name(),
                        "The topic %s cannot be read".formatted(topic.name()),
                        Objects.requireNonNull(topic.advice()),
                        0,
                        topic.since()))
                .toList();
    }

    /**
     * Keeps a topic's incident open while any instance reports the topic as unreadable or unchecked. A restart
     * therefore does not close the incident until the new instance has read the topic.
     */
    @Override
    public boolean isUndecided(IncidentKind kind, String subject) {
        return kind == IncidentKind.TOPIC_UNREADABLE
                && findReported().anyMatch(topic -> topic.name().equals(subject));
    }

    private Stream<UnreadableTopic> findReported() {
        return instances.list().stream().flatMap(instance -> instance.metadata().unreadableTopics().stream());
    }
}
