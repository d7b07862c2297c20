/** Producers' credentials and signatures, operators' logins. */
@NullMarked
@ApplicationModule(allowedDependencies = {"cloudevent", "host", "web", "webhook"})
package dev.eventreceipts.security;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
