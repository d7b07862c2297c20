package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.Together;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.springframework.jdbc.core.simple.JdbcClient;
import tools.jackson.databind.json.JsonMapper;

/**
 * Producers that send each event until its outcome is known, and remember every response. In the end the tables must
 * agree with the responses.
 */
final class Producers {

    static final String UNAVAILABLE = "503  ledger-unavailable";

    /** The connection ended without a response. */
    static final String CUT = "cut";

    private static final int THREADS = 8;

    /** An event; its status is its content. */
    record Event(String id, String status) {}

    /** What a response says about an event. */
    private record Acknowledged(String receipt, String status) {}

    private final IntFunction<ReceiverClient> instances;
    private final Map<String, Queue<Acknowledged>> acknowledged = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> firstDeliveries = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> counts = new ConcurrentSkipListMap<>();
    private final AtomicLong slowest = new AtomicLong();

    /** @param instances the instance for the n-th attempt */
    Producers(IntFunction<ReceiverClient> instances) {
        this.instances = instances;
    }

    static List<Event> events(String name, int count, Random random) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Event(name + "-" + i, "status-" + random.nextInt(5)))
                .toList();
    }

    /** New events, and a tenth as many duplicates of this round and of the round before. */
    static List<Event> eventsWithDuplicates(int round, int count, Random random) {
        int before = Math.max(0, round - 1);
        List<Event> events = new ArrayList<>(events("round-" + round, count, new Random(round)));
        List<Event> known = new ArrayList<>(events);
        known.addAll(events("round-" + before, count, new Random(before)));
        for (int i = 0; i < count / 10; i++) {
            events.add(random.nextInt(events.size()), known.get(random.nextInt(known.size())));
        }
        return events;
    }

    /** Sends events until each has an outcome. */
    void deliver(List<Event> events) throws InterruptedException {
        deliver(events, attempt -> {});
    }

    /** @param observer called after each attempt with the number of attempts so far */
    void deliver(List<Event> events, IntObserver observer) throws InterruptedException {
        Queue<Event> waiting = new ConcurrentLinkedQueue<>(events);
        AtomicInteger attempts = new AtomicInteger();
        Together.times(THREADS, thread -> {
            int attempt = thread;
            for (Event event = waiting.poll(); event != null; event = waiting.poll()) {
                long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
                boolean settled;
                do {
                    settled = send(event, instances.apply(attempt++));
                    observer.afterAttempt(attempts.incrementAndGet());
                    if (!settled) {
                        assertThat(System.nanoTime())
                                .as("%s has an outcome in time, after these responses: %s", event, counts)
                                .isLessThan(end);
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
                    }
                } while (!settled);
            }
            return thread;
        });
    }

    interface IntObserver {
        void afterAttempt(int attempts);
    }

    /** Sends once; true if the outcome is known. */
    private boolean send(Event event, ReceiverClient receiver) {
        long start = System.nanoTime();
        Response response;
        try {
            response = receiver.binary(event.id(), ReceiverClient.data(1, event.status()));
        } catch (UncheckedIOException e) {
            count(CUT);
            return false;
        }
        slowest.accumulateAndGet(System.nanoTime() - start, Math::max);
        count(response.line());
        switch (response.status()) {
            case 201, 200 -> {
                if (response.status() == 201) {
                    firstDeliveries
                            .computeIfAbsent(event.id(), id -> new AtomicInteger())
                            .incrementAndGet();
                }
                acknowledged
                        .computeIfAbsent(event.id(), id -> new ConcurrentLinkedQueue<>())
                        .add(new Acknowledged(
                                response.at("/receipts/0/id"), response.at("/receipts/0/projection/status")));
            }
            case 409 -> assertThat(response.reason()).isEqualTo("identity-conflict");
            case 503 -> {
                assertThat(response.headers()).containsKey("retry-after");
                return false;
            }
            default -> throw new AssertionError(event + ": " + response);
        }
        return true;
    }

    private void count(String line) {
        counts.computeIfAbsent(line, first -> new AtomicInteger()).incrementAndGet();
    }

    /** How many attempts had this result: a response's line, or {@link #CUT}. */
    int counted(String line) {
        AtomicInteger count = counts.get(line);
        return count == null ? 0 : count.get();
    }

    Duration slowest() {
        return Duration.ofNanos(slowest.get());
    }

    /**
     * Every acknowledged event is stored as the response said; all responses to it name one receipt; at most one of
     * them was the first delivery; nothing else is stored; and every receipt has its event.
     */
    void assertThatTablesAgree(String scenario, JdbcClient jdbc) {
        Map<String, Acknowledged> stored = new HashMap<>();
        List<String> violations = new ArrayList<>();
        jdbc.sql(
                        "select e.event_id, r.id, r.projection from event_receipts_receipt r left join event_receipts_event e on e.id = r.event")
                .query(row -> {
                    String id = row.getString(1);
                    String status = JsonMapper.shared()
                            .readTree(row.getString(3))
                            .path("status")
                            .stringValue();
                    if (id == null) {
                        violations.add("no event for receipt " + row.getString(2));
                    } else if (stored.put(id, new Acknowledged(row.getString(2), status)) != null) {
                        violations.add("two receipts for " + id);
                    }
                });
        acknowledged.forEach((id, responses) -> responses.stream()
                .distinct()
                .filter(response -> !response.equals(stored.get(id)))
                .forEach(response -> violations.add(id + ": " + response + ", but stored is " + stored.get(id))));
        firstDeliveries.forEach((id, times) -> {
            if (times.get() > 1) {
                violations.add(id + " was a first delivery " + times + " times");
            }
        });
        System.out.printf(
                "%s: %s, %d receipts, slowest response %d ms, %d violations%n",
                scenario, counts, stored.size(), slowest().toMillis(), violations.size());
        assertThat(violations).isEmpty();
        assertThat(stored).containsOnlyKeys(acknowledged.keySet());
    }
}
