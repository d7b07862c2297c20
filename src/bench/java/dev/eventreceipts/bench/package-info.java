/** Measures the receiver beside others: {@code ./mvnw -Pbench install}. */
@NullMarked
package dev.eventreceipts.bench;

import org.jspecify.annotations.NullMarked;
