package dev.eventreceipts.core.contract;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.core.schema.JsonValues;
import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.PatternMatchUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.StringNode;

/**
 * One line of a contract's {@code when}, such as {@code /livemode=true} or {@code subject?!=test-*}.
 *
 * @param operand a JSON Pointer into the data, or the name of an attribute
 * @param isOptional whether a {@code ?} before the operator says that the producer may omit the value
 * @param isNegated whether the value must differ. Null differs from every string
 * @param pattern the value as a string; {@code *} stands for any characters
 */
public record Condition(String operand, boolean isOptional, boolean isNegated, String pattern) {

    static final String ADVICE_ON_ALTERNATIVES =
            "To accept one of several values, test them with an if in the listener or the service";

    static final String ADVICE_ON_LISTS = "Test the items with an if in the listener or the service";

    /**
     * A JSON Pointer or an attribute, an optional {@code ?}, {@code =} or {@code !=} but not {@code ==}, and a value.
     */
    private static final Pattern SYNTAX =
            Pattern.compile("(?<operand>/[^=]*?|[a-z0-9]+)\\s*(?<optional>\\?\\s*)?(?<not>!?)=(?!=)\\s*(?<pattern>.*)");

    private static final Pattern RANGE = Pattern.compile("[^=]*[<>][\\s?]*=.*");

    private static final Pattern QUOTED = Pattern.compile("(['\"]).*\\1");

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][+-]?\\d{1,9})?");

    /**
     * @throws InvalidContractException if the text is not a condition, or uses the syntax of another language, which
     *     would count as part of the operand or the value
     */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static Condition parse(String text) {
        refuseIf(
                RANGE.matcher(text).matches(),
                "cannot compare with >= or <=. Test a range with an if in the listener or the service");
        refuseIf(text.contains(" && "), "cannot contain &&. List each condition separately; all of them must hold");
        refuseIf(text.contains(" || "), "cannot contain ||. " + ADVICE_ON_ALTERNATIVES);
        Matcher parts = SYNTAX.matcher(text.strip());
        refuseIf(
                !parts.matches() || parts.group("operand").endsWith("!"),
                "must compare a JSON Pointer or an attribute with a value, as in /livemode=true or subject?!=test."
                        + " The operators are =, !=, ?= and ?!=");
        String operand = parts.group("operand");
        String pattern = parts.group("pattern");
        refuseIf(
                (operand + "/").contains("/*/"),
                "has the step * in its pointer, but conditions cannot search lists or objects. " + ADVICE_ON_LISTS);
        refuseIf(
                QUOTED.matcher(pattern).matches(),
                "has the quoted value %s, whose quotes would be compared too. Write it without quotes"
                        .formatted(pattern));
        refuseIf(
                pattern.equals("null"),
                "cannot compare with null. Write %1$s!=* for a value that is null or absent, and %1$s=* for any other"
                        .formatted(operand));
        return new Condition(
                operand, parts.group("optional") != null, !parts.group("not").isEmpty(), pattern);
    }

    private static void refuseIf(boolean isWrong, String problem) {
        ContractChecks.require(!isWrong, "", problem);
    }

    /** This condition with a {@code ?} before its operator. */
    Condition asOptional() {
        return new Condition(operand, true, isNegated, pattern);
    }

    /**
     * Whether both conditions demand one exact value each, and no value can be both. Their operands are not compared.
     */
    boolean excludes(Condition other) {
        if (!demandsExactValue() || !other.demandsExactValue()) {
            return false;
        }
        if (readsData()
                && NUMBER.matcher(pattern).matches()
                && NUMBER.matcher(other.pattern).matches()) {
            return new BigDecimal(pattern).compareTo(new BigDecimal(other.pattern)) != 0;
        }
        return !pattern.equals(other.pattern);
    }

    private boolean demandsExactValue() {
        return !isNegated && !pattern.contains("*");
    }

    /** Whether this condition looks at this pointer of the data, or at something below it. */
    public boolean looksAt(JsonPointer pointer) {
        return (operand + "/").startsWith(pointer + "/");
    }

    public boolean readsData() {
        return operand.startsWith("/");
    }

    /** Whether this condition only asks if there is a value, as {@code /coupon=*} and {@code /coupon!=*} do. */
    boolean testsPresence() {
        return pattern.equals("*");
    }

    /**
     * Whether this condition can decide about a value. A comparison without {@code ?} needs a plain value or null. No
     * comparison can decide about a list with items, because its author would expect a search.
     */
    boolean canTest(JsonNode value) {
        return isComparable(value) || (isOptional && !hasItems(value)) || testsPresence();
    }

    static boolean hasItems(JsonNode value) {
        return value.isArray() && !value.isEmpty();
    }

    static boolean isComparable(JsonNode value) {
        return !value.isMissingNode() && !value.isContainer();
    }

    /**
     * Tests a value that this condition {@linkplain #canTest can test}. An absent value counts as null, which equals no
     * string. An object or a list is present, but equals no string either.
     */
    public boolean holdsFor(JsonNode value) {
        if (value.isContainer()) {
            return testsPresence() != isNegated;
        }
        if (value.isNumber()) {
            return matches(value) != isNegated;
        }
        String text = value.isString() || value.isBoolean() ? value.asString() : null;
        return PatternMatchUtils.simpleMatch(pattern, text) != isNegated;
    }

    /** @param value null if the event lacks the attribute */
    public boolean holdsForAttribute(@Nullable String value) {
        JsonNode node = value == null ? MissingNode.getInstance() : StringNode.valueOf(value);
        return canTest(node) && holdsFor(node);
    }

    /** Compares a number by its value, so that 1.50 from one version equals 1.5 from the adapter of another. */
    private boolean matches(JsonNode number) {
        if (NUMBER.matcher(pattern).matches()) {
            return new BigDecimal(pattern).compareTo(number.decimalValue()) == 0;
        }
        String text = JsonValues.isOrdinaryNumber(number)
                ? number.decimalValue().stripTrailingZeros().toPlainString()
                : number.asString();
        return PatternMatchUtils.simpleMatch(pattern, text);
    }

    @JsonValue
    @Override
    public String toString() {
        return operand + (isOptional ? "?" : "") + (isNegated ? "!=" : "=") + pattern;
    }
}
