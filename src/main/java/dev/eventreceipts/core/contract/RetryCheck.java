package dev.eventreceipts.core.contract;

import dev.eventreceipts.core.cloudevent.AvroData;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.AcceptedVersion.Adapter;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Decides whether a delivery is a retry of a recorded event although its data differs. Values that the consumer does
 * not read may change between deliveries; values that it reads, or has read, must not.
 *
 * <p>Usually the receipt's projection answers that question. It cannot if the contract has changed since, or has
 * filtered the event. The active contract then reads both events, and the delivery is a retry if:
 *
 * <ol>
 *   <li>the values that the contract's {@code when} tests are equal, and
 *   <li>the contract accepts both events, and their projections are equal; or it rejects both for the same reasons,
 *       they have the same schema version, the fields that it declares are equal, and the delivery
 *       {@linkplain #preservesProjectedValues still has the values of the receipt's projection}.
 * </ol>
 *
 * Any other delivery is an identity conflict or a rejection, and is stored as such.
 */
public final class RetryCheck {

    private final ConsumerContract contract;
    private final Reading recorded;
    private final String recordedProjection;

    /**
     * @param data the event's data as JSON; a missing node if the contract cannot decode it
     * @param verdict what the contract would say without its {@code when}
     */
    private record Reading(ValidEvent event, JsonNode data, Verdict verdict) {}

    /** @param recordedProjection what the receipt holds */
    public RetryCheck(ConsumerContract contract, ValidEvent recorded, String recordedProjection) {
        this.contract = contract;
        this.recorded = read(contract, recorded);
        this.recordedProjection = recordedProjection;
    }

    private static Reading read(ConsumerContract contract, ValidEvent event) {
        AcceptedVersion version = contract.findVersion(event);
        JsonNode data = version == null ? event.json() : version.read(event);
        return new Reading(
                event, Objects.requireNonNullElse(data, MissingNode.getInstance()), contract.verdict(event, List.of()));
    }

    /** @param event with the source, id, type and subject of the recorded one */
    public boolean isRetry(ValidEvent event) {
        Reading retry = read(contract, event);
        if (!hasSameValuesInConditions(retry)) {
            return false;
        }
        if (recorded.verdict instanceof Verdict.Accepted first && retry.verdict instanceof Verdict.Accepted second) {
            return hasSameEncoding(event)
                    ? JsonValues.sameContent(first.projection(), second.projection())
                    : JsonValues.sameContentInAvroAndJson(first.projection(), second.projection());
        }
        // A rejected event has no projection, so the values are compared directly in the data.
        return isRejectedAlike(retry) && hasSameValuesInFields(retry) && preservesProjectedValues(retry);
    }

    /** Whether the whole data is equal: by value if the contract can decode it, and otherwise byte for byte. */
    public boolean hasSameData(ValidEvent event) {
        JsonNode data = read(contract, event).data;
        if (recorded.data.isMissingNode() || data.isMissingNode()) {
            return Arrays.equals(recorded.event.data(), event.data());
        }
        return hasSameEncoding(event)
                ? JsonValues.same(recorded.data, data)
                : JsonValues.sameInAvro(recorded.data, data);
    }

    private boolean hasSameEncoding(ValidEvent event) {
        return AvroData.isAvro(recorded.event.datacontenttype()) == AvroData.isAvro(event.datacontenttype());
    }

    private boolean hasSameValuesInConditions(Reading retry) {
        return contract.when().stream()
                .filter(Condition::readsData)
                .map(Condition::place)
                .allMatch(place -> JsonValues.same(recorded.data.at(place), retry.data.at(place)));
    }

    private boolean isRejectedAlike(Reading retry) {
        String recordedVersion = Objects.toString(recorded.event.schemaVersion());
        return recorded.verdict.equals(retry.verdict)
                && recordedVersion.equals(Objects.toString(retry.event.schemaVersion()));
    }

    private boolean hasSameValuesInFields(Reading retry) {
        if (recorded.data.isMissingNode()) { // The contract cannot decode the data, so nothing can be compared.
            return false;
        }
        return contract.reads().stream()
                .allMatch(field -> JsonValues.same(findValue(field, recorded), findValue(field, retry)));
    }

    private JsonNode findValue(Field field, Reading reading) {
        AcceptedVersion version = contract.findVersion(reading.event);
        Adapter adapter = version == null ? null : version.adapter(field.name()).orElse(null);
        return reading.data.at(field.placeIn(reading.data, adapter));
    }

    /**
     * Compares what the earlier contract has read, which the active one may not read at all, for example after a field
     * has moved. A receipt stores the values of its projection, but not their locations, so each value is searched in
     * the recorded data. The delivery must have the same value in at least one of the locations where it is found. A
     * value that is not found, such as a default, is ignored.
     *
     * <p>For example, the projection {@code {"items":1}} was read from {@code {"items":1,"attempt":1}}. A delivery with
     * {@code {"items":1,"attempt":2}} preserves it, and one with {@code {"items":2,"attempt":2}} does not. The known
     * limit is that {@code {"items":2,"attempt":1}} also passes, unless the active contract still reads {@code items}.
     */
    private boolean preservesProjectedValues(Reading retry) {
        JsonNode projection = JsonValues.parse(recordedProjection);
        if (projection.isEmpty()) {
            return true;
        }
        Set<String> projected = new HashSet<>();
        forEachScalar(projection, MissingNode.getInstance(), (value, none) -> projected.add(value.toString()));

        Set<String> found = new HashSet<>();
        Set<String> preserved = new HashSet<>();
        forEachScalar(recorded.data, retry.data, (recordedValue, retryValue) -> {
            String value = recordedValue.toString();
            if (projected.contains(value)) {
                found.add(value);
                if (JsonValues.same(recordedValue, retryValue)) {
                    preserved.add(value);
                }
            }
        });
        return preserved.containsAll(found);
    }

    /** Passes each string, number and boolean of one tree to the action, with the other tree's node at its location. */
    private static void forEachScalar(JsonNode one, JsonNode other, BiConsumer<JsonNode, JsonNode> action) {
        if (one.isObject()) {
            one.forEachEntry((name, value) -> forEachScalar(value, other.path(name), action));
        } else if (one.isArray()) {
            IntStream.range(0, one.size()).forEach(i -> forEachScalar(one.get(i), other.path(i), action));
        } else if (!one.isNull()) {
            action.accept(one, other);
        }
    }
}
