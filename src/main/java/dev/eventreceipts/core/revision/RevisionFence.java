package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.Pipeline;
import dev.eventreceipts.support.database.SqlValues;
import java.util.Map;
import org.springframework.stereotype.Component;

/**
 * Tells when no transaction can write under a former revision any more, so that a renewal of ordering keys misses no
 * event.
 *
 * <p>A transaction that writes or leases a message, or writes a hold, first <em>enters</em> with the number of
 * revisions that its instance knows. Only then does it look at the contracts. So it either sees a new revision, or has
 * entered before that revision's commit, and {@link #hasFormerWriters} finds it until it ends. No writer waits for
 * another.
 */
@Component
public class RevisionFence {

    /** The subqueries hide the number of consumers, so that PostgreSQL keeps one plan. */
    private static final String FAIL_IF_CHANGED = """
            select %s from unnest((select cast(:consumers as varchar array)), (select cast(:numbers as bigint array)))
                used (consumer, number)
            where (select max(r.number) from event_receipts_revision r where r.consumer = used.consumer) > used.number""";

    private final Database database;
    private final ContractRegistry contracts;
    private final String failIfChanged;

    RevisionFence(Database database, ContractRegistry contracts) {
        this.database = database;
        this.contracts = contracts;
        this.failIfChanged =
                FAIL_IF_CHANGED.formatted(database.dialect().failSql("a contract has changed since the validation"));
    }

    /** Enters with the caller's write transaction. Get the contracts from {@link ContractRegistry#fresh} afterwards. */
    public void enter() {
        Pipeline pipeline = database.shared().pipeline();
        enter(pipeline);
        pipeline.send();
    }

    /** Like {@link #enter()}, without a round trip of its own. */
    public void enter(Pipeline pipeline) {
        database.dialect().markTransaction(pipeline, contracts.lastLoaded().countRevisions());
    }

    /**
     * Enters for events that are already validated, and makes the transaction fail if a revision is outdated.
     *
     * @param used by consumer, the number of the revision that has given its verdicts
     */
    public void enterIfUnchanged(Pipeline pipeline, Map<String, Long> used) {
        enter(pipeline);
        pipeline.update(
                failIfChanged,
                Map.of(
                        "consumers", SqlValues.array(String.class, used.keySet()),
                        "numbers", SqlValues.array(Long.class, used.values())));
    }

    /** Whether a transaction that may not know all present revisions has yet to end. */
    public boolean hasFormerWriters() {
        Contracts active = contracts.fresh();
        return database.dialect().hasMarkBelow(database.shared().jdbc(), active.countRevisions());
    }
}
