package dev.eventreceipts.support.security;

import jakarta.servlet.http.HttpServletRequest;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.security.core.Authentication;

/** Decides which role a request needs, regardless of how the operator has logged in. */
public final class AccessRules {

    private static final Pattern PROBES = Pattern.compile("/actuator/health/(liveness|readiness)");
    private static final Pattern STATIC_CONTENT = Pattern.compile("/console/(runbooks|assets/.*)");
    private static final Pattern MONITORING = Pattern.compile("/actuator/(health|metrics|prometheus)(/.*)?");

    /** The paths at which a POST only checks or previews something. It changes nothing, so a viewer may send it. */
    private static final Pattern CHECKS = Pattern.compile("/contracts/check|(/console)?/[a-z]+/preview");

    private AccessRules() {}

    /**
     * @param operator called only if the path needs a role
     * @param isLocalOnly whether requests from this machine need no credentials, see {@link LocalAccess}
     */
    static boolean allow(
            HttpServletRequest request, Supplier<? extends @Nullable Authentication> operator, boolean isLocalOnly) {
        String path = path(request);
        if (PROBES.matcher(path).matches()) {
            return true;
        }
        if (isLocalOnly && RequestOrigin.isOtherMachine(request)) {
            return false;
        }
        if (path.equals("/console/login") || isStaticContent(request)) {
            return true;
        }
        if (isRead(request)) {
            return (MONITORING.matcher(path).matches() ? Role.METRICS : Role.VIEWER).isGrantedTo(operator.get());
        }
        return !RequestOrigin.isOtherSite(request)
                && (CHECKS.matcher(path).matches() ? Role.VIEWER : Role.ADMIN).isGrantedTo(operator.get());
    }

    /** Static content is the same for everybody, so it needs neither a login nor a session. */
    static boolean isStaticContent(HttpServletRequest request) {
        return STATIC_CONTENT.matcher(path(request)).matches();
    }

    private static boolean isRead(HttpServletRequest request) {
        return request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
    }

    /** The request's path, relative to the receiver's base path. */
    public static String path(HttpServletRequest request) {
        return request.getRequestURI().substring(request.getContextPath().length());
    }
}
