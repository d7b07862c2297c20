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

    private static final String AFTER_REMOVAL = """
            If you have changed the id by mistake, do not dismiss all events, because the new id lacks the earlier \
            ones. The runbook target-unreachable says how to change the id back. If you have removed %s by mistake, \
            restore its file, listener or setting. All waiting events are then sent, even those that another id has \
            handled""";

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
