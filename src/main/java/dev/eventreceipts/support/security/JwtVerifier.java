package dev.eventreceipts.support.security;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.Resource;
import com.nimbusds.jose.util.ResourceRetriever;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.text.ParseException;
import java.util.List;
import java.util.function.Predicate;
import org.springframework.security.oauth2.jose.jws.SignatureAlgorithm;
import org.springframework.security.oauth2.jwt.BadJwtException;
import org.springframework.security.oauth2.jwt.JwtException;
import org.springframework.security.oauth2.jwt.JwtTypeValidator;
import org.springframework.security.oauth2.jwt.JwtValidators;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Verifies the JWTs of one issuer and audience: those of a producer, or those of operators. The issuer's keys are
 * loaded on first use, and remain in use while the issuer is unreachable.
 */
public final class JwtVerifier {

    private static final int TIMEOUT_MILLIS = 2_000;

    /**
     * Anybody can trigger a reload by sending a token with an unknown key, so at most two reloads happen in this
     * interval.
     */
    private static final int RELOAD_MILLIS = 5_000;

    private final ResourceRetriever http = new DefaultResourceRetriever(TIMEOUT_MILLIS, TIMEOUT_MILLIS, 1 << 20);
    private final String issuer;
    private final String audience;
    private final Predicate<JWTClaimsSet> isExpected;
    private final NimbusJwtDecoder decoder;
    private volatile boolean isUnreachable;

    /** @param subject the claim {@code sub}, or a verified {@code email} */
    public JwtVerifier(String issuer, String audience, String subject) throws MalformedURLException {
        this(issuer, audience, claims -> hasSubject(claims, subject));
    }

    JwtVerifier(String issuer, String audience, Predicate<JWTClaimsSet> isExpected) throws MalformedURLException {
        this.issuer = issuer;
        this.audience = audience;
        this.isExpected = isExpected;
        URL configuration = configurationOf(issuer).toURL();
        JWKSource<SecurityContext> keys = JWKSourceBuilder.create(configuration, this::loadKeys)
                .refreshAheadCache(false)
                .rateLimited(RELOAD_MILLIS)
                .outageTolerantForever()
                .build();
        this.decoder = NimbusJwtDecoder.withJwkSource((selector, context) -> {
                    List<JWK> found = keys.get(selector, context);
                    if (found.isEmpty() && isUnreachable) {
                        throw new KeySourceException("The issuer may have a new key");
                    }
                    return found;
                })
                .jwsAlgorithms(algorithms -> algorithms.addAll(List.of(SignatureAlgorithm.values())))
                .build();
        // Access tokens have a type of their own (RFC 9068 section 4).
        // The prefix "application/" is optional (RFC 7515 section 4.1.9).
        var types = new JwtTypeValidator("jwt", "application/jwt", "at+jwt", "application/at+jwt");
        types.setAllowEmpty(true);
        decoder.setJwtValidator(JwtValidators.createDefaultWithValidators(List.of(types)));
    }

    static URI configurationOf(String issuer) {
        return URI.create(issuer.replaceFirst("/?$", "/.well-known/openid-configuration"));
    }

    private static boolean hasSubject(JWTClaimsSet claims, String subject) {
        return subject.equals(claims.getSubject())
                || Boolean.TRUE.equals(claims.getClaim("email_verified")) && subject.equals(claims.getClaim("email"));
    }

    /** Reads the URL of the keys from the issuer's configuration (OpenID Connect Discovery 1.0 section 4). */
    private Resource loadKeys(URL configuration) throws IOException {
        isUnreachable = true;
        try {
            JsonNode metadata = JsonMapper.shared()
                    .readTree(http.retrieveResource(configuration).getContent());
            Resource keys = http.retrieveResource(
                    URI.create(metadata.path("jwks_uri").asString()).toURL());
            isUnreachable = !JsonMapper.shared().readTree(keys.getContent()).has("keys");
            return keys;
        } catch (JacksonException | IllegalArgumentException e) { // The issuer may send a maintenance page.
            throw new IOException(e);
        }
    }

    /**
     * Whether a token is valid, and was issued for this audience.
     *
     * @throws ProblemException with 503 if the token's key is unknown and cannot be looked up now, because the issuer
     *     is unreachable or reloads are limited
     */
    public boolean accepts(String token) {
        try {
            JWTClaimsSet claims = SignedJWT.parse(token).getJWTClaimsSet();
            return issuer.equals(claims.getIssuer())
                    && claims.getAudience().contains(audience)
                    && isExpected.test(claims)
                    && decoder.decode(token).getExpiresAt() != null;
        } catch (ParseException | RuntimeException e) {
            if (e instanceof JwtException && !(e instanceof BadJwtException)) {
                throw new ProblemException(
                        ProblemType.ISSUER_UNAVAILABLE,
                        "The keys of " + issuer + " cannot be loaded now. Send the delivery again.",
                        e);
            }
            return false;
        }
    }
}
