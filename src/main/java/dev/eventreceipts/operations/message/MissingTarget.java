package dev.eventreceipts.operations.message;

import org.jspecify.annotations.Nullable;

/**
 * Why the messages of a consumer have nowhere to go.
 *
 * @param target the target that its contract names, and that no running instance has; absent if the contract names no
 *     target, or does not exist
 */
public record MissingTarget(String consumer, @Nullable String target) {

    /** The cause of the incident about a missing target. It is stored. */
    public static final String INCIDENT_CAUSE = "missing";

    /** Dismissing all events would lose those that the new id has never received. */
    private static final String AFTER_CHANGE_OF_ID =
            ". If you have changed the listener's id, change it back by rolling back that deployment. Before that, pause"
                    + " the new id, and dismiss only the events whose page shows that the new id has handled them";

    String cause() {
        if (target == null) {
            return "the consumer %s has no target".formatted(consumer);
        }
        return "no running instance has " + target + (target.equals(consumer) ? "" : " for the consumer " + consumer);
    }

    /** How to fix it, as a sentence without its full stop. */
    public String fix() {
        boolean mayBeListener = target == null || target.equals(consumer);
        return describeHowToRestore() + (mayBeListener ? AFTER_CHANGE_OF_ID : "");
    }

    /**
     * Describes how to restore the target. A target with the consumer's name may be a listener, because a listener's
     * target is named after its id.
     */
    private String describeHowToRestore() {
        if (target == null) {
            return "Deploy its listener again, or add deliver-to to a contract file with this id";
        }
        return target.equals(consumer)
                ? "Start an instance that has the listener or the settings for " + target
                : "Start an instance that has event-receipts.targets.%s, or correct deliver-to".formatted(target);
    }
}
