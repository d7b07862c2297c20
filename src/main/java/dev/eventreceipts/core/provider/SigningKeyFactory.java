package dev.eventreceipts.core.provider;

import java.security.Key;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/** Turns a producer's secrets into keys for the signature schemes of its provider, to verify and to sign. */
public final class SigningKeyFactory {

    private static final Pattern COMMA_SEPARATED_SECRETS = Pattern.compile("whsec_.*,\\s*whsec_.*");

    private final List<SignatureScheme> schemes;

    SigningKeyFactory(List<SignatureScheme> schemes) {
        this.schemes = schemes;
    }

    /**
     * @throws IllegalArgumentException if a secret is a placeholder, or fits no scheme. The message quotes no secret
     */
    void requireUsable(List<String> secrets) {
        secrets.forEach(secret -> SecretValidator.requireReal("secrets", secret));
        Assert.isTrue(
                secrets.stream().noneMatch(COMMA_SEPARATED_SECRETS.asMatchPredicate()),
                "secrets has several in one value: write a list, or secrets[0] and secrets[1]");
        String formats = schemes.stream()
                .map(each -> each.usesBasicAuthentication() ? "user:password" : each.key() + " for " + each.algorithm())
                .collect(Collectors.joining(" or "));
        Assert.isTrue(secrets.stream().allMatch(this::isKey), "secrets must have the form " + formats);
    }

    /** @throws IllegalArgumentException if a secret or password is too short. The message quotes no secret */
    void requireHardToGuess(List<String> secrets) {
        boolean hasUser = schemes.stream().anyMatch(SignatureScheme::usesBasicAuthentication);
        for (String secret : secrets) {
            SecretValidator.requireHardToGuess("secrets", hasUser ? secret.substring(secret.indexOf(':') + 1) : secret);
        }
    }

    /** Whether a secret has the format that one of the schemes needs. */
    boolean isKey(String secret) {
        return schemes.stream().anyMatch(scheme -> scheme.parseKey(secret) != null);
    }

    /**
     * Converts a secret to a key; null if the secret is not for this scheme. A public key of one scheme must never
     * serve as the HMAC secret of the other scheme, because everybody knows it.
     */
    @Nullable
    Key parse(SignatureScheme scheme, String secret) {
        boolean isOthersPublicKey = !scheme.usesPublicKey()
                && schemes.stream().anyMatch(each -> each.usesPublicKey() && each.parseKey(secret) != null);
        return isOthersPublicKey ? null : scheme.parseKey(secret);
    }

    List<Key> parse(SignatureScheme scheme, List<String> secrets) {
        return secrets.stream()
                .flatMap(secret -> Stream.ofNullable(parse(scheme, secret)))
                .toList();
    }

    /**
     * Returns the key for making signatures that this secret verifies; empty if the secret is a public key, or fits no
     * scheme.
     */
    public Optional<SigningKey> findSigningKey(String secret) {
        return findSigningKeys(List.of(secret), SchemeChoice.PRIMARY).findFirst();
    }

    /**
     * The signing keys for the preferred scheme, followed by those for the remaining scheme. If only one of the two
     * schemes signs each event, they cover different parts of a request, and the remaining scheme is left out.
     */
    Stream<SigningKey> findSigningKeys(List<String> secrets, SchemeChoice preferred) {
        List<SignatureScheme> inOrder = preferred == SchemeChoice.OTHER && schemes.size() == 2
                ? List.of(schemes.get(1), schemes.get(0))
                : schemes;
        return inOrder.stream()
                .filter(scheme -> !scheme.usesPublicKey()
                        && scheme.signsEachEvent() == inOrder.getFirst().signsEachEvent())
                .flatMap(scheme -> secrets.stream()
                        .filter(secret -> !(scheme.sendsSecret() && canMakeSignatures(secret)))
                        .flatMap(secret -> Stream.ofNullable(parse(scheme, secret))
                                .map(key -> new SigningKey(scheme, key, secret))));
    }

    /**
     * Whether a secret is also a key of a scheme that signs. Such a secret is never sent as a token, because whoever
     * reads it could forge signatures.
     */
    private boolean canMakeSignatures(String secret) {
        return schemes.stream().anyMatch(scheme -> !scheme.sendsSecret() && scheme.parseKey(secret) != null);
    }

    /**
     * Whether the receiver cannot sign, because it has only public keys. If there are no secrets, returns whether the
     * definition's {@code signature} uses a public key.
     */
    boolean hasOnlyPublicKeys(List<String> secrets) {
        return secrets.isEmpty()
                ? !schemes.isEmpty() && schemes.getFirst().usesPublicKey()
                : findSigningKeys(secrets, SchemeChoice.PRIMARY).findAny().isEmpty();
    }
}
