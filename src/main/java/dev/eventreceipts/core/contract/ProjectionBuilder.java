package dev.eventreceipts.core.contract;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.AcceptedVersion.Adapter;
import dev.eventreceipts.core.contract.Binding.Found;
import dev.eventreceipts.core.schema.JsonValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads a contract's fields from one event, and builds the JSON object of their values (the projection). It never
 * guesses: it does not match similar names, coerce types or apply undeclared defaults.
 */
final class ProjectionBuilder {

    private final ConsumerContract contract;
    private final ContractPart part;
    private final AcceptedVersion accepted;
    private final long version;
    private final JsonNode data;
    private final Map<String, Found> fields = new LinkedHashMap<>();
    private final List<Violation> violations = new ArrayList<>(0);
    private final ArrayNode adapters = JsonNodeFactory.instance.arrayNode();
    private final ArrayNode defaults = JsonNodeFactory.instance.arrayNode();

    /** @param version the integer of the event's schema version */
    ProjectionBuilder(
            ConsumerContract contract, ContractPart part, AcceptedVersion accepted, long version, JsonNode data) {
        this.contract = contract;
        this.part = part;
        this.accepted = accepted;
        this.version = version;
        this.data = data;
    }

    /** @param ofConditions the violations of those conditions that could not be tested */
    Verdict build(ValidEvent event, List<Violation> ofConditions) {
        String consumer = contract.id();
        if (accepted.contradicts(event.dataschema())) {
            violations.add(accepted.dataschemaMismatch(consumer));
        }

        ofConditions.forEach(this::report);
        if (part.binding() != null) {
            Optional.ofNullable(part.binding().checkEvent(event)).ifPresent(this::report);
        }
        part.reads().forEach(field -> read(field, event));
        if (accepted.schema() != null) {
            violations.addAll(accepted.schema().violations(data, consumer, accepted.label()));
        }
        Ordering.Key key = readKey(event);
        if (!violations.isEmpty()) {
            if (part.binding() != null) {
                part.binding().findFurtherViolations(fields, data).forEach(this::report);
            }
            return new Verdict.Rejected(consumer, violations);
        }
        Binding.Result result =
                part.binding() == null ? project() : part.binding().bind(fields, data);
        if (!result.violations().isEmpty()) {
            return new Verdict.Rejected(consumer, result.violations());
        }
        return new Verdict.Accepted(
                consumer,
                version,
                contract.resultVersion(),
                result.projection().toString(),
                adaptations(),
                contract.deliverTo(),
                key,
                null,
                new Verdict.ReadValues(part.readsWholeData() ? data : result.projection(), part.readsWholeData()),
                result.value());
    }

    /**
     * Reads the event's ordering key. Returns null if the contract has no order, or if there are violations, because
     * the key may depend on a field that could not be read.
     */
    private Ordering.@Nullable Key readKey(ValidEvent event) {
        Ordering order = contract.order();
        if (order == null || !violations.isEmpty()) {
            return null;
        }
        if (event.hasUnreadableTime() && order.skipsByTime()) {
            violations.add(Ordering.unreadableTime(contract.id()));
        }
        return order.read(contract.id(), event, fields, violations);
    }

    private Binding.Result project() {
        ObjectNode projection = JsonNodeFactory.instance.objectNode();
        fields.forEach((name, found) -> projection.set(name, found.value()));
        return new Binding.Result(null, projection, List.of());
    }

    /** Reads one field with its adapter and default, instead of building; null if the field violates the contract. */
    @Nullable
    JsonNode readValue(Field field, ValidEvent event) {
        read(field, event);
        Found found = fields.get(field.name());
        return found == null ? null : found.value();
    }

    private void read(Field field, ValidEvent event) {
        Adapter adapter = accepted.adapter(field.name()).orElse(null);
        JsonPointer pointer = accepted.pointerOf(field, data);
        JsonNode given = data.at(pointer);
        String need = DataForm.unmetNeed(event, data, pointer);
        if (need == null && JsonValues.isAbsentOrNull(given) && field.defaultFor(version) != null) {
            JsonPointer other = part.otherSpellingOf(accepted.pointersOf(field), accepted, data);
            need = other == null ? null : Spelling.describe(other, accepted.pointersOf(field));
        }
        if (need != null) {
            reject(Reason.MISSING_DATA_FIELD, field, pointer, need);
        } else if (given.isMissingNode()) {
            readDefault(field, pointer);
        } else if (adapter != null && !adapter.values().isEmpty() && !staysNull(field, given, adapter)) {
            readMappedValue(field, pointer, given, adapter);
        } else if (adapter != null && adapter.multiply() != null && !staysNull(field, given, adapter)) {
            readMultipliedValue(field, pointer, given, adapter);
        } else if (isStorable(given) && field.allows(given, version)) {
            fields.put(field.name(), new Found(given, pointer));
            if (adapter != null) {
                addAdaptation(field, pointer);
            }
        } else {
            rejectValue(field, pointer, given, field.expectation(version));
        }
    }

    /** Whether the value is a null that the field allows. An adapter converts that only if it has a mapping for it. */
    private boolean staysNull(Field field, JsonNode given, Adapter adapter) {
        return given.isNull() && field.allows(given, version) && adapter.map(given) == null;
    }

    private void readMappedValue(Field field, JsonPointer pointer, JsonNode given, Adapter adapter) {
        JsonNode mapped = adapter.map(given);
        if (mapped == null) {
            rejectValue(field, pointer, given, adapter.expectation());
            return;
        }
        fields.put(field.name(), new Found(mapped, pointer));
        addAdaptation(field, pointer).set("from", given);
    }

    private void readMultipliedValue(Field field, JsonPointer pointer, JsonNode given, Adapter adapter) {
        JsonNode product = adapter.productOf(given);
        if (product == null || !field.allows(product, version)) {
            String expectation = "a number that, multiplied by %s without rounding, is %s";
            rejectValue(field, pointer, given, expectation.formatted(adapter.multiply(), field.expectation(version)));
            return;
        }
        fields.put(field.name(), new Found(product, pointer));
        addAdaptation(field, pointer).set("from", given).set("multiply", adapter.multiply());
    }

    /**
     * Whether a value can be stored. This is always true for a listener, because its {@link Binding} stores only the
     * parts that the listener's record reads, and checks those itself.
     */
    private boolean isStorable(JsonNode value) {
        return part.binding() != null || JsonValues.isStorable(value);
    }

    /** Notes for the receipt that an {@link Adapter} has changed a field, and returns the new entry. */
    private ObjectNode addAdaptation(Field field, JsonPointer pointer) {
        return adapters.addObject().put("field", field.name()).put("pointer", pointer.toString());
    }

    private void rejectValue(Field field, JsonPointer pointer, JsonNode given, String expectation) {
        String hint = isStorable(given) ? "" : ", without NUL and lone surrogates";
        if (pointer.matches() && !field.type().includes(given)) {
            hint = ", but " + DataForm.describe(given);
        }
        if (given.isNull() && couldBeNullable(field)) {
            hint += ". "
                    + (part.binding() == null ? "To accept null, give the field default: null" : Binding.NULL_ADVICE);
        }
        reject(Reason.INVALID_DATA_FIELD, field, pointer, "must be " + expectation + hint + adviseOn(field, given));
    }

    private String adviseOn(Field field, JsonNode given) {
        return part.binding() == null ? "" : part.binding().adviseOn(field, given);
    }

    /** Whether a declaration would let the consumer accept null. It would not for a value that orders the events. */
    private boolean couldBeNullable(Field field) {
        Ordering order = contract.order();
        boolean isOrderedBy = order != null
                && (order.key().contains(field.name()) || field.name().equals(order.by()));
        Binding binding = part.binding();
        return (binding == null ? field.defaultAppliesTo(version) : binding.isComponent(field.name())) && !isOrderedBy;
    }

    private void readDefault(Field field, JsonPointer pointer) {
        JsonNode value = field.defaultFor(version);
        if (value == null) {
            reject(
                    Reason.MISSING_DATA_FIELD,
                    field,
                    pointer,
                    "is absent and has no default" + adviseOn(field, data.at(pointer)));
        } else {
            fields.put(field.name(), new Found(value, pointer));
            defaults.add(field.name());
        }
    }

    private void reject(Reason reason, Field field, JsonPointer pointer, String problem) {
        String name = pointer.matches() ? "the whole data" : pointer.toString();
        report(new Violation(reason, field.name(), "%s reads %s, which %s.".formatted(contract.id(), name, problem)));
    }

    /** Adds a violation, unless a condition has already reported the same value. */
    private void report(Violation violation) {
        if (violations.stream()
                .noneMatch(each ->
                        each.reason() == violation.reason() && each.name().equals(violation.name()))) {
            violations.add(violation);
        }
    }

    /** The adapters and defaults that were applied, as JSON for the receipt; null if there are none. */
    private @Nullable String adaptations() {
        ObjectNode written = listWrittenFields();
        if (adapters.isEmpty() && defaults.isEmpty() && written.isEmpty()) {
            return null;
        }
        ObjectNode all =
                JsonNodeFactory.instance.objectNode().set("adapters", adapters).set("defaults", defaults);
        return (written.isEmpty() ? all : all.set(AdaptedData.WRITTEN_TO, written)).toString();
    }

    /** Lists the pointer of each field that {@link AdaptedData} must write for a target. A listener needs none. */
    private ObjectNode listWrittenFields() {
        ObjectNode pointers = JsonNodeFactory.instance.objectNode();
        if (part.binding() == null) {
            for (Field field : part.reads()) {
                JsonNode value =
                        Objects.requireNonNull(fields.get(field.name())).value();
                if (AdaptedData.differs(value, data.at(field.pointer()))) {
                    pointers.put(field.name(), field.pointer().toString());
                }
            }
        }
        return pointers;
    }
}
