package dev.eventreceipts.support.web;

import java.net.URI;
import java.util.Locale;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;

/**
 * The catalogue of problem types (RFC 9457 section 3.1.1): one stable {@code type}, title and status for each. Each
 * {@code Reason} for rejecting an event has the type of the same name.
 */
public enum ProblemType {
    MISSING_ATTRIBUTE(400, "A required attribute is missing"),
    UNSUPPORTED_CONTEXT_VERSION(400, "The CloudEvents version is not supported"),
    INVALID_ATTRIBUTE(400, "An attribute is not well-formed"),
    INVALID_ATTRIBUTE_NAME(400, "An attribute name is not well-formed"),
    SOURCE_OUTSIDE_BOUNDARY(400, "The source is outside this receiver's boundary"),
    MALFORMED_EVENT(400, "The event cannot be parsed"),
    MISSING_SCHEMA_VERSION(400, "The data does not name its schema version"),
    TYPE_NOT_IN_CONTRACT(422, "No consumer subscribes to the event type"),
    SCHEMA_VERSION_NOT_ACCEPTED(422, "The consumer does not accept the schema version"),
    DATASCHEMA_MISMATCH(422, "The dataschema is not the one that the contract declares"),
    MISSING_DATA_FIELD(422, "A field that the consumer reads is missing"),
    INVALID_DATA_FIELD(422, "A field does not match the contract"),
    DATA_VIOLATES_SCHEMA(422, "The data violates the JSON Schema of its version"),
    MISSING_KEY(422, "The ordering key is missing"),
    IDENTITY_CONFLICT(409, "The source and id belong to another event"),
    REQUEST_TIMEOUT(408, "The request took too long to arrive"),
    EVENT_TOO_LARGE(413, "The event is too large"),
    REQUEST_TOO_LARGE(413, "The request is too large"),
    UNSUPPORTED_CONTENT_TYPE(415, "The media type is not supported"),
    UNSUPPORTED_CONTENT_ENCODING(415, "The content encoding is not supported"),
    UNAUTHORIZED(401, "Valid credentials are required"),
    FORBIDDEN(403, "This action is not allowed"),
    SOURCE_NOT_ALLOWED(403, "The producer may not use this source"),
    TOO_MANY_REQUESTS(429, "Too many requests"),
    BODY_ALREADY_READ(500, "The application has read the body before the receiver"),
    LEDGER_UNAVAILABLE(503, "The database is unavailable"),
    NOT_READY(503, "The instance is not ready yet"),
    OVERLOADED(503, "The receiver is overloaded"),
    ISSUER_UNAVAILABLE(503, "The issuer of the identity token is unavailable"),
    SECRETS_UNAVAILABLE(503, "The secrets of the tenant are unavailable"),
    NOT_FOUND(404, "Not found"),
    INVALID_PARAMETER(400, "A parameter is not valid"),
    INVALID_CONTRACT(400, "The contract is not valid"),
    BREAKING_CONTRACT(409, "The contract has breaking changes"),
    REJECTION_CLOSED(409, "The rejection is closed"),
    REPLAY_ENDED(409, "The replay has ended"),
    MESSAGE_NOT_IN_STATE(409, "The message's state does not allow this action");

    private final int status;
    private final String code = name().toLowerCase(Locale.ROOT).replace('_', '-');
    private final String title;

    ProblemType(int status, String title) {
        this.status = status;
        this.title = title;
    }

    public int status() {
        return status;
    }

    /**
     * The last part of the type's URI, such as {@code not-found}. It is also the {@code reason} in the response, unless
     * the caller supplies a more specific one.
     */
    public String code() {
        return code;
    }

    /** A human-readable summary. */
    public String title() {
        return title;
    }

    /** Ends the request with a {@link ProblemException} of this type if something is wrong. */
    public void throwIf(boolean isWrong, String detail) {
        if (isWrong) {
            throw new ProblemException(this, detail);
        }
    }

    /** Creates a problem of this type, with {@link #code()} as its {@code reason}. */
    ProblemDetail problem(String detail) {
        return problem(detail, code);
    }

    /**
     * A problem of this type.
     *
     * @param detail a human-readable sentence
     * @param reason the reason that clients filter by
     */
    public ProblemDetail problem(String detail, String reason) {
        ProblemDetail problem = ProblemDetail.forStatusAndDetail(HttpStatusCode.valueOf(status), detail);
        problem.setType(URI.create("urn:event-receipts:problem:" + code));
        problem.setTitle(title);
        problem.setProperty("reason", reason);
        return problem;
    }
}
