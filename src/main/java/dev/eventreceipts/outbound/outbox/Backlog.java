package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.support.web.CappedCount;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished messages of one consumer, also those that have failed at a former target.
 *
 * @param groups the largest first
 * @param nextAttemptAt null if no message is pending
 * @param missingTarget null if the messages can be sent
 */
public record Backlog(
        List<Group> groups,
        List<BlockedKey> blockedKeys,
        @Nullable Instant nextAttemptAt,
        @Nullable MissingTarget missingTarget) {

    /**
     * Messages that one decision can cover.
     *
     * @param state {@code PENDING} stands for all states that are {@linkplain MessageState#ON_THE_WAY on the way}
     * @param result how their last attempt has failed; null if it has not
     */
    public record Group(
            String target, MessageState state, @Nullable String result, CappedCount count) {

        Group plus(Group other) {
            return new Group(target, state, result, count.plus(other.count));
        }
    }

    public List<Group> toDecide() {
        return groups.stream()
                .filter(group -> group.state != MessageState.PENDING)
                .toList();
    }

    public List<Group> beingRetried() {
        return groups.stream()
                .filter(group -> group.state == MessageState.PENDING && group.result != null)
                .toList();
    }

    public CappedCount onTheWay() {
        return groups.stream()
                .filter(group -> group.state == MessageState.PENDING)
                .map(Group::count)
                .reduce(CappedCount.ZERO, CappedCount::plus);
    }

    /** The target of all the messages, which narrows a search for them; null unless there is exactly one. */
    public @Nullable String onlyTarget() {
        List<String> targets = groups.stream().map(Group::target).distinct().toList();
        return targets.size() == 1 ? targets.get(0) : null;
    }
}
