package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.trace.EventSpan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/**
 * The messages that a {@link Sender} gets at once. That is one message, unless a handler has a
 * {@linkplain Target#batchSize batch size}. They are confirmed together or not at all.
 */
public record Batch(List<Item> items) {

    /** The result of a message that was part of a failed batch. It has had no attempt yet, and is sent alone. */
    static final String ROLLED_BACK = "rolled back with its batch";

    /** @param span of this message's attempt; the target continues its trace */
    public record Item(OutboxMessage message, EventSpan span) {}

    /** Whether it has several messages. A failure then counts for none of them, because any one may have caused it. */
    public boolean isShared() {
        return items.size() > 1;
    }

    /** Whether this attempt counts for none of the messages, so that they are leased again and sent one by one. */
    boolean isRolledBackBy(Attempt attempt) {
        return isShared() && !attempt.isConfirmed();
    }

    List<OutboxMessage> messages() {
        return items.stream().map(Item::message).toList();
    }

    /** @throws IllegalStateException if it has several messages */
    public Item single() {
        Assert.state(!isShared(), "Only one message was expected");
        return items.get(0);
    }

    /** Runs work that concerns the whole batch. The span of a single message covers all of it, including the commit. */
    public void run(Runnable work) {
        if (isShared()) {
            work.run();
        } else {
            single().span.run(work);
        }
    }

    /** Runs one message's part of the work of {@link #run}, in that message's span. */
    public void runPart(Item item, Runnable part) {
        if (isShared()) {
            item.span.run(part);
        } else {
            part.run();
        }
    }

    /** Names its events for the log. */
    public String describe() {
        String events = items.stream().map(item -> item.message.describeEvent()).collect(Collectors.joining(", "));
        return isShared() ? "the batch of " + events : events;
    }

    /** The result for each message, with an equal share of the time since {@code start}. */
    List<FinishedAttempt> finish(Attempt attempt, Instant start, @Nullable Throwable failure) {
        Duration share = Duration.ofNanos(Duration.between(start, Instant.now()).toNanos() / items.size());
        return items.stream()
                .map(item -> new FinishedAttempt(item.message, attempt, start, share, failure))
                .toList();
    }
}
