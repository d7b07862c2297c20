package dev.eventreceipts.replay;

import dev.eventreceipts.audit.AuditLog;
import dev.eventreceipts.cloudevent.CloudEventWriter;
import dev.eventreceipts.cloudevent.Delivery;
import dev.eventreceipts.cloudevent.ReadResult;
import dev.eventreceipts.contract.ContractFiles;
import dev.eventreceipts.contract.Contracts;
import dev.eventreceipts.contract.Verdict;
import dev.eventreceipts.delivery.DeliveryService;
import dev.eventreceipts.delivery.DeliveryService.Result;
import dev.eventreceipts.ledger.Candidate;
import dev.eventreceipts.ledger.Ledger;
import dev.eventreceipts.ledger.Outcome;
import dev.eventreceipts.ledger.RecordedEvent;
import dev.eventreceipts.ledger.Rejection;
import dev.eventreceipts.ledger.Rejections;
import dev.eventreceipts.web.Changed;
import dev.eventreceipts.web.Paging;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import jakarta.persistence.EntityManager;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.SqlArrayValue;
import org.springframework.stereotype.Service;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Processes stored inputs again, and closes rejections. If several operators close the same rejection at the same time,
 * one succeeds; the others get a {@link ProblemException} with 409.
 */
@Service
public record RejectionReplays(
        Rejections rejections,
        DeliveryService deliveries,
        ContractFiles contracts,
        Ledger ledger,
        AuditLog audit,
        JdbcTemplate jdbc,
        EntityManager entities,
        TransactionTemplate transactions) {

    private static final String DISMISS = """
            update event_receipts_rejection set resolution = 'dismissed', closed_at = current_timestamp
            where id = ? and resolution = 'open'""";

    /**
     * A stored input.
     *
     * @param id of the rejection or the recorded event
     * @param consumer who is to record the event; null for all consumers of its type
     */
    record Input(UUID id, Delivery delivery, @Nullable String consumer) {

        static Input of(Rejection rejection) {
            return new Input(rejection.id(), rejection.delivery(), rejection.consumer());
        }

        static Input of(RecordedEvent event, String consumer) {
            return new Input(event.id(), CloudEventWriter.toDelivery(event.toCloudEvent(), event.producer()), consumer);
        }
    }

    /**
     * Processes the input of a rejection again. The rejection is resolved if the consumer that refused the event
     * accepts it now; otherwise it stays open and counts one more try.
     */
    public Result replay(UUID rejection, String operator, @Nullable String reason) {
        return transactions.execute(status -> {
            ledger.takeTurn();
            List<Input> input = List.of(Input.of(find(rejection)));
            Result result = replayRejections(input, contracts.current()).stream()
                    .findFirst()
                    .orElseThrow(RejectionReplays::closed);
            audit.add(operator, "replay", path(rejection), reason, outcome(result));
            return result;
        });
    }

    /** Spring Data would count ids, which are not in the indexes for filters. */
    long count(Specification<Rejection> which) {
        var criteria = entities.getCriteriaBuilder();
        var query = criteria.createQuery(Long.class).select(criteria.count(criteria.literal(1)));
        query.where(which.toPredicate(query.from(Rejection.class), query, criteria));
        return ledger.preferIndexes(() -> entities.createQuery(query).getSingleResult());
    }

    /** Closes a rejection without an effect. */
    public Rejection dismiss(UUID rejection, String operator, String reason) {
        transactions.executeWithoutResult(status -> {
            ledger.takeTurn();
            if (jdbc.update(DISMISS, rejection) == 0) {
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
                batch -> transactions.execute(status -> {
                    ledger.takeTurn();
                    List<Object[]> ids = batch.stream()
                            .map(Rejection::id)
                            .sorted() // all writers lock rows in this order
                            .map(id -> new Object[] {id})
                            .toList();
                    int dismissed = IntStream.of(jdbc.batchUpdate(DISMISS, ids)).sum();
                    audit.add(operator, "dismiss", "/rejections", reason, dismissed + " dismissed");
                    return dismissed;
                }));
    }

    /** Replays those rejections that are still open, in the caller's transaction, and closes what is accepted. */
    List<Result> replayRejections(List<Input> inputs, Contracts snapshot) {
        List<UUID> open = jdbc.queryForList(
                "select id from event_receipts_rejection where id = any(?) and resolution = 'open' order by id for update",
                UUID.class,
                new SqlArrayValue("uuid", inputs.stream().map(Input::id).toArray()));
        List<Input> openInputs =
                inputs.stream().filter(input -> open.contains(input.id)).toList();
        List<Result> results = replay(openInputs, snapshot, true);
        List<Object[]> accepted = new ArrayList<>();
        List<Object[]> refused = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            UUID id = openInputs.get(i).id;
            Result result = results.get(i);
            if (result.outcomes().stream()
                    .anyMatch(outcome -> !outcome.refusals().isEmpty())) {
                refused.add(new Object[] {outcome(result), id});
            } else {
                Object[] receipts = result.outcomes().stream()
                        .flatMap(outcome -> outcome.receipts().stream())
                        .map(entry -> entry.receipt().id())
                        .toArray();
                accepted.add(new Object[] {new SqlArrayValue("uuid", receipts), id});
            }
        }
        jdbc.batchUpdate(
                "update event_receipts_rejection set resolution = 'resolved', closed_at = current_timestamp, receipts = ? where id = ?",
                accepted);
        jdbc.batchUpdate("""
                update event_receipts_rejection set tries = tries + 1, last_tried_at = current_timestamp,
                    last_try_reason = ? where id = ?""", refused);
        return results;
    }

    /**
     * Processes inputs in the caller's transaction.
     *
     * @param deliver whether targets get the events
     */
    List<Result> replay(List<Input> inputs, Contracts snapshot, boolean deliver) {
        List<ReadResult> read = new ArrayList<>();
        List<Candidate.Valid> requests = new ArrayList<>();
        for (Input input : inputs) {
            ReadResult result = deliveries.read(input.delivery, snapshot);
            read.add(result);
            result.events().forEach(item -> requests.add(forConsumer(input.consumer, item, snapshot)));
        }
        Iterator<Outcome> outcomes = ledger.replay(requests, deliver).iterator();
        return read.stream().map(result -> result(result, outcomes)).toList();
    }

    /** Other consumers have rejections of their own. They only count if this one takes no part any more. */
    private static Candidate.Valid forConsumer(@Nullable String consumer, ReadResult.Item item, Contracts snapshot) {
        List<Verdict> all = snapshot.verdicts(item.event());
        List<Verdict> own =
                all.stream().filter(each -> each.consumer().equals(consumer)).toList();
        return new Candidate.Valid(item.event(), item.delivery(), own.isEmpty() ? all : own);
    }

    private static Result result(ReadResult read, Iterator<Outcome> outcomes) {
        if (read instanceof ReadResult.Invalid invalid) {
            return new Result(List.of(new Outcome(invalid)), false);
        }
        ReadResult.Valid valid = (ReadResult.Valid) read;
        return new Result(valid.events().stream().map(event -> outcomes.next()).toList(), valid.batch());
    }

    /** The reason of a refusal; without one, the state. Of a batch, the worst event counts. */
    static String outcome(Result result) {
        Outcome worst = Collections.max(result.outcomes(), Comparator.comparing(Outcome::state));
        return worst.refusals().isEmpty()
                ? worst.state().text()
                : worst.refusals().get(0).violations().get(0).reason();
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
