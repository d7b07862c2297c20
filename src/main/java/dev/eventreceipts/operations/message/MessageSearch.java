package dev.eventreceipts.operations.message;

import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.outbound.attempt.ResultCode;
import dev.eventreceipts.outbound.outbox.MessageQueries;
import dev.eventreceipts.outbound.outbox.MessageRepository;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.outbox.StateRange;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.query.Conditions;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Position;
import dev.eventreceipts.support.query.Search;
import dev.eventreceipts.support.query.TextFilter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.stereotype.Component;

@Component
public class MessageSearch {

    private final MessageRepository messages;
    private final MessageQueries messageQueries;
    private final LedgerQueries ledgerQueries;
    private final Traffic traffic;
    private final Database database;

    MessageSearch(
            MessageRepository messages,
            MessageQueries messageQueries,
            LedgerQueries ledgerQueries,
            Traffic traffic,
            Database database) {
        this.messages = messages;
        this.messageQueries = messageQueries;
        this.ledgerQueries = ledgerQueries;
        this.traffic = traffic;
        this.database = database;
    }

    /**
     * A page of the messages that match, with their receipts and events, the latest change first. Each state has its
     * own query, so the page is read from one snapshot, in which no message changes its state.
     */
    public Page<OutboxMessage> find(MessageFilter filter, Paging paging) {
        return database.inSnapshot(() ->
                search(filter, filter.outcomes()).fetching("receipt.event").read(paging));
    }

    Search<OutboxMessage> search(MessageFilter filter, List<EventOutcome> outcomes) {
        List<MessageState> states = MessageState.having(outcomes);
        Specification<OutboxMessage> conditions = Specification.allOf(
                separatePendingFromRetrying(outcomes),
                hasResult(filter.result()),
                hasData(filter.hasData()),
                (message, _, _) -> message.get("state").in(states),
                Conditions.equal("consumer", filter.consumer()),
                Conditions.equal("resultVersion", filter.resultVersion()),
                TextFilter.parse(filter.type()).toCondition("receipt.event.type"),
                Conditions.equal("receipt.event.source", filter.source()),
                Conditions.equal("receipt.event.subject", filter.subject()),
                Conditions.equal("receipt.event.eventId", filter.id()));
        Search<OutboxMessage> search = messages.search().where(conditions).between(filter.from(), filter.to());
        return findIdsOfEvent(filter)
                .map(search::among)
                .orElseGet(() -> search.inSlicesOf(
                        findRanges(filter, states), Match.class, match -> new Position(match.changedAt(), match.id())));
    }

    /** Whether the filter matches a message with any outcome. */
    boolean hasAny(MessageFilter filter) {
        List<EventOutcome> all = Stream.of(EventOutcome.values())
                .filter(EventOutcome::hasMessage)
                .toList();
        return !search(filter, all).read(Paging.first(1)).items().isEmpty();
    }

    /** The two attributes that determine a message's position in the listing. */
    record Match(UUID id, Instant changedAt) {}

    private static Specification<OutboxMessage> separatePendingFromRetrying(List<EventOutcome> outcomes) {
        boolean wantsRetrying = outcomes.contains(EventOutcome.RETRYING);
        if (wantsRetrying == outcomes.contains(EventOutcome.PENDING)) {
            return Specification.unrestricted();
        }
        return (message, _, criteria) -> criteria.or(
                message.get("state").in(MessageState.ON_THE_WAY).not(),
                wantsRetrying
                        ? message.get("failedAt").isNotNull()
                        : message.get("failedAt").isNull());
    }

    private static Specification<OutboxMessage> hasResult(@Nullable String result) {
        return (message, _, criteria) -> result == null
                ? null
                : criteria.and(
                        criteria.equal(message.get("result"), result),
                        message.get("failedAt").isNotNull());
    }

    /** Returns one condition for each index range that can have matching messages: one for each consumer and state. */
    private List<Specification<OutboxMessage>> findRanges(MessageFilter filter, List<MessageState> states) {
        return messageQueries.findRanges(states).stream()
                .filter(range -> filter.consumer() == null || range.consumer().equals(filter.consumer()))
                .map(range -> new StateRange(false, range.state(), range.consumer()))
                .distinct()
                .map(range -> Specification.<OutboxMessage>allOf(
                        Conditions.equal("consumer", range.consumer()),
                        Conditions.equal("state", range.state()),
                        hasResult(filter.result())))
                .toList();
    }

    boolean hasMessagesOf(String consumer) {
        return messageQueries.findConsumers(List.of(MessageState.values())).contains(consumer);
    }

    public Set<String> findConsumersWithFailedMessages() {
        return Set.copyOf(messageQueries.findConsumers(List.of(MessageState.FAILED)));
    }

    /** The failed messages of a listener whose last attempt had this result, with their events' data. */
    public Search<OutboxMessage> searchFailed(String listener, ResultCode code) {
        return messages.search()
                .where(Conditions.equal("state", MessageState.FAILED))
                .where(Conditions.equal("consumer", listener))
                .where(Conditions.equal("resultCode", code.value()))
                .withPayloads("receipt.event.content");
    }

    private static Specification<OutboxMessage> hasData(@Nullable Boolean isWanted) {
        Specification<OutboxMessage> isStored = Specification.allOf(
                Conditions.equal("receipt.projectionRemoved", false),
                Conditions.equal("receipt.event.dataRemoved", false));
        return isWanted == null ? Specification.unrestricted() : isWanted ? isStored : Specification.not(isStored);
    }

    /**
     * The ids of the messages for the filter's event or subject. There is no list if the filter has neither, if the
     * subject has too many events, or if {@link Traffic} does not know all sources that the event could have.
     */
    private Optional<List<UUID>> findIdsOfEvent(MessageFilter filter) {
        var kinds = Traffic.Filter.ofEvents(filter.consumer(), filter.source(), filter.type());
        return Optional.ofNullable(filter.id())
                .flatMap(id -> traffic.findLowestIds(kinds, id))
                .or(() -> Optional.ofNullable(filter.subject()).flatMap(ledgerQueries::findReceiptIdsOfSubject))
                .map(ledgerQueries::findReceiptIds);
    }
}
