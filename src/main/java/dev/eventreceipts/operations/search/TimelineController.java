package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.Resolution;
import dev.eventreceipts.outbound.outbox.MessageQueries;
import dev.eventreceipts.outbound.outbox.MessageQueries.Explanation;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.web.Times;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Answers what has happened to some events, with the console's list of events. */
@RestController
class TimelineController {

    private final EventSearch eventSearch;
    private final MessageQueries messageQueries;
    private final DatabaseClock clock;

    TimelineController(EventSearch eventSearch, MessageQueries messageQueries, DatabaseClock clock) {
        this.eventSearch = eventSearch;
        this.messageQueries = messageQueries;
        this.clock = clock;
    }

    /**
     * What has become of an event at one consumer.
     *
     * @param consumer absent if the event is invalid, or no consumer subscribes to its type
     * @param reason why the event was rejected
     * @param resolution whether the rejection is still open
     * @param receivedAt when the event first arrived
     * @param recordedAt when its receipt was recorded, which may have been in a later replay
     * @param deliveredAt when the consumer last processed it, or an operator confirmed that
     * @param overtaken true if a newer event of its key was delivered before it had its turn; otherwise absent
     * @param waitsFor the link to the rejection or the message of its key for which it waits
     * @param result how the last attempt ended, such as {@code status 500}
     * @param href the link to the receipt or the rejection
     */
    record TimelineItem(
            EventSummary event,
            @Nullable String producer,
            @Nullable String consumer,
            EventOutcome outcome,
            @Nullable String reason,
            @Nullable Resolution resolution,
            Instant receivedAt,
            @Nullable Instant recordedAt,
            @Nullable Instant deliveredAt,
            @Nullable Boolean overtaken,
            @Nullable String waitsFor,
            @Nullable String result,
            String href) {}

    /**
     * Receipts and rejections together, without payloads, the last recorded or rejected first. A resolved rejection is
     * listed only if the filter asks for rejections, because its receipt says what became of the event. {@code outcome}
     * may list several outcomes, separated by commas.
     *
     * @param overtaken whether the event was sent after a newer event of its key
     * @param period only the last minutes, hours or days, such as {@code 24h}
     */
    @GetMapping("/timeline")
    Page<TimelineItem> listTimeline(
            ReceiptFilter filter,
            ConsoleFilter details,
            @RequestParam(required = false) @Nullable String period,
            @RequestParam(required = false) @Nullable Boolean overtaken,
            Paging paging) {
        ReceiptFilter inPeriod = filter.withinLast(period, clock.instant());
        Times.checkPeriod(inPeriod.from(), inPeriod.to());
        Page<EventRow> page = eventSearch.findWithAnyOutcome(inPeriod, details, overtaken, paging);
        Map<UUID, Explanation> messages = messageQueries.explain(page.items().stream()
                .filter(row -> row.outcome().hasMessage())
                .map(row -> row.position().id())
                .toList());
        return page.map(row -> toItem(row, messages.getOrDefault(row.position().id(), Explanation.NONE)));
    }

    private static TimelineItem toItem(EventRow row, Explanation message) {
        Rejection rejection = row.rejection();
        StoredReceipt receipt = row.receipt();
        return new TimelineItem(
                row.event(),
                row.producer(),
                row.consumer(),
                row.outcome(),
                rejection == null ? null : rejection.reason(),
                rejection == null ? null : rejection.resolution(),
                receipt == null ? row.position().time() : receipt.event().arrivedAt(),
                receipt == null ? null : receipt.recordedAt(),
                message.deliveredAt(),
                message.overtaken() ? Boolean.TRUE : null,
                message.waitsFor(),
                message.result(),
                receipt == null ? Objects.requireNonNull(rejection).href() : receipt.href());
    }
}
