package dev.eventreceipts.support.security;

import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import dev.eventreceipts.support.security.SecurityProperties.Authorities;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.springframework.http.HttpHeaders;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.authentication.AnonymousAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.GrantedAuthority;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.authentication.preauth.PreAuthenticatedAuthenticationToken;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;
import org.springframework.util.CollectionUtils;

/**
 * Lets the application's users be operators, if {@code event-receipts.authorities} is set. This filter runs behind the
 * application's security, which supplies the login, the session and the CSRF token, and applies its own rules first.
 */
@Component
public class ApplicationLogin implements Filter {

    private final SecurityProperties security;
    private final boolean isAvailable;

    ApplicationLogin(SecurityProperties security, Host host) {
        this.security = security;
        this.isAvailable = host.context().getBeanNamesForType(SecurityFilterChain.class, true, false).length > 0;
        if (security.authorities().isSet() && !isAvailable) {
            throw new InvalidSetupException(
                    "event-receipts.authorities needs an application with a SecurityFilterChain of Spring Security.",
                    "Add one, or let operators log in with event-receipts.operators or event-receipts.oidc.");
        }
    }

    /** Whether the application has security rules, and they do not apply to the receiver's URLs. */
    public boolean isBypassed() {
        return isAvailable && !security.authorities().isSet();
    }

    /**
     * Whether the application's login authenticates this request. Scripts can still call the API with the credentials
     * of {@code event-receipts.operators} or {@code event-receipts.oidc}.
     */
    public boolean appliesTo(HttpServletRequest request) {
        boolean isScript = request.getHeader(HttpHeaders.AUTHORIZATION) != null && !isConsole(request);
        boolean hasOwnCredentials = !security.operators().isEmpty() || security.oidc() != null;
        return security.authorities().isSet() && !(isScript && hasOwnCredentials);
    }

    private static boolean isConsole(HttpServletRequest request) {
        return AccessRules.path(request).matches("/|/console(/.*)?");
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        HttpServletRequest http = (HttpServletRequest) request;
        SecurityContext original = SecurityContextHolder.getContext();
        Authentication user = original.getAuthentication();
        Assert.state(
                user != null,
                () -> "event-receipts.authorities is set, but no SecurityFilterChain of the application covers "
                        + http.getContextPath() + "/**");
        Authentication operator = new PreAuthenticatedAuthenticationToken(user.getName(), null, mapAuthorities(user));
        if (!AccessRules.allow(http, () -> operator, false)) {
            // The application answers this with its login, or with 403 if the user is logged in.
            throw new AccessDeniedException(
                    "This request needs an authority that is listed in event-receipts.authorities");
        }
        if (isConsole(http)) {
            ((HttpServletResponse) response).setHeader("Content-Security-Policy", SecurityConfiguration.PAGE_POLICY);
        }
        SecurityContextHolder.setContext(new SecurityContextImpl(operator));
        try {
            chain.doFilter(request, response);
        } finally {
            SecurityContextHolder.setContext(original);
        }
    }

    private List<GrantedAuthority> mapAuthorities(Authentication user) {
        Authorities names = security.authorities();
        Set<String> granted = user instanceof AnonymousAuthenticationToken
                ? Set.of()
                : AuthorityUtils.authorityListToSet(user.getAuthorities());
        if (CollectionUtils.containsAny(granted, names.admin())) {
            return Role.ADMIN.authorities();
        }
        return CollectionUtils.containsAny(granted, names.viewer()) ? Role.VIEWER.authorities() : List.of();
    }
}
