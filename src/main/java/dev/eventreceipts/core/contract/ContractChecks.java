package dev.eventreceipts.core.contract;

import dev.eventreceipts.core.cloudevent.AttributeSyntax;
import dev.eventreceipts.core.schema.InvalidContractException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Validation helpers for the records that make up a contract. They throw {@link InvalidContractException}. */
final class ContractChecks {

    private ContractChecks() {}

    /** @param problem what is wrong and what is allowed, if the condition does not hold */
    static void require(boolean condition, String location, String problem) {
        if (!condition) {
            throw new InvalidContractException(location, problem);
        }
    }

    /** Requires a name to be non-blank text that can be stored, because names become part of reasons, keys and URLs. */
    static void name(String location, String name) {
        require(name != null && !name.isBlank(), location, "is missing");
        require(
                AttributeSyntax.isText(name),
                location,
                "must have no control characters, noncharacters and lone surrogates");
    }

    /** @param member the name of the key within an element; empty if the elements themselves are compared */
    static <T> void distinct(String list, List<T> elements, String member, Function<T, @Nullable Object> key) {
        Set<Object> seen = new HashSet<>();
        for (int i = 0; i < elements.size(); i++) {
            Object value = key.apply(elements.get(i));
            require(value == null || seen.add(value), list + "/" + i + member, value + " is used twice");
        }
    }

    /** @param list null if the key is missing, which means an empty list */
    static <T> List<T> copyOf(String location, @Nullable List<T> list) {
        int empty = list == null ? -1 : new ArrayList<>(list).indexOf(null);
        require(empty < 0, location + "/" + empty, "must not be empty");
        return list == null ? List.of() : List.copyOf(list);
    }
}
