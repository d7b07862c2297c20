package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Verifies the signatures of a provider's webhooks, and those of signed CloudEvents. */
public final class SignatureVerifier {

    /** How far the sender's clock may be ahead. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

    /**
     * The most signatures that are tried in one header. A header has several while the provider rotates its secret, and
     * with a public key each one costs a pass over the whole body.
     */
    private static final int MAX_SIGNATURES = 10;

    private static final Pattern SPACES = Pattern.compile(" +");

    private static final Refusal EXPIRED = new Refusal(
            "expired-signature",
            "The signature is too old, or from the future: check the sender's clock and the receiver's.");

    private static final Refusal OTHER_KIND =
            new Refusal("wrong-signature", "The signature was made for another kind of webhook.");

    /**
     * Why a request is not authentic.
     *
     * @param reason for metrics
     * @param detail for the sender; quotes neither the request nor the expected value
     */
    public record Refusal(String reason, String detail) {

        /** Picks the failure that came closest to success, after several schemes or keys were tried. */
        public static Refusal closest(List<Refusal> failures) {
            List<String> order = List.of("no-credentials", "wrong-signature", "expired-signature");
            return Collections.max(failures, Comparator.comparingInt(failure -> order.indexOf(failure.reason)));
        }
    }

    private final List<SignatureScheme> schemes;
    private final SigningKeyFactory keys;
    private final WebhookSplitter splitter;

    SignatureVerifier(ProviderDefinition definition) {
        this.schemes = definition.schemes();
        this.keys = definition.keys();
        this.splitter = definition.splitter();
    }

    /**
     * Verifies a request. It is authentic if one of the definition's schemes accepts it with one of the secrets.
     *
     * @param secrets a secret that fits no scheme is ignored. Without any secret, the request fails as it does with a
     *     wrong one, so that a sender cannot find out which tenants exist
     * @return why the request is not authentic; null if it is authentic
     */
    public @Nullable Refusal verify(IncomingWebhook request, List<String> secrets, Instant now) {
        List<Refusal> failures = new ArrayList<>();
        for (SignatureScheme scheme : schemes) {
            List<Key> candidates = keys.parse(scheme, secrets);
            boolean areSecretsForOtherScheme =
                    candidates.isEmpty() && secrets.stream().anyMatch(keys::isKey);
            if (areSecretsForOtherScheme) {
                continue;
            }
            Refusal failure = signedParts(scheme, request)
                    .flatMap(part -> Stream.ofNullable(verifyPart(scheme, request, part, candidates, now)))
                    .findFirst()
                    .orElse(null);
            if (failure == null) {
                return null;
            }
            failures.add(failure);
        }
        return Refusal.closest(failures);
    }

    /**
     * Returns the parts of a request that each need a valid signature: its events if the scheme signs each event, or
     * else the whole request. The request is split in the same way as for recording, so that exactly what is recorded
     * is verified. An empty list has no signature, so it is verified as a whole and fails. The same applies to a list
     * with {@linkplain LenientListReader items that are not strict JSON}, because such items have no readable signature
     * and are expensive to find.
     */
    private Stream<IncomingWebhook> signedParts(SignatureScheme scheme, IncomingWebhook request) {
        if (!scheme.signsEachEvent()) {
            return Stream.of(request);
        }
        boolean hasSignedEvents = !request.json().isMissingNode() && !splitter.hasEmptyList(request);
        return hasSignedEvents ? splitter.split(request) : Stream.of(request);
    }

    /**
     * Verifies one signed part, and checks that its signature was made for this scheme. Adyen signs either the fields
     * of each event or the whole body, with the same secret. An attacker must not be able to present signed fields as a
     * signed body, or the reverse.
     */
    private @Nullable Refusal verifyPart(
            SignatureScheme scheme, IncomingWebhook request, IncomingWebhook part, List<Key> candidates, Instant now) {
        Refusal failure = verify(scheme, part, candidates, now);
        if (failure != null || !hasOtherKindThan(scheme)) {
            return failure;
        }
        boolean signedTextIsJsonObject =
                String.valueOf(part.text(scheme.content())).stripLeading().startsWith("{");
        if (!scheme.signsEachEvent()) {
            return signedTextIsJsonObject ? null : OTHER_KIND;
        }
        boolean signedFieldsAreInList = !splitter.lacksEvents(request);
        return signedFieldsAreInList && !signedTextIsJsonObject ? null : OTHER_KIND;
    }

    private boolean hasOtherKindThan(SignatureScheme scheme) {
        return schemes.stream().anyMatch(other -> other.signsEachEvent() != scheme.signsEachEvent());
    }

    /** Verifies one signature: it must be present, match one of the keys, be unambiguous, and be fresh. */
    static @Nullable Refusal verify(SignatureScheme scheme, IncomingWebhook request, List<Key> keys, Instant now) {
        Template timestamp = scheme.timestamp();
        String given = request.text(scheme.from());
        byte[] signed = scheme.sendsSecret() ? new byte[0] : request.bytes(scheme.content());
        if (given == null || signed == null) {
            return missing(scheme, request.firstMissing(scheme.from(), scheme.content()));
        }
        if (!matchesAny(scheme, keys, given, signed) && !matchesWithOtherPort(scheme, request, keys, given)) {
            return new Refusal("wrong-signature", "No configured secret matches. " + describeExpected(scheme));
        }
        // The timestamp may be in the body, which is parsed only after its signature has matched.
        if (timestamp != null && request.text(timestamp) == null) {
            return missing(scheme, request.firstMissing(timestamp));
        }
        String ambiguous = scheme.sendsSecret() ? null : SignedText.ambiguousPlaceholder(scheme, request);
        if (ambiguous != null) {
            String detail = "The signed text %s could be read in another way. %s must be one value without separators,"
                    + " unless the provider definition names it as timestamp or free-text.";
            return new Refusal("wrong-signature", detail.formatted(scheme.content(), ambiguous));
        }
        return timestamp == null || isFresh(scheme, request, now) ? null : EXPIRED;
    }

    private static Refusal missing(SignatureScheme scheme, @Nullable String value) {
        return new Refusal("no-credentials", "The %s is missing. %s".formatted(value, describeExpected(scheme)));
    }

    private static String describeExpected(SignatureScheme scheme) {
        String proof = scheme.sendsSecret() ? "the secret" : scheme.algorithm() + " of " + scheme.content();
        String location = Objects.toString(scheme.header(), scheme.from().toString());
        return "Expected: %s as %s in %s.".formatted(proof, scheme.value(), location);
    }

    private static boolean matchesWithOtherPort(
            SignatureScheme scheme, IncomingWebhook request, List<Key> keys, String given) {
        byte[] signed = scheme.optionalPort() ? request.withPortToggled().bytes(scheme.content()) : null;
        return signed != null && matchesAny(scheme, keys, given, signed);
    }

    private static boolean matchesAny(SignatureScheme scheme, List<Key> keys, String given, byte[] signed) {
        return keys.stream().anyMatch(key -> matches(scheme, key, given, signed));
    }

    private static boolean matches(SignatureScheme scheme, Key key, String given, byte[] signed) {
        if (scheme.sendsSecret()) {
            return MessageDigest.isEqual(normalize(scheme, given), normalize(scheme, scheme.formatSecret(key)));
        }
        byte[] hmac = key instanceof PublicKey ? new byte[0] : SignatureScheme.hmac(key, signed);
        return scheme.value()
                .findAll(given)
                .limit(MAX_SIGNATURES)
                .anyMatch(signature -> isSignature(scheme, key, signature, signed, hmac));
    }

    /**
     * Normalizes an {@code Authorization} header for comparison. Its scheme, such as {@code Bearer}, is
     * case-insensitive and may be followed by several spaces (RFC 9110 section 11).
     */
    private static byte[] normalize(SignatureScheme scheme, String credentials) {
        String[] nameAndRest = SPACES.split(credentials, 2);
        return "Authorization".equalsIgnoreCase(scheme.header()) && nameAndRest.length == 2
                ? (nameAndRest[0].toLowerCase(Locale.ROOT) + " " + nameAndRest[1]).getBytes(UTF_8)
                : credentials.getBytes(UTF_8);
    }

    private static boolean isSignature(SignatureScheme scheme, Key key, String encoded, byte[] signed, byte[] hmac) {
        try {
            byte[] signature = scheme.value().decode(encoded);
            if (key instanceof PublicKey publicKey) {
                Signature verifier = Signature.getInstance(scheme.algorithm());
                verifier.initVerify(publicKey);
                verifier.update(signed);
                return verifier.verify(signature);
            }
            return MessageDigest.isEqual(hmac, signature);
        } catch (IllegalArgumentException | GeneralSecurityException _) {
            return false; // The text is not a signature at all.
        }
    }

    private static boolean isFresh(SignatureScheme scheme, IncomingWebhook request, Instant now) {
        try {
            Instant signedAt = signedAt(scheme, request);
            return !signedAt.isBefore(now.minus(scheme.tolerance())) && !signedAt.isAfter(now.plus(CLOCK_SKEW));
        } catch (DateTimeParseException _) {
            return false;
        }
    }

    /**
     * Parses the time of signing: RFC 3339, seconds or milliseconds since 1970, an HTTP date (Metronome), or UTC
     * without a zone (Orb).
     */
    private static Instant signedAt(SignatureScheme scheme, IncomingWebhook request) {
        String text = String.valueOf(request.text(scheme.timestamp()));
        return text.endsWith(" GMT")
                ? DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from)
                : Instant.parse(Objects.requireNonNullElse(request.time(scheme.timestamp()), text + "Z"));
    }

    /**
     * Finds out whether an authentic request is signed with the definition's {@code signature} or with its
     * {@code other-signature}. The signature's age does not matter.
     */
    SchemeChoice findScheme(IncomingWebhook request, List<String> secrets) {
        if (schemes.size() < 2) {
            return SchemeChoice.PRIMARY;
        }
        SignatureScheme primary = schemes.getFirst();
        IncomingWebhook signed = signedParts(primary, request).findFirst().orElse(request);
        Refusal failure = verify(primary, signed, keys.parse(primary, secrets), Instant.EPOCH);
        return failure == null || failure.equals(EXPIRED) ? SchemeChoice.PRIMARY : SchemeChoice.OTHER;
    }
}
