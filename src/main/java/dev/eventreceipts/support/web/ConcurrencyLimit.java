package dev.eventreceipts.support.web;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Limits operators' concurrent requests according to the heap size, so that queries cannot use up the memory that
 * deliveries need. Further requests wait, and get 503 after a timeout. A quarter of the permits is reserved for
 * administrators, because a client that reads slowly keeps its permit for as long as it likes.
 */
class ConcurrencyLimit implements HandlerInterceptor {

    /**
     * The heap that is budgeted for each concurrent request: about three times what a request needs for a page of
     * events of 256 KB.
     */
    private static final long HEAP_PER_REQUEST = 64L << 20;

    private static final int MIN_REQUESTS = 4;

    private final Semaphore running;
    private final Semaphore runningForViewers;
    private final Duration timeout;

    /** @param heap in bytes */
    ConcurrencyLimit(long heap, Duration timeout) {
        int permits = Math.clamp(heap / HEAP_PER_REQUEST, MIN_REQUESTS, 1_000);
        this.running = new Semaphore(permits, true);
        this.runningForViewers = new Semaphore(permits - permits / 4, true);
        this.timeout = timeout;
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler)
            throws InterruptedException {
        ProblemType.OVERLOADED.throwIf(
                isLimited(request, handler) && !tryAcquire(isViewer(request)),
                "Too many queries and exports are running. Try again, or increase the heap size.");
        return true;
    }

    private boolean tryAcquire(boolean isViewer) throws InterruptedException {
        if (isViewer && !runningForViewers.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            return false;
        }
        boolean isAcquired = false;
        try {
            isAcquired = running.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return isAcquired;
        } finally {
            if (isViewer && !isAcquired) {
                runningForViewers.release();
            }
        }
    }

    @Override
    public void afterCompletion(
            HttpServletRequest request, HttpServletResponse response, Object handler, @Nullable Exception failure) {
        if (isLimited(request, handler)) {
            running.release();
            runningForViewers.release(isViewer(request) ? 1 : 0);
        }
    }

    private static boolean isViewer(HttpServletRequest request) {
        return !request.isUserInRole("ROLE_ADMIN");
    }

    /**
     * Whether a request counts against the limit. Static files are exempt because they need little memory, and OPTIONS
     * is exempt because it is a producer's webhook validation request.
     */
    private static boolean isLimited(HttpServletRequest request, Object handler) {
        return handler instanceof HandlerMethod && !request.getMethod().equals("OPTIONS");
    }
}
