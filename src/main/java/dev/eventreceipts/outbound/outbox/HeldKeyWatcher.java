package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.rejection.ArrivalTable;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.query.Position;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Wakes the keys whose hold has ended unnoticed. Whoever ends a hold wakes the key's waiting messages, but cannot see a
 * message that arrives at the same moment, while that message still sees the hold. This class only reads until it finds
 * such a key.
 */
@Component
class HeldKeyWatcher {

    private static final int PAGE_SIZE = 10_000;

    /** Reads a page of the {@linkplain OrderUpdater#markAsHeld marks}. It returns the stale ones, and the last one. */
    private static final String FIND_STALE = """
            select receipt, check_at, n, holder is null as is_stale from (
                select receipt, check_at, row_number() over (order by check_at desc) as n,
                    case when order_mode = 'STRICT' then %s end as holder
                from (select receipt, ordering_key, order_mode, arrived_at, place, check_at from event_receipts_outbox
                    where consumer = :consumer and check_at between :firstMark and :start
                    order by consumer desc, check_at desc limit %2$d) m) marks
            where holder is null or n = %2$d""".formatted(ArrivalTable.HOLDER_SQL, PAGE_SIZE);

    private static final Instant FIRST_MARK = Instant.parse("3000-01-01T00:00:00Z");

    private final Database database;
    private final MessageQueries messageQueries;
    private final OrderUpdater orderUpdates;

    /** For each consumer with more than a page of held keys, where the next run continues. */
    private final Map<String, Instant> cursors = new HashMap<>();

    private record Mark(UUID message, Instant time, boolean endsPage, boolean isStale) {}

    HeldKeyWatcher(Database database, MessageQueries messageQueries, OrderUpdater orderUpdates) {
        this.database = database;
        this.messageQueries = messageQueries;
        this.orderUpdates = orderUpdates;
    }

    /** The race leaves a new mark, so each run reads the newest page, and one of the older ones in turn. */
    @Scheduled(fixedDelay = 5, timeUnit = TimeUnit.SECONDS)
    synchronized void run() {
        for (String consumer : messageQueries.findConsumers(List.of(MessageState.WAITING))) {
            Instant cursor = cursors.remove(consumer);
            wakeStale(consumer, Position.END.time())
                    .flatMap(end -> wakeStale(consumer, Objects.requireNonNullElse(cursor, end)))
                    .ifPresent(end -> cursors.put(consumer, end));
        }
    }

    /** Returns the start of the next page, if there is one. */
    private Optional<Instant> wakeStale(String consumer, Instant start) {
        Map<String, Object> parameters = Map.of(
                "consumer", consumer,
                "firstMark", SqlValues.timestamp(FIRST_MARK),
                "start", SqlValues.timestamp(start));
        List<Mark> marks = database.shared()
                .queryWithoutScans(
                        FIND_STALE,
                        parameters,
                        (row, _) -> new Mark(
                                row.getObject("receipt", UUID.class),
                                SqlValues.readInstant(row, "check_at"),
                                row.getInt("n") == PAGE_SIZE,
                                row.getBoolean("is_stale")));
        List<UUID> stale =
                marks.stream().filter(Mark::isStale).map(Mark::message).toList();
        if (!stale.isEmpty()) {
            database.runInWriteTransaction(() -> orderUpdates.checkNow(stale));
        }
        return marks.stream().filter(Mark::endsPage).map(Mark::time).findAny();
    }
}
