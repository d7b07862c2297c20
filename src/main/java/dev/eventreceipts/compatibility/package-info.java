/** Proposes contracts, compares them with those in force over recorded events and rejections, and applies them. */
@NullMarked
@ApplicationModule(
        allowedDependencies = {
            "audit",
            "cloudevent",
            "database",
            "contract",
            "host",
            "ledger",
            "security",
            "traffic",
            "web"
        })
package dev.eventreceipts.compatibility;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
