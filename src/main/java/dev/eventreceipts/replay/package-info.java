/** Replays and dismisses rejections, one or many, and replays recorded events into a consumer. */
@NullMarked
@ApplicationModule(
        allowedDependencies = {
            "audit",
            "cloudevent",
            "database",
            "contract",
            "delivery",
            "job",
            "ledger",
            "query",
            "security",
            "traffic",
            "web"
        })
package dev.eventreceipts.replay;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
