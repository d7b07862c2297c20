package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.schema.InvalidContractException;
import java.util.List;

/** A source in which contracts are declared. {@code LocalContractRegistry} combines all beans of this type. */
public interface ContractSource {

    /**
     * The contracts that this source declares.
     *
     * @throws InvalidContractException if one of them is invalid
     */
    List<Declaration> declarations();

    /**
     * Checks for changes. It is called every second.
     *
     * @return whether {@link #declarations} may now return something else
     */
    default boolean refresh() {
        return false;
    }

    /** Where the contracts come from, for the log and the console. */
    String origin();
}
