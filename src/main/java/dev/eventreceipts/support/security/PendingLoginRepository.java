package dev.eventreceipts.support.security;

import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseCookie;
import org.springframework.security.oauth2.client.web.AuthorizationRequestRepository;
import org.springframework.security.oauth2.core.endpoint.OAuth2AuthorizationRequest;
import org.springframework.security.oauth2.core.endpoint.OAuth2ParameterNames;
import org.springframework.security.oauth2.core.endpoint.PkceParameterNames;
import org.springframework.security.oauth2.core.oidc.endpoint.OidcParameterNames;
import org.springframework.web.util.WebUtils;

/**
 * Stores the state, nonce and code verifier of a login in a cookie while the user is at the identity provider. Spring
 * stores them in the session by default, which would let unauthenticated requests add rows to the database.
 */
final class PendingLoginRepository implements AuthorizationRequestRepository<OAuth2AuthorizationRequest> {

    private static final String COOKIE = "EVENT-RECEIPTS-LOGIN";
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    private final Function<HttpServletRequest, OAuth2AuthorizationRequest> newLogin;

    /** @param newLogin supplies the values that all logins share, such as the client id */
    PendingLoginRepository(Function<HttpServletRequest, OAuth2AuthorizationRequest> newLogin) {
        this.newLogin = newLogin;
    }

    @Override
    public void saveAuthorizationRequest(
            OAuth2AuthorizationRequest login, HttpServletRequest request, HttpServletResponse response) {
        String nonce = login.getAttribute(OidcParameterNames.NONCE);
        String verifier = login.getAttribute(PkceParameterNames.CODE_VERIFIER);
        setCookie(request, response, String.join(".", login.getState(), nonce, verifier), TIMEOUT);
    }

    @Override
    public @Nullable OAuth2AuthorizationRequest loadAuthorizationRequest(HttpServletRequest request) {
        Cookie cookie = WebUtils.getCookie(request, COOKIE);
        String[] values = (cookie == null ? "" : cookie.getValue()).split("\\.");
        if (values.length != 3 || !Objects.equals(values[0], request.getParameter(OAuth2ParameterNames.STATE))) {
            return null;
        }
        return OAuth2AuthorizationRequest.from(newLogin.apply(request))
                .state(values[0])
                .attributes(attributes -> {
                    attributes.put(OidcParameterNames.NONCE, values[1]);
                    attributes.put(PkceParameterNames.CODE_VERIFIER, values[2]);
                })
                .build();
    }

    @Override
    public @Nullable OAuth2AuthorizationRequest removeAuthorizationRequest(
            HttpServletRequest request, HttpServletResponse response) {
        OAuth2AuthorizationRequest login = loadAuthorizationRequest(request);
        if (login != null) { // Otherwise the cookie belongs to a later login, in another tab.
            setCookie(request, response, "", Duration.ZERO);
        }
        return login;
    }

    private static void setCookie(
            HttpServletRequest request, HttpServletResponse response, String value, Duration age) {
        ResponseCookie cookie = ResponseCookie.from(COOKIE, value)
                .path(request.getContextPath() + SecurityConfiguration.LOGIN)
                .maxAge(age)
                .httpOnly(true)
                .secure(request.isSecure())
                .sameSite("Lax")
                .build();
        response.addHeader(HttpHeaders.SET_COOKIE, cookie.toString());
    }
}
