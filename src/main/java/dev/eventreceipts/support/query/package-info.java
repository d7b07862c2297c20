/** Reading rows page by page, with filters and limits, so that no statement reads a whole table. */
@NullMarked
package dev.eventreceipts.support.query;

import org.jspecify.annotations.NullMarked;
