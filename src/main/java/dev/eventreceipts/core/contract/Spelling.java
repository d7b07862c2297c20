package dev.eventreceipts.core.contract;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/**
 * Tells an omitted value from one that the producer spells differently, such as {@code coupon_code} for
 * {@code couponCode}. Only an omitted value may get a default.
 */
public final class Spelling {

    /** A longer name is no other spelling, because a violation quotes it. */
    private static final int MAX_EXTRA_SEPARATORS = 20;

    private Spelling() {}

    /**
     * Finds a member whose name differs only in case, {@code _} or {@code -} from the first absent or null step of a
     * pointer, and that has a value.
     *
     * @param absent relative to the root, which has nothing or null there
     * @param isRead whether the consumer reads a member, given as a pointer from the root. Such a member is a value in
     *     its own right
     * @return the pointer of that member; null if there is none
     */
    public static @Nullable JsonPointer variantOf(JsonNode root, JsonPointer absent, Predicate<JsonPointer> isRead) {
        JsonNode parent = root;
        JsonPointer found = JsonPointer.empty();
        for (JsonPointer rest = absent; !rest.matches(); rest = rest.tail()) {
            String name = rest.getMatchingProperty();
            JsonNode child = parent.isArray() ? parent.get(rest.getMatchingIndex()) : parent.get(name);
            if (child == null || child.isNull()) {
                for (String member : parent.propertyNames()) {
                    if (isSameName(name, member)
                            && parent.hasNonNull(member)
                            && !isRead.test(found.appendProperty(member))) {
                        return found.appendProperty(member);
                    }
                }
                return null;
            }
            parent = child;
            found = found.appendProperty(name);
        }
        return null;
    }

    /**
     * Explains a result of {@link #variantOf} for a field, as the end of a sentence about that field.
     *
     * @param pointers all pointers of the field
     */
    static String describe(JsonPointer other, List<JsonPointer> pointers) {
        String absent = pointers.stream()
                .map(JsonPointer::toString)
                .filter(pointer -> isSameName(prefixOf(pointer, other), other.toString()))
                .findFirst()
                .orElse(other.toString());
        String corrected = other + absent.substring(prefixOf(absent, other).length());
        return ("has no value, but %s is there. If that is the value, write other-pointers: [\"%s\"] in a contract file"
                        + " (for an adapted field, correct the adapter's pointer), or annotate the property with @JsonAlias(\"%s\"), or add the pointer to its @At. If it is"
                        + " another value, read it too")
                .formatted(other, corrected, other.last().getMatchingProperty());
    }

    /** As many steps of a pointer as the other pointer has. */
    private static String prefixOf(String pointer, JsonPointer other) {
        int steps = other.toString().split("/", -1).length;
        return Stream.of(pointer.split("/", -1)).limit(steps).collect(Collectors.joining("/"));
    }

    /**
     * Whether two names are equal except for case, {@code _} and {@code -}. A leading {@code _} counts, because it
     * marks metadata such as {@code _id} and {@code _links}.
     */
    private static boolean isSameName(String declared, String given) {
        if (given.length() > declared.length() + MAX_EXTRA_SEPARATORS
                || declared.startsWith("_") != given.startsWith("_")) {
            return false;
        }
        int i = skipSeparators(declared, 0);
        int j = skipSeparators(given, 0);
        while (i < declared.length() && declared.regionMatches(true, i, given, j, 1)) {
            i = skipSeparators(declared, i + 1);
            j = skipSeparators(given, j + 1);
        }
        return i == declared.length() && j == given.length();
    }

    private static int skipSeparators(String name, int from) {
        int index = from;
        while (index < name.length() && (name.charAt(index) == '_' || name.charAt(index) == '-')) {
            index++;
        }
        return index;
    }
}
