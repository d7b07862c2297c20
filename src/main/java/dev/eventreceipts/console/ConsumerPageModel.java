package dev.eventreceipts.console;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.revision.Revision;
import dev.eventreceipts.operations.message.Backlog;
import dev.eventreceipts.operations.message.DecisionService;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.outbox.OutcomeCounts;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the page of a consumer shows.
 *
 * @param watching whether the operator waits for the effect of a decision, so that the page reloads itself sooner
 * @param inBackground whether that decision goes on in the background
 * @param list null if the page shows the summary by cause instead
 * @param revisions the newest first
 * @param active null if the consumer has ended
 */
record ConsumerPageModel(
        String id,
        BacklogView view,
        boolean watching,
        boolean inBackground,
        boolean isResending,
        @Nullable MessageList list,
        List<Revision> revisions,
        @Nullable Active active) {

    /** When the page reloads its backlog, and its button to pause or resume. */
    public String refreshTrigger() {
        Backlog backlog = view.backlog();
        if (isResending || backlog.renewal() != null || (inBackground && !backlog.isEmpty())) {
            return RefreshTrigger.SOON;
        }
        if (backlog.counts().onTheWay().value() == 0) {
            return RefreshTrigger.after(null, view.seenAt());
        }
        return watching || view.isSendingNow()
                ? RefreshTrigger.SOON
                : RefreshTrigger.after(backlog.paused() ? null : backlog.nextAttemptAt(), view.seenAt());
    }

    /** @param text the contract as YAML */
    record Active(
            ConsumerContract contract,
            boolean isListener,
            List<ConsumerPages.Part> parts,
            String text,
            StatusService.Status status) {}

    /** The messages with one outcome, and optionally with one result of their last attempt. */
    record MessageList(String outcome, @Nullable String result, List<OutboxMessage> messages, BacklogView view) {

        public boolean isUnfinished() {
            return OutcomeCounts.UNFINISHED.stream().map(EventOutcome::toString).anyMatch(outcome::equals);
        }

        /** Whether an event's own page offers to confirm it, although this list does not. */
        public boolean pointsToConfirm() {
            return view.backlog().paused() && isUnfinished() && !buttons().offersConfirm();
        }

        public @Nullable String retryWarning() {
            return buttons().isUncertain() && !messages.isEmpty() ? DecisionService.RETRY_WARNING : null;
        }

        public DecisionButtons buttons() {
            return new DecisionButtons(
                    outcome,
                    "selected",
                    "selected",
                    view.hasTarget(),
                    /* mayConfirmAlone= */ false,
                    /* isMain= */ false,
                    view.backlog().skipsCopies(),
                    view.seenAt());
        }
    }
}
