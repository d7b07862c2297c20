package dev.eventreceipts.inbound.kafka;

import dev.eventreceipts.core.producer.ProducerProperties;
import java.util.Objects;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Matches if at least one topic is configured. Otherwise Kafka's classes must not be loaded, because the application
 * may not have them.
 */
final class TopicsAreConfigured implements Condition {

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        // The settings records are registered before the component scan, under their class names.
        ProducerProperties properties = Objects.requireNonNull(context.getBeanFactory())
                .getBean(ProducerProperties.class.getName(), ProducerProperties.class);
        return !properties.topics().isEmpty();
    }
}
