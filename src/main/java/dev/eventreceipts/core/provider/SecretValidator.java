package dev.eventreceipts.core.provider;

import java.util.regex.Pattern;
import org.springframework.util.Assert;

/**
 * Rejects configured secrets that an attacker could guess. Error messages begin with the name of the setting, and never
 * quote the secret.
 */
public final class SecretValidator {

    private static final int MIN_LENGTH = 8;

    /** Matches a variable that was not replaced, and the examples that documentation shows in place of a secret. */
    private static final Pattern PLACEHOLDER = Pattern.compile(
            String.join(
                    "|",
                    ".*(\\$\\{.*}|\\$\\(\\w+\\)|\\{\\{.*}}|<[\\w -]+>|…|\\.\\.\\.).*",
                    "(\\w+[_:])?(\\$[A-Z_][A-Z0-9_]*|%[A-Z_][A-Z0-9_]*%|<.*>)",
                    "([a-z-]+_)*", // nothing, or only a prefix such as sk_live_
                    "(whsec_)?(?i:change.?me|password|undefined|your[-_ ].*)"),
            Pattern.DOTALL);

    /**
     * Matches a secret such as 12e34 after YAML has read it as a number and a property placeholder has made it a string
     * again, such as {@code 1.2E35}.
     */
    private static final Pattern NUMBER = Pattern.compile("-?(Infinity|\\d\\.\\d+E-?\\d+)");

    private static final Pattern IN_QUOTES = Pattern.compile("\".*\"|'.*'");

    private static final Pattern WELL_KNOWN_PREFIX = Pattern.compile("^wh(sec|pk)_");

    private static final Pattern BASE64_PADDING = Pattern.compile("={1,2}$");

    private SecretValidator() {}

    /**
     * Checks that a secret was configured as intended.
     *
     * @param key the name of the setting
     * @throws IllegalArgumentException if it is empty, a placeholder, a number that YAML has converted, or in quotes
     */
    public static void requireReal(String key, String secret) {
        Assert.isTrue(
                !PLACEHOLDER.matcher(secret).matches(),
                key
                        + " has a placeholder or a variable that is not set: set the variable, and keep the secret out of version control");
        Assert.isTrue(!NUMBER.matcher(secret).matches(), key + " was read as a number: put the secret in quotes");
        Assert.isTrue(
                !IN_QUOTES.matcher(secret).matches(),
                key + " begins and ends with a quotation mark: only YAML removes the quotes around a value");
    }

    /**
     * Checks that a secret is long enough. A prefix that everybody knows does not count.
     *
     * @param key the name of the setting
     * @throws IllegalArgumentException if it is too short, or one repeated character
     */
    static void requireHardToGuess(String key, String secret) {
        String withoutPrefix = WELL_KNOWN_PREFIX.matcher(secret).replaceFirst("");
        String chosen = BASE64_PADDING.matcher(withoutPrefix).replaceFirst("");
        Assert.isTrue(
                chosen.length() >= MIN_LENGTH && chosen.chars().distinct().count() > 1,
                key + " is easy to guess: a secret or password needs at least " + MIN_LENGTH
                        + " random characters. To make one: openssl rand -hex 24");
    }
}
