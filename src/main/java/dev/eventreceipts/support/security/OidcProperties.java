package dev.eventreceipts.support.security;

import dev.eventreceipts.support.host.Dependency;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.Assert;

/**
 * Single sign-on by OpenID Connect.
 *
 * @param issuer the URL of the identity provider, exactly as in the claim {@code iss}
 * @param clientId the receiver's client id at the identity provider
 * @param clientSecret the receiver's client secret; omit it for a public client
 * @param scopes the scopes to request in addition to {@code openid}
 * @param audience the claim {@code aud} of tokens for the API. The default is the client id
 * @param baseUrl the URL at which browsers reach the receiver, without {@code /console}. The default is the URL of the
 *     request
 * @param rolesClaim the claim with the user's groups or roles; use dots for a nested claim
 * @param roles the values of that claim that grant each role
 */
public record OidcProperties(
        String issuer,
        String clientId,
        @Nullable String clientSecret,
        @DefaultValue({"profile", "email"}) List<String> scopes,
        @Nullable String audience,
        @Nullable String baseUrl,
        @DefaultValue("groups") String rolesClaim,
        @DefaultValue Roles roles) {

    public OidcProperties {
        Dependency.OAUTH2_CLIENT.require("issuer");
        Dependency.OAUTH2_RESOURCE_SERVER.require("issuer");
        Assert.hasText(issuer, "issuer is missing");
        Assert.isTrue(
                issuer.matches("https?://\\S+"), "issuer must be a URL, such as https://login.example/realms/staff");
        Assert.hasText(clientId, "client-id is missing");
        Assert.isTrue(
                baseUrl == null || baseUrl.matches("https?://\\S+"),
                "base-url must be a URL, such as https://receipts.example");
        Assert.isTrue(
                !roles.admin.isEmpty() || !roles.viewer.isEmpty() || !roles.metrics.isEmpty(),
                "roles is missing: list under roles.viewer and roles.admin the values of the claim " + rolesClaim
                        + " that give the role");
        Assert.isTrue(
                clientSecret == null || !clientSecret.contains("${"),
                "client-secret has a placeholder that is not set: set the variable");
        clientSecret = clientSecret == null ? null : clientSecret.strip();
    }

    /**
     * The values of the claim that grant each role.
     *
     * @param metrics values that grant the role {@code metrics}
     * @param viewer values that grant the role {@code viewer}
     * @param admin values that grant the role {@code admin}
     */
    public record Roles(
            @DefaultValue List<String> metrics,
            @DefaultValue List<String> viewer,
            @DefaultValue List<String> admin) {}

    /** The highest role that these claims grant. */
    Optional<Role> findRole(Map<String, ?> claims) {
        Collection<?> values = valuesOf(claimOf(claims, rolesClaim));
        Map<Role, List<String>> names =
                Map.of(Role.METRICS, roles.metrics, Role.VIEWER, roles.viewer, Role.ADMIN, roles.admin);
        return names.entrySet().stream()
                .filter(role -> role.getValue().stream().anyMatch(values::contains))
                .map(Map.Entry::getKey)
                .max(Role::compareTo);
    }

    /**
     * Returns the values of a claim, which may be one value, a list or an object. Zitadel sends roles as the keys of an
     * object; a key with the value false grants nothing.
     */
    private static Collection<?> valuesOf(@Nullable Object claim) {
        if (claim instanceof Map<?, ?> object) {
            return object.entrySet().stream()
                    .filter(role -> role.getValue() != null && !role.getValue().equals(false))
                    .map(Map.Entry::getKey)
                    .toList();
        }
        return claim instanceof Collection<?> all
                ? all
                : Stream.ofNullable(claim).toList();
    }

    /**
     * Finds a claim by a dotted path. A claim's name may itself contain dots, because Auth0 uses URLs as names, and
     * Keycloak uses client ids.
     */
    private static @Nullable Object claimOf(Map<?, ?> claims, String name) {
        for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
            if (claims.get(name.substring(0, dot)) instanceof Map<?, ?> nested) {
                return claimOf(nested, name.substring(dot + 1));
            }
        }
        return claims.get(name);
    }

    /** Omits the client secret. */
    @Override
    public String toString() {
        return String.join(" ", issuer, clientId, rolesClaim, roles.toString());
    }
}
