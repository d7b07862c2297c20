package dev.eventreceipts.core.revision;

import java.util.Set;

/** The names that contracts may use in {@code deliver-to}. */
@FunctionalInterface
public interface TargetNames {

    Set<String> names();
}
