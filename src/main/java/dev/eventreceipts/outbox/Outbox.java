package dev.eventreceipts.outbox;

import static dev.eventreceipts.outbox.OutboxMessages.MAX_COUNT;

import dev.eventreceipts.host.Host;
import dev.eventreceipts.host.VitalThreads;
import dev.eventreceipts.ledger.Ledger;
import dev.eventreceipts.outbox.OutboxMessages.Cause;
import dev.eventreceipts.outbox.OutboxMessages.Group;
import dev.eventreceipts.outbox.TargetProperties.Target;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.context.event.EventListener;
import org.springframework.dao.DataAccessException;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs a worker for each target while the application is ready and running.
 *
 * <p>Metrics: {@code event_receipts.outbox.messages} by target and state, without finished ones;
 * {@code event_receipts.outbox.oldest}, the age in seconds of the oldest message that waits;
 * {@code event_receipts.outbox.paused}. Alert on messages that are {@code uncertain} or {@code refused}: a person
 * decides about them.
 */
@Component
public class Outbox implements SmartLifecycle, DisposableBean, HealthIndicator {

    private static final Logger log = LoggerFactory.getLogger(Outbox.class);

    /** Nobody waits for the metric, so it counts further than pages do. */
    private static final int MAX_METRIC = 1_000_000;

    private final Map<Target, TargetWorker.Sender> senders = new LinkedHashMap<>();
    private final ExecutorService threads = newThreads();
    private final OutboxStore store;
    private final MessageRoutes routes;
    private final OutboxMessages messages;
    private final VitalThreads vital;
    private final Clock clock;
    private final MultiGauge unfinished;
    private final MultiGauge oldest;

    /** By the name of their target. There are none before the application is ready, and while it is paused. */
    private final Map<String, TargetWorker> workers = new ConcurrentHashMap<>();

    private boolean isApplicationReady;
    private volatile boolean running;

    /** Each {@link EventHandler} of the host is a target too. */
    @Bean
    @Primary
    static TargetProperties allTargets(TargetProperties configured, Host host) {
        return configured.withHandlers(host.context().getBeanNamesForType(EventHandler.class));
    }

    Outbox(
            TargetProperties properties,
            Host host,
            DataSource database,
            OutboxStore store,
            MessageRoutes routes,
            OutboxMessages messages,
            JsonMapper json,
            Clock clock,
            VitalThreads vital,
            MeterRegistry registry) {
        this.vital = vital;
        this.store = store;
        this.routes = routes;
        this.messages = messages;
        this.clock = clock;
        this.unfinished = MultiGauge.builder("event_receipts.outbox.messages")
                .description("Messages that are not finished")
                .register(registry);
        this.oldest = MultiGauge.builder("event_receipts.outbox.oldest")
                .description("Age of the oldest message that waits to be sent")
                .baseUnit("seconds")
                .register(registry);
        List<Target> handlers = new ArrayList<>();
        for (Target target : properties.targets().values()) {
            if (target.url() != null) {
                SslBundles bundles = host.find(SslBundles.class).orElseGet(DefaultSslBundleRegistry::new);
                senders.put(target, new HttpSender(target, bundles, json, clock));
            } else if (target.topic() != null) {
                senders.put(target, new TopicSender(target, host));
            } else {
                handlers.add(target);
            }
            Gauge.builder("event_receipts.outbox.paused", this, outbox -> outbox.isPaused(target.name()) ? 1 : 0)
                    .description("1 while the target is unavailable and only single messages are tried")
                    .tag("target", target.name())
                    .register(registry);
        }
        if (!handlers.isEmpty()) {
            HandlerTransactions transactions = new HandlerTransactions(host, database);
            for (Target target : handlers) {
                senders.put(target, new HandlerSender(target, host, transactions, store, threads));
            }
            transactions.warnAboutLimits(handlers);
        }
    }

    private static ExecutorService newThreads() {
        CustomizableThreadFactory factory = new CustomizableThreadFactory("outbox-sender-");
        factory.setDaemon(true); // a handler that hangs must not keep the JVM alive
        return Executors.newCachedThreadPool(factory);
    }

    /**
     * What operators want to know of a target.
     *
     * @param paused whether this receiver tries only single messages, because the target is unavailable
     * @param waiting how many messages are still to be sent; at most 100,000, like the other counts
     * @param since when the oldest of these was recorded
     * @param undecided how many messages are {@code refused} or {@code uncertain}
     * @param delivered how many were confirmed in the last hour
     */
    public record Status(
            String name,
            boolean paused,
            long waiting,
            @Nullable Instant since,
            long undecided,
            long delivered) {

        /** Whether there may be more unfinished messages than were counted. */
        public boolean mayHaveMore() {
            return Math.max(waiting, undecided) >= MAX_COUNT;
        }
    }

    /** All targets, also those that are no longer configured and still have messages. */
    public List<Status> status() {
        Instant hourAgo = clock.instant().minus(Duration.ofHours(1));
        List<Group> groups = messages.findGroups(OutboxMessages.UNFINISHED);
        Map<String, @Nullable Instant> since = new TreeMap<>();
        senders.keySet().forEach(target -> since.put(target.name(), null));
        groups.forEach(each -> since.putIfAbsent(each.target(), each.state().equals("pending") ? each.since() : null));
        return since.keySet().stream()
                .map(name -> new Status(
                        name,
                        isPaused(name),
                        messages.countMessages(name, List.of("pending", "sending"), Instant.EPOCH, MAX_COUNT),
                        since.get(name),
                        messages.countMessages(name, List.of("refused", "uncertain"), Instant.EPOCH, MAX_COUNT),
                        messages.countMessages(name, List.of("confirmed"), hourAgo, MAX_COUNT)))
                .toList();
    }

    /**
     * A target with unfinished messages that have failed, or whose consumer has no target any more.
     *
     * @param causes first consumers without a target, then causes that are still retried, and of these the largest
     * @param trend how many of the unfinished messages came in each five minutes of the last two hours; at most 10,000
     *     in each
     */
    public record Outage(
            Status target,
            List<Cause> causes,
            @Nullable Instant nextAttemptAt,
            List<Long> trend,
            List<OutboxMessage> lastFailed) {}

    public List<Outage> findOutages(List<Status> targets) {
        Stream<Cause> failures = messages.findCauses().stream()
                .sorted(Comparator.comparing(cause -> cause.events() == cause.refused() + cause.uncertain()));
        Map<String, List<Cause>> causes = Stream.concat(routes.findCausesWithoutTarget().stream(), failures)
                .collect(Collectors.groupingBy(Cause::target));
        Instant start = Instant.ofEpochSecond((clock.instant().getEpochSecond() / 300 - 23) * 300);
        List<Outage> outages = new ArrayList<>();
        for (Status target : targets) {
            if (causes.containsKey(target.name)) {
                Instant next = Stream.of(false, true)
                        .flatMap(retry -> messages.findFirstDue(target.name, retry).stream())
                        .min(Instant::compareTo)
                        .orElse(null);
                List<Long> trend = Stream.iterate(start, from -> from.plusSeconds(300))
                        .limit(24)
                        .map(from -> messages.countMessages(
                                target.name,
                                OutboxMessages.UNFINISHED,
                                from,
                                from.plusSeconds(300),
                                OutboxMessages.MAX_DETAIL))
                        .toList();
                var last = messages.findTop5ByTargetAndFailedAtAfterOrderByFailedAtDesc(target.name, Instant.EPOCH);
                outages.add(new Outage(target, causes.get(target.name), next, trend, last));
            }
        }
        return outages;
    }

    /** The states in which messages can be sent again without the risk that the target processes them twice. */
    public List<String> statesSafeToRetry(@Nullable String target) {
        return senders.keySet().stream().anyMatch(each -> each.name().equals(target) && each.isIdempotent())
                ? List.of("pending", "refused", "uncertain")
                : List.of("pending", "refused");
    }

    /** If the target is paused, this receiver tries a message at once. */
    public void probe(@Nullable String target) {
        findWorker(target).ifPresent(TargetWorker::probe);
    }

    private boolean isPaused(String target) {
        return findWorker(target).filter(TargetWorker::isPaused).isPresent();
    }

    private Optional<TargetWorker> findWorker(@Nullable String target) {
        return Optional.ofNullable(target).map(workers::get);
    }

    /** Down while a worker cannot use the database. A target that is down does not count: its events can wait. */
    @Override
    public Health health() {
        var down = Health.down().withDetail("reason", "The outbox has not reached its table for 10 s");
        return (workers.values().stream().anyMatch(TargetWorker::isStuck) ? down : Health.up()).build();
    }

    @EventListener(Ledger.MessagesRecorded.class)
    void wake() {
        workers.values().forEach(TargetWorker::wake);
    }

    /** Handlers get events only after the application's runners have finished. */
    @EventListener(ApplicationReadyEvent.class)
    synchronized void applicationIsReady() {
        isApplicationReady = true;
        startWorkers();
    }

    @Override
    public synchronized void start() {
        running = true;
        startWorkers();
    }

    private void startWorkers() {
        if (running && isApplicationReady && workers.isEmpty()) {
            senders.forEach((target, sender) ->
                    workers.put(target.name(), new TargetWorker(target, sender, store, messages, threads)));
            workers.values().forEach(worker -> worker.start(vital));
        }
    }

    /** Claims no more messages, and waits until those that are being sent have their results. */
    @Override
    public synchronized void stop() {
        running = false;
        workers.values().forEach(TargetWorker::stop);
        try {
            for (TargetWorker worker : workers.values()) {
                worker.join();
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

    @Override
    public void destroy() {
        senders.values().forEach(TargetWorker.Sender::close);
        threads.shutdown();
    }

    /** Begins late: the first query takes seconds to prepare, and the start would wait for it. */
    @Scheduled(initialDelay = 5, fixedDelay = 15, timeUnit = TimeUnit.SECONDS)
    void count() {
        List<MultiGauge.Row<?>> counts = new ArrayList<>();
        List<MultiGauge.Row<?>> ages = new ArrayList<>();
        try {
            for (Group each : messages.findGroups(OutboxMessages.UNFINISHED)) {
                long count = messages.countInState(each.target(), each.state(), MAX_METRIC);
                Tags target = Tags.of("target", each.target());
                counts.add(MultiGauge.Row.of(target.and("state", each.state()), count));
                if (each.state().equals("pending")) {
                    Duration age = Duration.between(each.since(), clock.instant());
                    ages.add(MultiGauge.Row.of(target, age.toMillis() / 1000.0));
                }
            }
            unfinished.register(counts, true);
            oldest.register(ages, true);
        } catch (DataAccessException e) {
            log.debug("Messages are counted later", e);
        }
    }
}
