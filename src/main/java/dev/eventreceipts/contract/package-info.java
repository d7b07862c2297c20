/** Consumer contracts: what each consumer accepts and reads, their YAML files, and their verdicts on events. */
@NullMarked
@ApplicationModule(allowedDependencies = {"cloudevent", "host"})
package dev.eventreceipts.contract;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
