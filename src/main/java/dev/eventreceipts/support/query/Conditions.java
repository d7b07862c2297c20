package dev.eventreceipts.support.query;

import jakarta.persistence.criteria.Path;
import jakarta.persistence.criteria.Predicate;
import java.time.Instant;
import java.util.Collection;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.data.jpa.repository.query.EscapeCharacter;

/** Conditions for the parameters of a listing. A parameter that is null matches every row. */
public final class Conditions {

    private Conditions() {}

    /**
     * @param path the name of an attribute, or of one behind an association: {@code event.type}
     * @param value null matches every row, and an empty string matches the rows in which this attribute is absent or
     *     empty. A sender can cause either, and neither a filter nor an incident's cause distinguishes them
     */
    public static <T> Specification<T> equal(String path, @Nullable Object value) {
        return (row, _, criteria) -> {
            if (value == null) {
                return null;
            }
            Path<?> attribute = find(row, path);
            Predicate isEqual = criteria.equal(attribute, value);
            return "".equals(value) ? criteria.or(attribute.isNull(), isEqual) : isEqual;
        };
    }

    /** @param prefix null matches every row */
    public static <T> Specification<T> startsWith(String path, @Nullable String prefix) {
        return (row, _, criteria) -> prefix == null
                ? null
                : criteria.like(find(row, path), EscapeCharacter.DEFAULT.escape(prefix) + "%", '\\');
    }

    static <V> Path<V> find(Path<?> row, String path) {
        int dot = path.indexOf('.');
        return dot < 0 ? row.get(path) : find(row.get(path.substring(0, dot)), path.substring(dot + 1));
    }

    public static <T> Specification<T> idIn(Collection<UUID> ids) {
        return (row, _, _) -> row.get("id").in(ids);
    }

    /**
     * Matches the rows whose attribute {@code time} lies between {@code from}, inclusive, and {@code to}, exclusive.
     */
    public static <T> Specification<T> between(String time, @Nullable Instant from, @Nullable Instant to) {
        Specification<T> since =
                (row, _, criteria) -> from == null ? null : criteria.greaterThanOrEqualTo(row.get(time), from);
        return since.and((row, _, criteria) -> to == null ? null : criteria.lessThan(row.get(time), to));
    }
}
