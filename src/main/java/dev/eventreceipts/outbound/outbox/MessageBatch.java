package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.trace.EventSpan;
import dev.eventreceipts.outbound.attempt.AttemptResult;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/**
 * The messages that a {@code Sender} gets at once. That is one message, unless a listener has a
 * {@linkplain Sender#batchSize batch size}. They are confirmed together or not at all.
 */
public record MessageBatch(List<Item> items) {

    /**
     * The result of a message whose batch has failed. The batch does not count as an attempt, and the message is next
     * sent alone.
     */
    public static final String ROLLED_BACK = "rolled back with its batch";

    /** @param span of this message's attempt; the target continues its trace */
    public record Item(OutboxMessage message, EventSpan span) {}

    /**
     * Whether the batch has several messages. Its failure then counts as an attempt for none of them, because any one
     * may have caused it.
     */
    public boolean isShared() {
        return items.size() > 1;
    }

    /**
     * Whether a batch of several messages has failed as a whole. Its messages are then sent again one by one, and the
     * failure does not count towards their attempts. That includes a postponement, unless a rate limit makes all of
     * them wait first.
     */
    public boolean isRolledBackBy(AttemptResult result) {
        return isShared() && !result.isConfirmed() && !result.isRateLimited();
    }

    public List<OutboxMessage> messages() {
        return items.stream().map(Item::message).toList();
    }

    /** @throws IllegalStateException if it has several messages */
    public Item single() {
        Assert.state(!isShared(), "Only one message was expected");
        return items.getFirst();
    }

    /** Runs work in the span of the message. Work for several messages belongs to the trace of the first one. */
    public void run(Runnable work) {
        EventSpan first = items.getFirst().span;
        if (isShared()) {
            first.runForBatch(work);
        } else {
            first.run(work);
        }
    }

    /** Names its events for the log. */
    public String describe() {
        String events = items.stream().map(item -> item.message.describeEvent()).collect(Collectors.joining(", "));
        return isShared() ? "the batch of " + events : events;
    }

    /** The attempt of each message, with an equal share of the time since {@code start}. */
    public List<Attempt> toAttempts(AttemptResult result, Instant start, @Nullable Throwable failure) {
        Duration share = Duration.ofNanos(Duration.between(start, Instant.now()).toNanos() / items.size());
        return items.stream()
                .map(item -> new Attempt(item.message, result, start, share, failure))
                .toList();
    }
}
