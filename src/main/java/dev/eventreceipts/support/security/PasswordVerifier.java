package dev.eventreceipts.support.security;

import dev.eventreceipts.support.host.Buckets;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.ConsumptionProbe;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.security.core.token.Sha512DigestUtils;
import org.springframework.security.crypto.bcrypt.BCryptPasswordEncoder;
import org.springframework.stereotype.Component;
import org.springframework.util.ConcurrentLruCache;

/**
 * Verifies passwords, and limits wrong ones per client. The digest of a correct password is cached, because bcrypt
 * occupies a CPU for 0.1 s. The limit is checked before the cache, and so also blocks correct passwords, because the
 * cache would otherwise allow fast guessing.
 */
@Component
class PasswordVerifier extends BCryptPasswordEncoder {

    private static final Logger LOG = LoggerFactory.getLogger(PasswordVerifier.class);

    static final int FAILURES_PER_MINUTE = 10;

    /** The limit for all clients behind one proxy, which may pass on an address that a client has forged. */
    static final int FAILURES_PER_PEER = 10 * FAILURES_PER_MINUTE;

    /** How many requests may wait for a password check. Each may block one of Tomcat's 200 threads. */
    private static final int MAX_WAITING = 100;

    private static final class Client {

        /** Runs a client's requests one at a time, so that each concurrent guess sees the failures before it. */
        final Semaphore turn = new Semaphore(1, true);

        final Bucket failures = Buckets.refilledEachMinute(FAILURES_PER_MINUTE);
    }

    private final ConcurrentLruCache<String, Client> clients = new ConcurrentLruCache<>(10_000, _ -> new Client());
    private final ConcurrentLruCache<String, Bucket> peers =
            new ConcurrentLruCache<>(10_000, _ -> Buckets.refilledEachMinute(FAILURES_PER_PEER));
    private final Semaphore cpu = new Semaphore(1, true);
    private final AtomicInteger waiting = new AtomicInteger();
    private final Set<String> verifiedDigests = ConcurrentHashMap.newKeySet();
    private final MeterRegistry metrics;

    PasswordVerifier(MeterRegistry metrics) {
        this.metrics = metrics;
    }

    @Override
    protected boolean matchesNonNull(String password, String hash) {
        Optional<HttpServletRequest> request = RequestOrigin.findCurrentRequest();
        return matches(
                request.map(RequestOrigin::networkOf).orElse(""),
                request.map(RequestOrigin::clientOf).orElse(""),
                Sha512DigestUtils.shaHex(hash + password),
                () -> super.matchesNonNull(password, hash));
    }

    /**
     * @param peer the network of the other end of the connection, which may be a proxy
     * @param network the client's
     * @param digest of the password, salted with the hash that it should match
     * @throws ProblemException with 429 if the client has sent too many wrong passwords, or too many requests wait
     */
    boolean matches(String peer, String network, String digest, BooleanSupplier comparison) {
        Client client = findClient(network);
        Bucket failuresOfPeer = findFailuresOf(peer);
        // A client's requests are checked one at a time. Those that wait for an earlier request of the same client may
        // fill only half of the queue, so that other clients can still log in.
        return holding(client.turn, MAX_WAITING / 2, () -> {
            // Counts the attempt as a failure now, and takes that back if the password is correct. An attempt that is
            // rejected because the queue is full must count too: it reveals that the password is not a cached one.
            ConsumptionProbe attempt = client.failures.tryConsumeAndReturnRemaining(1);
            if (!attempt.isConsumed()) {
                throw tooMany(Duration.ofNanos(attempt.getNanosToWaitForRefill()));
            }
            ConsumptionProbe ofPeer = failuresOfPeer.tryConsumeAndReturnRemaining(1);
            if (!ofPeer.isConsumed()) {
                client.failures.addTokens(1);
                throw tooMany(Duration.ofNanos(ofPeer.getNanosToWaitForRefill()));
            }
            if (!verifiedDigests.contains(digest) && !holding(cpu, MAX_WAITING, comparison)) {
                AuthenticationMetrics.countFailure(metrics, "none", "wrong-password");
                if (attempt.getRemainingTokens() == 0) {
                    LOG.warn(
                            "The address {} has reached the limit of {} wrong passwords per minute",
                            network,
                            FAILURES_PER_MINUTE);
                }
                return false;
            }
            verifiedDigests.add(digest);
            client.failures.addTokens(1);
            failuresOfPeer.addTokens(1);
            return true;
        });
    }

    /**
     * Returns the rate-limiting state of a client. The method is synchronized, because the cache would otherwise create
     * a separate state for each of the client's concurrent first requests.
     */
    private synchronized Client findClient(String network) {
        return clients.get(network);
    }

    private synchronized Bucket findFailuresOf(String peer) {
        return peers.get(peer);
    }

    private boolean holding(Semaphore permit, int maxWaiting, BooleanSupplier work) {
        try {
            if (waiting.incrementAndGet() > maxWaiting && permit.availablePermits() == 0) {
                throw tooMany(Duration.ofSeconds(1));
            }
            permit.acquireUninterruptibly();
        } finally {
            waiting.decrementAndGet();
        }
        try {
            return work.getAsBoolean();
        } finally {
            permit.release();
        }
    }

    private static ProblemException tooMany(Duration delay) {
        return new ProblemException(ProblemType.TOO_MANY_REQUESTS, "Too many login attempts.").retryAfter(delay);
    }

    /**
     * Prevents Spring Security from upgrading a weak hash in memory, because the cached digests depend on the
     * configured hash.
     */
    @Override
    protected boolean upgradeEncodingNonNull(String hash) {
        return false;
    }
}
