package dev.eventreceipts.audit;

import dev.eventreceipts.web.Position;
import dev.eventreceipts.web.Search;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Limit;
import org.springframework.data.jpa.repository.JpaSpecificationExecutor;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.NativeQuery;
import org.springframework.data.repository.Repository;
import org.springframework.transaction.annotation.Transactional;

/** Who did what, when and why. */
public interface AuditLog extends Repository<AuditEntry, UUID>, JpaSpecificationExecutor<AuditEntry> {

    /**
     * Adds an entry in the caller's transaction, so that there is one for every action that was committed.
     *
     * @param action such as {@code dismiss}
     * @param target the path of what the action changes, such as {@code /rejections/…}, without a context path
     * @param reason as the operator wrote it
     * @param outcome such as {@code dismissed}
     */
    @Transactional
    @Modifying
    @NativeQuery("""
            insert into event_receipts_audit_entry (id, at, operator, action, target, reason, outcome)
            values (:#{T(java.util.UUID).randomUUID()}, current_timestamp, :operator, :action, :target, :reason, :outcome)""")
    void add(String operator, String action, String target, @Nullable String reason, String outcome);

    /** What was done to these targets, which are paths without a context path; newest first. */
    List<AuditEntry> findByTargetInOrderByAtDesc(List<String> targets, Limit limit);

    /** All entries, by their time. */
    default Search<AuditEntry> search() {
        return new Search<>(this, "at", entry -> new Position(entry.at(), entry.id()));
    }
}
