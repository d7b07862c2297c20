/** Read-only endpoints over the ledger and the contracts. */
@NullMarked
@ApplicationModule(
        allowedDependencies = {
            "audit",
            "cloudevent",
            "contract",
            "database",
            "ledger",
            "security",
            "traffic",
            "web",
            "webhook"
        })
package dev.eventreceipts.query;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
