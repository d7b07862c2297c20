package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.outbox.MessageBatch;
import java.time.Instant;

/**
 * Calls a handler with {@code NOT_SUPPORTED}. The worker confirms the message afterwards, so a crash can repeat the
 * call.
 */
final class NonTransactionalExecution extends HandlerExecution {

    private volatile boolean hasBegun;
    private volatile boolean hasReturnedInTime;

    NonTransactionalExecution(ThreadSettings settings) {
        super(settings);
    }

    @Override
    void run(Handler.Call call, MessageBatch batch, AttemptResult success, Instant startedAt) {
        hasBegun = true;
        callHandler(call);
        requireNotAborted("The handler has returned after its timeout");
        hasReturnedInTime = true;
    }

    @Override
    boolean hasSucceeded() {
        return hasReturnedInTime;
    }

    @Override
    boolean isOutsideTransaction() {
        return hasBegun;
    }

    /** Does nothing, because there is no transaction. */
    @Override
    void rollBack() {}
}
