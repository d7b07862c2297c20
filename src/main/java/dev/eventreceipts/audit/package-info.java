/** The audit log: who did what, when and why. */
@NullMarked
@ApplicationModule(allowedDependencies = {"database", "web"})
package dev.eventreceipts.audit;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
