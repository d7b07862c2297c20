package dev.eventreceipts.outbound.listener;

import static dev.eventreceipts.fixtures.AwaitDefaults.BEFORE_LEASE_EXPIRES;
import static dev.eventreceipts.outbound.listener.StripeEvents.BASIL;
import static dev.eventreceipts.outbound.listener.StripeEvents.subscription;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.EventReceipts;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.support.database.DatabaseClock;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

/** A changed id fails startup, and the manual's way to change it handles each event once. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
@Tag("slowest")
class ListenerIdIntegrationTests {

    private static final String TYPE = "customer.subscription.updated";

    /** A constant in a real application, which lies after the rollout. */
    private static volatile Instant cutover = Instant.MAX;

    abstract static class Books {

        @Autowired
        private JdbcTemplate jdbc;

        @Autowired
        private EventReceipts receipts;

        void add(Receipt receipt) {
            jdbc.update("insert into effect values (?)", receipt.eventId() + " by " + receipt.consumer());
        }

        boolean isBeforeCutover(Receipt receipt) {
            return receipts.findByEvent(receipt.source(), receipt.eventId()).stream()
                    .anyMatch(each ->
                            each.consumer().equals("old") && each.recordedAt().isBefore(cutover));
        }
    }

    static class OldId extends Books {

        @WebhookListener(id = "old", type = TYPE, versions = "*")
        void book(Receipt receipt) {
            add(receipt);
        }
    }

    static class BothIds extends Books {

        @WebhookListener(id = "old", type = TYPE, versions = "*")
        void book(Receipt receipt) {
            if (isBeforeCutover(receipt)) {
                add(receipt);
            }
        }

        @WebhookListener(id = "new", type = TYPE, versions = "*")
        void bookAfterCutover(Receipt receipt) {
            if (!isBeforeCutover(receipt)) {
                add(receipt);
            }
        }
    }

    static class NewId extends Books {

        @WebhookListener(id = "new", type = TYPE, versions = "*")
        void bookAfterCutover(Receipt receipt) {
            if (!isBeforeCutover(receipt)) {
                add(receipt);
            }
        }
    }

    @Test
    void newIdFailsStartupUntilTheMethodsConsumerHasEnded() {
        String database = PostgresServer.newDatabase();
        try (Deployment old = new Deployment(database, OldId.class)) {
            // One JVM cannot load two versions of a class, so the database says that the old release had this one.
            old.database().update("update event_receipts_revision set origin = ?", methodOf(NewId.class));

            assertThatThrownBy(() -> new Deployment(database, NewId.class).close())
                    .hasStackTraceContaining("NewId.bookAfterCutover has the id new")
                    .hasStackTraceContaining("Change the id back to old");

            assertThat(old.database().queryForList("select consumer from event_receipts_revision", String.class))
                    .containsExactly("old");
        }

        // A consumer that has ended no longer owns its method.
        new Deployment(database, Object.class, "event-receipts.keep-undeclared-consumers=0s").close();
        try (Deployment next = new Deployment(database, NewId.class)) {
            assertThat(next.operator().get("/consumers").body().findValuesAsString("id"))
                    .containsExactly("new");
        }
    }

    @Test
    void newIdInARenamedClassFailsStartupUnlessTheOldListenerWasRemoved() {
        String database = PostgresServer.newDatabase();
        try (Deployment old = new Deployment(database, OldId.class)) {
            old.database().update("update event_receipts_revision set origin = 'com.acme.Gone.book'");

            assertThatThrownBy(() -> new Deployment(database, NewId.class).close())
                    .hasStackTraceContaining(
                            "The listener new is new, and gets the same events as the active listener old")
                    .hasStackTraceContaining("event-receipts.removed-listeners=old");

            new Deployment(database, NewId.class, "event-receipts.removed-listeners=old").close();
            new Deployment(database, NewId.class).close(); // as in a rollback to a known id
            old.database().update("delete from event_receipts_revision where consumer = 'new'");
            old.operator().postJson("/consumers/old/pause", "{}");
            new Deployment(database, NewId.class).close(); // as in the manual's steps for a removal
            old.operator().postJson("/consumers/old/resume", "{}");
            old.database().update("delete from event_receipts_revision where consumer = 'new'");
            new Deployment(database, BothIds.class).close(); // a moved class beside a new listener
        }
    }

    @Test
    void cutoverHandlesEachEventOnce(CapturedOutput log) throws GeneralSecurityException {
        String database = PostgresServer.newDatabase();
        Deployment first = new Deployment(database, OldId.class);
        first.database().execute("create table effect (text varchar)");
        send(first, "0", "1", "2");

        Deployment second = new Deployment(database, BothIds.class);
        send(first, "1", "3");
        send(second, "4");
        first.close();
        cutover = second.bean(DatabaseClock.class).instant();
        send(second, "3", "5");
        eventually(() -> listUnfinished(second).isEmpty());

        try (Deployment third = new Deployment(database, NewId.class)) {
            send(second, "6");
            second.close();
            send(third, "2", "5", "7");
            third.replay("new");
            eventually(() ->
                    third.application().getBean(EventReceipts.class).findByEvent("urn:webhook:stripe", "evt_0").stream()
                            .anyMatch(receipt -> receipt.consumer().equals("new")));
            eventually(() -> !listUnfinished(third).contains("new"));

            assertThat(third.database().queryForList("select text from effect", String.class))
                    .containsExactlyInAnyOrder(
                            "evt_0 by old",
                            "evt_1 by old",
                            "evt_2 by old",
                            "evt_3 by old",
                            "evt_4 by old",
                            "evt_5 by new",
                            "evt_6 by new",
                            "evt_7 by new");
            eventually(() -> log.getOut().contains("Events of old cannot be delivered"));
            assertThat(log).contains("If you have changed the id", "change the id back");
            // The method has moved without a new revision, and the next startup must compare with its present name.
            assertThat(third.database()
                            .queryForList(
                                    "select origin from event_receipts_revision where consumer = 'new'", String.class))
                    .containsExactly(methodOf(NewId.class));
        }
    }

    @Test
    void secondApplicationWithAListenersIdFailsStartupButWebAndWorkerInstancesWork() throws GeneralSecurityException {
        String database = PostgresServer.newDatabase();
        try (Deployment worker = new Deployment(database, OldId.class, "spring.application.name=billing");
                Deployment web = new Deployment(database, Object.class, "spring.application.name=billing-web")) {
            worker.database().execute("create table effect (text varchar)");
            send(web, "1");
            eventually(() ->
                    !worker.database().queryForList("select 1 from effect").isEmpty());

            assertThatThrownBy(() -> new Deployment(database, OldId.class, "spring.application.name=shipping").close())
                    .hasStackTraceContaining("The application \"billing\" is running")
                    .hasStackTraceContaining("To rename an application");
        }
    }

    @Test
    void renamedApplicationStartsAfterItsInstancesWereKilled() {
        String database = PostgresServer.newDatabase();
        try (Deployment old = new Deployment(database, OldId.class, "spring.application.name=billing")) {
            old.database().execute("create table killed as select * from event_receipts_instance");
            old.database().update("update killed set id = gen_random_uuid(), uses_cache = false");
        }
        try (Deployment web = new Deployment(database, Object.class, "spring.application.name=web")) {
            web.database().update("update killed set expires_at = now() + interval '5 seconds'");
            web.database().update("insert into event_receipts_instance select * from killed");

            try (Deployment renamed = new Deployment(database, OldId.class, "spring.application.name=invoices")) {
                assertThat(renamed.operator().get("/consumers").body().findValuesAsString("id"))
                        .containsExactly("old");
            }
        }
    }

    private static String methodOf(Class<?> listener) {
        return listener.getName() + ".bookAfterCutover";
    }

    private static void send(Deployment deployment, String... ids) throws GeneralSecurityException {
        for (String id : ids) {
            assertThat(deployment.send(subscription(TYPE, id, BASIL)).status()).isEqualTo(200);
        }
    }

    private static List<String> listUnfinished(Deployment deployment) {
        return deployment
                .database()
                .query(
                        "select consumer from event_receipts_outbox where state <> 'confirmed'",
                        (row, number) -> row.getString(1));
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(BEFORE_LEASE_EXPIRES).until(condition);
    }
}
