/**
 * Read-only endpoints: searches for receipts and rejections, an event's history, exports, and the event types in use.
 */
@NullMarked
package dev.eventreceipts.operations.search;

import org.jspecify.annotations.NullMarked;
