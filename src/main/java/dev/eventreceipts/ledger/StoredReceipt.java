package dev.eventreceipts.ledger;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonRawValue;
import dev.eventreceipts.cloudevent.AvroData;
import dev.eventreceipts.cloudevent.EventSummary;
import dev.eventreceipts.cloudevent.Ids;
import dev.eventreceipts.cloudevent.ValidEvent;
import dev.eventreceipts.contract.JsonValues;
import dev.eventreceipts.contract.Verdict;
import dev.eventreceipts.ledger.Outcome.State;
import dev.eventreceipts.web.Links;
import dev.eventreceipts.web.Sized;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Table;
import jakarta.persistence.Transient;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.UUID;
import org.hibernate.Hibernate;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Immutable;
import org.jspecify.annotations.Nullable;

/** The durable record that one consumer accepted one event. One type from the table to the response. */
@Entity
@Schema(name = "Receipt")
@Immutable
@Table(name = "event_receipts_receipt")
@JsonPropertyOrder({
    "id", "consumer", "key", "state", "inputSchemaVersion", "resultVersion", "projection", "applied",
    "producer", "event", "messageState", "recordedAt", "repeats", "lastRepeatedAt", "inputDiffered", "href"
})
public class StoredReceipt implements Sized {

    @Id
    private UUID id;

    @ManyToOne(fetch = FetchType.LAZY, optional = false)
    @JoinColumn(name = "event")
    private RecordedEvent event;

    private Instant recordedAt;
    private @Nullable Instant lastRepeatedAt;
    private long repeats;
    private long kind;
    private long schemaVersion;
    private int resultVersion;
    private boolean inputDiffered;
    private String consumer;
    private String projection;
    private @Nullable String adaptations;

    /** The target of a first delivery. */
    @Transient
    private @Nullable String target;

    @Formula("(select m.state from event_receipts_outbox m where m.receipt = id)")
    private @Nullable String messageState;

    @SuppressWarnings("NullAway.Init")
    protected StoredReceipt() {}

    /**
     * A first delivery.
     *
     * @param id from {@link Ids#receiptId}
     */
    StoredReceipt(UUID id, RecordedEvent event, Verdict.Accepted verdict, Instant recordedAt) {
        this.id = id;
        this.event = event;
        this.recordedAt = recordedAt;
        this.schemaVersion = verdict.schemaVersion();
        this.resultVersion = verdict.resultVersion();
        this.consumer = verdict.consumer();
        this.projection = verdict.projection();
        this.adaptations = verdict.adaptations();
    }

    /** @param row with the columns of {@link LedgerSql#RECEIPTS_BY_ID} */
    StoredReceipt(ResultSet row) throws SQLException {
        this.id = row.getObject("id", UUID.class);
        this.event = new RecordedEvent(row);
        this.recordedAt = row.getObject("recorded_at", OffsetDateTime.class).toInstant();
        OffsetDateTime repeatedAt = row.getObject("last_repeated_at", OffsetDateTime.class);
        this.lastRepeatedAt = repeatedAt == null ? null : repeatedAt.toInstant();
        this.repeats = row.getLong("repeats");
        this.schemaVersion = row.getLong("schema_version");
        this.resultVersion = row.getInt("result_version");
        this.inputDiffered = row.getBoolean("input_differed");
        this.consumer = row.getString("consumer");
        this.projection = row.getString("projection");
        this.adaptations = row.getString("adaptations");
        this.messageState = row.getString("message_state");
    }

    /** @param target who gets a message about it; null if nobody does */
    void addMessage(@Nullable String target) {
        this.target = target;
        if (target != null && messageState == null) {
            messageState = "pending";
        }
    }

    /** Its row in the table of traffic. */
    long kind() {
        return kind;
    }

    void assignKind(long kind) {
        this.kind = kind;
    }

    /** Whether the consumer has read the same values as it reads from another delivery. */
    boolean hasProjection(String other, ValidEvent delivered) {
        return AvroData.isAvro(event.datacontenttype()) == AvroData.isAvro(delivered.datacontenttype())
                ? JsonValues.sameContent(projection, other)
                : JsonValues.sameContentInAvroAndJson(projection, other);
    }

    /** Frees the memory of a receipt that only shows that its id is taken. It then equals no delivery. */
    void forgetContent() {
        projection = "{}";
        adaptations = null;
        event.forgetContent();
    }

    @Override
    public long length() {
        return Sized.lengthOf(projection, adaptations) + (Hibernate.isInitialized(event) ? event.length() : 0);
    }

    void addDuplicate(Instant now, boolean differed) {
        repeats++;
        lastRepeatedAt = now;
        inputDiffered |= differed;
    }

    @JsonProperty
    public UUID id() {
        return id;
    }

    public RecordedEvent event() {
        return event;
    }

    @JsonProperty("event")
    EventSummary eventSummary() {
        return event.summary();
    }

    @JsonProperty
    public String consumer() {
        return consumer;
    }

    /** The identity for people. Uniqueness is decided by {@link #id}. */
    @JsonProperty
    public String key() {
        return consumer + ":" + event.source() + ":" + event.eventId();
    }

    @JsonProperty
    public State state() {
        return State.EFFECT_RECORDED;
    }

    /** The contract's integer for the version of the data. */
    @JsonProperty("inputSchemaVersion")
    public long schemaVersion() {
        return schemaVersion;
    }

    @JsonProperty
    public int resultVersion() {
        return resultVersion;
    }

    /** The values that the consumer read, a JSON object. */
    @JsonProperty
    @JsonRawValue
    public String projection() {
        return projection;
    }

    /** The defaults and adapters that the projection contains, a JSON object; null where there are none. */
    @JsonProperty("applied")
    @JsonRawValue
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public @Nullable String adaptations() {
        return adaptations;
    }

    /** Who delivered the event first; null where no producers are configured. */
    @JsonProperty
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public @Nullable String producer() {
        return event.producer();
    }

    @Nullable
    String target() {
        return target;
    }

    /** The state of the outbox message; null if the contract names no target. */
    @JsonProperty
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public @Nullable String messageState() {
        return messageState;
    }

    @JsonProperty
    public Instant recordedAt() {
        return recordedAt;
    }

    /** How many duplicates came since. */
    @JsonProperty
    public long repeats() {
        return repeats;
    }

    @JsonProperty
    public @Nullable Instant lastRepeatedAt() {
        return lastRepeatedAt;
    }

    /** Whether a duplicate was equal in what the consumer reads and differed elsewhere. */
    @JsonProperty
    public boolean inputDiffered() {
        return inputDiffered;
    }

    @JsonProperty
    public String href() {
        return Links.to("/receipts/" + id);
    }
}
