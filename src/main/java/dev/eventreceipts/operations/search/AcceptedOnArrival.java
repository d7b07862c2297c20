package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.cloudevent.OwnEvents;
import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.traffic.Measure;
import dev.eventreceipts.support.query.Position;
import jakarta.persistence.criteria.CriteriaBuilder;
import jakarta.persistence.criteria.CriteriaQuery;
import jakarta.persistence.criteria.Path;
import jakarta.persistence.criteria.Predicate;
import jakarta.persistence.criteria.Root;
import jakarta.persistence.criteria.Subquery;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;

/**
 * Selects the receipts of the events that {@link Measure#ACCEPTED} counts: a producer has delivered them, and no
 * consumer has rejected that delivery. Receipts of replays are left out.
 */
final class AcceptedOnArrival {

    private final Root<StoredReceipt> receipt;
    private final CriteriaQuery<?> query;
    private final CriteriaBuilder criteria;

    private AcceptedOnArrival(Root<StoredReceipt> receipt, CriteriaQuery<?> query, CriteriaBuilder criteria) {
        this.receipt = receipt;
        this.query = query;
        this.criteria = criteria;
    }

    static Specification<StoredReceipt> between(@Nullable Instant from, @Nullable Instant to) {
        Instant start = Objects.requireNonNullElse(from, Instant.EPOCH);
        Instant end = Objects.requireNonNullElse(to, Position.END.time());
        return (row, query, criteria) -> new AcceptedOnArrival(row, query, criteria).toPredicate(start, end);
    }

    private Predicate toPredicate(Instant from, Instant to) {
        Path<RecordedEvent> event = receipt.get("event");
        Path<Instant> recordedAt = receipt.get("recordedAt");
        Predicate cameWithEvent =
                criteria.and(event.get("arrivedAt").isNull(), criteria.equal(event.get("receivedAt"), recordedAt));
        // A producer's retry can add a receipt to a stored event. It is a duplicate for the first consumers then.
        Predicate cameWithRetry = exists(
                StoredReceipt.class,
                first -> criteria.and(
                        criteria.equal(first.get("recordedAt"), event.get("receivedAt")),
                        criteria.equal(first.get("event").get("id"), event.get("id")),
                        criteria.between(first.<Instant>get("lastDuplicateAt"), from, to)));
        Predicate wasRejected = exists(
                Rejection.class,
                rejection -> criteria.and(
                        criteria.equal(rejection.get("firstSeenAt"), recordedAt),
                        criteria.equal(rejection.get("eventId"), event.get("eventId"))));
        Predicate isOfProducer =
                criteria.notEqual(criteria.coalesce(event.<String>get("producer"), ""), OwnEvents.PRODUCER);
        return criteria.and(isOfProducer, criteria.or(cameWithEvent, cameWithRetry), criteria.not(wasRejected));
    }

    /**
     * Whether a row meets a condition, which must name its exact time so that an index finds it. The rows are counted,
     * because PostgreSQL may turn {@code exists} into a join that reads the whole table.
     */
    private <T> Predicate exists(Class<T> entity, Function<Root<T>, Predicate> condition) {
        Subquery<Long> count = query.subquery(Long.class);
        Root<T> row = count.from(entity);
        count.select(criteria.count(row)).where(condition.apply(row));
        return criteria.gt(count, 0);
    }
}
