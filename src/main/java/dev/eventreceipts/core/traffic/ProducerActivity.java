package dev.eventreceipts.core.traffic;

import dev.eventreceipts.core.producer.CloudEventsProducer;
import dev.eventreceipts.core.producer.Producer;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.traffic.ProducerState.Dropped;
import dev.eventreceipts.core.traffic.ProducerState.Requests;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.host.Schedulers;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Tracks each producer's valid and failed requests, for the {@link ProducerDetector}. A delivery updates only counters
 * in memory. Every second, each instance adds its counters to the database, where all instances see them.
 */
@Component
public class ProducerActivity implements AutoCloseable {

    /**
     * How long a producer's {@code expect-every} setting stays valid after an instance has written it to the database.
     * Meanwhile, instances that lack the setting, as during a rollout, also report a silent producer.
     */
    private static final Duration LEASE = Duration.ofSeconds(30);

    /**
     * The name under which wrong credentials are counted if several producers of CloudEvents have credentials, because
     * such a request does not reveal its producer.
     */
    static final String ANY_CLOUD_EVENTS_PRODUCER = "cloudevents:any";

    /**
     * The prefix that turns a Kafka topic's name into a name in the producer table. It cannot collide with a real
     * producer, because no producer's name contains a colon.
     */
    public static final String TOPIC_PREFIX = "topic:";

    private final ProducerRegistry producers;
    private final Database database;
    private final DatabaseClock clock;
    private final TrafficCounter trafficCounter;
    private final String cloudEventsSender;
    private final Map<String, Duration> expected = new HashMap<>();

    // The activity that is not written to the database yet, by producer.
    private final Map<String, Instant> events = new ConcurrentHashMap<>();
    private final Map<String, Requests> unauthorized = new ConcurrentHashMap<>();
    private final Map<String, Dropped> dropped = new ConcurrentHashMap<>();

    // The same for tenants, by "producer/tenant". Only that of tenants with wrong signatures is passed on.
    private final Map<String, Instant> validOfTenants = new ConcurrentHashMap<>();
    private final Map<String, Requests> wrongOfTenants = new ConcurrentHashMap<>();
    private Instant renewAt = Instant.EPOCH;

    ProducerActivity(
            ProducerRegistry producers, Database database, DatabaseClock clock, TrafficCounter trafficCounter) {
        this.trafficCounter = trafficCounter;
        this.producers = producers;
        this.database = database;
        this.clock = clock;
        List<CloudEventsProducer> senders = producers.cloudEventsProducers().stream()
                .filter(CloudEventsProducer::hasCredentials)
                .toList();
        this.cloudEventsSender = senders.size() == 1 ? senders.getFirst().name() : ANY_CLOUD_EVENTS_PRODUCER;
        for (Producer producer : producers.all()) {
            if (producer.expectEvery() != null) {
                expected.put(producer.name(), producer.expectEvery());
            }
        }
    }

    /**
     * Records an authenticated delivery, whatever its outcome. While no producers are configured, all deliveries are
     * recorded under an empty name.
     */
    public void recordEvent(@Nullable String producer) {
        if (producer == null) {
            if (producers.names().isEmpty()) {
                events.put("", clock.instant());
            }
        } else if (producers.names().contains(producer)) {
            events.put(producer, clock.instant());
            if (cloudEventsSender.equals(ANY_CLOUD_EVENTS_PRODUCER) && !producers.isProvider(producer)) {
                events.put(ANY_CLOUD_EVENTS_PRODUCER, clock.instant());
            }
        }
    }

    /**
     * Notes a request with a wrong signature or token.
     *
     * @param provider null for a delivery of CloudEvents
     */
    public void recordWrongCredentials(@Nullable String provider) {
        String producer = Objects.toString(provider, cloudEventsSender);
        unauthorized.merge(producer, Requests.one(clock.instant()), Requests::plus);
        trafficCounter.add(Measure.UNAUTHORIZED, producer, 1);
    }

    /** Notes whether a request to the URL of a tenant, whom the application knows, had a valid signature. */
    public void recordRequestOfTenant(String provider, String tenant, boolean isValid) {
        if (isValid) {
            validOfTenants.put(nameOf(provider, tenant), clock.instant());
        } else {
            wrongOfTenants.merge(nameOf(provider, tenant), Requests.one(clock.instant()), Requests::plus);
        }
    }

    /** The name in the producer table. The tenant is empty for the producer as a whole. */
    public static String nameOf(String producer, String tenant) {
        return tenant.isEmpty() ? producer : producer + "/" + tenant;
    }

    /**
     * Records a delivery that was not stored. {@code from} and {@code until} are the start and the end of its request.
     */
    public void recordGap(String producer, GapCause cause, Instant from, Instant until) {
        dropped.merge(producer, new Dropped(new Requests(1, from, until), Set.of(cause.name())), Dropped::plus);
    }

    /** Stores that Kafka has removed this many records before they were read. Returns after the commit. */
    public void storeRemovedRecords(String topic, long count) {
        Instant now = clock.instant();
        var removed = new Dropped(new Requests(count, now, now), Set.of(GapCause.REMOVED_BY_KAFKA.name()));
        database.runInWriteTransaction(() -> store(lock(TOPIC_PREFIX + topic).withDropped(removed)));
    }

    /** Whether the producer's requests keep failing authentication, on any instance. It reads one row. */
    public boolean isSecretWrong(String producer) {
        return select("where name = ?", producer).stream().anyMatch(ProducerState::isSecretWrong);
    }

    /** The names of the producers that were {@linkplain #register registered}, or have ever sent a request. */
    public Set<String> findKnownNames() {
        return findAll().stream().map(ProducerState::name).collect(Collectors.toSet());
    }

    /** Remembers that a producer has been configured, even if it never sends a request. */
    public void register(String producer) {
        database.runInWriteTransaction(() -> lock(producer));
    }

    /**
     * When each producer last sent an authenticated delivery, whatever its outcome. Includes the deliveries that this
     * instance has not written to the database yet.
     */
    public Map<String, Instant> findLastEvents() {
        Map<String, Instant> last = new HashMap<>(events);
        findAll().stream()
                .filter(state -> state.lastEventAt().isAfter(Instant.EPOCH))
                .forEach(state ->
                        last.merge(state.name(), state.lastEventAt(), BinaryOperator.maxBy(Instant::compareTo)));
        return last;
    }

    /** The periods whose events the producer must redeliver, at most one for each kind of incident. */
    public List<Gap> findGaps(String producer) {
        return select("where name = ?", producer).stream()
                .flatMap(state -> state.gaps().stream())
                .toList();
    }

    /**
     * Records that the events that were missed during a {@link Gap} have been redelivered, which closes its incident.
     *
     * @return false if the gap has grown or was closed since it was read
     */
    public boolean closeGap(Gap gap) {
        return database.inWriteTransaction(() -> {
            ProducerState state = lock(gap.producer());
            boolean isUnchanged = state.gaps().contains(gap);
            if (isUnchanged) {
                store(state.without(gap));
            }
            return isUnchanged;
        });
    }

    private List<ProducerState> select(String condition, Object... values) {
        String select = """
                select name, created_at, last_event_at, expect_every_seconds, expected_until,
                    failure_count, failure_from, failure_until, gap_count, gap_from, gap_until, gap_causes,

                    mismatch_count, mismatch_from, mismatch_until, mismatch_after, mismatch_confirmed
                from event_receipts_producer\s""";
        return database.shared().jdbc().query(select + condition, ProducerState::read, values);
    }

    /** All producers, and those tenants that have had wrong signatures. */
    List<ProducerState> findAll() {
        return select("where name not like '%/%' or mismatch_count > 0 order by name");
    }

    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.SECONDS, scheduler = Schedulers.URGENT)
    public synchronized void run() {
        collectTenants();
        Stream.of(events, unauthorized, dropped)
                .flatMap(noted -> noted.keySet().stream())
                .collect(Collectors.toSet())
                .forEach(this::write);
        renewExpectations();
    }

    /**
     * Gives each tenant a row at its first valid request, and passes on the activity of those that have a row and wrong
     * signatures. So strangers cannot add rows, and any number of healthy tenants costs one statement.
     */
    private void collectTenants() {
        Map<String, Instant> valid = drain(validOfTenants);
        Map<String, Requests> wrong = drain(wrongOfTenants);
        List<String> names =
                Stream.concat(valid.keySet().stream(), wrong.keySet().stream()).toList();
        if (names.isEmpty()) {
            return;
        }
        Map<String, ProducerState> known = select("where name = any(?)", SqlValues.array(String.class, names)).stream()
                .collect(Collectors.toMap(ProducerState::name, state -> state));
        List<String> added =
                valid.keySet().stream().filter(name -> !known.containsKey(name)).toList();
        if (!added.isEmpty()) {
            database.runInWriteTransaction(() -> insertMissing(added));
        }
        wrong.keySet().removeIf(name -> !known.containsKey(name) && !valid.containsKey(name));
        wrong.forEach((name, requests) -> unauthorized.merge(name, requests, Requests::plus));
        valid.forEach((name, time) -> {
            ProducerState state = known.get(name);
            if (wrong.containsKey(name)
                    || (state != null && state.mismatch().requests().count() > 0)) {
                events.put(name, time);
            }
        });
    }

    private static <V> Map<String, V> drain(Map<String, V> noted) {
        Map<String, V> taken = new TreeMap<>();
        noted.keySet().forEach(name -> taken.put(name, noted.remove(name)));
        return taken;
    }

    @Override
    public void close() {
        run();
    }

    /** Adds a producer's noted activity to its row. If that fails, the activity is kept for the next run. */
    private void write(String producer) {
        Instant event = events.get(producer);
        Requests failures = Objects.requireNonNullElse(unauthorized.remove(producer), Requests.NONE);
        Dropped lost = Objects.requireNonNullElse(dropped.remove(producer), Dropped.NONE);
        try {
            database.runInWriteTransaction(() -> {
                ProducerState before = lock(producer).withDropped(lost);
                store(
                        event != null && event.isBefore(failures.last())
                                ? before.withEvent(event).withFailures(failures)
                                : before.withFailures(failures).withEvent(event));
            });
        } catch (RuntimeException e) {
            unauthorized.merge(producer, failures, Requests::plus);
            dropped.merge(producer, lost, Dropped::plus);
            throw e;
        }
        if (event != null) {
            events.remove(producer, event);
        }
    }

    /** Locks and returns the producer's row, and inserts it first if it is missing. */
    private ProducerState lock(String producer) {
        List<ProducerState> found = select("where name = ? for update", producer);
        if (!found.isEmpty()) {
            return found.getFirst();
        }
        insertMissing(List.of(producer));
        return lock(producer);
    }

    private void insertMissing(List<String> names) {
        var now = SqlValues.timestamp(clock.instant());
        database.shared()
                .insertMissing(
                        "insert into event_receipts_producer (name, created_at) values (?, ?)",
                        "name",
                        names.stream()
                                .<@Nullable Object[]>map(name -> new Object[] {name, now})
                                .toList());
    }

    private void store(ProducerState state) {
        String update = """
                update event_receipts_producer set last_event_at = ?, failure_count = ?, failure_from = ?,
                    failure_until = ?, gap_count = ?, gap_from = ?, gap_until = ?, gap_causes = ?, mismatch_count = ?,
                    mismatch_from = ?, mismatch_until = ?, mismatch_after = ?, mismatch_confirmed = ?
                where name = ?""";
        database.shared()
                .jdbc()
                .update(
                        update,
                        SqlValues.timestamp(state.lastEventAt()),
                        state.failures().count(),
                        SqlValues.timestamp(state.failures().first()),
                        SqlValues.timestamp(state.failures().last()),
                        state.gap().requests().count(),
                        SqlValues.timestamp(state.gap().requests().first()),
                        SqlValues.timestamp(state.gap().requests().last()),
                        state.gap().causesAsText(),
                        state.mismatch().requests().count(),
                        SqlValues.timestamp(state.mismatch().requests().first()),
                        SqlValues.timestamp(state.mismatch().requests().last()),
                        SqlValues.timestamp(state.mismatch().after()),
                        state.mismatch().isConfirmed(),
                        state.name());
    }

    private void renewExpectations() {
        Instant now = clock.instant();
        if (now.isAfter(renewAt)) {
            String update =
                    "update event_receipts_producer set expect_every_seconds = ?, expected_until = ? where name = ?";
            expected.forEach((producer, every) -> database.runInWriteTransaction(() -> {
                lock(producer);
                database.shared()
                        .jdbc()
                        .update(update, every.toSeconds(), SqlValues.timestamp(now.plus(LEASE)), producer);
            }));
            renewAt = now.plus(LEASE.dividedBy(3));
        }
    }
}
