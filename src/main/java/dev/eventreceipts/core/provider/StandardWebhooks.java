package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.Key;
import java.util.Base64;
import java.util.Objects;
import java.util.regex.Pattern;
import org.springframework.util.Assert;

/** The signatures of CloudEvents, from producers and to targets (Standard Webhooks 1.0.0, "Signature scheme"). */
public final class StandardWebhooks {

    /** The definition that verifies these signatures. */
    public static final ProviderDefinition DEFINITION = ProviderDefinition.valueOf("standard");

    /** A prefix, and at least 24 bytes in Base64. */
    private static final Pattern KEY = Pattern.compile("wh(sec|pk)_[^=]{32,}=*");

    private StandardWebhooks() {}

    /**
     * Checks a configured key.
     *
     * @param key the name of the setting
     * @throws IllegalArgumentException if the text is not a key; the message does not quote it
     */
    public static void requireKey(String key, String text) {
        Assert.doesNotContain(text, "${", key + " has a placeholder that is not set: set the variable");
        Assert.isTrue(
                KEY.matcher(text).matches() && DEFINITION.keys().isKey(text),
                key + " must be whsec_ and at least 24 bytes in Base64, or whpk_ and an"
                        + " Ed25519 public key. To make one: echo whsec_$(openssl rand -base64 32)");
        SecretValidator.requireHardToGuess(key, text);
    }

    /**
     * The value of the header {@code webhook-signature}.
     *
     * @param secret begins with {@code whsec_}
     * @param prefix the signed text before the body
     */
    public static String sign(String secret, String prefix, byte[] body) {
        Key key = Objects.requireNonNull(DEFINITION.signature()).parseKey(secret);
        byte[] signature = SignatureScheme.hmac(Objects.requireNonNull(key), prefix.getBytes(UTF_8), body);
        return "v1," + Base64.getEncoder().encodeToString(signature);
    }
}
