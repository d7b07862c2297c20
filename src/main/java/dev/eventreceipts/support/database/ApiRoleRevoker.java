package dev.eventreceipts.support.database;

import dev.eventreceipts.support.host.InvalidSetupException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Takes the receiver's tables away from {@code anon}, {@code anonymous} and {@code authenticated}, the roles of
 * Supabase's and Neon's public APIs, which get all privileges on each new table by default. It runs at every startup,
 * because a restore or a {@code grant on all tables} brings the privileges back.
 */
public final class ApiRoleRevoker {

    public static final String PROBLEM =
            "The roles of a public API can read the payloads in the tables of Event Receipts";

    /** The statement follows. */
    public static final String ADVICE =
            "The database user could not revoke their privileges. Run this as the tables' owner: ";

    /** The receiver's tables, without their prefix. The prefix alone could match a table of the application. */
    private static final String TABLES = """
            audit_entry audit_item dismissed_type event gap_count history incident instance job missed_delivery
            outbox pause producer receipt redelivery rejection retention revision sequencer session
            session_attributes tombstone topic traffic traffic_minute turn watcher""";

    /** Leaves the receiver's own role out, in case it has one of these names. */
    private static final String FIND_GRANTS = """
            select format('%I.%I', nspname, relname), rolname
            from pg_class c join pg_namespace n on n.oid = relnamespace, aclexplode(relacl) acl, pg_roles r
            where nspname = current_schema and r.oid = acl.grantee
                and relname = any(array(select 'event_receipts_' || regexp_split_to_table(?, '\\s+'))::name[])
                and rolname in ('anon', 'anonymous', 'authenticated') and rolname <> current_user and r.oid <> relowner
            order by 1, 2""";

    /** Of two instances that revoke at the same time, one fails. Its next attempt finds nothing left to do. */
    private static final int MAX_ATTEMPTS = 3;

    private static final Logger log = LoggerFactory.getLogger(ApiRoleRevoker.class);

    private record Grant(String table, String role) {}

    private ApiRoleRevoker() {}

    /**
     * Revokes the privileges. If that is not possible, startup fails while no event is stored. Otherwise it goes on,
     * because a stopped receiver would hide nothing, and an incident opens.
     *
     * @param owner the connections that run the migrations
     */
    static void run(JdbcTemplate receiver, DataSource owner) {
        Optional<String> found = buildRevoke(receiver);
        Optional<String> revoke = found;
        for (int attempt = 0; attempt < MAX_ATTEMPTS && revoke.isPresent(); attempt++) {
            tryToExecute(revoke.get(), owner);
            revoke = buildRevoke(receiver);
        }
        if (found.isPresent() && revoke.isEmpty()) {
            log.info(
                    "The roles of a public API had privileges on the tables of Event Receipts, which were revoked: {}",
                    found.get());
        }
        String anyEvent =
                "select exists (select from event_receipts_event) or exists (select from event_receipts_rejection)";
        if (revoke.isPresent() && !Boolean.TRUE.equals(receiver.queryForObject(anyEvent, Boolean.class))) {
            throw new InvalidSetupException(PROBLEM + ".", ADVICE + revoke.get());
        }
    }

    /** Returns the statement that revokes the present privileges; empty if there are none. */
    public static Optional<String> buildRevoke(JdbcTemplate jdbc) {
        List<Grant> grants = jdbc.query(FIND_GRANTS, (row, _) -> new Grant(row.getString(1), row.getString(2)), TABLES);
        if (grants.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("revoke all on %s from %s cascade"
                .formatted(
                        grants.stream().map(Grant::table).distinct().collect(Collectors.joining(", ")),
                        grants.stream().map(Grant::role).distinct().collect(Collectors.joining(", "))));
    }

    /** The settings apply to this transaction only, because PgBouncer shares the connection. */
    private static void tryToExecute(String revoke, DataSource owner) {
        String limits = "set local lock_timeout = '5s'; set local idle_in_transaction_session_timeout = '5s'; ";
        try {
            new TransactionTemplate(new JdbcTransactionManager(owner))
                    .executeWithoutResult(_ -> new JdbcTemplate(owner).execute(limits + revoke));
        } catch (DataAccessException | TransactionException e) {
            log.debug("The privileges could not be revoked", e);
        }
    }
}
