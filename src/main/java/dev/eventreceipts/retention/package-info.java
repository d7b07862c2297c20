/**
 * Decides what has expired and what an erasure matches, and has the owner of each table remove it in small batches. It
 * has no SQL of its own.
 */
@NullMarked
@ApplicationModule(
        allowedDependencies = {
            "audit",
            "cloudevent",
            "contract",
            "database",
            "job",
            "ledger",
            "outbox",
            "security",
            "traffic",
            "web"
        })
package dev.eventreceipts.retention;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
