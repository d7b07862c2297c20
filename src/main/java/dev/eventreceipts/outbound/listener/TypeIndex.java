package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.outbound.listener.Shape.Property;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeDeserializer;

/**
 * Tells which Java type Jackson reads at each pointer of an event. Unlike a {@link Shape}, it also knows the inside of
 * values that Jackson gets as a whole, such as polymorphic and recursive types. It ends at the application's own
 * deserializers. {@link ShapeFactory} fills it at startup.
 */
final class TypeIndex {

    private final JsonMapper mapper;
    private final Map<JavaType, Bean> beans = new HashMap<>();
    private final Set<JavaType> containers = new HashSet<>();
    private final Map<JavaType, TypeDeserializer> polymorphicTypes = new HashMap<>();

    /** @param unwrapped the types whose properties lie in the same JSON object, under their own names */
    record Bean(List<Property> properties, List<JavaType> unwrapped, boolean isCaseInsensitive) {}

    /**
     * A JSON value, and the type that Jackson reads from it.
     *
     * @param typeIdMember the member that has chosen the subtype; null if there is none
     * @param wrapper the step from a wrapper that names the subtype to the value; null if there is no wrapper
     */
    record Typed(
            JavaType type,
            JsonNode json,
            @Nullable String typeIdMember,
            @Nullable String wrapper) {}

    TypeIndex(JsonMapper mapper) {
        this.mapper = mapper;
    }

    void addBean(JavaType type, Bean bean) {
        beans.put(type, bean);
    }

    void addContainer(JavaType type) {
        containers.add(type);
    }

    void addPolymorphicType(JavaType type, TypeDeserializer deserializer) {
        polymorphicTypes.put(type, deserializer);
    }

    /** Whether the type is a collection, an array or a map whose items Jackson reads itself. */
    boolean isContainer(JavaType type) {
        return containers.contains(type);
    }

    boolean isCaseInsensitive(JavaType type) {
        Bean bean = beans.get(type);
        return bean != null && bean.isCaseInsensitive();
    }

    /** The properties that Jackson reads from the type's JSON object; empty if they are unknown. */
    List<Property> propertiesOf(JavaType type) {
        Bean bean = beans.get(type);
        if (bean == null || bean.unwrapped().isEmpty()) {
            return bean == null ? List.of() : bean.properties();
        }
        List<Property> all = new ArrayList<>(bean.properties());
        bean.unwrapped().forEach(each -> all.addAll(propertiesOf(each)));
        return all;
    }

    static JavaType withoutOptional(JavaType type) {
        return type.isReferenceType() ? withoutOptional(type.getContentType()) : type;
    }

    /** Finds the subtype that a value names. Returns null if the type is unknown. */
    @Nullable
    Typed resolve(@Nullable JavaType declared, JsonNode json) {
        if (declared == null) {
            return null;
        }
        JavaType type = withoutOptional(declared);
        TypeDeserializer subtypes = polymorphicTypes.get(type);
        if (subtypes == null) {
            return new Typed(type, json, null, null);
        }
        if (subtypes.getTypeInclusion() == null) { // Jackson deduces the subtype from the members.
            return null;
        }
        String member = subtypes.getPropertyName();
        return switch (subtypes.getTypeInclusion()) {
            case PROPERTY, EXISTING_PROPERTY ->
                toSubtype(subtypes, json.path(member).asString(""), json, member, null);
            case WRAPPER_ARRAY -> toSubtype(subtypes, json.path(0).asString(""), json.path(1), null, "1");
            case WRAPPER_OBJECT -> {
                String id = json.propertyNames().stream().findFirst().orElse("");
                yield toSubtype(subtypes, id, json.path(id), null, "*");
            }
            default -> null;
        };
    }

    private @Nullable Typed toSubtype(
            TypeDeserializer subtypes, String id, JsonNode json, @Nullable String member, @Nullable String wrapper) {
        try (JsonParser parser = mapper.createParser("")) {
            var context = (DeserializationContext) parser.objectReadContext();
            JavaType named = id.isEmpty() ? null : subtypes.getTypeIdResolver().typeFromId(context, id);
            Class<?> subtype = named == null ? subtypes.getDefaultImpl() : named.getRawClass();
            return subtype == null ? null : new Typed(mapper.constructType(subtype), json, member, wrapper);
        } catch (RuntimeException _) { // Jackson reports the invalid id when it reads the value.
            return null;
        }
    }

    /** Whether a property without {@code @At} reads the member, by its name or an alias. */
    boolean reads(JavaType owner, Property property, String member) {
        return !property.hasAt()
                && property.pointers().stream()
                        .map(JsonPointer::getMatchingProperty)
                        .anyMatch(
                                name -> isCaseInsensitive(owner) ? name.equalsIgnoreCase(member) : name.equals(member));
    }

    /** Follows a pointer from a value. Returns null if no property or container reads that pointer by its name. */
    @Nullable
    Typed follow(@Nullable JavaType type, JsonNode json, JsonPointer pointer) {
        Typed value = resolve(type, json);
        if (value == null || pointer.matches()) {
            return value;
        }
        boolean entersWrapper = value.wrapper() != null; // The wrapper names the subtype.
        return followInside(value, entersWrapper ? pointer.tail() : pointer);
    }

    private @Nullable Typed followInside(Typed value, JsonPointer pointer) {
        if (pointer.matches()) {
            return value;
        }
        JsonNode json = value.json();
        String member = pointer.getMatchingProperty();
        JsonNode child = json.isArray() ? json.path(pointer.getMatchingIndex()) : json.path(member);
        if (isContainer(value.type())) {
            return follow(value.type().getContentType(), child, pointer.tail());
        }
        return propertiesOf(value.type()).stream()
                .filter(property -> reads(value.type(), property, member))
                .findFirst()
                .map(property -> follow(
                        property.type() == null ? mapper.constructType(Object.class) : property.type(),
                        child,
                        pointer.tail()))
                .orElse(null);
    }
}
