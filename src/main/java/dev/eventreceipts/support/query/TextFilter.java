package dev.eventreceipts.support.query;

import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;

/**
 * A parameter that selects one text or, if it ends in {@code *}, all texts with a prefix. A backslash before the final
 * {@code *} makes it an ordinary character. If both components are null, every text matches.
 */
public record TextFilter(@Nullable String exact, @Nullable String prefix) {

    public static TextFilter parse(@Nullable String parameter) {
        if (parameter == null || !parameter.endsWith("*")) {
            return new TextFilter(parameter, null);
        }
        String start = parameter.substring(0, parameter.length() - 1);
        return start.endsWith("\\")
                ? new TextFilter(start.substring(0, start.length() - 1) + "*", null)
                : new TextFilter(null, start);
    }

    /** Returns the parameter that selects only this text. Use it for a text that was not written as a filter. */
    public static @Nullable String escape(@Nullable String text) {
        return text != null && text.endsWith("*") ? text.substring(0, text.length() - 1) + "\\*" : text;
    }

    public boolean matches(String text) {
        return (exact == null || text.equals(exact)) && (prefix == null || text.startsWith(prefix));
    }

    /** @param path as for {@link Conditions#equal} */
    public <T> Specification<T> toCondition(String path) {
        return prefix == null ? Conditions.equal(path, exact) : Conditions.startsWith(path, prefix);
    }
}
