package dev.eventreceipts.outbound.sender;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/** A listener for the checks at startup. It is never called. */
record StubListener(String name, List<BeanMethod> methods) implements Handler {

    @Override
    public Limits limits() {
        return new Limits(Duration.ofSeconds(20), 2, null, Set.of());
    }

    @Override
    public Call prepare(List<Input> inputs) {
        throw new UnsupportedOperationException();
    }
}
