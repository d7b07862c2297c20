package dev.eventreceipts.core.contract;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.eventreceipts.core.schema.JsonValues;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.ser.std.ToStringSerializer;

/**
 * A field that a consumer reads.
 *
 * @param name the name under which the receipt stores its value
 * @param type its JSON type
 * @param pointer its location in the data; {@code /<field>} if left out
 * @param otherPointers where to look, in this order, if the pointer finds nothing or null
 * @param values the values that are allowed; empty for any of the type
 * @param defaultValue is used if the field is absent, and may be a JSON null; null if the field must be present
 * @param since the first schema version that must have the field, so that the default is for older ones only
 * @param description documents the field
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@Schema(name = "ContractField")
public record Field(
        @JsonProperty("field") String name,
        Type type,
        @JsonSerialize(using = ToStringSerializer.class) JsonPointer pointer,

        @JsonSerialize(contentUsing = ToStringSerializer.class) @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<JsonPointer> otherPointers,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<JsonNode> values,
        @JsonProperty("default") @Nullable JsonNode defaultValue,
        @Nullable Long since,
        @Nullable String description) {

    /** The types of JSON; {@code integer} is a number without a fraction, so 1.0 is one. */
    public enum Type {
        STRING,
        INTEGER,
        NUMBER,
        BOOLEAN,
        OBJECT,
        ARRAY,
        ANY;

        /** Whether a value has this type. Nothing is coerced: {@code "1"} is not a number, and null has no type. */
        public boolean includes(JsonNode value) {
            return switch (this) {
                case STRING -> value.isString();
                case INTEGER -> value.isNumber() && value.canConvertToExactIntegral();
                case NUMBER -> value.isNumber();
                case BOOLEAN -> value.isBoolean();
                case OBJECT -> value.isObject();
                case ARRAY -> value.isArray();
                case ANY -> !value.isNull();
            };
        }

        /** Whether a value of this type can have members or items. */
        boolean hasMembers() {
            return this == OBJECT || this == ARRAY || this == ANY;
        }

        /** The name as it is written in a contract, such as {@code string}. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Field {
        ContractChecks.name("/field", name);
        ContractChecks.require(type != null, "/type", "must be one of " + List.of(Type.values()));
        pointer = pointer == null ? pointerTo(name) : pointer;
        otherPointers = ContractChecks.copyOf("/other-pointers", otherPointers);
        values = ContractChecks.copyOf("/values", values);
        for (int i = 0; i < values.size(); i++) {
            checkValue("/values/" + i, type, values.get(i));
        }
        if (defaultValue != null && !defaultValue.isNull()) {
            checkValue("/default", type, defaultValue);
            ContractChecks.require(
                    isListed(values, defaultValue),
                    "/default",
                    "must be one of the values %s, not %s".formatted(values, defaultValue));
        }
        ContractChecks.require(
                since == null || defaultValue != null,
                "/since",
                "needs a default, which is used for schema versions before " + since);
    }

    /** A field that must be present, and may have any value of its type. */
    public static Field required(String name, Type type, JsonPointer pointer) {
        return new Field(name, type, pointer, List.of(), List.of(), null, null, null);
    }

    private static void checkValue(String location, Type type, JsonNode value) {
        String hint = "";
        if (type == Type.STRING) {
            hint = "; put it in quotes";
        } else if (value.isString()) {
            hint = "; write it without quotes";
        }
        ContractChecks.require(
                type.includes(value), location, "must be %s, not %s%s".formatted(withArticle(type), value, hint));
    }

    static JsonPointer pointerTo(String member) {
        return JsonPointer.empty().appendProperty(member);
    }

    /** The field's location in this data. */
    public JsonPointer pointerIn(JsonNode data) {
        return choosePointer(pointers(), data);
    }

    /** The field's pointer, followed by its other pointers. */
    public List<JsonPointer> pointers() {
        return Stream.concat(Stream.of(pointer), otherPointers.stream()).toList();
    }

    /**
     * Chooses among a field's alternative pointers. Returns the first at which the data has a value other than null, or
     * else the first at which it has null, or else the first pointer.
     */
    public static JsonPointer choosePointer(List<JsonPointer> pointers, JsonNode data) {
        List<JsonPointer> present = pointers.stream()
                .filter(pointer -> !data.at(pointer).isMissingNode())
                .toList();
        return present.stream()
                .filter(pointer -> !data.at(pointer).isNull())
                .findFirst()
                .orElse(present.isEmpty() ? pointers.getFirst() : present.getFirst());
    }

    /** The default for a schema version; null if that version must have the field. */
    public @Nullable JsonNode defaultFor(long version) {
        return defaultAppliesTo(version) ? defaultValue : null;
    }

    boolean defaultAppliesTo(long version) {
        return since == null || version < since;
    }

    /** Whether the field may have this value. Null is allowed only if it is the default of the schema version. */
    boolean allows(JsonNode value, long version) {
        return value.isNull() ? allowsNull(version) : type.includes(value) && isListed(values, value);
    }

    private boolean allowsNull(long version) {
        JsonNode fallback = defaultFor(version);
        return fallback != null && fallback.isNull();
    }

    private static boolean isListed(List<JsonNode> values, JsonNode value) {
        return values.isEmpty() || values.stream().anyMatch(allowed -> JsonValues.same(allowed, value));
    }

    /** Describes the allowed values for an error message, such as {@code a string, one of ["EUR", "USD"], or null}. */
    String expectation(long version) {
        if (values.isEmpty()) {
            return withArticle(type) + (allowsNull(version) ? " or null" : "");
        }
        return withArticle(type) + ", one of " + values + (allowsNull(version) ? ", or null" : "");
    }

    private static String withArticle(Type type) {
        return switch (type) {
            case ANY -> "a value";
            case INTEGER, OBJECT, ARRAY -> "an " + type;
            default -> "a " + type;
        };
    }
}
