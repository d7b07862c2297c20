package dev.eventreceipts.simulation;

import static dev.eventreceipts.EventOrder.LATEST;
import static dev.eventreceipts.EventOrder.ONE_AT_A_TIME;
import static dev.eventreceipts.EventOrder.STRICT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.simulation.Cluster.Commit;
import dev.eventreceipts.simulation.OrderModel.Row;
import dev.eventreceipts.simulation.Simulation.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Scripted steps of the simulation. Its model checks each call and each key, as it does for random steps. */
@Tag("slow")
class OrderScenarioIntegrationTests {

    private final Simulation simulation = new Simulation();
    private final OrderModel tracking = simulation.tracking;

    OrderScenarioIntegrationTests() throws IOException {}

    @AfterEach
    void stop() {
        simulation.close();
    }

    @Test
    void eventThatIsRefusedLongAfterTheChangeGetsItsNewKey() {
        run(() -> {
            simulation.plan(tracking, scan(1), List.of(Answer.STAY, Answer.REFUSE));
            simulation.send(scan(1));
            awaitRow(1, "sending");
            simulation.deploy(tracking, Order.byTruck(STRICT));
            simulation.send(scan(2));
            simulation.letPass(Duration.ofSeconds(75));

            assertThat(simulation.client().get("/consumers/tracking").at("/renewal/waitsForAttempt"))
                    .isEqualTo("true");
            assertThat(simulation.client().get("/backlogs").find("/items/0/nextAttemptAt"))
                    .isEmpty();
            assertThat(simulation.client().get("/console/consumer?id=tracking").text())
                    .contains("That waits for an attempt to end")
                    .doesNotContain("healthy");
            await().until(() -> simulation.findIncidents().contains("tracking consumer-stalled"));
            assertThat(simulation.client().get("/incidents").at("/items/0/detail"))
                    .contains("That waits for an attempt to end");

            simulation.rest();

            awaitRow(2, "waiting");
            assertThat(simulation.client().get("/consumers/tracking").find("/renewal"))
                    .isEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"REJECTION", "MESSAGE", "LEASE"})
    void commitDuringTheChangeGetsTheNewKey(Commit commit) {
        run(() -> {
            simulation.plan(tracking, scan(1), List.of(Answer.REFUSE));
            if (commit != Commit.LEASE) {
                simulation.pause(tracking);
            }
            simulation.overlap(
                    commit,
                    () -> {
                        simulation.send(scan(1).inVersion(commit == Commit.REJECTION ? 2 : 1));
                        await().until(() -> commit != Commit.LEASE || simulation.cluster.isDelaying());
                    },
                    () -> simulation.deploy(tracking, Order.byTruck(STRICT)));
            simulation.letPass(Duration.ofSeconds(75));
            simulation.send(scan(2));
            simulation.resume(tracking);
            simulation.rest();

            awaitRow(2, "waiting");
        });
    }

    @Test
    void waitingEventIsNotSupersededAfterTheModeLatestHasEnded() {
        run(() -> {
            for (Order next : List.of(Order.byParcel(ONE_AT_A_TIME), Order.NONE)) {
                int older = next.mode() == null ? 3 : 1;
                simulation.deploy(tracking, Order.byParcel(LATEST));
                simulation.send(scan(older + 1));
                awaitRow(older + 1, "confirmed");
                simulation.pause(tracking);
                simulation.send(scan(older));

                simulation.deploy(tracking, next);
                simulation.check();
                simulation.resume(tracking);
                simulation.rest();

                awaitRow(older, "confirmed");
            }
        });
    }

    @Test
    void dismissedEventIsRetriedUnderItsNewKey() {
        run(() -> {
            simulation.plan(tracking, scan(1), List.of(Answer.REFUSE));
            simulation.send(scan(1));
            simulation.decide(tracking, awaitRow(1, "failed"), "dismiss");
            simulation.deploy(tracking, Order.byTruck(STRICT));
            simulation.send(scan(2));
            simulation.rest();
            simulation.letPass(Duration.ofSeconds(75));

            simulation.decide(tracking, awaitRow(1, "dismissed"), "retry");

            assertThat(awaitRow(1, "confirmed").key())
                    .isEqualTo(awaitRow(2, "confirmed").key());
        });
    }

    @Test
    void renewalKeepsTheIncidentOfARetryingEventOpen() {
        run(() -> {
            simulation.plan(
                    tracking, scan(1), List.of(Answer.FAIL, Answer.FAIL, Answer.FAIL, Answer.FAIL, Answer.FAIL));
            simulation.send(scan(1));
            simulation.rest();
            simulation.letPass(Duration.ofSeconds(20));
            simulation.rest();
            assertThat(simulation.findIncidents()).containsExactly("tracking events-failing");

            simulation.deploy(tracking, Order.byTruck(STRICT));
            simulation.rest();

            assertThat(simulation.findIncidents()).containsExactly("tracking events-failing");
        });
    }

    @Test
    void retryThatWasMovedToAStrictKeyIsAwaitedAlthoughItsCheckIsMissed() {
        run(() -> {
            simulation.deploy(tracking, Order.NONE);
            simulation.plan(tracking, scan(1), List.of(Answer.FAIL));
            simulation.send(scan(1));
            await().until(() -> simulation.cluster.jdbc.update(
                            "update event_receipts_outbox set due_at = now() + interval '1 hour' where state = 'pending' and failures = 1")
                    == 1);
            simulation.deploy(tracking, Order.byTruck(STRICT));
            simulation.rest();

            // The retry is due, but the sequencer does not see its check, as if another transaction had locked it.
            simulation.cluster.jdbc.update("update event_receipts_outbox set due_at = now() where failures = 1");
            simulation.send(scan(2));

            awaitRow(2, "confirmed");
        });
    }

    private void run(Runnable script) {
        simulation.run("the script", script);
    }

    private static Scan scan(int number) {
        return new Scan(number, "urn:north", "p1", "t1", number, number, false, 1, false);
    }

    private Row awaitRow(int number, String state) {
        return await().until(
                        () -> simulation.read(tracking).rows().stream()
                                .filter(row -> row.event().equals("e" + number)
                                        && row.state().equals(state))
                                .toList(),
                        rows -> !rows.isEmpty())
                .getFirst();
    }
}
