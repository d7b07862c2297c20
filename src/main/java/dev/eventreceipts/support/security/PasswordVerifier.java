package dev.eventreceipts.support.security;

import dev.eventreceipts.support.host.Buckets;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.ConsumptionProbe;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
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
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/**
 * Verifies passwords, and limits wrong ones per client. The digest of a correct password is cached, because bcrypt
 * occupies a CPU for 0.1 s. The limit is checked before the cache, and so also blocks correct passwords, because the
 * cache would otherwise allow fast guessing.
 */
@Component
class PasswordVerifier extends BCryptPasswordEncoder {

    private static final Logger LOG = LoggerFactory.getLogger(PasswordVerifier.class);

    static final int FAILURES_PER_MINUTE = 10;

    /** How many requests may wait for a password check. Each may block one of Tomcat's 200 threads. */
    private static final int MAX_WAITING = 100;

    private static final class Client {

        /** Runs a client's requests one at a time, so that each concurrent guess sees the failures before it. */
        final Semaphore turn = new Semaphore(1, true);

        final Bucket failures = Buckets.refilledEachMinute(FAILURES_PER_MINUTE);
    }

    private final ConcurrentLruCache<String, Client> clients = new ConcurrentLruCache<>(10_000, _ -> new Client());
    private final Semaphore cpu = new Semaphore(1, true);
    private final AtomicInteger waiting = new AtomicInteger();
    private final Set<String> verifiedDigests = ConcurrentHashMap.newKeySet();
    private final MeterRegistry metrics;

    PasswordVerifier(MeterRegistry metrics) {
        this.metrics = metrics;
    }

    @Override
    protected boolean matchesNonNull(String password, String hash) {
        String network = RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes request
                ? RequestOrigin.networkOf(request.getRequest())
                : "";
        String digest = Sha512DigestUtils.shaHex(hash + password);
        return matches(network, digest, () -> super.matchesNonNull(password, hash));
    }

    /**
     * @param digest of the password, salted with the hash that it should match
     * @throws ProblemException with 429 if the client has sent too many wrong passwords, or too many requests wait
     */
    boolean matches(String network, String digest, BooleanSupplier comparison) {
        Client client = findClient(network);
        // A client's requests are checked one at a time. Those that wait for an earlier request of the same client may
        // fill only half of the queue, so that other clients can still log in.
        return holding(client.turn, MAX_WAITING / 2, () -> {
            // Counts the attempt as a failure now, and takes that back if the password is correct. An attempt that is
            // rejected because the queue is full must count too: it reveals that the password is not a cached one.
            ConsumptionProbe attempt = client.failures.tryConsumeAndReturnRemaining(1);
            if (!attempt.isConsumed()) {
                throw tooMany(Duration.ofNanos(attempt.getNanosToWaitForRefill()));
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
