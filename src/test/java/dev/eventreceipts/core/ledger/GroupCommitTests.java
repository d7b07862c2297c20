package dev.eventreceipts.core.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.support.database.DatabaseUnavailableException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

class GroupCommitTests {

    @Test
    void anotherWriterTakesOverEachTimeThatOneIsHeldUp() throws Exception {
        BlockingQueue<CompletableFuture<?>> locks = new LinkedBlockingQueue<>();
        try (GroupCommit groups = new GroupCommit(
                2,
                group -> {
                    Optional.ofNullable(locks.poll()).ifPresent(CompletableFuture::join);
                    group.forEach(pending -> pending.outcomes.complete(List.of()));
                },
                thread -> {})) {
            for (int round = 0; round < 4; round++) {
                CompletableFuture<Void> lock = new CompletableFuture<>();
                locks.add(lock);
                var heldUp = CompletableFuture.supplyAsync(() -> groups.record(List.of(), Duration.ofMinutes(1)));
                await().until(locks::isEmpty);

                assertThat(groups.record(List.of(), Ledger.TIMEOUT)).isEmpty();
                assertThat(heldUp).isNotDone();

                lock.complete(null);
                assertThat(heldUp.get()).isEmpty();
            }
        }
    }

    @Test
    void deliveriesThatWaitTogetherShareAGroupAndOneThatHasTimedOutIsNotWritten() {
        CompletableFuture<Void> lock = new CompletableFuture<>();
        BlockingQueue<Integer> groupSizes = new LinkedBlockingQueue<>();
        try (GroupCommit groups = new GroupCommit(
                1,
                group -> {
                    groupSizes.add(group.size());
                    lock.join();
                    group.forEach(pending -> pending.outcomes.complete(List.of()));
                },
                thread -> {})) {
            send(groups);
            await().until(() -> !groupSizes.isEmpty());
            List<Thread> waiting = List.of(send(groups), send(groups));
            await().until(() -> waiting.stream().allMatch(thread -> thread.getState() == Thread.State.TIMED_WAITING));

            assertThatExceptionOfType(DatabaseUnavailableException.class)
                    .isThrownBy(() -> groups.record(List.of(), Duration.ZERO))
                    .matches(DatabaseUnavailableException::isOverloaded);
            lock.complete(null);
        }

        assertThat(groupSizes).containsExactly(1, 2);
    }

    @Test
    void idleWriterDoesNotKeepItsLastGroup() {
        AtomicReference<WeakReference<?>> written = new AtomicReference<>();
        try (GroupCommit groups = new GroupCommit(
                1,
                group -> {
                    written.set(new WeakReference<>(group.get(0)));
                    group.get(0).outcomes.complete(List.of());
                },
                thread -> {})) {
            groups.record(List.of(), Ledger.TIMEOUT);

            await().until(() -> {
                System.gc();
                return written.get().get() == null;
            });
        }
    }

    private static Thread send(GroupCommit groups) {
        Thread sender = new Thread(() -> groups.record(List.of(), Duration.ofMinutes(1)));
        sender.start();
        return sender;
    }

    /** From Java 21 on, the senders are virtual threads. */
    @Test
    void eachOfManyDeliveriesIsWrittenOnce() {
        Queue<GroupCommit.Pending> written = new ConcurrentLinkedQueue<>();
        try (SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor();
                GroupCommit groups = new GroupCommit(
                        4,
                        group -> {
                            written.addAll(group);
                            group.forEach(pending -> pending.outcomes.complete(List.of()));
                        },
                        thread -> {})) {
            threads.setVirtualThreads(Runtime.version().feature() >= 21);
            Runnable sender =
                    () -> IntStream.range(0, 200).forEach(i -> groups.record(List.of(), Duration.ofMinutes(1)));

            Stream.generate(() -> threads.submitCompletable(sender))
                    .limit(64)
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        assertThat(Set.copyOf(written)).hasSize(64 * 200).hasSameSizeAs(written);
    }
}
