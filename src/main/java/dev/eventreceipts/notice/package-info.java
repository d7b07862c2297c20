/**
 * Tells about incidents that open and close. A notice is a CloudEvent of the receiver's own, which takes the same path
 * as any delivery. This package owns the table of what has been told.
 */
@NullMarked
@ApplicationModule(
        allowedDependencies = {
            "cloudevent",
            "contract",
            "database",
            "delivery",
            "ledger",
            "outbox",
            "query",
            "traffic",
            "web"
        })
package dev.eventreceipts.notice;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
