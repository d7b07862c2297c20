package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.revision.InstanceTable.Instance;
import dev.eventreceipts.core.revision.InstanceTable.Metadata;
import dev.eventreceipts.core.revision.Revision.Source;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides whether a consumer's contract needs a new {@link Revision}, from what one instance knows at one moment. Of
 * the contracts that the running instances declare for a consumer, the newest becomes active.
 *
 * @param localDeclarations what this instance declares, by consumer
 * @param running all running instances, including this one
 * @param seesAllInstances false just after a database outage, when other instances may only seem to have stopped
 * @param keepUndeclared how long a consumer stays active after its last instance has stopped
 */
record RevisionRules(
        Map<String, Declaration> localDeclarations,
        List<Instance> running,
        boolean seesAllInstances,
        Instant now,
        Duration keepUndeclared) {

    sealed interface Change {}

    /**
     * Stores a declared contract as the consumer's next {@link Revision}, which makes it active.
     *
     * @param schemas empty if an earlier revision has stored the same declaration
     */
    record Activate(String text, Map<String, String> schemas, Source source, String reason) implements Change {}

    /** Notes that no running instance declares the consumer, which will therefore end. */
    record ScheduleEnd(Instant at) implements Change {}

    /** Notes that an instance declares the consumer again. */
    record CancelEnd() implements Change {}

    /** Ends the consumer by storing a {@link Revision} without a contract. */
    record End() implements Change {}

    /** The change that is due for a consumer; empty if there is none. */
    Optional<Change> findDueChange(History history) {
        Declaration declared = localDeclarations.get(history.consumer());
        if (declared != null && history.findFirstWithHash(declared.hash()).isEmpty()) {
            Source source = new Source(declared.hash(), declared.origin(), declared.isListener(), null);
            String reason = history.active().isEmpty() ? "added" : "changed";
            return activate(history, declared.text(), declared.contract().schemas(), source, reason);
        }
        List<Optional<Revision>> declaredRevisions = running.stream()
                .map(instance -> instance.metadata().declarations().get(history.consumer()))
                .filter(Objects::nonNull)
                .map(history::findFirstWithHash)
                .toList();
        if (declaredRevisions.stream().anyMatch(Optional::isEmpty)) {
            return Optional.empty(); // Another instance is about to add its declaration.
        }
        Optional<Revision> newest =
                declaredRevisions.stream().flatMap(Optional::stream).max(Comparator.comparingLong(Revision::number));
        return newest.isPresent()
                ? follow(history, newest.get())
                : history.active().filter(_ -> seesAllInstances).flatMap(this::expire);
    }

    /** Makes the newest declaration of the running instances active, unless it is active already. */
    private Optional<Change> follow(History history, Revision newest) {
        Revision active = history.active().orElse(null);
        if (active != null
                && active.source().declaration().equals(newest.source().declaration())) {
            return active.undeclaredSince() == null ? Optional.empty() : Optional.of(new CancelEnd());
        }
        boolean isRollback = active != null && history.isOlder(newest, active);
        String reason = (isRollback ? "rolled back to" : "declared again as in") + " revision " + newest.number();
        return isRollback && !seesAllInstances
                ? Optional.empty()
                : activate(history, newest.text(), Map.of(), newest.source(), reason);
    }

    /**
     * Schedules the end of a consumer that no running instance declares, or ends it once {@code keepUndeclared} has
     * passed. The sample contract ends immediately.
     */
    private Optional<Change> expire(Revision active) {
        Instant end = Objects.requireNonNullElse(active.undeclaredSince(), now).plus(keepUndeclared);
        if (!end.isAfter(now) || active.source().origin().equals(Declaration.SAMPLE)) {
            return Optional.of(new End());
        }
        return active.undeclaredSince() == null ? Optional.of(new ScheduleEnd(end)) : Optional.empty();
    }

    /**
     * Creates the change that activates a contract. It records the host of the oldest instance that declares the
     * contract.
     */
    private Optional<Change> activate(
            History history, String text, Map<String, String> schemas, Source source, String reason) {
        String host = running.stream()
                .map(Instance::metadata)
                .filter(each -> source.declaration().equals(each.declarations().get(history.consumer())))
                .map(Metadata::host)
                .findFirst()
                .orElse(null);
        Source onHost = new Source(source.declaration(), source.origin(), source.isListener(), host);
        return Optional.of(new Activate(text, schemas, onHost, reason));
    }
}
