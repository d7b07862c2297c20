package dev.eventreceipts.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.Assert;

/**
 * How a provider proves that it has sent a request: by an HMAC, by a signature for its public key, or by the secret
 * itself.
 *
 * @param header the name of the header with the signature
 * @param from a template for a signature that is in no header
 * @param value the signature's form: text around {@code {hex}} or {@code {base64}}; for the secret itself,
 *     {@code {secret}} or, in Base64, {@code {basic}}
 * @param content a template for what is signed
 * @param timestamp a template for the time of signing, which must be within five minutes
 * @param algorithm Java's name for it, such as {@code HmacSHA1}, {@code Ed25519} or {@code SHA256withECDSA}
 * @param key the form of a secret: {@code {text}}, {@code {hex}} or {@code {base64}}, perhaps after a prefix
 */
public record SignatureScheme(
        @Nullable String header,
        @DefaultValue("") String from,
        @DefaultValue("{hex}") String value,
        @DefaultValue("{body}") String content,
        @Nullable String timestamp,
        @DefaultValue("HmacSHA256") String algorithm,
        @DefaultValue("") String key) {

    private static final Duration TOLERANCE = Duration.ofMinutes(5);
    private static final Failure EXPIRED = new Failure(
            "expired-signature",
            "The signature is older than 5 minutes, or from the future: check the sender's clock.");

    /** Each signature costs a pass over the whole body. */
    private static final int MAX_SIGNATURES = 10;

    /** Precedes the 32 bytes of an Ed25519 key in an X.509 public key (RFC 8410 section 4). */
    private static final String X509_PREFIX = "302a300506032b6570032100";

    /**
     * Why a request is not authentic.
     *
     * @param reason for metrics
     * @param detail for the sender; quotes neither the request nor the expected value
     */
    public record Failure(String reason, String detail) {

        /** Of the failures with several schemes or keys, the one that came closest to success. */
        public static Failure closest(List<Failure> failures) {
            List<String> order = List.of("no-credentials", "wrong-signature", "expired-signature");
            return Collections.max(failures, Comparator.comparing(failure -> order.indexOf(failure.reason)));
        }
    }

    public SignatureScheme {
        from = header == null ? from : "{" + header + "}";
        key = !key.isEmpty() ? key : algorithm.startsWith("Hmac") ? "{text}" : "{base64}";
        Assert.isTrue(from.contains("{"), "header is missing: name the header that has the signature");
        Assert.isTrue(
                value.matches("[^{}]*\\{(hex|base64|secret|basic)}[^{}]*"),
                "value must have exactly one of {hex}, {base64}, {secret} and {basic}");
        Assert.isTrue(content.contains("{"), "content must have a placeholder, such as {body}");
        Assert.isTrue(key.matches("[^{}]*\\{(text|hex|base64)}"), "key must end with {text}, {hex} or {base64}");
        Assert.isTrue(
                algorithm.matches("HmacSHA(1|256|384|512)|Ed25519|SHA(1|256|384|512)with(RSA|ECDSA)"),
                "algorithm must be one such as HmacSHA256, HmacSHA1, Ed25519, SHA256withECDSA or SHA256withRSA");
    }

    /** The key that a secret stands for; null if it has another form. */
    @Nullable
    Key parseKey(String secret) {
        String prefix = key.substring(0, key.indexOf('{'));
        if (!secret.startsWith(prefix)) {
            return null;
        }
        try {
            String text = secret.substring(prefix.length());
            byte[] bytes = key.endsWith("{text}")
                    ? text.getBytes(UTF_8)
                    : decode(key, text.replaceAll("-----[A-Z ]+-----|\\s", ""));
            if (algorithm.startsWith("Hmac")) {
                return new SecretKeySpec(bytes, algorithm);
            }
            HexFormat hex = HexFormat.of();
            return KeyFactory.getInstance(algorithm.replaceAll(".*with|DSA", ""))
                    .generatePublic(new X509EncodedKeySpec(
                            bytes.length == 32 ? hex.parseHex(X509_PREFIX + hex.formatHex(bytes)) : bytes));
        } catch (IllegalArgumentException | GeneralSecurityException e) {
            return null;
        }
    }

    private static byte[] decode(String form, String text) {
        return form.contains("{hex}")
                ? HexFormat.of().parseHex(text)
                : Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/'));
    }

    /** Null if the request is fresh, and signed with one of the keys. */
    @Nullable
    Failure check(WebhookRequest request, List<Key> keys, Instant now) {
        boolean isSecret = value.contains("{secret}") || value.contains("{basic}");
        String given = request.text(from);
        byte[] signed = isSecret ? new byte[0] : request.bytes(content, UnaryOperator.identity());
        String proof = isSecret ? "the secret" : algorithm + " of " + content;
        String expected = "Expected: %s as %s in %s.".formatted(proof, value, header == null ? from : header);
        if (given == null || signed == null || (timestamp != null && request.text(timestamp) == null)) {
            String missing = request.findMissing(from + content + timestamp);
            return new Failure("no-credentials", "The %s is missing. %s".formatted(missing, expected));
        }
        if (keys.stream()
                .noneMatch(each -> isSecret
                        ? isSecret(each, given)
                        : signatures(given).anyMatch(signature -> hasSigned(each, signature, signed)))) {
            return new Failure("wrong-signature", "No configured secret matches. " + expected);
        }
        return timestamp == null || isFresh(request.time(timestamp), now) ? null : EXPIRED;
    }

    private static boolean isFresh(@Nullable String time, Instant now) {
        try {
            return time != null
                    && Duration.between(Instant.parse(time), now).abs().compareTo(TOLERANCE) <= 0;
        } catch (DateTimeParseException e) { // RFC 3339 allows more digits than Java
            return false;
        }
    }

    private boolean isSecret(Key secret, String given) {
        String expected = value.replace("{basic}", Base64.getEncoder().encodeToString(secret.getEncoded()))
                .replace("{secret}", new String(secret.getEncoded(), UTF_8));
        return MessageDigest.isEqual(given.getBytes(UTF_8), expected.getBytes(UTF_8));
    }

    /** A header has several while the provider changes its secret. */
    private Stream<String> signatures(String given) {
        String form = Pattern.quote(value).replaceFirst("\\{.*}", "\\\\E([\\\\w+/=-]++)\\\\Q");
        return Pattern.compile("(?<![^,; ])" + form + "(?![^,; ])")
                .matcher(given)
                .results()
                .limit(MAX_SIGNATURES)
                .map(match -> match.group(1));
    }

    private boolean hasSigned(Key secret, String signature, byte[] signed) {
        try {
            if (secret instanceof PublicKey publicKey) {
                Signature verifier = Signature.getInstance(algorithm);
                verifier.initVerify(publicKey);
                verifier.update(signed);
                return verifier.verify(decode(value, signature));
            }
            return MessageDigest.isEqual(hmac(secret, signed), decode(value, signature));
        } catch (IllegalArgumentException | GeneralSecurityException e) {
            return false; // not a signature at all
        }
    }

    /** The HMAC of the parts, one after the other, by the key's algorithm. */
    public static byte[] hmac(Key secret, byte[]... parts) {
        try {
            Mac mac = Mac.getInstance(secret.getAlgorithm());
            mac.init(secret);
            Stream.of(parts).forEach(mac::update);
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // every Java has these algorithms
        }
    }
}
