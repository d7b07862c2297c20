package dev.eventreceipts.contract;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.eventreceipts.cloudevent.AvroData;
import dev.eventreceipts.cloudevent.Reason;
import dev.eventreceipts.cloudevent.ValidEvent;
import dev.eventreceipts.cloudevent.Violation;
import dev.eventreceipts.contract.AcceptedVersion.Adapter;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * What one consumer declares. One type from the YAML file to the verdict.
 *
 * @param id the consumer's id, part of every receipt's key
 * @param types the event types that it takes; one that ends in {@code *} is a prefix
 * @param resultVersion the version of the projection, at least 1
 * @param accepts the schema versions that it accepts, at least one
 * @param reads the fields that it reads, in the order of the projection; nothing else is compared or recorded
 * @param deliverTo the name of the target that gets each recorded event; null if there is none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ConsumerContract(
        String id,
        List<String> types,
        int resultVersion,
        List<AcceptedVersion> accepts,
        List<Field> reads,
        @Nullable String deliverTo) {

    /** @throws InvalidContractException if the contract contradicts itself */
    public ConsumerContract {
        Checks.name("/id", id);
        types = Checks.copyOf("/types", types);
        accepts = Checks.copyOf("/accepts", accepts);
        reads = Checks.copyOf("/reads", reads);
        Checks.require(!types.isEmpty(), "/types", "must list at least one event type; \"*\" is any");
        for (int i = 0; i < types.size(); i++) {
            Checks.name("/types/" + i, types.get(i));
            Checks.require(
                    types.get(i).matches("[^*]*+\\*?"),
                    "/types/" + i,
                    "may have a * only at the end, as in com.github.*");
        }
        Checks.require(resultVersion > 0, "/result-version", "must be a whole number from 1");
        Checks.require(!accepts.isEmpty(), "/accepts", "must list at least one schema version: [{ version: 1 }]");
        Checks.distinct("/types", types, "", type -> type);
        Checks.distinct("/accepts", accepts, "/version", AcceptedVersion::version);
        Checks.distinct("/accepts", accepts, "/name", AcceptedVersion::name);
        Checks.distinct("/reads", reads, "/field", Field::name);
        for (int i = 0; i < accepts.size(); i++) {
            List<Adapter> adapters = accepts.get(i).adapt();
            for (int j = 0; j < adapters.size(); j++) {
                checkAdapter("/accepts/" + i + "/adapt/" + j, accepts.get(i), adapters.get(j), reads);
            }
        }
    }

    /** A file may leave out {@code result-version} and {@code accepts}. Both are then version 1. */
    @JsonCreator
    static ConsumerContract withDefaults(
            String id,
            List<String> types,
            @Nullable Integer resultVersion,
            @Nullable List<AcceptedVersion> accepts,
            List<Field> reads,
            @Nullable String deliverTo) {
        var firstVersion = new AcceptedVersion(1, null, null, null, null, null, List.of());
        return new ConsumerContract(
                id,
                types,
                Objects.requireNonNullElse(resultVersion, 1),
                Objects.requireNonNullElse(accepts, List.of(firstVersion)),
                reads,
                deliverTo);
    }

    private static void checkAdapter(String place, AcceptedVersion version, Adapter adapter, List<Field> reads) {
        List<String> names = reads.stream().map(Field::name).toList();
        Checks.require(
                names.contains(adapter.field()),
                place + "/field",
                "must be one of the fields that the consumer reads: " + String.join(", ", names));
        Field field = reads.get(names.indexOf(adapter.field()));
        for (int i = 0; i < adapter.values().size(); i++) {
            JsonNode to = adapter.values().get(i).to();
            Checks.require(
                    field.allows(to, version.version()),
                    place + "/values/" + i + "/to",
                    "must be %s, not %s".formatted(field.expectation(version.version()), to));
        }
    }

    /** Whether this consumer takes events of the type. */
    public boolean takes(String type) {
        for (String taken : types) {
            if (taken.endsWith("*") ? type.regionMatches(0, taken, 0, taken.length() - 1) : taken.equals(type)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a verdict depends on the data. */
    boolean readsData() {
        return !reads.isEmpty() || accepts.stream().anyMatch(version -> version.schema() != null);
    }

    /**
     * The verdict on an event of a type that this consumer takes. Pure.
     *
     * <p>An event of a version that is not accepted is judged no further. Otherwise every violation is listed:
     * {@code dataschema}, then the fields in the order of the contract, then those of the JSON Schema.
     */
    public Verdict verdict(ValidEvent event) {
        AcceptedVersion accepted = findVersion(event);
        boolean isAvro = AvroData.isAvro(event.datacontenttype());
        if (accepted == null || (isAvro && accepted.avro() == null && readsData())) {
            String labels = accepts.stream().map(AcceptedVersion::label).collect(Collectors.joining(", "));
            String detail =
                    "%s accepts only schema version%s %s.".formatted(id, accepts.size() == 1 ? "" : "s", labels);
            return new Verdict.Refused(id, List.of(new Violation(Reason.SCHEMA_VERSION_NOT_ACCEPTED, detail)));
        }
        JsonNode data = accepted.read(event);
        if (data == null) {
            String detail = "The data do not match the Avro schema of version " + accepted.label() + ".";
            return new Verdict.Refused(id, List.of(new Violation(Reason.MALFORMED_EVENT, detail)));
        }
        return new ProjectionBuilder(id, accepted, data).build(this, event.dataschema());
    }

    /**
     * Which of the accepted versions an event has. Verdicts, drafts of contracts and the console all ask here.
     *
     * @return null if the contract does not accept the event's version
     */
    public @Nullable AcceptedVersion findVersion(ValidEvent event) {
        JsonNode named = event.schemaVersion();
        if (named == null) {
            AcceptedVersion declared = event.dataschema() == null ? null : findByDataschema(event.dataschema());
            if (declared != null) {
                return declared;
            }
            // only other consumers declare the dataschema
            String avroId =
                    AvroData.isAvro(event.datacontenttype()) ? AvroData.label(AvroData.schemaId(event.data())) : null;
            named = avroId != null
                    ? JsonNodeFactory.instance.stringNode(avroId)
                    : JsonNodeFactory.instance.numberNode(event.defaultVersion());
        }
        for (AcceptedVersion version : accepts) {
            if (version.isNamed(named)) {
                return version;
            }
        }
        return null;
    }

    /** The only version that declares this dataschema; null if none does, or several do. */
    @Nullable
    AcceptedVersion findByDataschema(String dataschema) {
        List<AcceptedVersion> found = accepts.stream()
                .filter(version -> dataschema.equals(version.dataschema()))
                .toList();
        return found.size() == 1 ? found.get(0) : null;
    }

    /** The contract as the text of a YAML file. */
    public String toYaml() {
        return ContractYaml.write(this);
    }
}
