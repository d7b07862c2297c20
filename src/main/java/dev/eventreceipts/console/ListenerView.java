package dev.eventreceipts.console;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.Declaration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What pages say about a consumer that is a listener.
 *
 * @param method the class and the method that declare it
 * @param warning what the contract does not check; null if it covers all that the method gets
 */
record ListenerView(String method, @Nullable String warning) {

    /** Empty if the consumer is not a listener. */
    static Optional<ListenerView> find(ConsumerContract active, ContractRegistry contracts) {
        return contracts
                .findListener(active.id())
                .map(declared ->
                        new ListenerView(declared.origin(), declared.readsBody() ? Declaration.BODY_WARNING : null));
    }
}
