package dev.eventreceipts.core.contract;

import dev.eventreceipts.EventOrder;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The conditions and the key of a stored contract, as they are written. Revisions are compared by their outlines, which
 * need neither the schemas nor a release that can read the whole contract.
 */
public record ContractOutline(List<JsonNode> documents) {

    /** @param text empty for a consumer that has ended */
    public static ContractOutline read(String text) {
        return new ContractOutline(ContractYaml.readDocuments(text));
    }

    /** The {@code when} conditions of all versions of a type. */
    public Set<JsonNode> conditionsOf(String type) {
        return documents.stream()
                .filter(document -> document.path("types")
                        .valueStream()
                        .anyMatch(each -> ContractPart.matches(each.asString(""), type)))
                .flatMap(document -> document.path("when").valueStream())
                .collect(Collectors.toSet());
    }

    public boolean hasMode(EventOrder mode) {
        return documents.stream()
                .anyMatch(document ->
                        mode.toString().equals(document.at("/order/mode").asString("")));
    }

    /**
     * Whether this contract may read other ordering keys than an earlier one. Changes to and from {@code ONCE} do not
     * count, because the copies of an event must stay in its key. Neither does the removal of the order.
     */
    public boolean changesKeysOf(ContractOutline earlier) {
        Set<JsonNode> own = describeKey();
        return !own.isEmpty()
                && !hasMode(EventOrder.ONCE)
                && !earlier.hasMode(EventOrder.ONCE)
                && !own.equals(earlier.describeKey());
    }

    /** The order, and the fields and adapters of the values that it names. */
    private Set<JsonNode> describeKey() {
        Set<JsonNode> parts = new HashSet<>();
        for (JsonNode document : documents) {
            JsonNode order = document.path("order");
            Set<JsonNode> names = new HashSet<>(List.of(order.path("key"), order.path("by")));
            order.path("key").forEach(names::add);
            if (order.isObject()) {
                parts.add(order);
            }
            Stream.concat(
                            document.path("reads").valueStream(),
                            document.path("accepts")
                                    .valueStream()
                                    .flatMap(version -> version.path("adapt").valueStream()))
                    .filter(entry -> names.contains(entry.path("field")))
                    .forEach(parts::add);
        }
        return parts;
    }
}
