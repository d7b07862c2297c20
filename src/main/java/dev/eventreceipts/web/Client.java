package dev.eventreceipts.web;

import jakarta.servlet.http.HttpServletRequest;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.RequestFacade;
import org.apache.coyote.ActionCode;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.util.WebUtils;

/**
 * Notices that the client of the current request has closed its connection. The Servlet API tells that only to those
 * who write, and writing would fix the status. So this asks Tomcat; on other servers and over HTTP/2 it notices
 * nothing.
 */
public final class Client {

    private static final boolean HAS_TOMCAT =
            ClassUtils.isPresent("org.apache.coyote.Request", Client.class.getClassLoader());

    private Client() {}

    /**
     * To be called between the steps of a long read, once the request's body is read. Leaves a response alone that has
     * begun: it would look complete.
     *
     * @throws ProblemException with 408 if nobody waits for the response
     */
    public static void stopIfGone() {
        boolean isGone = HAS_TOMCAT
                && RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current
                && current.getResponse() != null
                && !current.getResponse().isCommitted()
                && Tomcat.isClosed(current.getRequest());
        ProblemType.REQUEST_TIMEOUT.throwIf(isGone, "The client has closed the connection.");
    }

    private static final class Tomcat {

        /** A closed connection has a byte available whenever Tomcat tries to read, and never in its buffer. */
        static boolean isClosed(HttpServletRequest wrapped) {
            RequestFacade facade = WebUtils.getNativeRequest(wrapped, RequestFacade.class);
            return facade != null
                    && new DirectFieldAccessor(facade).getPropertyValue("request") instanceof Request request
                    && hasInput(request, true) // may read the next request into the buffer
                    && !hasInput(request, false)
                    && hasInput(request, true);
        }

        private static boolean hasInput(Request request, boolean read) {
            request.getCoyoteRequest().action(ActionCode.AVAILABLE, read);
            return request.getCoyoteRequest().getAvailable() > 0;
        }
    }
}
