package dev.eventreceipts.core.contract;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.eventreceipts.core.cloudevent.ValidEvent;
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

    boolean readsData() {
        return place.startsWith("/");
    }

    /** Why this condition cannot be tested, as in {@link DataForm#findUnmetNeed}; null if it can. */
    @Nullable
    String findUnmetNeed(ValidEvent event, JsonNode data) {
        return readsData() ? DataForm.findUnmetNeed(event, data, JsonPointer.compile(place)) : null;
    }

    /** @param data the event's data as JSON */
    boolean holds(ValidEvent event, JsonNode data) {
        return PatternMatchUtils.simpleMatch(pattern, findValue(event, data)) != isNegated;
    }

    /** The value as a string; null if it is absent, null, an object or a list. */
    private @Nullable String findValue(ValidEvent event, JsonNode data) {
        if (readsData()) {
            JsonNode value = data.at(place);
            return value.isString() || value.isNumber() || value.isBoolean() ? value.asString() : null;
        }
        return event.attribute(place);
    }

    @JsonValue
    @Override
    public String toString() {
        return place + (isNegated ? "!=" : "=") + pattern;
    }
}
