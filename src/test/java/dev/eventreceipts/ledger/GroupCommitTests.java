package dev.eventreceipts.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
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
                    group.forEach(pending -> pending.complete(List.of()));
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

    /** From Java 21 on, the senders are virtual threads. */
    @Test
    void eachOfManyDeliveriesIsWrittenOnce() {
        Queue<GroupCommit.Pending> written = new ConcurrentLinkedQueue<>();
        try (SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor();
                GroupCommit groups = new GroupCommit(
                        4,
                        group -> {
                            written.addAll(group);
                            group.forEach(pending -> pending.complete(List.of()));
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
