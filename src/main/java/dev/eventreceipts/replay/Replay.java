package dev.eventreceipts.replay;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.eventreceipts.web.Links;
import dev.eventreceipts.web.Position;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/** A replay of many inputs in the background, and its progress. Changes in transactions that have locked its row. */
@Entity
@Table(name = "event_receipts_replay")
@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonPropertyOrder({"id", "state", "failure", "total", "done", "results", "secondsLeft", "rejections", "events"})
@SuppressWarnings("UnusedVariable") // Jackson reads the fields
public class Replay {

    /** A replay that is finished, cancelled or failed has ended for good. */
    public enum State {
        RUNNING,
        PAUSED,
        FINISHED,
        CANCELLED,
        FAILED;

        @JsonValue
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final int MAX_PAGE_SIZE = 100;
    private static final Duration CONTRACT_DELAY = Duration.ofSeconds(10);

    /** The result of an input that always ends in an error. */
    static final String SKIPPED = "skipped-after-errors";

    /** After this many failed pages in a row, the next input has failed twice by itself. */
    private static final int MAX_FAILED_PAGES = 8;

    private static final int MAX_SKIPPED = 100;

    @Id
    private UUID id;

    @Enumerated(EnumType.STRING)
    private State state;

    @JsonUnwrapped
    @JdbcTypeCode(SqlTypes.JSON)
    private Selection selection;

    /** How many inputs a second it processes at most. */
    private int rate;

    private String operator;
    private @Nullable String reason;
    private Instant createdAt;
    private @Nullable Instant endedAt;

    /** How many inputs there were at the start. Some may have been closed since. */
    private long total;

    /** How many inputs ended how: in a state such as {@code effect-recorded}, or refused for a reason. */
    @JdbcTypeCode(SqlTypes.JSON)
    private Map<String, Long> results;

    /** The id of the last input that was processed. */
    @JsonIgnore
    private @Nullable UUID position;

    /** When that input arrived. Null in a replay that 1.0.0 has begun. */
    @JsonIgnore
    private @Nullable Instant positionAt;

    @JsonIgnore
    private Instant nextPageAt;

    @JsonIgnore
    private int failedPages;

    /** Why the replay has failed. */
    private @Nullable String failure;

    @SuppressWarnings("NullAway.Init")
    protected Replay() {}

    Replay(Selection selection, long total, int rate, String operator, @Nullable String reason, Instant now) {
        this.id = UUID.randomUUID();
        this.state = State.RUNNING;
        this.selection = selection;
        this.total = total;
        this.rate = rate;
        this.operator = operator;
        this.reason = reason;
        this.createdAt = now;
        this.results = Map.of();
        this.nextPageAt = now;
    }

    public UUID id() {
        return id;
    }

    public Selection selection() {
        return selection;
    }

    public State state() {
        return state;
    }

    public long total() {
        return total;
    }

    public Map<String, Long> results() {
        return results;
    }

    /** How many inputs were processed. */
    @JsonProperty
    public long done() {
        return results.values().stream().mapToLong(Long::longValue).sum();
    }

    /** About how long the rest takes; null if the replay has ended. */
    @JsonProperty
    public @Nullable Long secondsLeft() {
        return endedAt == null ? Math.max(0, total - done()) / rate + 1 : null;
    }

    @JsonProperty
    public String href() {
        return Links.to(path());
    }

    String path() {
        return "/replays/" + id;
    }

    /** @throws ProblemException with 409 if the replay has ended */
    void change(State to, Instant now) {
        ProblemType.REPLAY_ENDED.throwIf(endedAt != null, "Start a new one.");
        state = to;
        endedAt = to == State.RUNNING || to == State.PAUSED ? null : now;
    }

    /** Ends the replay for want of a contract, unless other receivers may have read a new one earlier. */
    void failWithoutContract(Instant now) {
        if (createdAt.plus(CONTRACT_DELAY).isBefore(now)) {
            fail("No contract declares the consumer any more.", now);
        }
    }

    /** Halves the next page, to find the input that fails. Ends the replay if skipping inputs does not help. */
    void countFailedPage(Instant now) {
        failedPages++;
        if (failedPages > MAX_FAILED_PAGES || results.getOrDefault(SKIPPED, 0L) >= MAX_SKIPPED) {
            fail("Its pages keep failing. The receiver's log names the error.", now);
        }
    }

    void fail(String failure, Instant now) {
        change(State.FAILED, now);
        this.failure = failure;
    }

    boolean skipsNextInput() {
        return failedPages == MAX_FAILED_PAGES;
    }

    boolean isDue(Instant now) {
        return state == State.RUNNING && !nextPageAt.isAfter(now);
    }

    /** Only inputs that arrived before this time are replayed, so that a replay ends while deliveries go on. */
    Instant createdAt() {
        return createdAt;
    }

    /** Null before the first page. A replay that 1.0.0 has begun starts again, which changes nothing twice. */
    @Nullable
    Position position() {
        return position == null || positionAt == null ? null : new Position(positionAt, position);
    }

    /** Ten pages a second make for steady progress. */
    int pageSize() {
        return Math.max(1, Math.min(MAX_PAGE_SIZE, 1 + rate / 10) >> failedPages);
    }

    /** Counts a page, and finishes after the last. The next one is due when the rate allows it. */
    void advance(List<Position> page, List<String> results, Instant start) {
        failedPages = 0;
        if (page.isEmpty()) {
            change(State.FINISHED, start);
            return;
        }
        Map<String, Long> sum = new TreeMap<>(this.results);
        results.forEach(result -> sum.merge(result, 1L, Long::sum));
        this.results = sum;
        total = Math.max(total, done()); // some may have come since the start
        position = page.get(page.size() - 1).id();
        positionAt = page.get(page.size() - 1).time();
        nextPageAt = start.plus(Duration.ofSeconds(page.size()).dividedBy(rate));
    }
}
