package dev.eventreceipts.console;

import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.revision.Removal;
import dev.eventreceipts.operations.message.Backlog;
import dev.eventreceipts.outbound.outbox.Cause;
import dev.eventreceipts.support.query.CappedCount;
import java.time.Instant;

/**
 * A consumer's backlog, as its own page and the page of an incident show it.
 *
 * @param seenAt the database's time before the backlog was read. A decision leaves out the events that change later
 */
record BacklogView(Backlog backlog, Instant seenAt) {

    public boolean offersRetryAll() {
        return isSending() && backlog.counts().retryable().value() > 0;
    }

    /** Whether the page offers to pause or resume. It does not if the consumer has nothing that a pause would hold. */
    public boolean offersPause() {
        boolean isRemovedWithTarget = backlog.removal() != null && backlog.target() != null;
        return backlog.paused() || hasTarget() || !backlog.isEmpty() || isRemovedWithTarget;
    }

    public boolean hasUndeliverableEvents() {
        return !hasTarget() && !backlog.isEmpty();
    }

    public boolean awaitsAutomaticAttempt() {
        Instant next = backlog.nextAttemptAt();
        return isSending() && next != null && next.isAfter(seenAt);
    }

    /** Whether no instance declares the consumer, and an operator still has steps to take or to wait for. */
    public boolean isBeingRemoved() {
        return backlog.removal() != null && (!hasEnded() || backlog.paused() || !backlog.isEmpty());
    }

    /** Whether a removed consumer needs no steps, because it only records its events until it ends. */
    public boolean endsByItself() {
        return !hasEnded() && backlog.target() == null;
    }

    public boolean hasEndedWithEvents() {
        return hasEnded() && !backlog.isEmpty();
    }

    public boolean hasEndedWithoutEvents() {
        return hasEnded() && backlog.isEmpty();
    }

    /** Returns the buttons for the events that have one cause and one outcome. */
    public DecisionButtons buttonsFor(Cause cause, EventOutcome outcome, CappedCount count) {
        boolean isCoveredByRetryAll = outcome.isFailed() && !backlog.paused();
        return new DecisionButtons(
                outcome.toString(),
                count.withNoun(outcome + " event"),
                (cause.consumer() + outcome.name() + cause.result()).hashCode(),
                hasTarget() && !isCoveredByRetryAll,
                /* mayConfirmAlone= */ false,
                /* isMain= */ false,
                backlog.skipsCopies(),
                seenAt);
    }

    boolean hasTarget() {
        return backlog.missingTarget() == null;
    }

    /** Whether events are pending that nothing holds back. */
    boolean isSendingNow() {
        long blocked = backlog.blockedKeys().stream()
                .mapToLong(key -> key.pending().value())
                .sum();
        return isSending() && backlog.counts().pending().value() > blocked && !backlog.circuitBreakerOpen();
    }

    private boolean isSending() {
        return hasTarget() && !backlog.paused();
    }

    private boolean hasEnded() {
        Removal removal = backlog.removal();
        return removal != null && removal.hasEnded();
    }
}
