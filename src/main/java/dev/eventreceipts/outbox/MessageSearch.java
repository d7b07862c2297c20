package dev.eventreceipts.outbox;

import dev.eventreceipts.ledger.Ledger;
import dev.eventreceipts.traffic.Traffic;
import dev.eventreceipts.web.Conditions;
import dev.eventreceipts.web.Page;
import dev.eventreceipts.web.Paging;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.stereotype.Component;

/** Lists the messages that match a filter. */
@Component
public class MessageSearch {

    /** How many messages one page examines if the filter needs the receipt of each. */
    private static final int MAX_SEARCHED = 500;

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
        Specification<OutboxMessage> indexed = Specification.allOf(
                Conditions.equal("result", filter.result()),
                (message, query, criteria) ->
                        filter.result() == null ? null : message.get("failedAt").isNotNull(),
                Conditions.between("changedAt", filter.from(), filter.to()));
        Specification<OutboxMessage> conditions = Specification.allOf(
                (message, query, criteria) -> message.get("state").in(states),
                Conditions.equal("target", filter.target()),
                Conditions.equal("receipt.consumer", filter.consumer()),
                Conditions.equal("receipt.event.type", filter.type()),
                Conditions.equal("receipt.event.source", filter.source()),
                Conditions.equal("receipt.event.eventId", filter.id()));
        List<UUID> ids = findIdsOfEvent(filter);
        if (ids != null) {
            return paging.newestFirst(messages, conditions.and(indexed).and(Conditions.idIn(ids)), "changedAt", fetch);
        }
        // The messages of each target and state are one range of the index outbox_by_state.
        List<Specification<OutboxMessage>> ranges = counts.findGroups(states).stream()
                .filter(group -> filter.target() == null || filter.target().equals(group.target()))
                .map(group -> indexed.and(Conditions.equal("state", group.state()))
                        .and(Conditions.equal("target", group.target())))
                .toList();
        int most = filter.needsReceipts() ? MAX_SEARCHED : paging.size() + 1;
        return paging.merge(messages, ranges, most, conditions, "changedAt", fetch);
    }

    /** The ids of the messages about the filter's event. Null if it names none, or if not all sources are known. */
    private @Nullable List<UUID> findIdsOfEvent(MessageFilter filter) {
        var kinds = new Traffic.Filter(filter.consumer(), null, filter.source(), filter.type(), null, null, null);
        List<UUID> events = filter.id() == null ? null : traffic.findEventKeys(kinds, filter.id());
        return events == null ? null : ledger.findReceiptIds(events);
    }
}
