package dev.eventreceipts.core.contract;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.ContractPart.FieldReference;
import dev.eventreceipts.core.schema.JsonValues;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.StringNode;

/**
 * Tests a contract's {@code when} conditions on one event.
 *
 * <p>A comparison needs its value. For example, {@code /status=paid} can neither filter nor pass <code>
 * {"state": "paid"}</code>, because the producer may have renamed the member. The result is then a violation.
 *
 * @param version the integer of the event's schema version
 * @param fieldReader returns the value that the consumer sees, or null if the field violates the contract
 */
record ConditionEvaluator(
        String consumer,
        ContractPart part,
        AcceptedVersion accepted,
        long version,
        ValidEvent event,
        JsonNode data,
        Function<Field, @Nullable JsonNode> fieldReader) {

    /**
     * @param filters whether the event fails the condition
     * @param violation why the condition cannot be tested; null if it can, or if an invalid field rejects the event
     */
    record Answer(boolean filters, @Nullable Violation violation) {

        /** The field's value violates the contract, which {@link ProjectionBuilder} reports. */
        static final Answer LEFT_TO_FIELD = new Answer(false, null);

        static Answer of(Condition condition, JsonNode value) {
            return new Answer(!condition.holdsFor(value), null);
        }
    }

    Answer test(Condition condition) {
        if (!condition.readsData()) {
            return testAttribute(condition);
        }
        FieldReference read = part.fieldOf(condition);
        JsonPointer pointer = read == null
                ? JsonPointer.compile(condition.operand())
                : accepted.pointerOf(read.field(), data).append(read.member());
        List<JsonPointer> pointers = pointersOf(read, pointer);
        for (JsonPointer each : pointers) {
            String need = DataForm.unmetNeed(event, data, each);
            if (need != null) {
                return new Answer(false, violation(condition, Reason.MISSING_DATA_FIELD, nameOf(condition), need));
            }
        }
        for (JsonPointer each : pointers) {
            JsonPointer list = listWithoutIndex(each);
            if (list != null && !condition.testsPresence()) {
                String name =
                        read != null && read.member().matches() ? read.field().name() : nameOf(condition);
                return rejectList(condition, Reason.MISSING_DATA_FIELD, name, list);
            }
        }
        Violation misspelt = checkSpelling(condition, read, pointer);
        if (misspelt != null) {
            return new Answer(false, misspelt);
        }
        return read == null
                ? testValue(condition, lookUp(data, pointer), nameOf(condition), pointer)
                : testField(condition, read, pointer);
    }

    /** An absent or null value must not count as omitted if the event has it in another {@link Spelling}. */
    private @Nullable Violation checkSpelling(Condition condition, @Nullable FieldReference read, JsonPointer pointer) {
        if (!JsonValues.isAbsentOrNull(data.at(pointer))) {
            return null;
        }
        boolean isField = read != null && JsonValues.isAbsentOrNull(data.at(accepted.pointerOf(read.field(), data)));
        List<JsonPointer> pointers = read != null && isField ? accepted.pointersOf(read.field()) : List.of(pointer);
        JsonPointer other = part.otherSpellingOf(pointers, accepted, data);
        if (other == null) {
            return null;
        }
        String problem = isField
                ? Spelling.describe(other, pointers)
                : "has no value, but %s is there. If that is the value, correct the condition. If it is another value, read it too"
                        .formatted(other);
        String name = read != null && isField ? read.field().name() : nameOf(condition);
        return violation(condition, Reason.MISSING_DATA_FIELD, name, "needs %s, which %s".formatted(pointer, problem))
                .at(pointer.toString());
    }

    /** Where the form of the data matters. A field that was not found may be hidden at any of its pointers. */
    private List<JsonPointer> pointersOf(@Nullable FieldReference read, JsonPointer pointer) {
        return read == null || !data.at(accepted.pointerOf(read.field(), data)).isMissingNode()
                ? List.of(pointer)
                : accepted.pointersOf(read.field());
    }

    /**
     * Finds a list with items that a pointer enters by a name, as {@code /labels/name} does; null if there is none. The
     * value would otherwise count as omitted, although the items may have it.
     */
    private @Nullable JsonPointer listWithoutIndex(JsonPointer pointer) {
        for (JsonPointer each = pointer; !each.matches(); each = each.head()) {
            if (Condition.hasItems(data.at(each.head())) && !each.last().mayMatchElement()) {
                return each.head();
            }
        }
        return null;
    }

    private Answer testAttribute(Condition condition) {
        String name = condition.operand();
        String text = event.attribute(name);
        JsonNode value = text == null ? MissingNode.getInstance() : StringNode.valueOf(text);
        if (condition.canTest(value)) {
            return Answer.of(condition, value);
        }
        String need = "needs the attribute %1$s, but the event has none. For a value in the data, write /%1$s. %2$s"
                .formatted(name, adviseOnOmission(condition));
        return new Answer(false, violation(condition, Reason.MISSING_DATA_FIELD, name, need));
    }

    /** Tests a condition on a field that the consumer reads. The condition sees the same value as the consumer. */
    private Answer testField(Condition condition, FieldReference read, JsonPointer pointer) {
        Field field = read.field();
        JsonNode given = data.at(accepted.pointerOf(field, data));
        JsonNode value = fieldReader.apply(field);
        // A default of null only makes a field optional, and no default makes it present.
        if (given.isMissingNode() && (value == null || value.isNull() || condition.testsPresence())) {
            boolean isBelowNull = accepted.pointersOf(field).stream()
                    .anyMatch(each -> lookUp(data, each).isNull());
            return testValue(condition, isBelowNull ? NullNode.getInstance() : given, field.name(), pointer);
        }
        if (value == null) {
            return testInvalidField(condition, read, given, pointer);
        }
        String name = read.member().matches() ? field.name() : nameOf(condition);
        return testValue(condition, lookUp(value, read.member()), name, pointer);
    }

    /**
     * Tests a condition on a field that violates the contract. Only what counts as null can filter such an event,
     * because a producer may send null in the events that a condition is meant to filter.
     */
    private Answer testInvalidField(Condition condition, FieldReference read, JsonNode given, JsonPointer pointer) {
        if (given.isNull()) {
            return testNullField(condition, read.field());
        }
        JsonNode value = lookUp(given, read.member());
        if (condition.testsPresence() || Condition.isComparable(value)) {
            return Answer.LEFT_TO_FIELD;
        }
        return condition.canTest(value)
                ? Answer.of(condition, value)
                : reject(condition, Reason.INVALID_DATA_FIELD, read.field().name(), value, pointer);
    }

    /**
     * Tests a condition on a field that is null and does not allow that. If the field is required, a comparison needs a
     * {@code ?} to filter the event, because a producer that renames a field often leaves the old one null.
     */
    private Answer testNullField(Condition condition, Field field) {
        Answer result = Answer.of(condition, NullNode.getInstance());
        boolean isRequired = field.defaultFor(version) == null;
        if (!result.filters() || !isRequired || condition.isOptional() || condition.testsPresence()) {
            return result;
        }
        JsonPointer pointer = accepted.pointerOf(field, data);
        String problem = "needs a value at %s, but this required field is null".formatted(pointer);
        return reject(condition, Reason.INVALID_DATA_FIELD, field.name(), pointer, problem);
    }

    private Answer testValue(Condition condition, JsonNode value, String name, JsonPointer pointer) {
        if (condition.canTest(value)) {
            return Answer.of(condition, value);
        }
        Reason reason = value.isMissingNode() ? Reason.MISSING_DATA_FIELD : Reason.INVALID_DATA_FIELD;
        return reject(condition, reason, name, value, pointer);
    }

    /**
     * Follows a pointer. Unlike {@link JsonNode#at}, it finds a JSON null below a null and beyond the end of a list,
     * because there the producer has said that no value exists.
     */
    private static JsonNode lookUp(JsonNode node, JsonPointer pointer) {
        if (pointer.matches() || node.isNull()) {
            return node;
        }
        if (node.isArray() && pointer.mayMatchElement()) {
            JsonNode item = node.get(pointer.getMatchingIndex());
            return item == null ? NullNode.getInstance() : lookUp(item, pointer.tail());
        }
        return lookUp(node.path(pointer.getMatchingProperty()), pointer.tail());
    }

    private Answer reject(Condition condition, Reason reason, String name, JsonNode value, JsonPointer pointer) {
        if (Condition.hasItems(value)) {
            return rejectList(condition, reason, name, pointer);
        }
        String problem = value.isMissingNode()
                ? "needs a value at %s, but the event has none".formatted(pointer)
                : "cannot compare the %s at %s".formatted(value.isArray() ? "list" : "object", pointer);
        return reject(condition, reason, name, pointer, problem);
    }

    private Answer reject(Condition condition, Reason reason, String name, JsonPointer pointer, String problem) {
        String advice = "If the producer has renamed or moved the value, read it from both places:"
                + " with @At on a top-level component of a listener's record, or with other-pointers or an adapter in a"
                + " contract file. If the value has only one place in this version, correct the condition instead";
        String need = String.join(". ", problem, advice, adviseOnOmission(condition));
        return new Answer(false, violation(condition, reason, name, need).at(pointer.toString()));
    }

    private Answer rejectList(Condition condition, Reason reason, String name, JsonPointer list) {
        String need = "cannot search the list at %s. %s".formatted(list, Condition.ADVICE_ON_LISTS);
        return new Answer(false, violation(condition, reason, name, need).at(list.toString()));
    }

    private static String adviseOnOmission(Condition condition) {
        return "Write %s only if the producer omits the value on purpose, because the held events will then be %s"
                .formatted(condition.asOptional(), condition.isNegated() ? "delivered" : "filtered");
    }

    private Violation violation(Condition condition, Reason reason, String name, String need) {
        return new Violation(reason, name, "%s has the condition %s, which %s.".formatted(consumer, condition, need));
    }

    /** The name in the reason for a value that is no field, such as {@code missing-data-label/name}. */
    private static String nameOf(Condition condition) {
        return condition.operand().substring(1);
    }
}
