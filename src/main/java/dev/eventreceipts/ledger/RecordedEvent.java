package dev.eventreceipts.ledger;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonRawValue;
import dev.eventreceipts.cloudevent.EventSummary;
import dev.eventreceipts.cloudevent.Ids;
import dev.eventreceipts.cloudevent.StrictJson;
import dev.eventreceipts.cloudevent.ValidEvent;
import dev.eventreceipts.contract.JsonValues;
import dev.eventreceipts.web.Conditions;
import dev.eventreceipts.web.Sized;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.OneToOne;
import jakarta.persistence.Table;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.UUID;
import org.hibernate.Hibernate;
import org.hibernate.annotations.Immutable;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.MissingNode;

/**
 * An event as received, stored once for all consumers that recorded this very content. As JSON, its members are named
 * as in the CloudEvents JSON format.
 */
@Entity
@Immutable
@Table(name = "event_receipts_event")
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonPropertyOrder({
    "source", "id", "type", "subject", "time",
    "dataschema", "datacontenttype", "extensions", "schemaVersion", "data",
    "data_base64", "dataRemoved", "receivedAt"
})
public class RecordedEvent implements Sized {

    /** Not for parsing: producers could make the names of members collide in its symbol table. */
    private static final JsonMapper JSON = JsonMapper.shared();

    static final String OTHER_COLUMNS =
            "received_at, data_is_json, event_time, dataschema, extensions, data, e.schema_version as named_version";

    @Id
    private UUID id;

    private Instant receivedAt;
    private boolean dataIsJson;
    private boolean dataRemoved;
    private String source;
    private String eventId;
    private String type;
    private @Nullable String subject;

    @Column(name = "event_time")
    private @Nullable String time;

    private @Nullable String dataschema;
    private @Nullable String datacontenttype;
    private @Nullable String extensions;
    private @Nullable String schemaVersion;
    private @Nullable String producer;

    @OneToOne(fetch = FetchType.LAZY, optional = false)
    @JoinColumn(name = "id", insertable = false, updatable = false)
    private Data content;

    /** The data, loaded only where they are wanted: a list of receipts has no use for megabytes of them. */
    @Entity(name = "EventData")
    @Immutable
    @Table(name = "event_receipts_event")
    static class Data {

        @Id
        private UUID id;

        private byte @Nullable [] data;

        @SuppressWarnings("NullAway.Init")
        protected Data() {}

        Data(UUID id, byte @Nullable [] data) {
            this.id = id;
            this.data = data;
        }

        byte @Nullable [] bytes() {
            return data;
        }
    }

    @SuppressWarnings("NullAway.Init")
    protected RecordedEvent() {}

    /** @param id from {@link #key} */
    RecordedEvent(UUID id, ValidEvent event, @Nullable String producer, Instant receivedAt) {
        this.id = id;
        this.receivedAt = receivedAt;
        this.dataIsJson = !event.json().isMissingNode();
        this.source = event.source();
        this.eventId = event.id();
        this.type = event.type();
        this.subject = event.subject();
        this.time = event.time();
        this.dataschema = event.dataschema();
        this.datacontenttype = event.datacontenttype();
        this.extensions = event.extensions().isEmpty() ? null : JSON.writeValueAsString(event.extensions());
        this.schemaVersion = event.schemaVersion() instanceof LongNode number
                ? number.asString()
                : Objects.toString(event.schemaVersion(), null);
        this.producer = producer;
        this.content = new Data(id, event.data());
    }

    /**
     * What a response to a duplicate shows of the recorded event. The rest is missing.
     *
     * @param row with the columns of {@link LedgerSql#RECEIPTS_BY_ID}
     */
    RecordedEvent(ResultSet row) throws SQLException {
        this();
        this.id = row.getObject("event", UUID.class);
        this.source = row.getString("source");
        this.eventId = row.getString("event_id");
        this.type = row.getString("type");
        this.subject = row.getString("subject");
        this.datacontenttype = row.getString("datacontenttype");
        this.producer = row.getString("producer");
        this.dataRemoved = row.getBoolean("data_removed");
    }

    /** @param row with the {@link #OTHER_COLUMNS} */
    void readOtherColumns(ResultSet row) throws SQLException {
        receivedAt = row.getObject("received_at", OffsetDateTime.class).toInstant();
        dataIsJson = row.getBoolean("data_is_json");
        time = row.getString("event_time");
        dataschema = row.getString("dataschema");
        extensions = row.getString("extensions");
        schemaVersion = row.getString("named_version");
        content = new Data(id, row.getBytes("data"));
    }

    /**
     * The key of an event's row. The time comes first, so that new rows are written side by side and old ones are
     * removed side by side. Unlike a sequence, it is known before the transaction.
     *
     * @param content the second half of {@link Ids#eventId}
     */
    public static UUID key(Instant receivedAt, long content) {
        return new UUID(Math.max(0, receivedAt.getEpochSecond() * 1_000_000 + receivedAt.getNano() / 1_000), content);
    }

    /** The time in a {@link #key}. */
    public static Instant timeOf(UUID key) {
        return Instant.EPOCH.plus(key.getMostSignificantBits(), ChronoUnit.MICROS);
    }

    /** A hash of source, id and content. Two receivers that record an event at the same moment may each store it. */
    public long contentHash() {
        return id.getLeastSignificantBits();
    }

    /**
     * Finds receipts, rejections or messages by their event's source, id, or both. Those about one event lie side by
     * side in the primary key.
     *
     * @param event the path of the event, with a dot at the end; empty if the row has these attributes itself
     */
    public static <T> Specification<T> isAbout(String event, @Nullable String source, @Nullable String id) {
        return Specification.allOf(
                Conditions.equal(event + "source", source),
                Conditions.equal(event + "eventId", id),
                (row, query, criteria) -> source == null || id == null
                        ? null
                        : criteria.between(row.<UUID>get("id"), Ids.lowest(source, id), Ids.highest(source, id)));
    }

    /** The primary key, which receipts refer to; the event's own id is {@link #eventId}. */
    public UUID id() {
        return id;
    }

    @JsonProperty
    public String source() {
        return source;
    }

    @JsonProperty("id")
    public String eventId() {
        return eventId;
    }

    @JsonProperty
    public String type() {
        return type;
    }

    @JsonProperty
    public @Nullable String subject() {
        return subject;
    }

    /** RFC 3339, as the producer wrote it. */
    @JsonProperty
    public @Nullable String time() {
        return time;
    }

    @JsonProperty
    public @Nullable String dataschema() {
        return dataschema;
    }

    @JsonProperty
    public @Nullable String datacontenttype() {
        return datacontenttype;
    }

    /** A JSON object. */
    @JsonProperty
    @JsonRawValue
    public String extensions() {
        return extensions == null ? "{}" : extensions;
    }

    @Nullable
    String extensionsOrNull() {
        return extensions;
    }

    boolean dataIsJson() {
        return dataIsJson;
    }

    /** What the data name as their version, as JSON: an integer or a text; null where {@code dataschema} tells it. */
    @JsonProperty
    @JsonRawValue
    public @Nullable String schemaVersion() {
        return schemaVersion;
    }

    /** The data as received; null where the event has none or retention has removed them. */
    public byte @Nullable [] data() {
        return content.bytes();
    }

    @JsonProperty("data")
    @JsonRawValue
    @Nullable
    String jsonData() {
        byte[] data = dataIsJson ? loadedData() : null;
        return data == null ? null : new String(data, StandardCharsets.UTF_8);
    }

    @JsonProperty("data_base64")
    byte @Nullable [] binaryData() {
        return dataIsJson ? null : loadedData();
    }

    private byte @Nullable [] loadedData() {
        return Hibernate.isInitialized(content) ? content.bytes() : null;
    }

    /** Whether retention has removed the data. */
    @JsonProperty
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    public boolean dataRemoved() {
        return dataRemoved;
    }

    /** Who delivered the event first; null where no producers are configured. */
    public @Nullable String producer() {
        return producer;
    }

    @JsonProperty
    public Instant receivedAt() {
        return receivedAt;
    }

    public EventSummary summary() {
        return new EventSummary(source, eventId, type, subject);
    }

    @Override
    public long length() {
        byte[] data = content == null ? null : loadedData();
        return Sized.lengthOf(source, eventId, type, subject, time, dataschema, datacontenttype, extensions)
                + (data == null ? 0 : data.length);
    }

    /** See {@link StoredReceipt#forgetContent}. No event has an empty type. */
    void forgetContent() {
        type = "";
        subject = null;
        datacontenttype = null;
    }

    /** The event as it was when it was recorded. */
    public ValidEvent toCloudEvent() {
        byte[] data = data();
        return new ValidEvent(
                eventId,
                source,
                type,
                subject,
                time,
                dataschema,
                datacontenttype,
                JSON.treeToValue(JsonValues.parse(extensions()), new TypeReference<>() {}),
                data,
                data != null && dataIsJson ? Objects.requireNonNull(StrictJson.parse(data)) : MissingNode.getInstance(),
                schemaVersion == null ? null : JsonValues.parse(schemaVersion),
                null);
    }
}
