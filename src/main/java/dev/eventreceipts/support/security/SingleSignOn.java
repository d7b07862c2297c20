package dev.eventreceipts.support.security;

import static dev.eventreceipts.support.security.SecurityConfiguration.LOGIN;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.SignedJWT;
import dev.eventreceipts.support.web.LogLimit;
import dev.eventreceipts.support.web.ProblemException;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.http.HttpHeaders;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.converter.FormHttpMessageConverter;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.config.ObjectPostProcessor;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.core.GrantedAuthority;
import org.springframework.security.oauth2.client.InMemoryOAuth2AuthorizedClientService;
import org.springframework.security.oauth2.client.endpoint.RestClientAuthorizationCodeTokenResponseClient;
import org.springframework.security.oauth2.client.oidc.authentication.OidcAuthorizationCodeAuthenticationProvider;
import org.springframework.security.oauth2.client.oidc.authentication.OidcIdTokenDecoderFactory;
import org.springframework.security.oauth2.client.oidc.authentication.OidcIdTokenValidator;
import org.springframework.security.oauth2.client.oidc.userinfo.OidcUserRequest;
import org.springframework.security.oauth2.client.oidc.userinfo.OidcUserService;
import org.springframework.security.oauth2.client.oidc.web.logout.OidcClientInitiatedLogoutSuccessHandler;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.client.registration.ClientRegistrationRepository;
import org.springframework.security.oauth2.client.registration.ClientRegistrations;
import org.springframework.security.oauth2.client.web.DefaultOAuth2AuthorizationRequestResolver;
import org.springframework.security.oauth2.client.web.OAuth2AuthorizationRequestRedirectFilter;
import org.springframework.security.oauth2.core.ClientAuthenticationMethod;
import org.springframework.security.oauth2.core.OAuth2AuthenticationException;
import org.springframework.security.oauth2.core.OAuth2Error;
import org.springframework.security.oauth2.core.http.converter.OAuth2AccessTokenResponseHttpMessageConverter;
import org.springframework.security.oauth2.core.oidc.user.DefaultOidcUser;
import org.springframework.security.oauth2.core.oidc.user.OidcUser;
import org.springframework.security.oauth2.core.user.DefaultOAuth2User;
import org.springframework.security.oauth2.core.user.OAuth2User;
import org.springframework.security.oauth2.jose.jws.SignatureAlgorithm;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtValidators;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;
import org.springframework.security.oauth2.server.resource.authentication.BearerTokenAuthenticationToken;
import org.springframework.security.web.access.AccessDeniedHandlerImpl;
import org.springframework.security.web.authentication.AuthenticationSuccessHandler;
import org.springframework.security.web.authentication.preauth.PreAuthenticatedAuthenticationToken;
import org.springframework.util.ObjectUtils;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import org.springframework.web.util.HtmlUtils;

/**
 * Logs operators in by OpenID Connect, and accepts the identity provider's tokens at the API. The identity provider is
 * first contacted at a login, so neither startup nor deliveries depend on it.
 */
final class SingleSignOn {

    private static final Logger LOG = LoggerFactory.getLogger(SingleSignOn.class);

    private static final String REGISTRATION = "oidc";
    private static final String START = LOGIN + "/" + REGISTRATION;
    private static final String CALLBACK = START + "/callback";
    private static final String NO_ROLE = "no_role";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final ParameterizedTypeReference<Map<String, Object>> JSON = new ParameterizedTypeReference<>() {};

    /**
     * Limits concurrent logins. Anybody can begin one, and an identity provider that hangs must not block the threads
     * that deliveries need.
     */
    private final Semaphore logins = new Semaphore(10);

    private final LogLimit logLimit = new LogLimit();
    private final OidcProperties settings;
    private final String baseUrl;
    private final JwtVerifier tokens;
    private final RestClient provider = createClient();
    private volatile @Nullable ClientRegistration registration;

    SingleSignOn(OidcProperties settings) throws MalformedURLException {
        this.settings = settings;
        this.baseUrl = requireNonNullElse(settings.baseUrl(), "{baseUrl}").replaceFirst("/$", "");
        // The API rejects ID tokens, which are the only tokens with a nonce: they are part of the logout URL, and
        // therefore end up in the browser's history.
        this.tokens = new JwtVerifier(
                settings.issuer(),
                requireNonNullElse(settings.audience(), settings.clientId()),
                claims -> claims.getClaim("nonce") == null);
    }

    /** Creates the client for the identity provider. It has timeouts, which Spring's own clients lack. */
    private static RestClient createClient() {
        var requests = new SimpleClientHttpRequestFactory();
        requests.setConnectTimeout(TIMEOUT);
        requests.setReadTimeout(TIMEOUT);
        return RestClient.builder()
                .requestFactory(requests)
                .configureMessageConverters(converters -> converters
                        .registerDefaults()
                        .addCustomConverter(new FormHttpMessageConverter())
                        .addCustomConverter(new OAuth2AccessTokenResponseHttpMessageConverter()))
                .build();
    }

    void addToConsole(HttpSecurity http, AuthenticationSuccessHandler afterLogin) {
        ClientRegistrationRepository registrations = id -> id.equals(REGISTRATION) ? registration() : null;
        var newLogins = new DefaultOAuth2AuthorizationRequestResolver(registrations, LOGIN);
        var pending = new PendingLoginRepository(request -> requireNonNull(newLogins.resolve(request, REGISTRATION)));
        var codeExchange = new RestClientAuthorizationCodeTokenResponseClient();
        codeExchange.setRestClient(provider);
        var afterLogout = new OidcClientInitiatedLogoutSuccessHandler(registrations);
        afterLogout.setPostLogoutRedirectUri(baseUrl + LOGIN + "?logout");
        afterLogout.setDefaultTargetUrl(LOGIN + "?logout");
        afterLogout.setRedirectStrategy(SingleSignOn::continueAfterLogout);
        var idTokens = new ObjectPostProcessor<OidcAuthorizationCodeAuthenticationProvider>() {
            @Override
            public <P extends OidcAuthorizationCodeAuthenticationProvider> P postProcess(P authentication) {
                authentication.setJwtDecoderFactory(SingleSignOn.this::createIdTokenDecoder);
                return authentication;
            }
        };

        http.addFilterBefore(this::admitLogin, OAuth2AuthorizationRequestRedirectFilter.class)
                .oauth2Login(login -> login.loginPage(LOGIN)
                        .loginProcessingUrl(CALLBACK)
                        .clientRegistrationRepository(registrations)
                        .authorizedClientService(new InMemoryOAuth2AuthorizedClientService(registrations))
                        .authorizationEndpoint(endpoint -> endpoint.authorizationRequestResolver(newLogins)
                                .authorizationRequestRepository(pending))
                        .tokenEndpoint(endpoint -> endpoint.accessTokenResponseClient(codeExchange))
                        .userInfoEndpoint(endpoint -> endpoint.oidcUserService(this::loadOperator))
                        .withObjectPostProcessor(idTokens)
                        .successHandler(afterLogin)
                        .failureHandler(this::handleLoginFailure))
                .logout(logout -> logout.logoutSuccessHandler(afterLogout));
    }

    /**
     * Sends the browser to the identity provider's logout with a page that refreshes, instead of a redirect. Browsers
     * apply the policy {@code form-action} to every redirect that follows the logout form, and the identity provider
     * may redirect to any origin. A page that refreshes is not subject to that policy. It also keeps the ID token,
     * which may be too large for a proxy's buffer, out of the response's headers.
     */
    private static void continueAfterLogout(HttpServletRequest request, HttpServletResponse response, String url)
            throws IOException {
        if (url.startsWith("/")) {
            response.sendRedirect(request.getContextPath() + url);
            return;
        }
        response.setContentType("text/html;charset=UTF-8");
        response.getWriter().write("""
                <!DOCTYPE html><html lang="en"><title>Signing out</title>
                <meta http-equiv="refresh" content="0; url=%1$s">
                <a href="%1$s">Sign out at the identity provider</a>
                """.formatted(HtmlUtils.htmlEscape(url)));
    }

    /** Limits the number of concurrent logins, and shows an error while the identity provider is unavailable. */
    private void admitLogin(ServletRequest in, ServletResponse out, FilterChain chain)
            throws IOException, ServletException {
        HttpServletRequest request = (HttpServletRequest) in;
        HttpServletResponse response = (HttpServletResponse) out;
        String path = AccessRules.path(request);
        if (!path.startsWith(LOGIN + "/")) {
            chain.doFilter(request, response);
        } else if (!path.equals(START) && !path.equals(CALLBACK)) {
            response.sendError(HttpServletResponse.SC_NOT_FOUND);
        } else if (!logins.tryAcquire()) {
            showLogin(request, response, "unavailable");
        } else {
            try {
                if (registration() == null) {
                    showLogin(request, response, "unavailable");
                } else {
                    chain.doFilter(request, response);
                }
            } finally {
                logins.release();
            }
        }
    }

    /**
     * Loads the identity provider's configuration once (OpenID Connect Discovery 1.0 section 4); null while that fails.
     */
    private @Nullable ClientRegistration registration() {
        if (registration == null) {
            try {
                registration = register(requireNonNull(provider.get()
                        .uri(IssuerKeys.configurationOf(settings.issuer()))
                        .retrieve()
                        .body(JSON)));
            } catch (RuntimeException e) {
                if (logLimit.tryAcquire()) {
                    LOG.warn("Single sign-on is unavailable. Check event-receipts.oidc.issuer: {}", e.getMessage());
                }
            }
        }
        return registration;
    }

    private ClientRegistration register(Map<String, Object> configuration) {
        if (!settings.issuer().equals(configuration.get("issuer"))) {
            throw new IllegalArgumentException(
                    "the identity provider reports the issuer " + configuration.get("issuer"));
        }
        ClientRegistration.Builder client = ClientRegistrations.fromOidcConfiguration(configuration)
                .registrationId(REGISTRATION)
                .clientId(settings.clientId())
                .scope(Stream.concat(Stream.of("openid"), settings.scopes().stream())
                        .toList())
                .redirectUri(baseUrl + CALLBACK)
                .clientSettings(ClientRegistration.ClientSettings.builder()
                        .requireProofKey(true)
                        .build());
        String secret = settings.clientSecret();
        return secret == null
                ? client.clientAuthenticationMethod(ClientAuthenticationMethod.NONE)
                        .build()
                : client.clientSecret(secret).build();
    }

    /**
     * Creates the decoder for ID tokens. Spring's decoder accepts only RS256 (spring-security#11049), and waits only
     * 500 ms for the keys (spring-security#18195). This one loads the keys at each login, so it always knows a new key.
     */
    private JwtDecoder createIdTokenDecoder(ClientRegistration client) {
        NimbusJwtDecoder decoder = NimbusJwtDecoder.withJwkSource((selector, _) -> selector.select(loadKeys(client)))
                .jwsAlgorithms(algorithms -> algorithms.addAll(List.of(SignatureAlgorithm.values())))
                .build();
        decoder.setJwtValidator(JwtValidators.createDefaultWithValidators(List.of(new OidcIdTokenValidator(client))));
        decoder.setClaimSetConverter(OidcIdTokenDecoderFactory.createDefaultClaimTypeConverter());
        return decoder;
    }

    private JWKSet loadKeys(ClientRegistration client) throws KeySourceException {
        URI keys = URI.create(requireNonNull(client.getProviderDetails().getJwkSetUri()));
        try {
            return JWKSet.parse(
                    requireNonNull(provider.get().uri(keys).retrieve().body(String.class)));
        } catch (ParseException | RestClientException e) {
            throw new KeySourceException("The keys cannot be loaded from " + keys + ": " + e.getMessage(), e);
        }
    }

    /**
     * Loads the user who has logged in, and requires the role viewer or admin. The role comes from the ID token and the
     * user info, or else from the access token, where Keycloak puts it.
     */
    private OidcUser loadOperator(OidcUserRequest login) {
        OidcUserService users = new OidcUserService();
        users.setOauth2UserService(_ -> loadUserInfo(login));
        OidcUser user = users.loadUser(login);
        String nameClaim = findNameClaim(user.getClaims());
        Role role = settings.findRole(user.getClaims())
                .or(() -> settings.findRole(readClaims(login.getAccessToken().getTokenValue())))
                .filter(found -> found != Role.METRICS)
                .orElseThrow(() -> failure(
                        NO_ROLE,
                        "the claim %s of %s has no value of event-receipts.oidc.roles.viewer or .admin"
                                .formatted(
                                        settings.rolesClaim(), user.getClaims().get(nameClaim))));
        return new DefaultOidcUser(role.authorities(), user.getIdToken(), user.getUserInfo(), nameClaim);
    }

    /**
     * Loads the user info, or falls back to the ID token's claims. Entra ID's endpoint rejects an access token for
     * another API, and some providers answer with a JWT.
     */
    private OAuth2User loadUserInfo(OidcUserRequest login) {
        var endpoint = login.getClientRegistration().getProviderDetails().getUserInfoEndpoint();
        try {
            Map<String, Object> claims = provider.get()
                    .uri(URI.create(requireNonNull(endpoint.getUri())))
                    .headers(headers ->
                            headers.setBearerAuth(login.getAccessToken().getTokenValue()))
                    .retrieve()
                    .body(JSON);
            return new DefaultOAuth2User(List.of(), requireNonNullElse(claims, Map.of()), "sub");
        } catch (RestClientException | IllegalArgumentException e) {
            LOG.warn("The user info cannot be read, so the login continues without it: {}", e.getMessage());
            return new DefaultOAuth2User(List.of(), login.getIdToken().getClaims(), "sub");
        }
    }

    /** Returns a token's claims without verifying it, or an empty map if the token is not a JWT. */
    private static Map<String, Object> readClaims(String token) {
        try {
            return SignedJWT.parse(token).getJWTClaimsSet().getClaims();
        } catch (ParseException _) {
            return Map.of();
        }
    }

    private static String findNameClaim(Map<String, Object> claims) {
        return Stream.of("preferred_username", "email")
                .filter(name -> !ObjectUtils.isEmpty(claims.get(name)))
                .findFirst()
                .orElse("sub");
    }

    private static OAuth2AuthenticationException failure(String code, @Nullable String description) {
        return new OAuth2AuthenticationException(new OAuth2Error(code, description, null));
    }

    private void handleLoginFailure(HttpServletRequest request, HttpServletResponse response, AuthenticationException e)
            throws IOException {
        boolean hasNoRole = e instanceof OAuth2AuthenticationException failure
                && failure.getError().getErrorCode().equals(NO_ROLE);
        if (hasNoRole || logLimit.tryAcquire()) {
            // The message may come from the query string, so it is shortened and sanitized.
            LOG.warn("Single sign-on failed: %.500s".formatted(e.getMessage()).replaceAll("\\p{Cc}", " "));
        }
        showLogin(request, response, hasNoRole ? "forbidden" : "failed");
    }

    private static void showLogin(HttpServletRequest request, HttpServletResponse response, String problem)
            throws IOException {
        response.sendRedirect(request.getContextPath() + LOGIN + "?" + problem);
    }

    void addToApi(HttpSecurity http) {
        http.oauth2ResourceServer(api -> api.authenticationManagerResolver(_ -> this::verifyToken)
                .accessDeniedHandler(new AccessDeniedHandlerImpl()) // The default would answer 403 without a problem.
                .authenticationEntryPoint((_, response, failure) -> {
                    // Offers Basic as well as Bearer, because some clients send a password only after this challenge.
                    response.addHeader(HttpHeaders.WWW_AUTHENTICATE, "Basic realm=\"event-receipts\"");
                    response.addHeader(HttpHeaders.WWW_AUTHENTICATE, "Bearer realm=\"event-receipts\"");
                    response.sendError(failure.getCause() instanceof ProblemException ? 503 : 401);
                }));
    }

    private Authentication verifyToken(Authentication bearer) {
        String token = ((BearerTokenAuthenticationToken) bearer).getToken();
        try {
            if (!tokens.accepts(token)) {
                throw new BadCredentialsException("The token is invalid, or was not issued for this receiver");
            }
        } catch (ProblemException issuerUnavailable) {
            throw new BadCredentialsException("The token cannot be verified", issuerUnavailable);
        }
        Map<String, Object> claims = readClaims(token);
        List<GrantedAuthority> authorities =
                settings.findRole(claims).map(Role::authorities).orElse(List.of());
        return new PreAuthenticatedAuthenticationToken(
                String.valueOf(claims.get(findNameClaim(claims))), null, authorities);
    }
}
