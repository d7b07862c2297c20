/**
 * Helps a developer to change a contract when events are rejected.
 *
 * <p>{@link ContractDraft} and {@link ProposalService} propose the change, as {@link YamlCode} or as
 * {@link ListenerCode}. {@link CompatibilityCheck} tries a candidate contract on recorded events and open rejections.
 */
@NullMarked
package dev.eventreceipts.operations.compatibility;

import org.jspecify.annotations.NullMarked;
