package dev.eventreceipts.operations.message;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.eventreceipts.core.revision.Removal;
import org.jspecify.annotations.Nullable;

/**
 * Why the messages of a consumer have nowhere to go.
 *
 * @param target the target that its contract names. No running instance has that target, or none declares the contract.
 *     Absent if the contract names no target, or does not exist
 * @param removal null unless the contract has been removed
 */
public record MissingTarget(
        String consumer,
        @Nullable String target,
        @JsonIgnore @Nullable Removal removal) {

    /** The cause of the incident about a missing target. It is stored. */
    public static final String INCIDENT_CAUSE = "missing";

    /**
     * The advice for a removed contract. The dismissal follows the replay, because the new id may have delivered events
     * that are newer than its oldest undelivered one.
     */
    private static final String AFTER_REMOVAL = """
            If you have changed the id by mistake, do not dismiss all events, because the new id lacks the earlier \
            ones. Instead: (1) Pause both ids, decide about uncertain events, and change the id back. (2) If %1$s has \
            ended by then, do not replay the whole missing period. Replay it only from the arrival of the new id's \
            oldest undelivered event (failed ones too), if there is one, and let the replay finish. (3) Dismiss those \
            events of %1$s whose page shows that the new id has delivered them. (4) Resume %1$s, and retry its failed \
            events. (5) Treat the new id as removed on purpose. If you have removed %1$s by mistake, restore its file, \
            listener or setting. All waiting events are then sent, even those that another id has handled""";

    String cause() {
        if (removal != null) {
            return "no running instance declares the contract %s (%s)".formatted(consumer, removal.origin());
        }
        if (target == null) {
            return "the consumer %s has no target".formatted(consumer);
        }
        return "no running instance has " + target + (target.equals(consumer) ? "" : " for the consumer " + consumer);
    }

    /** How to fix it, without the last full stop. */
    public String fix() {
        if (removal != null) {
            return AFTER_REMOVAL.formatted(consumer);
        }
        if (target == null) {
            return "Deploy its listener again, or add deliver-to to a contract file with this id";
        }
        return target.equals(consumer) // A listener's target is named after its id.
                ? "Start an instance that has the listener or the settings for " + target
                : "Start an instance that has event-receipts.targets.%s, or correct deliver-to".formatted(target);
    }
}
