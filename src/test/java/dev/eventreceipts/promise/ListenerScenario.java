package dev.eventreceipts.promise;

import static dev.eventreceipts.fixtures.AwaitDefaults.BEFORE_LEASE_EXPIRES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.RateLimitedException;
import dev.eventreceipts.RetryLaterException;
import dev.eventreceipts.TenantSecrets;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.provider.OutgoingWebhook;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.outbound.listener.StripeEvents;
import io.cloudevents.CloudEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.springframework.boot.ApplicationRunner;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.security.crypto.bcrypt.BCrypt;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The promise for listeners, tenants and releases. Each acknowledged event must have its effect exactly once in each
 * listener that subscribes to it. Two tenants use the same event ids, and must not affect each other. A release that
 * fails before it is ready must change nothing. The releases differ in which listeners have batches, and the second
 * release has a listener with one method for each version. Stripe sends each event in both versions, as it does during
 * an upgrade.
 */
final class ListenerScenario implements AutoCloseable {

    private static final ProviderDefinition STRIPE = ProviderDefinition.valueOf("stripe");
    private static final List<String> TENANTS = List.of("acme", "globex");
    private static final String PAID = "invoice.paid";
    private static final String VOIDED = "invoice.voided";
    private static final List<String> VERSIONS = List.of(StripeEvents.ACACIA, StripeEvents.BASIL);

    /** A batch of five would always fail. */
    private static final String BATCH_SIZE = "3";

    private record Event(String tenant, int number) {

        String id() {
            return "evt_" + number;
        }

        String type() {
            return number % 2 == 0 ? PAID : VOIDED;
        }
    }

    record Effect(String listener, String tenant, String event) {}

    /**
     * What all listeners do. Every fifth call fails after its write, so that an operator must retry it. A few others
     * are postponed.
     */
    static class Effects {

        private final JdbcTemplate jdbc;

        Effects(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        void add(String listener, CloudEvent event) {
            // Separate statements, because Citus would evaluate these functions on different nodes.
            Long transaction = jdbc.queryForObject("select txid_current()", Long.class);
            String insert = "insert into effect values (?, ?, ?, ?, ?)";
            boolean isFirstRelease = this instanceof FirstRelease;
            jdbc.update(insert, listener, event.getExtension("tenant"), event.getId(), transaction, isFirstRelease);
            long call = Objects.requireNonNull(jdbc.queryForObject("select nextval('calls')", Long.class));
            if (call % 23 == 0) {
                throw call % 2 == 0 ? new RateLimitedException(Duration.ZERO) : new RetryLaterException(Duration.ZERO);
            }
            if (call % 5 == 0) {
                String isBatch = "select count(*) > 1 from effect where transaction_id = ?";
                if (jdbc.queryForObject(isBatch, Boolean.class, transaction)) {
                    jdbc.execute("select nextval('failed_batches')"); // A sequence is not rolled back.
                }
                throw new NonRetryableEventException("Not this time");
            }
        }
    }

    static class FirstRelease extends Effects {

        FirstRelease(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @WebhookListener(
                id = "book",
                from = "stripe",
                type = {PAID, VOIDED},
                versions = "*",
                key = "subject")
        void book(CloudEvent event) {
            add("book", event);
        }

        @WebhookListener(
                id = "mail",
                from = "stripe",
                type = PAID,
                versions = "*",
                when = "tenant=acme",
                batchSize = BATCH_SIZE)
        void mail(List<CloudEvent> events) {
            events.forEach(event -> add("mail", event));
        }
    }

    /** It has lost a type, and has the wrong condition. */
    static class BrokenRelease extends Effects {

        BrokenRelease(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @WebhookListener(id = "book", from = "stripe", type = PAID, versions = "*", key = "subject")
        void book(CloudEvent event) {
            add("book of the broken release", event);
        }

        @WebhookListener(id = "mail", from = "stripe", type = PAID, versions = "*", when = "tenant=globex")
        void mail(CloudEvent event) {
            add("mail of the broken release", event);
        }
    }

    static class SecondRelease extends Effects {

        SecondRelease(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @WebhookListener(
                id = "book",
                from = "stripe",
                type = {PAID, VOIDED},
                versions = "*",
                key = "subject",
                batchSize = BATCH_SIZE,
                resultVersion = "2")
        void book(List<CloudEvent> events) {
            events.forEach(event -> add("book", event));
        }

        @WebhookListener(id = "mail", from = "stripe", type = PAID, versions = "*.acacia", when = "tenant=acme")
        void mailAcacia(CloudEvent event) {
            mail(event, StripeEvents.ACACIA);
        }

        @WebhookListener(id = "mail", from = "stripe", type = PAID, versions = "*.basil", when = "tenant=acme")
        void mailBasil(CloudEvent event) {
            mail(event, StripeEvents.BASIL);
        }

        private void mail(CloudEvent event, String versionOfMethod) {
            boolean isRightMethod = versionOfMethod.equals(event.getExtension(ValidEvent.SCHEMA_VERSION));
            add(isRightMethod ? "mail" : "mail by the method for another version", event);
        }

        @WebhookListener(id = "refund", from = "stripe", type = VOIDED, versions = "*")
        void refund(CloudEvent event) {
            add("refund", event);
        }
    }

    // The model: which events each listener gets, what was acknowledged and not erased, and what must have happened.
    private final SortedMap<String, Predicate<Event>> listeners = new TreeMap<>();
    private final List<Event> stored = new ArrayList<>();
    private final Set<Event> erased = new HashSet<>();
    private final Set<Effect> expected = new HashSet<>();

    private final List<Runnable> operations =
            List.of(this::forge, this::forge, this::replay, this::erase, this::pause, this::processAgain);
    private final List<RunningReceiver> instances = new ArrayList<>();
    private final String database;
    private final JdbcTemplate jdbc;
    private final Random random;
    private int deliveries;

    ListenerScenario(String database, Random random) {
        this.database = database;
        this.jdbc = new JdbcTemplate(new DriverManagerDataSource(database, "postgres", "postgres"));
        this.random = random;
        jdbc.execute("""
                create table effect (listener text, tenant text, event text, transaction_id bigint, is_first_release boolean);
                create sequence calls;
                create sequence failed_batches""");
        instances.add(start(FirstRelease.class, arguments -> {}));
        listeners.put("book", event -> true);
        listeners.put("mail", event -> event.type().equals(PAID) && event.tenant.equals("acme"));
    }

    /** Delivers a few webhooks, does one random thing, and checks the promise. */
    void step() {
        if (random.nextBoolean()) {
            deliverBacklog();
        } else {
            deliver(6);
        }
        pick(operations).run();
        finishMessages();
        assertThat(jdbc.query("select * from effect", DataClassRowMapper.newInstance(Effect.class)))
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    /** Chance decides which events share a transaction, so a run may need further steps to cover both outcomes. */
    void stepUntilBatchesHaveCommittedAndFailed() {
        for (int i = 0; i < 50 && !(hasCommittedBatch() && hasFailedBatch()); i++) {
            step();
        }
        assertThat(hasCommittedBatch()).as("Events were committed together").isTrue();
        assertThat(hasFailedBatch())
                .as("A bad event has rolled back a good one")
                .isTrue();
    }

    private boolean hasCommittedBatch() {
        return jdbc.queryForObject("select count(*) > count(distinct transaction_id) from effect", Boolean.class);
    }

    private boolean hasFailedBatch() {
        return jdbc.queryForObject("select is_called from failed_batches", Boolean.class);
    }

    /** Starts a release that crashes in its last step before it would be ready. The model does not change. */
    void failRelease(Runnable meanwhile) {
        RuntimeException crash = new IllegalStateException("The release has crashed");
        assertThatThrownBy(() -> start(BrokenRelease.class, arguments -> {
                    meanwhile.run();
                    throw crash;
                }))
                .isSameAs(crash);
    }

    /** Starts a release with another listener, and two methods for mail. For a while, both releases get deliveries. */
    void rollOutRelease(Runnable meanwhile) {
        instances.add(start(SecondRelease.class, arguments -> {}));
        listeners.put("refund", event -> event.type().equals(VOIDED));
        meanwhile.run();
        instances.remove(0).close();
    }

    private RunningReceiver start(Class<?> release, ApplicationRunner beforeReady) {
        return RunningReceiver.start(
                database,
                application -> {
                    application.registerBean(release);
                    application.registerBean(ApplicationRunner.class, () -> beforeReady);
                    application.registerBean(
                            TenantSecrets.class, () -> (producer, tenant) -> List.of(secretOf(tenant)));
                },
                "--event-receipts.producers.stripe.tenants=true",
                "--event-receipts.operators.ada.role=admin",
                "--event-receipts.operators.ada.password=" + BCrypt.hashpw("secret", BCrypt.gensalt(4)));
    }

    /** Blocks the listeners meanwhile, because only waiting events form a batch. */
    private void deliverBacklog() {
        new TransactionTemplate(new JdbcTransactionManager(jdbc.getDataSource())).executeWithoutResult(status -> {
            jdbc.execute("lock table effect");
            deliver(12);
        });
    }

    private void deliver(int count) {
        for (int i = 0; i < count; i++) {
            deliver();
        }
    }

    private void deliver() {
        Event event = randomEvent();
        deliveries++;

        Response response = post(event, event.tenant);

        assertThat(response.status()).as(response.text()).isEqualTo(200);
        if (!erased.contains(event)) {
            stored.add(event);
            listeners.keySet().forEach(listener -> expect(listener, event));
        }
    }

    /** A paused listener has no effect while the others go on, and misses nothing. */
    private void pause() {
        finishMessages();
        String listener = pick(List.copyOf(listeners.keySet()));
        String effects = "select count(*) from effect where listener = ?";
        Long before = jdbc.queryForObject(effects, Long.class, listener);
        assertThat(operator().postJson("/consumers/" + listener + "/pause", "").status())
                .isEqualTo(200);

        deliver(6);
        String ofOthers =
                "select 1 from event_receipts_outbox where consumer <> ? and state not in ('confirmed', 'failed')";
        await().until(() -> jdbc.queryForList(ofOthers, listener).isEmpty());

        assertThat(jdbc.queryForObject(effects, Long.class, listener)).isEqualTo(before);
        operator().postJson("/consumers/" + listener + "/resume", "");
    }

    /**
     * Deletes what the first release has booked, and resends its events. That must restore each effect once, or be
     * rejected while that release is active.
     */
    private void processAgain() {
        finishMessages();
        boolean isFixDeployed = listeners.containsKey("refund");
        if (isFixDeployed) {
            String delete =
                    "delete from effect where listener = 'book' and is_first_release and tenant = ? and event = ?";
            stored.forEach(event -> jdbc.update(delete, event.tenant, event.id()));
        }

        Response response = operator()
                .postJson(
                        "/messages/resend?consumer=book&resultVersion=1", "{\"reason\":\"bug\",\"processAgain\":true}");

        assertThat(response.status()).as(response.text()).isEqualTo(isFixDeployed ? 200 : 409);
    }

    /** A tenant signs an event for the other tenant's address. */
    private void forge() {
        Event event = randomEvent();
        String other = TENANTS.get(1 - TENANTS.indexOf(event.tenant));

        assertThat(post(event, other).status()).isEqualTo(401);
    }

    /** Gives a listener the events that it has missed. The others must not have their effect again. */
    private void replay() {
        String listener = pick(List.copyOf(listeners.keySet()));

        runJob("/replays", """
                {"events":{"consumer":"%s"},"rate":10000}""".formatted(listener));

        stored.forEach(event -> expect(listener, event));
    }

    /** The other tenant's event with the same id must still have its effects. */
    private void erase() {
        Event event = randomEvent();
        if (stored.removeIf(event::equals)) {
            finishMessages(); // An erasure dismisses the messages that are not delivered yet.
            String request = """
                    {"source":"urn:webhook:stripe/%s","id":"%s","reason":"asked"}""";
            runJob("/erasures", request.formatted(event.tenant, event.id()));
            erased.add(event);
        }
    }

    private void expect(String listener, Event event) {
        if (listeners.get(listener).test(event)) {
            expected.add(new Effect(listener, event.tenant, event.id()));
        }
    }

    /** One of the latest few ids, so that duplicates are frequent, also between the tenants. */
    private Event randomEvent() {
        return new Event(pick(TENANTS), deliveries / 3 + random.nextInt(4));
    }

    private Response post(Event event, String signer) {
        String body = """
                {"id":"%s","object":"event","type":"%s","api_version":"%s","created":1750000000,
                 "data":{"object":{"id":"in_%s"}}}""".formatted(event.id(), event.type(), pick(VERSIONS), event.number % 3);
        var request = new OutgoingWebhook(STRIPE, "https://hooks.example", Map.of(), body.getBytes(UTF_8));
        request.sign(STRIPE.keys().findSigningKey(secretOf(signer)).orElseThrow(), Instant.now());
        return pick(instances).client().post("/webhooks/stripe/" + event.tenant, request.headers(), request.body());
    }

    private static String secretOf(String tenant) {
        return "whsec_made-up-for-this-test-and-the-tenant-" + tenant;
    }

    private void runJob(String path, String request) {
        Response started = operator().postJson(path, request);
        assertThat(started.status()).as(started.text()).isEqualTo(202);
        await().until(() -> operator().get(started.at("/href")).at("/state").equals("finished"));
    }

    private void finishMessages() {
        String unfinished = "select distinct consumer, state from event_receipts_outbox where state <> 'confirmed'";
        await().atMost(BEFORE_LEASE_EXPIRES).untilAsserted(() -> {
            for (String consumer : jdbc.queryForList(
                    "select distinct consumer from event_receipts_outbox where state = 'failed'", String.class)) {
                operator().postJson("/messages/retry?outcome=failed&consumer=" + consumer, "{\"reason\":\"test\"}");
            }
            assertThat(jdbc.queryForList(unfinished)).isEmpty();
        });
    }

    /** Uses the newest instance, which has all listeners. */
    private ReceiverClient operator() {
        RunningReceiver newest = instances.get(instances.size() - 1);
        return newest.client().asOperator("ada", "secret");
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Override
    public void close() {
        instances.forEach(RunningReceiver::close);
    }
}
