/**
 * Stores rejected inputs with their reasons, so that they can be replayed after a contract has changed. This package
 * owns the table of rejections. It does not decide what is rejected: validation, the contracts and the ledger do.
 *
 * <ol>
 *   <li>{@link dev.eventreceipts.core.rejection.RejectionStore} stores a rejection, or counts it again if it exists.
 *   <li>{@link dev.eventreceipts.core.rejection.OpenRejectionTable} closes a rejection as resolved or dismissed.
 *   <li>{@link dev.eventreceipts.core.rejection.RejectionRetention} deletes it, for retention or for an erasure.
 * </ol>
 *
 * <p>The JPA repository {@link dev.eventreceipts.core.rejection.RejectionRepository} loads rejections, and
 * {@link dev.eventreceipts.core.rejection.RejectionQueries} counts and groups them.
 */
@NullMarked
package dev.eventreceipts.core.rejection;

import org.jspecify.annotations.NullMarked;
