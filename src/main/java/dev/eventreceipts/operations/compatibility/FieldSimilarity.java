package dev.eventreceipts.operations.compatibility;

import dev.eventreceipts.core.provider.PayloadStyle;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/**
 * Rates how likely it is that a missing field has moved to a given location in a new payload. The same name scores four
 * points, the same value three, and a value of the same form two.
 *
 * @param field the name that the contract gives the field
 * @param oldValue the value at the old location in an accepted event; a missing node if that is not known
 */
record FieldSimilarity(String field, JsonPointer oldPointer, JsonNode oldValue) {

    /**
     * A name of up to this length is compared together with the name of its parent object, because a short name such as
     * {@code id} or {@code type} says little on its own.
     */
    private static final int MAX_VAGUE_NAME = 4;

    /**
     * Matches the parts of a string that differ between values of one field: each run of letters and digits, except the
     * prefix of an id. Replacing them turns {@code sub_1MhUT} into {@code sub_*}.
     */
    private static final Pattern VARYING_PART = Pattern.compile("(?U)(?<!\\p{Alnum})(?!^[a-z]+[_-])\\p{Alnum}+");

    double rate(JsonPointer pointer, JsonNode value) {
        Set<String> name = words(pointer);
        double byName = Math.max(overlap(name, words(oldPointer)), overlap(name, words(field)));
        return 4 * byName + (isOldValue(value) ? 3 : hasOldForm(value) ? 2 : 0);
    }

    /**
     * Whether the value equals the field's old value. Booleans and very short values do not count, because they are
     * often equal by chance.
     */
    boolean isOldValue(JsonNode value) {
        return value.equals(oldValue) && !value.isBoolean() && value.toString().length() > "null".length();
    }

    private boolean hasOldForm(JsonNode value) {
        String form = form(value);
        return form.length() > 2 && form.equals(form(oldValue));
    }

    /**
     * The form of a value: for a string, a pattern such as {@code sub_*} or {@code *@*.*}, and for an object, its
     * property names. The form of an integer is its length, but only if it is long enough to be a timestamp or an id.
     */
    private static String form(JsonNode value) {
        if (value.isIntegralNumber()) {
            int digits = value.asString().length();
            return digits < 9 ? "" : digits + " digits";
        }
        return value.isString()
                ? VARYING_PART
                        .matcher(StringUtils.truncate(value.stringValue()))
                        .replaceAll("*")
                : String.join(",", value.propertyNames());
    }

    private static Set<String> words(JsonPointer pointer) {
        if (pointer.matches()) {
            return Set.of();
        }
        String name = pointer.last().getMatchingProperty();
        String parent = StringUtils.getFilename(pointer.head().toString().replaceAll("/\\d+$", ""));
        return words(name.length() > MAX_VAGUE_NAME ? name : parent + "_" + name);
    }

    /** Splits a name into lower-case words without a plural s. */
    private static Set<String> words(String name) {
        return Stream.of(PayloadStyle.Names.SNAKE_CASE.translate(name).split("s?(\\P{L}+|$)"))
                .filter(word -> !word.isEmpty())
                .collect(Collectors.toSet());
    }

    /** The Jaccard index: 0 if the sets share no word, and 1 if they are equal. */
    private static double overlap(Set<String> one, Set<String> other) {
        Set<String> all = new HashSet<>(one);
        all.addAll(other);
        return (double) (one.size() + other.size() - all.size()) / Math.max(1, all.size());
    }
}
