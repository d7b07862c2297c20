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

/**
 * One line of a contract's {@code when}, such as {@code /livemode=true} or {@code subject!=test-*}.
 *
 * @param place a JSON Pointer into the data, or the name of an attribute
 * @param isNegated whether the value must differ. An absent value differs from every string
 * @param pattern the value as a string; {@code *} stands for any characters
 */
public record Condition(String place, boolean isNegated, String pattern) {

    /** A JSON Pointer or an attribute, then {@code =} or {@code !=} but not {@code ==}, then the pattern. */
    private static final Pattern SYNTAX =
            Pattern.compile("(?<place>/[^=]*?|[a-z0-9]+)\\s*(?<not>!?)=(?!=)\\s*(?<pattern>.*)");

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][+-]?\\d{1,9})?");

    /** @throws InvalidContractException if the text is not a condition */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static Condition parse(String text) {
        Matcher parts = SYNTAX.matcher(text.strip());
        ContractChecks.require(
                parts.matches(),
                "",
                "must compare a JSON Pointer or an attribute with a value, as in /livemode=true or subject!=test");
        return new Condition(parts.group("place"), !parts.group("not").isEmpty(), parts.group("pattern"));
    }

    /** Whether this condition looks at this place of the data, or at something below it. */
    public boolean looksAt(JsonPointer pointer) {
        return (place + "/").startsWith(pointer + "/");
    }

    boolean readsData() {
        return place.startsWith("/");
    }

    /** Whether this condition only asks if there is a value, as {@code /coupon=*} and {@code /coupon!=*} do. */
    boolean testsPresence() {
        return pattern.equals("*");
    }

    /** Tests the value of an attribute, which is null if the event lacks the attribute. */
    boolean holdsFor(@Nullable String value) {
        return PatternMatchUtils.simpleMatch(pattern, value) != isNegated;
    }

    /** Tests a value of the data. Null counts as absent. An object or a list is present, but equals no string. */
    boolean holdsFor(JsonNode value) {
        if (value.isContainer()) {
            return testsPresence() != isNegated;
        }
        if (value.isNumber()) {
            return matches(value) != isNegated;
        }
        return holdsFor(value.isString() || value.isBoolean() ? value.asString() : null);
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
        return place + (isNegated ? "!=" : "=") + pattern;
    }
}
