package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.outbound.outbox.OutboxStore;
import dev.eventreceipts.outbound.sender.TargetProperties.TargetSettings;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadata;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;
import org.springframework.boot.thread.Threading;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Knows the application's transaction manager and connection pool. It checks at startup that handlers can use them, and
 * creates a {@link HandlerExecution} for each attempt.
 */
final class HandlerTransactionFactory {

    /** Assumed for a pool that does not report its size. It is HikariCP's default. */
    private static final int DEFAULT_POOL_SIZE = 10;

    private static final Logger log = LoggerFactory.getLogger(HandlerTransactionFactory.class);

    private final ApplicationContext application;
    private final DataSource database;
    private final PlatformTransactionManager manager;
    private final int poolSize;
    private final PoolShare share;
    private final HandlerExecution.ThreadSettings threads;

    /**
     * @param hasSeveralConsumers whether more than one consumer uses the pool
     * @throws InvalidSetupException if no transaction manager is primary. Even {@code NOT_SUPPORTED} needs one
     */
    HandlerTransactionFactory(
            Host host, DataSource database, BooleanSupplier hasSeveralConsumers, boolean allowsInterrupts) {
        this.application = host.context();
        this.database = database;
        this.manager = application
                .getBeanProvider(PlatformTransactionManager.class)
                .getIfUnique(() -> {
                    throw wrongManager("none of them is primary");
                });
        this.poolSize = findPoolSize();
        this.share = new PoolShare(poolSize, hasSeveralConsumers);
        boolean isVirtual = Threading.VIRTUAL.isActive(application.getEnvironment());
        this.threads = new HandlerExecution.ThreadSettings(application.getClassLoader(), allowsInterrupts, isVirtual);
    }

    /**
     * Checks in an empty transaction that the primary transaction manager can confirm messages. Kafka's manager cannot,
     * and it replaces the database's if {@code spring.kafka.producer.transaction-id-prefix} is set.
     *
     * @throws InvalidSetupException if its transactions lack the receiver's database
     */
    void checkManager() {
        String primary = "the primary one, " + ClassUtils.getShortName(ClassUtils.getUserClass(manager));
        try {
            if (new TransactionTemplate(manager).execute(this::hasDatabase)) {
                return;
            }
        } catch (RuntimeException e) {
            // With Hibernate's tenants, a transaction can begin only after the EventInterceptor has chosen one.
            if (database.equals(dataSourceOf(manager))) {
                return;
            }
            throw wrongManager(
                    "%s, is not known to manage the primary DataSource, and fails with %s".formatted(primary, e));
        }
        throw wrongManager(primary + ", does not manage the primary DataSource");
    }

    private boolean hasDatabase(TransactionStatus emptyTransaction) {
        emptyTransaction.setRollbackOnly();
        return TransactionSynchronizationManager.hasResource(database);
    }

    private InvalidSetupException wrongManager(String problem) {
        return new InvalidSetupException(
                "Listeners and handlers need a transaction of the database. The application has the transaction managers %s, but %s."
                        .formatted(List.of(application.getBeanNamesForType(PlatformTransactionManager.class)), problem),
                "Declare the database's manager as a @Primary bean named transactionManager: a JpaTransactionManager if you use JPA, and otherwise a JdbcTransactionManager."
                        + " @Transactional methods that need another manager must then name it, as in @Transactional(\"kafkaTransactionManager\").");
    }

    PoolShare share() {
        return share;
    }

    private int findPoolSize() {
        return application.getBeanProvider(DataSourcePoolMetadataProvider.class).stream()
                .map(provider -> provider.getDataSourcePoolMetadata(database))
                .filter(Objects::nonNull)
                .map(DataSourcePoolMetadata::getMax)
                .filter(size -> size != null && size > 0)
                .findFirst()
                .orElse(DEFAULT_POOL_SIZE);
    }

    /** Logs a warning for each setup in which handlers would not behave as the manual promises. */
    void warnAboutLimits(List<TargetSettings> handlers) {
        if (DataSourceUnwrapper.unwrap(database, AbstractRoutingDataSource.class) != null) {
            log.warn("The primary DataSource routes connections. A handler's transaction begins before the handler can"
                    + " choose a tenant, so it writes to the default database. To write to another one, use"
                    + " REQUIRES_NEW, with the receipt's id as an idempotency key");
        }
        handlers.stream()
                .filter(this::isPoolTooSmallFor)
                .max(Comparator.comparingInt(TargetSettings::concurrency))
                .ifPresent(this::logSmallPool);
    }

    /**
     * Whether the pool is too small for the handler's concurrency. The default concurrency adapts to the pool, so in
     * that case the pool is too small only if handlers must run one at a time.
     */
    private boolean isPoolTooSmallFor(TargetSettings target) {
        boolean hasDefaultConcurrency = target.slots() == null;
        return hasDefaultConcurrency ? share.size() == 1 : share.poolSizeFor(target.concurrency()) > poolSize;
    }

    private void logSmallPool(TargetSettings target) {
        log.warn(
                "All handlers together use {} of the pool's {} connections, and each gets at most {}. For the"
                        + " handler {} to get {} without delaying others, set"
                        + " spring.datasource.hikari.maximum-pool-size to {} or more",
                share.size(),
                poolSize,
                share.maxPerConsumer(),
                target,
                target.concurrency(),
                share.poolSizeFor(target.concurrency()));
    }

    private static @Nullable DataSource dataSourceOf(PlatformTransactionManager manager) {
        if (manager instanceof JpaTransactionManager jpa) {
            return jpa.getDataSource();
        }
        return manager instanceof DataSourceTransactionManager jdbc ? jdbc.getDataSource() : null;
    }

    /**
     * Defines a handler's transactions. Spring ignores the isolation and the timeout of a {@code @Transactional} that
     * joins a transaction, so they are applied here.
     *
     * @param timeout after which the transaction's statements fail
     * @throws InvalidSetupException if an annotation of the method or its class cannot be obeyed, or the methods of a
     *     listener ask for different transactions
     */
    TransactionDefinition define(Handler handler, Duration timeout) {
        Handler.BeanMethod first = handler.methods().getFirst();
        TransactionDefinition definition = define(handler, first, timeout);
        for (Handler.BeanMethod other : handler.methods()) {
            if (!define(handler, other, timeout).equals(definition)) {
                throw new InvalidSetupException(
                        "The methods %s and %s have the same id, %s, but differ in the isolation, the timeout or the propagation of @Transactional."
                                .formatted(first, other, handler.name()),
                        "Give both the same @Transactional.");
            }
        }
        return definition;
    }

    private TransactionDefinition define(Handler handler, Handler.BeanMethod method, Duration timeout) {
        var definition = new DefaultTransactionDefinition();
        definition.setTimeout(Math.max(1, Math.toIntExact(timeout.toSeconds())));
        try {
            TransactionAttribute declared = HandlerAnnotationCheck.check(method, application);
            if (declared != null) {
                apply(declared, definition, handler);
            }
            return definition;
        } catch (IllegalArgumentException e) {
            throw new InvalidSetupException("The handler %s (%s) is misconfigured: %s."
                    .formatted(handler.name(), method.name(), e.getMessage()));
        }
    }

    private void apply(TransactionAttribute declared, DefaultTransactionDefinition definition, Handler handler) {
        Assert.isTrue(hasSameManager(declared), HandlerAnnotationCheck.LEAVES_TRANSACTION);
        Assert.isTrue(
                declared.getTimeout() <= definition.getTimeout(),
                "its @Transactional has a timeout of %s s, but the handler is aborted after %s s. Raise %s"
                        .formatted(declared.getTimeout(), definition.getTimeout(), describeTimeout(handler)));
        if (HandlerAnnotationCheck.isNotSupported(declared)) {
            Handler.Limits limits = handler.limits();
            Assert.isTrue(
                    limits == null || limits.batchSize() == null,
                    "it has NOT_SUPPORTED and a batchSize, but a failed batch must be rolled back. Remove one of them");
            definition.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
        }
        definition.setIsolationLevel(declared.getIsolationLevel());
        if (declared.getTimeout() != TransactionDefinition.TIMEOUT_DEFAULT) {
            definition.setTimeout(declared.getTimeout());
        }
    }

    /** Says where a handler's timeout is set. */
    static String describeTimeout(Handler handler) {
        return handler.limits() == null
                ? "event-receipts.targets." + handler.name() + ".timeout"
                : "the timeout in its @WebhookListener";
    }

    private boolean hasSameManager(TransactionAttribute declared) {
        String qualifier = declared.getQualifier();
        return !StringUtils.hasText(qualifier)
                || manager.equals(BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                        application.getAutowireCapableBeanFactory(), TransactionManager.class, qualifier));
    }

    HandlerExecution newTransaction(TransactionDefinition definition, OutboxStore outboxStore, Duration timeout) {
        return new HandlerTransaction(
                threads, new TransactionTemplate(manager, definition), database, outboxStore, timeout);
    }

    HandlerExecution newNonTransactionalExecution() {
        return new NonTransactionalExecution(threads);
    }
}
