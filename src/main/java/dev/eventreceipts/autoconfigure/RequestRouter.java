package dev.eventreceipts.autoconfigure;

import dev.eventreceipts.inbound.delivery.ProducerAuthentication;
import dev.eventreceipts.inbound.delivery.WebhookPaths;
import dev.eventreceipts.support.security.ApplicationLogin;
import dev.eventreceipts.support.security.SessionFilter;
import dev.eventreceipts.support.web.BodyLimit;
import dev.eventreceipts.support.web.Links;
import dev.eventreceipts.support.web.MalformedUrlHandler;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpHeaders;
import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.filter.CompositeFilter;
import org.springframework.web.filter.RequestContextFilter;
import org.springframework.web.servlet.DispatcherServlet;
import org.springframework.web.servlet.NoHandlerFoundException;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/**
 * Passes the requests for the receiver's URLs to its own {@link DispatcherServlet}. The servlet filters of
 * {@link EventReceiptsAutoConfiguration} call it, so these requests never reach the application's dispatcher. An
 * operator's request first passes the security filters, whereas a delivery is authenticated by
 * {@link ProducerAuthentication}.
 */
public final class RequestRouter {

    private final DispatcherServlet endpoints;
    private final Filter malformedUrls = new MalformedUrlHandler();
    private final CompositeFilter security = new CompositeFilter();
    private final CompositeFilter securityOfHost = new CompositeFilter();
    private final ApplicationLogin applicationLogin;
    private final WebhookPaths webhookPaths;
    private final String servletPath;
    private final String path;

    /** The URL paths that the receiver answers, each with all paths below it. They are relative to the servlet path. */
    private final List<String> roots;

    /**
     * @param context the receiver's own context
     * @param environment the application's settings
     * @param ownPath the value of {@code event-receipts.path}
     */
    RequestRouter(WebApplicationContext context, Environment environment, String ownPath) {
        endpoints = createDispatcher(context);
        endpoints.setPublishEvents(false);
        endpoints.onApplicationEvent(new ContextRefreshedEvent(context));
        security.setFilters(List.of(
                malformedUrls,
                new BodyLimit(),
                new RequestContextFilter(),
                context.getBean(SessionFilter.class),
                context.getBean("springSecurityFilterChain", Filter.class)));
        applicationLogin = context.getBean(ApplicationLogin.class);
        securityOfHost.setFilters(
                List.of(malformedUrls, new BodyLimit(), new RequestContextFilter(), applicationLogin));
        servletPath = environment.getProperty("spring.mvc.servlet.path", "").replaceFirst("/$", "");
        path = servletPath + ownPath;
        roots = ownPath.isEmpty() ? findRoots(context) : List.of(ownPath);
        webhookPaths = context.getBean(WebhookPaths.class);
    }

    private static DispatcherServlet createDispatcher(WebApplicationContext context) {
        return new DispatcherServlet(context) {
            // Throws without logging the path as the superclass does, because anybody could fill the application's log
            // that way.
            @Override
            protected void noHandlerFound(HttpServletRequest request, HttpServletResponse response)
                    throws NoHandlerFoundException {
                throw new NoHandlerFoundException(request.getMethod(), request.getRequestURI(), HttpHeaders.EMPTY);
            }
        };
    }

    private static List<String> findRoots(ApplicationContext context) {
        return context.getBean(RequestMappingHandlerMapping.class).getHandlerMethods().keySet().stream()
                .flatMap(mapping -> mapping.getPatternValues().stream())
                .filter(pattern -> !pattern.equals("/error"))
                .map(pattern -> pattern.replaceFirst("(?<=.)/.*", ""))
                .distinct()
                .toList();
    }

    /** The prefix of the receiver's URLs, after the application's context path. */
    public String path() {
        return path;
    }

    void requireNoClash() {
        webhookPaths.requireNoClash(roots);
    }

    boolean owns(HttpServletRequest request) {
        String requested = pathBelowServlet(request);
        for (String root : roots) {
            if (requested.startsWith(root)
                    && (requested.length() == root.length() || requested.charAt(root.length()) == '/')) {
                return true;
            }
        }
        return webhookPaths.resolveAlias(requested) != null;
    }

    /**
     * Returns the request's path after the context path and the servlet path, or an empty string if the request is for
     * another servlet.
     */
    private String pathBelowServlet(HttpServletRequest request) {
        String uri =
                Objects.toString(request.getAttribute(RequestDispatcher.ERROR_REQUEST_URI), request.getRequestURI());
        int start = request.getContextPath().length();
        return uri.startsWith(servletPath, start) ? uri.substring(start + servletPath.length()) : "";
    }

    /** Whether a request, as the application's filters see it, is a delivery. */
    public boolean isDelivery(HttpServletRequest request) {
        return owns(request) && ProducerAuthentication.isDelivery(below(request));
    }

    private HttpServletRequest below(HttpServletRequest request) {
        String contextPath = request.getContextPath() + path;
        String alias = webhookPaths.resolveAlias(pathBelowServlet(request));
        return new BelowPath(request, contextPath, alias == null ? request.getRequestURI() : contextPath + alias);
    }

    /** Answers a request for one of the receiver's URLs, or the error dispatch of any request. */
    public void answer(HttpServletRequest request, ServletResponse response) throws IOException, ServletException {
        request.setCharacterEncoding(StandardCharsets.UTF_8); // Spring MVC fails on an unknown charset
        request.setAttribute(Links.RECEIVER_PATH, path);
        HttpServletRequest below = below(request);
        if (needsOperator(below)) {
            (applicationLogin.appliesTo(below) ? securityOfHost : security)
                    .doFilter(below, response, endpoints::service);
        } else {
            malformedUrls.doFilter(below, response, endpoints::service);
        }
    }

    /**
     * Answers a {@code POST} to the application's root as if it had been sent to the receiver's base path. The response
     * tells the sender which URL accepts events.
     */
    public void answerPostToRoot(HttpServletRequest request, ServletResponse response)
            throws IOException, ServletException {
        String contextPath = request.getContextPath() + path;
        malformedUrls.doFilter(new BelowPath(request, contextPath, contextPath + "/"), response, endpoints::service);
    }

    /** Whether a request for one of the receiver's URLs must first pass the application's security. */
    boolean needsLoginOfHost(HttpServletRequest request) {
        HttpServletRequest below = below(request);
        return needsOperator(below) && applicationLogin.appliesTo(below);
    }

    private static boolean needsOperator(HttpServletRequest below) {
        return !ProducerAuthentication.isDelivery(below) && below.getDispatcherType() != DispatcherType.ERROR;
    }

    /** The filter that admits only operators. A host may also apply it to its own URLs. */
    public Filter security() {
        return security;
    }

    /**
     * Makes {@code event-receipts.path} a part of the context path, which all mappings, links and redirects respect.
     * Drops a trailing slash, for security and mappings alike: providers follow no redirect, and some never send a
     * webhook again.
     */
    private static final class BelowPath extends HttpServletRequestWrapper {

        private final String contextPath;
        private final String requestUri;

        BelowPath(HttpServletRequest request, String contextPath, String requestUri) {
            super(request);
            this.contextPath = contextPath;
            this.requestUri = requestUri;
        }

        @Override
        public String getContextPath() {
            return contextPath;
        }

        /**
         * Hides the original path, which may be malformed. Spring MVC would decode it while writing an error response.
         */
        @Override
        public @Nullable Object getAttribute(String name) {
            return name.equals(RequestDispatcher.FORWARD_REQUEST_URI) ? null : super.getAttribute(name);
        }

        @Override
        public String getServletPath() {
            return "";
        }

        @Override
        public String getRequestURI() {
            String uri = getDispatcherType() == DispatcherType.ERROR ? contextPath + "/error" : requestUri;
            String withoutSlash = uri.endsWith("/") && !uri.endsWith("//") ? uri.substring(0, uri.length() - 1) : uri;
            return withoutSlash.equals(contextPath) ? contextPath + "/" : withoutSlash;
        }
    }
}
