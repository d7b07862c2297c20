package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.ledger.Ledger;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.support.web.Conditions;
import dev.eventreceipts.support.web.Page;
import dev.eventreceipts.support.web.Paging;
import dev.eventreceipts.support.web.Search;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.stereotype.Component;

/** Lists the messages that match a filter. */
@Component
public class MessageSearch {

    private final OutboxMessages messages;
    private final MessageCounts counts;
    private final Ledger ledger;
    private final Traffic traffic;

    MessageSearch(OutboxMessages messages, MessageCounts counts, Ledger ledger, Traffic traffic) {
        this.messages = messages;
        this.counts = counts;
        this.ledger = ledger;
        this.traffic = traffic;
    }

    /**
     * A page of the messages that match, the latest change first.
     *
     * @param fetch the associations to load with the messages
     */
    public Page<OutboxMessage> find(MessageFilter filter, List<MessageState> states, Paging paging, String... fetch) {
        return search(filter, states).fetching(fetch).read(paging);
    }

    Search<OutboxMessage> search(MessageFilter filter, List<MessageState> states) {
        Specification<OutboxMessage> indexed = Specification.allOf(
                Conditions.equal("result", filter.result()),
                (message, query, criteria) ->
                        filter.result() == null ? null : message.get("failedAt").isNotNull());
        Specification<OutboxMessage> conditions = Specification.allOf(
                (message, query, criteria) -> message.get("state").in(states),
                Conditions.equal("target", filter.target()),
                Conditions.equal("consumer", filter.consumer()),
                Conditions.equal("receipt.event.type", filter.type()),
                Conditions.equal("receipt.event.source", filter.source()),
                Conditions.equal("receipt.event.eventId", filter.id()));
        Search<OutboxMessage> search =
                messages.search().where(conditions.and(indexed)).between(filter.from(), filter.to());
        List<UUID> ids = findIdsOfEvent(filter);
        if (ids != null) {
            return search.where(Conditions.idIn(ids));
        }
        // The messages of each target and state are one range of the index outbox_by_state.
        List<Specification<OutboxMessage>> ranges = counts.findGroups(states).stream()
                .filter(group -> filter.target() == null || filter.target().equals(group.target()))
                .map(group -> indexed.and(Conditions.equal("state", group.state()))
                        .and(Conditions.equal("target", group.target())))
                .toList();
        return search.inSlicesOf(ranges);
    }

    public Set<String> findTargetsWithFailedMessages() {
        return counts.findGroups(List.of(MessageState.FAILED)).stream()
                .map(MessageCounts.Group::target)
                .collect(Collectors.toSet());
    }

    /** The failed messages of a target whose last attempt had this result, with their events' data. */
    public Search<OutboxMessage> searchFailed(String target, String result) {
        return messages.search()
                .where(Conditions.equal("state", MessageState.FAILED))
                .where(Conditions.equal("target", target))
                .where(Conditions.equal("result", result))
                .withPayloads("receipt.event.content");
    }

    /**
     * The ids of the messages about the filter's event. Null if the filter has no event id, or if the traffic does not
     * know all sources that the event could have.
     */
    private @Nullable List<UUID> findIdsOfEvent(MessageFilter filter) {
        var kinds = new Traffic.Filter(filter.consumer(), null, filter.source(), filter.type(), null, null, null);
        List<UUID> events = filter.id() == null ? null : traffic.findLowestIds(kinds, filter.id());
        return events == null ? null : ledger.findReceiptIds(events);
    }
}
