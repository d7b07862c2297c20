package dev.eventreceipts.contract;

import dev.eventreceipts.cloudevent.Reason;
import dev.eventreceipts.cloudevent.Violation;
import dev.eventreceipts.contract.AcceptedVersion.Adapter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads the fields of one event. Nothing is guessed: no similar names, no coercion, no default that is not declared.
 */
final class ProjectionBuilder {

    private final String consumer;
    private final AcceptedVersion accepted;
    private final JsonNode data;
    private final ObjectNode projection = JsonNodeFactory.instance.objectNode();
    private final List<Violation> violations = new ArrayList<>(0);
    private final ArrayNode adapters = JsonNodeFactory.instance.arrayNode();
    private final ArrayNode defaults = JsonNodeFactory.instance.arrayNode();

    ProjectionBuilder(String consumer, AcceptedVersion accepted, JsonNode data) {
        this.consumer = consumer;
        this.accepted = accepted;
        this.data = data;
    }

    Verdict build(ConsumerContract contract, @Nullable String dataschema) {
        if (dataschema != null && accepted.dataschema() != null && !dataschema.equals(accepted.dataschema())) {
            String detail = "For schema version %s, %s accepts only the dataschema %s."
                    .formatted(accepted.label(), consumer, accepted.dataschema());
            violations.add(new Violation(Reason.DATASCHEMA_MISMATCH, detail));
        }
        contract.reads().forEach(this::read);
        if (accepted.schema() != null) {
            violations.addAll(accepted.schema().violations(data, consumer, accepted.label()));
        }
        if (!violations.isEmpty()) {
            return new Verdict.Refused(consumer, violations);
        }
        String values = projection.toString();
        return new Verdict.Accepted(
                consumer, accepted.version(), contract.resultVersion(), values, adaptations(), contract.deliverTo());
    }

    private void read(Field field) {
        Adapter adapter = accepted.adapter(field.name()).orElse(null);
        JsonPointer pointer = adapter == null || adapter.pointer() == null ? field.pointer() : adapter.pointer();
        JsonNode given = data.at(pointer);
        if (given.isMissingNode()) {
            readDefault(field, pointer);
            return;
        }
        Adapter mapping = adapter == null || adapter.values().isEmpty() ? null : adapter;
        JsonNode value = mapping != null ? mapping.map(given) : field.allows(given, accepted.version()) ? given : null;
        if (value == null) {
            String expectation = mapping != null ? mapping.expectation() : field.expectation(accepted.version());
            String hint = JsonValues.isStorable(given) ? "" : ", without NUL and lone surrogates";
            refuse(Reason.INVALID_DATA_FIELD, field, pointer, "must be " + expectation + hint);
            return;
        }
        projection.set(field.name(), value);
        if (adapter != null) {
            ObjectNode entry = adapters.addObject();
            entry.put("field", field.name()).put("pointer", pointer.toString());
            if (mapping != null) {
                entry.set("from", given);
            }
        }
    }

    private void readDefault(Field field, JsonPointer pointer) {
        JsonNode value = field.defaultFor(accepted.version());
        if (value == null) {
            refuse(Reason.MISSING_DATA_FIELD, field, pointer, "is absent and has no default");
        } else {
            projection.set(field.name(), value);
            defaults.add(field.name());
        }
    }

    private void refuse(Reason reason, Field field, JsonPointer pointer, String problem) {
        String place = pointer.matches() ? "the whole data" : pointer.toString();
        violations.add(
                new Violation(reason, field.name(), "%s reads %s, which %s.".formatted(consumer, place, problem)));
    }

    /** See {@link Verdict.Accepted#adaptations}. */
    private @Nullable String adaptations() {
        return adapters.isEmpty() && defaults.isEmpty()
                ? null
                : "{\"adapters\":" + adapters + ",\"defaults\":" + defaults + "}";
    }
}
