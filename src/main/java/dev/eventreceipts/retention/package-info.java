/** Removes old data in small batches. */
@NullMarked
@ApplicationModule(allowedDependencies = {"cloudevent", "database", "ledger"})
package dev.eventreceipts.retention;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
