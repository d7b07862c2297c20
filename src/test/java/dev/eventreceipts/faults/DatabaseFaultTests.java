package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.faults.Producers.Event;
import dev.eventreceipts.faults.Proxy.Network;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A database that crashes, does not tell whether it has committed, or cannot be reached. */
class DatabaseFaultTests {

    @TempDir
    Path directory;

    private final Random random = Scale.random();
    private Database database;
    private Proxy proxy;
    private TwoInstances instances;
    private Producers producers;

    @BeforeEach
    void start() throws IOException {
        database = new Database(directory.resolve("postgres"));
        proxy = new Proxy(database.port());
        instances = new TwoInstances(directory, Database.environment(proxy.port()));
        producers = new Producers(instances::next);
    }

    @AfterEach
    void stop() throws IOException {
        instances.close();
        proxy.close();
        database.close();
    }

    @Test
    void crashesLoseAndDuplicateNothing() throws Exception {
        int crashes = Scale.of(10);
        for (int i = 0; i < crashes; i++) {
            int when = 100 + random.nextInt(600);
            CountDownLatch reached = new CountDownLatch(1);
            CompletableFuture<Void> crash = CompletableFuture.runAsync(() -> {
                try {
                    reached.await();
                    database.crash();
                } catch (IOException | InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            });
            producers.deliver(Producers.events("crash-" + i, 1_000, random), attempts -> {
                crash.getNow(null); // throws if the database has not started again
                if (attempts == when) {
                    reached.countDown();
                }
            });
            crash.join();
        }
        producers.assertThatTablesAgree(crashes + " crashes of PostgreSQL", database.jdbc());
        assertThat(producers.counted(Producers.CUT)).isZero();
    }

    @Test
    void retryFindsWhatAnUnknownCommitHasRecorded() throws Exception {
        int commits = Scale.of(500);
        List<Event> events = Producers.events("commit", 10 * commits, random);
        producers.deliver(events, attempts -> {
            if (attempts % 5 == 0 && attempts / 5 <= commits) {
                proxy.swallowCommit();
            }
        });
        producers.assertThatTablesAgree(proxy.swallowed() + " unknown commits", database.jdbc());
        assertThat(proxy.swallowed()).isPositive();
        assertThat(producers.counted(Producers.UNAVAILABLE)).isGreaterThanOrEqualTo(proxy.swallowed());
        assertThat(producers.counted("201 effect-recorded")).isLessThan(events.size());
        assertThat(producers.counted(Producers.CUT)).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"CUT", "SILENT"})
    void outageIsAnsweredInTimeAndEndsAtOnce(Network outage) throws Exception {
        int seconds = Scale.of(30);
        producers.deliver(Producers.events("before", 2_000, random));

        proxy.set(outage);
        CompletableFuture<Void> end = CompletableFuture.runAsync(
                () -> proxy.set(Network.UP), CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS));
        producers.deliver(Producers.events("outage", 200, random));
        assertThat(end).as("nothing is recorded before the outage has ended").isDone();
        Thread.sleep(5_000); // This is the assertion's limit: five seconds after the outage, no request may get 503.
        int unavailable = producers.counted(Producers.UNAVAILABLE);
        producers.deliver(Producers.events("after", 2_000, random));

        producers.assertThatTablesAgree("network %s for %d s".formatted(outage, seconds), database.jdbc());
        assertThat(producers.slowest()).isLessThan(Duration.ofSeconds(5));
        assertThat(producers.counted(Producers.UNAVAILABLE)).isEqualTo(unavailable);
    }
}
