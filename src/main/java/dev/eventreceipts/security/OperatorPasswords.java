package dev.eventreceipts.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.cloudevent.Fingerprint;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.springframework.security.crypto.bcrypt.BCryptPasswordEncoder;
import org.springframework.stereotype.Component;
import org.springframework.util.ConcurrentLruCache;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/**
 * Compares one password at a time, because bcrypt takes a processor for 0.1 s. Client addresses take turns, so guesses
 * from one do not lock out another. A password that was right is recognised by a digest from then on, and never waits.
 */
@Component
class OperatorPasswords extends BCryptPasswordEncoder {

    /** How many requests may wait. Each takes one of Tomcat's 200 threads on Java 17. */
    private static final int MAX_WAITING = 100;

    /** The same for addresses that have sent a wrong password, and wait with another. */
    static final int MAX_WAITING_GUESSES = 40;

    private static final class Client {
        final Semaphore turn = new Semaphore(1, true);
        volatile boolean hasGuessed;
    }

    private final ConcurrentLruCache<String, Client> clients = new ConcurrentLruCache<>(1_000, address -> new Client());
    private final Semaphore processor = new Semaphore(1, true);
    private final AtomicInteger waiting = new AtomicInteger();
    private final Set<String> known = ConcurrentHashMap.newKeySet();
    private final MeterRegistry metrics;

    OperatorPasswords(MeterRegistry metrics) {
        this.metrics = metrics;
    }

    /** @return false also if too many passwords wait and this one was not compared */
    @Override
    protected boolean matchesNonNull(String password, String hash) {
        String address = RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes request
                ? request.getRequest().getRemoteAddr()
                : "";
        String digest = Fingerprint.sha256((hash + password).getBytes(UTF_8));
        return matches(address, digest, () -> super.matchesNonNull(password, hash));
    }

    /** @param digest of the password, salted with the hash that it should match */
    boolean matches(String address, String digest, BooleanSupplier comparison) {
        if (known.contains(digest)) {
            return true;
        }
        Client client = clients.get(address);
        try {
            boolean keepsGuessing = client.hasGuessed && client.turn.availablePermits() == 0;
            if (waiting.incrementAndGet() <= (keepsGuessing ? MAX_WAITING_GUESSES : MAX_WAITING)
                    && holding(client.turn, () -> known.contains(digest) || holding(processor, comparison))) {
                known.add(digest);
                return true;
            }
        } finally {
            waiting.decrementAndGet();
        }
        client.hasGuessed = true;
        metrics.counter("event_receipts.authentication.failures", "reason", "wrong-password")
                .increment();
        return false;
    }

    private static boolean holding(Semaphore permit, BooleanSupplier work) {
        permit.acquireUninterruptibly();
        try {
            return work.getAsBoolean();
        } finally {
            permit.release();
        }
    }

    /** Hashes stay as configured; a new one in memory would be unknown here. */
    @Override
    protected boolean upgradeEncodingNonNull(String hash) {
        return false;
    }
}
