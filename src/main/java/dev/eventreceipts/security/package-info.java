/**
 * Authenticates producers by tokens and signatures, and operators by passwords, OpenID Connect or the application's
 * login.
 */
@NullMarked
@ApplicationModule(allowedDependencies = {"cloudevent", "database", "host", "web", "webhook"})
package dev.eventreceipts.security;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
