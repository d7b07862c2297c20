package dev.eventreceipts.support.database;

import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.data.jpa.repository.support.JpaRepositoryFactoryBean;
import org.springframework.data.repository.Repository;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ReflectionUtils;

/**
 * Creates repositories that repeat a query once, in a transaction, if it has failed only because it had none. Without a
 * transaction, a query has the default isolation level of the role or the pool, and may fail to serialize. It is also
 * the first to notice that the server has ended a session, which Hibernate does not report as a lost connection.
 */
public final class RepeatingRepositoryFactoryBean<R extends Repository<T, I>, T, I>
        extends JpaRepositoryFactoryBean<R, T, I> {

    /**
     * The SQL states of a serialization failure, and of a session that has ended by a shutdown, a crash or idleness.
     */
    private static final Set<String> REPEATABLE = Set.of("40001", "57P01", "57P02", "57P05");

    public RepeatingRepositoryFactoryBean(Class<? extends R> repository) {
        super(repository);
    }

    @Override
    public void setBeanFactory(BeanFactory beans) {
        super.setBeanFactory(beans);
        MethodInterceptor repeat =
                call -> invoke(call, () -> beans.getBean("transactionManager", PlatformTransactionManager.class));
        addRepositoryFactoryCustomizer(
                factory -> factory.addRepositoryProxyPostProcessor((proxy, _) -> proxy.addAdvice(repeat)));
    }

    private static @Nullable Object invoke(MethodInvocation call, Supplier<PlatformTransactionManager> manager)
            throws Throwable {
        String name = call.getMethod().getName();
        boolean isQuery = name.startsWith("find") || name.startsWith("exists");
        if (!isQuery || TransactionSynchronizationManager.isActualTransactionActive()) {
            return call.proceed();
        }
        try {
            return ((ProxyMethodInvocation) call).invocableClone().proceed();
        } catch (RuntimeException e) {
            if (!Database.hasSqlState(e, REPEATABLE)) {
                throw e;
            }
            var readOnly = new TransactionTemplate(manager.get());
            readOnly.setReadOnly(true);
            return readOnly.execute(_ -> Optional.ofNullable(proceed(call))).orElse(null);
        }
    }

    private static @Nullable Object proceed(MethodInvocation call) {
        try {
            return call.proceed();
        } catch (Throwable e) {
            ReflectionUtils.rethrowRuntimeException(e);
            throw new IllegalStateException(e);
        }
    }
}
