package dev.eventreceipts.support.audit;

import dev.eventreceipts.support.query.Search;
import dev.eventreceipts.support.query.SearchRepository;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.NativeQuery;
import org.springframework.data.repository.Repository;
import org.springframework.transaction.annotation.Transactional;

/** Who did what, when and why. */
public interface AuditLog extends Repository<AuditEntry, UUID>, SearchRepository<AuditEntry> {

    /**
     * Adds an entry in the caller's transaction, so that there is one for every action that was committed.
     *
     * @param action such as {@code dismiss}
     * @param target the path of what the action changes, such as {@code /rejections/…}, without a context path
     * @param reason as the operator wrote it
     * @param outcome such as {@code dismissed}
     * @return the entry's id
     */
    default UUID add(String operator, String action, String target, @Nullable String reason, String outcome) {
        UUID id = UUID.randomUUID();
        addWithId(id, operator, action, target, reason, outcome);
        return id;
    }

    /**
     * Like {@link #add}, but with a given id. The entry for the start of a background job gets the job's id, so that
     * the job can link the items that it processes to the entry in the {@link AuditItemTable}.
     */
    @Transactional
    @Modifying
    @NativeQuery("""
            insert into event_receipts_audit_entry (id, at, operator, action, target, reason, outcome)
            values (:id, current_timestamp, :operator, :action, :target, :reason, :outcome)""")
    void addWithId(UUID id, String operator, String action, String target, @Nullable String reason, String outcome);

    /** Adds the one entry of a job that works in several steps, or renews its outcome. The entry has the job's id. */
    default void put(UUID job, String operator, String action, String target, @Nullable String reason, String outcome) {
        if (updateOutcome(job, outcome) == 0) {
            addWithId(job, operator, action, target, reason, outcome);
        }
    }

    @Transactional
    @Modifying
    @NativeQuery("update event_receipts_audit_entry set outcome = :outcome where id = :id")
    int updateOutcome(UUID id, String outcome);

    /** All entries, sorted by time. */
    default Search<AuditEntry> search() {
        return new Search<>(this, "at", AuditEntry::id);
    }
}
