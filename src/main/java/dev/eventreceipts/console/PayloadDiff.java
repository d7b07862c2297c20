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
 * Compares the last accepted payload ({@code before}) with a rejected one ({@code now}), with one line for each JSON
 * Pointer. Values differ from event to event, so only their JSON types are compared. In a list, only the first item is
 * compared.
 *
 * @param before a missing node if no event was accepted
 * @param version the pointer of the schema version, which is the only value that is compared
 * @param read the names of the fields that the consumer read before, or would read now, by their pointers
 * @param unreadable the pointers at which the consumer finds no valid value
 */
record PayloadDiff(
        JsonNode before,
        JsonNode now,
        JsonPointer version,
        Map<JsonPointer, String> read,
        Set<JsonPointer> unreadable) {

    private static final int MAX_LINES = 1_000;
    private static final int MAX_UNFOLDED = 12;
    private static final int MAX_POINTER = 500;

    /** The result of comparing the payloads at one pointer. The constants are ordered by importance. */
    enum Kind {
        /** The consumer reads this pointer, and its value is gone or invalid. */
        MISSING,
        NEW,
        CHANGED,
        READ,
        /** The value is null in only one payload, which usually does not mean that the schema has changed. */
        NULL_IN_ONE,
        SAME
    }

    /**
     * The values of both payloads at one JSON Pointer.
     *
     * @param before empty if the accepted payload has nothing at the pointer
     * @param now empty if the rejected payload has nothing at the pointer
     */
    record Line(
            String pointer,
            String before,
            String now,
            Kind kind,
            boolean isRead,
            @Nullable String note) {

        public boolean isChange() {
            return kind.compareTo(Kind.CHANGED) <= 0;
        }
    }

    /** Compares the payloads, and returns the lines with the most important first. */
    List<Line> compare() {
        Set<JsonPointer> pointers = new LinkedHashSet<>(read.keySet());
        collect(JsonPointer.empty(), pointers);
        return pointers.stream()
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

    /**
     * Collects the pointers to compare. An object or a list that was removed gets a single pointer. A new one gets a
     * pointer for each value, because a repair may need that pointer.
     */
    private void collect(JsonPointer pointer, Set<JsonPointer> pointers) {
        if (pointers.size() >= MAX_LINES || pointer.length() > MAX_POINTER) {
            return;
        }
        JsonNode current = now.at(pointer);
        JsonNode old = before.at(pointer);
        // Null and an empty list do not show which fields an earlier event could have had there.
        boolean isLeaf = current.isEmpty() || old.isNull() || (old.isArray() && old.isEmpty());
        if (isLeaf || (!old.isMissingNode() && old.getNodeType() != current.getNodeType())) {
            pointers.add(pointer);
        }
        if (isLeaf) {
            return;
        }
        if (current.isArray()) {
            collect(pointer.appendIndex(0), pointers);
        } else {
            Stream.concat(old.propertyNames().stream(), current.propertyNames().stream())
                    .distinct()
                    .forEach(name -> collect(pointer.appendProperty(name), pointers));
        }
    }

    private Line toLine(JsonPointer pointer) {
        JsonNode old = before.at(pointer);
        JsonNode current = now.at(pointer);
        String field = read.get(pointer);
        boolean isSame = before.isMissingNode()
                || (pointer.equals(version) ? old.equals(current) : old.getNodeType() == current.getNodeType());
        boolean isNullInOne = (old.isNull() || current.isNull()) && !old.isMissingNode() && !current.isMissingNode();
        Kind kind;
        String note = field == null || pointer.toString().equals("/" + field) ? null : "read as " + field;
        if (field != null && unreadable.contains(pointer)) {
            kind = Kind.MISSING;
            note = field + (current.isMissingNode() ? " is missing here" : " is not valid here");
        } else if (!isSame && old.isMissingNode()) {
            kind = Kind.NEW;
            note = note == null ? "new" : "new, " + note;
        } else if (!isSame && !isNullInOne) {
            kind = Kind.CHANGED;
            note = current.isMissingNode() ? "removed" : note;
        } else {
            kind = field != null ? Kind.READ : isSame ? Kind.SAME : Kind.NULL_IN_ONE;
        }
        return new Line(pointer.toString(), show(old), show(current), kind, field != null, note);
    }

    private static String show(JsonNode value) {
        return value.isMissingNode() ? "" : StringUtils.truncate(value.toString(), 80);
    }
}
