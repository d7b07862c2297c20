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
import dev.eventreceipts.support.host.Host;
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
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.introspect.AnnotatedConstructor;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.LogicalType;

/**
 * Creates the {@link Shape} of a type by inspecting Jackson's deserializers. This happens at startup, so a type that
 * Jackson cannot read fails startup.
 */
final class ShapeFactory {

    /** The annotations that make Jackson read a property differently from other values of its type. */
    private static final List<Class<? extends Annotation>> CUSTOMIZATIONS =
            List.of(JsonDeserialize.class, JsonFormat.class, JsonTypeInfo.class, JsonIgnoreProperties.class);

    private static final Set<Class<?>> STRING_TYPES = Set.of(String.class, UUID.class, URI.class);

    private final DeserializationContext context;
    private final boolean hasKotlinModule;
    private final Jackson2Check jackson2Check;
    private final JavaBeanRule beanRule;
    private final TypeIndex index;

    /** The shapes of the types visited so far. They end the recursion if a class contains itself. */
    private final Map<Visit, Shape> visited = new HashMap<>();

    private final Map<JavaType, List<Property>> propertiesByType = new LinkedHashMap<>();

    /** How a value reaches Jackson. */
    private enum Reading {
        /** Its {@link Shape} selects the parts that Jackson gets. */
        SELECTED,
        /** Jackson gets it unchanged, because it is passed as a whole, or is inside a value that is. */
        WHOLE,
        /** A deserializer or converter of the application gets it unchanged, and may not call Jackson for it. */
        CUSTOM;

        Reading unselected() {
            return this == SELECTED ? WHOLE : this;
        }
    }

    private record Visit(JavaType type, Reading reading) {}

    /** @param index gets the types that the factory visits */
    ShapeFactory(JsonMapper mapper, Host host, JavaBeanRule beanRule, TypeIndex index) {
        this.beanRule = beanRule;
        this.index = index;
        try (JsonParser parser = mapper.createParser("")) {
            this.context = (DeserializationContext) parser.objectReadContext();
        }
        this.hasKotlinModule = context.getAnnotationIntrospector().allIntrospectors().stream()
                .anyMatch(each -> each.getClass().getName().startsWith("tools.jackson.module.kotlin."));
        this.jackson2Check = new Jackson2Check(context, host);
    }

    /** @throws IllegalArgumentException if the type cannot be read; the message explains the fix */
    Shape forParameter(JavaType type) {
        try {
            return forType(type, Reading.SELECTED);
        } catch (JacksonException e) {
            throw new IllegalArgumentException(
                    "Jackson cannot read %s: %s".formatted(type.toCanonical(), e.getOriginalMessage()), e);
        } finally {
            // This replaces any other failure, because an ignored deserializer is its likely cause.
            jackson2Check.requireNoProblems();
        }
    }

    /** The properties of a class and its subtypes, limited to the types that occur in the listener's parameter. */
    Stream<Property> propertiesOf(Class<?> type) {
        return propertiesByType.entrySet().stream()
                .filter(entry -> entry.getKey().isTypeOrSubTypeOf(type))
                .flatMap(entry -> entry.getValue().stream());
    }

    boolean isPolymorphic(JavaType type) {
        return context.findTypeDeserializer(type) != null;
    }

    private Shape forType(JavaType type, Reading reading) {
        var visit = new Visit(type, reading);
        Shape known = visited.putIfAbsent(visit, Shape.WHOLE);
        if (known != null) {
            return known;
        }
        initialize(type.getRawClass());
        try {
            Shape shape = inspect(type, reading);
            visited.put(visit, shape);
            return shape;
        } catch (IllegalArgumentException | JacksonException e) {
            // The failure would name an internal part of the generated class, which nobody can change.
            if (reading == Reading.SELECTED) {
                refuseProtobuf(type);
            }
            throw e;
        }
    }

    private static void refuseProtobuf(JavaType type) {
        Assert.isTrue(
                !isOfProtobuf(type.getRawClass()),
                () ->
                        "%s is a Protobuf class, which Jackson cannot read. Take a record with the fields that you need instead, and a type such as Instant or byte[] for a Timestamp or a ByteString"
                                .formatted(type.toCanonical()));
    }

    private static boolean isOfProtobuf(Class<?> type) {
        return Stream.concat(Stream.of(type), ClassUtils.getAllInterfacesForClassAsSet(type).stream())
                .anyMatch(each -> each.getName().startsWith("com.google.protobuf."));
    }

    private Shape inspect(JavaType type, Reading enclosing) {
        ValueDeserializer<?> deserializer = unwrap(context.findContextualValueDeserializer(type, null));
        if (enclosing != Reading.CUSTOM) {
            jackson2Check.checkType(type);
            // Jackson would find no setters in a generated message, and would create an empty one.
            if (deserializer instanceof AbstractDeserializer
                    || (deserializer instanceof BeanDeserializerBase bean
                            && !hasOtherCreator(bean.getValueInstantiator()))) {
                refuseProtobuf(type);
            }
        }
        boolean isPolymorphic = isPolymorphic(type);
        if (isPolymorphic) {
            index.addPolymorphicType(type, context.findTypeDeserializer(type));
            inspectSubtypes(type, enclosing.unselected());
        }
        Reading reading = isPolymorphic ? enclosing.unselected() : enclosing;
        Assert.isTrue(
                reading != Reading.SELECTED || canCreate(deserializer),
                () ->
                        "Jackson cannot create a %s. Give it a constructor without parameters, a @JsonCreator or @JsonTypeInfo. If it has @JsonDeserialize or Lombok's @Jacksonized, use the annotation of Jackson 3"
                                .formatted(type.toCanonical()));
        if (deserializer instanceof BeanDeserializerBase bean) {
            return forBean(type, bean, reading);
        }
        boolean isCustom = isPolymorphic || isCustomized(type, deserializer);
        if (type.getContentType() != null) {
            if (!isCustom) {
                index.addContainer(type);
            }
            return isCustom ? forWholeContainer(type, reading) : forContainer(type, reading);
        }
        if (isCustom) {
            // Reject @At here. The application's deserializer may delegate to Jackson, but it gets the value unchanged,
            // so the annotation would have no effect.
            ReflectionUtils.doWithFields(
                    type.getRawClass(),
                    field -> checkAt(field.getAnnotation(At.class), Reading.WHOLE, type, field.getName()));
            return Shape.WHOLE;
        }
        if (deserializer instanceof EnumDeserializer && !hasJsonValue(type)) {
            return new Shape(Field.Type.STRING, null, null);
        }
        return new Shape(findScalarType(type.getRawClass(), deserializer), null, null);
    }

    /** Whether the type chooses its own JSON value, with which an enum may be a number. */
    private boolean hasJsonValue(JavaType type) {
        return context.introspectBeanDescription(type).findJsonValueAccessor() != null;
    }

    private void inspectSubtypes(JavaType type, Reading reading) {
        DeserializationConfig config = context.getConfig();
        config.getSubtypeResolver()
                .collectAndResolveSubtypesByTypeId(config, context.introspectClassAnnotations(type))
                .forEach(subtype -> forType(context.constructType(subtype.getType()), reading));
        Class<?> fallback = context.findTypeDeserializer(type).getDefaultImpl();
        if (fallback != null) {
            forType(context.constructType(fallback), reading);
        }
    }

    private static boolean canCreate(ValueDeserializer<?> deserializer) {
        if (!(deserializer instanceof BeanDeserializerBase bean)) {
            return !(deserializer instanceof AbstractDeserializer);
        }
        ValueInstantiator creator = bean.getValueInstantiator();
        // Jackson's Kotlin module offers even the constructor of a sealed class.
        boolean constructsAbstractClass = creator.getWithArgsCreator() instanceof AnnotatedConstructor
                && bean.getValueType().isAbstract();
        return creator.canInstantiate() && !constructsAbstractClass;
    }

    /** Whether the application has changed how Jackson reads this type. */
    private boolean isCustomized(JavaType type, ValueDeserializer<?> deserializer) {
        return !PayloadMapper.isBuiltIn(deserializer)
                || context.introspectClassAnnotations(type).hasAnnotation(JsonDeserialize.class)
                || hasOwnFormat(type);
    }

    private boolean hasOwnFormat(JavaType type) {
        Class<?> boxed = ClassUtils.resolvePrimitiveIfNecessary(type.getRawClass());
        return !context.getDefaultPropertyFormat(boxed).equals(context.getDefaultPropertyFormat(Object.class));
    }

    private Shape forContainer(JavaType type, Reading reading) {
        boolean isList = type.isCollectionLikeType() || type.isArrayType();
        if (isList && acceptsOtherValuesThanArrays(type)) {
            return forWholeContainer(type, reading);
        }
        Shape content = forType(type.getContentType(), reading);
        if (type.isReferenceType()) {
            return content;
        }
        return new Shape(isList ? Field.Type.ARRAY : Field.Type.OBJECT, null, content);
    }

    /** Returns the shape of a container that Jackson gets unchanged. The type of its content is still validated. */
    private Shape forWholeContainer(JavaType type, Reading reading) {
        forType(type.getContentType(), reading.unselected());
        return Shape.WHOLE;
    }

    private boolean acceptsOtherValuesThanArrays(JavaType list) {
        return context.isEnabled(DeserializationFeature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
                || list.hasRawClass(byte[].class)
                || list.hasRawClass(char[].class);
    }

    private static Field.Type findScalarType(Class<?> declared, ValueDeserializer<?> deserializer) {
        Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(declared);
        if (NumberUtils.STANDARD_NUMBER_TYPES.contains(type)) {
            return deserializer.logicalType() == LogicalType.Integer ? Field.Type.INTEGER : Field.Type.NUMBER;
        }
        if (type == Boolean.class) {
            return Field.Type.BOOLEAN;
        }
        return STRING_TYPES.contains(type) ? Field.Type.STRING : Field.Type.ANY;
    }

    private Shape forBean(JavaType type, BeanDeserializerBase bean, Reading enclosing) {
        Assert.isTrue(
                hasKotlinModule || !KotlinDetector.isKotlinType(type.getRawClass()),
                () -> "%s is a Kotlin class. Add the dependency tools.jackson.module:jackson-module-kotlin"
                        .formatted(type.toCanonical()));
        BeanDescription description = describe(type, bean);
        if (enclosing != Reading.CUSTOM) {
            jackson2Check.checkNaming(description.getClassInfo());
            jackson2Check.checkFields(description);
        }
        boolean isSelected = enclosing == Reading.SELECTED && canSelectProperties(bean, description);
        Reading reading = isSelected ? Reading.SELECTED : enclosing.unselected();
        List<Property> properties = new ArrayList<>();
        Field.Type jsonType = readsScalars(bean.getValueInstantiator()) ? Field.Type.ANY : Field.Type.OBJECT;
        Shape shape = isSelected ? new Shape(jsonType, properties, null) : Shape.WHOLE;
        visited.put(new Visit(type, enclosing), shape);
        propertiesByType.put(type, properties);
        Map<String, String> javaNames = new HashMap<>();
        List<JavaType> unwrapped = new ArrayList<>();
        for (BeanPropertyDefinition definition : description.findProperties()) {
            javaNames.put(definition.getName(), definition.getInternalName());
            if (definition.getPrimaryMember() != null
                    && definition.getPrimaryMember().hasAnnotation(JsonUnwrapped.class)) {
                forType(definition.getPrimaryType(), reading.unselected());
                JsonUnwrapped names = definition.getPrimaryMember().getAnnotation(JsonUnwrapped.class);
                if (names.enabled()
                        && names.prefix().isEmpty()
                        && names.suffix().isEmpty()) {
                    unwrapped.add(definition.getPrimaryType());
                }
            }
        }
        inspectOtherMembers(type, bean.getValueInstantiator(), description, reading);
        List<JavaBeanProperty> declared = new ArrayList<>();
        bean.properties().forEachRemaining(property -> {
            if (!property.isIgnorable()) {
                String javaName = javaNames.getOrDefault(property.getName(), property.getName());
                declared.add(new JavaBeanProperty(type.getRawClass(), javaName, property));
            }
        });
        Map<String, JavaBeanRule.Demand> required = beanRule.findRequired(type.getRawClass(), declared, bean, context);
        declared.forEach(each -> properties.add(toProperty(
                type, each.jackson(), each.name(), required.get(each.jackson().getName()), reading)));
        if (!hasOtherCreator(bean.getValueInstantiator())) {
            index.addBean(type, new TypeIndex.Bean(properties, unwrapped, bean.isCaseInsensitive()));
        }
        return shape;
    }

    /** Inspects the members that get values without being properties: a delegating creator, and an any-setter. */
    private void inspectOtherMembers(
            JavaType owner, ValueInstantiator creator, BeanDescription description, Reading reading) {
        String ownerName = owner.getRawClass().getSimpleName();
        Stream.of(creator.getDelegateCreator(), creator.getArrayDelegateCreator())
                .filter(delegating -> delegating != null && delegating.getParameterCount() == 1)
                .map(delegating -> delegating.getParameter(0))
                .forEach(parameter ->
                        forWholeMember(parameter, parameter.getType(), "the creator of " + ownerName, reading));
        AnnotatedMember anySetter = description.findAnySetterAccessor();
        if (anySetter != null) {
            JavaType type =
                    anySetter instanceof AnnotatedMethod method ? method.getParameterType(1) : anySetter.getType();
            forWholeMember(anySetter, type, ownerName + "." + anySetter.getName(), reading);
        }
    }

    private BeanDescription describe(JavaType type, BeanDeserializerBase bean) {
        if (bean instanceof BuilderBasedDeserializer) {
            return context.introspectBeanDescriptionForBuilder(
                    bean.getValueType(), context.introspectBeanDescription(type));
        }
        return context.introspectBeanDescription(bean.getValueType());
    }

    private boolean canSelectProperties(BeanDeserializerBase bean, BeanDescription description) {
        return readsOnlyItsProperties(bean, description) && !hasAmbiguousNames(description);
    }

    /** Whether two properties have the same name in Java, so that one would overwrite the other in the receipt. */
    private static boolean hasAmbiguousNames(BeanDescription description) {
        List<String> names = description.findProperties().stream()
                .filter(BeanPropertyDefinition::couldDeserialize)
                .map(BeanPropertyDefinition::getInternalName)
                .toList();
        return Set.copyOf(names).size() < names.size();
    }

    private boolean readsOnlyItsProperties(BeanDeserializerBase bean, BeanDescription description) {
        ValueInstantiator creator = bean.getValueInstantiator();
        return isOrdinary(bean) && !hasOtherCreator(creator) && !readsUndeclaredMembers(creator, description);
    }

    /** Whether it is Jackson's usual deserializer, which finds each property by its exact name. */
    private boolean isOrdinary(BeanDeserializerBase bean) {
        boolean hasUsualClass =
                bean.getClass() == BeanDeserializer.class || bean.getClass() == BuilderBasedDeserializer.class;
        return hasUsualClass && !bean.isCaseInsensitive() && bean.getObjectIdReader(context) == null;
    }

    /** Whether the object is created from something other than its properties. */
    private static boolean hasOtherCreator(ValueInstantiator creator) {
        boolean delegates = creator.canCreateUsingDelegate() || creator.canCreateUsingArrayDelegate();
        boolean readsObjects = creator.canCreateFromObjectWith() || creator.canCreateUsingDefault();
        boolean readsOnlyScalars = readsScalars(creator) && !readsObjects;
        return delegates || readsOnlyScalars;
    }

    private boolean readsUndeclaredMembers(ValueInstantiator creator, BeanDescription description) {
        if (description.findAnySetterAccessor() != null) {
            return true;
        }
        Stream<AnnotatedMember> members = Stream.concat(
                description.findProperties().stream().map(BeanPropertyDefinition::getPrimaryMember),
                Stream.ofNullable(creator.getFromObjectArguments(context.getConfig()))
                        .flatMap(Stream::of)
                        .map(BeanProperty::getMember));
        return members.filter(Objects::nonNull).anyMatch(ShapeFactory::readsSiblings);
    }

    /**
     * Whether Jackson can create the object from a scalar. Jackson uses any public constructor with a single string,
     * number or boolean parameter for that.
     */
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

    private Property toProperty(
            JavaType owner,
            SettableBeanProperty property,
            String name,
            JavaBeanRule.@Nullable Demand inBean,
            Reading reading) {
        At at = atAnnotationOf(owner, property, name);
        checkAt(at, reading, owner, name);
        List<PropertyName> aliases = property.findAliases(context.getConfig());
        Assert.isTrue(
                at == null || aliases.isEmpty(),
                () -> "%s.%s has both @At and @JsonAlias. List all its locations in @At"
                        .formatted(owner.getRawClass().getSimpleName(), name));
        Stream<JsonPointer> pointers = at != null
                ? Stream.of(at.value()).map(JsonPointer::compile)
                : Stream.concat(Stream.of(property.getName()), aliases.stream().map(PropertyName::getSimpleName))
                        .map(JsonPointer.empty()::appendProperty);
        boolean rejectsNull = property.getMetadata().getValueNulls() == Nulls.FAIL
                || KotlinDetector.isKotlinType(owner.getRawClass());
        boolean isRequired = property instanceof CreatorProperty && property.isRequired() && rejectsNull;
        Shape shape = forProperty(property, owner.getRawClass().getSimpleName() + "." + name, reading);
        JavaType type = hasOwnWayToRead(property) ? null : property.getType();
        return new Property(name, property.getName(), pointers.toList(), at != null, isRequired, inBean, type, shape);
    }

    /** Whether the property may read other members than its type does, or read them under other names. */
    private static boolean hasOwnWayToRead(SettableBeanProperty property) {
        JsonIgnoreProperties ignored = property.getAnnotation(JsonIgnoreProperties.class);
        JsonFormat format = property.getAnnotation(JsonFormat.class);
        return hasOwnDeserializer(property)
                || property.getAnnotation(JsonDeserialize.class) != null
                || property.getAnnotation(JsonTypeInfo.class) != null
                || (ignored != null && ignored.value().length > 0)
                || (format != null
                        && !Stream.of(format.with()).allMatch(JsonFormat.Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY::equals));
    }

    private static @Nullable At atAnnotationOf(JavaType owner, SettableBeanProperty property, String name) {
        var field = ReflectionUtils.findField(owner.getRawClass(), name); // A builder lacks the field's annotations.
        if (field != null && field.isAnnotationPresent(At.class)) {
            return field.getAnnotation(At.class);
        }
        return property.getAnnotation(At.class);
    }

    private Shape forProperty(SettableBeanProperty property, String location, Reading reading) {
        AnnotatedMember member = property.getMember();
        if (member == null) { // the id that @JsonIdentityInfo generates
            return forType(property.getType(), reading);
        }
        boolean hasCustomization =
                CUSTOMIZATIONS.stream().anyMatch(annotation -> property.getAnnotation(annotation) != null);
        if (hasCustomization || hasOwnDeserializer(property)) {
            return forWholeMember(member, property.getType(), location, reading);
        }
        checkJackson2(member, property.getType(), location, reading);
        return forType(property.getType(), reading);
    }

    /**
     * Returns the shape of a member whose value Jackson gets unchanged. Its type is still validated.
     *
     * @param location names the member in messages, such as {@code Order.amount}
     */
    private Shape forWholeMember(AnnotatedMember member, JavaType type, String location, Reading reading) {
        try {
            checkJackson2(member, type, location, reading);
            Reading inner = Jackson2Check.delegatesToApplication(member) ? Reading.CUSTOM : reading.unselected();
            Stream.ofNullable(context.getAnnotationIntrospector().findSubtypes(context.getConfig(), member))
                    .flatMap(List::stream)
                    .forEach(subtype -> forType(context.constructType(subtype.getType()), inner));
            forType(type, inner);
        } catch (JacksonException _) {
            // The member has its own deserializer, so Jackson need not be able to read the type.
        }
        return Shape.WHOLE;
    }

    private void checkJackson2(AnnotatedMember member, JavaType type, String location, Reading reading) {
        if (reading != Reading.CUSTOM) {
            jackson2Check.checkDeserialize(member, type, location);
        }
    }

    private static boolean hasOwnDeserializer(SettableBeanProperty property) {
        return property.hasValueDeserializer() && !PayloadMapper.isBuiltIn(unwrap(property.getValueDeserializer()));
    }

    private static void checkAt(@Nullable At at, Reading reading, JavaType owner, String name) {
        if (at == null) {
            return;
        }
        String label = "@At on %s.%s".formatted(owner.getRawClass().getSimpleName(), name);
        Assert.isTrue(
                at.value().length > 0 && Stream.of(at.value()).allMatch(ShapeFactory::isJsonPointer),
                label + " must have JSON Pointers, such as \"/data/object/id\"");
        Assert.isTrue(
                reading == Reading.SELECTED,
                label
                        + " is inside a value that Jackson reads as a whole, such as a polymorphic type. Move it to a plain record around that value."
                        + " Jackson also reads lists as a whole with ACCEPT_SINGLE_VALUE_AS_ARRAY, and objects with ACCEPT_CASE_INSENSITIVE_PROPERTIES."
                        + " For names such as OrderId, annotate each record with @JsonNaming(UpperCamelCaseStrategy.class) instead of that setting");
    }

    private static boolean isJsonPointer(String value) {
        return value.isEmpty() || value.startsWith("/");
    }

    /**
     * Removes this library's wrapper from a deserializer. The application's wrappers are kept, because they may read
     * any part of the value.
     */
    static ValueDeserializer<?> unwrap(ValueDeserializer<?> deserializer) {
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
