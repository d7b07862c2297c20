package dev.eventreceipts.support.audit;

import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.RecordMapper;
import dev.eventreceipts.support.database.Rows;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.database.SqlWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Links the audit entry of a bulk action, such as a replay, to each item that the action affected, so that an event's
 * history can show the action. The operator's reason is stored only in the entry, so that an erasure has only one copy
 * to redact.
 */
@Component
public class AuditItemTable {

    private static final String FIND = """
            select at, operator, action, reason, target from event_receipts_audit_entry where target = any(?)
            union all
            select i.at, e.operator, e.action, e.reason, i.target
            from event_receipts_audit_item i join %s e on e.id = i.entry where i.target = any(?)
            order by at desc limit 50""";

    private final SqlWriter writer;
    private final String findSql;

    /** An operator's action on one item, by itself or in a bulk action. The components are as in {@link AuditEntry}. */
    public record Action(
            Instant at,
            String operator,
            String action,
            @Nullable String reason,
            String target) {}

    AuditItemTable(Database database) {
        this.writer = database.shared();
        this.findSql = FIND.formatted(database.dialect().tableForJoin("event_receipts_audit_entry", "i.entry"));
    }

    /**
     * Adds items to an entry in the caller's transaction.
     *
     * @param targets their paths, such as {@code /rejections/…}
     */
    public void add(UUID entry, List<String> targets) {
        writer.insertMissing(toRows(entry, targets));
    }

    /** Like {@link #add}, but gives the items the time of their entry, by which {@link #findIds} finds them. */
    public void addToDecision(UUID entry, List<String> targets) {
        findTime(entry)
                .forEach(at -> writer.insertMissing(toRows(entry, targets).time("at", at.toInstant())));
    }

    private static Rows<String> toRows(UUID entry, List<String> targets) {
        return new Rows<>("event_receipts_audit_item", targets, "id", target -> idOf(entry, target))
                .column("entry", UUID.class, _ -> entry)
                .column("target", String.class, target -> target);
    }

    private static UUID idOf(UUID entry, String target) {
        return UUID.nameUUIDFromBytes((entry + target).getBytes(StandardCharsets.UTF_8));
    }

    private List<OffsetDateTime> findTime(UUID entry) {
        return writer.jdbc()
                .query(
                        "select at from event_receipts_audit_entry where id = ?",
                        (row, _) -> row.getObject(1, OffsetDateTime.class),
                        entry);
    }

    /**
     * Finds up to {@code limit} items of a dismissal or a decision.
     *
     * @param path how the paths of the wanted items begin, such as {@code /rejections/}
     */
    public List<UUID> findIds(UUID entry, String path, int limit) {
        String select = "select target from event_receipts_audit_item where at = ? and entry = ? limit ?";
        return findTime(entry).stream()
                .flatMap(at -> writer.jdbc().query(select, (row, _) -> row.getString(1), at, entry, limit).stream())
                .filter(target -> target.startsWith(path))
                .map(target -> UUID.fromString(target.substring(path.length())))
                .toList();
    }

    /** Finds those of the paths that are items of an entry. */
    public Set<String> findAmong(UUID entry, List<String> targets) {
        List<UUID> ids = targets.stream().map(target -> idOf(entry, target)).toList();
        return writer.sql("select target from event_receipts_audit_item where id = any(?)")
                .param(SqlValues.ids(ids))
                .query((row, _) -> row.getString(1))
                .set();
    }

    /** The last 50 actions on the items with these paths, newest first. */
    public List<Action> find(List<String> targets) {
        Object paths = SqlValues.array(String.class, targets);
        return writer.jdbc().query(findSql, new RecordMapper<>(Action.class), paths, paths);
    }
}
