package dev.eventreceipts.inbound.kafka;

import dev.eventreceipts.core.producer.ProducerProperties;
import dev.eventreceipts.core.producer.ProducerProperties.Topic;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.HostCheck;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.context.annotation.Conditional;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.stereotype.Component;

/** Refuses a consumer group in which the application reads the same topic, because each would get only some records. */
@Component
@Conditional(TopicsAreConfigured.class)
class SharedGroupCheck implements HostCheck {

    private final ProducerProperties properties;
    private final Host host;

    SharedGroupCheck(ProducerProperties properties, Host host) {
        this.properties = properties;
        this.host = host;
    }

    @Override
    public void checkHost() {
        List<MessageListenerContainer> containers = Stream.concat(
                        findBeans(KafkaListenerEndpointRegistry.class)
                                .flatMap(registry -> registry.getListenerContainers().stream()),
                        findBeans(MessageListenerContainer.class))
                .filter(MessageListenerContainer::isAutoStartup)
                .toList();
        var settings = new ConsumerSettings(host);
        properties.topics().forEach((key, topic) -> {
            String group = settings.groupOf(key, topic);
            for (MessageListenerContainer container : containers) {
                if (group.equals(container.getGroupId())
                        && subscribes(container.getContainerProperties(), topic.name())) {
                    throw new InvalidSetupException(
                            "The application's listener container %s reads the topic %s in the group %s too, so each would get only a part of the records."
                                    .formatted(container.getListenerId(), topic.name(), group),
                            "If the receiver replaces that listener, remove the listener. Otherwise, set %s to another name."
                                    .formatted(Topic.nameSetting(key, "group")));
                }
            }
        });
    }

    private <T> Stream<T> findBeans(Class<T> type) {
        return host
                .context()
                .getBeansOfType(type, /* includeNonSingletons= */ false, /* allowEagerInit= */ false)
                .values()
                .stream();
    }

    private static boolean subscribes(ContainerProperties container, String topic) {
        Pattern pattern = container.getTopicPattern();
        return Stream.ofNullable(container.getTopics()).flatMap(Stream::of).anyMatch(topic::equals)
                || Stream.ofNullable(container.getTopicPartitions())
                        .flatMap(Stream::of)
                        .anyMatch(partition -> topic.equals(partition.getTopic()))
                || (pattern != null && pattern.matcher(topic).matches());
    }
}
