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
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Decides whether a delivery is a retry of a recorded event although its data differ. The receipt's projection is not
 * enough for that if the contract has changed since, or has filtered the event. In these cases, the active contract
 * reads both events, and the results are compared.
 */
public final class RetryCheck {

    private final ConsumerContract contract;
    private final Reading recorded;
    private final String recordedProjection;

    /**
     * @param data the event's data as JSON; a missing node if the contract cannot decode them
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
        // Without projections, the values are compared directly in the data.
        return recorded.verdict.equals(retry.verdict)
                && Objects.toString(recorded.event.schemaVersion()).equals(Objects.toString(event.schemaVersion()))
                && !recorded.data.isMissingNode()
                && contract.reads().stream().allMatch(field -> hasSameValue(field, retry))
                && preservesRecordedValues(retry);
    }

    /** Whether the whole data are equal: by value if the contract can decode them, and otherwise byte for byte. */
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

    private boolean hasSameValue(Field field, Reading retry) {
        return JsonValues.same(findValue(field, recorded), findValue(field, retry));
    }

    private JsonNode findValue(Field field, Reading reading) {
        AcceptedVersion version = contract.findVersion(reading.event);
        JsonPointer adapted = version == null
                ? null
                : version.adapter(field.name()).map(Adapter::pointer).orElse(null);
        return reading.data.at(adapted != null ? adapted : field.placeIn(reading.data));
    }

    /**
     * The earlier contract may have read locations that the active one does not know, for example before a field moved.
     * Each value of the recorded projection must therefore be unchanged in at least one location.
     */
    private boolean preservesRecordedValues(Reading retry) {
        Set<String> read = new HashSet<>();
        JsonNode projection = JsonValues.parse(recordedProjection);
        if (projection.isEmpty()) {
            return true;
        }
        forEachValue(projection, projection, (value, same) -> read.add(value.toString()));
        Set<String> unchanged = new HashSet<>();
        Set<String> changed = new HashSet<>();
        forEachValue(
                recorded.data,
                retry.data,
                (before, now) -> (JsonValues.same(before, now) ? unchanged : changed).add(before.toString()));
        return changed.stream().filter(read::contains).allMatch(unchanged::contains);
    }

    /** Passes each text, number and boolean of one tree to the action, with what the other tree has in its place. */
    private static void forEachValue(JsonNode one, JsonNode other, BiConsumer<JsonNode, JsonNode> action) {
        if (one.isObject()) {
            one.forEachEntry((name, value) -> forEachValue(value, other.path(name), action));
        } else if (one.isArray()) {
            IntStream.range(0, one.size()).forEach(i -> forEachValue(one.get(i), other.path(i), action));
        } else if (!one.isNull()) {
            action.accept(one, other);
        }
    }
}
