package dev.eventreceipts.core.provider;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Splits the events of one request at the lists within them, such as WhatsApp's statuses. Each item gets a copy of its
 * event in which the list has only this item. The copy looks as if the item had arrived alone, and therefore has the
 * same {@code {hash}}.
 */
final class NestedListSplitter {

    /**
     * The most characters that splitting one request may copy, because the JSON around a list is copied for each item.
     * Once the limit is exceeded, the remaining events are not split.
     */
    private static final long MAX_COPIED = 4 << 20;

    private long copied;

    private NestedListSplitter() {}

    /** @param lists JSON Pointers into an event, the outer lists first */
    static List<JsonNode> split(List<JsonNode> events, List<String> lists) {
        Map<JsonPointer, List<String>> namesByParent = lists.stream()
                .map(JsonPointer::compile)
                .collect(Collectors.groupingBy(
                        JsonPointer::head,
                        LinkedHashMap::new,
                        Collectors.mapping(list -> list.last().getMatchingProperty(), Collectors.toList())));
        NestedListSplitter splitter = new NestedListSplitter();
        List<JsonNode> parts = events;
        for (var level : namesByParent.entrySet()) {
            parts = parts.stream()
                    .flatMap(event -> splitter.split(event, level.getKey(), level.getValue()).stream())
                    .toList();
        }
        return parts;
    }

    /**
     * Splits one event at the named lists of one parent object. If the parent has several of these lists, each copy
     * contains only one of them.
     */
    private List<JsonNode> split(JsonNode event, JsonPointer parent, List<String> names) {
        JsonNode holder = event.at(parent);
        List<String> lists =
                names.stream().filter(name -> holder.path(name).isArray()).toList();
        int items = lists.stream().mapToInt(name -> holder.path(name).size()).sum();
        if (items < 2) {
            return List.of(event);
        }
        JsonNode rest = event.deepCopy();
        lists.forEach(((ObjectNode) rest.at(parent))::putArray);
        copied += (long) items * rest.toString().length();
        if (copied > MAX_COPIED) {
            return List.of(event);
        }
        List<JsonNode> parts = new ArrayList<>();
        for (String name : lists) {
            List<String> others =
                    lists.stream().filter(other -> !other.equals(name)).toList();
            for (JsonNode item : holder.path(name)) {
                JsonNode part = rest.deepCopy();
                ((ObjectNode) part.at(parent)).remove(others).putArray(name).add(item);
                parts.add(part);
            }
        }
        return List.copyOf(parts);
    }
}
