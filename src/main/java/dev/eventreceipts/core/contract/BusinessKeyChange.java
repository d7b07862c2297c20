package dev.eventreceipts.core.contract;

import dev.eventreceipts.core.contract.AcceptedVersion.Adapter;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Finds the changes of a contract after which the mode {@code once} no longer recognizes the copy of an earlier event.
 * The stored id of a business key depends on the mode, and on the names, the order and the values of the key's parts.
 */
public final class BusinessKeyChange {

    private BusinessKeyChange() {}

    /** Describes the change, beginning with a verb; empty if the earlier events still count, or never did. */
    public static Optional<String> find(ConsumerContract before, ConsumerContract after) {
        if (!before.skipsCopies()) {
            return Optional.empty();
        }
        if (!after.skipsCopies()) {
            return Optional.of("leaves the mode once");
        }
        List<String> key = Objects.requireNonNull(before.order()).key();
        List<String> newKey = Objects.requireNonNull(after.order()).key();
        if (!key.equals(newKey)) {
            return Optional.of("changes its business key from %s to %s".formatted(key, newKey));
        }
        return findPart(
                        before,
                        after,
                        (name, old, part) -> old.readsField(name) != part.readsField(name)
                                || anyVersion(name, old, part, BusinessKeyChange::hasMoved)
                                || anyVersion(name, old, part, BusinessKeyChange::convertsDifferently))
                .map(name -> "reads another value for %s in its business key".formatted(name));
    }

    /**
     * Finds a field of an unchanged business key that is read from another pointer. Its new values would be compared
     * with the stored ones, so an event could count as the copy of an unrelated one.
     */
    public static Optional<String> findMovedField(ConsumerContract before, ConsumerContract after) {
        boolean hasSameKey = before.skipsCopies() && Objects.equals(before.order(), after.order());
        return hasSameKey
                ? findPart(before, after, (name, old, part) -> anyVersion(name, old, part, BusinessKeyChange::hasMoved))
                : Optional.empty();
    }

    private interface PartTest {
        boolean differs(String name, ContractPart old, ContractPart part);
    }

    /** How one version of a contract reads a field. */
    private record Reading(Field field, AcceptedVersion version) {

        Adapter adapter() {
            String name = field.name();
            return version.adapter(name).orElseGet(() -> new Adapter(name, Field.pointerTo(name), List.of(), null));
        }
    }

    /** Finds a part of the key that differs for a type to which both contracts subscribe. */
    private static Optional<String> findPart(ConsumerContract before, ConsumerContract after, PartTest test) {
        return Objects.requireNonNull(before.order()).key().stream()
                .filter(name -> before.parts().stream()
                        .anyMatch(old -> after.parts().stream()
                                .anyMatch(part -> old.types().stream().anyMatch(part::subscribesTo)
                                        && test.differs(name, old, part))))
                .findFirst();
    }

    /** Compares only the versions that both parts accept, because a new version may have moved the field. */
    private static boolean anyVersion(
            String name, ContractPart old, ContractPart part, BiPredicate<Reading, Reading> differ) {
        return readingsOf(old, name)
                .anyMatch(earlier -> readingsOf(part, name)
                        .anyMatch(later -> earlier.version.overlaps(later.version) && differ.test(earlier, later)));
    }

    private static Stream<Reading> readingsOf(ContractPart part, String name) {
        return part.reads().stream()
                .filter(field -> field.name().equals(name))
                .flatMap(field -> part.acceptedVersions().stream().map(version -> new Reading(field, version)));
    }

    /** One common pointer is enough: alternative pointers declare that a value has only moved. */
    private static boolean hasMoved(Reading old, Reading now) {
        return Collections.disjoint(old.version.pointersOf(old.field), now.version.pointersOf(now.field));
    }

    /** A further mapping changes no key, because events with an unmapped value were rejected. */
    private static boolean convertsDifferently(Reading earlier, Reading later) {
        Adapter old = earlier.adapter();
        Adapter adapter = later.adapter();
        return !Objects.equals(old.multiply(), adapter.multiply())
                || old.values().isEmpty() != adapter.values().isEmpty()
                || !adapter.values().containsAll(old.values());
    }
}
