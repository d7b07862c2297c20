package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.outbound.outbox.MessageQueries.Failure;
import dev.eventreceipts.outbound.outbox.MessageQueries.Overdue;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.web.CappedCount;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/**
 * Detects the incidents of messages: a target is unreachable, its messages are overdue, or a consumer's events fail. It
 * reads the results of attempts instead of asking the {@link CircuitBreaker}, which knows only this instance's
 * attempts. It remembers nothing between two runs, so every instance finds the same incidents.
 *
 * <p>A message is not reported a second time if another incident of the same run already explains it:
 *
 * <ul>
 *   <li>An outage explains why the target's messages are retried or overdue, but not why they need a decision.
 *   <li>A missing target explains why the messages of its consumer are overdue.
 *   <li>Reported failures explain why messages are overdue that wait behind a failed message of their key.
 *   <li>A pause explains all messages of its consumer, except those that need a decision.
 *   <li>Postponed messages are neither an outage nor failures, and explain neither. Their backlog is one stall.
 * </ul>
 */
@Component
class OutboxDetector implements IncidentDetector {

    private static final Duration OVERDUE = Duration.ofMinutes(1);

    /** How long a message may fail before that is an incident. That is enough for three attempts. */
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(15);

    private static final int MAX_RESULTS = 3;

    private final MessageQueries counts;
    private final MessageRouter routes;
    private final DatabaseClock clock;
    private final PauseService pauses;
    private final Database database;

    /**
     * What is known about the unfinished messages of one target.
     *
     * @param missingTargets one for each consumer whose messages have nowhere to go
     * @param failures the messages whose last attempt has failed, grouped by result; the largest group first
     * @param lastFailures the attempts that have failed last, the latest first
     * @param postponed the messages that the target has asked to get later; they are not among the failures
     * @param paused the consumers whose backlog a pause explains
     */
    private record Symptoms(
            String target,
            List<Cause> missingTargets,
            List<Cause> failures,
            List<Failure> lastFailures,
            List<Cause> postponed,
            Set<String> paused,
            Instant now) {

        boolean isBusy() {
            return !postponed.isEmpty();
        }

        boolean lacksTarget(String consumer) {
            return missingTargets.stream().anyMatch(cause -> cause.consumer().equals(consumer));
        }

        boolean hasRetryPeriodPassed(Instant start) {
            return start.plus(RETRY_PERIOD).isBefore(now);
        }
    }

    OutboxDetector(
            MessageQueries counts, MessageRouter routes, DatabaseClock clock, PauseService pauses, Database database) {
        this.counts = counts;
        this.routes = routes;
        this.clock = clock;
        this.pauses = pauses;
        this.database = database;
    }

    @Override
    public List<Finding> detect() {
        Instant now = clock.instant();
        List<Route> unfinished = routes.findRoutes(MessageState.UNFINISHED);
        List<Finding> findings = new ArrayList<>();
        pauses.findAll().forEach(pause -> findings.add(describePause(pause, unfinished)));
        List<String> targets = unfinished.stream().map(Route::target).distinct().toList();
        if (targets.isEmpty()) {
            return findings;
        }
        Set<String> paused = pauses.findPausedOrJustResumed();
        List<Cause> missingTargets = routes.findCausesWithoutTarget();
        List<Cause> failures = counts.countFailures();
        List<Cause> reportedFailures = new ArrayList<>();
        for (String target : targets) {
            Symptoms symptoms = findSymptoms(target, missingTargets, failures, paused, now);
            symptoms.missingTargets().forEach(cause -> findings.add(describeMissingTarget(cause)));
            Optional<Instant> outageStart = findOutageStart(symptoms);
            if (outageStart.isPresent()) {
                reportedFailures.addAll(findFailuresToDecide(symptoms));
                findings.add(describeOutage(symptoms, outageStart.get()));
            } else {
                reportedFailures.addAll(findLastingFailures(symptoms));
            }
            if (outageStart.isEmpty() || symptoms.isBusy()) {
                findOldestUnexplainedOverdue(symptoms, reportedFailures)
                        .ifPresent(oldest -> findings.add(describeStall(symptoms, oldest)));
            }
        }
        reportedFailures.stream()
                .map(Cause::consumer)
                .distinct()
                .forEach(consumer -> findings.add(describeFailures(consumer, Cause.ofConsumer(consumer, failures))));
        return findings;
    }

    private Symptoms findSymptoms(
            String target, List<Cause> allMissingTargets, List<Cause> allFailures, Set<String> paused, Instant now) {
        List<Cause> missingTargets = allMissingTargets.stream()
                .filter(cause -> cause.target().equals(target) && !paused.contains(cause.consumer()))
                .toList();
        List<Cause> causes = allFailures.stream()
                .filter(cause -> cause.target().equals(target))
                .filter(cause -> cause.isDecisionNeeded() || !paused.contains(cause.consumer()))
                .sorted(Cause.LARGEST_FIRST)
                .toList();
        List<Cause> postponed = causes.stream().filter(Cause::postponed).toList();
        List<Cause> failures =
                causes.stream().filter(cause -> !cause.postponed()).toList();
        List<Failure> lastFailures = failures.isEmpty() ? List.of() : findLastFailures(target, paused);
        return new Symptoms(target, missingTargets, failures, lastFailures, postponed, paused, now);
    }

    private List<Failure> findLastFailures(String target, Set<String> paused) {
        return counts.findLastFailures(target).stream()
                .filter(failure -> !paused.contains(failure.consumer()))
                .toList();
    }

    // The rules

    /**
     * Returns when the target's outage began, or empty if there is none. As in the circuit breaker, an outage means
     * that the last five failed messages found the target unavailable. A quiet target may have fewer messages, so one
     * such message also suffices once it is older than {@link #RETRY_PERIOD}. In both cases, the target must have
     * confirmed nothing since.
     */
    private Optional<Instant> findOutageStart(Symptoms symptoms) {
        List<Failure> unavailableInARow = symptoms.lastFailures().stream()
                .limit(CircuitBreaker.FAILURES_UNTIL_OPEN)
                .takeWhile(Failure::isUnavailable)
                .toList();
        Stream<Instant> startByBreakerRule = unavailableInARow.stream()
                .skip(CircuitBreaker.FAILURES_UNTIL_OPEN - 1)
                .map(Failure::failedAt);
        Stream<Instant> startsOfLongRetries = unavailableInARow.stream()
                .filter(failure -> MessageState.ON_THE_WAY.contains(failure.state()))
                .map(symptoms.isBusy() ? Failure::firstFailedAt : Failure::changedAt)
                .filter(symptoms::hasRetryPeriodPassed);
        return Stream.concat(startByBreakerRule, startsOfLongRetries)
                .max(Comparator.naturalOrder())
                .filter(start -> !counts.hasSucceededSince(symptoms.target(), start));
    }

    private static List<Cause> findFailuresToDecide(Symptoms symptoms) {
        return symptoms.failures().stream().filter(Cause::isDecisionNeeded).toList();
    }

    /**
     * Returns the failures to report as an incident: those that need an operator's decision, and those that have lasted
     * longer than {@link #RETRY_PERIOD}. Retries do not count if they are only the backlog of a past outage.
     */
    private List<Cause> findLastingFailures(Symptoms symptoms) {
        boolean areRetriesFailing = symptoms.lastFailures().stream()

                // Behind a rate limit, a message is already old at its first failure.
                .filter(failure -> !symptoms.isBusy() || symptoms.hasRetryPeriodPassed(failure.firstFailedAt()))
                .limit(CircuitBreaker.FAILURES_UNTIL_OPEN)
                .anyMatch(failure -> hasFailedByItself(symptoms.target(), failure));
        if (!areRetriesFailing) {
            return findFailuresToDecide(symptoms);
        }
        return symptoms.failures().stream()
                .filter(cause -> cause.isDecisionNeeded() || symptoms.hasRetryPeriodPassed(cause.since()))
                .toList();
    }

    /**
     * Whether a failure is specific to its message, and not due to an outage: the target was available for this
     * message, or has confirmed other messages between its attempts.
     */
    private boolean hasFailedByItself(String target, Failure failure) {
        if (!failure.isUnavailable()) {
            return true;
        }
        return counts.findFirstSuccess(target, failure.firstFailedAt())
                .filter(success -> success.isBefore(failure.failedAt()))
                .isPresent();
    }

    private Optional<Overdue> findOldestUnexplainedOverdue(Symptoms symptoms, List<Cause> reportedFailures) {
        String target = symptoms.target();
        Instant dueBefore = symptoms.now().minus(OVERDUE);
        Stream<Overdue> overdue =
                counts.findOverdue(target, routes.findConsumersWithPending(target), dueBefore).stream();
        Stream<Overdue> postponed = symptoms.postponed().stream()
                .filter(cause -> cause.since().plus(patienceWith(cause)).isBefore(symptoms.now()))
                .map(cause -> new Overdue(cause.consumer(), cause.since(), false));
        return Stream.concat(overdue, postponed)
                .filter(message -> !isExplained(message, symptoms, reportedFailures))
                .min(Comparator.comparing(Overdue::since));
    }

    /** A few postponed messages may wait longer than a backlog, so that one refused call is not an incident. */
    private static Duration patienceWith(Cause postponed) {
        return postponed.events().value() < CircuitBreaker.FAILURES_UNTIL_OPEN ? OVERDUE.multipliedBy(5) : OVERDUE;
    }

    private static boolean isExplained(Overdue message, Symptoms symptoms, List<Cause> reportedFailures) {
        boolean waitsBehindReportedFailure = message.hasFailedHead()
                && !Cause.ofConsumer(message.consumer(), reportedFailures).isEmpty();
        return waitsBehindReportedFailure
                || symptoms.lacksTarget(message.consumer())
                || symptoms.paused().contains(message.consumer());
    }

    // The wording

    private Finding describePause(PauseService.Pause pause, List<Route> unfinished) {
        CappedCount waiting = counts.countOnTheWay(pause.consumer(), unfinished);
        String ended = pauses.hasConsumerEnded(pause)
                ? " The consumer has ended, because no running instance declares it, so it misses new events."
                        + " When it is deployed again, replay them before you resume it."
                : "";
        return new Finding(
                IncidentKind.CONSUMER_PAUSED,
                pause.consumer(),
                pause.consumer() + " is paused",
                "%s %s %s waiting until it is resumed.%s"
                        .formatted(
                                pause.describe(),
                                waiting.withNoun("event"),
                                waiting.value() == 1 ? "is" : "are",
                                ended),
                waiting.value(),
                pause.since());
    }

    private static Finding describeMissingTarget(Cause cause) {
        MissingTarget missing = Objects.requireNonNull(cause.missingTarget());
        return new Finding(
                IncidentKind.TARGET_UNREACHABLE,
                cause.target(),
                missing.consumer(),
                "Events of %s cannot be delivered".formatted(missing.consumer()),
                "The cause: %s. %s.".formatted(cause.result(), missing.fix()),
                cause.events().value(),
                cause.since());
    }

    private Finding describeOutage(Symptoms symptoms, Instant start) {
        String target = symptoms.target();
        Failure latest = symptoms.lastFailures().get(0);
        return new Finding(
                IncidentKind.TARGET_UNREACHABLE,
                target,
                "Events do not reach " + target,
                "The cause: %s. The events are stored.".formatted(latest.result()),
                counts.count(target, MessageState.UNFINISHED).value(),
                start);
    }

    /** One incident covers all events of a consumer that are retrying, failed or uncertain, whatever their causes. */
    private static Finding describeFailures(String consumer, List<Cause> all) {
        List<Cause> causes = all.stream().filter(cause -> !cause.postponed()).toList();
        OutcomeCounts counts = Cause.sum(causes);
        List<String> results = causes.stream().map(Cause::result).distinct().toList();
        String named = String.join("; ", results.subList(0, Math.min(results.size(), MAX_RESULTS)));
        String more = results.size() > MAX_RESULTS ? "; and " + (results.size() - MAX_RESULTS) + " more" : "";
        return new Finding(
                IncidentKind.EVENTS_FAILING,
                consumer,
                "Events of %s are failing".formatted(consumer),
                "The %s: %s%s. Events: %s."
                        .formatted(results.size() == 1 ? "cause" : "causes", named, more, counts.describe()),
                counts.total().value(),
                Collections.min(causes.stream().map(Cause::since).toList()));
    }

    private Optional<String> describeOldSnapshot() {
        return database.dialect()
                .findOldSnapshot(database.shared().jdbc())
                .map(holder -> "In PostgreSQL, " + holder
                        + " holds an old snapshot, which slows down the delivery of events,"
                        + " especially of ordered ones. Let it finish, or end it, before you look for another cause.");
    }

    private Finding describeStall(Symptoms symptoms, Overdue oldest) {
        String target = symptoms.target();
        String advice = symptoms.postponed().isEmpty()
                ? describeOldSnapshot().orElse("Check that the instances work, and that %s keeps up.".formatted(target))
                : "%s has postponed events, for example because of a rate limit. A shrinking backlog needs no repair."
                        .formatted(target);
        return new Finding(
                IncidentKind.CONSUMER_STALLED,
                target,
                "Events for %s are overdue".formatted(target),
                "An event of the consumer %s is still not delivered, although it was due at %s. %s"
                        .formatted(oldest.consumer(), Finding.format(oldest.since()), advice),
                counts.count(target, MessageState.ON_THE_WAY).value(),
                symptoms.now());
    }
}
