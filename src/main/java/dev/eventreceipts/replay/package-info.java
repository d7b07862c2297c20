/** Replays and dismisses rejections, one or many, and replays recorded events into a consumer. */
@NullMarked
@ApplicationModule(
        allowedDependencies = {
            "audit",
            "cloudevent",
            "compatibility",
            "database",
            "contract",
            "delivery",
            "job",
            "ledger",
            "outbox",
            "query",
            "security",
            "traffic",
            "web",
            "webhook"
        })
package dev.eventreceipts.replay;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
