package dev.eventreceipts.support.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.support.web.ProblemException;
import java.io.IOException;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A token whose key could not be looked up may be valid, so its sender must be told to retry. */
class JwtVerifierTests {

    private final ECKey key = newKey("first");
    private final WebServer issuer;
    private final JwtVerifier tokens;
    private volatile boolean isIssuerDown;

    JwtVerifierTests() throws IOException, JOSEException {
        issuer = new WebServer(exchange -> {
            String body = exchange.getRequestURI().getPath().equals("/keys")
                    ? new JWKSet(key).toString()
                    : "{\"jwks_uri\":\"http://%s/keys\"}"
                            .formatted(exchange.getRequestHeaders().getFirst("Host"));
            exchange.sendResponseHeaders(isIssuerDown ? 503 : 200, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        });
        tokens = new JwtVerifier(issuer.url(), "receiver", "sender");
    }

    @AfterEach
    void stopIssuer() {
        issuer.close();
    }

    @Test
    void unknownKeyGets503WhileReloadsAreLimited() throws JOSEException {
        String unknown = sign(newKey("second"));
        assertThat(tokens.accepts(sign(key))).isTrue();
        assertThat(tokens.accepts(unknown)).isFalse();

        assertThatThrownBy(() -> {
                    for (int i = 0; i < 10; i++) {
                        tokens.accepts(unknown);
                    }
                })
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining("503");
        assertThat(tokens.accepts(sign(key))).isTrue();
    }

    @Test
    void unknownKeyGets503WhileTheIssuerIsDown() throws JOSEException {
        assertThat(tokens.accepts(sign(key))).isTrue();
        isIssuerDown = true;

        assertThatThrownBy(() -> tokens.accepts(sign(newKey("second")))).hasMessageContaining("503");
        assertThat(tokens.accepts(sign(key))).isTrue();
        assertThat(tokens.accepts(sign(newKey("first"))))
                .as("a forged signature")
                .isFalse();
    }

    /** Spring expects an object in {@code cnf}. Its exception must not become a 500. */
    @Test
    void signedClaimOfAnUnexpectedTypeIsNotAccepted() throws JOSEException {
        assertThat(tokens.accepts(sign(key, new JWTClaimsSet.Builder().claim("cnf", "text"))))
                .isFalse();
    }

    private static ECKey newKey(String id) throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    }

    private String sign(ECKey signer) throws JOSEException {
        return sign(signer, new JWTClaimsSet.Builder());
    }

    private String sign(ECKey signer, JWTClaimsSet.Builder claims) throws JOSEException {
        claims.issuer(issuer.url())
                .audience("receiver")
                .subject("sender")
                .claim("exp", Instant.now().getEpochSecond() + 600);
        var token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256)
                        .keyID(signer.getKeyID())
                        .build(),
                claims.build());
        token.sign(new ECDSASigner(signer));
        return token.serialize();
    }
}
