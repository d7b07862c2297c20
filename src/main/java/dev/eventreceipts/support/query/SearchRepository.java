package dev.eventreceipts.support.query;

import java.util.List;
import java.util.function.Supplier;
import org.springframework.data.jpa.repository.JpaSpecificationExecutor;
import org.springframework.transaction.annotation.Transactional;

/**
 * A repository that a {@link Search} can read. Its queries begin no transaction, which saves two round trips. That
 * suits a query by primary key, which has one good plan for all values. Any other needs {@link #withCustomPlans}.
 */
public interface SearchRepository<T> extends JpaSpecificationExecutor<T> {

    /**
     * {@link SearchRepositoryBase} implements this method.
     *
     * @param keepsTranslation whether Hibernate keeps the query's SQL for the next query that differs only in its
     *     values
     */
    List<RowQuery.Row> findRows(RowQuery<T> query, boolean keepsTranslation);

    /**
     * Runs a JPQL query with numbered parameters. It is parsed at its first use, whereas Spring Data would parse a
     * {@code @Query} at the startup of every application. {@link SearchRepositoryBase} implements this method.
     */
    <R> List<R> select(Class<R> type, String jpql, Object... values);

    /** Runs queries in a read-only transaction, where the database plans each of them for its parameters' values. */
    @Transactional(readOnly = true)
    default <R> R withCustomPlans(Supplier<R> queries) {
        return queries.get();
    }
}
