package dev.eventreceipts.console;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.operations.incident.Incident;
import dev.eventreceipts.operations.replay.ReplayJob;
import org.jspecify.annotations.Nullable;

/**
 * A replay, as its own page and the page of an incident show it.
 *
 * @param contract the active contract of the consumer that gets the events; null if it is unknown
 * @param incident the incident whose page shows the replay; null on other pages
 */
record ReplayProgress(
        ReplayJob replay,
        @Nullable ConsumerContract contract,
        @Nullable Incident incident) {

    public boolean isRunning() {
        return replay.state().isRunning();
    }

    public boolean canBeStopped() {
        return isRunning() || replay.state().isPaused();
    }

    /** Whether the replay has resolved no event, and nothing else has closed its incident. */
    public boolean wasInVain() {
        return replay.accepted() + replay.filtered() == 0 && (incident == null || incident.isOpen());
    }
}
