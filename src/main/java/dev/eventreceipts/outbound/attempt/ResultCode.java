package dev.eventreceipts.outbound.attempt;

import org.jspecify.annotations.Nullable;

/**
 * Marks the results that later decisions depend on, so that the text of any result can be reworded. Other results have
 * no code.
 *
 * <p>The codes are stored, and must never change. A stored code is compared and never parsed, so an unknown code of a
 * later release counts as no code.
 */
public enum ResultCode {
    /** A listener or a URL has asked to get the message later. That is not a failure. */
    POSTPONED("postponed"),
    /**
     * A webhook handler has responded with an error, with which it asks for a retry even though it is not idempotent.
     */
    RETRY_REQUESTED("retry-requested"),
    /** The lease has expired without a result, so the event may have crashed its instance. */
    LOST("lost"),
    /** The listener's Java record no longer accepts the event. */
    UNFIT("unfit"),
    /** The active result version rejects the event, so the target got the values that its receipt stores. */
    FORMER_VALUES("former-values"),
    /** An erasure has dismissed the message. */
    ERASED("erased");

    private final String value;

    ResultCode(String value) {
        this.value = value;
    }

    public String value() {
        return value;
    }

    public boolean matches(@Nullable String stored) {
        return value.equals(stored);
    }
}
