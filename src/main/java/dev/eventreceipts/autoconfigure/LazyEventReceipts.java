package dev.eventreceipts.autoconfigure;

import dev.eventreceipts.Erasure;
import dev.eventreceipts.EventReceipts;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.core.ledger.ReceiptLookup;
import dev.eventreceipts.operations.retention.ErasureService;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.function.SingletonSupplier;

/**
 * The application's {@link EventReceipts} bean. The receiver depends on all handlers, and a handler may depend on this
 * bean. To avoid a cycle, this bean resolves the receiver on first use.
 */
final class LazyEventReceipts implements EventReceipts {

    private final SingletonSupplier<ReceiptLookup> lookup;
    private final SingletonSupplier<ErasureService> erasures;

    LazyEventReceipts(ObjectProvider<ReceiverContext> receiver) {
        this.lookup = SingletonSupplier.of(() -> receiver.getObject().context().getBean(ReceiptLookup.class));
        this.erasures =
                SingletonSupplier.of(() -> receiver.getObject().context().getBean(ErasureService.class));
    }

    @Override
    public Optional<Receipt> findById(UUID id) {
        return lookup.obtain().findById(id);
    }

    @Override
    public List<Receipt> findByEvent(String source, String eventId) {
        return lookup.obtain().findByEvent(source, eventId);
    }

    @Override
    public UUID erase(Erasure.Scope scope, String reason) {
        return erasures.obtain().start(scope, "application", reason);
    }
}
