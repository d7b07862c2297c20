package dev.eventreceipts.core.detection;

import java.util.List;

/** Reports which incidents should be open now. An incident closes when its detector no longer finds it. */
public interface IncidentDetector {

    /**
     * Returns the incidents that should be open now. Any instance may call this method, every few seconds and outside a
     * transaction. So it must decide by what is in the database, use indexes, and cost nearly nothing while all is
     * well. If it throws, no incident closes.
     */
    List<Finding> detect();

    /**
     * Whether an open incident that {@link #detect} no longer finds must stay open, because the detector cannot tell
     * yet whether the problem is fixed.
     */
    default boolean isUndecided(IncidentKind kind, String subject) {
        return false;
    }
}
