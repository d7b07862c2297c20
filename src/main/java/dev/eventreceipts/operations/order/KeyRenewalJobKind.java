package dev.eventreceipts.operations.order;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.core.rejection.ArrivalTable;
import dev.eventreceipts.core.revision.ContractChanged;
import dev.eventreceipts.core.revision.Revision;
import dev.eventreceipts.core.revision.RevisionFence;
import dev.eventreceipts.core.revision.RevisionPeriod;
import dev.eventreceipts.outbound.outbox.KeyRenewer;
import dev.eventreceipts.outbound.outbox.PauseService;
import dev.eventreceipts.outbound.outbox.Sequencer;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.job.JobKind;
import dev.eventreceipts.support.job.JobRequest;
import dev.eventreceipts.support.job.JobService;
import dev.eventreceipts.support.job.Step;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Portion;
import dev.eventreceipts.support.query.Position;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * After a change of a contract, gives the consumer's unfinished messages and open rejections the keys that the new
 * contract reads. The consumer sends nothing from the commit of the revision until its jobs have ended, so new events
 * find the old ones in their keys. The jobs begin when the {@link RevisionFence} shows that no write with a former key
 * can commit any more.
 */
@Component
class KeyRenewalJobKind implements JobKind<KeyRenewalJobKind.RenewalRequest> {

    /** The consumer waits, so the steps are larger than those of an operator's job. */
    private static final int PAGES_PER_STEP = 10;

    private final JobService jobs;
    private final PauseService pauses;
    private final Sequencer sequencer;
    private final KeyRenewer keyRenewer;
    private final ArrivalTable arrivals;
    private final HoldRenewer holdRenewer;
    private final RevisionFence fence;

    /** Messages and rejections each have a job of their own. */
    record RenewalRequest(String consumer, boolean ofRejections) {}

    KeyRenewalJobKind(
            JobService jobs,
            PauseService pauses,
            Sequencer sequencer,
            KeyRenewer keyRenewer,
            ArrivalTable arrivals,
            HoldRenewer holdRenewer,
            RevisionFence fence) {
        this.fence = fence;
        this.jobs = jobs;
        this.pauses = pauses;
        this.sequencer = sequencer;
        this.keyRenewer = keyRenewer;
        this.arrivals = arrivals;
        this.holdRenewer = holdRenewer;
    }

    /** Even with the same key, the new contract may be able to read it in events that the former one has rejected. */
    @EventListener
    void startIfNeeded(ContractChanged change) {
        RevisionPeriod revision = change.revision();
        String consumer = revision.consumer();
        if (revision.changesKeys()) {
            start(new RenewalRequest(consumer, false));
        }
        // After a change of key, even the first rejection may be about to commit.
        if (revision.changesKeys()
                || (revision.outline().hasMode(EventOrder.STRICT)
                        && !findRejections(consumer, Position.BEGINNING, 1).isEmpty())) {
            start(new RenewalRequest(consumer, true));
        }
    }

    private void start(RenewalRequest renewal) {
        pauses.countRenewal(renewal.consumer, 1);
        jobs.enqueue(new JobRequest<>(this, renewal, Revision.DEPLOYMENT, null), 0, Job.MAX_RATE);
    }

    @Override
    public String name() {
        return "key-renewal";
    }

    @Override
    public boolean stopsAConsumer() {
        return true;
    }

    @Override
    public Step findNextStep(Job job, RenewalRequest renewal, Portion portion) {
        String consumer = renewal.consumer;
        Position start = portion.cursor() == null ? Position.BEGINNING : Position.parse(portion.cursor());
        int limit = portion.size() == 1 ? 1 : Math.min(portion.size(), Paging.MAX_LIMIT) * PAGES_PER_STEP;
        if (start.equals(Position.BEGINNING) && fence.hasFormerWriters()) {
            return toStep(List.of(), Position.BEGINNING, () -> {});
        }
        if (renewal.ofRejections) {
            List<UUID> ids = findRejections(consumer, start, limit);
            Position next = ids.isEmpty() ? null : new Position(Instant.EPOCH, ids.getLast());
            return toStep(ids, next, () -> holdRenewer.renew(consumer, ids));
        }
        sequencer.lock(consumer);
        if (keyRenewer.hasRunningAttempts(consumer)) { // Their messages may lie before the cursor.
            return toStep(List.of(), Position.BEGINNING, () -> {});
        }
        List<Position> page = keyRenewer.findAfter(start, consumer, limit);
        List<UUID> ids = page.stream().map(Position::id).toList();
        return toStep(ids, page.size() < limit ? null : page.getLast(), () -> keyRenewer.renew(consumer, ids));
    }

    private List<UUID> findRejections(String consumer, Position start, int limit) {
        return arrivals.findPossibleHolders(consumer, start.id(), limit, KeyRenewer.MAX_BYTES);
    }

    private static Step toStep(List<UUID> ids, @Nullable Position next, Runnable work) {
        return new Step(ids, next == null ? null : next.toString(), () -> {
            if (!ids.isEmpty()) {
                work.run();
            }
            return Collections.nCopies(ids.size(), "read");
        });
    }

    /** If events may have kept their former keys, a person decides whether the consumer goes on. */
    @Override
    public void afterEnd(Job job) {
        String consumer = job.selection(this).consumer;
        pauses.countRenewal(consumer, -1);
        if (job.failure() != null || job.count(Job.SKIPPED) > 0) {
            pauses.pauseAfterFailure(
                    consumer,
                    "Some events have not got the keys of the changed contract, so newer ones may overtake them. The log names the error.");
        }
    }
}
