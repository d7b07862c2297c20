package dev.eventreceipts.outbound.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.EventHandler;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;

/** A web server and a handler that record their calls, and react to each event as a test has told them. */
final class ScriptedTargets implements AutoCloseable {

    /** The server answers 200, and the handler returns. */
    static final Reaction SUCCEED = call -> {};

    private final Map<String, List<Reaction>> scripts = new ConcurrentHashMap<>();
    private final Map<String, List<Call>> calls = new ConcurrentHashMap<>();
    private final WebServer server;

    /** What a target does in one attempt. If it sends no response, the server answers 200. */
    interface Reaction {
        void to(Call call) throws Exception;
    }

    /**
     * What a target has received.
     *
     * @param number counts the calls for the event, from 1
     * @param exchange null for the handler
     */
    record Call(
            String id,
            int number,
            Map<String, String> headers,
            String body,
            @Nullable HttpExchange exchange) {}

    /** Keeps calls waiting until it is opened. They ignore interrupts, as a handler that hangs does. */
    static final class Gate implements Reaction {

        private final CompletableFuture<Void> reached = new CompletableFuture<>();
        private final CompletableFuture<Void> opened = new CompletableFuture<>();

        @Override
        public void to(Call call) {
            reached.complete(null);
            opened.join();
        }

        void awaitCall() {
            await().until(reached::isDone);
        }

        void open() {
            opened.complete(null);
        }
    }

    ScriptedTargets() throws IOException {
        server = new WebServer(this::serve);
    }

    static Reaction status(int status) {
        return call -> call.exchange().sendResponseHeaders(status, -1);
    }

    /** Answers 422 with 9 KB, which begin with markup, the event's id and the number of the call. */
    static Reaction longError() {
        return call -> {
            String body = "<b>%s #%s \0%s the cause".formatted(call.id(), call.number(), "x".repeat(9000));
            call.exchange().sendResponseHeaders(422, 0);
            call.exchange().getResponseBody().write(body.getBytes(UTF_8));
            call.exchange().close();
        };
    }

    /** Answers 200 with a body that never ends. */
    static Reaction endlessBody() {
        return call -> {
            call.exchange().sendResponseHeaders(200, 0);
            call.exchange().getResponseBody().write('x');
            call.exchange().getResponseBody().flush();
        };
    }

    /** The JDK's server closes the connection without a response if its handler throws. */
    static Reaction disconnect() {
        return call -> {
            throw new IOException("disconnected");
        };
    }

    /** Sets the reactions to an event's first call, its second call, and so on. The last one repeats. */
    void script(String id, Reaction... reactions) {
        scripts.put(id, reactions.length == 0 ? List.of(SUCCEED) : List.of(reactions));
    }

    /** @param id an event's id, or the {@code Idempotency-Key} of a request that has no event */
    List<Call> callsOf(String id) {
        return calls.computeIfAbsent(id, key -> new CopyOnWriteArrayList<>());
    }

    String url() {
        return server.url() + "/";
    }

    /** Inserts the event's id into the table {@code invoice}, and then reacts. */
    EventHandler handler(JdbcTemplate jdbc) {
        jdbc.execute("create table if not exists invoice (event varchar primary key)");
        return (receipt, event) -> {
            jdbc.update("insert into invoice values (?)", event.getId());
            react(event.getId(), Map.of(), event.getData().toBytes(), null);
        };
    }

    private void serve(HttpExchange exchange) throws IOException {
        Map<String, String> headers = new HashMap<>();
        exchange.getRequestHeaders()
                .forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), values.get(0)));
        String id = headers.getOrDefault("ce-id", headers.getOrDefault("idempotency-key", ""));
        try {
            react(id, headers, exchange.getRequestBody().readAllBytes(), exchange);
        } catch (Exception e) {
            throw new IOException(e);
        }
        if (exchange.getResponseCode() < 0) {
            exchange.sendResponseHeaders(200, -1);
        }
    }

    private void react(String id, Map<String, String> headers, byte[] body, @Nullable HttpExchange exchange)
            throws Exception {
        var call = new Call(id, callsOf(id).size() + 1, headers, new String(body, UTF_8), exchange);
        callsOf(id).add(call);
        List<Reaction> script = scripts.getOrDefault(id, List.of(SUCCEED));
        script.get(Math.min(call.number(), script.size()) - 1).to(call);
    }

    @Override
    public void close() {
        server.close();
    }
}
