package dev.eventreceipts.console;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * Two payloads side by side. Values differ from event to event, so two lines count as equal if they have the same place
 * and JSON type.
 *
 * @param version where the schema version stands. It is the only value that is compared
 */
record PayloadDiff(JsonPointer version) {

    private static final int MAX_LINES = 400;
    private static final int MAX_LENGTH = 200;
    private static final int MAX_POINTER = 500;
    private static final Cell GAP = new Cell("", "gap", null);

    /** Identifies a line within a payload. */
    private record Key(JsonPointer place, String type) {}

    /**
     * One side of a line.
     *
     * @param style as the stylesheet names it
     */
    record Cell(String text, String style, @Nullable String note) {}

    record Line(Cell before, Cell now, boolean isSame) {}

    /**
     * Compares payloads.
     *
     * @param before a missing node if there is none
     * @param readBefore the fields that the consumer read, by their place
     * @param readNow the fields that it would read
     * @param similar the fields that it lacks, by the places that look like them
     */
    List<Line> compare(
            JsonNode before,
            JsonNode now,
            Map<JsonPointer, String> readBefore,
            Map<JsonPointer, String> readNow,
            Map<JsonPointer, String> similar) {
        Map<Key, String> left = new LinkedHashMap<>();
        Map<Key, String> right = new LinkedHashMap<>();
        print(before, JsonPointer.empty(), "", "", "", left);
        print(now, JsonPointer.empty(), "", "", "", right);
        List<Line> lines = new ArrayList<>();
        for (Key key : merge(List.copyOf(left.keySet()), List.copyOf(right.keySet()))) {
            String old = left.get(key);
            String text = right.get(key);
            boolean same = old != null && text != null && (!key.place.equals(version) || old.equals(text));
            String style = same ? "" : "changed";
            String lost = readBefore.get(key.place);
            Cell missing = lost == null || !now.at(key.place).isMissingNode() || readNow.containsValue(lost)
                    ? GAP
                    : new Cell(indent(old) + lost + " is missing here", "missing", null);
            Cell oldCell = old == null ? GAP : cell(old, key, style, readBefore, Map.of());
            lines.add(new Line(oldCell, text == null ? missing : cell(text, key, style, readNow, similar), same));
        }
        return lines;
    }

    private static Cell cell(
            String text, Key key, String style, Map<JsonPointer, String> read, Map<JsonPointer, String> similar) {
        String field = read.get(key.place);
        String like = similar.get(key.place);
        String note = field == null || key.place.toString().equals("/" + field) ? null : "read as " + field;
        return new Cell(text, field == null ? style : style + " reads", like == null ? note : "looks like " + like);
    }

    private static String indent(@Nullable String line) {
        return line == null ? "" : line.replaceAll("\\S.*", "");
    }

    private void print(
            JsonNode node, JsonPointer place, String indent, String name, String comma, Map<Key, String> lines) {
        if (node.isMissingNode()) {
            return;
        }
        String type = node.getNodeType().name();
        if (!node.isContainer() || node.isEmpty()) {
            lines.put(new Key(place, type), indent + name + abbreviate(node.toString()) + comma);
            return;
        }
        if (place.length() > MAX_POINTER) {
            lines.put(new Key(place, type), indent + name + "…" + comma);
            return;
        }
        lines.put(new Key(place, type), indent + name + (node.isObject() ? "{" : "["));
        Iterator<String> names = node.propertyNames().iterator();
        int index = 0;
        for (JsonNode child : node) {
            if (lines.size() > MAX_LINES) {
                break;
            }
            String member = node.isObject() ? names.next() : "";
            JsonPointer childPlace = node.isObject() ? place.appendProperty(member) : place.appendIndex(index);
            String label =
                    node.isObject() ? abbreviate(StringNode.valueOf(member).toString()) + ": " : "";
            print(child, childPlace, indent + "  ", label, ++index < node.size() ? "," : "", lines);
        }
        lines.put(new Key(place, type + " end"), indent + (node.isObject() ? "}" : "]") + comma);
    }

    private static String abbreviate(String text) {
        return text.length() > MAX_LENGTH ? text.substring(0, MAX_LENGTH) + "…" : text;
    }

    /** All lines of both. Those that only the newer payload has stand before the next one that both have. */
    private static List<Key> merge(List<Key> before, List<Key> now) {
        List<Key> all = new ArrayList<>(before);
        int next = all.size();
        for (int i = now.size() - 1; i >= 0; i--) {
            int known = all.indexOf(now.get(i));
            if (known < 0) {
                all.add(next, now.get(i));
            } else {
                next = known;
            }
        }
        return all;
    }
}
