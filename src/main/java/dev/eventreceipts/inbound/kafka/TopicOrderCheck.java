package dev.eventreceipts.inbound.kafka;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.producer.ProducerProperties;
import dev.eventreceipts.core.producer.ProducerProperties.Topic;
import dev.eventreceipts.core.revision.Declaration;
import dev.eventreceipts.core.revision.DeclarationCheck;
import dev.eventreceipts.core.schema.InvalidContractException;
import org.springframework.stereotype.Component;

/** Refuses a consumer that would lose the order of a topic's records. */
@Component
class TopicOrderCheck implements DeclarationCheck {

    private static final String PROBLEM =
            "%s gets the records of the topic %s, but has no ordering key, so they would run"
                    + " out of order. To keep their order, add %s. If it also gets events over HTTP, use a field or the subject as the key. If their order does not matter, set %s=false.";

    private final ProducerProperties properties;

    TopicOrderCheck(ProducerProperties properties) {
        this.properties = properties;
    }

    @Override
    public void checkCompatible(Declaration declaration) {
        ConsumerContract contract = declaration.contract();
        if (contract.deliverTo() == null || contract.order() != null) {
            return;
        }
        String order = declaration.isListener()
                ? "key = \"partitionkey\", order = EventOrder.STRICT"
                : "order: { key: partitionkey, mode: strict }";
        properties.topics().forEach((key, topic) -> {
            if (topic.ordered() && contract.readsEventsOf(topic.producer())) {
                throw new InvalidContractException(
                        declaration.origin(),
                        PROBLEM.formatted(contract.id(), topic.name(), order, Topic.nameSetting(key, "ordered")));
            }
        });
    }
}
