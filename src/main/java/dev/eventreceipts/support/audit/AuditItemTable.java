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
import java.util.UUID;
import java.util.function.Function;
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
        Function<String, UUID> id = target -> UUID.nameUUIDFromBytes((entry + target).getBytes(StandardCharsets.UTF_8));
        writer.insertMissing(new Rows<>("event_receipts_audit_item", targets, "id", id)
                .column("entry", UUID.class, _ -> entry)
                .column("target", String.class, target -> target));
    }

    /**
     * Finds the items that were added in the transaction of their entry, as those of a dismissal or a decision are.
     * They have the entry's time, by which an index finds them.
     *
     * @param path how the paths of the wanted items begin, such as {@code /rejections/}
     */
    public List<UUID> findIds(UUID entry, String path) {
        String select = "select target from event_receipts_audit_item where at = ? and entry = ?";
        String selectTime = "select at from event_receipts_audit_entry where id = ?";
        return writer.jdbc().queryForList(selectTime, OffsetDateTime.class, entry).stream()
                .flatMap(at -> writer.jdbc().query(select, (row, _) -> row.getString(1), at, entry).stream())
                .filter(target -> target.startsWith(path))
                .map(target -> UUID.fromString(target.substring(path.length())))
                .toList();
    }

    /** The last 50 actions on the items with these paths, newest first. */
    public List<Action> find(List<String> targets) {
        Object paths = SqlValues.array(String.class, targets);
        return writer.jdbc().query(findSql, new RecordMapper<>(Action.class), paths, paths);
    }
}
