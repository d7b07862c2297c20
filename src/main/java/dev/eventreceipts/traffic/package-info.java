/** A small table of what producers send, so that no question about it has to read the history. */
@NullMarked
@ApplicationModule(allowedDependencies = {"cloudevent", "database", "web"})
package dev.eventreceipts.traffic;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
