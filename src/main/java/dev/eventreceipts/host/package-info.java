/** What the receiver uses of the application that it runs in. */
@NullMarked
@ApplicationModule(allowedDependencies = {})
package dev.eventreceipts.host;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
