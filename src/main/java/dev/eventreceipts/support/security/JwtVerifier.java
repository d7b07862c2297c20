package dev.eventreceipts.support.security;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.net.MalformedURLException;
import java.text.ParseException;
import java.util.List;
import java.util.function.Predicate;
import org.springframework.security.oauth2.jose.jws.SignatureAlgorithm;
import org.springframework.security.oauth2.jwt.BadJwtException;
import org.springframework.security.oauth2.jwt.JwtException;
import org.springframework.security.oauth2.jwt.JwtTypeValidator;
import org.springframework.security.oauth2.jwt.JwtValidators;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;

/** Verifies the JWTs of one issuer and audience: those of a producer, or those of operators. */
public final class JwtVerifier {

    private final String issuer;
    private final String audience;
    private final Predicate<JWTClaimsSet> isExpected;
    private final IssuerKeys keys;
    private final NimbusJwtDecoder decoder;

    /** @param subject the claim {@code sub}, or a verified {@code email} */
    public JwtVerifier(String issuer, String audience, String subject) throws MalformedURLException {
        this(issuer, audience, claims -> hasSubject(claims, subject));
    }

    JwtVerifier(String issuer, String audience, Predicate<JWTClaimsSet> isExpected) throws MalformedURLException {
        this.issuer = issuer;
        this.audience = audience;
        this.isExpected = isExpected;
        this.keys = new IssuerKeys(issuer);
        this.decoder = NimbusJwtDecoder.withJwkSource(keys)
                .jwsAlgorithms(algorithms -> algorithms.addAll(List.of(SignatureAlgorithm.values())))
                .build();
        // Access tokens have a type of their own (RFC 9068 section 4).
        // The prefix "application/" is optional (RFC 7515 section 4.1.9).
        var types = new JwtTypeValidator("jwt", "application/jwt", "at+jwt", "application/at+jwt");
        types.setAllowEmpty(true);
        decoder.setJwtValidator(JwtValidators.createDefaultWithValidators(List.of(types)));
    }

    private static boolean hasSubject(JWTClaimsSet claims, String subject) {
        return subject.equals(claims.getSubject())
                || Boolean.TRUE.equals(claims.getClaim("email_verified")) && subject.equals(claims.getClaim("email"));
    }

    /**
     * Whether a token is valid, and was issued for this audience.
     *
     * @throws ProblemException with 503 if the token's key is unknown and cannot be looked up now, because the issuer
     *     is unreachable or reloads are limited
     */
    public boolean accepts(String token) {
        if (!hasExpectedClaims(token)) {
            return false;
        }
        try {
            return decoder.decode(token).getExpiresAt() != null;
        } catch (BadJwtException | ClassCastException | IllegalArgumentException _) {
            // Spring's validators throw the last two for a signed claim of an unexpected type.
            return false;
        } catch (JwtException e) {
            throw new ProblemException(
                    ProblemType.ISSUER_UNAVAILABLE,
                    "The keys of " + issuer + " cannot be loaded now. Send the delivery again.",
                    e);
        }
    }

    /** Whether the last attempt to download the issuer's keys has failed. */
    public boolean isIssuerUnreachable() {
        return keys.hasLastDownloadFailed();
    }

    /** Checks the claims without verifying the signature, so that a token for somebody else causes no download. */
    private boolean hasExpectedClaims(String token) {
        JWTClaimsSet claims;
        try {
            claims = SignedJWT.parse(token).getJWTClaimsSet();
        } catch (ParseException | RuntimeException _) { // Nimbus throws unchecked exceptions for some malformed tokens.
            return false;
        }
        return issuer.equals(claims.getIssuer()) && claims.getAudience().contains(audience) && isExpected.test(claims);
    }
}
