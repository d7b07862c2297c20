package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.outbound.attempt.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A listener for the checks at startup. It is never called. */
record StubListener(
        String name, List<BeanMethod> methods, @Nullable Integer batchSize) implements Handler {

    StubListener(String name, List<BeanMethod> methods) {
        this(name, methods, null);
    }

    @Override
    public Limits limits() {
        var backoff = new Backoff(List.of(Duration.ofHours(1)));
        return new Limits(Duration.ofSeconds(20), 2, batchSize, Integer.MAX_VALUE, backoff, Set.of());
    }

    @Override
    public Call prepare(List<Input> inputs) {
        throw new UnsupportedOperationException();
    }
}
