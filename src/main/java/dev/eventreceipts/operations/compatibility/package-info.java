/**
 * Shows what a change of a contract would do before it is deployed. {@link CompatibilityCheck} tries a candidate
 * contract on recorded events and open rejections.
 */
@NullMarked
package dev.eventreceipts.operations.compatibility;

import org.jspecify.annotations.NullMarked;
