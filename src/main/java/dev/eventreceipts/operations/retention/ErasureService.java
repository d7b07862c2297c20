package dev.eventreceipts.operations.retention;

import dev.eventreceipts.Erasure;
import dev.eventreceipts.operations.retention.Eraser.Findings;
import dev.eventreceipts.operations.retention.Eraser.Table;
import dev.eventreceipts.operations.retention.ErasureView.Counts;
import dev.eventreceipts.support.audit.AuditLog;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.job.JobKind;
import dev.eventreceipts.support.job.JobRequest;
import dev.eventreceipts.support.job.JobService;
import dev.eventreceipts.support.job.Step;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Portion;
import dev.eventreceipts.support.web.Links;
import dev.eventreceipts.support.web.OperatorTextValidator;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Limit;
import org.springframework.stereotype.Service;
import org.springframework.util.Assert;

/**
 * Previews, starts and finds erasures. Each erasure is a job, in whose steps {@link Eraser} searches one table after
 * another.
 */
@Service
public class ErasureService implements JobKind<Criterion> {

    /** How long one step of the job searches. The time is short, because on H2 deliveries wait during the search. */
    private static final Duration SEARCH_IN_STEP = Duration.ofMillis(100);

    /** How long a preview that has run out of time goes on to search the undelivered rows of one table. */
    private static final Duration SEARCH_OF_UNDELIVERED = Duration.ofSeconds(10);

    private static final int MAX_FINDINGS_IN_PREVIEW = 10_000;

    private static final List<Table> TABLES = List.of(Table.values());

    private static final String NOTHING_FOUND =
            "Nothing was erased, because no such event exists, or it was erased before. Spaces and the case of letters count.";

    // The results that a job counts and stores. The audit log shows them too.
    private static final String EVENTS = "events erased";
    private static final String MESSAGES = "undelivered messages dismissed";
    private static final String OPEN_REJECTIONS = "open rejections deleted";
    private static final String CLOSED_REJECTIONS = "closed rejections deleted";
    private static final String QUOTES = "quotes erased";

    /** How long a preview searches the large tables. Each other table gets {@link #SEARCH_IN_STEP}. */
    private final Map<Table, Duration> searchInPreview =
            Map.of(Table.EVENTS, Duration.ofMillis(900), Table.REJECTIONS, Duration.ofMillis(500));

    private final Eraser eraser;
    private final JobService jobs;
    private final AuditLog audit;
    private final Database database;
    private final DatabaseClock clock;

    ErasureService(Eraser eraser, JobService jobs, AuditLog audit, Database database, DatabaseClock clock) {
        this.eraser = eraser;
        this.jobs = jobs;
        this.audit = audit;
        this.database = database;
        this.clock = clock;
    }

    /** The scope that a request specifies. An invalid scope results in status 400. */
    public static Erasure.Scope toScope(
            @Nullable String subject, @Nullable String source, @Nullable String id, @Nullable String text) {
        long criteria = Stream.of(subject, id, text).filter(Objects::nonNull).count();
        ProblemType.INVALID_PARAMETER.throwIf(
                criteria != 1 || (id != null && source == null),
                "Name either a subject, or the source and the id of an event, or a text.");
        try {
            if (source != null && id != null) {
                return Erasure.Scope.byEvent(source, id);
            }
            Erasure.Scope scope = subject != null
                    ? Erasure.Scope.bySubject(subject)
                    : Erasure.Scope.byText(Objects.requireNonNull(text));
            return source == null ? scope : scope.inSource(source);
        } catch (IllegalArgumentException e) {
            throw new ProblemException(ProblemType.INVALID_PARAMETER, Objects.requireNonNull(e.getMessage()));
        }
    }

    /** Searches each table for its own time, plus the time that the earlier tables have not used. */
    public ErasureView.Preview preview(Erasure.Scope scope) {
        Findings found = new Findings(Criterion.from(scope));
        boolean isComplete = true;
        boolean hasAllUndelivered = true;
        Deadline deadline = Deadline.PASSED;
        for (Table table : TABLES) {
            Duration unused = Duration.ofNanos(Math.max(0, deadline.remainingNanos()));
            Duration time = searchInPreview.getOrDefault(table, SEARCH_IN_STEP).plus(unused);
            deadline = Deadline.after(time);
            if (eraser.search(table, Eraser.HIGHEST_KEY, found, time, MAX_FINDINGS_IN_PREVIEW) != null) {
                isComplete = false;
                hasAllUndelivered &= eraser.searchUndelivered(table, found, SEARCH_OF_UNDELIVERED);
            }
        }
        return new ErasureView.Preview(eraser.count(found), isComplete, hasAllUndelivered, found.examples());
    }

    /** Adds the job in the caller's transaction, if there is one, and returns its id. */
    public UUID start(Erasure.Scope scope, String operator, String reason) {
        Assert.isTrue(!OperatorTextValidator.isBlank(reason), "reason is required.");
        Criterion criterion = Criterion.from(scope);
        var request = new JobRequest<>(this, criterion, operator, criterion.redact(reason));
        return jobs.enqueue(request, 0, Job.MAX_RATE).id();
    }

    /** Cancels an erasure after its current step, unless it has already ended. What it has erased stays erased. */
    public ErasureView cancel(UUID id, String operator) {
        return database.inWriteTransaction(() -> {
            Job job = jobs.findAndLock(this, id).orElseThrow(() -> ProblemException.notFound("erasure"));
            if (!job.hasEnded()) {
                job.changeState(Job.State.CANCELLED, clock.instant());
                job.forgetSelection();
                audit.add(operator, "erase-cancel", path(id), null, "cancelled");
            }
            return toErasure(job);
        });
    }

    public Optional<ErasureView> find(UUID id) {
        return jobs.find(this, id).map(ErasureService::toErasure);
    }

    /** What an operator must know before a replay, which does not wait for an erasure; null if none is running. */
    public @Nullable String warnOfReplay() {
        return jobs.findUnfinished(this).isEmpty()
                ? null
                : "An erasure is running. A replay may deliver events that it has yet to reach, so wait until it has ended.";
    }

    /** Returns the latest fifty erasures, newest first. */
    public List<ErasureView> findLatest() {
        return jobs.findLatest(this, Limit.of(50)).stream()
                .map(ErasureService::toErasure)
                .toList();
    }

    @Override
    public String name() {
        return "erasure";
    }

    /** The job's parameters are personal data, so they are removed in the transaction that ends it. */
    @Override
    public void afterEnd(Job job) {
        job.forgetSelection();
        String failure = job.failure();
        if (failure != null) {
            audit.add(job.operator(), "erase-fail", path(job.id()), job.reason(), failure);
        }
    }

    /**
     * The table and the key at which the next step of an erasure continues. The cursor's string must have the form that
     * {@link Paging} accepts: a number, a hyphen and a UUID.
     *
     * @param lastKey the last key that was read in the table
     */
    private record Cursor(Table table, UUID lastKey) {

        static Cursor startOf(Table table) {
            return new Cursor(table, Eraser.HIGHEST_KEY);
        }

        static Cursor parse(String cursor) {
            String[] parts = cursor.split("-", 2);
            return new Cursor(TABLES.get(Integer.parseInt(parts[0])), UUID.fromString(parts[1]));
        }

        /**
         * @param reachedKey null if the table has been read to its end
         * @return null after the last table
         */
        @Nullable
        Cursor advanceTo(@Nullable UUID reachedKey) {
            if (reachedKey != null) {
                return new Cursor(table, reachedKey);
            }
            int nextTable = TABLES.indexOf(table) + 1;
            return nextTable < TABLES.size() ? startOf(TABLES.get(nextTable)) : null;
        }

        @Override
        public String toString() {
            return TABLES.indexOf(table) + "-" + lastKey;
        }
    }

    @Override
    public Step findNextStep(Job job, Criterion criterion, Portion portion) {
        if (job.skipsNextItem()) { // An erasure that has skipped rows must not count as finished.
            job.fail(
                    "The erasure's steps keep failing. Fix the error that the log names, and start it again.",
                    clock.instant());
            return new Step(List.of(), null, List::of);
        }
        Cursor start = portion.cursor() == null ? Cursor.startOf(TABLES.getFirst()) : Cursor.parse(portion.cursor());
        Findings found = new Findings(criterion);
        UUID reachedKey = eraser.search(start.table(), start.lastKey(), found, SEARCH_IN_STEP, portion.size());
        Cursor next = start.advanceTo(reachedKey);
        return new Step(List.of(), next == null ? null : next.toString(), () -> {
            if (portion.cursor() == null) {
                audit.add(job.operator(), "erase-start", path(job.id()), job.reason(), "started");
            }
            return found.size() == 0 ? List.of() : erase(job, found);
        });
    }

    static String path(UUID id) {
        return "/erasures/" + id;
    }

    /**
     * Erases the findings, and returns one result per erased item. The audit entry documents the decision that the
     * erased messages and rejections will never reach their consumers.
     */
    private List<String> erase(Job job, Findings found) {
        Counts counts = eraser.erase(found);
        List<String> results = new ArrayList<>();
        List<String> outcome = new ArrayList<>();
        List<Map.Entry<String, Long>> byResult = List.of(
                Map.entry(EVENTS, counts.events()),
                Map.entry(MESSAGES, counts.undeliveredMessages()),
                Map.entry(OPEN_REJECTIONS, counts.openRejections()),
                Map.entry(CLOSED_REJECTIONS, counts.rejections() - counts.openRejections()),
                Map.entry(QUOTES, counts.quotes()));
        for (Map.Entry<String, Long> result : byResult) {
            results.addAll(Collections.nCopies(result.getValue().intValue(), result.getKey()));
            long total = job.count(result.getKey()) + result.getValue();
            if (total > 0) {
                outcome.add(result.getKey() + ": " + total);
            }
        }
        audit.put(job.id(), job.operator(), "erase", path(job.id()), job.reason(), String.join(", ", outcome));
        return results;
    }

    private static ErasureView toErasure(Job job) {
        Map<String, Long> results = job.results();
        long open = results.getOrDefault(OPEN_REJECTIONS, 0L);
        Counts counts = new Counts(
                results.getOrDefault(EVENTS, 0L),
                results.getOrDefault(MESSAGES, 0L),
                open + results.getOrDefault(CLOSED_REJECTIONS, 0L),
                open,
                results.getOrDefault(QUOTES, 0L));
        return new ErasureView(
                job.id(),
                job.state(),
                job.failure(),
                job.state() == Job.State.FINISHED && counts.equals(new Counts(0, 0, 0, 0, 0)) ? NOTHING_FOUND : null,
                counts,
                job.operator(),
                Objects.requireNonNull(job.reason()),
                job.createdAt(),
                job.endedAt(),
                Links.to(path(job.id())));
    }
}
