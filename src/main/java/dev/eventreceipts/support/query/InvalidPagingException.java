package dev.eventreceipts.support.query;

/** A client has asked for a page with an invalid limit or cursor. The message says what is allowed. */
@SuppressWarnings("serial")
public final class InvalidPagingException extends RuntimeException {

    InvalidPagingException(String message) {
        super(message);
    }
}
