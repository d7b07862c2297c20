package dev.eventreceipts.outbound.listener;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.Nulls;
import dev.eventreceipts.support.host.Host;
import java.lang.annotation.Annotation;
import java.lang.reflect.Array;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.CreatorProperty;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.introspect.AnnotatedParameter;

/**
 * Decides which properties of a JavaBean or a builder are required, although Jackson would accept their absence. In the
 * application's own classes, these are all that are not nullable, no {@code Optional}, and have no initial value. A
 * class that marks some properties as required has thereby said that the others are optional.
 */
final class JavaBeanRule {

    static final String ADVICE = "If the producer has renamed it, add @JsonAlias with the new name. If it is optional,"
            + " annotate it with @Nullable; an initial value of 0, false or null does not count, nor does one that"
            + " a constructor overwrites";

    private static final List<String> PRESENCE_CONSTRAINTS = Stream.of("NotNull", "NotBlank", "NotEmpty")
            .map("jakarta.validation.constraints."::concat)
            .toList();

    private final List<String> ownPackages = new ArrayList<>();

    /** @param listener its package counts as the application's own, like those that Spring Boot scans for entities */
    JavaBeanRule(Host host, Class<?> listener) {
        ownPackages.add(listener.getPackageName());
        if (AutoConfigurationPackages.has(host.context())) {
            ownPackages.addAll(AutoConfigurationPackages.get(host.context()));
        }
    }

    /** A property, with the name that it has in Java and the class that the listener gets. */
    record BeanProperty(Class<?> owner, String name, SettableBeanProperty jackson) {

        /** The field behind the property. The accessors of a field {@code isPaid} name the property {@code paid}. */
        private @Nullable Field fieldIn(Class<?> type) {
            Field field = ReflectionUtils.findField(type, name);
            return field != null ? field : ReflectionUtils.findField(type, "is" + StringUtils.capitalize(name));
        }

        private Stream<Method> getters() {
            return Stream.of("get", "is")
                    .map(prefix -> ReflectionUtils.findMethod(owner, prefix + StringUtils.capitalize(name)))
                    .filter(Objects::nonNull);
        }

        /** The annotations of the field, the getter and the setter, and those of their types. */
        private Annotation[] annotations() {
            Stream<Parameter> parameters = Stream.empty();
            if (jackson.getMember().getMember() instanceof Method setter) {
                parameters = Stream.of(setter.getParameters());
            } else if (jackson.getMember() instanceof AnnotatedParameter parameter
                    && parameter.getMember() instanceof Executable creator) {
                parameters = Stream.of(creator.getParameters()[parameter.getIndex()]);
            }
            Stream<Annotation> declared = Stream.of(
                            Stream.ofNullable(fieldIn(owner)).flatMap(each -> Stream.of(each, each.getAnnotatedType())),
                            getters().flatMap(each -> Stream.of(each, each.getAnnotatedReturnType())),
                            parameters.flatMap(each -> Stream.of(each, each.getAnnotatedType())))
                    .flatMap(elements -> elements)
                    .flatMap(element -> Stream.of(element.getAnnotations()));
            Stream<Annotation> ofMember = jackson.getMember().getMember() instanceof Method setter
                    ? Stream.of(setter.getAnnotations())
                    : Stream.empty();
            return Stream.concat(declared, ofMember).toArray(Annotation[]::new);
        }

        private boolean hasPresenceConstraint() {
            return PRESENCE_CONSTRAINTS.stream().anyMatch(MergedAnnotations.from(annotations())::isPresent);
        }

        private boolean isMarked() {
            return jackson.isRequired() || hasPresenceConstraint();
        }

        /** Jackson ignores {@code required} on a setter, and a primitive always meets {@code @NotNull}. */
        private boolean isMarkedWithoutEffect() {
            return hasPresenceConstraint() ? jackson.getType().isPrimitive() : jackson.isRequired();
        }

        private boolean isDeclaredOptional() {
            Nulls onNull = jackson.getMetadata().getValueNulls();
            return jackson.getType().getRawClass().getName().startsWith("java.util.Optional") // also OptionalInt
                    || (onNull != null && onNull != Nulls.DEFAULT && onNull != Nulls.FAIL)
                    || jackson.getAnnotation(JacksonInject.class) != null
                    || jackson.getAnnotation(JsonBackReference.class) != null
                    || Stream.of(annotations())
                            .anyMatch(each ->
                                    each.annotationType().getSimpleName().equals("Nullable"));
        }

        /** @param sample a new instance of the class or of its builder */
        private boolean hasInitialValue(Object sample) {
            if (ReflectionUtils.findField(sample.getClass(), name + "$set") != null) { // Lombok's @Builder.Default
                return true;
            }
            var field = jackson.getMember().getMember() instanceof Field own ? own : fieldIn(sample.getClass());
            if (field == null || !field.getDeclaringClass().isInstance(sample) || !field.trySetAccessible()) {
                return false;
            }
            return !Objects.equals(ReflectionUtils.getField(field, sample), zeroOf(field.getType()));
        }
    }

    /** Returns the JSON names of the required properties. Those of other constructors follow {@link PayloadMapper}. */
    Set<String> findRequired(
            Class<?> owner, List<BeanProperty> properties, BeanDeserializerBase bean, DeserializationContext context) {
        if (!isOwn(owner) || KotlinDetector.isKotlinType(owner)) {
            return Set.of();
        }
        boolean isJavaBean = !owner.isRecord() && ClassUtils.hasConstructor(owner);
        List<BeanProperty> candidates = properties.stream()
                .filter(each -> each.jackson().getMember() != null)
                .filter(each -> isJavaBean || !(each.jackson() instanceof CreatorProperty))
                .toList();
        Object sample = candidates.isEmpty() ? null : createSample(bean.getValueInstantiator(), context);
        if (sample == null) {
            return Set.of();
        }
        boolean marksProperties = candidates.stream().anyMatch(BeanProperty::isMarked);
        return candidates.stream()
                .filter(each -> isOwn(each.jackson().getMember().getDeclaringClass()))
                .filter(each -> !marksProperties || each.isMarkedWithoutEffect())
                .filter(each -> !each.isDeclaredOptional() && !each.hasInitialValue(sample))
                .map(each -> each.jackson().getName())
                .collect(Collectors.toSet());
    }

    private boolean isOwn(Class<?> type) {
        return ownPackages.stream().anyMatch(own -> (type.getPackageName() + ".").startsWith(own + "."));
    }

    /**
     * Creates the object as Jackson does for an event without members. A constructor with parameters may overwrite an
     * initial value, which then does not count. Returns null if the initial values cannot be seen.
     */
    private static @Nullable Object createSample(ValueInstantiator creator, DeserializationContext context) {
        if (creator.canCreateFromObjectWith()) {
            Object[] arguments = Stream.of(creator.getFromObjectArguments(context.getConfig()))
                    .map(parameter -> zeroOf(parameter.getType().getRawClass()))
                    .toArray();
            try {
                return creator.createFromObjectWith(context, arguments);
            } catch (RuntimeException _) {
                // The constructor checks its arguments, so only one without parameters can show the initial values.
            }
        }
        try {
            return creator.canCreateUsingDefault() ? creator.createUsingDefault(context) : null;
        } catch (RuntimeException _) { // Each event is then rejected with this failure.
            return null;
        }
    }

    private static @Nullable Object zeroOf(Class<?> type) {
        return Array.get(Array.newInstance(type, 1), 0);
    }
}
