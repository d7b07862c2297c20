package dev.eventreceipts.outbound.attempt;

import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.ledger.MessageTable;
import jakarta.persistence.EnumeratedValue;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The states of an outbox message. They are internal: users see their {@link EventOutcome}. The table has them in lower
 * case, and a new state also needs a migration that changes the table's {@code check}.
 */
public enum MessageState {
    /** Waits behind another message with the same key. */
    WAITING,
    /** Waits for its first or its next attempt. */
    PENDING,
    /** A worker has leased it, and has not stored a result yet. */
    SENDING,
    /** The dead letter: the target does not accept the message, which is not retried until an operator decides so. */
    FAILED,
    /** The target may have processed it or not, and must not get it twice. An operator decides what happens next. */
    UNCERTAIN,
    /** The target has processed it, or an operator has said so. */
    CONFIRMED,
    /** It is never sent, because of an operator's decision or an erasure. */
    DISMISSED,
    /** It is skipped, because its key has a confirmed message: a newer one for {@code LATEST}, any for {@code ONCE}. */
    SUPERSEDED;

    /** Messages in these states are sent without an operator's help. */
    public static final List<MessageState> ON_THE_WAY = List.of(WAITING, PENDING, SENDING);

    public static final List<MessageState> UNFINISHED = List.of(WAITING, PENDING, SENDING, FAILED, UNCERTAIN);
    public static final List<MessageState> FINISHED = List.of(CONFIRMED, DISMISSED, SUPERSEDED);

    /** The SQL condition for a message in one of the {@link #FINISHED} states. */
    public static final String IS_FINISHED_SQL = "(state in ('" + String.join("', '", namesOf(FINISHED)) + "'))";

    @EnumeratedValue
    private final String text = name().toLowerCase(Locale.ROOT);

    public static MessageState parse(String column) {
        return valueOf(column.toUpperCase(Locale.ROOT));
    }

    /**
     * The name under which users see this state. {@link MessageTable#OUTCOME_SQL} is the same rule in SQL.
     *
     * @param hasFailed whether the message's last attempt has failed
     */
    public EventOutcome toOutcome(boolean hasFailed) {
        return switch (this) {
            case WAITING, PENDING, SENDING -> hasFailed ? EventOutcome.RETRYING : EventOutcome.PENDING;
            case FAILED -> EventOutcome.FAILED;
            case UNCERTAIN -> EventOutcome.UNCERTAIN;
            case CONFIRMED -> EventOutcome.DELIVERED;
            case DISMISSED -> EventOutcome.DISMISSED;
            case SUPERSEDED -> EventOutcome.SUPERSEDED;
        };
    }

    /** The states in which a message can have one of these outcomes. */
    public static List<MessageState> having(List<EventOutcome> outcomes) {
        return Stream.of(values())
                .filter(state -> outcomes.contains(state.toOutcome(true)) || outcomes.contains(state.toOutcome(false)))
                .toList();
    }

    public static List<String> namesOf(List<MessageState> states) {
        return states.stream().map(MessageState::toString).toList();
    }

    @Override
    public String toString() {
        return text;
    }
}
