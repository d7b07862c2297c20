package dev.eventreceipts.core.ledger;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.eventreceipts.support.database.SqlValues;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Table;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Objects;
import java.util.UUID;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Immutable;
import org.jspecify.annotations.Nullable;

/**
 * The durable record that one consumer accepted one event, as queries read it. {@link ReceiptView} explains its values.
 */
@Entity
@Immutable
@Table(name = "event_receipts_receipt")
public class StoredReceipt {

    @Id
    private UUID id;

    @ManyToOne(fetch = FetchType.LAZY, optional = false)
    @JoinColumn(name = "event")
    private RecordedEvent event;

    private Instant recordedAt;
    private @Nullable Instant lastDuplicateAt;
    private long duplicates;
    private long schemaVersion;
    private int resultVersion;
    private boolean inputDiffered;
    private String consumer;
    private String projection;
    private @Nullable String adaptations;
    private @Nullable String filteredBy;
    private boolean projectionRemoved;

    /**
     * The outcome of the receipt's message; null without one. The formula names the outbox table itself, because an
     * annotation cannot call {@link MessageTable#outcomeSql}.
     */
    @Formula("(select " + MessageTable.OUTCOME_SQL + " from event_receipts_outbox m where m.receipt = id)")
    private @Nullable String messageOutcome;

    /** The size by which a {@code Search} limits its pages. */
    @Formula("coalesce(octet_length({alias}.projection), 0) + coalesce(octet_length({alias}.adaptations), 0)")
    @SuppressWarnings("UnusedVariable")
    private long bytes;

    @SuppressWarnings("NullAway.Init")
    protected StoredReceipt() {}

    /** Reads the receipt of a leased message. */
    public StoredReceipt(ResultSet row, EventOutcome outcome) throws SQLException {
        this.id = row.getObject("receipt", UUID.class);
        this.recordedAt = SqlValues.readInstant(row, "recorded_at");
        this.lastDuplicateAt = SqlValues.readNullableInstant(row, "last_duplicate_at");
        this.duplicates = row.getLong("duplicates");
        this.schemaVersion = row.getLong("schema_version");
        this.resultVersion = row.getInt("result_version");
        this.inputDiffered = row.getBoolean("input_differed");
        this.consumer = row.getString("consumer");
        this.projection = row.getString("projection");
        this.adaptations = row.getString("adaptations");
        this.filteredBy = row.getString("filtered_by");
        this.projectionRemoved = row.getBoolean("projection_removed");
        this.messageOutcome = outcome.toString();
        this.event = new RecordedEvent(row);
    }

    /** Frees the adaptations and all but the beginning of the projection, for a page that shows many receipts. */
    public void abridge() {
        projection = projection.substring(0, Math.min(projection.length(), 20_000));
        adaptations = null;
    }

    /** The receipt as responses show it. The event must have been loaded with it. */
    @JsonValue
    public ReceiptView view() {
        return new ReceiptView(
                id,
                consumer,
                schemaVersion,
                event.versionName(),
                resultVersion,
                projection,
                adaptations,
                filteredBy,
                event.producer(),
                event.summary(),
                outcome(),
                event.arrivedAt(),
                recordedAt,
                duplicates,
                lastDuplicateAt,
                inputDiffered);
    }

    public UUID id() {
        return id;
    }

    public RecordedEvent event() {
        return event;
    }

    public String consumer() {
        return consumer;
    }

    public long schemaVersion() {
        return schemaVersion;
    }

    /** The schema version as delivered: its name, or else its integer. */
    public String version() {
        return Objects.requireNonNullElse(event.versionName(), Long.toString(schemaVersion));
    }

    public int resultVersion() {
        return resultVersion;
    }

    public String projection() {
        return projection;
    }

    /** Whether retention or an erasure has removed the event's data, or the values that the consumer read from it. */
    public boolean lacksData() {
        return projectionRemoved || event.dataRemoved();
    }

    public @Nullable String adaptations() {
        return adaptations;
    }

    public @Nullable String filteredBy() {
        return filteredBy;
    }

    public @Nullable String producer() {
        return event.producer();
    }

    public EventOutcome outcome() {
        return EventOutcome.ofReceipt(messageOutcome, filteredBy);
    }

    public Instant recordedAt() {
        return recordedAt;
    }

    public long duplicates() {
        return duplicates;
    }

    public @Nullable Instant lastDuplicateAt() {
        return lastDuplicateAt;
    }

    public boolean inputDiffered() {
        return inputDiffered;
    }

    public String href() {
        return view().href();
    }

    /** About how many characters and bytes the receipt and its event have in memory. Both must have been loaded. */
    public long length() {
        return projection.length() + Objects.toString(adaptations, "").length() + event.length();
    }
}
