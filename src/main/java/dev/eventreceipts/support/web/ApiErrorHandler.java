package dev.eventreceipts.support.web;

import dev.eventreceipts.support.query.InvalidPagingException;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.TypeMismatchException;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.RecoverableDataAccessException;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.http.converter.HttpMessageNotReadableException;
import org.springframework.stereotype.Controller;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.util.ClassUtils;
import org.springframework.web.HttpRequestMethodNotSupportedException;
import org.springframework.web.bind.MethodArgumentNotValidException;
import org.springframework.web.bind.MissingServletRequestParameterException;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.context.request.WebRequest;
import org.springframework.web.method.annotation.MethodArgumentTypeMismatchException;
import org.springframework.web.servlet.mvc.method.annotation.ResponseEntityExceptionHandler;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/**
 * Answers every error as a problem (RFC 9457), whatever the {@code Accept} header says. Spring's own messages quote the
 * request, so they are replaced. Unexpected exceptions are logged by Tomcat and answered 500.
 */
@Controller
@ControllerAdvice
class ApiErrorHandler extends ResponseEntityExceptionHandler {

    private static final Map<Class<?>, String> FORMATS = Map.of(
            Integer.class, "an integer",
            Long.class, "an integer",
            Boolean.class, "true or false",
            URI.class, "a URI",
            UUID.class, "a UUID",
            Instant.class, "a time with offset, such as 2026-01-15T10:00:00Z (in a URL, write + as %2B)");

    /** Answers a {@link ProblemException}, including one that the constructor of a bound record has thrown. */
    @ExceptionHandler
    ResponseEntity<Object> problem(ProblemException e) {
        return response(e.getBody(), e.getHeaders());
    }

    @ExceptionHandler
    ResponseEntity<Object> invalidPaging(InvalidPagingException e) {
        return problem(new ProblemException(ProblemType.INVALID_PARAMETER, Objects.requireNonNull(e.getMessage())));
    }

    @ExceptionHandler({
        CannotCreateTransactionException.class,
        TransactionSystemException.class,
        org.hibernate.TransactionException.class, // a commit or rollback on a lost connection
        DataAccessResourceFailureException.class,
        RecoverableDataAccessException.class,
        TransientDataAccessException.class
    })
    ResponseEntity<Object> databaseUnavailable() {
        return problem(new ProblemException(ProblemType.LEDGER_UNAVAILABLE, "Try again in a moment."));
    }

    @Override
    protected ResponseEntity<Object> handleExceptionInternal(
            Exception e, @Nullable Object body, HttpHeaders headers, HttpStatusCode status, WebRequest request) {
        return response(problem(e, status), headers);
    }

    /** Answers 405 without the superclass's warning, with which anybody could fill the log. */
    @Override
    protected ResponseEntity<Object> handleHttpRequestMethodNotSupported(
            HttpRequestMethodNotSupportedException e, HttpHeaders headers, HttpStatusCode status, WebRequest request) {
        return response(problem(status), headers);
    }

    /** Answers what no controller has handled: errors from Tomcat or a filter, and unexpected exceptions. */
    @RequestMapping("/error")
    ResponseEntity<Object> error(HttpServletRequest request) {
        Object status = request.getAttribute(RequestDispatcher.ERROR_STATUS_CODE);
        var problem = problem(status instanceof Integer code ? HttpStatusCode.valueOf(code) : HttpStatus.NOT_FOUND);
        Object path = request.getAttribute(RequestDispatcher.ERROR_REQUEST_URI);
        problem.setInstance(
                path == null
                        ? null
                        : URI.create(
                                path.toString().replaceFirst("^/+", "/").replaceAll("%(?!\\p{XDigit}{2})", "%25")));
        return response(problem, HttpHeaders.EMPTY);
    }

    /** A response whose content type is not negotiated. */
    private static ResponseEntity<Object> response(ProblemDetail problem, HttpHeaders headers) {
        return ResponseEntity.status(problem.getStatus())
                .headers(headers)
                .contentType(MediaType.APPLICATION_PROBLEM_JSON)
                .body(problem);
    }

    /** The problem for an error of which only the status is known. */
    private static ProblemDetail problem(HttpStatusCode status) {
        return switch (status.value()) {
            case 401 ->
                ProblemType.UNAUTHORIZED.problem(
                        "Log in as an operator. A token needs the issuer and the audience of"
                                + " event-receipts.oidc. The password that the receiver generates and logs works only on localhost."
                                + " To log in from elsewhere, set event-receipts.operators.<name>.password to a bcrypt hash, and .role to admin.");
            case 403 ->
                ProblemType.FORBIDDEN.problem(
                        "Reading requires the role viewer. Changes require the role admin, and a valid CSRF token if they come"
                                + " from the console. If no credentials are configured, only requests from this machine are answered.");
            case 404 -> ProblemType.NOT_FOUND.problem("There is nothing at this address.");
            case 413 -> ProblemType.REQUEST_TOO_LARGE.problem(BodyLimit.DETAIL);
            case 415 ->
                ProblemType.UNSUPPORTED_CONTENT_TYPE.problem(
                        "Send the body as application/json. For a check of contracts, send the file itself, as curl does with --data-binary @<file>.");
            case 429 ->
                ProblemType.TOO_MANY_REQUESTS.problem("There were too many login attempts. Try again in a minute.");
            case 503 ->
                ProblemType.LEDGER_UNAVAILABLE.problem(
                        "The database or the issuer of the token is unavailable. Try again in a moment.");
            default -> ProblemDetail.forStatus(status);
        };
    }

    private static ProblemDetail problem(Exception e, HttpStatusCode status) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof ProblemException problem) {
                return problem.getBody();
            }
        }
        if (e instanceof MethodArgumentTypeMismatchException mismatch
                && mismatch.getParameter().hasParameterAnnotation(PathVariable.class)) {
            return problem(HttpStatus.NOT_FOUND);
        }
        String detail = invalidParameter(e);
        return detail == null ? problem(status) : ProblemType.INVALID_PARAMETER.problem(detail);
    }

    private static @Nullable String invalidParameter(Exception e) {
        if (e instanceof MissingServletRequestParameterException missing) {
            return missing.getParameterName() + " is required.";
        }
        if (e instanceof TypeMismatchException mismatch) {
            Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(Objects.requireNonNull(mismatch.getRequiredType()));
            return "%s must be %s.".formatted(mismatch.getPropertyName(), FORMATS.get(type));
        }
        if (e instanceof MethodArgumentNotValidException invalid) {
            return invalidParameter(invalid.getFieldErrors().getFirst().unwrap(TypeMismatchException.class));
        }
        if (e.getCause() instanceof UnrecognizedPropertyException unknown) {
            return unknown.getKnownPropertyIds().stream()
                    .map(String::valueOf)
                    .sorted()
                    .collect(
                            Collectors.joining(", ", nameMember(unknown) + " is an unknown member; allowed are ", "."));
        }
        if (e.getCause() instanceof JacksonException invalid && isAboutValue(invalid)) {
            return nameMember(invalid) + " must be " + describeExpected(invalid) + ".";
        }
        if (e.getCause() instanceof StreamReadException syntax && syntax.getLocation() != null) {
            return "The request body is not valid JSON. The first error is at line "
                    + syntax.getLocation().getLineNr() + ", column "
                    + syntax.getLocation().getColumnNr() + ".";
        }
        if (e instanceof HttpMessageNotReadableException && e.getCause() == null) { // No parser has failed.
            return "The request body is empty. Send a JSON object with the documented members.";
        }
        return e instanceof HttpMessageNotReadableException
                ? "The request body is not valid JSON, or does not have the documented members."
                : null;
    }

    private static boolean isAboutValue(JacksonException e) {
        return !e.getPath().isEmpty() && (e instanceof DatabindException || e instanceof InputCoercionException);
    }

    private static String describeExpected(JacksonException e) {
        Class<?> type = e instanceof MismatchedInputException mismatch ? mismatch.getTargetType() : null;
        String format = type == null ? null : FORMATS.get(ClassUtils.resolvePrimitiveIfNecessary(type));
        return Objects.requireNonNullElse(format, "a value of its documented type and range");
    }

    /** Names the member at which reading has failed, such as {@code events.from}. It quotes only plain names. */
    private static String nameMember(JacksonException e) {
        return e.getPath().stream()
                .map(step -> Objects.toString(step.getPropertyName(), String.valueOf(step.getIndex())))
                .map(name -> name.matches("[\\w-]{1,50}") ? name : "…")
                .collect(Collectors.joining("."));
    }
}
