/**
 * Decides which version, or <em>revision</em>, of each contract is active, and keeps that the same on all instances.
 *
 * <ol>
 *   <li>Each {@code ContractSource} (files, listeners, {@code forward-to}) declares contracts, and
 *       {@code LocalContractRegistry} combines the sources of this instance.
 *   <li>Once the application is ready, {@code RevisionCoordinator} sends a heartbeat with these declarations to
 *       {@code InstanceTable} every second.
 *   <li>{@code RevisionRules} compares the declarations of all running instances with each consumer's {@code History},
 *       and {@code RevisionWriter} writes the change that is due.
 *   <li>Other packages get a snapshot of the active contracts from the {@code ContractRegistry}.
 * </ol>
 */
@NullMarked
package dev.eventreceipts.core.revision;

import org.jspecify.annotations.NullMarked;
