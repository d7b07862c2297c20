package dev.eventreceipts.support.job;

import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.database.SqlWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.springframework.data.domain.Limit;
import org.springframework.stereotype.Service;

/** Starts jobs and finds them. A job is in the database, so it survives a crash, and any instance can continue it. */
@Service
public class JobService {

    /** How many items {@link #startNow} processes at most. */
    private static final int ITEMS_IN_REQUEST = 1_000;

    /** How many steps it runs at most. It needs several if the items are large, or far apart. */
    private static final int STEPS_IN_REQUEST = 5;

    /** How long {@link #startNow} keeps running steps that find few items. The job then continues in the background. */
    private static final Duration SEARCH_IN_REQUEST = Duration.ofSeconds(1);

    /** How long {@link JobRunner} ignores a new job, so that {@link #startNow} can run the first steps itself. */
    private static final Duration HEAD_START = Duration.ofSeconds(2);

    private final JobRepository repository;
    private final JobRunner jobRunner;
    private final Database database;
    private final DatabaseClock clock;

    JobService(JobRepository repository, JobRunner jobRunner, Database database, DatabaseClock clock) {
        this.repository = repository;
        this.jobRunner = jobRunner;
        this.database = database;
        this.clock = clock;
    }

    /**
     * Adds a job in the caller's transaction, if there is one. The job starts within a second of the commit, or within
     * five seconds if that transaction is long.
     *
     * @param total how many items are expected
     * @param rate the maximum number of items per second, up to {@link Job#MAX_RATE}
     */
    public Job enqueue(JobRequest<?> request, long total, int rate) {
        // Inserts with plain SQL, which, unlike JPA, can join a transaction of the application. The table name is
        // qualified, because that transaction may have changed the search path.
        String insert = """
                insert into %1$s.event_receipts_job
                    (id, kind, state, selection, results, rate, total, operator, reason, created_at, next_step_at)
                values (?, ?, 'RUNNING', %2$s, %2$s, ?, ?, ?, ?, ?, ?)""".formatted(database.schema(), database.dialect().jsonPlaceholder());
        Job job = new Job(request, total, rate, clock.instant());
        OffsetDateTime now = SqlValues.timestamp(job.createdAt());
        SqlWriter writer = database.shared();
        writer.runAtomically(() -> writer.jdbc()
                .update(
                        insert,
                        job.id(),
                        job.kind(),
                        job.selectionAsJson(),
                        "{}",
                        rate,
                        total,
                        job.operator(),
                        job.reason(),
                        now,
                        now));
        jobRunner.expectJob();
        return job;
    }

    /**
     * Starts a job at the highest rate, and runs its first steps before it returns. A small job is then complete, and a
     * large one continues in the background. Call it outside a transaction, because each step commits.
     *
     * @return the job after these steps
     * @throws RuntimeException whatever the first step throws. In that case, no job is added and nothing has changed
     */
    public Job startNow(JobRequest<?> request) {
        Job job = database.inWriteTransaction(() -> {
            UUID id = enqueue(request, 0, Job.MAX_RATE).id();
            Job added = repository.findLockedById(id).orElseThrow();
            added.postponeTo(added.createdAt().plus(HEAD_START));
            jobRunner.runStep(added, ITEMS_IN_REQUEST);
            return added;
        });
        Instant deadline = job.createdAt().plus(SEARCH_IN_REQUEST);
        for (int steps = 1; steps < STEPS_IN_REQUEST && !job.hasEnded(); steps++) {
            if (job.done() >= ITEMS_IN_REQUEST || clock.instant().isAfter(deadline)) {
                break;
            }
            jobRunner.runStepNow(job.id(), ITEMS_IN_REQUEST - (int) job.done());
            job = repository.findById(job.id()).orElseThrow();
        }
        return job;
    }

    public Optional<Job> find(JobKind<?> kind, UUID id) {
        return repository.findById(id).filter(job -> job.kind().equals(kind.name()));
    }

    /** Waits for the job's current step, and locks the job so that the caller's transaction can change it. */
    public Optional<Job> findAndLock(JobKind<?> kind, UUID id) {
        jobRunner.expectJob(); // The caller may resume the job.
        return repository.findLockedById(id).filter(job -> job.kind().equals(kind.name()));
    }

    /** The running and the paused jobs of one type. */
    public List<Job> findUnfinished(JobKind<?> kind) {
        return Stream.of(Job.State.RUNNING, Job.State.PAUSED)
                .flatMap(state -> jobRunner.findIn(state).stream())
                .filter(job -> job.kind().equals(kind.name()))
                .toList();
    }

    /** The latest jobs of one type, such as replays, newest first. */
    public List<Job> findLatest(JobKind<?> kind, Limit limit) {
        return repository.findByKindOrderByCreatedAtDesc(kind.name(), limit);
    }
}
