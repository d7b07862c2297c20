package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.ledger.Ledger;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.Schedulers;
import dev.eventreceipts.support.host.VitalThreadMonitor;
import io.micrometer.observation.ObservationRegistry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Runs a {@link TargetWorker} for each target while the application is ready and running, and wakes those that have
 * work.
 */
@Component
public class Outbox implements SmartLifecycle, HealthIndicator {

    private final Sender.Source senders;
    private final OutboxStore store;
    private final Poller poller;
    private final Sequencer sequencer;
    private final ContractRegistry contracts;
    private final VitalThreadMonitor vitalThreads;
    private final ApplicationEventPublisher publisher;
    private final ObservationRegistry observations;
    private final AttemptMetrics timers;

    /** The workers by target name. The map is empty before the application is ready, and while it is paused. */
    private final Map<String, TargetWorker> workers = new ConcurrentHashMap<>();

    private volatile boolean running;
    private volatile long lastPollAt = System.nanoTime();

    Outbox(
            Sender.Source senders,
            OutboxStore store,
            Poller poller,
            Sequencer sequencer,
            ContractRegistry contracts,
            VitalThreadMonitor vitalThreads,
            ApplicationEventPublisher publisher,
            AttemptMetrics timers,
            Host host) {
        this.senders = senders;
        this.store = store;
        this.poller = poller;
        this.sequencer = sequencer;
        this.contracts = contracts;
        this.vitalThreads = vitalThreads;
        this.publisher = publisher;
        this.observations = host.observations();
        this.timers = timers;
    }

    @Override
    public synchronized void start() {
        running = true;
        lastPollAt = System.nanoTime();
        if (workers.isEmpty()) {
            senders.byTarget().forEach((target, sender) -> {
                TargetWorker worker = new TargetWorker(target, sender, store, publisher, observations, timers);
                workers.put(target.name(), worker);
                worker.start(vitalThreads);
            });
        }
    }

    /**
     * Wakes the workers that have new messages. It runs on the thread that writes deliveries, so it must not wait for
     * the database.
     */
    @EventListener
    void wakeUpWorkers(Ledger.MessagesRecorded recorded) {
        Contracts active = contracts.lastLoaded();
        for (String consumer : recorded.consumers()) {
            active.find(consumer)
                    .map(ConsumerContract::deliverTo)
                    .map(workers::get)
                    .ifPresent(TargetWorker::wakeUp);
        }
    }

    /**
     * Wakes the workers that have due work. Only this poll notices that a retry has become due, or that another
     * instance has recorded a message.
     */
    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.SECONDS, scheduler = Schedulers.URGENT)
    void poll() {
        Map<String, TargetWorker> polled = Map.copyOf(workers);
        try {
            if (!polled.isEmpty()) {
                poller.poll(polled.keySet())
                        .forEach(due -> wakeUp(Objects.requireNonNull(polled.get(due.target())), due));
            }
            lastPollAt = System.nanoTime();
        } catch (RuntimeException e) {
            // Wake all workers, so that each queries the database itself. The health check reports their failures.
            polled.values().forEach(TargetWorker::expireLeases);
            throw e;
        }
    }

    private void wakeUp(TargetWorker worker, Poller.Range due) {
        switch (due.kind()) {
            case NEW, RETRIES -> worker.wakeUp();
            case EXPIRED_LEASES -> worker.expireLeases();
            case RESUMED -> worker.retryAfterResume(due.consumer());
            case KEY_CHECKS -> {
                sequencer.noteOrderedMessages(due.consumer());
                worker.wakeUp();
            }
        }
    }

    /** Leases no more messages, and waits until those that are being sent have their results. */
    @Override
    public synchronized void stop() {
        running = false;
        workers.values().forEach(TargetWorker::stop);
        try {
            for (TargetWorker worker : workers.values()) {
                worker.awaitEnd();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            workers.clear();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /**
     * Reports DOWN if a worker's statements have been failing for ten seconds. A worker that is only waiting, for
     * example for the application's exhausted pool, gives UNKNOWN: that must not fail readiness, because deliveries
     * still work. An unavailable target does not affect the health, because its events can wait.
     */
    @Override
    public Health health() {
        if (workers.values().stream().anyMatch(TargetWorker::isFailing)) {
            return Health.down()
                    .withDetail("reason", "The outbox has been unable to use the database for 10 s")
                    .build();
        }
        boolean isPollStuck =
                !workers.isEmpty() && System.nanoTime() - lastPollAt > RoundScheduler.STUCK_AFTER.toNanos();
        if (isPollStuck || workers.values().stream().anyMatch(TargetWorker::isStuck)) {
            return Health.unknown()
                    .withDetail("reason", "The outbox has been waiting for a connection or for the database for 10 s")
                    .build();
        }
        return Health.up().build();
    }

    List<String> targetNames() {
        return senders.byTarget().keySet().stream().map(Target::name).toList();
    }

    void resetCircuitBreaker(String target) {
        TargetWorker worker = workers.get(target);
        if (worker != null) {
            worker.resetCircuitBreaker();
        }
    }

    boolean isCircuitBreakerOpen(String target) {
        TargetWorker worker = workers.get(target);
        return worker != null && worker.isCircuitBreakerOpen();
    }

    /**
     * If the target's circuit breaker is open, this instance tries one new message at once. Does nothing for an unknown
     * target.
     */
    public void probe(String target) {
        TargetWorker worker = workers.get(target);
        if (worker != null) {
            worker.probeNow();
        }
    }

    /**
     * Tells operators where a target's messages go: to which method, URL or topic. It has no secrets. If this instance
     * does not have the target, it is only the target's name.
     */
    public String describeDestination(String target) {
        return senders.byTarget().entrySet().stream()
                .filter(each -> each.getKey().name().equals(target))
                .map(each -> each.getValue().destination())
                .findFirst()
                .orElse(target);
    }

    /** Whether the target may get a message twice. False for null or an unknown target. */
    public boolean isIdempotent(@Nullable String target) {
        return senders.byTarget().keySet().stream().anyMatch(each -> each.name().equals(target) && each.isIdempotent());
    }
}
