package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.outbound.outbox.MessageCounts.Failure;
import dev.eventreceipts.outbound.outbox.MessageCounts.Group;
import dev.eventreceipts.outbound.outbox.MessageCounts.Overdue;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.web.CappedCount;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/**
 * Detects the incidents of each target: it is unreachable, its messages need a decision, or they are overdue. It reads
 * the results of attempts instead of asking the {@link CircuitBreaker}, which knows only this instance's attempts.
 */
@Component
class OutboxDetector implements IncidentDetector {

    private static final Duration OVERDUE = Duration.ofMinutes(1);

    /** How long a message may fail before that is an incident. That is enough for three attempts. */
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(15);

    private static final int MAX_RESULTS = 3;

    private final MessageCounts counts;
    private final MessageRoutes routes;
    private final DatabaseClock clock;

    OutboxDetector(MessageCounts counts, MessageRoutes routes, DatabaseClock clock) {
        this.counts = counts;
        this.routes = routes;
        this.clock = clock;
    }

    @Override
    public List<Finding> detect() {
        Instant now = clock.instant();
        List<String> targets = counts.findGroups(MessageState.UNFINISHED).stream()
                .map(Group::target)
                .distinct()
                .toList();
        if (targets.isEmpty()) {
            return List.of();
        }
        List<Cause> withoutTarget = routes.findCausesWithoutTarget();
        List<Cause> failures = counts.countFailures();
        List<Finding> findings = new ArrayList<>();
        for (String target : targets) {
            List<Cause> causes = failures.stream()
                    .filter(cause -> cause.target().equals(target))
                    .sorted(Comparator.comparingLong(cause -> -cause.events().value()))
                    .toList();
            List<Failure> lastFailures =
                    causes.isEmpty() ? List.of() : counts.findLastFailures(target, CircuitBreaker.FAILURES_UNTIL_OPEN);
            Optional<Finding> outage = findOutage(target, lastFailures, now);
            boolean areRetriesFailing =
                    outage.isEmpty() && lastFailures.stream().anyMatch(each -> hasFailedByItself(target, each));
            Optional<Finding> undecided = findUndecided(target, causes, areRetriesFailing, now);
            List<Finding> stranded = withoutTarget.stream()
                    .filter(cause -> cause.target().equals(target))
                    .map(OutboxDetector::describeMissingTarget)
                    .toList();
            findings.addAll(stranded);
            undecided.ifPresent(findings::add);
            outage.or(() -> findStall(target, stranded, undecided.isPresent(), now))
                    .ifPresent(findings::add);
        }
        return findings;
    }

    private static Finding describeMissingTarget(Cause cause) {
        MissingTarget missing = Objects.requireNonNull(cause.missingTarget());
        return new Finding(
                IncidentKind.TARGET_UNREACHABLE,
                cause.target(),
                missing.consumer(),
                "Events of the consumer %s wait".formatted(missing.consumer()),
                "The cause: %s. %s.".formatted(cause.result(), missing.fix()),
                cause.events().value(),
                cause.since());
    }

    /**
     * Applies the circuit breaker's rule. A quiet target may have too few messages for that, so it is also unreachable
     * if it has confirmed nothing while a message was retried several times.
     */
    private Optional<Finding> findOutage(String target, List<Failure> lastFailures, Instant now) {
        List<Failure> inARow =
                lastFailures.stream().takeWhile(Failure::isUnavailable).toList();
        Stream<Instant> starts = Stream.concat(
                inARow.stream().skip(CircuitBreaker.FAILURES_UNTIL_OPEN - 1).map(Failure::failedAt),
                inARow.stream()
                        .filter(each -> MessageState.ON_THE_WAY.contains(each.state()))
                        .map(Failure::changedAt)
                        .filter(time -> time.plus(RETRY_PERIOD).isBefore(now)));
        return starts.max(Comparator.naturalOrder())
                .filter(start -> !counts.hasSucceededSince(target, start))
                .map(start -> new Finding(
                        IncidentKind.TARGET_UNREACHABLE,
                        target,
                        "Events do not reach " + target,
                        "The cause: %s. The events are stored."
                                .formatted(inARow.get(0).result()),
                        counts.count(target, MessageState.UNFINISHED).value(),
                        start));
    }

    /** Whether no outage explains a failure: the target has answered this message, or others between its attempts. */
    private boolean hasFailedByItself(String target, Failure failure) {
        return !failure.isUnavailable()
                || counts.findFirstSuccess(target, failure.firstFailedAt())
                        .filter(failure.failedAt()::isAfter)
                        .isPresent();
    }

    /** Messages that are retried count too, unless they have only failed because the target was unreachable. */
    private Optional<Finding> findUndecided(String target, List<Cause> causes, boolean areRetriesFailing, Instant now) {
        boolean isDecisionNeeded =
                causes.stream().anyMatch(cause -> cause.needsDecision().value() > 0);
        List<Cause> relevant = causes.stream()
                .filter(cause -> cause.needsDecision().value() > 0
                        || (areRetriesFailing
                                && cause.since().plus(RETRY_PERIOD).isBefore(now)))
                .toList();
        if (relevant.isEmpty()) {
            return Optional.empty();
        }
        CappedCount count = relevant.stream()
                .map(cause -> isDecisionNeeded ? cause.needsDecision() : cause.events())
                .reduce(CappedCount.ZERO, CappedCount::plus);
        String verb = isDecisionNeeded
                ? (count.value() == 1 ? "needs" : "need") + " a decision"
                : (count.value() == 1 ? "is" : "are") + " being retried";
        String results = relevant.stream().limit(MAX_RESULTS).map(Cause::result).collect(Collectors.joining("; "));
        return Optional.of(new Finding(
                IncidentKind.MESSAGES_NEED_DECISION,
                target,
                "Messages for %s %s".formatted(target, isDecisionNeeded ? "need a decision" : "keep failing"),
                "%s %s (%s).".formatted(count.withNoun("message"), verb, results),
                count.value(),
                relevant.stream().map(Cause::since).reduce(now, BinaryOperator.minBy(Comparator.naturalOrder()))));
    }

    /** @param areFailuresReported whether an incident explains why messages wait behind a failed one */
    private Optional<Finding> findStall(
            String target, List<Finding> stranded, boolean areFailuresReported, Instant now) {
        List<String> withoutTarget = stranded.stream().map(Finding::cause).toList();
        return counts.findOverdue(target, routes.findConsumersWithPending(target), now.minus(OVERDUE)).stream()
                .filter(each -> !withoutTarget.contains(each.consumer()))
                .filter(each -> !(areFailuresReported && each.hasFailedHead()))
                .min(Comparator.comparing(Overdue::since))
                .map(oldest -> new Finding(
                        IncidentKind.CONSUMER_STALLED,
                        target,
                        "Messages for %s are overdue".formatted(target),
                        "A message of the consumer %s is still %s, although it was due at %s. Check that the instances work, and that %s keeps up."
                                .formatted(oldest.consumer(), oldest.state(), Finding.format(oldest.since()), target),
                        counts.count(target, MessageState.ON_THE_WAY).value(),
                        now));
    }
}
