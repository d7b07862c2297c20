package dev.eventreceipts.outbox;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import dev.eventreceipts.cloudevent.EventSummary;
import dev.eventreceipts.ledger.RecordedEvent;
import dev.eventreceipts.ledger.StoredReceipt;
import dev.eventreceipts.web.Links;
import dev.eventreceipts.web.Sized;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.OneToOne;
import jakarta.persistence.Table;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.annotations.Immutable;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;
import tools.jackson.databind.json.JsonMapper;

/** A recorded event on its way to a target. */
@Entity
@Immutable
@Table(name = "event_receipts_outbox")
@JsonPropertyOrder({
    "id", "target", "state", "attempts",
    "result", "changedAt", "dueAt", "consumer",
    "event", "receipt", "href"
})
public class OutboxMessage implements Sized {

    private static final int MAX_HISTORY = 10;

    /** @param answer the beginning of the response, or details of the failure */
    public record PastAttempt(Instant at, @Nullable Long millis, String result, String answer) {}

    @Id
    @Column(name = "receipt")
    private UUID id;

    private String target;
    private String state;
    private @Nullable Instant dueAt;
    private int attempts;

    @SuppressWarnings("UnusedVariable") // queries use it
    private boolean retry;

    private @Nullable UUID claim;
    private @Nullable String result;
    private @Nullable String history;

    @SuppressWarnings("UnusedVariable") // queries use it
    private @Nullable Instant failedAt;

    private Instant changedAt;

    @OneToOne(fetch = FetchType.LAZY, optional = false)
    @JoinColumn(name = "receipt", insertable = false, updatable = false)
    private StoredReceipt receipt;

    @SuppressWarnings("NullAway.Init")
    protected OutboxMessage() {}

    /** The receipt's id, and the {@code Idempotency-Key} of every request. */
    @JsonProperty
    public UUID id() {
        return id;
    }

    @JsonProperty
    public String target() {
        return target;
    }

    /** pending, sending, confirmed, refused, uncertain or dismissed. */
    @JsonProperty
    public String state() {
        return state;
    }

    @JsonProperty
    public int attempts() {
        return attempts;
    }

    /** What happened at the last attempt. */
    @JsonProperty
    public @Nullable String result() {
        return result;
    }

    /** The last ten attempts, the newest first. */
    @JsonProperty
    public List<PastAttempt> history() {
        return history == null ? List.of() : List.of(JsonMapper.shared().readValue(history, PastAttempt[].class));
    }

    /** The JSON to store after an attempt that ends now. */
    String historyWith(Attempt attempt, Instant start) {
        long millis = System.currentTimeMillis() - start.toEpochMilli();
        return historyWith(new PastAttempt(start, millis, attempt.text(), attempt.answer()));
    }

    String historyWith(PastAttempt last) {
        var all = Stream.concat(Stream.of(last), history().stream()).limit(MAX_HISTORY);
        return JsonMapper.shared().writeValueAsString(all.toList());
    }

    /** Since when it waits to be processed, or when that ended; failed attempts do not count. */
    @JsonProperty
    public Instant changedAt() {
        return changedAt;
    }

    /** The next attempt of a pending message; when a sending one is given up. */
    @JsonProperty
    public @Nullable Instant dueAt() {
        return dueAt;
    }

    @JsonProperty
    public String consumer() {
        return receipt.consumer();
    }

    @JsonProperty
    public EventSummary event() {
        return receipt.event().summary();
    }

    @JsonProperty("receipt")
    public String receiptHref() {
        return receipt.href();
    }

    @Override
    public long length() {
        return Hibernate.isInitialized(receipt) ? receipt.length() : 0;
    }

    /** Names the event in a line of the log. A sender may have made its id and source very long. */
    String describeEvent() {
        RecordedEvent event = receipt.event();
        return "the event %s of %s (/outbox/%s)"
                .formatted(StringUtils.truncate(event.eventId()), StringUtils.truncate(event.source()), id);
    }

    StoredReceipt receipt() {
        return receipt;
    }

    /** Whose result counts; null if nobody sends the message. */
    @Nullable
    UUID claim() {
        return claim;
    }

    @JsonProperty
    public String href() {
        return Links.to("/outbox/" + id);
    }
}
