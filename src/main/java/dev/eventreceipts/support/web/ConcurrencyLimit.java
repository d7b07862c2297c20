package dev.eventreceipts.support.web;

import dev.eventreceipts.support.host.HeapBudget;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Limits operators' concurrent requests according to the {@link HeapBudget}, so that queries cannot use up the memory
 * that deliveries need. Further requests wait, and get 503 after a timeout. A quarter of the permits is reserved for
 * administrators. Exports have permits of their own, because a client may read one for hours.
 */
public final class ConcurrencyLimit implements HandlerInterceptor {

    /** The name of an optional attribute of requests: a {@link Runnable} that is called when an export begins. */
    public static final String ON_EXPORT = ConcurrencyLimit.class.getName() + ".onExport";

    private static final String PERMITS = Permits.class.getName();

    /** The estimated memory of a payload from which queries take turns. A single text of 1 MiB stays below it. */
    private static final long LARGE_TREE = 8 << 20;

    private static final String BUSY = "Too many queries are running. Try again, or increase the heap size.";

    private final Semaphore queries;
    private final Semaphore queriesOfViewers;
    private final Semaphore largeQueries;
    private final Semaphore exports;
    private final Duration timeout;

    ConcurrencyLimit(HeapBudget budget, Duration timeout) {
        this.queries = new Semaphore(budget.queries(), true);
        this.queriesOfViewers = new Semaphore(budget.queries() - budget.queries() / 4, true);
        this.largeQueries = new Semaphore(budget.largeTrees(), true);
        this.exports = new Semaphore(budget.exports());
        this.timeout = timeout;
    }

    /** Calls {@link #awaitTurn} if the tree of this payload would be large. */
    public static void awaitTurnToParse(byte @Nullable [] payload) {
        if (payload != null && currentPermits() != null && HeapBudget.estimateMemory(payload) > LARGE_TREE) {
            awaitTurn();
        }
    }

    /**
     * Makes the current query one of the few that may need much memory, until it is answered. It does nothing for
     * exports, or outside an operator's request. An action calls it before its transaction, in which it must not wait.
     *
     * @throws ProblemException with 503 after the timeout
     */
    public static void awaitTurn() {
        Permits permits = currentPermits();
        if (permits != null) {
            permits.acquireTurn();
        }
    }

    /**
     * Turns the current query into an export, which gives its permits back, and takes one for exports.
     *
     * @throws ProblemException with 503 if there is none
     */
    public static void beginExport(HttpServletRequest request) {
        ((Permits) request.getAttribute(PERMITS)).exchangeForExport();
        if (request.getAttribute(ON_EXPORT) instanceof Runnable callback) {
            callback.run();
        }
    }

    private static @Nullable Permits currentPermits() {
        RequestAttributes request = RequestContextHolder.getRequestAttributes();
        return request == null ? null : (Permits) request.getAttribute(PERMITS, RequestAttributes.SCOPE_REQUEST);
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        // Static files need little memory, and OPTIONS is a producer's webhook validation request.
        if (!(handler instanceof HandlerMethod) || request.getMethod().equals("OPTIONS")) {
            return true;
        }
        Permits permits = new Permits();
        if (!request.isUserInRole("ROLE_ADMIN")) {
            permits.acquire(queriesOfViewers, timeout, BUSY);
        }
        permits.acquire(queries, timeout, BUSY);
        request.setAttribute(PERMITS, permits);
        return true;
    }

    @Override
    public void afterCompletion(
            HttpServletRequest request, HttpServletResponse response, Object handler, @Nullable Exception failure) {
        if (request.getAttribute(PERMITS) instanceof Permits permits) {
            permits.release();
        }
    }

    /** What one request holds. */
    private final class Permits {

        private final List<Semaphore> held = new ArrayList<>();

        void exchangeForExport() {
            release();
            acquire(exports, Duration.ZERO, "Too many exports are running. Try again when one has ended.");
        }

        void acquireTurn() {
            boolean mayWait = !held.contains(exports) && !TransactionSynchronizationManager.isActualTransactionActive();
            if (mayWait && !held.contains(largeQueries)) {
                acquire(largeQueries, timeout, BUSY);
            }
        }

        /** Releases everything if it fails, because the request then ends. */
        void acquire(Semaphore semaphore, Duration wait, String refusal) {
            try {
                if (semaphore.tryAcquire(wait.toMillis(), TimeUnit.MILLISECONDS)) {
                    held.add(semaphore);
                    return;
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            release();
            throw new ProblemException(ProblemType.OVERLOADED, refusal);
        }

        void release() {
            held.forEach(Semaphore::release);
            held.clear();
        }
    }
}
