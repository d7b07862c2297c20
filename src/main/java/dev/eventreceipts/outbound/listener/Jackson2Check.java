package dev.eventreceipts.outbound.listener;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.eventreceipts.support.host.Host;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.PropertyNamingStrategy;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.deser.std.StdConvertingDeserializer;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.util.ClassUtil;

/**
 * Collects the annotations, deserializers and mix-ins of Jackson 2 that would give a listener wrong values, because
 * Jackson 3 ignores them. For example, a controller on Jackson 2 converts {@code 1999} cents to {@code 19.99}, and the
 * listener would get {@code 1999}. The annotations are recognized by name, because Jackson 2 is usually not on the
 * class path.
 */
final class Jackson2Check {

    private static final String OLD_DESERIALIZE = "com.fasterxml.jackson.databind.annotation.JsonDeserialize";
    private static final String OLD_NAMING = "com.fasterxml.jackson.databind.annotation.JsonNaming";

    private static final boolean HAS_JACKSON_2 =
            ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", Jackson2Check.class.getClassLoader());

    /** A Java name that each of Jackson's naming strategies spells differently. */
    private static final String SAMPLE_NAME = "couponCode";

    private final DeserializationContext context;
    private final @Nullable Jackson2Mapper oldMapper;
    private final Set<String> problems = new LinkedHashSet<>();

    Jackson2Check(DeserializationContext context, Host host) {
        this.context = context;
        this.oldMapper = HAS_JACKSON_2 ? Jackson2Mapper.find(host).orElse(null) : null;
    }

    /** Checks how Jackson 2 reads a class, and the class of a map's keys. */
    void checkType(JavaType type) {
        checkDeserialize(context.introspectClassAnnotations(type), type, nameOf(type));
        JavaType key = type.getKeyType();
        if (key != null) {
            find(context.introspectClassAnnotations(key), OLD_DESERIALIZE)
                    .filter(old -> namesOwnClass(old, "keyUsing") && !hasOwnKeyDeserializer(key))
                    .ifPresent(_ -> reportDeserialize(nameOf(key)));
        }
        if (oldMapper != null && !hasOwnDeserializer(type)) {
            checkDeserializer(oldMapper, type);
            checkMixIns(oldMapper, type);
        }
        if (oldMapper != null && key != null && !isAnnotatedWithOwnClass(key, "keyUsing")) {
            oldMapper
                    .findKeyDeserializer(key.getRawClass())
                    .filter(old -> isRegisteredByApplication(old) && !hasOwnKeyDeserializer(key))
                    .ifPresent(old -> reportModule(key, old, "addKeyDeserializer"));
        }
    }

    private void checkDeserializer(Jackson2Mapper mapper, JavaType type) {
        if (!isAnnotatedWithOwnClass(type, "using", "converter")) {
            mapper.findDeserializer(type.getRawClass())
                    .filter(Jackson2Check::isRegisteredByApplication)
                    .ifPresent(old -> reportModule(type, old, "addDeserializer"));
        }
    }

    /** Includes the supertypes, whose mix-ins a class inherits. A mix-in for {@code Object} describes no property. */
    private void checkMixIns(Jackson2Mapper mapper, JavaType type) {
        Class<?> read = type.getRawClass();
        for (Class<?> target : ClassUtil.findRawSuperTypes(read, Object.class, /* addClassItself= */ true)) {
            mapper.findMixIn(target)
                    .filter(old -> isRegisteredByApplication(old) && !hasMixIn(target) && !hasMixIn(read))
                    .ifPresent(old -> problems.add(
                            "The application's Jackson 2 mapper has the mix-in %1$s for %2$s, and listeners ignore it. Register one for Jackson 3 too, with addMixIn(%2$s.class, ...) in a JsonMapperBuilderCustomizer bean"
                                    .formatted(old.getName(), target.getSimpleName())));
        }
    }

    private boolean hasMixIn(Class<?> type) {
        return context.getConfig().findMixInClassFor(type) != null;
    }

    /** Whether Jackson 2's {@code @JsonDeserialize} on a class names the application's code, which is checked apart. */
    private boolean isAnnotatedWithOwnClass(JavaType type, String... attributes) {
        return find(context.introspectClassAnnotations(type), OLD_DESERIALIZE)
                .filter(old -> namesOwnClass(old, attributes))
                .isPresent();
    }

    /**
     * Checks the {@code @JsonDeserialize} on a class or a member. The annotations of mix-ins count as its own.
     *
     * @param location names it in the message, such as {@code Order.amount}
     */
    void checkDeserialize(Annotated annotated, JavaType type, String location) {
        if (!annotated.hasAnnotation(JsonDeserialize.class)) {
            find(annotated, OLD_DESERIALIZE)
                    .filter(old -> lacksReplacement(old, type))
                    .ifPresent(_ -> reportDeserialize(location));
        }
    }

    /**
     * Checks the {@code @JsonDeserialize} on a class's fields. Jackson 3 may not count them as part of a property, for
     * example if they are private and final, and the constructor sets them.
     */
    void checkFields(BeanDescription description) {
        Set<String> migrated = description.findProperties().stream()
                .filter(property -> property.getPrimaryMember() != null
                        && property.getPrimaryMember().hasAnnotation(JsonDeserialize.class))
                .map(BeanPropertyDefinition::getInternalName)
                .collect(Collectors.toSet());
        for (AnnotatedField field : description.getClassInfo().fields()) {
            if (!migrated.contains(field.getName()) && !field.hasAnnotation(JsonIgnore.class)) {
                checkDeserialize(field, field.getType(), nameOf(description.getType()) + "." + field.getName());
            }
        }
    }

    /** Checks the {@code @JsonNaming} on a class whose properties Jackson finds by their names. */
    void checkNaming(AnnotatedClass type) {
        if (!type.hasAnnotation(JsonNaming.class)) {
            find(type, OLD_NAMING)
                    .filter(old -> !hasEquivalentStrategy(classIn(old, "value")))
                    .ifPresent(_ -> report(JsonNaming.class, nameOf(type.getType()), "the same naming strategy"));
        }
    }

    /** @throws IllegalArgumentException with all problems that were found; the message explains the fix */
    void requireNoProblems() {
        Assert.isTrue(problems.isEmpty(), () -> String.join(". ", problems));
    }

    /** Whether Jackson 3's annotation hands the value, or each of its items, to a class of the application. */
    static boolean delegatesToApplication(Annotated annotated) {
        JsonDeserialize annotation = annotated.getAnnotation(JsonDeserialize.class);
        return annotation != null
                && namesOwnClass(annotation, "using", "converter", "contentUsing", "contentConverter");
    }

    private boolean lacksReplacement(Annotation old, JavaType type) {
        boolean lacksValue = namesOwnClass(old, "using", "converter") && !hasOwnDeserializer(type);
        boolean lacksItems =
                namesOwnClass(old, "contentUsing", "contentConverter") && !hasOwnDeserializer(type.getContentType());
        boolean lacksKeys =
                namesOwnClass(old, "keyUsing") && type.isMapLikeType() && !hasOwnKeyDeserializer(type.getKeyType());
        return lacksValue || lacksItems || lacksKeys;
    }

    private boolean hasOwnDeserializer(@Nullable JavaType type) {
        if (type == null) {
            return false;
        }
        if (delegatesToApplication(context.introspectClassAnnotations(type))) {
            return true;
        }
        Object reader = ShapeFactory.unwrap(context.findContextualValueDeserializer(type, null));
        if (reader.getClass() == StdConvertingDeserializer.class) {
            reader = Objects.requireNonNull(new DirectFieldAccessor(reader).getPropertyValue("_converter"));
        }
        return isOwn(reader.getClass());
    }

    private boolean hasOwnKeyDeserializer(JavaType key) {
        return isOwn(context.findKeyDeserializer(key, null).getClass());
    }

    /**
     * Whether the strategy of the application or the provider spells names as that of Jackson 2 does. A strategy that
     * does more than translate names cannot be compared, so any strategy that changes names replaces it.
     */
    private boolean hasEquivalentStrategy(Class<?> old) {
        PropertyNamingStrategy applied = Objects.requireNonNullElse(
                context.getConfig().getPropertyNamingStrategy(), PropertyNamingStrategies.LOWER_CAMEL_CASE);
        if (!(applied instanceof PropertyNamingStrategies.NamingBase)) {
            return true;
        }
        String name = applied.nameForField(null, null, SAMPLE_NAME);
        Method translate = ReflectionUtils.findMethod(old, "translate", String.class);
        if (translate == null) {
            return !name.equals(SAMPLE_NAME);
        }
        ReflectionUtils.makeAccessible(translate);
        return name.equals(ReflectionUtils.invokeMethod(translate, BeanUtils.instantiateClass(old), SAMPLE_NAME));
    }

    private void reportDeserialize(String location) {
        report(JsonDeserialize.class, location, "a deserializer or converter that is written for Jackson 3");
    }

    private void reportModule(JavaType type, Class<?> old, String method) {
        problems.add(
                "The application's Jackson 2 mapper reads %1$s with %2$s, and listeners ignore it. Write a deserializer for Jackson 3, and declare the bean new tools.jackson.databind.module.SimpleModule().%3$s(%1$s.class, ...)"
                        .formatted(nameOf(type), old.getName(), method));
    }

    private void report(Class<? extends Annotation> replacement, String location, String argument) {
        problems.add("@%s on %s belongs to Jackson 2, and listeners ignore it. Add @%s beside it, with %s"
                .formatted(replacement.getSimpleName(), location, replacement.getName(), argument));
    }

    /** Asks for one class, because {@code annotations()} of Jackson 3.0 fails for a member without annotations. */
    private static Optional<Annotation> find(Annotated annotated, String className) {
        if (!ClassUtils.isPresent(className, null)) {
            return Optional.empty();
        }
        Class<? extends Annotation> type =
                ClassUtils.resolveClassName(className, null).asSubclass(Annotation.class);
        return Optional.ofNullable(annotated.getAnnotation(type));
    }

    private static boolean namesOwnClass(Annotation annotation, String... attributes) {
        return Stream.of(attributes).anyMatch(attribute -> isOwn(classIn(annotation, attribute)));
    }

    private static Class<?> classIn(Annotation annotation, String attribute) {
        return (Class<?>) Objects.requireNonNull(AnnotationUtils.getValue(annotation, attribute));
    }

    /** Whether a class is the application's, and not part of either version of Jackson or of their modules. */
    private static boolean isOwn(Class<?> type) {
        return !type.getName().startsWith("com.fasterxml.") && !type.getName().startsWith("tools.jackson.");
    }

    /** Spring registers some deserializers and mix-ins by itself, such as the mix-in for {@code ProblemDetail}. */
    private static boolean isRegisteredByApplication(Class<?> type) {
        return isOwn(type) && !type.getName().startsWith("org.springframework.");
    }

    private static String nameOf(JavaType type) {
        return type.getRawClass().getSimpleName();
    }
}
