package dev.eventreceipts.outbound.listener;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.Nulls;
import dev.eventreceipts.At;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.outbound.listener.Shape.Property;
import java.lang.annotation.Annotation;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.NumberUtils;
import org.springframework.util.ReflectionUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.CreatorProperty;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.bean.BuilderBasedDeserializer;
import tools.jackson.databind.introspect.AnnotatedConstructor;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.LogicalType;

/** Asks Jackson at startup what it reads for a type, so that a type that it cannot read fails startup. */
final class Shapes {

    /** With one of these, a property is not read as its type alone would be. */
    private static final List<Class<? extends Annotation>> CUSTOMIZATIONS =
            List.of(JsonDeserialize.class, JsonFormat.class, JsonTypeInfo.class, JsonIgnoreProperties.class);

    private final DeserializationContext context;
    private final boolean hasKotlinModule;

    /** A class may contain itself. */
    private final Map<Visit, Shape> visited = new HashMap<>();

    private final Map<JavaType, List<Property>> propertiesByType = new LinkedHashMap<>();

    /** @param isInWhole whether an enclosing value is passed to Jackson as a whole */
    private record Visit(JavaType type, boolean isInWhole) {}

    Shapes(JsonMapper mapper) {
        try (JsonParser parser = mapper.createParser("")) {
            this.context = (DeserializationContext) parser.objectReadContext();
        }
        this.hasKotlinModule = context.getAnnotationIntrospector().allIntrospectors().stream()
                .anyMatch(each -> each.getClass().getName().startsWith("tools.jackson.module.kotlin."));
    }

    /** @throws IllegalArgumentException if the type cannot be read; the message explains the fix */
    Shape forParameter(JavaType type) {
        try {
            return forType(type, false);
        } catch (JacksonException e) {
            throw new IllegalArgumentException(
                    "Jackson cannot read %s: %s".formatted(type.toCanonical(), e.getOriginalMessage()), e);
        }
    }

    /** The properties of a class and its subtypes, as far as the parameter contains these. */
    Stream<Property> propertiesOf(Class<?> type) {
        return propertiesByType.entrySet().stream()
                .filter(entry -> entry.getKey().isTypeOrSubTypeOf(type))
                .flatMap(entry -> entry.getValue().stream());
    }

    private Shape forType(JavaType type, boolean isInWhole) {
        var visit = new Visit(type, isInWhole);
        Shape known = visited.putIfAbsent(visit, Shape.WHOLE);
        if (known != null) {
            return known;
        }
        initialize(type.getRawClass());
        Shape shape = inspect(type, isInWhole);
        visited.put(visit, shape);
        return shape;
    }

    private Shape inspect(JavaType type, boolean isInWhole) {
        ValueDeserializer<?> deserializer = unwrap(context.findContextualValueDeserializer(type, null));
        boolean isPolymorphic = context.findTypeDeserializer(type) != null;
        if (isPolymorphic) {
            DeserializationConfig config = context.getConfig();
            config.getSubtypeResolver()
                    .collectAndResolveSubtypesByTypeId(config, context.introspectClassAnnotations(type))
                    .forEach(subtype -> forType(context.constructType(subtype.getType()), true));
        }
        boolean cannotBeCreated = deserializer instanceof AbstractDeserializer
                || (deserializer instanceof BeanDeserializerBase bean && !canCreate(bean));
        Assert.isTrue(
                isPolymorphic || isInWhole || !cannotBeCreated,
                () ->
                        "Jackson cannot create a %s. Give it a constructor without parameters, a @JsonCreator or @JsonTypeInfo. If it has @JsonDeserialize or Lombok's @Jacksonized, use the annotation of Jackson 3"
                                .formatted(type.toCanonical()));
        if (deserializer instanceof BeanDeserializerBase bean) {
            return forBean(type, bean, isInWhole || isPolymorphic);
        }
        boolean isCustom = isPolymorphic
                || !PayloadMapper.isBuiltIn(deserializer)
                || context.introspectClassAnnotations(type).hasAnnotation(JsonDeserialize.class)
                || !context.getDefaultPropertyFormat(ClassUtils.resolvePrimitiveIfNecessary(type.getRawClass()))
                        .equals(context.getDefaultPropertyFormat(Object.class));
        if (type.getContentType() != null) {
            return forContainer(type, isCustom, isInWhole);
        }
        if (isCustom) {
            // The application's deserializer may delegate to Jackson, but no value would be moved for it.
            ReflectionUtils.doWithFields(
                    type.getRawClass(), field -> checkAt(field.getAnnotation(At.class), true, type, field.getName()));
            return Shape.WHOLE;
        }
        return new Shape(findScalarType(type.getRawClass(), deserializer), null, null);
    }

    /** Jackson's Kotlin module offers even the constructor of a sealed class. */
    private static boolean canCreate(BeanDeserializerBase bean) {
        ValueInstantiator creator = bean.getValueInstantiator();
        boolean usesConstructor = creator.getWithArgsCreator() instanceof AnnotatedConstructor;
        return creator.canInstantiate()
                && !(usesConstructor && bean.getValueType().isAbstract());
    }

    private Shape forContainer(JavaType type, boolean isCustom, boolean isInWhole) {
        boolean isList = type.isCollectionLikeType() || type.isArrayType();
        boolean mayBeNoArray = context.isEnabled(DeserializationFeature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
                || type.hasRawClass(byte[].class)
                || type.hasRawClass(char[].class);
        boolean isWhole = isCustom || (isList && mayBeNoArray);
        Shape content = forType(type.getContentType(), isInWhole || isWhole);
        if (isWhole) {
            return Shape.WHOLE;
        }
        return type.isReferenceType()
                ? content
                : new Shape(isList ? Field.Type.ARRAY : Field.Type.OBJECT, null, content);
    }

    private static Field.Type findScalarType(Class<?> declared, ValueDeserializer<?> deserializer) {
        Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(declared);
        if (NumberUtils.STANDARD_NUMBER_TYPES.contains(type)) {
            return deserializer.logicalType() == LogicalType.Integer ? Field.Type.INTEGER : Field.Type.NUMBER;
        }
        if (type == Boolean.class) {
            return Field.Type.BOOLEAN;
        }
        return type == String.class || type == UUID.class || type == URI.class ? Field.Type.STRING : Field.Type.ANY;
    }

    private Shape forBean(JavaType type, BeanDeserializerBase bean, boolean isInWhole) {
        Assert.isTrue(
                hasKotlinModule || !KotlinDetector.isKotlinType(type.getRawClass()),
                () -> "%s is a Kotlin class. Add the dependency tools.jackson.module:jackson-module-kotlin"
                        .formatted(type.toCanonical()));
        BeanDescription description = bean instanceof BuilderBasedDeserializer
                ? context.introspectBeanDescriptionForBuilder(
                        bean.getValueType(), context.introspectBeanDescription(type))
                : context.introspectBeanDescription(bean.getValueType());
        boolean isWhole = isInWhole || !readsOnlyItsProperties(bean, description) || hasAmbiguousNames(description);
        List<Property> properties = new ArrayList<>();
        Field.Type jsonType = readsScalars(bean.getValueInstantiator()) ? Field.Type.ANY : Field.Type.OBJECT;
        Shape shape = isWhole ? Shape.WHOLE : new Shape(jsonType, properties, null);
        visited.put(new Visit(type, isInWhole), shape);
        propertiesByType.put(type, properties);
        Map<String, String> javaNames = new HashMap<>();
        for (BeanPropertyDefinition definition : description.findProperties()) {
            javaNames.put(definition.getName(), definition.getInternalName());
            if (definition.getPrimaryMember() != null
                    && definition.getPrimaryMember().hasAnnotation(JsonUnwrapped.class)) {
                forType(definition.getPrimaryType(), true);
            }
        }
        bean.properties().forEachRemaining(property -> {
            if (!property.isIgnorable()) {
                properties.add(toProperty(
                        type, property, javaNames.getOrDefault(property.getName(), property.getName()), isWhole));
            }
        });
        return shape;
    }

    /** Of two properties with the same name in Java, one would replace the other in the projection. */
    private static boolean hasAmbiguousNames(BeanDescription description) {
        List<String> names = description.findProperties().stream()
                .filter(BeanPropertyDefinition::couldDeserialize)
                .map(BeanPropertyDefinition::getInternalName)
                .toList();
        return Set.copyOf(names).size() < names.size();
    }

    private boolean readsOnlyItsProperties(BeanDeserializerBase bean, BeanDescription description) {
        ValueInstantiator creator = bean.getValueInstantiator();
        boolean readsObjects = creator.canCreateFromObjectWith() || creator.canCreateUsingDefault();
        boolean hasOtherCreator = creator.canCreateUsingDelegate()
                || creator.canCreateUsingArrayDelegate()
                || (readsScalars(creator) && !readsObjects);
        Stream<AnnotatedMember> members = Stream.concat(
                description.findProperties().stream().map(BeanPropertyDefinition::getPrimaryMember),
                Stream.ofNullable(creator.getFromObjectArguments(context.getConfig()))
                        .flatMap(Stream::of)
                        .map(BeanProperty::getMember));
        return (bean.getClass() == BeanDeserializer.class || bean.getClass() == BuilderBasedDeserializer.class)
                && !hasOtherCreator
                && !bean.isCaseInsensitive()
                && bean.getObjectIdReader(context) == null
                && description.findAnySetterAccessor() == null
                && members.filter(Objects::nonNull).noneMatch(Shapes::readsSiblings);
    }

    /** Jackson uses each public constructor with a single string, number or boolean in this way. */
    private static boolean readsScalars(ValueInstantiator creator) {
        return creator.canCreateFromString()
                || creator.canCreateFromInt()
                || creator.canCreateFromLong()
                || creator.canCreateFromDouble()
                || creator.canCreateFromBoolean()
                || creator.canCreateFromBigDecimal()
                || creator.canCreateFromBigInteger();
    }

    private static boolean readsSiblings(AnnotatedMember member) {
        JsonTypeInfo typeInfo = member.getAnnotation(JsonTypeInfo.class);
        return member.hasAnnotation(JsonUnwrapped.class)
                || member.hasAnnotation(JsonAnySetter.class)
                || (typeInfo != null && typeInfo.include() == JsonTypeInfo.As.EXTERNAL_PROPERTY);
    }

    private Property toProperty(JavaType owner, SettableBeanProperty property, String name, boolean isInWhole) {
        var field = ReflectionUtils.findField(owner.getRawClass(), name); // A builder lacks the field's annotations.
        At at = field != null && field.isAnnotationPresent(At.class)
                ? field.getAnnotation(At.class)
                : property.getAnnotation(At.class);
        checkAt(at, isInWhole, owner, name);
        List<PropertyName> aliases = property.findAliases(context.getConfig());
        Assert.isTrue(
                at == null || aliases.isEmpty(),
                () -> "%s.%s has both @At and @JsonAlias. List all its locations in @At"
                        .formatted(owner.getRawClass().getSimpleName(), name));
        Stream<JsonPointer> places = at != null
                ? Stream.of(at.value()).map(JsonPointer::compile)
                : Stream.concat(Stream.of(property.getName()), aliases.stream().map(PropertyName::getSimpleName))
                        .map(JsonPointer.empty()::appendProperty);
        boolean rejectsNull = property.getMetadata().getValueNulls() == Nulls.FAIL
                || KotlinDetector.isKotlinType(owner.getRawClass());
        boolean isRequired = property instanceof CreatorProperty && property.isRequired() && rejectsNull;
        return new Property(
                name, property.getName(), places.toList(), at != null, isRequired, forProperty(property, isInWhole));
    }

    private Shape forProperty(SettableBeanProperty property, boolean isInWhole) {
        boolean isCustom = CUSTOMIZATIONS.stream().anyMatch(annotation -> property.getAnnotation(annotation) != null)
                || (property.hasValueDeserializer()
                        && !PayloadMapper.isBuiltIn(unwrap(property.getValueDeserializer())));
        if (!isCustom) {
            return forType(property.getType(), isInWhole);
        }
        try {
            forType(property.getType(), true);
        } catch (JacksonException e) {
            // The property has its own deserializer, so Jackson need not be able to read the type.
        }
        return Shape.WHOLE;
    }

    private static void checkAt(@Nullable At at, boolean isInWhole, JavaType owner, String name) {
        if (at == null) {
            return;
        }
        String label = "@At on %s.%s".formatted(owner.getRawClass().getSimpleName(), name);
        Assert.isTrue(
                at.value().length > 0 && Stream.of(at.value()).allMatch(text -> text.isEmpty() || text.startsWith("/")),
                label + " must have JSON Pointers, such as \"/data/object/id\"");
        Assert.isTrue(
                !isInWhole,
                label
                        + " is inside a value that Jackson reads as a whole, such as a polymorphic type. Move it to a plain record around that value."
                        + " Jackson also reads objects as a whole with ACCEPT_CASE_INSENSITIVE_PROPERTIES, and lists with ACCEPT_SINGLE_VALUE_AS_ARRAY");
    }

    /** Removes only the receiver's own wrappers, because one of the application may read anything. */
    private static ValueDeserializer<?> unwrap(ValueDeserializer<?> deserializer) {
        boolean isOwn = deserializer instanceof ExactValues.Exact || deserializer instanceof Validation.Validating;
        return isOwn ? deserializer.getDelegatee() : deserializer;
    }

    /** Runs static initializers at startup, because one that fails would otherwise reject every event. */
    private static void initialize(Class<?> type) {
        try {
            if (!type.isPrimitive()) {
                Class.forName(type.getName(), true, type.getClassLoader());
            }
        } catch (ClassNotFoundException | LinkageError e) {
            throw new IllegalArgumentException(
                    "the static initialization of %s fails with %s"
                            .formatted(type.getSimpleName(), NestedExceptionUtils.getMostSpecificCause(e)),
                    e);
        }
    }
}
