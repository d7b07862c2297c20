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
 * Pointer. Values differ from event to event, so only their JSON types are compared. Of each list, one item is
 * compared: the rejected one, or else the first.
 *
 * @param before a missing node if no event was accepted
 * @param version the pointer of the schema version, which is the only value that is compared
 * @param read the names of the fields that the consumer read before, or would read now, by their pointers
 * @param unreadable the pointers of the fields for which the consumer finds no valid value
 * @param violated the locations that the violations name, which may lie inside a field
 */
record PayloadDiff(
        JsonNode before,
        JsonNode now,
        JsonPointer version,
        Map<JsonPointer, String> read,
        Set<JsonPointer> unreadable,
        List<JsonPointer> violated) {

    static final int MAX_LINES = 1_000;
    private static final int MAX_UNFOLDED = 12;
    static final int MAX_POINTER = 500;

    /** A table shows at most this many characters of a value. */
    static final int MAX_VALUE = 80;

    /** The result of comparing the payloads at one pointer. The constants are ordered by importance. */
    enum Kind {
        /** The consumer reads this pointer, and its value is gone. */
        MISSING,
        INVALID,
        NEW,
        REMOVED,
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
     * @param field the name under which the consumer reads the value; null if it reads none here
     */
    record Line(
            String pointer,
            String before,
            String now,
            Kind kind,
            @Nullable String field) {

        public boolean isUnreadable() {
            return kind == Kind.MISSING || kind == Kind.INVALID;
        }

        /**
         * Whether this line explains the other one. For example, a missing or removed {@code /customer/id} explains an
         * invalid or removed {@code /customer}.
         */
        private boolean replaces(Line other) {
            boolean isAtLeastAsClear = isUnreadable() || (kind == Kind.REMOVED && other.kind != Kind.MISSING);
            return isAtLeastAsClear
                    && (other.isUnreadable() || other.kind == Kind.REMOVED)
                    && pointer.startsWith(other.pointer + "/");
        }

        public boolean isChange() {
            return kind.compareTo(Kind.CHANGED) <= 0;
        }
    }

    /** Compares the payloads, and returns the lines with the most important first. */
    List<Line> compare() {
        Set<JsonPointer> pointers = new LinkedHashSet<>(read.keySet());
        pointers.addAll(unreadable);
        violated.stream().filter(pointer -> !now.at(pointer).isMissingNode()).forEach(pointers::add);
        collect(JsonPointer.empty(), pointers);
        List<Line> lines = pointers.stream().map(this::toLine).toList();
        return lines.stream()
                .filter(line ->
                        now.at(line.pointer).isValueNode() || lines.stream().noneMatch(other -> other.replaces(line)))
                .sorted(Comparator.comparing(Line::kind))
                .toList();
    }

    /** The lines of a comparison as a page shows them. The most important lines must come first. */
    record Table(List<Line> lines) {

        /** The lines that are visible at first: all of a small payload, and otherwise the important ones. */
        public List<Line> unfolded() {
            return lines.stream()
                    .filter(line -> lines.size() <= MAX_UNFOLDED || line.kind.compareTo(Kind.READ) <= 0)
                    .limit(MAX_UNFOLDED)
                    .toList();
        }

        public List<Line> folded() {
            return lines.subList(unfolded().size(), lines.size());
        }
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
        JsonNode old = findBefore(pointer);
        // Null and an empty list do not show which fields an earlier event could have had there.
        boolean isLeaf = current.isEmpty() || old.isNull() || (old.isArray() && old.isEmpty());
        if (isLeaf || (!old.isMissingNode() && old.getNodeType() != current.getNodeType())) {
            pointers.add(pointer);
        }
        if (isLeaf) {
            return;
        }
        if (current.isArray()) {
            collect(pointer.appendIndex(chooseItem(pointer)), pointers);
        } else {
            Stream.concat(old.propertyNames().stream(), current.propertyNames().stream())
                    .distinct()
                    .forEach(name -> collect(pointer.appendProperty(name), pointers));
        }
    }

    private int chooseItem(JsonPointer list) {
        return violated.stream()
                .map(JsonPointer::toString)
                .filter(location -> location.startsWith(list + "/"))
                .map(location ->
                        JsonPointer.compile(location.substring(list.length())).getMatchingIndex())
                .filter(now.at(list)::has)
                .findFirst()
                .orElse(0);
    }

    /** Finds the accepted payload's value. If one of its lists is too short, that list's first item stands in. */
    private JsonNode findBefore(JsonPointer pointer) {
        JsonNode value = before;
        for (JsonPointer rest = pointer; !rest.matches(); rest = rest.tail()) {
            int index = rest.getMatchingIndex();
            value = value.isArray()
                    ? value.path(index < value.size() || read.containsKey(pointer) ? index : 0)
                    : value.path(rest.getMatchingProperty());
        }
        return value;
    }

    private Line toLine(JsonPointer pointer) {
        JsonNode old = findBefore(pointer);
        JsonNode current = now.at(pointer);
        return new Line(
                pointer.toString(), show(old), show(current), classify(pointer, old, current), read.get(pointer));
    }

    private Kind classify(JsonPointer pointer, JsonNode old, JsonNode current) {
        if (unreadable.contains(pointer) || violated.contains(pointer)) {
            return current.isMissingNode() ? Kind.MISSING : Kind.INVALID;
        }
        boolean isSame = before.isMissingNode()
                || (pointer.equals(version) ? old.equals(current) : old.getNodeType() == current.getNodeType());
        if (isSame) {
            return read.containsKey(pointer) ? Kind.READ : Kind.SAME;
        }
        if (old.isMissingNode() || current.isMissingNode()) {
            return old.isMissingNode() ? Kind.NEW : Kind.REMOVED;
        }
        if (old.isNull() || current.isNull()) {
            return read.containsKey(pointer) ? Kind.READ : Kind.NULL_IN_ONE;
        }
        return Kind.CHANGED;
    }

    static String show(JsonNode value) {
        return value.isMissingNode() ? "" : StringUtils.truncate(value.toString(), MAX_VALUE);
    }
}
