/** Authenticates producers by tokens and signatures, and operators by passwords. */
@NullMarked
@ApplicationModule(allowedDependencies = {"cloudevent", "host", "web", "webhook"})
package dev.eventreceipts.security;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
