package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.core.trace.EventSpan;
import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.attempt.Target;
import dev.eventreceipts.outbound.outbox.Attempt;
import dev.eventreceipts.outbound.outbox.MessageBatch;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Makes one attempt from start to end: it calls the {@link Sender}, logs the result, tells the {@link LeasePlanner},
 * and hands the result over to be stored. The sending threads of a consumer share one runner.
 */
final class AttemptRunner {

    private static final AttemptResult DATA_REMOVED =
            AttemptResult.permanentFailure("not sent: retention or an erasure has removed the event's data");

    private static final Duration QUICK_ATTEMPT = Duration.ofMillis(50);

    /** The timeout applies to a whole batch, so a batch is planned to take at most a quarter of it. */
    private static final int BATCHES_PER_TIMEOUT = 4;

    private final Target target;
    private final Sender sender;
    private final LeasedMessages leasedMessages;
    private final LeasePlanner planner;
    private final ApplicationEventPublisher publisher;
    private final ObservationRegistry observations;
    private final AttemptMetrics metrics;
    private final AttemptLog log;

    AttemptRunner(
            Target target,
            Sender sender,
            LeasedMessages leasedMessages,
            LeasePlanner planner,
            ApplicationEventPublisher publisher,
            ObservationRegistry observations,
            AttemptMetrics metrics) {
        this.target = target;
        this.sender = sender;
        this.leasedMessages = leasedMessages;
        this.planner = planner;
        this.publisher = publisher;
        this.observations = observations;
        this.metrics = metrics;
        this.log = new AttemptLog(target);
    }

    /** Sends leased messages as one batch, on the caller's thread. */
    void run(List<OutboxMessage> leased) {
        MessageBatch batch = new MessageBatch(leased.stream()
                .map(message -> new MessageBatch.Item(message, startSpan(message)))
                .toList());
        batch.run(() -> {
            List<Attempt> attempts = send(batch);
            try {
                log.logResult(batch, attempts.getFirst());
            } finally { // Logging reads the application's exception, which may throw.
                batchEnded(batch, attempts);
                endSpans(batch, attempts.getFirst().result());
            }
        });
    }

    private EventSpan startSpan(OutboxMessage message) {
        TraceContext parent = message.receipt().event().trace();
        return new EventSpan(observations, "attempt", message.event(), message.consumer(), parent)
                .withSchemaVersion(message.receipt().version())
                .with("target", target.name())
                .with("attempt", String.valueOf(message.attempts()));
    }

    private List<Attempt> send(MessageBatch batch) {
        Instant start = Instant.now();
        AttemptResult result;
        try {
            result = lacksData(batch) ? DATA_REMOVED : sender.send(batch);
        } catch (Throwable e) {
            return batch.toAttempts(toResult(batch, e), start, e);
        }
        if (result.forbidsRequests()) {
            // The hold comes first, so that no lease can be planned after the revocation.
            planner.holdFor(result.retryAfter());
            leasedMessages.revokeReady();
        }
        return batch.toAttempts(result, start, null);
    }

    /**
     * Whether retention or an erasure has removed the data of an event. That can happen while a message is dismissed,
     * so a later retry has nothing to send.
     */
    private static boolean lacksData(MessageBatch batch) {
        return batch.items().stream().anyMatch(item -> item.message().receipt().lacksData());
    }

    /**
     * Converts the sender's exception to the result of the attempt. The exception comes from the application, so even
     * reading its message may throw; the result then has no details.
     */
    private AttemptResult toResult(MessageBatch batch, Throwable failure) {
        try {
            return sender.resultOfException(batch, failure);
        } catch (RuntimeException | Error _) {
            return sender.resultOfException();
        }
    }

    /** @param attempts one for each message. They all have the same result and the same duration */
    private void batchEnded(MessageBatch batch, List<Attempt> attempts) {
        List<OutboxMessage> sent = batch.messages();
        sent.forEach(leasedMessages::unload);
        Attempt first = attempts.getFirst();
        adaptBatchLimit(Objects.requireNonNull(first.duration()));
        if (batch.isRolledBackBy(first.result())) {
            leasedMessages.addRolledBack(sent);
        } else {
            reportToPlanner(attempts);
            handOver(attempts);
            attempts.forEach(metrics::record);
        }
    }

    private void adaptBatchLimit(Duration timePerMessage) {
        long fitting = target.timeout().toNanos() / BATCHES_PER_TIMEOUT / Math.max(1, timePerMessage.toNanos());
        planner.limitBatches(fitting);
    }

    private void handOver(List<Attempt> attempts) {
        boolean isAlreadyStored = sender.confirmsInOwnTransaction()
                && attempts.getFirst().result().isConfirmed();
        if (isAlreadyStored) {
            attempts.forEach(ended -> publisher.publishEvent(AttemptEnded.of(ended)));
        } else {
            leasedMessages.addFinished(attempts);
        }
    }

    /**
     * Counts a rate-limited batch as one refusal, and gives up the prefetched messages if the circuit breaker opens.
     */
    private void reportToPlanner(List<Attempt> attempts) {
        int counted = attempts.getFirst().result().isRateLimited() ? 1 : attempts.size();
        attempts.stream().limit(counted).forEach(this::reportToPlanner);
        attempts.stream()
                .skip(counted)
                .forEach(attempt -> planner.attemptCancelled(attempt.message().id()));
    }

    private void reportToPlanner(Attempt ended) {
        boolean isConfirmed = ended.result().isConfirmed();
        boolean hasOpenedBreaker =
                planner.attemptEnded(ended.message().id(), ended.result().availability());
        if (hasOpenedBreaker) {
            leasedMessages.revokeReady();
        }
        planner.countResult(ended.message().leasedFrom(), isConfirmed);
        if (sender.confirmsInOwnTransaction()) {
            boolean isQuickSuccess = isConfirmed && ended.isShorterThan(QUICK_ATTEMPT);
            planner.handlerEnded(isQuickSuccess);
        }
    }

    private static void endSpans(MessageBatch batch, AttemptResult result) {
        String summary = batch.isRolledBackBy(result) ? MessageBatch.ROLLED_BACK : result.summary();
        batch.items().forEach(item -> item.span().end(summary, !result.isFailure()));
    }
}
