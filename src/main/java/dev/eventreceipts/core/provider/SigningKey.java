package dev.eventreceipts.core.provider;

import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Objects;

/** What a provider signs with: a secret that it shares with the receiver, or the private key of a pair. */
public final class SigningKey {

    private static final int SECRET_BYTES = 32;

    /**
     * The length of a raw Ed25519 public key. Providers publish only these bytes, which are the end of the X.509
     * encoding.
     */
    private static final int ED25519_BYTES = 32;

    /** Generated keys are only for tests. A key of 3,072 bits, the default of recent JDKs, takes seconds. */
    private static final int RSA_BITS = 2048;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final SignatureScheme scheme;
    private final Key key;
    private final String secret;

    SigningKey(SignatureScheme scheme, Key key, String secret) {
        this.scheme = scheme;
        this.key = key;
        this.secret = secret;
    }

    static SigningKey generate(SignatureScheme scheme) {
        return scheme.usesPublicKey() ? generatePair(scheme) : generateSecret(scheme);
    }

    private static SigningKey generateSecret(SignatureScheme scheme) {
        byte[] random = new byte[SECRET_BYTES];
        RANDOM.nextBytes(random);
        String secret = scheme.formatKey(random);
        return new SigningKey(scheme, Objects.requireNonNull(scheme.parseKey(secret)), secret);
    }

    private static SigningKey generatePair(SignatureScheme scheme) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(scheme.publicKeyType());
            if (generator.getAlgorithm().equals("RSA")) {
                generator.initialize(RSA_BITS);
            }
            KeyPair pair = generator.generateKeyPair();
            byte[] x509 = pair.getPublic().getEncoded();
            int start = scheme.algorithm().equals("Ed25519") ? x509.length - ED25519_BYTES : 0;
            return new SigningKey(
                    scheme, pair.getPrivate(), scheme.formatKey(Arrays.copyOfRange(x509, start, x509.length)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // Every JDK has these algorithms.
        }
    }

    /** What the receiver needs in its {@code secrets} to verify: the shared secret, or the public key. */
    public String secret() {
        return secret;
    }

    SignatureScheme scheme() {
        return scheme;
    }

    Key key() {
        return key;
    }
}
