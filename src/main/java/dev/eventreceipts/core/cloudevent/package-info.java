/**
 * Turns the headers and the body of a {@link dev.eventreceipts.core.cloudevent.Delivery} into valid events, or into the
 * violations that say what is wrong. Start at {@link dev.eventreceipts.core.cloudevent.CloudEventReader}.
 *
 * <p>The validation order is fixed, because the first violation is the reason of a rejection:
 *
 * <ol>
 *   <li>The required attributes are present.
 *   <li>{@code specversion} is {@code 1.0}.
 *   <li>All attributes are well-formed.
 *   <li>{@code source} is one of {@code event-receipts.boundary.sources}.
 *   <li>The data is readable. With {@code require-schema-version}, it is JSON that names an integer version. Otherwise,
 *       an extension may name the version if the data names none.
 * </ol>
 *
 * <p>These steps depend only on the event and the settings, never on a contract. After them, the contracts give their
 * verdicts, and the ledger detects duplicates.
 */
@NullMarked
package dev.eventreceipts.core.cloudevent;

import org.jspecify.annotations.NullMarked;
