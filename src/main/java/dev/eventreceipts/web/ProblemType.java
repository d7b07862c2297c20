package dev.eventreceipts.web;

import java.net.URI;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;

/** The catalogue of problem types (RFC 9457 section 3.1.1): one stable {@code type}, title and status for each. */
public enum ProblemType {
    MISSING_ATTRIBUTE(400, "missing-attribute", "A required attribute is missing"),
    UNSUPPORTED_CONTEXT_VERSION(400, "unsupported-context-version", "The CloudEvents version is not supported"),
    INVALID_ATTRIBUTE(400, "invalid-attribute", "An attribute is not well-formed"),
    INVALID_ATTRIBUTE_NAME(400, "invalid-attribute-name", "An attribute name is not well-formed"),
    SOURCE_OUTSIDE_BOUNDARY(400, "source-outside-boundary", "The source is outside this receiver's boundary"),
    MALFORMED_EVENT(400, "malformed-event", "The event cannot be parsed"),
    MISSING_SCHEMA_VERSION(400, "missing-schema-version", "The data does not name its schema version"),
    TYPE_NOT_IN_CONTRACT(422, "type-not-in-contract", "No consumer accepts the event type"),
    SCHEMA_VERSION_NOT_ACCEPTED(422, "schema-version-not-accepted", "The consumer does not accept the schema version"),
    DATASCHEMA_MISMATCH(422, "dataschema-mismatch", "The dataschema is not the one that the contract declares"),
    MISSING_DATA_FIELD(422, "missing-data-field", "A field that the consumer reads is missing"),
    INVALID_DATA_FIELD(422, "invalid-data-field", "A field does not match the contract"),
    DATA_VIOLATES_SCHEMA(422, "data-violates-schema", "The data violates the JSON Schema of its version"),
    IDENTITY_CONFLICT(409, "identity-conflict", "The source and id belong to another event"),
    REQUEST_TIMEOUT(408, "request-timeout", "The request took too long to arrive"),
    EVENT_TOO_LARGE(413, "event-too-large", "The event is too large"),
    UNSUPPORTED_CONTENT_TYPE(415, "unsupported-content-type", "The media type is not supported"),
    UNSUPPORTED_CONTENT_ENCODING(415, "unsupported-content-encoding", "The content encoding is not supported"),
    UNAUTHORIZED(401, "unauthorized", "Valid credentials are required"),
    FORBIDDEN(403, "forbidden", "This action is not allowed"),
    SOURCE_NOT_ALLOWED(403, "source-not-allowed", "The source belongs to another producer"),
    TOO_MANY_REQUESTS(429, "too-many-requests", "Too many requests"),
    LEDGER_UNAVAILABLE(503, "ledger-unavailable", "The database is unavailable"),
    OVERLOADED(503, "overloaded", "The receiver is overloaded"),
    ISSUER_UNAVAILABLE(503, "issuer-unavailable", "The issuer of the identity token is unavailable"),
    NOT_FOUND(404, "not-found", "Not found"),
    INVALID_PARAMETER(400, "invalid-parameter", "A parameter is not valid"),
    INVALID_CONTRACT(400, "invalid-contract", "The contract is not valid"),
    BREAKING_CONTRACT(409, "breaking-contract", "The contract breaks what is accepted today"),
    REJECTION_CLOSED(409, "rejection-closed", "The rejection is closed"),
    REPLAY_ENDED(409, "replay-ended", "The replay has ended"),
    MESSAGE_NOT_IN_STATE(409, "message-not-in-state", "The message is in another state");

    private final int status;
    private final String code;
    private final String title;

    ProblemType(int status, String code, String title) {
        this.status = status;
        this.code = code;
        this.title = title;
    }

    /**
     * The type of a reason for refusing an event. Reasons that name an attribute, a field or the boundary share one
     * type each, such as {@code missing-data-field} for {@code missing-data-orderId}.
     */
    public static ProblemType forReason(String reason) {
        if (reason.matches("invalid-[a-z0-9]+")) { // an extension may be named "parameter" or "contract"
            return INVALID_ATTRIBUTE;
        }
        for (ProblemType type : values()) {
            if (type.code.equals(reason)) {
                return type;
            }
        }
        if (reason.startsWith("missing-data-")) {
            return MISSING_DATA_FIELD;
        }
        if (reason.startsWith("invalid-data-")) {
            return INVALID_DATA_FIELD;
        }
        if (reason.startsWith("missing-")) {
            return MISSING_ATTRIBUTE;
        }
        return reason.startsWith("source-outside-") ? SOURCE_OUTSIDE_BOUNDARY : INVALID_ATTRIBUTE;
    }

    public int status() {
        return status;
    }

    /** The reason, for all types that stand for one reason only. */
    public String code() {
        return code;
    }

    /** What is wrong, for people. */
    public String title() {
        return title;
    }

    /** Ends the request with a {@link ProblemException} of this type if something is wrong. */
    public void throwIf(boolean isWrong, String detail) {
        if (isWrong) {
            throw new ProblemException(this, detail);
        }
    }

    /** A problem whose reason is the type. */
    ProblemDetail problem(String detail) {
        return problem(detail, code);
    }

    /**
     * A problem of this type.
     *
     * @param detail one sentence for people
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
