package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.AttributeSyntax;
import dev.eventreceipts.support.query.InvalidPagingException;
import dev.eventreceipts.support.security.LocalAccess;
import dev.eventreceipts.support.security.RequestOrigin;
import dev.eventreceipts.support.web.ProblemException;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Collections;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.TypeMismatchException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.Ordered;
import org.springframework.dao.DataAccessException;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.MediaType;
import org.springframework.security.web.WebAttributes;
import org.springframework.security.web.csrf.CsrfException;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;
import org.springframework.util.ClassUtils;
import org.springframework.validation.BindException;
import org.springframework.validation.FieldError;
import org.springframework.web.ErrorResponse;
import org.springframework.web.HttpRequestMethodNotSupportedException;
import org.springframework.web.bind.MissingServletRequestParameterException;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.method.annotation.MethodArgumentTypeMismatchException;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.ModelAndViewDefiningException;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Shows a page instead of JSON when a page of the console fails, or when a browser opens an address that does not exist
 * or needs the unavailable database. All other errors are left to the REST API's handler.
 *
 * <p>If a form has failed, {@code forms.js} shows the page's message in that form. Where the message names a parameter
 * as its first word or in parentheses, the script names the field's label instead.
 */
@Component
class ErrorPages implements HandlerExceptionResolver, HandlerInterceptor, WebMvcConfigurer, Ordered {

    private static final String MISSING_ROLE =
            "You may not do this. Reading requires the role viewer, and changes require the role admin.";

    private final LocalAccess localAccess;

    ErrorPages(LocalAccess localAccess) {
        this.localAccess = localAccess;
    }

    @Override
    public @Nullable ModelAndView resolveException(
            HttpServletRequest request, HttpServletResponse response, @Nullable Object handler, Exception e) {
        boolean isOfPage = handler instanceof HandlerMethod method
                && method.getBeanType().getPackage().equals(ErrorPages.class.getPackage());
        if (response.isCommitted() || !(isOfPage || isFromBrowser(request, request.getRequestURI()))) {
            return null;
        }
        if (isOfDatabase(e)) {
            return page(HttpStatus.SERVICE_UNAVAILABLE);
        }
        if (e instanceof HttpRequestMethodNotSupportedException
                && request.getMethod().equals("GET")
                && request.getRequestURI().startsWith(request.getContextPath() + "/console/")) {
            // Without the script, the result of a POST has the form's address, which a browser may open again.
            return new ModelAndView("redirect:/console");
        }
        if (!isOfPage) {
            boolean hasNoEndpoint = !(handler instanceof HandlerMethod);
            return hasNoEndpoint && e instanceof ErrorResponse error ? page(error.getStatusCode()) : null;
        }
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(e);
        if (cause instanceof ProblemException problem) {
            return page(problem.getStatusCode(), problem.getBody().getDetail());
        }
        if (cause instanceof InvalidPagingException) {
            return page(HttpStatus.BAD_REQUEST, cause.getMessage());
        }
        if (e instanceof MethodArgumentTypeMismatchException mismatch
                && mismatch.getParameter().hasParameterAnnotation(PathVariable.class)) {
            return page(HttpStatus.NOT_FOUND);
        }
        String invalid = describeInvalidParameter(e);
        if (invalid != null) {
            return page(HttpStatus.BAD_REQUEST, invalid);
        }
        return e instanceof ErrorResponse ? page(HttpStatus.BAD_REQUEST) : null;
    }

    /** Names the parameter that could not be bound. Spring's own messages would quote its value. */
    private static @Nullable String describeInvalidParameter(Exception e) {
        FieldError field = e instanceof BindException invalid ? invalid.getFieldError() : null;
        return switch (e) {
            case MissingServletRequestParameterException missing -> missing.getParameterName() + " is required.";
            case BindException _
            when field != null && field.contains(TypeMismatchException.class) ->
                describeInvalidParameter(field.unwrap(TypeMismatchException.class));
            case TypeMismatchException mismatch -> {
                Class<?> type = mismatch.getRequiredType();
                boolean isNumber = type != null && ClassUtils.isAssignable(Number.class, type);
                yield mismatch.getPropertyName() + (isNumber ? " must be a whole number." : " is not valid.");
            }
            default -> null;
        };
    }

    private static boolean isOfDatabase(Exception e) {
        Throwable failure = e instanceof CompletionException ? e.getCause() : e;
        return failure instanceof DataAccessException
                || failure instanceof TransactionException
                || failure instanceof org.hibernate.TransactionException;
    }

    /** Orders this resolver before the REST API's exception handler, which would answer with JSON. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE + 1;
    }

    @Override
    public void addInterceptors(InterceptorRegistry registry) {
        registry.addInterceptor(this).addPathPatterns("/error");
    }

    /**
     * Shows a browser the error page when the servlet container forwards to {@code /error}. That happens after an
     * unexpected exception, or when a servlet filter fails, for example because it cannot read the session.
     */
    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler)
            throws ModelAndViewDefiningException {
        if (request.getAttribute(RequestDispatcher.ERROR_STATUS_CODE) instanceof Integer status
                && status != HttpStatus.UNAUTHORIZED.value()
                && isFromBrowser(request, String.valueOf(request.getAttribute(RequestDispatcher.ERROR_REQUEST_URI)))) {
            throw new ModelAndViewDefiningException(
                    status == HttpStatus.FORBIDDEN.value()
                            ? page(HttpStatus.FORBIDDEN, describeRefusal(request))
                            : page(HttpStatusCode.valueOf(status)));
        }
        return true;
    }

    private String describeRefusal(HttpServletRequest request) {
        if (localAccess.isOpen() && RequestOrigin.isOtherMachine(request)) {
            return "Without credentials, the console answers only local requests. Open it as localhost without a proxy,"
                    + " or configure an operator in event-receipts.operators.";
        }
        if (request.getAttribute(WebAttributes.ACCESS_DENIED_403) instanceof CsrfException) {
            return "The form has expired, so nothing was changed. Go back, and reload its page.";
        }
        return localAccess.isOpen() ? "You may not do this from another site." : MISSING_ROLE;
    }

    /**
     * Whether the request comes from a browser. Outside the console only a GET counts, because a delivery's response
     * must not depend on its {@code Accept} header. Java's {@code HttpURLConnection} asks for HTML too, but unlike a
     * browser, it also lists GIF.
     */
    private static boolean isFromBrowser(HttpServletRequest request, String uri) {
        Object method =
                Objects.requireNonNullElse(request.getAttribute(RequestDispatcher.ERROR_METHOD), request.getMethod());
        String accept = String.valueOf(request.getHeader(HttpHeaders.ACCEPT));
        return MediaType.TEXT_HTML_VALUE.equals(AttributeSyntax.parseMediaType(accept.split(",", 2)[0]))
                && !accept.contains(MediaType.IMAGE_GIF_VALUE)
                && (method.equals("GET") || uri.startsWith(request.getContextPath() + "/console"));
    }

    private static ModelAndView page(HttpStatusCode status) {
        return page(
                status,
                switch (status.value()) {
                    case 400 -> "A parameter or a form field is missing or not valid.";
                    case 403 -> MISSING_ROLE;
                    case 404, 405 -> "There is nothing at this address.";
                    case 413, 414, 431 -> "The text is too long. Shorten it.";
                    case 429 -> "There were too many requests. Try again in a minute.";
                    case 503 -> "The database is unavailable. Try again in a moment.";
                    default ->
                        "The request has failed with status %s. The log has the details.".formatted(status.value());
                });
    }

    private static ModelAndView page(HttpStatusCode status, @Nullable String detail) {
        return new ModelAndView("problem", Collections.singletonMap("detail", detail), status);
    }
}
