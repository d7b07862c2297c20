package dev.eventreceipts.support.security;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.UUID;
import org.springframework.security.core.token.Sha512DigestUtils;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.web.http.DefaultCookieSerializer;

/**
 * Gives each session a secret that only its cookie contains, so that a reader of the tables cannot sign in. The cookie
 * is {@code <name>.<secret>}, and the session's id in the database is {@code <name>.<hash of the secret>}. Every
 * instance can therefore find the session of a cookie.
 */
final class SessionCookie extends DefaultCookieSerializer implements SessionIdGenerator {

    /**
     * Derives a new session's secret from its random name, because Spring Session passes on only the id when it writes
     * the cookie. That happens in the request that has generated the id, so this key is neither stored nor shared.
     */
    private final String key = UUID.randomUUID().toString();

    SessionCookie() {
        setCookieName("EVENT-RECEIPTS-SESSION");
        setUseBase64Encoding(false); // A decoded id could contain a NUL, which PostgreSQL rejects.
    }

    @Override
    public String generate() {
        return toId(addSecret(UUID.randomUUID() + "."));
    }

    @Override
    public List<String> readCookieValues(HttpServletRequest request) {
        return super.readCookieValues(request).stream().map(SessionCookie::toId).toList();
    }

    @Override
    public void writeCookieValue(CookieValue value) {
        String id = value.getCookieValue();
        String cookie = addSecret(nameWithDot(id));
        if (id.isEmpty()) { // This deletes the cookie.
            super.writeCookieValue(value);
        } else if (toId(cookie).equals(id)) { // Otherwise, the browser already has the cookie from another instance.
            super.writeCookieValue(new CookieValue(value.getRequest(), value.getResponse(), cookie));
        }
    }

    private String addSecret(String name) {
        return name + Sha512DigestUtils.shaHex(name + key);
    }

    private static String toId(String cookie) {
        String name = nameWithDot(cookie);
        return name + Sha512DigestUtils.shaHex(cookie.substring(name.length()));
    }

    private static String nameWithDot(String cookieOrId) {
        return cookieOrId.substring(0, cookieOrId.indexOf('.') + 1);
    }
}
