package dev.eventreceipts.replay;

import dev.eventreceipts.audit.AuditLog;
import dev.eventreceipts.database.Database;
import dev.eventreceipts.delivery.DeliveryService.Result;
import dev.eventreceipts.ledger.Ledger;
import dev.eventreceipts.ledger.OpenRejections;
import dev.eventreceipts.ledger.Outcome;
import dev.eventreceipts.ledger.Rejection;
import dev.eventreceipts.ledger.RejectionKeeper;
import dev.eventreceipts.ledger.Rejections;
import dev.eventreceipts.web.Changed;
import dev.eventreceipts.web.Paging;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import jakarta.persistence.EntityManager;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.stereotype.Service;

/**
 * Processes stored inputs again, and closes rejections. If several operators close the same rejection at the same time,
 * one succeeds; the others get a {@link ProblemException} with 409.
 */
@Service
public class RejectionReplays {

    private final Rejections rejections;
    private final OpenRejections openRejections;
    private final RejectionKeeper keeper;
    private final DryRuns dryRuns;
    private final Ledger ledger;
    private final Database database;
    private final AuditLog audit;
    private final EntityManager entities;

    RejectionReplays(
            Rejections rejections,
            OpenRejections openRejections,
            RejectionKeeper keeper,
            DryRuns dryRuns,
            Ledger ledger,
            Database database,
            AuditLog audit,
            EntityManager entities) {
        this.rejections = rejections;
        this.openRejections = openRejections;
        this.keeper = keeper;
        this.dryRuns = dryRuns;
        this.ledger = ledger;
        this.database = database;
        this.audit = audit;
        this.entities = entities;
    }

    /**
     * Processes the input of a rejection again. The rejection is resolved if it is {@linkplain DryRun settled}
     * afterwards; otherwise it stays open and counts one more try.
     */
    public Result replay(UUID rejection, String operator, @Nullable String reason) {
        return database.inWriteTransaction(() -> {
            Result result =
                    replay(List.of(find(rejection))).stream().findFirst().orElseThrow(RejectionReplays::closed);
            audit.add(operator, "replay", path(rejection), reason, result.summary());
            return result;
        });
    }

    /** Spring Data would count ids, which are not in the indexes for filters. */
    long count(Specification<Rejection> which) {
        var criteria = entities.getCriteriaBuilder();
        var query = criteria.createQuery(Long.class).select(criteria.count(criteria.literal(1)));
        query.where(which.toPredicate(query.from(Rejection.class), query, criteria));
        return entities.createQuery(query).getSingleResult();
    }

    /** Closes a rejection without an effect. */
    public Rejection dismiss(UUID rejection, String operator, String reason) {
        database.runInWriteTransaction(() -> {
            if (openRejections.dismiss(List.of(rejection)) == 0) {
                find(rejection);
                throw closed();
            }
            audit.add(operator, "dismiss", path(rejection), reason, "dismissed");
        });
        return find(rejection);
    }

    /**
     * Closes up to 1,000 rejections without an effect. Each 200 have a transaction and an entry in the audit log.
     *
     * @param cursor null for the newest ones
     */
    public Changed dismissMany(
            Specification<Rejection> which, @Nullable String cursor, String operator, String reason) {
        return Paging.change(
                cursor,
                paging -> paging.newestFirst(rejections, which, "firstSeenAt"),
                batch -> database.inWriteTransaction(() -> {
                    int dismissed = openRejections.dismiss(
                            batch.stream().map(Rejection::id).toList());
                    audit.add(operator, "dismiss", "/rejections", reason, dismissed + " dismissed");
                    return dismissed;
                }));
    }

    /**
     * Replays rejections in the caller's transaction. What another consumer refuses becomes a rejection of its own.
     *
     * @return a result for each rejection that was still open, in their order
     */
    List<Result> replay(List<Rejection> page) {
        List<StoredInput> inputs = dryRuns.readForReplay(openRejections.lockOpen(page));
        Set<UUID> newReceipts =
                write(inputs.stream().filter(StoredInput::isValid).toList());
        List<Result> results = new ArrayList<>();
        Map<Rejection, List<UUID>> settled = new HashMap<>();
        Map<Rejection, String> refused = new HashMap<>();
        for (DryRun run : dryRuns.run(inputs)) {
            Result result = withEffects(run.result(), newReceipts);
            results.add(result);
            if (run.isSettled()) {
                settled.put(run.input().rejection(), run.receipts());
            } else {
                refused.put(run.input().rejection(), result.summary());
            }
        }
        openRejections.resolve(settled);
        openRejections.countTries(refused);
        return results;
    }

    /** Writes the receipts and the rejections that are missing. Returns the ids of the new receipts. */
    private Set<UUID> write(List<StoredInput> inputs) {
        List<Outcome> outcomes = ledger.replay(
                inputs.stream().flatMap(input -> input.validEvents().stream()).toList(), true);
        if (outcomes.stream().anyMatch(outcome -> !outcome.refusals().isEmpty())) {
            keeper.keepFromReplay(dryRuns.run(inputs).stream()
                    .flatMap(run -> run.refusedByOthers().stream())
                    .toList());
        }
        return outcomes.stream()
                .flatMap(outcome -> outcome.receipts().stream())
                .filter(entry -> !entry.duplicate())
                .map(entry -> entry.receipt().id())
                .collect(Collectors.toCollection(HashSet::new));
    }

    /**
     * After the replay, a dry run sees only duplicates. Each new receipt is the effect of the first input that has it.
     */
    private static Result withEffects(Result afterwards, Set<UUID> newReceipts) {
        List<Outcome> outcomes = new ArrayList<>();
        for (Outcome outcome : afterwards.outcomes()) {
            List<Outcome.Entry> entries = new ArrayList<>();
            for (Outcome.Entry entry : outcome.receipts()) {
                boolean isNew = newReceipts.remove(entry.receipt().id());
                entries.add(new Outcome.Entry(entry.receipt(), !isNew));
            }
            outcomes.add(new Outcome(outcome.event(), entries, outcome.refusals()));
        }
        return new Result(outcomes, afterwards.batch());
    }

    private Rejection find(UUID rejection) {
        return rejections.findById(rejection).orElseThrow(() -> ProblemException.notFound("rejection"));
    }

    private static ProblemException closed() {
        return new ProblemException(ProblemType.REJECTION_CLOSED, "The rejection was resolved or dismissed before.");
    }

    static String path(UUID rejection) {
        return "/rejections/" + rejection;
    }
}
