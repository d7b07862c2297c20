package dev.eventreceipts.support.audit;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.eventreceipts.support.web.Links;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;
import java.util.UUID;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Immutable;
import org.jspecify.annotations.Nullable;

/** What an operator did. */
@Entity
@Immutable
@Table(name = "event_receipts_audit_entry")
public class AuditEntry {

    @Id
    private UUID id;

    private Instant at;
    private String operator;

    /** Such as {@code replay} or {@code dismiss}. */
    private String action;

    private String target;

    /** The reason that the operator gave. */
    private @Nullable String reason;

    /** Such as {@code dismissed}, or the reason why a replay was rejected. */
    private String outcome;

    /** The size by which a {@code Search} limits its pages. */
    @Formula("coalesce(octet_length({alias}.reason), 0) + coalesce(octet_length({alias}.outcome), 0)")
    @SuppressWarnings("UnusedVariable")
    private long bytes;

    @SuppressWarnings("NullAway.Init")
    protected AuditEntry() {}

    public UUID id() {
        return id;
    }

    Instant at() {
        return at;
    }

    /**
     * What an operator has done, as responses show it.
     *
     * @param target the link to what the action was about
     */
    @Schema(name = "AuditEntry")
    public record View(
            Instant at,
            String operator,
            String action,
            String target,
            @Nullable String reason,
            String outcome) {}

    @JsonValue
    public View view() {
        return new View(at, operator, action, Links.to(target), reason, outcome);
    }
}
