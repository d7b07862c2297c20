package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.WebhookListener;
import java.util.Collection;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.util.Assert;
import org.springframework.util.ObjectUtils;

/** Resolves placeholders and then SpEL expressions in a listener's annotation, as {@code @KafkaListener} does. */
record PlaceholderResolver(ConfigurableBeanFactory beans) {

    /** @throws IllegalArgumentException if an attribute cannot be resolved */
    WebhookListener resolve(WebhookListener written) {
        var attributes = AnnotationUtils.getAnnotationAttributes(written);
        attributes.replaceAll((name, value) -> {
            if (value instanceof String[] strings) {
                return Stream.of(strings)
                        .flatMap(string -> resolveList(name, string))
                        .toArray(String[]::new);
            }
            return value instanceof String string ? evaluate(name, string).toString() : value;
        });
        return MergedAnnotation.of(WebhookListener.class, attributes).synthesize();
    }

    /**
     * Resolves one element of an array attribute to any number of values. A placeholder's value is split at commas,
     * except in {@code when}, because a condition may contain commas.
     */
    private Stream<String> resolveList(String name, String written) {
        Object value = evaluate(name, written);
        if (value instanceof Collection<?> items) {
            return items.stream().map(String::valueOf);
        }
        if (ObjectUtils.isArray(value)) {
            return Stream.of(ObjectUtils.toObjectArray(value)).map(String::valueOf);
        }
        boolean isList = written.startsWith("${") && !name.equals("when");
        return isList ? Stream.of(value.toString().split(",", -1)).map(String::strip) : Stream.of(value.toString());
    }

    private Object evaluate(String name, String written) {
        try {
            String resolved = Objects.toString(beans.resolveEmbeddedValue(written), "");
            // An application may have configured Spring to leave unknown placeholders as they are.
            Assert.isTrue(!resolved.contains("${") || written.contains("\\${"), "a property is not set");
            BeanExpressionResolver expressions = beans.getBeanExpressionResolver();
            Object value = expressions == null
                    ? resolved
                    : expressions.evaluate(resolved, new BeanExpressionContext(beans, null));
            if (value == null) {
                throw new IllegalArgumentException("its value is null");
            }
            return value;
        } catch (IllegalArgumentException | BeansException e) {
            throw new IllegalArgumentException(
                    "%s = \"%s\" cannot be resolved (%s). Set the property, or correct the expression"
                            .formatted(
                                    name,
                                    written,
                                    NestedExceptionUtils.getMostSpecificCause(e).getMessage()),
                    e);
        }
    }
}
