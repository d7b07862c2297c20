/**
 * Helps a developer to change a contract when events are rejected.
 *
 * <p>{@link ContractDraft} and {@link Proposals} propose the change, as YAML or as a listener's annotations.
 * {@link CompatibilityCheck} tries a candidate contract on recorded events and open rejections.
 */
@NullMarked
package dev.eventreceipts.operations.compatibility;

import org.jspecify.annotations.NullMarked;
