package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.ledger.MessagesRecorded;
import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.support.host.Host;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;

/**
 * Takes the place of the URLs and topics that an application's test must not reach, and keeps what they would have got.
 * It gets only the messages of events that this context has received. The database may be shared, and another message
 * that was confirmed here would never reach its real target.
 */
@Component
public class HeldBackMessages {

    /**
     * A request or a Kafka record that was not sent.
     *
     * @param destination the URL or the topic
     * @param key the key of a Kafka record
     */
    public record Entry(
            UUID receipt,
            String consumer,
            String destination,
            byte @Nullable [] key,
            List<Header> headers,
            byte[] body) {}

    private final boolean isTest;

    /** The ids of the messages that this context has inserted, by consumer. */
    private final Map<String, Set<UUID>> received = new ConcurrentHashMap<>();

    private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();

    HeldBackMessages(Host host) {
        this.isTest = Host.isTest(host.context().getEnvironment());
    }

    /** Runs before the workers are woken, so that they may lease the new messages at once. */
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void noteReceived(MessagesRecorded recorded) {
        if (isTest) {
            recorded.receipts()
                    .forEach(receipt -> received.computeIfAbsent(receipt.consumer(), _ -> ConcurrentHashMap.newKeySet())
                            .add(receipt.id()));
        }
    }

    Set<UUID> findReceived(String consumer) {
        return Set.copyOf(received.getOrDefault(consumer, Set.of()));
    }

    AttemptResult add(Entry entry) {
        entries.add(entry);
        return AttemptResult.confirmed("held back in a test");
    }

    /** Returns the consumer's messages, oldest first. */
    public List<Entry> findAll(String consumer) {
        return entries.stream().filter(entry -> entry.consumer.equals(consumer)).toList();
    }
}
