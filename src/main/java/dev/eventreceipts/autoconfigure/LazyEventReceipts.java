package dev.eventreceipts.autoconfigure;

import dev.eventreceipts.EventReceipts;
import dev.eventreceipts.Receipt;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.function.SingletonSupplier;

/**
 * The application's {@link EventReceipts} bean. The receiver depends on all handlers, and a handler may depend on this
 * bean. To avoid a cycle, it asks for the receiver only at the first lookup.
 */
final class LazyEventReceipts implements EventReceipts {

    private final SingletonSupplier<EventReceipts> lookup;

    LazyEventReceipts(ObjectProvider<ReceiverContext> receiver) {
        this.lookup = SingletonSupplier.of(() -> receiver.getObject().context().getBean(EventReceipts.class));
    }

    @Override
    public Optional<Receipt> findById(UUID id) {
        return lookup.obtain().findById(id);
    }

    @Override
    public List<Receipt> findByEvent(String source, String eventId) {
        return lookup.obtain().findByEvent(source, eventId);
    }
}
