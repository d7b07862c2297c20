package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.Binding;
import dev.eventreceipts.core.contract.Condition;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.provider.PayloadStyle;
import dev.eventreceipts.outbound.listener.Shape.Property;
import dev.eventreceipts.support.host.Host;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ClassUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;

/**
 * Uses the type of a listener's parameter as its contract. The type's properties become the contract's {@link #fields},
 * so that the console can show them. The contract finds their values, and Jackson builds the argument.
 */
final class JacksonBinding implements Binding {

    /**
     * The name of the contract field that holds the whole JSON object. It is used if it is unknown which members the
     * parameter's type reads.
     */
    static final String WHOLE_OBJECT = "data";

    private final String consumer;
    private final JsonPointer object;
    private final Validation validation;
    private final ObjectReader reader;
    private final JsonMapper mapper;
    private final JavaType type;
    private final TypeIndex types;
    private final Shape shape;
    private final PointerResolver resolver;
    private final Map<JavaType, EnumSpellings> enums = new ConcurrentHashMap<>();
    private final List<Property> ownProperties;

    /** Whether the parameter has subtypes, each of which may have only some of the {@link #ownProperties}. */
    private final boolean isPolymorphic;

    /** Whether a nested record has an {@code @At}, whose pointer starts at the root of the event's data. */
    private final boolean hasNestedAt;

    /** The Java names of all declared properties, by JSON name. A violation quotes only declared names. */
    private final Map<String, String> javaNamesByJsonName = new HashMap<>();

    /**
     * @param listener the class of the listener's bean
     * @throws IllegalArgumentException if the type cannot be read; the message explains the fix
     */
    JacksonBinding(String consumer, Class<?> listener, Type parameter, PayloadStyle style, Host host) {
        this.consumer = consumer;
        this.object = JsonPointer.compile(style.object());
        this.validation = new Validation(host);
        this.mapper = PayloadMapper.create(host, style.names(), new ExactValues(style.times()), validation);
        this.type = mapper.constructType(parameter);
        validation.findConstraints(type.getRawClass());
        this.types = new TypeIndex(mapper);
        var shapes = new ShapeFactory(mapper, host, new JavaBeanRule(host, listener), types);
        this.shape = shapes.forParameter(type);
        this.reader = mapper.readerFor(type);
        this.ownProperties = shapes.propertiesOf(type.getRawClass()).toList();
        this.isPolymorphic = shapes.isPolymorphic(type);
        List<Property> propertiesWithAt =
                shapes.propertiesOf(Object.class).filter(Property::hasAt).toList();
        this.resolver =
                new PointerResolver(object, type, types, isPolymorphic ? List.of() : ownProperties, propertiesWithAt);
        this.hasNestedAt = propertiesWithAt.size()
                > ownProperties.stream().filter(Property::hasAt).count();
        shapes.propertiesOf(Object.class)
                .forEach(each -> javaNamesByJsonName.putIfAbsent(each.jsonName(), each.name()));
    }

    /**
     * Returns the contract's fields: one per property, or one for the whole object if the properties are unknown.
     * Instances without the listener's code validate by these fields, so a field never demands more than Jackson does.
     *
     * @param conditions the properties that these look at become fields in either case
     * @param key the parts of the ordering key, which like {@code orderBy} become fields in either case
     */
    List<Field> fields(List<Condition> conditions, List<String> key, String orderBy) {
        if (shape.properties() != null) {
            return shape.properties().stream()
                    .map(each -> {
                        boolean isUsed = key.contains(each.name())
                                || orderBy.equals(each.name())
                                || needsValue(each, conditions);
                        boolean isRequired =
                                each.isRequired() || each.needsValueInBean() || (isUsed && each.inBean() != null);
                        return toField(each, isRequired, listValues(each, conditions));
                    })
                    .toList();
        }
        Map<String, Field> fields = new LinkedHashMap<>();
        fields.put(WHOLE_OBJECT, Field.required(WHOLE_OBJECT, shape.jsonType(), object));
        for (Property property : ownProperties) {
            boolean isOrderedBy = key.contains(property.name()) || orderBy.equals(property.name());
            Field field = toField(property, isOrderedBy || property.isRequired(), List.of());
            if (isOrderedBy || (!isPolymorphic && isCompared(field, conditions))) {
                fields.putIfAbsent(field.name(), field);
            }
        }
        return List.copyOf(fields.values());
    }

    private boolean needsValue(Property property, List<Condition> conditions) {
        return conditions.stream()
                .filter(each -> isComparison(each) && !each.isOptional())
                .anyMatch(each -> resolver.pointersOf(property).stream().anyMatch(each::looksAt));
    }

    private static boolean isCompared(Field field, List<Condition> conditions) {
        return field.pointers().stream()
                .anyMatch(pointer -> conditions.stream().anyMatch(condition -> condition.looksAt(pointer)));
    }

    private Field toField(Property property, boolean isRequired, List<JsonNode> values) {
        List<JsonPointer> pointers = resolver.pointersOf(property);
        return new Field(
                property.name(),
                property.shape().jsonType(),
                pointers.getFirst(),
                pointers.subList(1, pointers.size()),
                values,
                isRequired ? null : NullNode.getInstance(),
                null,
                null);
    }

    /** Lists the values of an enum that conditions compare, so that instances without the code check them too. */
    private List<JsonNode> listValues(Property property, List<Condition> conditions) {
        List<Condition> comparisons = conditions.stream()
                .filter(each -> isComparison(each)
                        && resolver.pointersOf(property).contains(JsonPointer.compile(each.operand())))
                .toList();
        JavaType declared = property.type() == null ? null : TypeIndex.withoutOptional(property.type());
        return comparisons.isEmpty() || declared == null || !declared.isEnumType()
                ? List.of()
                : spellingsOf(declared).listAllowed(comparisons);
    }

    private static boolean isComparison(Condition condition) {
        return condition.readsData() && !condition.pattern().equals("*");
    }

    private EnumSpellings spellingsOf(JavaType enumType) {
        return enums.computeIfAbsent(enumType, key -> new EnumSpellings(mapper, key));
    }

    @Override
    public String adviseOn(Field field, JsonNode given) {
        if (!given.isMissingNode()) {
            return given.isString() && !field.values().isEmpty()
                    ? ". " + EnumSpellings.ADVICE
                    : adviseOnText(field.type(), given);
        }
        return shape.findProperty(property -> property.name().equals(field.name()) && property.inBean() != null)
                .map(_ -> ". " + JavaBeanRule.ADVICE)
                .orElse("");
    }

    /** The sentence that follows the rejection of a number that is sent as text; otherwise empty. */
    static String adviseOnText(Field.Type expected, JsonNode given) {
        boolean isNumber = expected == Field.Type.NUMBER || expected == Field.Type.INTEGER;
        return isNumber && given.isString() && given.asString().matches("-?\\d++(\\.\\d++)?")
                ? ". To read a number from text, annotate the property with @JsonFormat(shape = STRING)"
                : "";
    }

    @Override
    public @Nullable Violation checkComparedValue(Condition condition, List<Condition> all, JsonNode data) {
        if (!condition.readsData()) {
            return null;
        }
        JsonPointer pointer = resolver.findComparedPointer(condition, data);
        JsonPointer alias = resolver.followAliases(data, pointer);
        if (!alias.equals(pointer)) {
            String detail =
                    "%s has the condition %s, but the value is at %s, and a condition does not see a nested @JsonAlias."
                            + " Give the listener's record a top-level @Nullable component with @At({\"%4$s\", \"%3$s\"}), or add the second place to such a component.";
            return new Violation(
                            Reason.MISSING_DATA_FIELD,
                            condition.operand().substring(1),
                            detail.formatted(consumer, condition, alias, condition.operand()))
                    .at(pointer.toString());
        }
        return isComparison(condition) ? checkComparedEnum(condition, all, data, pointer) : null;
    }

    private @Nullable Violation checkComparedEnum(
            Condition condition, List<Condition> all, JsonNode data, JsonPointer pointer) {
        TypeIndex.Typed value = resolver.valueAt(data, pointer);
        if (value == null
                || !value.type().isEnumType()
                || !value.json().isValueNode()
                || value.json().isNull()) {
            return null;
        }
        List<Condition> comparisons = all.stream()
                .filter(each -> isComparison(each)
                        && resolver.findComparedPointer(each, data).equals(pointer))
                .toList();
        Optional<Property> top = resolver.findComparedProperty(condition);
        boolean isTopLevel =
                top.filter(each -> resolver.pointersOf(each).contains(pointer)).isPresent();
        if (spellingsOf(value.type()).allows(value.json(), comparisons)
                || (isTopLevel
                        && shape.properties() != null
                        && !listValues(top.get(), all).isEmpty())) {
            return null;
        }
        String detail = "%s reads %s, which must be the text in %s, or another constant of %s. %s."
                .formatted(
                        consumer,
                        pointer,
                        comparisons,
                        value.type().getRawClass().getSimpleName(),
                        EnumSpellings.ADVICE);
        String name = isTopLevel ? top.get().name() : condition.operand().substring(1);
        return new Violation(Reason.INVALID_DATA_FIELD, name, detail).at(pointer.toString());
    }

    @Override
    public boolean isComponent(String field) {
        return shape.findProperty(property -> property.name().equals(field)).isPresent();
    }

    @Override
    public boolean readsOutsideFields() {
        return hasNestedAt;
    }

    @Override
    public Result bind(Map<String, Found> fields, JsonNode data) {
        var location = new Location(consumer, data, fields, object);
        JsonNode json = data.at(object);
        try {
            Shape.Selection selection = select(json, location);
            if (location.violations().isEmpty()) {
                checkAbsentValues(location, false); // first, because a constructor may only fail on them
                // Jackson reads a string instead of the tree, so that it chooses the same classes for untyped numbers
                // as in a request body.
                Object value = reader.readValue(selection.input().toString());
                // Validate the result here too, because Jackson does not apply our validating wrapper to a class's own
                // deserializer.
                validation.check(Objects.requireNonNull(value));
                if (location.violations().isEmpty()) {
                    return new Result(value, selection.projection(), List.of());
                }
            }
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            // Report whatever the application's code throws as a violation, so that the event is still stored.
            report(e, new BoundValue(shape, json, location));
        }
        checkAbsentValues(location, true);
        return new Result(null, MissingNode.getInstance(), location.violations());
    }

    @Override
    public List<Violation> findFurtherViolations(Map<String, Found> fields, JsonNode data) {
        var location = new Location(consumer, data, fields, object);
        checkAbsentValues(location, true);
        return location.violations();
    }

    /**
     * Checks what the contract's fields cannot express: that a JavaBean's property is mentioned, and the values inside
     * them.
     */
    private void checkAbsentValues(Location location, boolean isRejected) {
        JsonNode json = location.data().at(object);
        var check = new AbsenceCheck(types, pointer -> resolver.isRead(location.data(), pointer), isRejected);
        if (shape.properties() == null) {
            check.check(type, json, location);
            return;
        }
        for (Property property : shape.properties()) {
            Found found = location.find(property, json);
            JsonNode value = found.value();
            boolean isMissed = value.isMissingNode() && property.isMissedIn(json);
            boolean hasContent =
                    value.isContainer() && property.shape().jsonType().includes(value);
            if (isMissed || hasContent) {
                Location child = location.component(property.name(), found.pointer());
                if (isMissed) {
                    child.reportMissingInBean();
                }
                check.check(property.type(), value, child);
            }
        }
    }

    private Shape.Selection select(JsonNode json, Location location) {
        if (shape.properties() == null) {
            Shape.Selection whole = shape.select(json, location);
            return new Shape.Selection(
                    whole.input(), JsonNodeFactory.instance.objectNode().set(WHOLE_OBJECT, whole.projection()));
        }
        if (!isObjectOrAbsent(json) && readsMembersOfObject()) {
            location.reportInvalid("an object");
        }
        return shape.selectProperties(json, location);
    }

    private static boolean isObjectOrAbsent(JsonNode json) {
        return json.isObject() || json.isMissingNode() || json.isNull();
    }

    /**
     * Whether any property is read from the main object. A property with {@code @At} is read from the event's whole
     * data instead.
     */
    private boolean readsMembersOfObject() {
        return shape.findProperty(property -> !property.hasAt()).isPresent();
    }

    /** A JSON value with its expected structure and location, used to follow the path in Jackson's exception. */
    private record BoundValue(Shape shape, JsonNode json, Location location) {

        BoundValue enter(Property property) {
            Found found = location.find(property, json);
            return new BoundValue(
                    property.shape(), found.value(), location.component(property.name(), found.pointer()));
        }
    }

    private BoundValue follow(BoundValue from, JacksonException.Reference step) {
        Shape items = Objects.requireNonNullElse(from.shape().items(), Shape.WHOLE);
        Location location = from.location();
        String member = step.getPropertyName();
        if (member == null) {
            int index = step.getIndex();
            return from.json().has(index) ? new BoundValue(items, from.json().get(index), location.item(index)) : from;
        }
        String name = from.shape().items() == null ? javaNamesByJsonName.get(member) : null;
        Location next = name == null
                ? location.mapValue()
                : location.component(name, location.pointer().appendProperty(member));
        return from.shape()
                .findProperty(property -> property.jsonName().equals(member))
                .map(from::enter)
                .orElseGet(() -> new BoundValue(items, from.json().path(member), next));
    }

    /**
     * Reports a failure as a violation at the value that caused it. Jackson's own messages quote the payload, so only
     * their path and expected type are used.
     */
    private void report(Throwable failure, BoundValue root) {
        BoundValue at = root;
        if (failure instanceof JacksonException jackson) {
            for (JacksonException.Reference step : jackson.getPath()) {
                at = follow(at, step);
            }
        }
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
        if (cause instanceof Validation.InvalidObjectException invalid) {
            reportConstraints(invalid, at);
        } else if (failure instanceof ValueInstantiationException thrown) {
            String message = Objects.requireNonNullElse(
                    cause.getMessage(), cause.getClass().getSimpleName());
            at.location()
                    .reportConstructorFailure(thrown.getType().getRawClass().getSimpleName(), message);
        } else if (at.json().isMissingNode()) {
            at.location().reportMissing();
        } else if (at.json().isNull()) {
            at.location().reportNull();
        } else if (failure instanceof ExactValues.TimeOutOfRangeException outOfRange) {
            at.location().reportInvalid(outOfRange.expectation);
        } else if (failure instanceof MismatchedInputException mismatch && mismatch.getTargetType() != null) {
            Class<?> target = ClassUtils.resolvePrimitiveIfNecessary(mismatch.getTargetType());
            String advice = Number.class.isAssignableFrom(target) ? adviseOnText(Field.Type.NUMBER, at.json()) : "";
            at.location().reportInvalid("a valid " + mismatch.getTargetType().getSimpleName() + advice);
        } else {
            at.location()
                    .reportInvalid("a value that Jackson can read (it fails with %s)"
                            .formatted(cause.getClass().getSimpleName()));
        }
    }

    private static void reportConstraints(Validation.InvalidObjectException invalid, BoundValue at) {
        for (Validation.BrokenConstraint failure : invalid.failures) {
            Optional<BoundValue> property = at.shape()
                    .findProperty(each -> each.name().equals(failure.property()))
                    .map(at::enter);
            String subject = property.isPresent() ? "" : failure.property() + " ";
            property.orElse(at)
                    .location()
                    .reportViolation(
                            invalid.type.getSimpleName(), failure.constraint(), (subject + failure.message()).strip());
        }
    }
}
