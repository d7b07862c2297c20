package dev.eventreceipts.promise;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.promise.Model.Debt;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The URL of the consumers that have an order, and what they may expect. It holds its answers back most of the time, so
 * that events wait behind each other.
 */
final class Target implements AutoCloseable {

    static final Map<String, String> MODES =
            Map.of("billing", "strict", "bonus", "once", "mail", "latest", "shipping", "one-at-a-time");

    /** @param type empty unless the mode is {@code once}, in which events with the same type and key are copies */
    private record OrderingKey(String consumer, String key, String type) {

        OrderingKey(Debt debt, String type) {
            this(debt.consumer(), keyOf(debt.id()), "once".equals(MODES.get(debt.consumer())) ? type : "");
        }
    }

    private final WebServer server;
    private final Set<OrderingKey> busy = new HashSet<>();
    private final Map<OrderingKey, Instant> newestConfirmed = new HashMap<>();
    private final List<String> violations = new ArrayList<>();

    /** Since the last check, in their order. */
    private final List<Debt> confirmed = new ArrayList<>();

    private volatile CompletableFuture<Boolean> mayAnswer = new CompletableFuture<>();

    Target() {
        try {
            server = new WebServer(this::receive);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Most events have the same key. */
    static String keyOf(String id) {
        return id.hashCode() % 5 == 0 ? "rare" : "frequent";
    }

    /** Times go back and forth, and some events share a second. */
    static Instant timeOf(String id) {
        return Instant.parse("2026-01-01T00:00:00Z").plusSeconds(Math.floorMod(id.hashCode() * 5L, 7));
    }

    String urlOf(String consumer) {
        return server.url() + "/" + consumer;
    }

    private void receive(HttpExchange exchange) throws IOException {
        Debt debt = new Debt(
                exchange.getRequestHeaders().getFirst("ce-id"),
                exchange.getRequestURI().getPath().substring(1));
        var key = new OrderingKey(debt, exchange.getRequestHeaders().getFirst("ce-type"));
        begin(debt, key);
        mayAnswer.join();
        confirm(debt, key);
        WebServer.answer(204).handle(exchange);
    }

    private synchronized void begin(Debt debt, OrderingKey key) {
        if (!busy.add(key)) {
            violations.add(debt + " came while another event of its key was under way");
        }
        if (isSuperseded(debt, key)) {
            violations.add(debt + " came after a newer event or a copy was confirmed");
        }
    }

    private synchronized void confirm(Debt debt, OrderingKey key) {
        busy.remove(key);
        confirmed.add(debt);
        newestConfirmed.merge(key, timeOf(debt.id()), (one, other) -> one.isAfter(other) ? one : other);
    }

    private boolean isSuperseded(Debt debt, OrderingKey key) {
        if ("once".equals(MODES.get(debt.consumer()))) {
            return newestConfirmed.containsKey(key);
        }
        return "latest".equals(MODES.get(debt.consumer()))
                && timeOf(debt.id()).isBefore(newestConfirmed.getOrDefault(key, Instant.MIN));
    }

    void answerDuring(Runnable waiting) {
        mayAnswer.complete(true);
        waiting.run();
        mayAnswer = new CompletableFuture<>();
    }

    /**
     * Checks what has come since the last check. All messages must have ended.
     *
     * @param arrivals these must be confirmed or superseded; replays may have added others
     */
    synchronized void check(List<Debt> arrivals, Set<Debt> superseded, Function<Debt, String> typeOf) {
        Function<Debt, OrderingKey> toKey = debt -> new OrderingKey(debt, typeOf.apply(debt));
        assertThat(violations).isEmpty();
        assertThat(superseded).as("superseded events").allMatch(debt -> isSuperseded(debt, toKey.apply(debt)));
        assertThat(confirmed)
                .as("events that the target has got")
                .doesNotHaveDuplicates()
                .noneMatch(superseded::contains)
                .containsAll(arrivals.stream()
                        .filter(debt -> !superseded.contains(debt))
                        .toList());
        for (OrderingKey key : arrivals.stream().map(toKey).distinct().toList()) {
            if ("strict".equals(MODES.get(key.consumer))) {
                assertThat(confirmed)
                        .as("the order of %s", key)
                        .containsSubsequence(arrivals.stream()
                                .filter(debt -> key.equals(toKey.apply(debt)))
                                .toList());
            }
        }
        confirmed.clear();
    }

    /** Retention has removed all receipts, so the receiver no longer knows what was confirmed. */
    synchronized void forgetConfirmed() {
        newestConfirmed.clear();
    }

    @Override
    public void close() {
        mayAnswer.complete(true);
        server.close();
    }
}
