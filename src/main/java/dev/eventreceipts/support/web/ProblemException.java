package dev.eventreceipts.support.web;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.web.ErrorResponseException;

/** Ends a request with a problem response. */
public class ProblemException extends ErrorResponseException {

    /** @param detail a human-readable sentence that quotes nothing from an unauthenticated request */
    public ProblemException(ProblemType type, String detail) {
        this(type, detail, null);
    }

    public ProblemException(ProblemType type, String detail, @Nullable Throwable cause) {
        super(HttpStatusCode.valueOf(type.status()), type.problem(detail), cause);
        if (type.status() == 503) {
            retryAfter(Duration.ofSeconds(2));
        }
    }

    /** @param kind what was not found, such as {@code rejection} */
    public static ProblemException notFound(String kind) {
        return new ProblemException(ProblemType.NOT_FOUND, "There is no " + kind + " with this id.");
    }

    /** Adds a {@code Retry-After} header in whole seconds, rounded up. */
    public final ProblemException retryAfter(Duration delay) {
        long seconds = Math.max(1, delay.plusMillis(999).toSeconds());
        getHeaders().set(HttpHeaders.RETRY_AFTER, Long.toString(seconds));
        return this;
    }
}
