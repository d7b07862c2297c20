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
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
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
 * application's own classes, these are all that have a field and no initial value, and are neither nullable nor
 * {@code Optional}. A class that marks some properties as required has thereby said that its other references are
 * optional. A primitive stays required, because 0 and false are plausible values.
 */
final class JavaBeanRule {

    static final String ADVICE =
            "If the producer has renamed it, add @JsonAlias with the new name. If the producer omits it,"
                    + " annotate it with org.jspecify.annotations.Nullable, and replace a primitive type with its wrapper, such as Long;"
                    + " an initial value of 0, false or null does not count, nor does one that a constructor overwrites";

    private static final List<String> PRESENCE_CONSTRAINTS = Stream.of("NotNull", "NotBlank", "NotEmpty")
            .map("jakarta.validation.constraints."::concat)
            .toList();

    /** The first two parts of a package, or three if many owners share the first two, as in io.github or uk.co. */
    private static final Pattern ORGANIZATION =
            Pattern.compile("^((?:\\w+\\.git(?:hub|lab)|\\w\\w\\.(?:com?|org|net|gov|ac|edu)|\\w+)\\.\\w+).*");

    /** What a field's name may have before that of its property, as in isPaid, mAmount and _amount. */
    private static final Pattern FIELD_PREFIX = Pattern.compile("^(is|[a-z])(?=[A-Z_])");

    private final List<String> ownPackages = new ArrayList<>();

    /**
     * An event must mention a property.
     *
     * @param needsValue whether a null is not enough
     * @param synonyms the JSON names of other properties that set the same field, and that may be mentioned instead
     */
    record Demand(boolean needsValue, List<String> synonyms) {}

    /**
     * @param listener its organization's classes are the application's own, like those of the packages that Spring Boot
     *     scans
     */
    JavaBeanRule(Host host, Class<?> listener) {
        ownPackages.add(listener.getPackageName());
        if (AutoConfigurationPackages.has(host.context())) {
            ownPackages.addAll(AutoConfigurationPackages.get(host.context()));
        }
        ownPackages.replaceAll(name -> ORGANIZATION.matcher(name).replaceFirst("$1"));
    }

    /** A property, with the name that it has in Java and the class that the listener gets. */
    record BeanProperty(Class<?> owner, String name, SettableBeanProperty jackson) {

        /** The field behind the property; null if there is none, as for a convenience setter. */
        private @Nullable Field fieldIn(Class<?> type) {
            if (jackson.getMember().getMember() instanceof Field own
                    && own.getDeclaringClass().isAssignableFrom(type)) {
                return own;
            }
            List<Field> fields = new ArrayList<>();
            ReflectionUtils.doWithFields(type, fields::add, field -> !Modifier.isStatic(field.getModifiers()));
            return Stream.<Predicate<String>>of(
                            name::equals,
                            this::isSpelt,
                            field -> isSpelt(FIELD_PREFIX.matcher(field).replaceFirst("")))
                    .flatMap(test -> fields.stream().filter(field -> test.test(field.getName())))
                    .findFirst()
                    .orElse(null);
        }

        private boolean isSpelt(String field) {
            return field.replace("_", "").equalsIgnoreCase(name.replace("_", ""));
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

        /**
         * Whether the property is required even in a class that marks some, and nothing else would notice its absence.
         * Jackson ignores {@code required} on a setter, and a primitive always meets {@code @NotNull}.
         */
        private boolean isRequiredDespiteMarks() {
            return jackson.getType().isPrimitive() || (jackson.isRequired() && !hasPresenceConstraint());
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
            boolean isSingular = !owner.isInstance(sample)
                    && ReflectionUtils.findMethod(sample.getClass(), "clear" + StringUtils.capitalize(name)) != null;
            if (isSingular || ReflectionUtils.findField(sample.getClass(), name + "$set") != null) {
                return true; // Lombok's @Singular and @Builder.Default
            }
            Field field = fieldIn(sample.getClass());
            if (field == null && owner.isInstance(sample)) {
                return getters().anyMatch(getter -> returnsValue(getter, sample));
            }
            if (field == null || !field.trySetAccessible()) {
                return false;
            }
            return !Objects.equals(ReflectionUtils.getField(field, sample), zeroOf(field.getType()));
        }
    }

    /**
     * Returns the required properties by their JSON names. Those of other constructors follow {@link PayloadMapper}.
     */
    Map<String, Demand> findRequired(
            Class<?> owner, List<BeanProperty> properties, BeanDeserializerBase bean, DeserializationContext context) {
        if (!isOwn(owner) || KotlinDetector.isKotlinType(owner)) {
            return Map.of();
        }
        boolean isJavaBean = !owner.isRecord() && ClassUtils.hasConstructor(owner);
        List<BeanProperty> candidates = properties.stream()
                .filter(each -> each.jackson().getMember() != null)
                .filter(each -> isJavaBean || !(each.jackson() instanceof CreatorProperty))
                .toList();
        Object sample = candidates.isEmpty() ? null : createSample(bean.getValueInstantiator(), context);
        if (sample == null) {
            return Map.of();
        }
        boolean marksProperties = candidates.stream().anyMatch(BeanProperty::isMarked);
        Map<String, Demand> required = new HashMap<>();
        for (List<BeanProperty> setters : groupByField(owner, candidates, sample)) {
            BeanProperty first = setters.getFirst();
            if (isOwn(first.jackson().getMember().getDeclaringClass())
                    && (!marksProperties || first.isRequiredDespiteMarks())
                    && setters.stream().noneMatch(each -> each.isDeclaredOptional() || each.hasInitialValue(sample))) {
                List<String> synonyms = setters.stream()
                        .skip(1)
                        .map(each -> each.jackson().getName())
                        .toList();
                boolean needsValue =
                        first.isMarked() || first.jackson().getType().isPrimitive();
                required.put(first.jackson().getName(), new Demand(needsValue && synonyms.isEmpty(), synonyms));
            }
        }
        return Map.copyOf(required);
    }

    /**
     * Groups the properties that set one field, the field's namesake first. It leaves out those without a lasting
     * field.
     */
    private static List<List<BeanProperty>> groupByField(Class<?> owner, List<BeanProperty> properties, Object sample) {
        Map<Field, List<BeanProperty>> byField = new HashMap<>();
        List<BeanProperty> unmatched = new ArrayList<>();
        for (BeanProperty each : properties) {
            Field field = Optional.ofNullable(each.fieldIn(owner)).orElseGet(() -> each.fieldIn(sample.getClass()));
            if (field == null) {
                unmatched.add(each);
            } else if (!Modifier.isTransient(field.getModifiers())) {
                List<BeanProperty> setters = byField.computeIfAbsent(field, _ -> new ArrayList<>());
                setters.add(field.getName().equals(each.name()) ? 0 : setters.size(), each);
            }
        }
        // A getter and a setter can hide a field of any name, if no other property accounts for it.
        List<Class<?>> hidden = new ArrayList<>();
        ReflectionUtils.doWithFields(
                owner,
                field -> hidden.add(field.getType()),
                field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT | Modifier.FINAL)) == 0
                        && !byField.containsKey(field));
        unmatched.removeIf(each -> each.getters().noneMatch(getter -> hidden.contains(getter.getReturnType())));
        return Stream.concat(byField.values().stream(), unmatched.stream().map(List::of))
                .toList();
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

    private static boolean returnsValue(Method getter, Object sample) {
        try {
            return getter.trySetAccessible() && !Objects.equals(getter.invoke(sample), zeroOf(getter.getReturnType()));
        } catch (ReflectiveOperationException _) { // The getter needs the value that is missing.
            return false;
        }
    }

    private static @Nullable Object zeroOf(Class<?> type) {
        return Array.get(Array.newInstance(type, 1), 0);
    }
}
