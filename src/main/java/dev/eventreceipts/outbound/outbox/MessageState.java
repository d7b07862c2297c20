package dev.eventreceipts.outbound.outbox;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import jakarta.persistence.AttributeConverter;
import java.util.List;
import java.util.Locale;

/**
 * The states of an outbox message. The table, responses, pages and metrics write them in lower case. A new state also
 * needs a migration that changes the table's {@code check}.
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
    /** A newer event of its key was confirmed, and its consumer wants only the latest. */
    SUPERSEDED;

    /** Messages in these states are sent without an operator's help. */
    public static final List<MessageState> ON_THE_WAY = List.of(WAITING, PENDING, SENDING);

    /** Messages in these states wait for an operator's decision. */
    public static final List<MessageState> NEEDS_DECISION = List.of(FAILED, UNCERTAIN);

    public static final List<MessageState> UNFINISHED = List.of(WAITING, PENDING, SENDING, FAILED, UNCERTAIN);
    public static final List<MessageState> FINISHED = List.of(CONFIRMED, DISMISSED, SUPERSEDED);

    /** The SQL condition for a message in one of the {@link #FINISHED} states. */
    static final String IS_FINISHED_SQL = "(state in ('" + String.join("', '", namesOf(FINISHED)) + "'))";

    /** @throws ProblemException with 400 if the value is not the name of a state in lower case */
    static MessageState parse(String value) {
        for (MessageState state : values()) {
            if (state.toString().equals(value)) {
                return state;
            }
        }
        String names = String.join(", ", namesOf(List.of(values())));
        throw new ProblemException(ProblemType.INVALID_PARAMETER, "state must be one of " + names + ".");
    }

    /** The state of this message's group in a {@link Backlog}. */
    public MessageState inBacklog() {
        return ON_THE_WAY.contains(this) ? PENDING : this;
    }

    static List<String> namesOf(List<MessageState> states) {
        return states.stream().map(MessageState::toString).toList();
    }

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    static class ColumnConverter implements AttributeConverter<MessageState, String> {

        @Override
        public String convertToDatabaseColumn(MessageState state) {
            return state.toString();
        }

        @Override
        public MessageState convertToEntityAttribute(String column) {
            return parse(column);
        }
    }
}
