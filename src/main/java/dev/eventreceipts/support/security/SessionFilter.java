package dev.eventreceipts.support.security;

import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseUnavailableException;
import dev.eventreceipts.support.host.Host;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.convert.ConversionException;
import org.springframework.dao.DataAccessException;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.token.Sha512DigestUtils;
import org.springframework.security.web.context.HttpSessionSecurityContextRepository;
import org.springframework.session.jdbc.JdbcIndexedSessionRepository;
import org.springframework.session.web.http.CookieHttpSessionIdResolver;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.SimpleTransactionStatus;
import org.springframework.transaction.support.TransactionCallback;
import org.springframework.transaction.support.TransactionOperations;

/**
 * Stores the sessions of operators in the database with Spring Session, so that all instances share them. They use a
 * separate cookie, so the application's own sessions are not affected.
 */
@Component
public class SessionFilter implements Filter {

    private static final Logger LOG = LoggerFactory.getLogger(SessionFilter.class);

    /**
     * The maximum age of a session. Pages refresh themselves, so without this limit an open tab would never lose a role
     * that the identity provider has revoked.
     */
    private static final Duration MAX_AGE = Duration.ofHours(12);

    private static final String SETTINGS_AT_LOGIN = "SETTINGS_AT_LOGIN";

    private final JdbcIndexedSessionRepository repository;
    private final SessionRepositoryFilter<?> springSession;
    private final Clock clock;
    private final SecurityProperties security;

    SessionFilter(Database database, Host host, SecurityProperties security, Clock clock) {
        this.security = security;
        this.clock = clock;
        Binder settings = Binder.get(host.context().getEnvironment());

        repository = new JdbcIndexedSessionRepository(database.shared().jdbc(), new TransactionOperations() {
            @Override
            public <T extends @Nullable Object> T execute(TransactionCallback<T> work) {
                try {
                    return database.inWriteTransaction(() -> work.doInTransaction(new SimpleTransactionStatus()));
                } catch (DataAccessException | TransactionException | org.hibernate.TransactionException e) {
                    throw new DatabaseUnavailableException(false, e);
                }
            }
        });
        repository.setTableName("event_receipts_session");
        settings.bind("server.servlet.session.timeout", Duration.class)
                .ifBound(repository::setDefaultMaxInactiveInterval);

        SessionCookie cookie = new SessionCookie();
        repository.setSessionIdGenerator(cookie);
        settings.bind("server.servlet.session.cookie.secure", Boolean.class).ifBound(cookie::setUseSecureCookie);
        CookieHttpSessionIdResolver ids = new CookieHttpSessionIdResolver();
        ids.setCookieSerializer(cookie);
        springSession = new SessionRepositoryFilter<>(repository);
        springSession.setHttpSessionIdResolver(ids);
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        HttpServletRequest http = (HttpServletRequest) request;
        if (AccessRules.isStaticContent(http)) {
            chain.doFilter(request, response);
            return;
        }
        try {
            springSession.doFilter(new IsolatedRequest(http), response, (withSession, out) -> {
                HttpSession session = ((HttpServletRequest) withSession).getSession(false);
                if (session != null && (!isReadable(session) || isOutdated(session))) {
                    session.invalidate();
                }
                chain.doFilter(withSession, out);
            });
        } catch (DataAccessException | TransactionException | org.hibernate.TransactionException e) {
            sendUnavailable(response, e);
        } catch (ServletException e) {
            // The session is saved just before the first bytes of a page are sent. Spring MVC wraps that failure.
            if (!(e.getCause() instanceof DatabaseUnavailableException)) {
                throw e;
            }
            sendUnavailable(response, e);
        }
    }

    /** The session is saved once more after the response has been sent. If only that fails, the response stands. */
    private static void sendUnavailable(ServletResponse response, Exception failure) throws IOException {
        LOG.debug("A session cannot be read or written", failure);
        if (!response.isCommitted()) {
            ((HttpServletResponse) response).sendError(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
        }
    }

    /**
     * Stores a digest of the security settings in a new session, so that the session ends when they change. Sessions
     * survive a restart, and would otherwise outlive a changed password or role.
     */
    void rememberSettings(HttpSession session, Authentication operator) {
        session.setAttribute(SETTINGS_AT_LOGIN, digestSettings(operator));
    }

    /** Whether all attributes can be deserialized. That can fail after an upgrade of Spring Security. */
    private static boolean isReadable(HttpSession session) {
        try {
            Collections.list(session.getAttributeNames()).forEach(session::getAttribute);
            return true;
        } catch (ConversionException e) {
            LOG.debug("A session cannot be deserialized, so its operator must sign in again", e);
            return false;
        }
    }

    private boolean isOutdated(HttpSession session) {
        if (session.getAttribute(HttpSessionSecurityContextRepository.SPRING_SECURITY_CONTEXT_KEY)
                        instanceof SecurityContext login
                && login.getAuthentication() != null) {
            boolean isTooOld = clock.instant().toEpochMilli() - session.getCreationTime() > MAX_AGE.toMillis();
            return isTooOld
                    || !digestSettings(login.getAuthentication()).equals(session.getAttribute(SETTINGS_AT_LOGIN));
        }
        return false;
    }

    /**
     * Returns a digest of the settings that a login depends on: the operator's password and role, and single sign-on.
     */
    private String digestSettings(Authentication operator) {
        var configured = security.operators().values().stream()
                .filter(each -> each.name().equals(operator.getName()))
                .toList();
        return Sha512DigestUtils.shaHex(configured + " " + security.hasOperators() + " " + security.oidc());
    }

    @Scheduled(initialDelay = 10, fixedDelay = 10, timeUnit = TimeUnit.MINUTES)
    void removeExpired() {
        repository.cleanUpExpiredSessions();
    }

    /**
     * Spring Session stores its state in request attributes. This wrapper renames them, because the application may use
     * Spring Session too and would mistake the operator's session for its own.
     */
    private static final class IsolatedRequest extends HttpServletRequestWrapper {

        IsolatedRequest(HttpServletRequest request) {
            super(request);
        }

        private static String rename(String name) {
            return name.startsWith("org.springframework.session.") ? "event-receipts." + name : name;
        }

        @Override
        public @Nullable Object getAttribute(String name) {
            return super.getAttribute(rename(name));
        }

        @Override
        public void setAttribute(String name, Object value) {
            super.setAttribute(rename(name), value);
        }

        @Override
        public void removeAttribute(String name) {
            super.removeAttribute(rename(name));
        }
    }
}
