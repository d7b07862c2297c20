package dev.eventreceipts.support.web;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.util.StringUtils;
import org.springframework.web.util.ContentCachingRequestWrapper;

/**
 * Answers 413 if the body of an operator's request is larger than 256 KB, or 4 MB for the check of contracts, which
 * takes an archive. It runs before Spring Security, which reads forms. A form of unknown length is read by the web
 * server itself, up to the server's own limit.
 *
 * <p>A multipart body gets 415. No endpoint accepts one, but Spring MVC would ask the web server to parse it.
 */
public final class BodyLimit extends HttpFilter {

    public static final String DETAIL = "The request body must not exceed 256 KB, or 4 MB for a zip file of contracts."
            + " Send a smaller contract or sample.";

    public static final int MAX_BYTES = 256 * 1024;

    private static final int MAX_ARCHIVE_BYTES = 4 << 20;

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        boolean takesArchive = request.getRequestURI().equals(request.getContextPath() + "/contracts/check");
        int maxBytes = takesArchive ? MAX_ARCHIVE_BYTES : MAX_BYTES;
        if (request.getContentLengthLong() > maxBytes) {
            response.sendError(HttpServletResponse.SC_REQUEST_ENTITY_TOO_LARGE);
            return;
        }
        if (StringUtils.startsWithIgnoreCase(request.getContentType(), "multipart/")) {
            response.sendError(HttpServletResponse.SC_UNSUPPORTED_MEDIA_TYPE);
            return;
        }
        chain.doFilter(request.getContentLengthLong() < 0 ? limitStream(request, maxBytes) : request, response);
    }

    /** Enforces the limit on a body without {@code Content-Length}. */
    private static HttpServletRequest limitStream(HttpServletRequest request, int maxBytes) {
        var counting = new ContentCachingRequestWrapper(request, maxBytes) {
            @Override
            protected void handleContentOverflow(int limit) {
                throw new ProblemException(ProblemType.REQUEST_TOO_LARGE, DETAIL);
            }
        };
        // Only the stream is taken from that wrapper, because it would also copy the parameters of a form.
        return new HttpServletRequestWrapper(request) {
            @Override
            public ServletInputStream getInputStream() throws IOException {
                return counting.getInputStream();
            }
        };
    }
}
