package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.ledger.Events;
import dev.eventreceipts.core.rejection.RejectionQueries;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.operations.replay.Selection.EventFilter;
import dev.eventreceipts.support.audit.AuditLog;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.job.JobRequest;
import dev.eventreceipts.support.job.Jobs;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Limit;
import org.springframework.stereotype.Service;
import org.springframework.transaction.support.TransactionTemplate;

/** Starts, controls and finds replays of many inputs. Each is a {@link Job}, whose work {@link ReplaySteps} does. */
@Service
public class ReplayJobs {

    /** In inputs per second. */
    public static final int DEFAULT_RATE = 500;

    private static final Limit LATEST = Limit.of(50);

    private final Jobs jobs;
    private final ReplaySteps steps;
    private final RejectionQueries rejections;
    private final Events events;
    private final Traffic traffic;
    private final ContractRegistry contracts;
    private final AuditLog audit;
    private final TransactionTemplate transactions;
    private final DatabaseClock clock;

    ReplayJobs(
            Jobs jobs,
            ReplaySteps steps,
            RejectionQueries rejections,
            Events events,
            Traffic traffic,
            ContractRegistry contracts,
            AuditLog audit,
            TransactionTemplate transactions,
            DatabaseClock clock) {
        this.jobs = jobs;
        this.steps = steps;
        this.rejections = rejections;
        this.events = events;
        this.traffic = traffic;
        this.contracts = contracts;
        this.audit = audit;
        this.transactions = transactions;
        this.clock = clock;
    }

    /**
     * How many inputs a replay would process. If the period has more recorded events than one statement may read, or if
     * only filtered events are selected, this is an upper estimate from the traffic of whole months and all schema
     * versions.
     *
     * @throws ProblemException with 400 if no contract declares the consumer
     */
    long count(Selection selection) {
        EventFilter filter = selection.events();
        if (filter == null) {
            return rejections.count(selection.openRejections());
        }
        ConsumerContract consumer = contracts
                .current()
                .find(filter.consumer())
                .orElseThrow(() -> new ProblemException(
                        ProblemType.INVALID_PARAMETER, "consumer must be the id of an active contract."));
        if (!filter.isOnlyFiltered()
                && steps.findEndOfSlice(filter, filter.firstKey()).isEmpty()) {
            return events.count(filter.conditions(consumer));
        }
        return Traffic.countEvents(traffic.flushAndFind(filter.kinds()).stream()
                .filter(row -> row.kind().isOverflow()
                        || consumer.subscribesTo(row.kind().type(), row.kind().producer()))
                .filter(row -> !filter.isOnlyFiltered()
                        || (row.kind().filtered() && row.kind().consumer().equals(consumer.id())))
                .toList());
    }

    /**
     * Starts a replay in the background.
     *
     * @param rate the maximum number of inputs per second
     * @throws ProblemException with 400 if no contract declares the consumer
     */
    public ReplayJob start(Selection selection, int rate, String operator, @Nullable String reason) {
        contracts.reload();
        long total = count(selection);
        var request = new JobRequest<>(steps, selection, operator, reason);
        return transactions.execute(status -> {
            ReplayJob replay = toReplay(jobs.enqueue(request, total, rate));
            audit.addWithId(replay.id(), operator, "replay-start", replay.path(), reason, "running");
            return replay;
        });
    }

    /**
     * Pauses, resumes or cancels a replay after its current step.
     *
     * @throws ProblemException with 404 if there is no such replay, and with 409 if it has ended
     */
    public ReplayJob changeState(UUID id, Job.State to, String operator, @Nullable String reason) {
        return transactions.execute(status -> {
            Job job = jobs.findAndLock(steps, id).orElseThrow(() -> ProblemException.notFound("replay"));
            ProblemType.REPLAY_ENDED.throwIf(job.hasEnded(), "Start a new replay.");
            job.changeState(to, clock.instant());
            ReplayJob replay = toReplay(job);
            audit.add(operator, "replay-change", replay.path(), reason, to.text());
            return replay;
        });
    }

    public Optional<ReplayJob> find(UUID id) {
        return jobs.find(steps, id).map(this::toReplay);
    }

    /** The latest fifty replays, newest first. */
    public List<ReplayJob> findLatest() {
        return jobs.findLatest(steps, LATEST).stream().map(this::toReplay).toList();
    }

    private ReplayJob toReplay(Job job) {
        return ReplayJob.from(job, job.selection(steps));
    }
}
