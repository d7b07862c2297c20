package dev.eventreceipts.support.query;

import jakarta.persistence.EntityManager;
import jakarta.persistence.TypedQuery;
import java.util.List;
import org.hibernate.jpa.HibernateHints;
import org.hibernate.query.criteria.HibernateCriteriaBuilder;
import org.springframework.data.jpa.repository.support.JpaEntityInformation;
import org.springframework.data.jpa.repository.support.SimpleJpaRepository;

/** The base class of all repositories. It implements the methods that {@link SearchRepository} adds. */
public class SearchRepositoryBase<T, I> extends SimpleJpaRepository<T, I> {

    private final EntityManager entityManager;

    public SearchRepositoryBase(JpaEntityInformation<T, ?> entity, EntityManager entityManager) {
        super(entity, entityManager);
        this.entityManager = entityManager;
    }

    public List<RowQuery.Row> findRows(RowQuery<T> query, boolean keepsTranslation) {
        var criteria = (HibernateCriteriaBuilder) entityManager.getCriteriaBuilder();
        return entityManager
                .createQuery(query.toCriteria(getDomainClass(), criteria))
                .setHint(HibernateHints.HINT_QUERY_PLAN_CACHEABLE, keepsTranslation)
                .getResultList();
    }

    public <R> List<R> select(Class<R> type, String jpql, Object... values) {
        TypedQuery<R> query = entityManager.createQuery(jpql, type);
        for (int i = 0; i < values.length; i++) {
            query.setParameter(i + 1, values[i]);
        }
        return query.getResultList();
    }
}
