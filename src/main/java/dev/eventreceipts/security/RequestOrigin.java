package dev.eventreceipts.security;

import jakarta.servlet.ServletRequestWrapper;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.web.cors.CorsUtils;

/** Where a request comes from, as far as it does not prove that by credentials. */
final class RequestOrigin {

    private static final Pattern LOCAL_NAME = Pattern.compile("(?i)localhost|127(\\.\\d+){3}|\\[::1]");

    private static final List<String> PROXY_HEADERS =
            List.of("Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP");

    private RequestOrigin() {}

    /**
     * Whether a page of another site makes a browser send this, with the rights of its user. Only the browser can tell:
     * by {@code Sec-Fetch-Site} (Fetch Metadata) or, without TLS, by {@code Origin}.
     */
    static boolean isOtherSite(HttpServletRequest request) {
        String site = request.getHeader("Sec-Fetch-Site");
        try {
            return site == null
                    ? CorsUtils.isCorsRequest(request)
                    : !site.equals("same-origin") && !site.equals("none");
        } catch (IllegalArgumentException | IllegalStateException e) { // the origin is no URL
            return true;
        }
    }

    /**
     * Whether the request is from another machine, directly or through a proxy or tunnel, or to a host name that
     * anybody may own. If such a name points to this machine, the browser takes the stranger's page for one of this
     * receiver (DNS rebinding).
     */
    static boolean isOtherMachine(HttpServletRequest request) {
        if (request instanceof ServletRequestWrapper wrapper) { // ForwardedHeaderFilter believes and hides the headers
            return isOtherMachine((HttpServletRequest) wrapper.getRequest());
        }
        return !request.getRemoteAddr().equals(request.getLocalAddr())
                || !request.getLocalAddr().matches("127\\..*|[0:]+1") // Tomcat's RemoteIpValve believes the headers too
                || PROXY_HEADERS.stream().anyMatch(name -> request.getHeader(name) != null)
                || !LOCAL_NAME.matcher(request.getServerName()).matches();
    }
}
