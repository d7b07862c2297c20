package dev.eventreceipts.outbound.sender;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.outbound.attempt.Backoff;
import dev.eventreceipts.outbound.outbox.MessageBatch;
import dev.eventreceipts.outbound.sender.TargetProperties.TargetSettings;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.CannotCreateTransactionException;

class HandlerFailureClassifierTests {

    @Test
    void attemptWithoutAConnectionKeepsTheDefaultBackoff() {
        var listener = new StubListener("book", List.of());
        TargetSettings target = Objects.requireNonNull(new TargetProperties(Map.of())
                .withHandlers(Map.of("book", listener))
                .targets()
                .get("book"));
        var failures = new HandlerFailureClassifier(target, listener, HandlerMode.EXACTLY_ONCE);
        var noConnection = new CannotCreateTransactionException("The pool is exhausted");

        assertThat(failures.classify(new MessageBatch(List.of()), noConnection).backoff())
                .isEqualTo(Backoff.DEFAULT);
        assertThat(failures.stillHanging().backoff())
                .isEqualTo(listener.limits().backoff());
    }
}
