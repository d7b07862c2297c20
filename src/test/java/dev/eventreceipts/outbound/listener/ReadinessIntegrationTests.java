package dev.eventreceipts.outbound.listener;

import static dev.eventreceipts.outbound.listener.StripeEvents.ACACIA;
import static dev.eventreceipts.outbound.listener.StripeEvents.BASIL;
import static dev.eventreceipts.outbound.listener.StripeEvents.subscription;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.InstanceTable;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.outbound.listener.PayloadChangeIntegrationTests.After;
import dev.eventreceipts.outbound.listener.PayloadChangeIntegrationTests.Before;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.support.GenericApplicationContext;

/** A release counts only once it is ready, and a delivery that reaches it earlier misses no consumer. */
@Tag("slow")
class ReadinessIntegrationTests {

    private static final String UPDATED = "customer.subscription.updated";
    private static final String RESUMED = "customer.subscription.resumed";

    @Test
    void releaseThatFailsBeforeItIsReadyChangesNothing() throws GeneralSecurityException {
        String database = PostgresServer.newDatabase();
        try (Deployment old = new Deployment(database, Before.class)) {
            // The release would accept both, the second one with the same declaration but another constructor.
            old.send(subscription(UPDATED, "sub_basil", BASIL));
            old.send(subscription(RESUMED, "sub_trial", BASIL).replace(":\"active\"", ":\"trialing\""));
            List<Map<String, Object>> revisions = readRevisions(old);

            assertThatThrownBy(() -> Deployment.start(database, After.class, release -> {
                        assertThat(readRevisions(old)).isEqualTo(revisions);
                        ReceiverClient.Response early = release.send(subscription(UPDATED, "sub_early", ACACIA));
                        assertThat(early.status()).isEqualTo(503);
                        assertThat(early.reason()).isEqualTo("not-ready");

                        old.send(subscription(UPDATED, "sub_meanwhile", ACACIA));
                        eventually(() -> !readEffects(old).isEmpty());

                        release.bean(ContractRegistry.class).reload();
                        assertThat(old.bean(InstanceTable.class).list()).hasSize(1);
                        throw new IllegalStateException("The release has crashed");
                    }))
                    .hasMessage("The release has crashed");

            assertThat(readRevisions(old)).isEqualTo(revisions);
            assertThat(readEffects(old)).singleElement().asString().contains("sub_meanwhile");
            assertThat(old.operator().get("/audit?operator=deployment").items()).isEmpty();
            assertThat(old.operator().get("/rejections?resolution=open").body().findValuesAsString("subject"))
                    .containsExactlyInAnyOrder("sub_basil", "sub_trial");
        }
    }

    @Test
    void deliveryBeforeTheFirstStartupIsCompleteMissesNoConsumer() throws Exception {
        String database = PostgresServer.newDatabase();
        String event = subscription(UPDATED, "sub_early", ACACIA);
        var early = new AtomicReference<FutureTask<ReceiverClient.Response>>();

        try (Deployment first = Deployment.start(database, Before.class, starting -> {
            assertThat(readRevisions(starting)).isEmpty();
            early.set(new FutureTask<>(() -> starting.send(event)));
            new Thread(early.get()).start();
        })) {
            // On a slow machine, the delivery does not wait long enough, and Stripe has to send it again.
            ReceiverClient.Response response = early.get().get();
            assertThat((response.status() == 503 ? first.send(event) : response).state())
                    .isEqualTo("effect-recorded");
            eventually(() -> readEffects(first).size() == 1);
        }

        try (Deployment restarted = Deployment.start(database, Before.class, starting -> {
            assertThat(starting.send(subscription(UPDATED, "sub_unchanged", ACACIA))
                            .state())
                    .isEqualTo("effect-recorded");
        })) {
            eventually(() -> readEffects(restarted).size() == 2);

            // An instance that only sheds load must not roll the contracts back.
            AvailabilityChangeEvent.publish(restarted.application(), ReadinessState.REFUSING_TRAFFIC);
            restarted.bean(ContractRegistry.class).reload();
            assertThat(restarted
                            .bean(InstanceTable.class)
                            .list()
                            .get(0)
                            .metadata()
                            .declarations())
                    .containsKey("renew");
            AvailabilityChangeEvent.publish(restarted.application(), ReadinessState.ACCEPTING_TRAFFIC);
            restarted.send(subscription(UPDATED, "sub_later", ACACIA));
            eventually(() -> readEffects(restarted).size() == 3);
        }
    }

    @Test
    void onlyTheEndOfTheApplicationsOwnStartupMakesAReleaseReady() {
        try (Deployment ready = Deployment.start(PostgresServer.newDatabase(), Before.class, starting -> {
            try (var child = new GenericApplicationContext(starting.application())) {
                child.refresh();
                child.publishEvent(new ApplicationReadyEvent(new SpringApplication(), new String[0], child, null));
                AvailabilityChangeEvent.publish(child, ReadinessState.ACCEPTING_TRAFFIC);
            }
            assertThat(readRevisions(starting)).as("after a child context").isEmpty();

            AvailabilityChangeEvent.publish(starting.application(), ReadinessState.ACCEPTING_TRAFFIC);
            assertThat(readRevisions(starting)).as("after an early event").isEmpty();
        })) {
            assertThat(readRevisions(ready)).isNotEmpty();
        }
    }

    private static List<Map<String, Object>> readRevisions(Deployment deployment) {
        return deployment
                .database()
                .queryForList("select * from event_receipts_revision order by created_at, consumer");
    }

    private static List<String> readEffects(Deployment deployment) {
        return deployment.database().query("select text from effect", (row, number) -> row.getString(1));
    }

    private static void eventually(Callable<Boolean> condition) {
        await().until(condition);
    }
}
