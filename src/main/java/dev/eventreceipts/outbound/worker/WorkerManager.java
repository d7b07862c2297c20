package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.ledger.MessagesRecorded;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.outbound.attempt.Target;
import dev.eventreceipts.outbound.outbox.OutboxStore;
import dev.eventreceipts.outbound.outbox.Poller;
import dev.eventreceipts.outbound.outbox.Sequencer;
import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.Schedulers;
import dev.eventreceipts.support.host.Stopwatch;
import dev.eventreceipts.support.host.VitalThreadMonitor;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
 * Runs a {@link ConsumerWorker} for each consumer whose target this instance has, while the application is ready and
 * running, and wakes those that have work.
 */
@Component("outbox") // The name of the bean is that of the health indicator.
public class WorkerManager implements SmartLifecycle, HealthIndicator {

    private final Sender.Source senders;
    private final OutboxStore outboxStore;
    private final Poller poller;
    private final Sequencer sequencer;
    private final ContractRegistry contracts;
    private final VitalThreadMonitor vitalThreads;
    private final ApplicationEventPublisher publisher;
    private final ObservationRegistry observations;
    private final AttemptMetrics metrics;

    /** The workers by consumer id. The map is empty before the application is ready, and while it is paused. */
    private final Map<String, ConsumerWorker> workers = new ConcurrentHashMap<>();

    /** Workers whose consumer has ended, or has another target now. They only finish their attempts. */
    private final List<ConsumerWorker> retired = new ArrayList<>();

    private volatile boolean running;

    /** When the poll counts as stuck, unless it succeeds before. */
    private volatile Deadline nextPoll = Deadline.after(RoundScheduler.STUCK_AFTER);

    WorkerManager(
            Sender.Source senders,
            OutboxStore outboxStore,
            Poller poller,
            Sequencer sequencer,
            ContractRegistry contracts,
            VitalThreadMonitor vitalThreads,
            ApplicationEventPublisher publisher,
            AttemptMetrics metrics,
            Host host) {
        this.senders = senders;
        this.outboxStore = outboxStore;
        this.poller = poller;
        this.sequencer = sequencer;
        this.contracts = contracts;
        this.vitalThreads = vitalThreads;
        this.publisher = publisher;
        this.observations = host.observations();
        this.metrics = metrics;
    }

    @Override
    public synchronized void start() {
        running = true;
        nextPoll = Deadline.after(RoundScheduler.STUCK_AFTER);
        assignWorkers(contracts.freshIfAvailable());
    }

    /**
     * Makes the workers match the active contracts, so that messages follow their consumer to a new target without
     * being changed. A worker whose consumer keeps its target is left alone, with its attempts and its circuit breaker.
     */
    private synchronized void assignWorkers(Contracts active) {
        if (!running) {
            return;
        }
        Map<String, Target> wanted = new HashMap<>();
        for (ConsumerContract contract : active.all()) {
            findTarget(contract.deliverTo()).ifPresent(target -> wanted.put(contract.id(), target));
        }
        Map.copyOf(workers).forEach((consumer, worker) -> {
            if (!worker.target().equals(wanted.get(consumer))) {
                worker.retire();
                retired.add(workers.remove(consumer));
            }
        });
        retired.removeIf(ConsumerWorker::hasEnded);
        wanted.keySet().removeAll(workers.keySet());
        wanted.forEach(this::startWorker);
    }

    private void startWorker(String consumer, Target target) {
        Sender sender = Objects.requireNonNull(senders.byTarget().get(target));
        var worker = new ConsumerWorker(consumer, target, sender, outboxStore, publisher, observations, metrics);
        worker.start(vitalThreads);
        workers.put(consumer, worker);
    }

    /** The target of this name; empty if this instance does not have it. */
    private Optional<Target> findTarget(@Nullable String name) {
        return senders.byTarget().keySet().stream()
                .filter(target -> target.name().equals(name))
                .findFirst();
    }

    /**
     * Wakes the workers that have new messages. It runs on the thread that writes deliveries, so it must not wait for
     * the database.
     */
    @EventListener
    void wakeUpWorkers(MessagesRecorded recorded) {
        recorded.consumers().forEach(consumer -> findWorker(consumer).ifPresent(ConsumerWorker::wakeUp));
    }

    /**
     * Wakes the workers that have due work. Only this poll notices that a retry has become due, or that another
     * instance has recorded a message.
     */
    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.SECONDS, scheduler = Schedulers.URGENT)
    void poll() {
        if (!running) {
            return; // The method stop may hold the lock for as long as an attempt takes.
        }
        assignWorkers(contracts.freshIfAvailable());
        Map<String, ConsumerWorker> polled = Map.copyOf(workers);
        try {
            if (!polled.isEmpty()) {
                poller.poll(polled.keySet())
                        .forEach(due -> wakeUp(Objects.requireNonNull(polled.get(due.consumer())), due));
            }
            nextPoll = Deadline.after(RoundScheduler.STUCK_AFTER);
        } catch (RuntimeException e) {
            // Wake all workers, so that each queries the database itself. The health check reports their failures.
            polled.values().forEach(ConsumerWorker::expireLeases);
            throw e;
        }
    }

    private void wakeUp(ConsumerWorker worker, Poller.Range due) {
        if (due.kind() != Poller.Kind.EXPIRED_LEASES && !contracts.mayLeaseFor(due.consumer())) {
            return;
        }
        switch (due.kind()) {
            case NEW, RETRIES -> worker.wakeUp();
            case EXPIRED_LEASES -> worker.expireLeases();
            case RESUMED -> worker.retryAfterResume();
            case KEY_CHECKS -> {
                sequencer.markAsOrdered(due.consumer());
                worker.wakeUp();
            }
        }
    }

    /** Leases no more messages, and waits until those that are being sent have their results. */
    @Override
    public synchronized void stop() {
        running = false;
        workers.values().forEach(ConsumerWorker::stop);
        retired.addAll(workers.values());
        Stopwatch sinceStop = Stopwatch.started();
        try {
            for (ConsumerWorker worker : retired) {
                worker.awaitEnd(sinceStop);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            workers.clear();
            retired.clear();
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
        if (workers.values().stream().anyMatch(ConsumerWorker::isFailing)) {
            return Health.down()
                    .withDetail("reason", "The outbox has been unable to use the database for 10 s")
                    .build();
        }
        boolean isPollStuck = !workers.isEmpty() && nextPoll.hasPassed();
        if (isPollStuck || workers.values().stream().anyMatch(ConsumerWorker::isStuck)) {
            return Health.unknown()
                    .withDetail("reason", "The outbox has been waiting for a connection or for the database for 10 s")
                    .build();
        }
        return Health.up().build();
    }

    private Optional<ConsumerWorker> findWorker(String consumer) {
        return Optional.ofNullable(workers.get(consumer));
    }

    public void resetCircuitBreaker(String consumer) {
        findWorker(consumer).ifPresent(ConsumerWorker::resetCircuitBreaker);
    }

    public boolean isCircuitBreakerOpen(String consumer) {
        return findWorker(consumer).filter(ConsumerWorker::isCircuitBreakerOpen).isPresent();
    }

    /** How much longer this instance sends nothing for the consumer because of {@code Retry-After}; usually zero. */
    public Duration remainingHold(String consumer) {
        return findWorker(consumer).map(ConsumerWorker::remainingHold).orElse(Duration.ZERO);
    }

    /**
     * Ends this instance's wait for {@code Retry-After}, because an operator has retried a message. If the consumer's
     * circuit breaker is open, this instance tries one new message at once.
     */
    public void probe(String consumer) {
        findWorker(consumer).ifPresent(ConsumerWorker::probeNow);
    }

    /**
     * Tells operators where a consumer's messages go: to which method, URL or topic. It has no secrets. If this
     * instance does not have the target, it is only the target's name, and without a target, the consumer's id.
     */
    public String describeDestination(String consumer) {
        String name = contracts.freshIfAvailable().findTarget(consumer).orElse(consumer);
        return findTarget(name)
                .map(senders.byTarget()::get)
                .map(Sender::destination)
                .orElse(name);
    }
}
