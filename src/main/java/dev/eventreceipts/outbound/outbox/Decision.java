package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What an operator can do with a message. */
public enum Decision {
    /** Makes another attempt to deliver a message that has not been delivered. */
    RETRY(MessageState.PENDING),
    /** Repeats the effect of a delivered message, with a new idempotency key. */
    RESEND(MessageState.PENDING),
    /**
     * Records that an event has had its effect: an uncertain one, a single failed one, or a single waiting one of a
     * paused consumer.
     */
    CONFIRM(MessageState.CONFIRMED),
    /** Finishes a message without delivering it. */
    DISMISS(MessageState.DISMISSED);

    private final MessageState state;

    Decision(MessageState state) {
        this.state = state;
    }

    /** The state that a message has afterwards. */
    public MessageState state() {
        return state;
    }

    /** The word for this decision on buttons, in the API and in the audit log. */
    public String verb() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean isResend() {
        return this == RESEND;
    }

    public boolean isDismissal() {
        return this == DISMISS;
    }

    /** Whether the message is sent afterwards. */
    public boolean needsTarget() {
        return state == MessageState.PENDING;
    }

    /**
     * Whether this decision is allowed for a message with the given outcome. A retry is also allowed for a dismissed or
     * superseded message, so that a mistake can be undone.
     */
    public boolean appliesTo(EventOutcome current) {
        return switch (this) {
            case RETRY -> current != EventOutcome.DELIVERED;
            case RESEND -> current == EventOutcome.DELIVERED;
            case CONFIRM, DISMISS -> OutcomeCounts.UNFINISHED.contains(current);
        };
    }

    /**
     * Only uncertain messages are confirmed together, because one click could otherwise mark thousands as delivered.
     */
    private boolean needsSingleMessage(EventOutcome current) {
        return this == CONFIRM && appliesTo(current) && current != EventOutcome.UNCERTAIN;
    }

    /** Whether the message's consumer must be paused, because it could otherwise be sent at any moment. */
    public boolean needsPause(EventOutcome current) {
        return this == CONFIRM && (current == EventOutcome.PENDING || current == EventOutcome.RETRYING);
    }

    /**
     * @param isSingle whether the operator has named one message, instead of a list, a group or a filter
     * @throws ProblemException with 409 and the verbs that apply to this outcome, unless this decision does
     */
    public void requireAppliesTo(EventOutcome current, boolean isSingle) {
        ProblemType.MESSAGE_NOT_IN_STATE.throwIf(
                !isSingle && needsSingleMessage(current),
                "You can confirm only one %s event at a time. Use POST /messages/{id}/confirm, or add the consumer, and the event's source and id."
                        .formatted(current));
        String verbs = Stream.of(values())
                .filter(decision -> decision.appliesTo(current) && (isSingle || !decision.needsSingleMessage(current)))
                .map(Decision::verb)
                .collect(Collectors.joining(" or "));
        ProblemType.MESSAGE_NOT_IN_STATE.throwIf(
                !appliesTo(current),
                "You cannot %s an event that is %s. Instead, use %s.".formatted(verb(), current, verbs));
    }
}
