package dev.eventreceipts.support.host;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Makes the application's liveness probe fail if a thread that is never restarted dies of an uncaught exception, for
 * example when the heap is exhausted. Listeners never run on these threads.
 */
@Component
public class VitalThreadMonitor {

    private static final Logger log = LoggerFactory.getLogger(VitalThreadMonitor.class);

    private final Host host;

    private volatile @Nullable Throwable cause;
    private volatile @Nullable Thread dead;
    private boolean isReported;

    VitalThreadMonitor(Host host) {
        this.host = host;
    }

    /** Makes liveness fail if this thread dies of an uncaught exception. A thread that ends normally has no effect. */
    public void watch(Thread thread) {
        // The dying thread may have no memory left, so it only sets two fields.
        thread.setUncaughtExceptionHandler((dying, exception) -> {
            cause = exception;
            dead = dying;
        });
    }

    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.SECONDS, scheduler = Schedulers.URGENT)
    void report() {
        Thread thread = dead;
        if (thread != null && !isReported) {
            AvailabilityChangeEvent.publish(host.context(), LivenessState.BROKEN);
            log.error("The thread {} has died, so liveness fails. Restart the application", thread.getName(), cause);
            isReported = true;
        }
    }
}
