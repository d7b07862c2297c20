package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.core.provider.Reference.Kind;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.Assert;

/**
 * How a provider proves that it has sent a request: with an HMAC, with a signature for its public key, or with the
 * secret itself. These are the settings below {@code signature}; {@link SignatureVerifier} applies them.
 *
 * @param header the name of the header with the signature
 * @param from where the signature is, if it is not in a header
 * @param value the signature's format: text around <code>{hex}</code>, <code>{base64}</code> or <code>{base64url}
 *     </code>; for the secret itself, <code>{secret}</code> or, in Base64, <code>{basic}</code>
 * @param content what is signed
 * @param freeText the only placeholder of {@code content} whose value may contain the separators between placeholders,
 *     such as the dots in <code>{id}.{time}.{body}</code>
 * @param optionalPort whether the provider may sign <code>{url}</code> with or without its port
 * @param outsideEvents whether a signature in the body is outside the {@code events}, and not in each of them
 * @param timestamp where the time of signing is
 * @param timestampFormat how the receiver writes that time when it signs: {@code seconds}, {@code milliseconds},
 *     {@code rfc-3339}, {@code without-zone} or {@code http-date}
 * @param separator what the receiver writes between the time and the signature, if one header has both
 * @param tolerance how old a signature may be
 * @param algorithm the Java name, such as {@code HmacSHA1}, {@code Ed25519} or {@code SHA256withECDSA}
 * @param key the format of a secret: <code>{text}</code>, <code>{hex}</code> or <code>{base64}</code>, optionally after
 *     a prefix. The default is <code>{text}</code>, and <code>{base64}</code> for a public key
 */
public record SignatureScheme(
        @Nullable String header,
        @DefaultValue("") Template from,
        @DefaultValue("{hex}") ValueFormat value,
        @DefaultValue("{body}") Template content,
        @DefaultValue("{body}") String freeText,
        boolean optionalPort,
        boolean outsideEvents,
        @Nullable Template timestamp,
        @DefaultValue("seconds") TimestampFormat timestampFormat,
        @DefaultValue(",") String separator,
        @DefaultValue("5m") Duration tolerance,
        @DefaultValue("HmacSHA256") String algorithm,
        @DefaultValue("") ValueFormat key) {

    /** The Java names of the algorithms with a public key, and the type of key that each one needs. */
    private static final Map<String, String> PUBLIC_KEY_TYPES = Map.of(
            "Ed25519", "Ed25519",
            "SHA1withECDSA", "EC",
            "SHA256withECDSA", "EC",
            "SHA384withECDSA", "EC",
            "SHA512withECDSA", "EC",
            "SHA1withRSA", "RSA",
            "SHA256withRSA", "RSA",
            "SHA384withRSA", "RSA",
            "SHA512withRSA", "RSA");

    /** The bytes, in hex, that precede the 32 bytes of an Ed25519 key in an X.509 public key (RFC 8410 section 4). */
    private static final String X509_PREFIX = "302a300506032b6570032100";

    private static final Pattern PEM_MARKERS_AND_SPACE = Pattern.compile("-----[A-Z ]+-----|\\s");

    public SignatureScheme {
        from = header == null ? from : Template.valueOf("{" + header + "}");
        if (key.toString().isEmpty()) {
            key = ValueFormat.valueOf(algorithm.startsWith("Hmac") ? "{text}" : "{base64}");
        }
        Assert.isTrue(!from.references().isEmpty(), "header is missing: name the header that has the signature");
        Assert.isTrue(
                value.hasEncoding("hex", "base64", "base64url", "secret", "basic"),
                "value must have exactly one of {hex}, {base64}, {base64url}, {secret} and {basic}");
        Assert.isTrue(!content.references().isEmpty(), "content must have a placeholder, such as {body}");
        Assert.isTrue(
                key.hasEncoding("text", "hex", "base64") && key.suffix().isEmpty(),
                "key must end with {text}, {hex} or {base64}");
        Assert.isTrue(
                algorithm.matches("HmacSHA(1|256|384|512)") || PUBLIC_KEY_TYPES.containsKey(algorithm),
                "algorithm must be one such as HmacSHA256, HmacSHA1, Ed25519, SHA256withECDSA or SHA256withRSA");
        Assert.isTrue(
                algorithm.startsWith("Hmac") || !value.hasEncoding("secret", "basic"),
                "value must have {hex} or {base64} with this algorithm: a public key is no secret");
        Assert.isTrue(
                freeText.equals("{body}")
                        || content.placeholders().stream()
                                .map(Template.Placeholder::text)
                                .anyMatch(freeText::equals),
                "free-text must be a placeholder of content");
        Assert.isTrue(separator.matches("[,; ]+"), "separator must consist of commas, semicolons and spaces");
        Assert.isTrue(tolerance.toSeconds() > 0, "tolerance must be at least 1s");
    }

    /** Whether signatures are verified with the provider's public key, which everybody knows. */
    boolean usesPublicKey() {
        return PUBLIC_KEY_TYPES.containsKey(algorithm);
    }

    /** The Java name of the key type, if this scheme {@link #usesPublicKey}. */
    String publicKeyType() {
        return Objects.requireNonNull(PUBLIC_KEY_TYPES.get(algorithm));
    }

    /** Whether requests contain the secret itself, and nothing is signed. */
    boolean sendsSecret() {
        return value.hasEncoding("secret", "basic");
    }

    /** Whether the secret is {@code user:password}. */
    boolean usesBasicAuthentication() {
        return value.hasEncoding("basic");
    }

    /** Whether each event of a request has its own signature, as in Adyen's webhooks. */
    boolean signsEachEvent() {
        return from.refersTo(Kind.POINTER) && !outsideEvents;
    }

    /** Where the signature and its time are: the values that are written when a request is signed. */
    List<Reference> signatureAndTime() {
        return Stream.concat(Stream.of(from), Stream.ofNullable(timestamp))
                .flatMap(template -> template.references().stream())
                .toList();
    }

    /** The key that a secret stands for; null if the secret has another format. */
    @Nullable
    Key parseKey(String secret) {
        boolean isPublic = secret.startsWith("whpk_") || secret.startsWith("-----BEGIN");
        if (!secret.startsWith(key.prefix())
                || (isPublic && !usesPublicKey())
                || (usesBasicAuthentication() && !secret.contains(":"))) {
            return null;
        }
        try {
            String text = secret.substring(key.prefix().length());
            byte[] bytes = key.hasEncoding("text")
                    ? text.getBytes(UTF_8)
                    : key.decode(PEM_MARKERS_AND_SPACE.matcher(text).replaceAll(""));
            if (!usesPublicKey()) {
                return new SecretKeySpec(bytes, algorithm);
            }
            HexFormat hex = HexFormat.of();
            return KeyFactory.getInstance(publicKeyType())
                    .generatePublic(new X509EncodedKeySpec(
                            bytes.length == 32 ? hex.parseHex(X509_PREFIX + hex.formatHex(bytes)) : bytes));
        } catch (IllegalArgumentException | GeneralSecurityException _) {
            return null;
        }
    }

    /** Writes the bytes of a random secret or a public key in the format that {@link #parseKey} reads. */
    String formatKey(byte[] bytes) {
        String user = usesBasicAuthentication() ? "user:" : "";
        return key.hasEncoding("text") ? key.wrap(user + HexFormat.of().formatHex(bytes)) : key.format(bytes);
    }

    /**
     * The signature of these bytes, in the format {@link #value}.
     *
     * @param signingKey a shared secret or a private key
     */
    String sign(Key signingKey, byte[] signed) {
        if (sendsSecret()) {
            return formatSecret(signingKey);
        }
        if (!(signingKey instanceof PrivateKey privateKey)) {
            return value.format(hmac(signingKey, signed));
        }
        try {
            Signature signer = Signature.getInstance(algorithm);
            signer.initSign(privateKey);
            signer.update(signed);
            return value.format(signer.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // Every JDK has these algorithms.
        }
    }

    /** Formats the secret as it appears in a request, for a provider that sends the secret instead of a signature. */
    String formatSecret(Key secret) {
        byte[] bytes = secret.getEncoded();
        return usesBasicAuthentication() ? value.format(bytes) : value.wrap(new String(bytes, UTF_8));
    }

    /** The HMAC of the concatenated parts, with the key's algorithm. */
    static byte[] hmac(Key secret, byte[]... parts) {
        try {
            Mac mac = Mac.getInstance(secret.getAlgorithm());
            mac.init(secret);
            Stream.of(parts).forEach(mac::update);
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // Every JDK has these algorithms.
        }
    }
}
