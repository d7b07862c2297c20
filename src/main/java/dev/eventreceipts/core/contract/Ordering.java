package dev.eventreceipts.core.contract;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.eventreceipts.EventOrder;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.Binding.Found;
import dev.eventreceipts.core.schema.InvalidContractException;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The {@code order} of a contract: how events with the same key, such as a customer's id, are ordered for delivery.
 *
 * @param key a field that the consumer reads; or else {@code subject}, or the name of an extension
 * @param by an integer field by which events are sorted instead of by their time; absent if there is none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@Schema(name = "EventOrdering")
public record Ordering(
        String key, EventOrder mode, @Nullable String by) {

    private static final Pattern ATTRIBUTE_NAME = Pattern.compile("[a-z0-9]+");
    private static final Set<Field.Type> NEVER_A_KEY = Set.of(Field.Type.BOOLEAN, Field.Type.OBJECT, Field.Type.ARRAY);

    /**
     * The ordering key of one event, such as a customer's id, with the number by which the event is sorted.
     *
     * @param count the value of the field {@code by}; null if the contract names none
     */
    public record Key(
            Ordering order, String value, @Nullable Long count) {}

    /** @throws InvalidContractException if it contradicts itself */
    public Ordering {
        ContractChecks.name("/key", key);
        mode = Objects.requireNonNullElse(mode, EventOrder.ONE_AT_A_TIME);
        ContractChecks.require(
                by == null || mode != EventOrder.STRICT,
                "/by",
                "cannot be combined with strict, which keeps the order of arrival");
    }

    /** @throws InvalidContractException if it names something that the consumer cannot read */
    void check(List<Field> reads) {
        List<String> names = reads.stream().map(Field::name).toList();
        ContractChecks.require(
                names.contains(key) || ATTRIBUTE_NAME.matcher(key).matches(),
                "/order/key",
                "must be subject, the name of an extension, or one of the fields that the consumer reads: " + names
                        + ". For a nested value, add such a field with its pointer (in a record, a component with @At)");
        ContractChecks.require(
                by == null || names.contains(by),
                "/order/by",
                "must be one of the fields that the consumer reads: " + names);
        for (Field field : reads) {
            ContractChecks.require(
                    !field.name().equals(key) || !NEVER_A_KEY.contains(field.type()),
                    "/order/key",
                    "must name a string or an integer, but %s has the type %s".formatted(key, field.type()));
            ContractChecks.require(
                    !field.name().equals(by) || field.type() == Field.Type.INTEGER,
                    "/order/by",
                    ("must name an integer, but %s has the type %s. Declare a numeric timestamp as an integer (in a"
                                    + " record, a long), or leave this out to order by the event's time")
                            .formatted(by, field.type()));
        }
    }

    /**
     * Reads the key of an event.
     *
     * @param fields all fields that the consumer reads
     * @param violations receives the reason if the event lacks its key
     * @return null if the event lacks its key. That is no violation if the key is {@code partitionkey} and the event
     *     came in a Kafka record without a key, because such a record has no order in Kafka either
     */
    @Nullable
    Key read(String consumer, ValidEvent event, Map<String, Found> fields, List<Violation> violations) {
        Found field = fields.get(key);
        String value = field == null ? event.attribute(key) : asText(field.value());
        if (value == null && field == null && key.equals(ValidEvent.PARTITION_KEY) && event.recordKey() != null) {
            return null;
        }
        if (value == null || value.isEmpty()) {
            violations.add(field == null ? missingKey(consumer) : invalidKey(consumer, field));
            return null;
        }
        if (by == null) {
            return new Key(this, value, null);
        }
        Found count = Objects.requireNonNull(fields.get(by));
        if (!count.value().isNumber() || !count.value().canConvertToLong()) {
            violations.add(reject(consumer, by, count, "an integer"));
            return null;
        }
        return new Key(this, value, count.value().longValue());
    }

    /**
     * Converts a string or a number to a key, so that 7 and 7.0 are the same key; null if the value cannot be a key.
     */
    private static @Nullable String asText(JsonNode value) {
        return value.isNumber() && value.canConvertToLong()
                ? Long.toString(value.longValue())
                : value.stringValue(null);
    }

    private Violation missingKey(String consumer) {
        String detail = "%s orders by %s, which is neither an attribute of the event nor a field that it reads.";
        return new Violation(Reason.MISSING_KEY, key, detail.formatted(consumer, key));
    }

    private Violation invalidKey(String consumer, Found field) {
        return reject(consumer, key, field, "text that is not empty, or an integer");
    }

    private static Violation reject(String consumer, String name, Found field, String expectation) {
        return new Violation(
                field.value().isNull() ? Reason.MISSING_DATA_FIELD : Reason.INVALID_DATA_FIELD,
                name,
                "%s orders by %s, which must be %s.".formatted(consumer, field.place(), expectation));
    }
}
