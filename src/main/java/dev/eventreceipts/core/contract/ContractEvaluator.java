package dev.eventreceipts.core.contract;

import dev.eventreceipts.core.cloudevent.AvroData;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.ContractPart.FieldReference;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/**
 * Gives one consumer's {@link Verdict} on one event.
 *
 * <p>The version is checked before the {@code when} conditions, because a value may mean something else in an unknown
 * version. An event that fails either check is not validated any further. Otherwise every violation is listed:
 * {@code dataschema}, then the fields in the order of the contract, then those of the JSON Schema.
 */
final class ContractEvaluator {

    private final ConsumerContract contract;
    private final ValidEvent event;
    private final List<AcceptedVersion> versions;
    private final VersionMatch match;
    private final ContractPart part;

    ContractEvaluator(ConsumerContract contract, ValidEvent event) {
        this.contract = contract;
        this.event = event;
        this.versions = contract.acceptedVersions(event.type());
        this.match = VersionMatch.find(event, versions);
        this.part = contract.partFor(event.type(), match.accepted());
    }

    Verdict evaluate() {
        return evaluate(part.when());
    }

    /** Evaluates an event that is already recorded, and that a new {@code when} condition therefore cannot filter. */
    Verdict evaluateWithoutConditions() {
        return evaluate(List.of());
    }

    private Verdict evaluate(List<Condition> conditions) {
        if (versions.isEmpty()) {
            return reject(Reason.TYPE_NOT_IN_CONTRACT, contract.id() + " does not subscribe to this type.");
        }
        Violation incompatibility = findIncompatibility();
        if (incompatibility != null && incompatibility.reason() == Reason.SCHEMA_VERSION_NOT_ACCEPTED) {
            return reject(incompatibility);
        }
        AcceptedVersion accepted = match.accepted();
        if (accepted == null) {
            return rejectVersion();
        }
        if (event.schemaVersion() == null && accepted.contradicts(event.dataschema())) {
            // The event counts as version 1, but its dataschema shows that it has another, unknown version.
            return reject(accepted.dataschemaMismatch(contract.id()));
        }
        if (match.overlooksDataschema(event) && versions.stream().anyMatch(each -> each.dataschema() != null)) {
            return rejectUndeclaredDataschema();
        }
        if (lacksAvroSchema(accepted)) {
            String detail = "%s has no Avro schema for version %s.".formatted(contract.id(), accepted.label());
            return reject(Reason.SCHEMA_VERSION_NOT_ACCEPTED, detail);
        }
        JsonNode data = accepted.read(event);
        if (data == null) {
            return reject(accepted.avroMismatch());
        }
        Verdict ofConditions = testConditions(conditions, accepted, data);
        if (ofConditions != null) {
            return ofConditions;
        }
        if (incompatibility != null) {
            return reject(incompatibility);
        }
        return newProjection(accepted, data).build(event);
    }

    @Nullable
    Violation findIncompatibility() {
        return part.binding() == null ? null : part.binding().findIncompatibility(event.json());
    }

    /** Whether the contract needs values from Avro data, but has no schema to decode this version. */
    private boolean lacksAvroSchema(AcceptedVersion accepted) {
        return AvroData.isAvro(event.datacontenttype()) && accepted.avro() == null && part.readsData();
    }

    /**
     * Filters the event if it fails a condition, and otherwise rejects it if a condition cannot read its data.
     *
     * @return null if neither applies. A condition on a field that violates the contract is not tested, because that
     *     field rejects the event afterwards
     */
    private @Nullable Verdict testConditions(List<Condition> conditions, AcceptedVersion accepted, JsonNode data) {
        Verdict unreadable = null;
        for (Condition condition : conditions) {
            FieldReference read = condition.readsData() ? part.findField(condition.place()) : null;
            Violation violation = findUnmetNeed(condition, read, accepted, data);
            if (violation == null && fails(condition, read, accepted, data)) {
                return accepted.contradicts(event.dataschema())
                        ? reject(accepted.dataschemaMismatch(contract.id()))
                        : filter(accepted, condition);
            }
            if (violation != null && unreadable == null) {
                unreadable = reject(violation);
            }
        }
        return unreadable;
    }

    /** Checks that the data has a form in which the condition can look for its value; null if it has. */
    private @Nullable Violation findUnmetNeed(
            Condition condition, @Nullable FieldReference read, AcceptedVersion accepted, JsonNode data) {
        if (!condition.readsData()) {
            return null;
        }
        JsonPointer pointer = read == null
                ? JsonPointer.compile(condition.place())
                : accepted.placeOf(read.field(), data).append(read.member());
        String need = DataForm.findUnmetNeed(event, data, pointer);
        if (need == null) {
            return null;
        }
        String detail = "%s has the condition %s, which %s.".formatted(contract.id(), condition, need);
        return new Violation(Reason.MISSING_DATA_FIELD, condition.place().substring(1), detail);
    }

    /** Tests a condition. If it refers to a field that the consumer reads, it sees the same value as the consumer. */
    private boolean fails(Condition condition, @Nullable FieldReference read, AcceptedVersion accepted, JsonNode data) {
        if (!condition.readsData()) {
            return !condition.holdsFor(event.attribute(condition.place()));
        }
        if (read == null) {
            return !condition.holdsFor(data.at(condition.place()));
        }
        JsonNode given = data.at(accepted.placeOf(read.field(), data));
        if (given.isMissingNode() && condition.testsPresence()) {
            return !condition.holdsFor(given); // A default does not make a field present.
        }
        JsonNode value = newProjection(accepted, data).readValue(read.field(), event);
        if (value == null) {
            // A producer may send null in the events that a condition is meant to filter, even for a required field.
            return given.isNull() && !condition.holdsFor(given);
        }
        return !condition.holdsFor(value.at(read.member()));
    }

    private ProjectionBuilder newProjection(AcceptedVersion accepted, JsonNode data) {
        return new ProjectionBuilder(contract, part, accepted, numberOf(accepted), data);
    }

    /** The integer that the receipt stores. If a pattern has matched a number, it is that number. */
    private long numberOf(AcceptedVersion accepted) {
        JsonNode version = match.version();
        return accepted.isPattern() && version.isNumber() && version.canConvertToLong()
                ? version.longValue()
                : accepted.version();
    }

    private Verdict rejectUndeclaredDataschema() {
        return reject(
                Reason.DATASCHEMA_MISMATCH,
                contract.id() + " identifies the versions of this type by their dataschema, and no version declares"
                        + " that of this event. If the event is version 1, declare its URI as the dataschema of"
                        + " version 1. For a new dataschema, add another version.");
    }

    private Verdict rejectVersion() {
        List<String> labels = versions.stream().map(AcceptedVersion::label).toList();
        String accepted = "%s accepts only schema version%s %s."
                .formatted(contract.id(), labels.size() == 1 ? "" : "s", String.join(", ", labels));
        return reject(Reason.SCHEMA_VERSION_NOT_ACCEPTED, accepted + " " + explainVersion());
    }

    private String explainVersion() {
        JsonNode version = match.version();
        String shown = StringUtils.truncate(version.toString());
        if (event.schemaVersion() == null) {
            return version.isNumber() ? explainMissingVersion() : "The data has " + version.asString() + ".";
        }
        if (version.isString() && ValidEvent.isVersionNumber(version.asString())) {
            return "This event's version is the string %1$s, not a number. To accept it, write name: %1$s in a contract file, or the pattern \"%2$s*\" in a listener's versions."
                    .formatted(shown, version.asString());
        }
        return "To accept %s, add that version to its contract file, or a method for that version to its listener."
                .formatted(shown);
    }

    private String explainMissingVersion() {
        if (event.dataschema() == null) {
            return "An event that names no version is version 1.";
        }
        return versions.stream().anyMatch(version -> version.declares(event.dataschema()))
                ? "The event names no version, and several versions declare its dataschema."
                : "The event names no version, and no version declares its dataschema.";
    }

    private Verdict reject(Reason reason, String detail) {
        return reject(new Violation(reason, detail));
    }

    private Verdict reject(Violation violation) {
        return new Verdict.Rejected(contract.id(), List.of(violation));
    }

    private Verdict filter(AcceptedVersion accepted, Condition unmet) {
        return new Verdict.Accepted(
                contract.id(),
                numberOf(accepted),
                contract.resultVersion(),
                "{}",
                null,
                null,
                null,
                unmet.toString(),
                null,
                null);
    }
}
