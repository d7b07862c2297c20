package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A PostgreSQL server whose commits wait for a standby, which then takes over. */
class FailoverFaultTests {

    private static final Duration MAX_OUTAGE = Duration.ofSeconds(40);

    @TempDir
    Path directory;

    private final Random random = Scale.random();
    private final int events = Scale.of(5_000);
    private final List<String> mailedEvents = new CopyOnWriteArrayList<>();
    private WebServer target;
    private WebServer mailer;
    private Database primary;
    private Database standby;
    private PackagedReceiver receiver;
    private Producers producers;

    @BeforeEach
    void start() throws Exception {
        target = new WebServer(WebServer.answer(204));
        Files.writeString(Files.createDirectory(directory.resolve("contracts")).resolve("orders.yaml"), """
                id: orders@1
                types: [%s]
                result-version: 1
                accepts: [{ version: 1 }]
                reads: [{ field: status, type: string }]
                deliver-to: target
                """.formatted(
                        ReceiverClient.TYPE));
        mailer = new WebServer(exchange -> {
            mailedEvents.add(exchange.getRequestHeaders().getFirst("ce-id"));
            WebServer.answer(204).handle(exchange);
        });
        Files.writeString(directory.resolve("contracts/mail.yaml"), "{ id: mail, types: [mail], deliver-to: mailer }");
        primary = new Database(directory.resolve("primary"));
        standby = primary.startStandby(directory.resolve("standby"));
        Map<String, String> environment = new HashMap<>(Database.environment(primary.port()));
        environment.put(
                "SPRING_DATASOURCE_URL",
                "jdbc:postgresql://127.0.0.1:%d,127.0.0.1:%d/postgres?targetServerType=primary"
                        .formatted(primary.port(), standby.port()));
        environment.put("EVENTRECEIPTS_TARGETS_TARGET_URL", target.url());
        environment.put("EVENTRECEIPTS_TARGETS_TARGET_IDEMPOTENT", "true");
        environment.put("EVENTRECEIPTS_TARGETS_MAILER_URL", mailer.url());
        environment.put("EVENTRECEIPTS_TARGETS_MAILER_IDEMPOTENT", "false");
        receiver = PackagedReceiver.start(directory, environment);
        producers = new Producers(attempt -> receiver.client());
    }

    @AfterEach
    void stop() throws IOException {
        receiver.close();
        standby.close();
        primary.close();
        target.close();
        mailer.close();
    }

    @Test
    void killedPrimaryLosesNothing() throws Exception {
        failOverDuringDeliveries(events / 3, () -> primary.signal("KILL"));
    }

    @Test
    void everyPartRecoversFromAFrozenPrimary() throws Exception {
        failOverDuringDeliveries(events / 3, () -> primary.signal("STOP"));
        primary.signal("KILL");
    }

    @Test
    void settingsThatLoseCommitsDoNotApply() throws Exception {
        primary.jdbc().sql("alter role postgres set synchronous_commit = off").update();
        primary.jdbc()
                .sql("alter role postgres set client_min_messages = error")
                .update();
        primary.jdbc().sql("""
                        select pg_terminate_backend(pid) from pg_stat_activity
                        where usename = 'postgres' and backend_type = 'client backend' and pid <> pg_backend_pid()""").query().listOfRows();

        commitThatNoStandbyHasConfirmedIsNotAcknowledged();
    }

    @Test
    void commitThatNoStandbyHasConfirmedIsNotAcknowledged() throws Exception {
        producers.deliver(Producers.events("before", events, random));
        standby.stop();
        Producers.Event unconfirmed = new Producers.Event("unconfirmed", "paid");
        for (int i = 0; i < 3; i++) { // from the second on, the event is there
            assertThat(send(unconfirmed)).isEqualTo(Producers.UNAVAILABLE);
        }
        assertThat(receiver.client()
                        .binary("rejected", ReceiverClient.data(9, "paid"))
                        .line())
                .isEqualTo(Producers.UNAVAILABLE);
        await().atMost(MAX_OUTAGE).until(() -> !isReady());

        // early, because each delivery waits for the standby until its timeout
        failOverDuringDeliveries(30, () -> {
            primary.signal("KILL");
            standby.restart();
        });
    }

    /** The standby does not know such a lease, so it would let the message be sent again, without an incident. */
    @Test
    void messageIsNotSentUnderALeaseThatNoStandbyHasConfirmed() throws Exception {
        ReceiverClient client = receiver.client();
        EventBuilder event = EventBuilder.order().type("mail");
        assertThat(client.postJson("/consumers/mail/pause", "{}").status()).isEqualTo(200);
        assertThat(client.post("/events", event.headers(), ReceiverClient.data(1, "paid"))
                        .status())
                .isEqualTo(201);

        standby.stop();
        primary.jdbc()
                .sql("set synchronous_commit = local; update event_receipts_pause set paused = false")
                .update();
        Set<UUID> leases = new HashSet<>();
        await().until(
                        () -> { // A second lease shows that the worker has given up the first one.
                            cancelWaitsForStandby();
                            leases.addAll(primary.jdbc()
                                    .sql("select lease from event_receipts_outbox where state = 'sending'")
                                    .query(UUID.class)
                                    .list());
                            return leases.size() > 1 || !mailedEvents.isEmpty();
                        });

        primary.signal("KILL");
        standby.restart();
        standby.promote();
        standby.jdbc().sql("update event_receipts_pause set paused = false").update();
        awaitThatEverythingWorks();

        assertThat(mailedEvents).containsExactly(event.headers().get("ce-id"));
    }

    /** Each of these commits then takes effect on the primary alone. */
    private void cancelWaitsForStandby() {
        primary.jdbc()
                .sql("select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'")
                .query()
                .listOfRows();
    }

    @Test
    void nothingIsAcknowledgedWhileFsyncIsOff() throws Exception {
        Producers.Event before = new Producers.Event("before", "paid");
        Producers.Event during = new Producers.Event("during", "paid");
        producers.deliver(List.of(before));

        primary.restartWithFsync("off");

        await().atMost(MAX_OUTAGE)
                .until(() -> receiver.client().get("/console").text().contains("fsync is off"));
        assertThat(isReady()).isFalse();
        assertThat(List.of(send(before), send(during))).containsOnly(Producers.UNAVAILABLE);
        primary.restartWithFsync("on");
        producers.deliver(List.of(during));
        producers.assertThatTablesAgree("fsync off", primary.jdbc());
    }

    @Test
    void readinessFailsWhileOnlyTheOutboxCannotWork() {
        primary.jdbc()
                .sql("alter table event_receipts_outbox rename due_at to hidden")
                .update();
        await().atMost(MAX_OUTAGE).until(() -> !isReady());

        primary.jdbc()
                .sql("alter table event_receipts_outbox rename hidden to due_at")
                .update();
        await().atMost(MAX_OUTAGE).until(this::isReady);
    }

    private String send(Producers.Event event) {
        return receiver.client()
                .binary(event.id(), ReceiverClient.data(1, event.status()))
                .line();
    }

    private interface Fault {
        void happen() throws Exception;
    }

    /** The standby takes over after so many deliveries. */
    private void failOverDuringDeliveries(int deliveries, Fault fault) throws Exception {
        CompletableFuture<Duration> outage = new CompletableFuture<>();
        producers.deliver(Producers.events("during", events, random), attempts -> {
            outage.getNow(null); // throws if the failover has failed, which would look like an instance that stays down
            if (attempts == deliveries) {
                CompletableFuture.runAsync(() -> {
                    try {
                        fault.happen();
                        standby.promote();
                        long start = System.nanoTime();
                        awaitThatEverythingWorks();
                        outage.complete(Duration.ofNanos(System.nanoTime() - start));
                    } catch (Throwable e) {
                        outage.completeExceptionally(e);
                    }
                });
            }
        });
        System.out.println("Everything works again after " + outage.get());
        assertThat(outage.get()).isLessThan(MAX_OUTAGE);
        producers.assertThatTablesAgree("failover", standby.jdbc());
    }

    private void awaitThatEverythingWorks() throws InterruptedException {
        producers.deliver(Producers.events("after", 1, random));
        await().atMost(MAX_OUTAGE).until(() -> {
            int status = status("/receipts");
            assertThat(status).isNotEqualTo(500);
            return status == 200;
        });
        await().atMost(MAX_OUTAGE).until(this::isReady);
        await().atMost(MAX_OUTAGE)
                .until(() -> standby.jdbc()
                        .sql("select count(*) from event_receipts_outbox where state <> 'confirmed'")
                        .query(Long.class)
                        .single()
                        .equals(0L));
    }

    private boolean isReady() {
        return status("/actuator/health/readiness") == 200;
    }

    private int status(String path) {
        try {
            return receiver.client().get(path).status();
        } catch (UncheckedIOException e) {
            return 0;
        }
    }
}
