package dev.eventreceipts.core.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.ledger.GroupQueue.Pending;
import dev.eventreceipts.support.database.DatabaseUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

class GroupQueueTests {

    private GroupQueue queue = new GroupQueue(GroupQueue.HELD_UP_AFTER);

    @AfterEach
    void close() {
        queue.close();
    }

    @Test
    void anotherWriterTakesOverEachTimeThatOneIsHeldUp() throws Exception {
        BlockingQueue<CompletableFuture<?>> locks = new LinkedBlockingQueue<>();
        startWriters(2, group -> Optional.ofNullable(locks.poll()).ifPresent(CompletableFuture::join));
        for (int round = 0; round < 4; round++) {
            CompletableFuture<Void> lock = new CompletableFuture<>();
            locks.add(lock);
            var heldUp = CompletableFuture.supplyAsync(this::submit);
            await().until(locks::isEmpty);

            assertThat(queue.submitAndWait(List.of(), ReceiptRepository.TIMEOUT))
                    .isEmpty();
            assertThat(heldUp).isNotDone();

            lock.complete(null);
            assertThat(heldUp.get()).isEmpty();
        }
    }

    /** Each group stops after its insert, as it would at a locked receipt. No group ever counts as held up. */
    @Test
    void nextGroupBeginsAfterTheInsertButOnlyTwoGroupsOverlap() {
        queue = new GroupQueue(Duration.ofDays(1));
        BlockingQueue<CompletableFuture<?>> locks = new LinkedBlockingQueue<>();
        List<Thread> writers = startWriters(4, group -> {
            var lock = new CompletableFuture<>();
            queue.letNextGroupBegin();
            locks.add(lock);
            lock.join();
        });
        for (int begun = 1; begun <= 2; begun++) {
            new Thread(this::submit).start();
            await().until(locks::size, Predicate.isEqual(begun));
        }

        new Thread(this::submit).start();

        await().until(() -> writers.stream().anyMatch(writer -> writer.getState() == Thread.State.TIMED_WAITING));
        assertThat(locks).hasSize(2);
        locks.remove().complete(null);
        await().until(locks::size, Predicate.isEqual(2));
        locks.forEach(lock -> lock.complete(null));
    }

    @Test
    void deliveriesThatWaitTogetherShareAGroupAndOneThatHasTimedOutIsNotWritten() {
        List<Thread> waiting = List.of(new Thread(this::submit), new Thread(this::submit));
        waiting.forEach(Thread::start);
        await().until(() -> waiting.stream().allMatch(thread -> thread.getState() == Thread.State.TIMED_WAITING));
        assertThatExceptionOfType(DatabaseUnavailableException.class)
                .isThrownBy(() -> queue.submitAndWait(List.of(), Duration.ZERO))
                .matches(DatabaseUnavailableException::isOverloaded);
        queue.close();

        List<Pending> group = queue.awaitGroup();
        complete(group);

        assertThat(group).hasSize(2);
        assertThat(queue.awaitGroup()).isEmpty();
    }

    @Test
    void eachOfManyDeliveriesIsWrittenOnce() {
        Queue<Pending> written = new ConcurrentLinkedQueue<>();
        startWriters(4, written::addAll);
        try (SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor()) {
            threads.setVirtualThreads(true);
            Runnable sender = () -> IntStream.range(0, 200).forEach(i -> submit());

            Stream.generate(() -> threads.submitCompletable(sender))
                    .limit(64)
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        assertThat(Set.copyOf(written)).hasSize(64 * 200).hasSameSizeAs(written);
    }

    private List<RecordingResult> submit() {
        return queue.submitAndWait(List.of(), Duration.ofMinutes(1));
    }

    private List<Thread> startWriters(int count, Consumer<List<Pending>> write) {
        Runnable writer = () -> {
            for (var group = queue.awaitGroup(); !group.isEmpty(); group = queue.awaitGroup()) {
                write.accept(group);
                complete(group);
            }
        };
        List<Thread> writers =
                Stream.generate(() -> new Thread(writer)).limit(count).toList();
        writers.forEach(Thread::start);
        return writers;
    }

    private static void complete(List<Pending> group) {
        group.forEach(pending -> pending.results.complete(List.of()));
    }
}
