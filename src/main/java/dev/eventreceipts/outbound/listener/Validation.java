package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.support.host.Host;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ReflectionUtils;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BuilderBasedDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/** Validates each object that Jackson has built, so that nested constraints apply even without {@code @Valid}. */
@SuppressWarnings("serial") // A listener's mapper is never serialized.
final class Validation extends ValueDeserializerModifier {

    private final Host host;
    private final Map<Class<?>, Optional<ConstraintChecker>> byClass = new ConcurrentHashMap<>();

    /** @param property its name in Java; empty for a constraint of the whole object */
    record BrokenConstraint(String property, String constraint, String message) {}

    /** Thrown if an object violates constraints. Jackson wraps the exception, and adds the object's path. */
    static final class InvalidObjectException extends RuntimeException {

        final Class<?> type;
        final List<BrokenConstraint> failures;

        InvalidObjectException(Class<?> type, List<BrokenConstraint> failures) {
            this.type = type;
            this.failures = failures;
        }
    }

    Validation(Host host) {
        this.host = host;
    }

    /** @throws InvalidObjectException if the value violates a constraint */
    @Nullable
    Object check(@Nullable Object value) {
        if (value != null) {
            List<BrokenConstraint> failures = findConstraints(value.getClass())
                    .map(found -> found.check(value))
                    .orElse(List.of());
            if (!failures.isEmpty()) {
                throw new InvalidObjectException(value.getClass(), failures);
            }
        }
        return value;
    }

    /** @throws IllegalArgumentException if the class has constraints that cannot be checked */
    Optional<ConstraintChecker> findConstraints(Class<?> type) {
        return byClass.computeIfAbsent(
                type, _ -> hasConstraints(type) ? Optional.of(new ConstraintChecker(host, type)) : Optional.empty());
    }

    /**
     * Whether the class has constraints. The annotations are looked up by name, because Bean Validation may be absent.
     */
    private static boolean hasConstraints(Class<?> type) {
        if (type.getPackageName().startsWith("java.")) {
            return false;
        }
        List<AnnotatedElement> elements = new ArrayList<>(List.of(ReflectionUtils.getAllDeclaredMethods(type)));
        elements.add(type);
        ReflectionUtils.doWithFields(type, field -> elements.addAll(List.of(field, field.getAnnotatedType())));
        Stream.of(type.getDeclaredConstructors())
                .forEach(constructor -> elements.addAll(List.of(constructor.getParameters())));
        return elements.stream().anyMatch(Validation::isConstrained);
    }

    private static boolean isConstrained(AnnotatedElement element) {
        MergedAnnotations annotations = element instanceof AnnotatedType
                ? MergedAnnotations.from(element.getAnnotations())
                : MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
        return annotations.isPresent("jakarta.validation.Constraint")
                || (element instanceof AnnotatedParameterizedType type
                        && Stream.of(type.getAnnotatedActualTypeArguments()).anyMatch(Validation::isConstrained));
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> deserializer) {
        boolean isBuilder = deserializer instanceof BuilderBasedDeserializer; // The constraints are on its result.
        return isBuilder || findConstraints(bean.getBeanClass()).isPresent()
                ? new Validating(deserializer)
                : deserializer;
    }

    /** Validates the result of the wrapped deserializer. */
    final class Validating extends DelegatingDeserializer {

        private Validating(ValueDeserializer<?> delegate) {
            super(delegate);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new Validating(delegate);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
            return check(super.deserialize(parser, context));
        }
    }
}
