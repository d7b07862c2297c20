package dev.eventreceipts.listener;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.eventreceipts.At;
import dev.eventreceipts.listener.RecordShape.Component;
import dev.eventreceipts.webhook.PayloadStyle;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.Nullness;
import org.springframework.core.ResolvableType;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/** Derives the shapes of a listener's record and of all types in it. Used once, at the start. */
final class Shapes {

    private static final String SUPPORTED = "a record, List, Set, Map<String, …>, Optional, an enum, String, boolean,"
            + " short, int, long, double, BigDecimal, Instant, OffsetDateTime, LocalDate, UUID, URI or Jackson 3's JsonNode";

    private final PayloadStyle style;

    /** By the name of the type with its type arguments. A record may contain itself. */
    private final Map<String, RecordShape> records = new HashMap<>();

    Shapes(PayloadStyle style) {
        this.style = style;
    }

    /** Whether a class is a record, or a Kotlin class with a primary constructor. */
    static boolean isRecord(Class<?> type) {
        return type.isRecord() || (!type.isEnum() && BeanUtils.findPrimaryConstructor(type) != null);
    }

    /** @throws IllegalArgumentException if a component cannot be read; the message names it and the cure */
    RecordShape forRecord(ResolvableType type) {
        RecordShape known = records.get(type.toString());
        if (known != null) {
            return known;
        }
        Class<?> recordClass = type.toClass();
        Constructor<?> constructor = BeanUtils.getResolvableConstructor(recordClass);
        String[] names;
        if (recordClass.isRecord()) {
            RecordComponent[] components = recordClass.getRecordComponents();
            names = Stream.of(components).map(RecordComponent::getName).toArray(String[]::new);
        } else {
            names = BeanUtils.getParameterNames(constructor);
        }
        RecordShape shape = new RecordShape(constructor);
        records.put(type.toString(), shape);
        for (int i = 0; i < names.length; i++) {
            shape.add(component(type, names[i], constructor.getParameters()[i]));
        }
        return shape;
    }

    /** Java puts a component's annotations on its field. Kotlin puts them on the parameter, unless told otherwise. */
    private Component component(ResolvableType owner, String name, Parameter parameter) {
        String label = owner.toClass().getSimpleName() + "." + name;
        Field field = ReflectionUtils.findField(owner.toClass(), name);
        ResolvableType type = ResolvableType.forType(parameter.getParameterizedType(), owner);
        Shape shape = forType(type, field == null ? parameter.getAnnotatedType() : field.getAnnotatedType(), label);
        boolean isNullable = Nullness.forParameter(parameter) == Nullness.NULLABLE
                || (field != null && Nullness.forField(field) == Nullness.NULLABLE);
        Assert.isTrue(
                !isNullable || !type.toClass().isPrimitive(),
                () -> "%s is a primitive and cannot be null. Use its wrapper, such as Long".formatted(label));

        JsonProperty property = findAnnotation(JsonProperty.class, parameter, field);
        boolean isRenamed = property != null && !property.value().isEmpty();
        String member = isRenamed
                ? Objects.requireNonNull(property).value()
                : style.names().translate(name);
        At at = findAnnotation(At.class, parameter, field);
        return new Component(
                name, member, at == null ? List.of() : pointers(at, label), isNullable ? orNull(shape) : shape);
    }

    private static <A extends Annotation> @Nullable A findAnnotation(
            Class<A> type, Parameter parameter, @Nullable Field field) {
        A annotation = parameter.getAnnotation(type);
        return annotation != null || field == null ? annotation : field.getAnnotation(type);
    }

    private static List<JsonPointer> pointers(At at, String label) {
        Assert.isTrue(
                at.value().length > 0 && Stream.of(at.value()).allMatch(text -> text.isEmpty() || text.startsWith("/")),
                () -> "@At on %s must have JSON Pointers, such as \"/data/object/id\"".formatted(label));
        return Stream.of(at.value()).map(JsonPointer::compile).toList();
    }

    private static Shape orNull(Shape shape) {
        return shape instanceof OptionalShape ? shape : new OptionalShape(shape, false);
    }

    /** @param annotated the same type as written, with the annotations of its type arguments */
    private Shape forType(ResolvableType type, AnnotatedType annotated, String label) {
        Class<?> raw = type.toClass();
        Shape scalar = ScalarShape.find(raw, style.times());
        if (scalar != null) {
            return scalar;
        }
        if (raw == Optional.class) {
            return new OptionalShape(forTypeArgument(type, annotated, 0, label), true);
        }
        if (raw == List.class || raw == Collection.class || raw == Set.class) {
            return new ListShape(forTypeArgument(type, annotated, 0, label), raw == Set.class);
        }
        if (raw == Map.class && type.resolveGeneric(0) == String.class) {
            return new MapShape(forTypeArgument(type, annotated, 1, label));
        }
        Assert.isTrue(
                isRecord(raw),
                () -> "%s has the type %s, which cannot be read. Use %s".formatted(label, type, SUPPORTED));
        return forRecord(type);
    }

    private Shape forTypeArgument(ResolvableType type, AnnotatedType annotated, int index, String label) {
        ResolvableType argument = type.getGeneric(index);
        if (!(annotated instanceof AnnotatedParameterizedType parameterized)) { // a type variable, or a raw type
            return forType(argument, annotated, label);
        }
        AnnotatedType written = parameterized.getAnnotatedActualTypeArguments()[index];
        Shape shape = forType(argument, written, label);
        // Map<String, Object> and List<JsonNode> stand for any JSON, which includes null.
        boolean isAnyJson = argument.toClass() == Object.class || argument.toClass() == JsonNode.class;
        return isAnyJson || written.isAnnotationPresent(Nullable.class) ? orNull(shape) : shape;
    }
}
