package dev.eventreceipts.console;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/**
 * Two payloads side by side, one line for each place. Values differ from event to event, so only their JSON types are
 * compared. Of a list, the first item stands for all.
 *
 * @param before a missing node if no event was accepted
 * @param version where the schema version stands. It is the only value that is compared
 * @param read the names of the fields that the consumer read before, or would read now, by their places
 * @param lost the names of the fields that it finds no valid value for
 * @param similar the names of the lost fields, by the places that look most like them
 */
record PayloadDiff(
        JsonNode before,
        JsonNode now,
        JsonPointer version,
        Map<JsonPointer, String> read,
        Set<String> lost,
        Map<JsonPointer, String> similar) {

    private static final int MAX_LINES = 1_000;
    private static final int MAX_UNFOLDED = 12;
    private static final int MAX_POINTER = 500;

    /** What a line shows, the most important first. */
    enum Kind {
        MISSING,
        SIMILAR,
        CHANGED,
        READ,
        /** Null in one payload, which is mostly chance. */
        NULL_IN_ONE,
        SAME
    }

    /** @param before empty if that payload has nothing at the place; likewise {@code now} */
    record Line(
            String place,
            String before,
            String now,
            Kind kind,
            boolean isRead,
            @Nullable String note) {}

    /** The lines, the most important first. */
    List<Line> compare() {
        Set<JsonPointer> places = new LinkedHashSet<>(read.keySet());
        places.addAll(similar.keySet());
        collect(JsonPointer.empty(), places);
        return places.stream()
                .map(this::toLine)
                .sorted(Comparator.comparing(Line::kind))
                .toList();
    }

    /** How many lines a page shows at first: all of a small payload, and otherwise the important ones. */
    static int countUnfolded(List<Line> lines) {
        return (int) lines.stream()
                .filter(line -> lines.size() <= MAX_UNFOLDED || line.kind.compareTo(Kind.READ) <= 0)
                .limit(MAX_UNFOLDED)
                .count();
    }

    /** An object or a list that only one of two payloads has is a single line. */
    private void collect(JsonPointer place, Set<JsonPointer> places) {
        if (places.size() >= MAX_LINES || place.length() > MAX_POINTER) {
            return;
        }
        JsonNode current = now.at(place);
        JsonNode old = before.isMissingNode() ? current : before.at(place);
        if (old.getNodeType() != current.getNodeType() || old.isEmpty() || current.isEmpty()) {
            places.add(place);
        } else if (current.isArray()) {
            collect(place.appendIndex(0), places);
        } else {
            Stream.concat(old.propertyNames().stream(), current.propertyNames().stream())
                    .distinct()
                    .forEach(name -> collect(place.appendProperty(name), places));
        }
    }

    private Line toLine(JsonPointer place) {
        JsonNode old = before.at(place);
        JsonNode current = now.at(place);
        String field = read.get(place);
        boolean isSame = before.isMissingNode()
                || (place.equals(version) ? old.equals(current) : old.getNodeType() == current.getNodeType());
        boolean isNullInOne = (old.isNull() || current.isNull()) && !old.isMissingNode() && !current.isMissingNode();
        Kind kind;
        String note = field == null || place.toString().equals("/" + field) ? null : "read as " + field;
        if (field != null && lost.contains(field)) {
            kind = Kind.MISSING;
            note = field + (current.isMissingNode() ? " is missing here" : " is not valid here");
        } else if (similar.containsKey(place)) {
            kind = Kind.SIMILAR;
            note = "looks like " + similar.get(place);
        } else if (!isSame && !isNullInOne) {
            kind = Kind.CHANGED;
        } else {
            kind = field != null ? Kind.READ : isSame ? Kind.SAME : Kind.NULL_IN_ONE;
        }
        return new Line(place.toString(), show(old), show(current), kind, field != null, note);
    }

    private static String show(JsonNode value) {
        return value.isMissingNode() ? "" : StringUtils.truncate(value.toString(), 80);
    }
}
