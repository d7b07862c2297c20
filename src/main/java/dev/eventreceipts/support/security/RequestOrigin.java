package dev.eventreceipts.support.security;

import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletRequestWrapper;
import jakarta.servlet.http.HttpServletRequest;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.http.HttpHeaders;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.cors.CorsUtils;

/** Determines where a request comes from, by its headers and IP addresses. It ignores credentials. */
public final class RequestOrigin {

    private static final Pattern LOCAL_NAME = Pattern.compile("(?i)localhost|127(\\.\\d+){3}|\\[::1]");

    private static final Pattern LOOPBACK = Pattern.compile("127\\..*|[0:]+1");

    /** The addresses of RFC 1918, RFC 6598 and RFC 4193, and loopback addresses, as Tomcat writes them. */
    private static final Pattern PRIVATE = Pattern.compile(
            "(127|10|192\\.168|172\\.(1[6-9]|2\\d|3[01])|100\\.(6[4-9]|[7-9]\\d|1[01]\\d|12[0-7]))\\..*|[0:]+1|f[cd]\\w\\w:.*");

    private static final List<String> PROXY_HEADERS =
            List.of("Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP");

    /** Matches an IPv4 address with an optional port, which some proxies append. */
    private static final Pattern IP_V4 = Pattern.compile("(\\d{1,3}(?:\\.\\d{1,3}){3})(:\\d+)?");

    private RequestOrigin() {}

    /**
     * Identifies a client for a limit: by its IPv4 address, or by the first 48 bits of its IPv6 address, because one
     * site may own all addresses with this prefix (RFC 6177). The result is empty if a proxy has sent no valid address.
     */
    static String networkOf(ServletRequest request) {
        if (request instanceof ServletRequestWrapper wrapper) {
            // Unwraps the request, because ForwardedHeaderFilter trusts the first address in the header, which the
            // client can choose.
            return networkOf(wrapper.getRequest());
        }
        return networkOf(request.getRemoteAddr());
    }

    /**
     * Like {@link #networkOf(ServletRequest)}, but for the client of a proxy on a private network. Only the last
     * address in {@code X-Forwarded-For} comes from that proxy. If Tomcat knows the proxies, it has already decided.
     */
    static String clientOf(HttpServletRequest request) {
        if (request instanceof ServletRequestWrapper wrapper) {
            return clientOf((HttpServletRequest) wrapper.getRequest());
        }
        String forwarded = String.join(",", Collections.list(request.getHeaders("X-Forwarded-For")));
        boolean isDecided =
                request.getAttribute("org.apache.catalina.AccessLog.RemoteAddr") != null; // by RemoteIpValve
        return isDecided
                        || forwarded.isBlank()
                        || !PRIVATE.matcher(request.getRemoteAddr()).matches()
                ? networkOf(request)
                : networkOf(forwarded.substring(forwarded.lastIndexOf(',') + 1).strip());
    }

    static Optional<HttpServletRequest> findCurrentRequest() {
        return RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current
                ? Optional.of(current.getRequest())
                : Optional.empty();
    }

    private static String networkOf(String remote) {
        Matcher ipV4 = IP_V4.matcher(remote);
        if (ipV4.matches()) {
            return ipV4.group(1);
        }
        try {
            // The brackets prevent a DNS lookup.
            InetAddress address = InetAddress.getByName("[" + remote.replaceAll("^\\[|[%\\]].*", "") + "]");
            return address instanceof Inet6Address
                    ? HexFormat.of().formatHex(address.getAddress(), 0, 6).replaceAll(".{4}", "$0:") + ":/48"
                    : address.getHostAddress();
        } catch (UnknownHostException _) {
            return "";
        }
    }

    /**
     * Whether a browser has sent this POST request. A browser's {@code Origin} is a URL or {@code null} (RFC 6454,
     * section 6.2). A sender of CloudEvents may put its DNS name there instead, such as {@code eventgrid.azure.net}.
     */
    public static boolean isBrowser(HttpServletRequest request) {
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        return request.getHeader("Sec-Fetch-Site") != null
                || (origin != null && (origin.contains(":") || origin.equals("null")));
    }

    /**
     * Whether this is a cross-site request, which a browser sends with its user's credentials. Browsers report that in
     * {@code Sec-Fetch-Site} (Fetch Metadata) or, without TLS, in {@code Origin}.
     */
    public static boolean isOtherSite(HttpServletRequest request) {
        String site = request.getHeader("Sec-Fetch-Site");
        try {
            return site == null
                    ? CorsUtils.isCorsRequest(request)
                    : !site.equals("same-origin") && !site.equals("none");
        } catch (IllegalArgumentException | IllegalStateException _) { // The origin is not a URL.
            return true;
        }
    }

    /**
     * Whether the request comes from another machine, directly or through a proxy or tunnel. A request to any host name
     * but localhost also counts: an attacker can point a DNS name at this machine, and the browser then treats the
     * attacker's page as one of the receiver's (DNS rebinding).
     */
    public static boolean isOtherMachine(HttpServletRequest request) {
        if (request instanceof ServletRequestWrapper wrapper) {
            // Checks the original request, because the wrapper of ForwardedHeaderFilter takes its addresses from the
            // proxy headers, and hides these headers.
            return isOtherMachine((HttpServletRequest) wrapper.getRequest());
        }
        // Tomcat's RemoteIpValve takes the remote address from a header, so the local address must be loopback too.
        return !request.getRemoteAddr().equals(request.getLocalAddr())
                || !LOOPBACK.matcher(request.getLocalAddr()).matches()
                || PROXY_HEADERS.stream().anyMatch(name -> request.getHeader(name) != null)
                || !LOCAL_NAME.matcher(request.getServerName()).matches();
    }
}
