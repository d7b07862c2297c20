package dev.eventreceipts.core.provider;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * How a provider writes its payloads. With this, a listener's record needs no annotations.
 *
 * @param object a JSON Pointer to the object that a listener's record represents. The default is the whole body
 * @param names how the names of fields are written: {@code camel-case}, {@code snake_case}, {@code kebab-case} or
 *     {@code pascal-case}. The default is the application's naming strategy
 * @param times the unit of times that are numbers: {@code seconds} or {@code milliseconds}. Without it, times must be
 *     RFC 3339 strings
 */
public record PayloadStyle(
        @DefaultValue("") String object,
        @Nullable Names names,
        @Nullable Unit times) {

    /** The style of CloudEvents: the record represents the whole data, and uses the application's names. */
    public static final PayloadStyle PLAIN = new PayloadStyle("", null, null);

    public PayloadStyle {
        Assert.isTrue(object.isEmpty() || object.startsWith("/"), "object must be a JSON Pointer, such as /data");
    }

    /** Returns this style, with camel case as the naming of fields if it specifies none. */
    public PayloadStyle orCamelCase() {
        return names == null ? new PayloadStyle(object, Names.CAMEL_CASE, times) : this;
    }

    /** How the provider spells the Java name {@code amountPaid}. */
    public enum Names {
        /** {@code amountPaid} */
        CAMEL_CASE,
        /** {@code amount_paid} */
        SNAKE_CASE,
        /** {@code amount-paid} */
        KEBAB_CASE,
        /** {@code AmountPaid} */
        PASCAL_CASE;

        private static final Pattern WORD_BOUNDARY =
                Pattern.compile("(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]{2})");

        /** The provider's name for a Java name. */
        public String translate(String javaName) {
            return switch (this) {
                case CAMEL_CASE -> javaName;
                case SNAKE_CASE -> separate(javaName, "_");
                case KEBAB_CASE -> separate(javaName, "-");
                case PASCAL_CASE -> StringUtils.capitalize(javaName);
            };
        }

        /**
         * Converts a camel-case name to lower-case words with a separator. The last of several capitals may begin a
         * word, as in {@code threeDSecure}, but not in {@code userIDs}.
         */
        private static String separate(String javaName, String separator) {
            return WORD_BOUNDARY.matcher(javaName).replaceAll(separator).toLowerCase(Locale.ROOT);
        }
    }

    /** The unit of a time since 1970. */
    public enum Unit {
        SECONDS,
        MILLISECONDS
    }
}
