package dev.eventreceipts.support.job;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Portion;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A background job, such as a replay, and its progress. It processes its items in steps: each {@link Step} is one batch
 * of items in one transaction. A job changes only in transactions that have locked its row.
 *
 * <p>One bad item must not stop a job. After a step has failed, the next one processes half as many items, until one
 * item fails by itself. That item is skipped.
 */
@Entity
@Table(name = "event_receipts_job")
public class Job {

    /** A job that is finished, cancelled or failed never runs again. */
    public enum State {
        RUNNING,
        PAUSED,
        FINISHED,
        CANCELLED,
        FAILED;

        public boolean isRunning() {
            return this == RUNNING;
        }

        public boolean isPaused() {
            return this == PAUSED;
        }

        @JsonValue
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The highest rate, in items per second. */
    public static final int MAX_RATE = 10_000;

    /**
     * The most items in a step. Its fixed cost of some thirty statements is then small, and its locks are still brief.
     */
    static final int MAX_STEP = 1_000;

    /** The total size of payloads at which a step ends. */
    private static final long MAX_STEP_BYTES = 1 << 20;

    /** The result that is counted for an item that was skipped because processing it failed repeatedly. */
    public static final String SKIPPED = "skipped-after-errors";

    private static final int MAX_SKIPPED = 100;

    /**
     * After this many failed steps in a row, the next item is skipped. Each failure halves the number of items in a
     * step, beginning with a page of the API, so seven failures reduce it to one item, which may then fail twice by
     * itself.
     */
    private static final int FAILURES_BEFORE_SKIPPING = 9;

    /** How many steps a job's items per second are divided into, so that a job with a low rate advances steadily. */
    private static final int STEPS_PER_SECOND = 10;

    @Id
    private UUID id;

    private String kind;

    private String state;

    @JdbcTypeCode(SqlTypes.JSON)
    private String selection;

    private int rate;
    private String operator;
    private @Nullable String reason;
    private Instant createdAt;
    private @Nullable Instant endedAt;
    private long total;

    @JdbcTypeCode(SqlTypes.JSON)
    private Map<String, Long> results;

    /** The paging cursor at which the next step continues; null before the first step. */
    private @Nullable String nextCursor;

    private Instant nextStepAt;

    /** How many steps have failed in a row. */
    private int failedSteps;

    private @Nullable String failure;

    @SuppressWarnings("NullAway.Init")
    protected Job() {}

    Job(JobRequest<?> request, long total, int rate, Instant now) {
        this.id = UUID.randomUUID();
        this.kind = request.kind().name();
        this.state = State.RUNNING.name();
        this.selection = JsonMapper.shared().writeValueAsString(request.selection());
        this.total = total;
        this.rate = rate;
        this.operator = request.operator();
        this.reason = request.reason();
        this.createdAt = now;
        this.results = Map.of();
        this.nextStepAt = now;
    }

    public UUID id() {
        return id;
    }

    String kind() {
        return kind;
    }

    /** The state. One that only a later release knows counts as paused. */
    public State state() {
        return SqlValues.findConstant(State.class, state).orElse(State.PAUSED);
    }

    /** Returns the job's parameters, which say which items to process and what to do with them. */
    public <S> S selection(JobKind<S> kind) {
        return JsonMapper.shared().readValue(selection, kind.selectionType());
    }

    /**
     * Whether this release knows all of the job's parameters. If it ignored a filter of a later release, it would
     * dismiss or erase more than the operator has asked for.
     */
    public boolean hasOnlyKnownParameters(JobKind<?> kind) {
        try {
            JsonMapper.shared()
                    .readerFor(kind.selectionType())
                    .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .readValue(selection);
            return true;
        } catch (JacksonException _) {
            return false;
        }
    }

    String selectionAsJson() {
        return selection;
    }

    /** The maximum number of items per second. */
    public int rate() {
        return rate;
    }

    public String operator() {
        return operator;
    }

    /** The reason that the operator gave. */
    public @Nullable String reason() {
        return reason;
    }

    /**
     * When the job was created. A job should leave out items that arrive after this time, so that it ends even while
     * deliveries continue.
     */
    public Instant createdAt() {
        return createdAt;
    }

    public @Nullable Instant endedAt() {
        return endedAt;
    }

    public boolean hasEnded() {
        return endedAt != null;
    }

    /** How many items were expected at the start, or how many were processed if that is more. */
    public long total() {
        return total;
    }

    /** How many items ended with each result. */
    public Map<String, Long> results() {
        return results;
    }

    /** How many items ended with this result. */
    public long count(String result) {
        return results.getOrDefault(result, 0L);
    }

    /** How many items were processed. */
    public long done() {
        return results.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Why the job has failed; null if it has not. */
    public @Nullable String failure() {
        return failure;
    }

    /** Pauses, resumes or ends a job that has not ended. */
    public void changeState(State to, Instant now) {
        state = to.name();
        endedAt = to == State.RUNNING || to == State.PAUSED ? null : now;
    }

    /**
     * Ends the job. The current step is still committed.
     *
     * @param failure what is wrong and what to do, for operators
     */
    public void fail(String failure, Instant now) {
        changeState(State.FAILED, now);
        this.failure = failure;
    }

    /** Clears the job's stored parameters, which may be personal data. */
    public void forgetSelection() {
        selection = "{}";
    }

    /**
     * Removes personal data from the operator's reason, and from any {@code subject} or {@code reason} in the job's
     * stored parameters.
     */
    void redact(UnaryOperator<String> redaction) {
        reason = reason == null ? null : redaction.apply(reason);
        JsonNode tree = JsonMapper.shared().readTree(selection);
        for (String name : List.of("subject", "reason")) {
            for (JsonNode parent : tree.findParents(name)) {
                if (parent.get(name).isString()) {
                    ((ObjectNode) parent)
                            .put(name, redaction.apply(parent.get(name).stringValue()));
                }
            }
        }
        selection = tree.toString();
    }

    boolean isDue(Instant now) {
        return state() == State.RUNNING && !nextStepAt.isAfter(now);
    }

    /** Prevents {@link JobRunner} from running a step in the background before this time. */
    void postponeTo(Instant time) {
        nextStepAt = Collections.max(List.of(nextStepAt, time));
    }

    Portion nextPortion(int maxItems) {
        int size = Math.min(maxItems, 1 + rate / STEPS_PER_SECOND);
        return failedSteps == 0
                ? new Portion(size, MAX_STEP_BYTES, nextCursor)
                : new Paging(Math.max(1, Math.min(size, Paging.MAX_LIMIT) >> failedSteps), nextCursor).toPortion();
    }

    /** Whether the next item has failed so often that it is to be skipped. */
    public boolean skipsNextItem() {
        return failedSteps == FAILURES_BEFORE_SKIPPING;
    }

    /**
     * Adds a step's results, and finishes the job after its last step. The next step is due when the rate allows it.
     */
    void advance(Step step, List<String> stepResults, Instant start) {
        Map<String, Long> sum = new TreeMap<>(results);
        stepResults.forEach(result -> sum.merge(result, 1L, Long::sum));
        results = sum;
        total = Math.max(total, done());
        failedSteps = 0;
        nextCursor = step.next();
        postponeTo(start.plus(Duration.ofSeconds(step.items().size()).dividedBy(rate)));
        if (step.next() == null && !hasEnded()) {
            changeState(State.FINISHED, start);
        }
    }

    /**
     * Counts a failed step, which halves the number of items in the next one. Fails the job if even skipping an item
     * has failed, or if too many items were skipped.
     */
    void countFailedStep(Instant now) {
        failedSteps++;
        if (failedSteps > FAILURES_BEFORE_SKIPPING || count(SKIPPED) >= MAX_SKIPPED) {
            fail("The job's steps keep failing. The log names the error.", now);
        }
    }
}
