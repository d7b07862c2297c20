package dev.eventreceipts.promise;

import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import java.io.IOException;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Does random things to a receiver, and checks the promise after each. {@code -Dpromise.seed} repeats a run, and
 * {@code -Dpromise.steps} changes its length.
 */
@Tag("slow")
@Tag("slowest")
class PromiseIntegrationTests {

    private static final int STEPS = Integer.getInteger("promise.steps", 100);

    @Nested
    @Tag("h2")
    class OnH2Tests {

        @Test
        void everyEventIsAccountedFor() {
            run(OnH2.Database.newDatabase());
        }
    }

    @Nested
    class OnPostgresTests {

        @Test
        void everyEventIsAccountedFor() {
            run(PostgresServer.newDatabase());
        }

        @Test
        void everyForwardedWebhookIsAccountedFor() throws IOException {
            long seed = chooseSeed();
            try (var scenario = new WebhookScenario(PostgresServer.newDatabase(), new Random(seed))) {
                for (int step = 1; step <= STEPS / 4; step++) {
                    scenario.step();
                }
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("Failed with -Dpromise.seed=" + seed, e);
            }
        }

        @Test
        void everyEventOfATenantHasItsEffectOnceAcrossReleases() {
            long seed = chooseSeed();
            try (var scenario = new ListenerScenario(PostgresServer.newDatabase(), new Random(seed))) {
                Runnable someSteps = () -> IntStream.range(0, STEPS / 16).forEach(step -> scenario.step());
                someSteps.run();
                scenario.failRelease(someSteps);
                someSteps.run();
                scenario.rollOutRelease(someSteps);
                someSteps.run();
                scenario.stepUntilBatchesHaveCommittedAndFailed();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("Failed with -Dpromise.seed=" + seed, e);
            }
        }
    }

    private static long chooseSeed() {
        long seed = Long.getLong("promise.seed", new Random().nextLong());
        System.out.println("Repeat this run with -Dpromise.seed=" + seed);
        return seed;
    }

    private static void run(String database) {
        long seed = chooseSeed();
        try (Scenario scenario = new Scenario(database, new Random(seed))) {
            try {
                for (int step = 1; step <= STEPS; step++) {
                    if (step % 100 == 50) {
                        scenario.restart();
                    }
                    scenario.step();
                }
                scenario.finishMessages();
            } catch (AssertionError | RuntimeException e) {
                System.out.println(scenario.history());
                throw new AssertionError("Failed with -Dpromise.seed=" + seed + "; the output has the steps", e);
            }
        }
    }
}
