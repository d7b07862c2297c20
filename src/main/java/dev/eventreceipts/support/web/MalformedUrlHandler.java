package dev.eventreceipts.support.web;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Answers 400 if a request fails and its path or parameters cannot be decoded. Spring decodes them in many places, also
 * before authentication, and the web server would log each exception with the sender's text and a stack trace.
 */
public final class MalformedUrlHandler extends HttpFilter {

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        try {
            chain.doFilter(request, response);
        } catch (ServletException | RuntimeException e) {
            if (response.isCommitted() || (hasValidPath(request) && !isInvalidParameter(e))) {
                throw e;
            }
            response.sendError(HttpServletResponse.SC_BAD_REQUEST);
        }
    }

    /**
     * Whether Tomcat has failed to decode the parameters. They cannot be tested again, because Tomcat throws only on
     * the first access. The class is compared by name, because an application may use another web server.
     */
    private static boolean isInvalidParameter(Exception e) {
        return Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause ->
                        cause.getClass().getName().equals("org.apache.tomcat.util.http.InvalidParameterException"));
    }

    private static boolean hasValidPath(HttpServletRequest request) {
        try {
            new URI(request.getRequestURI());
            return true;
        } catch (URISyntaxException _) {
            return false;
        }
    }
}
