package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.schema.InvalidContractException;

/** A rule that every declared contract must meet. Startup, a reload and {@code POST /contracts/check} apply it. */
public interface DeclarationCheck {

    /** @throws InvalidContractException if the contract cannot work with this instance's settings */
    void checkCompatible(Declaration declaration);
}
