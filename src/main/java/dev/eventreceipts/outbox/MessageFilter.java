package dev.eventreceipts.outbox;

import dev.eventreceipts.web.Conditions;
import dev.eventreceipts.web.Page;
import dev.eventreceipts.web.Paging;
import dev.eventreceipts.web.ProblemType;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;

/**
 * Which messages.
 *
 * @param state by default all that are not confirmed or dismissed
 * @param result how the last attempt of an unfinished message failed, such as {@code status 500}
 * @param source the event's source, like {@code id} and {@code type}
 * @param from the earliest {@code changedAt}; {@code to} is exclusive
 */
public record MessageFilter(
        @Nullable String state,
        @Nullable String target,
        @Nullable String result,
        @Nullable String consumer,
        @Nullable String source,
        @Nullable String id,
        @Nullable String type,
        @Nullable Instant from,
        @Nullable Instant to) {

    /** For each page, where a filter needs the receipt of each message. */
    private static final int MAX_SEARCHED = 500;

    public List<String> stateOr(List<String> states) {
        ProblemType.INVALID_PARAMETER.throwIf(
                state != null && !state.matches("pending|sending|refused|uncertain|confirmed|dismissed"),
                "state must be pending, sending, refused, uncertain, confirmed or dismissed.");
        return state == null ? states : List.of(state);
    }

    /** @param ids of the receipts of the event; null if they are unknown */
    Page<OutboxMessage> find(
            OutboxMessages messages, @Nullable List<UUID> ids, List<String> states, Paging paging, String... fetch) {
        Specification<OutboxMessage> indexed = Specification.allOf(
                Conditions.equal("result", result),
                (message, query, criteria) ->
                        result == null ? null : message.get("failedAt").isNotNull(),
                Conditions.between("changedAt", from, to));
        Specification<OutboxMessage> conditions = Specification.allOf(
                (message, query, criteria) -> message.get("state").in(states),
                Conditions.equal("target", target),
                Conditions.equal("receipt.consumer", consumer),
                Conditions.equal("receipt.event.type", type),
                Conditions.equal("receipt.event.source", source),
                Conditions.equal("receipt.event.eventId", id));
        if (ids != null) {
            return paging.newestFirst(messages, conditions.and(indexed).and(Conditions.idIn(ids)), "changedAt", fetch);
        }
        int most = consumer == null && source == null && id == null && type == null ? paging.size() + 1 : MAX_SEARCHED;
        var ranges = messages.findRanges(states, target).stream().map(indexed::and);
        return paging.merge(messages, ranges.toList(), most, conditions, "changedAt", fetch);
    }
}
