/** Records events, receipts and rejections: group commit for writing, Spring Data JPA for reading. */
@NullMarked
@ApplicationModule(allowedDependencies = {"cloudevent", "database", "host", "contract", "traffic", "web"})
package dev.eventreceipts.ledger;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
