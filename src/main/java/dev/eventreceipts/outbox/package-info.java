/**
 * Delivers recorded events to the team's own code. {@code ledger} inserts a message for each receipt whose contract
 * names a target; this package sends them and stores what is known of the outcome.
 */
@NullMarked
@ApplicationModule(
        allowedDependencies = {
            "audit",
            "cloudevent",
            "database",
            "host",
            "contract",
            "ledger",
            "security",
            "traffic",
            "web",
            "webhook"
        })
package dev.eventreceipts.outbox;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
