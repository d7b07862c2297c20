package dev.eventreceipts.core.contract;

import dev.eventreceipts.core.cloudevent.AvroData;
import dev.eventreceipts.core.cloudevent.StrayVersion;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.StringNode;

/**
 * The schema version that an event has for one consumer. Validation, sending and the console all use this rule, so that
 * they agree.
 *
 * @param version an integer, or a name as a string, whether or not the consumer accepts it
 * @param accepted null if the consumer does not accept the version
 */
record VersionMatch(JsonNode version, @Nullable AcceptedVersion accepted) {

    /**
     * Finds an event's version. An event that names none has the version that declares its {@code dataschema} or its
     * Avro id, and otherwise version 1.
     *
     * @param versions all versions that the consumer accepts for the event's type
     */
    static VersionMatch find(ValidEvent event, List<AcceptedVersion> versions) {
        if (event.schemaVersion() != null) {
            return findByName(event.schemaVersion(), versions);
        }
        List<AcceptedVersion> declaring = versions.stream()
                .filter(version -> version.declares(event.dataschema()))
                .toList();
        if (declaring.size() == 1) {
            AcceptedVersion only = declaring.getFirst();
            return new VersionMatch(
                    only.name() == null ? LongNode.valueOf(only.version()) : StringNode.valueOf(only.name()), only);
        }
        // If versions 2 and 3 share the event's dataschema, the event must not fall back to version 1.
        return findByName(readAvroIdOrFirst(event, versions), declaring.isEmpty() ? versions : declaring);
    }

    /**
     * Whether the event counts as version 1 only because it names no version, although it has a {@code dataschema} that
     * this version does not name.
     */
    boolean overlooksDataschema(ValidEvent event) {
        return event.dataschema() != null && isAssumed(event) && accepted != null && !accepted.declaresUri();
    }

    /** The version that contradicts the assumption of version 1; null if there is none. */
    @Nullable
    StrayVersion strayVersionOf(ValidEvent event) {
        StrayVersion stray = event.strayVersion();
        if (stray == null
                || stray.version().equals(ValidEvent.FIRST_VERSION)
                || !isAssumed(event)
                || (accepted != null && accepted.declares(event.dataschema()))) {
            return null;
        }
        return TypeVersion.names(event.type(), stray.version().asString()) ? null : stray;
    }

    /** Whether the event counts as version 1 although it names none, and the consumer does not accept every version. */
    private boolean isAssumed(ValidEvent event) {
        boolean acceptsAll = accepted != null && "*".equals(accepted.name());
        return event.schemaVersion() == null && version.equals(ValidEvent.FIRST_VERSION) && !acceptsAll;
    }

    /** An exact name or number comes first, then the number that a text of digits spells, and then a pattern. */
    private static VersionMatch findByName(JsonNode version, List<AcceptedVersion> versions) {
        JsonNode number = version.isString() && ValidEvent.isVersionNumber(version.asString())
                ? LongNode.valueOf(Long.parseLong(version.asString()))
                : version;
        AcceptedVersion accepted = Stream.<Predicate<AcceptedVersion>>of(
                        each -> each.isNamed(version), each -> each.isNamed(number), each -> each.matches(version))
                .flatMap(test -> versions.stream().filter(test))
                .findFirst()
                .orElse(null);
        return new VersionMatch(version, accepted);
    }

    private static JsonNode readAvroIdOrFirst(ValidEvent event, List<AcceptedVersion> versions) {
        boolean readsAvro = AvroData.isAvro(event.datacontenttype())
                && versions.stream().anyMatch(version -> version.avroId() != null);
        String avroId = readsAvro ? AvroData.label(AvroData.schemaId(event.data())) : null;
        return avroId == null ? ValidEvent.FIRST_VERSION : StringNode.valueOf(avroId);
    }
}
