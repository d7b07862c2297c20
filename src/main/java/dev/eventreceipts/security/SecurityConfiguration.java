package dev.eventreceipts.security;

import dev.eventreceipts.security.SecurityProperties.Operator;
import dev.eventreceipts.security.SecurityProperties.Role;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configuration.EnableWebSecurity;
import org.springframework.security.config.annotation.web.configurers.CsrfConfigurer;
import org.springframework.security.config.annotation.web.configurers.RequestCacheConfigurer;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.crypto.bcrypt.BCrypt;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.authentication.Http403ForbiddenEntryPoint;
import org.springframework.security.web.authentication.LoginUrlAuthenticationEntryPoint;
import org.springframework.security.web.authentication.SavedRequestAwareAuthenticationSuccessHandler;
import org.springframework.security.web.context.HttpSessionSecurityContextRepository;
import org.springframework.security.web.csrf.CookieCsrfTokenRepository;
import org.springframework.security.web.firewall.HttpFirewall;
import org.springframework.security.web.firewall.StrictHttpFirewall;
import org.springframework.security.web.savedrequest.CookieRequestCache;
import org.springframework.security.web.util.matcher.AnyRequestMatcher;

/**
 * Lets operators log in, and decides what they may do. Deliveries do not pass these filters: their controllers call
 * {@link ProducerAuthentication}.
 */
@Configuration(proxyBeanMethods = false)
@EnableWebSecurity
class SecurityConfiguration {

    private static final Logger LOG = LoggerFactory.getLogger(SecurityConfiguration.class);

    private static final String LOGIN = "/console/login";

    /** Pages load only the receiver's own files, so no text of an event can run as a script. */
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";

    private final SecurityProperties properties;
    private final boolean open;

    SecurityConfiguration(SecurityProperties properties, LocalAccess local) {
        this.properties = properties;
        this.open = local.isOpen();
    }

    static boolean isRead(HttpServletRequest request) {
        return request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
    }

    /** The console has a login page, and a CSRF token in each form. A session begins only with a login. */
    @Bean
    @Order(1)
    SecurityFilterChain pages(HttpSecurity http) {
        CookieRequestCache pageBeforeLogin = new CookieRequestCache();
        pageBeforeLogin.setRequestMatcher(request -> request.getMethod().equals("GET"));
        SavedRequestAwareAuthenticationSuccessHandler afterLogin = new SavedRequestAwareAuthenticationSuccessHandler();
        afterLogin.setRequestCache(pageBeforeLogin);
        afterLogin.setDefaultTargetUrl("/console");
        // The redirect names no host, because a proxy may have another one.
        afterLogin.setRedirectStrategy((request, response, url) -> response.sendRedirect(
                url.startsWith("/") ? request.getContextPath() + url : url.replaceFirst("^https?://[^/]*", "")));
        CookieCsrfTokenRepository tokens = new CookieCsrfTokenRepository();
        tokens.setCookieName("EVENT-RECEIPTS-CSRF");
        return authorize(http.securityMatcher("/", "/console/**"))
                .formLogin(form -> form.loginPage(LOGIN)
                        .successHandler(afterLogin)
                        .failureHandler((request, response, failure) ->
                                response.sendRedirect(request.getContextPath() + LOGIN + "?error")))
                .logout(logout -> logout.logoutUrl("/console/logout").invalidateHttpSession(false))
                .csrf(csrf -> csrf.csrfTokenRepository(tokens))
                .requestCache(cache -> cache.requestCache(pageBeforeLogin))
                // When the session has expired, htmx reloads the whole page, which leads to the login.
                .exceptionHandling(errors -> errors.defaultAuthenticationEntryPointFor(
                                (request, response, failure) -> response.setHeader("HX-Refresh", "true"),
                                request -> request.getHeader("HX-Request") != null)
                        .defaultAuthenticationEntryPointFor(
                                new LoginUrlAuthenticationEntryPoint(LOGIN), AnyRequestMatcher.INSTANCE))
                .headers(headers ->
                        headers.contentSecurityPolicy(policy -> policy.policyDirectives(CONTENT_SECURITY_POLICY)))
                .build();
    }

    /** The REST API accepts HTTP Basic, or the session of the console. */
    @Bean
    @Order(2)
    SecurityFilterChain api(HttpSecurity http) {
        return authorize(http)
                .httpBasic(basic -> basic.realmName("event-receipts"))
                .logout(logout -> logout.disable())
                .csrf(CsrfConfigurer::disable) // RequestOrigin refuses pages of other sites.
                .requestCache(RequestCacheConfigurer::disable) // It would give strangers a session.
                .build();
    }

    /** While {@link LocalAccess} is open, everybody on this machine has all roles. */
    private HttpSecurity authorize(HttpSecurity http) {
        // The host shares the HTTP session. A key of our own keeps its users and our operators apart.
        HttpSessionSecurityContextRepository logins = new HttpSessionSecurityContextRepository();
        logins.setSpringSecurityContextKey("EVENT_RECEIPTS_OPERATOR");
        http.securityContext(context -> context.securityContextRepository(logins));
        if (open) {
            http.anonymous(anonymous -> anonymous.authorities("ROLE_LOOK", "ROLE_ACT"))
                    .exceptionHandling(errors -> errors.authenticationEntryPoint(new Http403ForbiddenEntryPoint()));
        }
        return http.authorizeHttpRequests(requests -> requests.requestMatchers(
                        "/actuator/health/liveness", "/actuator/health/readiness")
                .permitAll()
                .requestMatchers(request -> open && RequestOrigin.isOtherMachine(request))
                .denyAll()
                .requestMatchers(LOGIN, "/console/assets/**")
                .permitAll()
                .requestMatchers(SecurityConfiguration::isRead)
                .hasRole(Role.LOOK.name())
                .requestMatchers(RequestOrigin::isOtherSite)
                .denyAll()
                .requestMatchers(
                        "/contracts/check", "/contracts/draft", "/console/incident/check", "/console/incident/file")
                .hasRole(Role.LOOK.name())
                .anyRequest()
                .hasRole(Role.ACT.name()));
    }

    @Bean
    InMemoryUserDetailsManager users() {
        Collection<Operator> operators = properties.operators().isEmpty() && !open
                ? List.of(generateOperator())
                : properties.operators().values();
        return new InMemoryUserDetailsManager(operators.stream()
                .map(operator -> User.withUsername(operator.name())
                        .password(operator.password())
                        .roles(Role.LOOK.name(), operator.role().name())
                        .build())
                .toList());
    }

    /** Takes the operators' new passwords when secret files have changed. */
    @Bean
    ApplicationListener<PayloadApplicationEvent<SecurityProperties>> passwordChanges(InMemoryUserDetailsManager users) {
        return changed -> changed.getPayload().operators().forEach((name, operator) -> {
            if (properties.operators().containsKey(name)) {
                users.updatePassword(users.loadUserByUsername(operator.name()), operator.password());
            }
        });
    }

    /** Lets whoever can read the log open the console, as Spring Boot does for an application without users. */
    private static Operator generateOperator() {
        String name = "operator";
        String password = UUID.randomUUID().toString();
        LOG.warn(
                "Sign in to Event Receipts as {} with the generated password {} (it changes with each start)."
                        + " For production, configure event-receipts.operators",
                name,
                password);
        return new Operator(name, BCrypt.hashpw(password, BCrypt.gensalt()), Role.ACT);
    }

    /** Allows all headers, because each endpoint validates those that it reads. */
    @Bean
    HttpFirewall firewall() {
        StrictHttpFirewall firewall = new StrictHttpFirewall();
        firewall.setAllowedHeaderNames(name -> true);
        firewall.setAllowedHeaderValues(value -> true);
        return firewall;
    }
}
