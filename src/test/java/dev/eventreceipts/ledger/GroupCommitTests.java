package dev.eventreceipts.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class GroupCommitTests {

    @Test
    void anotherWriterTakesOverEachTimeThatOneIsHeldUp() throws Exception {
        BlockingQueue<CompletableFuture<?>> locks = new LinkedBlockingQueue<>();
        try (GroupCommit groups = new GroupCommit(2, group -> {
            Optional.ofNullable(locks.poll()).ifPresent(CompletableFuture::join);
            group.forEach(pending -> pending.complete(List.of()));
        })) {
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
}
