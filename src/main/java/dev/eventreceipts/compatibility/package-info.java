/**
 * Proposes contracts and listeners, compares them with those in force over recorded events and rejections, and applies
 * them. {@code IncidentLog} logs the proposal for each new incident.
 */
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
            "web",
            "webhook"
        })
package dev.eventreceipts.compatibility;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
