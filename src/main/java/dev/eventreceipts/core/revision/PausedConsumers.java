package dev.eventreceipts.core.revision;

import java.util.Set;

/** The ids of the consumers that an operator has paused. */
public interface PausedConsumers {

    Set<String> findPaused();
}
