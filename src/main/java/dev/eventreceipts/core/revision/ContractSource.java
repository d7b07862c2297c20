package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.schema.InvalidContractException;
import java.util.List;

/** A place where contracts are declared. {@code LocalContractRegistry} combines all beans of this type. */
public interface ContractSource {

    /**
     * The contracts that this source declares.
     *
     * @throws InvalidContractException if one of them is invalid
     */
    List<Declaration> declarations();

    /**
     * Checks a contract of any source against this source's own contracts.
     *
     * @throws InvalidContractException if they cannot work together
     */
    default void checkCompatible(Declaration declaration) {}

    /**
     * Checks for changes. It is called every second.
     *
     * @return whether {@link #declarations} may now return something else
     */
    boolean refresh();

    /** Where the contracts come from, for the log and the console. */
    String origin();
}
