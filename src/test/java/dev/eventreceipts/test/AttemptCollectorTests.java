package dev.eventreceipts.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.outbound.worker.AttemptEnded;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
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

    @Test
    void slowAnnouncementDoesNotCountAsTheNextAttempt() throws InterruptedException {
        var announcer = new Thread(() -> AttemptCollector.announce("shop", attempt(MessageState.PENDING)));
        List<AttemptCollector> later;
        try (AttemptCollector first = AttemptCollector.open("shop")) {
            synchronized (first) {
                announcer.start();
                await().until(() -> announcer.getState() == Thread.State.BLOCKED);
                later = Stream.generate(() -> AttemptCollector.open("shop"))
                        .limit(100)
                        .toList();
            }
            announcer.join();
        }

        later.forEach(AttemptCollector::close);
        for (AttemptCollector each : later) {
            assertThat(each.await(Set.of(receipt), Duration.ZERO)).isEmpty();
        }
    }

    private AttemptEnded attempt(MessageState state) {
        return new AttemptEnded(receipt, state, "", "", null, false);
    }
}
