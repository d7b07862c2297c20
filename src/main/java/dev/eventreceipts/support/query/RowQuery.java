package dev.eventreceipts.support.query;

import jakarta.persistence.criteria.Expression;
import jakarta.persistence.criteria.FetchParent;
import jakarta.persistence.criteria.From;
import jakarta.persistence.criteria.Join;
import jakarta.persistence.criteria.JoinType;
import jakarta.persistence.criteria.Root;
import jakarta.persistence.criteria.Selection;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.hibernate.query.criteria.HibernateCriteriaBuilder;
import org.hibernate.query.criteria.JpaCriteriaQuery;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;

/**
 * One statement of a {@link Search}. It measures each row, and loads only the small ones, so that its result fits into
 * a page whatever producers have sent. PostgreSQL knows the size of a value without reading it.
 *
 * <p>Each entity has the attribute {@code bytes}, which adds up its columns that may be large. The owner of a payload
 * also has {@code payloadBytes}.
 *
 * @param time the attribute with a row's time
 * @param association the path of what belongs to each row, such as {@code receipt.event}; empty for nothing
 * @param condition also sorts the rows
 */
public record RowQuery<T>(String time, String association, Content content, Specification<T> condition, int limit) {

    /** A page gets no further rows once it has this many bytes. */
    static final long MAX_PAGE_BYTES = 1_000_000;

    /** What is read of a row, besides its position. */
    enum Content {
        /** Its size, and the entity with its association if that is small. */
        SMALL_ENTITY,
        /** Its size, and that of the payload. */
        SIZES,
        /** Only the id of its association. */
        REFERENCE
    }

    /** @param value the entity or the reference; null if it was not loaded */
    public record Row(
            Instant time,
            UUID id,
            long bytes,
            long payloadBytes,
            @Nullable Object value) {

        public Row(Instant time, UUID id, long bytes, long payloadBytes) {
            this(time, id, bytes, payloadBytes, null);
        }

        Position position() {
            return new Position(time, id);
        }
    }

    /**
     * Hibernate reuses the translation of this query only because it has no entity graph, no subquery in its
     * {@code from}, and no array or tuple as its result. The limit is a literal, because a generic plan would assume
     * that a parameter asks for a tenth of the table.
     */
    JpaCriteriaQuery<Row> toCriteria(Class<T> entity, HibernateCriteriaBuilder criteria) {
        JpaCriteriaQuery<Row> query = criteria.createQuery(Row.class);
        Root<T> row = query.from(entity);
        Expression<?> moment = row.get(time);
        Expression<?> id = row.get("id");
        Expression<Long> zero = criteria.literal(0L);
        List<Selection<?>> columns = switch (content) {
            case SMALL_ENTITY -> {
                Expression<Long> bytes = measure(row, criteria);
                yield List.of(moment, id, bytes, zero, joinIfSmall(row, entity, bytes, criteria));
            }
            case SIZES -> {
                String path = association.isEmpty() ? "payloadBytes" : association + ".payloadBytes";
                yield List.of(moment, id, measure(row, criteria), Conditions.find(row, path));
            }
            case REFERENCE -> List.of(moment, id, zero, zero, Conditions.find(row, association + ".id"));
        };
        return query.select(criteria.construct(Row.class, columns.toArray(Selection<?>[]::new)))
                .where(condition.toPredicate(row, query, criteria))
                .fetch(criteria.literal(limit));
    }

    private Expression<Long> measure(Root<T> row, HibernateCriteriaBuilder criteria) {
        Expression<Long> bytes = row.get("bytes");
        From<?, ?> owner = row;
        for (String attribute : attributes()) {
            owner = owner.join(attribute);
            bytes = criteria.sum(bytes, owner.<Long>get("bytes"));
        }
        return bytes;
    }

    /** Joins each row with itself, unless it has more than its part of a page. */
    private Join<T, T> joinIfSmall(
            Root<T> row, Class<T> entity, Expression<Long> bytes, HibernateCriteriaBuilder criteria) {
        Join<T, T> small = row.join(entity, JoinType.LEFT);
        small.on(
                criteria.equal(small.get("id"), row.get("id")),
                criteria.le(bytes, criteria.literal(MAX_PAGE_BYTES / limit)));
        FetchParent<?, ?> owner = small;
        for (String attribute : attributes()) {
            owner = owner.fetch(attribute, JoinType.LEFT);
        }
        return small;
    }

    private List<String> attributes() {
        return association.isEmpty() ? List.of() : List.of(association.split("\\.", -1));
    }
}
