package dev.eventreceipts.core.contract;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.eventreceipts.core.cloudevent.AttributeSyntax;
import dev.eventreceipts.core.cloudevent.AvroData;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.StrayVersion;
import dev.eventreceipts.core.cloudevent.UnlabelledJson;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.schema.JsonSchema;
import dev.eventreceipts.core.schema.JsonValues;
import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.PatternMatchUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.node.BigIntegerNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.ser.std.ToStringSerializer;

/**
 * A schema version that a consumer accepts.
 *
 * @param version the integer that receipts store. The data contains it too, unless the version has a name;
 *     {@link #NO_NUMBER} if it has only a name
 * @param name the string by which producers name this version, such as {@code 2026-05-01}; absent if they do not. With
 *     a {@code *}, it is a pattern for names and numbers, such as {@code 2026-*}
 * @param dataschema the only {@code dataschema} that an event of this version may have; {@code *} for any. If it is
 *     absent, an event that has one must name its version
 * @param schema the JSON Schema that the data must satisfy
 * @param avro the schema that Avro data is written with; absent if the data must be JSON
 * @param avroId the id of that schema in a registry; such data begins with it
 * @param adapt the adapters for fields that have another location, another unit or other values in this version
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record AcceptedVersion(
        @JsonProperty(required = true) long version,
        @Nullable String name,
        @Nullable String dataschema,
        @Nullable JsonSchema schema,
        @Nullable AvroSchema avro,
        @Nullable Integer avroId,
        List<Adapter> adapt) {

    /**
     * The {@code version} of a schema version that has only a name. Several such versions may share this value, and a
     * version number in an event never matches it.
     */
    public static final long NO_NUMBER = 0;

    /** The {@code dataschema} of a version that accepts any URI. */
    public static final String ANY_DATASCHEMA = "*";

    static final String ADVICE_ON_NEW_DATASCHEMA = "For a new dataschema, add another version: a method with"
            + " versions = \"<number>\", dataschema = \"<URI>\", or { version: <number>, dataschema: \"<URI>\" } in accepts."
            + " If each type has a URI of its own, write one method, or one YAML document, for each type.";

    /** The version that a contract accepts if it lists none. */
    public static final AcceptedVersion FIRST = fromNames(List.of("1")).getFirst();

    /**
     * Reads a field differently from one schema version: from another location, in another unit, or with its values
     * mapped to others.
     *
     * @param field the name of a field that the consumer reads
     * @param pointer the field's location in the data of this version; absent if it has not moved
     * @param values what each value of this version means; all others are rejected, except a null that the field
     *     allows. Empty if values are not mapped
     * @param multiply the number that converts the unit of this version to that of the field, such as 100 from euros to
     *     cents; absent if the unit is the same
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @Schema(name = "FieldAdapter")
    public record Adapter(
            String field,

            @JsonSerialize(using = ToStringSerializer.class) @Nullable
            JsonPointer pointer,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Mapping> values,
            @Nullable JsonNode multiply) {

        /** A value of this version, and the value of the field that it means. */
        @Schema(name = "ValueMapping")
        public record Mapping(JsonNode from, JsonNode to) {

            public Mapping {
                ContractChecks.require(from != null, "/from", "is missing");
                ContractChecks.require(to != null, "/to", "is missing");
            }
        }

        public Adapter {
            ContractChecks.name("/field", field);
            values = ContractChecks.copyOf("/values", values);
            ContractChecks.require(
                    pointer != null || !values.isEmpty() || multiply != null, "", "needs pointer, values or multiply");
            if (multiply != null) {
                ContractChecks.require(
                        JsonValues.isOrdinaryNumber(multiply)
                                && multiply.decimalValue().signum() != 0,
                        "/multiply",
                        "must be a number other than 0, without quotes, such as 100 or 0.01");
                ContractChecks.require(
                        values.isEmpty(), "/multiply", "cannot be combined with values. Write only one of them");
            }
            ContractChecks.distinct("/values", values, "/from", Mapping::from);
        }

        /**
         * The exact product without trailing zeros, such as 150 for 1.50; null if the value is no number, or too long.
         */
        @Nullable
        JsonNode productOf(JsonNode value) {
            if (multiply == null || !JsonValues.isOrdinaryNumber(value)) {
                return null;
            }
            BigDecimal product =
                    value.decimalValue().multiply(multiply.decimalValue()).stripTrailingZeros();
            return product.scale() > 0 ? DecimalNode.valueOf(product) : BigIntegerNode.valueOf(product.toBigInteger());
        }

        /** The mapped value; null if there is no mapping for this value. */
        @Nullable
        JsonNode map(JsonNode value) {
            return values.stream()
                    .filter(mapping -> JsonValues.same(mapping.from(), value))
                    .map(Mapping::to)
                    .findFirst()
                    .orElse(null);
        }

        /** Describes the values that {@link #map} accepts for an error message, such as {@code one of ["PAID", 7]}. */
        String expectation() {
            return "one of " + values.stream().map(Mapping::from).toList();
        }
    }

    public AcceptedVersion {
        if (name != null) {
            ContractChecks.name("/name", name);
        }
        ContractChecks.require(
                dataschema == null || dataschema.equals(ANY_DATASCHEMA) || AttributeSyntax.isAbsoluteUri(dataschema),
                "/dataschema",
                "must be an absolute URI, such as https://example.com/a, or \"*\" for any");
        ContractChecks.require(avro != null || avroId == null, "/avro-id", "needs the key avro");
        ContractChecks.require(
                avro == null || avroId != null || (dataschema != null && !dataschema.equals(ANY_DATASCHEMA)),
                "/avro",
                "needs avro-id or dataschema, to identify the version");
        adapt = ContractChecks.copyOf("/adapt", adapt);
        ContractChecks.distinct("/adapt", adapt, "/field", Adapter::field);
    }

    /**
     * Creates the versions for a list of numbers, names and patterns. The order of the list does not affect the
     * integers that receipts store.
     */
    public static List<AcceptedVersion> fromNames(List<String> names) {
        return names.stream()
                .map(name -> ValidEvent.isVersionNumber(name)
                        ? new AcceptedVersion(Long.parseLong(name), null, null, null, null, null, List.of())
                        : new AcceptedVersion(NO_NUMBER, name, null, null, null, null, List.of()))
                .toList();
    }

    /** Whether the version has an integer, and not only a name. */
    public boolean hasNumber() {
        return name == null || version != NO_NUMBER;
    }

    /** Whether an event's schema version is this version, or matches this pattern. */
    public boolean covers(JsonNode schemaVersion) {
        return isNamed(schemaVersion) || matches(schemaVersion);
    }

    /** Whether some event could have both this version and the other one. */
    public boolean overlaps(AcceptedVersion other) {
        return names().anyMatch(own -> other.names().anyMatch(others -> overlap(own, others)));
    }

    /** Everything by which an event can name this version. */
    private Stream<String> names() {
        String number = hasNumber() && !isPattern() ? Long.toString(version) : null;
        return Stream.of(name, number, AvroData.label(avroId)).filter(Objects::nonNull);
    }

    private static boolean overlap(String own, String others) {
        if (!own.contains("*") || !others.contains("*")) {
            return PatternMatchUtils.simpleMatch(own, others) || PatternMatchUtils.simpleMatch(others, own);
        }
        // A star can stand for the whole middle of the other pattern, so only the two ends can contradict each other.
        String ownEnd = own.substring(own.lastIndexOf('*') + 1);
        String otherEnd = others.substring(others.lastIndexOf('*') + 1);
        int commonStart = Math.min(own.indexOf('*'), others.indexOf('*'));
        return own.regionMatches(0, others, 0, commonStart) && (ownEnd.endsWith(otherEnd) || otherEnd.endsWith(ownEnd));
    }

    /** The version as producers name it, and as a listener lists it. */
    public String nameOrNumber() {
        return name == null ? Long.toString(version) : name;
    }

    /** This version with a declared {@code dataschema}. */
    public AcceptedVersion withDataschema(String uri) {
        return new AcceptedVersion(version, name, uri, schema, avro, avroId, adapt);
    }

    boolean acceptsAnyDataschema() {
        return ANY_DATASCHEMA.equals(dataschema);
    }

    /** Whether one {@code dataschema} identifies this version. */
    boolean declaresUri() {
        return dataschema != null && !acceptsAnyDataschema();
    }

    /** Whether an event has a {@code dataschema}, and this version declares it. */
    boolean declares(@Nullable String givenDataschema) {
        return dataschema != null && dataschema.equals(givenDataschema);
    }

    /** Whether an event has a {@code dataschema}, and this version declares another one. */
    public boolean contradicts(@Nullable String givenDataschema) {
        return givenDataschema != null && declaresUri() && !givenDataschema.equals(dataschema);
    }

    Violation dataschemaMismatch(String consumer) {
        String detail = "For schema version %s, %s accepts only the dataschema %s. %s"
                .formatted(label(), consumer, dataschema, ADVICE_ON_NEW_DATASCHEMA);
        return new Violation(Reason.DATASCHEMA_MISMATCH, detail);
    }

    /** The violation for data that this version's Avro schema cannot decode. */
    Violation avroMismatch() {
        String file = Objects.requireNonNull(avro).file();
        String detail = "The data does not match the Avro schema file %s of version %s.".formatted(file, label());
        return new Violation(Reason.DATA_VIOLATES_SCHEMA, file, detail);
    }

    /** The locations of this version's JSON Schema and Avro schema, as far as it has them. */
    public Stream<String> schemaLocations() {
        return Stream.concat(
                Stream.ofNullable(schema).map(JsonSchema::location),
                Stream.ofNullable(avro).map(AvroSchema::file));
    }

    /** Whether this version's name contains a {@code *}, as in {@code 2026-*}, and so stands for many versions. */
    @JsonIgnore
    public boolean isPattern() {
        return name != null && name.contains("*");
    }

    /** Whether this version's name is a pattern, such as {@code 2026-*}, that the version of an event matches. */
    boolean matches(JsonNode schemaVersion) {
        return isPattern() && !schemaVersion.isNull() && PatternMatchUtils.simpleMatch(name, schemaVersion.asString());
    }

    /**
     * Whether an event's schema version is exactly this version: its integer, its name, or the
     * {@linkplain AvroData#label label} of its Avro schema.
     */
    public boolean isNamed(JsonNode schemaVersion) {
        if (isPattern()) {
            return false;
        }
        if (schemaVersion.isString()) {
            String given = schemaVersion.stringValue();
            return given.equals(name) || given.equals(AvroData.label(avroId));
        }
        return hasNumber()
                && schemaVersion.isNumber()
                && schemaVersion.decimalValue().compareTo(BigDecimal.valueOf(version)) == 0;
    }

    /**
     * The data of an event of this version as JSON.
     *
     * @param needsValues whether the consumer reads anything in the data. Only then is {@link UnlabelledJson} parsed,
     *     and only if it names no other version
     * @return a missing node if the data is absent or has another media type; null if it is Avro data that does not
     *     match the schema
     */
    @Nullable
    JsonNode read(ValidEvent event, boolean needsValues) {
        if (avro == null || event.data() == null || !AvroData.isAvro(event.datacontenttype())) {
            StrayVersion stray = event.strayVersion();
            boolean namesOther =
                    stray != null && stray.origin() == StrayVersion.Origin.TEXT && !covers(stray.version());
            return needsValues && !namesOther ? UnlabelledJson.read(event) : event.json();
        }
        if (avroId == null) {
            return avro.read(event.data(), 0);
        }
        return avroId.equals(AvroData.schemaId(event.data())) ? avro.read(event.data(), AvroData.PREFIX_LENGTH) : null;
    }

    /** The adapter for a field; empty if this version does not adapt the field. */
    public Optional<Adapter> adapter(String field) {
        return adapt.isEmpty()
                ? Optional.empty()
                : adapt.stream()
                        .filter(adapter -> adapter.field().equals(field))
                        .findFirst();
    }

    /** A field's location in data of this version, whose adapter may have moved it. */
    public JsonPointer pointerOf(Field field, JsonNode data) {
        return adapter(field.name()).map(Adapter::pointer).orElseGet(() -> field.pointerIn(data));
    }

    /** All locations at which data of this version may have a field. */
    List<JsonPointer> pointersOf(Field field) {
        return adapter(field.name()).map(Adapter::pointer).map(List::of).orElseGet(field::pointers);
    }

    /** The version as error messages show it, such as {@code 2 (2026-05-01)}. */
    String label() {
        if (name == null) {
            return Long.toString(version);
        }
        return isPattern() || !hasNumber() ? name : version + " (" + name + ")";
    }
}
