package dev.eventreceipts.bench;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.springframework.util.Assert;

/** A service that answers each request at once, and notes when each {@code Idempotency-Key} has arrived. */
final class Target implements AutoCloseable {

    private final HttpServer server;
    private final Map<String, Instant> arrivals = new ConcurrentHashMap<>();
    private final AtomicInteger requests = new AtomicInteger();

    Target() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1_000);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
                requests.incrementAndGet();
                arrivals.put(exchange.getRequestHeaders().getFirst("Idempotency-Key"), Instant.now());
                exchange.sendResponseHeaders(204, -1);
            }
        });
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    /** Waits for this many more events, checks that each has come once, and returns when the last one arrived. */
    Instant await(int events) {
        Instant deadline = Instant.now().plus(Duration.ofMinutes(5));
        while (arrivals.size() < events) {
            Assert.state(Instant.now().isBefore(deadline), "Events are missing at the target");
            LockSupport.parkNanos(100_000_000);
        }
        Assert.state(requests.getAndSet(0) == events, "Not every event has reached the target exactly once");
        Instant last = Collections.max(arrivals.values());
        arrivals.clear();
        return last;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
