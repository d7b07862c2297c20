package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.Receipt;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import java.util.List;

/** A listener for the checks at startup. It is never called. */
record StubListener(String name, List<BeanMethod> methods) implements Handler {

    @Override
    public Call prepare(Receipt receipt, ValidEvent event) {
        throw new UnsupportedOperationException();
    }
}
