package dev.eventreceipts.support.security;

import dev.eventreceipts.support.security.SecurityProperties.Operator;
import dev.eventreceipts.support.web.ProblemException;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.MalformedURLException;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.authorization.AuthorizationDecision;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configuration.EnableWebSecurity;
import org.springframework.security.config.annotation.web.configurers.CsrfConfigurer;
import org.springframework.security.config.annotation.web.configurers.RequestCacheConfigurer;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.core.userdetails.UsernameNotFoundException;
import org.springframework.security.crypto.bcrypt.BCrypt;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.WebAttributes;
import org.springframework.security.web.authentication.AuthenticationSuccessHandler;
import org.springframework.security.web.authentication.Http403ForbiddenEntryPoint;
import org.springframework.security.web.authentication.LoginUrlAuthenticationEntryPoint;
import org.springframework.security.web.authentication.SavedRequestAwareAuthenticationSuccessHandler;
import org.springframework.security.web.authentication.logout.LogoutFilter;
import org.springframework.security.web.csrf.CookieCsrfTokenRepository;
import org.springframework.security.web.csrf.CsrfException;
import org.springframework.security.web.csrf.CsrfFilter;
import org.springframework.security.web.firewall.HttpFirewall;
import org.springframework.security.web.firewall.StrictHttpFirewall;
import org.springframework.security.web.savedrequest.CookieRequestCache;
import org.springframework.security.web.savedrequest.SavedRequest;
import org.springframework.security.web.util.UrlUtils;
import org.springframework.security.web.util.matcher.AnyRequestMatcher;

/**
 * Configures Spring Security for operators. These filters apply neither to deliveries, which
 * {@code ProducerAuthentication} authenticates, nor to the requests that {@link ApplicationLogin} handles.
 */
@Configuration(proxyBeanMethods = false)
@EnableWebSecurity
class SecurityConfiguration {

    /** In Base64, a longer URL would exceed the 4 KB that browsers allow for a cookie. */
    private static final int MAX_URL_IN_COOKIE = 3_000;

    private static final Logger LOG = LoggerFactory.getLogger(SecurityConfiguration.class);

    static final String LOGIN = "/console/login";

    /**
     * The console's Content Security Policy. Pages load only the receiver's own files, so no text of an event can run
     * as a script.
     */
    static final String PAGE_POLICY =
            "default-src 'self'; img-src 'self' data:; base-uri 'none'; frame-ancestors 'none'; form-action 'self'";

    private final boolean open;
    private final boolean hasGeneratedPassword;
    private final @Nullable SingleSignOn singleSignOn;
    private final Collection<Operator> operators;

    SecurityConfiguration(SecurityProperties properties, LocalAccess localAccess) throws MalformedURLException {
        this.open = localAccess.isOpen();
        this.singleSignOn = properties.oidc() == null ? null : new SingleSignOn(properties.oidc());
        this.hasGeneratedPassword = !properties.hasOperators() && !open;
        this.operators = hasGeneratedPassword
                ? List.of(generateOperator())
                : properties.operators().values();
    }

    /** The console has a login page, and a CSRF token in each form. A session begins only with a login. */
    @Bean
    @Order(1)
    SecurityFilterChain pages(HttpSecurity http, SessionFilter sessions) {
        CookieRequestCache pageBeforeLogin = new CookieRequestCache() {
            @Override
            public @Nullable SavedRequest getRequest(HttpServletRequest request, HttpServletResponse response) {
                try {
                    return super.getRequest(request, response);
                } catch (IllegalArgumentException _) { // The cookie does not contain a URL.
                    return null;
                }
            }
        };
        pageBeforeLogin.setRequestMatcher(request -> request.getMethod().equals("GET")
                && UrlUtils.buildFullRequestUrl(request).length() <= MAX_URL_IN_COOKIE);
        SavedRequestAwareAuthenticationSuccessHandler backToPage = new SavedRequestAwareAuthenticationSuccessHandler();
        backToPage.setRequestCache(pageBeforeLogin);
        backToPage.setDefaultTargetUrl("/console");
        // The redirect is relative, because a proxy may use a different host name.
        backToPage.setRedirectStrategy((request, response, url) -> response.sendRedirect(
                url.startsWith("/") ? request.getContextPath() + url : url.replaceFirst("^https?://[^/]*", "")));
        AuthenticationSuccessHandler afterLogin = (request, response, operator) -> {
            sessions.rememberSettings(request.getSession(), operator);
            LOG.info(
                    "{} has signed in to the console from {}",
                    operator.getName().replaceAll("\\p{Cc}", " "),
                    RequestOrigin.networkOf(request));
            backToPage.onAuthenticationSuccess(request, response, operator);
        };
        if (singleSignOn != null) {
            singleSignOn.addToConsole(http, afterLogin);
        }
        CookieCsrfTokenRepository tokens = new CookieCsrfTokenRepository();
        tokens.setCookieName("EVENT-RECEIPTS-CSRF");
        return authorize(http.securityMatcher("/", "/console/**"))
                .formLogin(form -> form.loginPage(LOGIN)
                        .successHandler(afterLogin)
                        .failureHandler((request, response, _) ->
                                response.sendRedirect(request.getContextPath() + LOGIN + "?error")))
                .logout(logout -> logout.logoutUrl("/console/logout"))
                .csrf(csrf -> csrf.csrfTokenRepository(tokens))
                .addFilterBefore(SecurityConfiguration::exposeLogin, CsrfFilter.class)
                .requestCache(cache -> cache.requestCache(pageBeforeLogin))
                // When the session has expired, htmx reloads the whole page, which leads to the login.
                .exceptionHandling(errors -> errors.defaultAuthenticationEntryPointFor(
                                (_, response, _) -> response.setHeader("HX-Refresh", "true"),
                                request -> request.getHeader("HX-Request") != null)
                        .defaultAuthenticationEntryPointFor(
                                new LoginUrlAuthenticationEntryPoint(LOGIN), AnyRequestMatcher.INSTANCE)
                        .accessDeniedHandler(SecurityConfiguration::refuse))
                .headers(headers -> headers.contentSecurityPolicy(policy -> policy.policyDirectives(PAGE_POLICY)))
                .build();
    }

    /**
     * Answers with 403, and tells the error page why. A stale CSRF token belongs to an earlier session, so the page is
     * told to reload, as it is when its session has expired.
     */
    private static void refuse(HttpServletRequest request, HttpServletResponse response, AccessDeniedException reason)
            throws IOException {
        if (reason instanceof CsrfException) {
            response.setHeader("HX-Refresh", "true");
        }
        request.setAttribute(WebAttributes.ACCESS_DENIED_403, reason);
        response.sendError(HttpServletResponse.SC_FORBIDDEN);
    }

    /**
     * Tells the layout who may sign out. It uses an attribute of the request, because the security context is already
     * cleared when the servlet container forwards to an error page.
     */
    private static void exposeLogin(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (!AccessRules.isStaticContent((HttpServletRequest) request)) {
            request.setAttribute("consoleLogin", CurrentOperator.currentName());
        }
        chain.doFilter(request, response);
    }

    /** The REST API accepts HTTP Basic, a token of the OpenID provider, or the session of the console. */
    @Bean
    @Order(2)
    SecurityFilterChain api(HttpSecurity http) {
        if (singleSignOn != null) {
            singleSignOn.addToApi(http);
        }
        if (!open) { // Otherwise no operator exists, and any credentials would get a 401.
            http.httpBasic(basic -> basic.realmName("event-receipts"));
        }
        return authorize(http)
                .logout(logout -> logout.disable())
                .csrf(CsrfConfigurer::disable) // AccessRules rejects cross-site requests.
                .requestCache(RequestCacheConfigurer::disable) // It would create sessions before a login.
                .build();
    }

    /**
     * Applies the {@link AccessRules} to all requests. If {@link LocalAccess} allows requests without credentials,
     * everybody on this machine has all roles.
     */
    private HttpSecurity authorize(HttpSecurity http) {
        if (open) {
            http.anonymous(anonymous -> anonymous.authorities(Role.ADMIN.authorities()))
                    .exceptionHandling(errors -> errors.authenticationEntryPoint(new Http403ForbiddenEntryPoint()));
        }
        return http.addFilterBefore(SecurityConfiguration::answerProblems, LogoutFilter.class)
                .authorizeHttpRequests(requests -> requests.anyRequest()
                        .access((operator, context) ->
                                new AuthorizationDecision(AccessRules.allow(context.getRequest(), operator, open))));
    }

    /** Answers the 429 of {@link PasswordVerifier}, which is thrown in a filter, where no controller advice applies. */
    private static void answerProblems(ServletRequest request, ServletResponse out, FilterChain chain)
            throws IOException, ServletException {
        try {
            chain.doFilter(request, out);
        } catch (ProblemException e) {
            HttpServletResponse response = (HttpServletResponse) out;
            e.getHeaders().toSingleValueMap().forEach(response::setHeader);
            response.sendError(e.getStatusCode().value());
        }
    }

    @Bean
    UserDetailsService users() {
        return name -> operators.stream()
                .filter(operator -> operator.name().equalsIgnoreCase(name))
                .filter(_ -> !hasGeneratedPassword || isFromThisMachine())
                .findFirst()
                .map(operator -> User.withUsername(operator.name())
                        .password(operator.password())
                        .authorities(operator.role().authorities())
                        .build())
                .orElseThrow(() -> new UsernameNotFoundException("No operator has this name"));
    }

    /** Many people can read a log, so the generated password is valid only on this machine. */
    private static boolean isFromThisMachine() {
        return RequestOrigin.findCurrentRequest()
                .filter(request -> !RequestOrigin.isOtherMachine(request))
                .isPresent();
    }

    /** Generates an operator and logs the password, as Spring Boot does for an application without users. */
    private static Operator generateOperator() {
        String name = "operator";
        String password = UUID.randomUUID().toString();
        LOG.warn(
                "Sign in to Event Receipts as {} with the generated password {} (it changes at each startup)."
                        + " It works only on localhost, without a proxy. To sign in from elsewhere, set"
                        + " event-receipts.operators.<name>.password to a bcrypt hash, and .role to admin",
                name,
                password);
        return new Operator(name, BCrypt.hashpw(password, BCrypt.gensalt()), Role.ADMIN);
    }

    /**
     * Allows all headers, because each endpoint validates those that it reads. Rejects paths with needlessly encoded
     * characters: a proxy passes {@code /%65vents} on as the public {@code /events}, and it would reach the login.
     */
    @Bean
    HttpFirewall firewall() {
        StrictHttpFirewall firewall = new StrictHttpFirewall();
        firewall.setAllowedHeaderNames(_ -> true);
        firewall.setAllowedHeaderValues(_ -> true);
        for (int character = 0; character < 128; character++) {
            if (Character.isLetterOrDigit(character) || character == '-' || character == '_') {
                firewall.getEncodedUrlBlocklist()
                        .addAll(List.of("%%%x".formatted(character), "%%%X".formatted(character)));
            }
        }
        return firewall;
    }
}
