package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.outbound.attempt.AttemptResult;

/** Whether a handler runs in the transaction that confirms its messages, with the words for each mode's results. */
enum HandlerMode {
    /** The default; see {@link HandlerTransaction}. */
    EXACTLY_ONCE("committed", "The transaction was rolled back."),

    /** For a handler with {@code NOT_SUPPORTED}; see {@link NonTransactionalExecution}. */
    AT_LEAST_ONCE("returned", "The call has no transaction, and may still finish.");

    private final String summaryOfSuccess;
    private final String effectOfTimeout;

    HandlerMode(String summaryOfSuccess, String effectOfTimeout) {
        this.summaryOfSuccess = summaryOfSuccess;
        this.effectOfTimeout = effectOfTimeout;
    }

    AttemptResult success() {
        return AttemptResult.confirmed(summaryOfSuccess);
    }

    /** Like {@link #effectOfTimeout}, for the log, which also allows for a commit that is under way. */
    String loggedEffectOfTimeout() {
        return this == EXACTLY_ONCE ? "What it has not committed is rolled back." : effectOfTimeout;
    }

    /** A sentence that says what becomes of a call that has timed out. */
    String effectOfTimeout() {
        return effectOfTimeout;
    }
}
