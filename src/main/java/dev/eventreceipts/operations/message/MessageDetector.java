package dev.eventreceipts.operations.message;

import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.core.rejection.ArrivalTable;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.outbound.outbox.Cause;
import dev.eventreceipts.outbound.outbox.KeyRenewer;
import dev.eventreceipts.outbound.outbox.KeyRenewer.Renewal;
import dev.eventreceipts.outbound.outbox.MessageQueries;
import dev.eventreceipts.outbound.outbox.MessageQueries.FailedAttempt;
import dev.eventreceipts.outbound.outbox.MessageQueries.Overdue;
import dev.eventreceipts.outbound.outbox.OutcomeCounts;
import dev.eventreceipts.outbound.outbox.PauseService;
import dev.eventreceipts.outbound.worker.CircuitBreaker;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.query.CappedCount;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Detects the incidents of messages: a consumer's target is unreachable, or its messages are overdue or fail. It reads
 * the results of attempts instead of asking the {@link CircuitBreaker}, which knows only this instance's attempts. It
 * remembers nothing between two runs, so every instance finds the same incidents.
 *
 * <p>A message is not reported a second time if another incident of the same run already explains it:
 *
 * <ul>
 *   <li>An outage explains why the consumer's messages are retried or overdue, but not why they need a decision.
 *   <li>A missing target explains why the messages of its consumer are overdue.
 *   <li>Reported failures explain why messages are overdue that wait behind a failed message of their key.
 *   <li>A rejection explains the messages whose key it holds. They get a minute to catch up after it is closed.
 *   <li>A pause explains all messages of its consumer, except those that need a decision.
 *   <li>Postponed messages are neither an outage nor failures, and explain neither. Their backlog is one stall.
 * </ul>
 */
@Component
class MessageDetector implements IncidentDetector {

    private static final Duration OVERDUE = Duration.ofMinutes(1);

    /** How long a message may fail before that is an incident. That is enough for three attempts. */
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(15);

    private static final int MAX_RESULTS = 3;

    private final MessageQueries messageQueries;
    private final MissingTargetFinder missingTargets;
    private final ContractRegistry contracts;
    private final DatabaseClock clock;
    private final PauseService pauses;
    private final Database database;
    private final ArrivalTable arrivals;
    private final KeyRenewer keyRenewer;

    /**
     * What is known about the unfinished messages of one consumer.
     *
     * @param failures the messages whose last attempt has failed, grouped by result; the largest group first
     * @param lastFailures the attempts that have failed last, the latest first
     * @param postponed the messages that the target has asked to get later; they are not among the failures
     */
    private record Symptoms(
            String consumer,
            List<Cause> failures,
            List<FailedAttempt> lastFailures,
            List<Cause> postponed,
            Instant now) {

        boolean isBusy() {
            return !postponed.isEmpty();
        }

        boolean hasRetryPeriodPassed(Instant start) {
            return start.plus(RETRY_PERIOD).isBefore(now);
        }
    }

    MessageDetector(
            MessageQueries messageQueries,
            MissingTargetFinder missingTargets,
            ContractRegistry contracts,
            DatabaseClock clock,
            PauseService pauses,
            Database database,
            ArrivalTable arrivals,
            KeyRenewer keyRenewer) {
        this.keyRenewer = keyRenewer;
        this.arrivals = arrivals;
        this.messageQueries = messageQueries;
        this.missingTargets = missingTargets;
        this.contracts = contracts;
        this.clock = clock;
        this.pauses = pauses;
        this.database = database;
    }

    @Override
    public List<Finding> detect() {
        List<Finding> findings = new ArrayList<>();
        pauses.findAll().forEach(pause -> findings.add(describePause(pause)));
        List<String> consumers = messageQueries.findConsumers(MessageState.UNFINISHED);
        if (consumers.isEmpty()) {
            return findings;
        }
        Set<String> paused = pauses.findPausedOrJustResumed();
        Map<String, MissingTarget> missing = missingTargets.findAmong(consumers);
        List<Cause> failures = messageQueries.countFailures();
        for (String consumer : consumers) {
            findings.addAll(detect(findSymptoms(consumer, failures), paused.contains(consumer), missing.get(consumer)));
        }
        return findings;
    }

    private List<Finding> detect(Symptoms symptoms, boolean isPaused, @Nullable MissingTarget missingTarget) {
        List<Finding> findings = new ArrayList<>();
        Optional<Instant> outageStart = isPaused ? Optional.empty() : findOutageStart(symptoms);
        boolean isFailing = !(isPaused || outageStart.isPresent()
                        ? findFailuresToDecide(symptoms)
                        : findLastingFailures(symptoms))
                .isEmpty();
        outageStart.ifPresent(start -> findings.add(describeOutage(symptoms, start)));
        if (!isPaused && missingTarget != null) {
            findings.add(describeMissingTarget(missingTarget, symptoms.now()));
        } else if (!isPaused && (outageStart.isEmpty() || symptoms.isBusy())) {
            findOldestOverdue(symptoms, isFailing).ifPresent(oldest -> findings.add(describeStall(symptoms, oldest)));
        }
        if (isFailing) {
            findings.add(describeFailures(symptoms.consumer(), symptoms.failures()));
        }
        return findings;
    }

    private Symptoms findSymptoms(String consumer, List<Cause> allFailures) {
        List<Cause> causes = Cause.ofConsumer(consumer, allFailures);
        List<Cause> postponed = causes.stream().filter(Cause::postponed).toList();
        List<Cause> failures =
                causes.stream().filter(cause -> !cause.postponed()).toList();
        List<FailedAttempt> lastFailures = failures.isEmpty() ? List.of() : messageQueries.findLastFailures(consumer);
        return new Symptoms(consumer, failures, lastFailures, postponed, clock.instant());
    }

    // The rules

    /**
     * Returns when the target's outage began, or empty if there is none. As in the circuit breaker, an outage means
     * that the last five failed messages found the target unavailable. A quiet target may have fewer messages, so one
     * such message also suffices once it is older than {@link #RETRY_PERIOD}. In both cases, the target must have
     * confirmed nothing since.
     */
    private Optional<Instant> findOutageStart(Symptoms symptoms) {
        List<FailedAttempt> unavailableInARow = symptoms.lastFailures().stream()
                .limit(CircuitBreaker.FAILURES_UNTIL_OPEN)
                .takeWhile(FailedAttempt::isUnavailable)
                .toList();
        Stream<Instant> startByBreakerRule = unavailableInARow.stream()
                .skip(CircuitBreaker.FAILURES_UNTIL_OPEN - 1)
                .map(FailedAttempt::failedAt);
        Stream<Instant> startsOfLongRetries = unavailableInARow.stream()
                .filter(failure -> MessageState.ON_THE_WAY.contains(failure.state()))
                .map(symptoms.isBusy() ? FailedAttempt::firstFailedAt : FailedAttempt::changedAt)
                .filter(symptoms::hasRetryPeriodPassed);
        return Stream.concat(startByBreakerRule, startsOfLongRetries)
                .max(Comparator.naturalOrder())
                .filter(start -> !messageQueries.hasSucceededSince(symptoms.consumer(), start));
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
                .anyMatch(failure -> hasFailedByItself(symptoms.consumer(), failure));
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
    private boolean hasFailedByItself(String consumer, FailedAttempt failure) {
        if (!failure.isUnavailable()) {
            return true;
        }
        return messageQueries
                .findFirstSuccess(consumer, failure.firstFailedAt())
                .filter(success -> success.isBefore(failure.failedAt()))
                .isPresent();
    }

    /** @param isFailing whether an incident explains the messages that wait behind a failed one */
    private Optional<Overdue> findOldestOverdue(Symptoms symptoms, boolean isFailing) {
        Instant before = symptoms.now().minus(OVERDUE);
        List<Overdue> found = messageQueries.findOverdue(symptoms.consumer(), before);
        Set<UUID> catchingUp = arrivals.findReleasedSince(
                before,
                found.stream()
                        .flatMap(message -> Stream.ofNullable(message.waitsInKey()))
                        .collect(Collectors.toSet()));
        Stream<Overdue> overdue = found.stream()
                .filter(message -> message.waitsInKey() == null || !catchingUp.contains(message.waitsInKey()));
        Stream<Overdue> postponed = symptoms.postponed().stream()
                .filter(cause -> cause.since().plus(patienceWith(cause)).isBefore(symptoms.now()))
                .map(cause -> new Overdue(cause.since(), null, false));
        return Stream.concat(overdue, postponed)
                .filter(message -> !(isFailing && message.hasFailedHead()))
                .min(Comparator.comparing(Overdue::since));
    }

    /** A few postponed messages may wait longer than a backlog, so that one refused call is not an incident. */
    private static Duration patienceWith(Cause postponed) {
        return postponed.events().value() < CircuitBreaker.FAILURES_UNTIL_OPEN ? OVERDUE.multipliedBy(5) : OVERDUE;
    }

    // The wording

    private Finding describePause(PauseService.Pause pause) {
        CappedCount waiting = messageQueries.count(pause.consumer(), MessageState.ON_THE_WAY);
        String ended = pauses.hasConsumerEnded(pause)
                ? " The consumer has ended, because no running instance declares it, so it misses new events."
                        + " If you deploy it again, replay them before you resume it, unless another id has handled them."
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

    private Finding describeMissingTarget(MissingTarget missing, Instant now) {
        return new Finding(
                IncidentKind.TARGET_UNREACHABLE,
                missing.consumer(),
                MissingTarget.INCIDENT_CAUSE,
                "Events of %s cannot be delivered".formatted(missing.consumer()),
                "The cause: %s. %s.".formatted(missing.cause(), missing.fix()),
                messageQueries
                        .count(missing.consumer(), MessageState.UNFINISHED)
                        .value(),
                now);
    }

    private Finding describeOutage(Symptoms symptoms, Instant start) {
        String consumer = symptoms.consumer();
        String target = contracts.freshIfAvailable().findTarget(consumer).orElse(consumer);
        FailedAttempt latest = symptoms.lastFailures().getFirst();
        return new Finding(
                IncidentKind.TARGET_UNREACHABLE,
                consumer,
                target.equals(consumer)
                        ? "Events do not reach " + target
                        : "Events of %s do not reach %s".formatted(consumer, target),
                "The cause: %s. The events are stored.".formatted(latest.result()),
                messageQueries.count(consumer, MessageState.UNFINISHED).value(),
                start);
    }

    /** One incident covers all events of a consumer that are retrying, failed or uncertain, whatever their causes. */
    private static Finding describeFailures(String consumer, List<Cause> causes) {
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
        String consumer = symptoms.consumer();
        Renewal renewal = keyRenewer.findRenewals().get(consumer);
        String advice = symptoms.postponed().isEmpty()
                ? describeOldSnapshot()
                        .orElse("Check that the instances work, and that %s keeps up.".formatted(consumer))
                : "%s has postponed events, for example because of a rate limit. A shrinking backlog needs no repair."
                        .formatted(consumer);
        return new Finding(
                IncidentKind.CONSUMER_STALLED,
                consumer,
                "Events for %s are overdue".formatted(consumer),
                "An event of the consumer %s is still not delivered, although it was due at %s. %s"
                        .formatted(
                                consumer,
                                Finding.format(oldest.since()),
                                renewal == null ? advice : renewal.describe()),
                messageQueries.count(consumer, MessageState.ON_THE_WAY).value(),
                symptoms.now());
    }
}
