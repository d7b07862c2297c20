/**
 * Keeps order in the background. {@link KeyRenewalJobKind} gives messages and holds the keys of a changed contract, and
 * {@link HoldScanner} ends the holds of events that have been recorded. The outbox decides which message runs next.
 */
@NullMarked
package dev.eventreceipts.operations.order;

import org.jspecify.annotations.NullMarked;
