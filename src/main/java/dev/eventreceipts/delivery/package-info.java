/** Receives deliveries: POST /events with its limits, responses and metrics. */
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
            "trace",
            "traffic",
            "web",
            "webhook"
        })
package dev.eventreceipts.delivery;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
