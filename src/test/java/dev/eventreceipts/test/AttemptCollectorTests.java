package dev.eventreceipts.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.outbound.outbox.MessageState;
import dev.eventreceipts.outbound.worker.AttemptEnded;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class AttemptCollectorTests {

    private final UUID receipt = UUID.randomUUID();

    @Test
    void firstAttemptOfAnyContextWithTheSameDatabaseCounts() throws InterruptedException {
        try (AttemptCollector attempts = AttemptCollector.open("shop")) {
            AttemptCollector.announce("other", attempt(MessageState.FAILED));
            assertThat(attempts.await(Set.of(receipt), Duration.ZERO)).isEmpty();

            AttemptCollector.announce("shop", attempt(MessageState.PENDING));
            AttemptCollector.announce("shop", attempt(MessageState.CONFIRMED));
            assertThat(attempts.await(Set.of(receipt), Duration.ofDays(1)))
                    .containsEntry(receipt, attempt(MessageState.PENDING));
        }
    }

    private AttemptEnded attempt(MessageState state) {
        return new AttemptEnded(receipt, state, "", "", null, false);
    }
}
