package dev.eventreceipts.console;

import dev.eventreceipts.console.PayloadDiff.Kind;
import dev.eventreceipts.console.PayloadDiff.Line;
import dev.eventreceipts.core.schema.JsonValues;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.StringNode;

/**
 * Compares the recorded content of an event with the rejected content that has the same id. Unlike {@link PayloadDiff},
 * which compares the structures of different events, it compares every value and every item of a list.
 */
final class ContentDiff {

    private final Map<JsonPointer, String> read;
    private final List<Line> changed = new ArrayList<>();
    private final List<Line> unchanged = new ArrayList<>();

    /** @param read the names of the fields that the consumers read, by their pointers */
    ContentDiff(Map<JsonPointer, String> read) {
        this.read = read;
    }

    void addAttribute(String name, @Nullable String recorded, @Nullable String rejected) {
        add(name, toNode(recorded), toNode(rejected), null);
    }

    void addData(JsonNode recorded, JsonNode rejected) {
        addData(JsonPointer.empty(), recorded, rejected);
    }

    /** The lines that were added, with the changes first. */
    List<Line> lines() {
        return Stream.concat(changed.stream(), unchanged.stream().sorted(Comparator.comparing(Line::kind)))
                .toList();
    }

    private void addData(JsonPointer pointer, JsonNode recorded, JsonNode rejected) {
        boolean haveChildren =
                recorded.getNodeType() == rejected.getNodeType() && !(recorded.isEmpty() && rejected.isEmpty());
        if (!haveChildren || pointer.length() > PayloadDiff.MAX_POINTER) {
            add(
                    StringUtils.truncate(pointer.toString(), PayloadDiff.MAX_POINTER),
                    recorded,
                    rejected,
                    read.get(pointer));
        } else if (recorded.isArray()) {
            for (int i = 0; i < Math.max(recorded.size(), rejected.size()); i++) {
                addData(pointer.appendIndex(i), recorded.path(i), rejected.path(i));
            }
        } else {
            Stream.concat(recorded.propertyNames().stream(), rejected.propertyNames().stream())
                    .distinct()
                    .forEach(name -> addData(pointer.appendProperty(name), recorded.path(name), rejected.path(name)));
        }
    }

    /** Changed and unchanged lines have separate limits, so that a large payload cannot hide its only change. */
    private void add(String pointer, JsonNode recorded, JsonNode rejected, @Nullable String field) {
        if (recorded.isMissingNode() && rejected.isMissingNode()) {
            return;
        }
        Kind kind = classify(recorded, rejected, field != null);
        Line line = kind == Kind.CHANGED
                ? new Line(pointer, showDifference(recorded, rejected), showDifference(rejected, recorded), kind, field)
                : new Line(pointer, PayloadDiff.show(recorded), PayloadDiff.show(rejected), kind, field);
        List<Line> lines = line.isChange() ? changed : unchanged;
        if (lines.size() < PayloadDiff.MAX_LINES) {
            lines.add(line);
        }
    }

    /** Shows a value from just before the first character in which it differs, if that would otherwise be cut off. */
    private static String showDifference(JsonNode value, JsonNode other) {
        String text = value.toString();
        int difference = Arrays.mismatch(text.toCharArray(), other.toString().toCharArray());
        if (difference < PayloadDiff.MAX_VALUE) {
            return PayloadDiff.show(value);
        }
        return "…"
                + StringUtils.truncate(text.substring(difference - PayloadDiff.MAX_VALUE / 4), PayloadDiff.MAX_VALUE);
    }

    private static Kind classify(JsonNode recorded, JsonNode rejected, boolean isRead) {
        if (recorded.isMissingNode() || rejected.isMissingNode()) {
            return recorded.isMissingNode() ? Kind.NEW : Kind.REMOVED;
        }
        if (!JsonValues.same(recorded, rejected)) {
            return Kind.CHANGED;
        }
        return isRead ? Kind.READ : Kind.SAME;
    }

    private static JsonNode toNode(@Nullable String attribute) {
        return attribute == null ? MissingNode.getInstance() : StringNode.valueOf(attribute);
    }
}
