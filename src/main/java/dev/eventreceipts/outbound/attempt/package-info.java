/**
 * What an attempt to reach a {@link Target} can result in, and which {@link MessageState} follows from its
 * {@link AttemptResult}. These rules need no database.
 */
@NullMarked
package dev.eventreceipts.outbound.attempt;

import org.jspecify.annotations.NullMarked;
