package dev.eventreceipts.outbound.sender;

import com.zaxxer.hikari.HikariConfigMXBean;
import com.zaxxer.hikari.HikariDataSource;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.sender.TargetProperties.TargetSettings;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.lang.reflect.UndeclaredThrowableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadata;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** The application's transactions in which handlers run. */
final class HandlerTransactions {

    /** Assumed for a pool that does not report its size. It is HikariCP's default. */
    private static final int DEFAULT_POOL_SIZE = 10;

    private static final Logger log = LoggerFactory.getLogger(HandlerTransactions.class);

    private final ApplicationContext application;
    private final DataSource database;
    private final PlatformTransactionManager manager;
    private final int poolSize;
    private final PoolShare share;
    private final boolean allowsInterrupts;

    /** @param handlers how many handlers share the pool */
    HandlerTransactions(Host host, DataSource database, int handlers, boolean allowsInterrupts) {
        this.application = host.context();
        this.database = database;
        this.manager = application.getBean(PlatformTransactionManager.class);
        this.poolSize = findPoolSize();
        this.share = new PoolShare(poolSize, handlers);
        this.allowsInterrupts = allowsInterrupts;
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
        application.getBeansOfType(PlatformTransactionManager.class).forEach((name, other) -> {
            if (!other.equals(manager) && database.equals(findDataSource(other))) {
                log.warn(
                        "The transaction manager {} uses the same DataSource as the primary one. What a handler writes"
                                + " through it is committed at once, and is written again after a failure. Use only"
                                + " the primary transaction manager in handlers",
                        name);
            }
        });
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

    /** The default concurrency adapts to the pool, which is then too small only if handlers must run one at a time. */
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
                share.maxPerHandler(),
                target,
                target.concurrency(),
                share.poolSizeFor(target.concurrency()));
    }

    private static @Nullable DataSource findDataSource(PlatformTransactionManager manager) {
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
     * @throws InvalidSetupException if an annotation of the method or its class cannot be obeyed
     */
    TransactionDefinition define(Handler handler, Duration timeout) {
        Class<?> type = handler.beanClass();
        var definition = new DefaultTransactionDefinition();
        definition.setTimeout(Math.max(1, Math.toIntExact(timeout.toSeconds())));
        try {
            TransactionAttribute declared = HandlerAnnotations.check(handler, application);
            if (declared != null) {
                apply(declared, definition, handler.name());
            }
            return definition;
        } catch (IllegalArgumentException e) {
            throw new InvalidSetupException("The handler %s (%s) is misconfigured: %s."
                    .formatted(
                            handler.name(), ClassUtils.getQualifiedMethodName(handler.method(), type), e.getMessage()));
        }
    }

    private void apply(TransactionAttribute declared, DefaultTransactionDefinition definition, String name) {
        Assert.isTrue(hasSameManager(declared), HandlerAnnotations.LEAVES_TRANSACTION);
        Assert.isTrue(
                declared.getTimeout() <= definition.getTimeout(),
                ("its @Transactional has a timeout of %d s, but the handler is aborted after %d s. Raise"
                                + " event-receipts.targets.%s.timeout")
                        .formatted(declared.getTimeout(), definition.getTimeout(), name));
        definition.setIsolationLevel(declared.getIsolationLevel());
        if (declared.getTimeout() != TransactionDefinition.TIMEOUT_DEFAULT) {
            definition.setTimeout(declared.getTimeout());
        }
    }

    private boolean hasSameManager(TransactionAttribute declared) {
        String qualifier = declared.getQualifier();
        return !StringUtils.hasText(qualifier)
                || manager.equals(BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                        application.getAutowireCapableBeanFactory(), TransactionManager.class, qualifier));
    }

    Transaction newTransaction(TransactionDefinition definition) {
        return new Transaction(definition);
    }

    /** One transaction of a handler. One thread runs it, and another one may abort it. */
    final class Transaction implements TransactionSynchronization {

        private final TransactionTemplate template;

        /** Null before the transaction has begun, and after it has ended. */
        private @Nullable Connection connection;

        /** Null before {@link #startThread}. */
        private @Nullable Thread thread;

        /** The message for which the handler is being called; null before, between and after the calls. */
        private volatile @Nullable OutboxMessage current;

        private boolean hasCalled;

        private volatile boolean aborted;
        private volatile boolean isSuspended;
        private volatile boolean isCommitted;

        private Transaction(TransactionDefinition definition) {
            this.template = new TransactionTemplate(manager, definition);
        }

        /**
         * Starts the thread that will {@link #run} this transaction. It is a new one and inherits nothing, so that no
         * transaction sees the login, the tenant or any other thread-local value of another one.
         */
        synchronized Future<?> startThread(Runnable work) {
            FutureTask<Boolean> call = new FutureTask<>(work, true);
            thread = new Thread(null, call, Thread.currentThread().getName() + "-handler", 0, false);
            thread.setContextClassLoader(application.getClassLoader());
            thread.setDaemon(true); // A handler that hangs must not keep the JVM alive.
            thread.start();
            return call;
        }

        /**
         * Runs a handler's {@linkplain #call calls} and then their confirmation. Commits both or neither; see
         * {@link #isCommitted}.
         */
        void run(Runnable handler, Runnable confirmation) {
            Assert.state( // Joining it would ignore this definition, and leave the commit to the interceptor.
                    !TransactionSynchronizationManager.isActualTransactionActive(),
                    "The EventInterceptor must not run the transaction inside another one. Remove its @Transactional");
            template.executeWithoutResult(status -> {
                begin();
                try {
                    handler.run();
                } finally {
                    forgetConnectionAfterCompletion();
                }
                Assert.state(!aborted, "The handler has returned after its timeout");
                status.flush();
                confirmation.run();
            });
        }

        /** Calls the handler for one event. */
        void call(OutboxMessage message, Handler.Call call) {
            if (hasCalled) {
                resetPersistenceContext();
            }
            beginCall(message);
            try {
                call.run();
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) { // A checked exception must roll the transaction back too.
                throw new UndeclaredThrowableException(e);
            } finally {
                current = null;
                Thread.interrupted(); // If the handler has left this flag set, H2 would close its file.
            }
        }

        /** After an abort, the remaining events of a batch belong to other attempts. */
        private synchronized void beginCall(OutboxMessage message) {
            Assert.state(!aborted, "The handler has returned after its timeout");
            hasCalled = true;
            current = message;
        }

        /**
         * Lets a call see the database as it would in a transaction of its own: with the changes of the earlier calls,
         * and without their cached entities. Entities stay attached if the application has registered a callback, which
         * may still change them or load their associations.
         */
        private void resetPersistenceContext() {
            boolean hasCallbacks =
                    TransactionSynchronizationManager.getSynchronizations().size() > 1;
            if (manager instanceof JpaTransactionManager jpa
                    && TransactionSynchronizationManager.getResource(jpa.getResourceFactory())
                            instanceof EntityManagerHolder holder) {
                holder.getEntityManager().flush();
                if (!hasCallbacks) {
                    holder.getEntityManager().clear();
                }
            }
        }

        @Nullable
        OutboxMessage currentMessage() {
            return current;
        }

        synchronized boolean isRunning() {
            return thread != null && thread.isAlive();
        }

        synchronized StackTraceElement[] stackTrace() {
            return thread == null ? new StackTraceElement[0] : thread.getStackTrace();
        }

        /** Whether the handler is in a transaction of its own, whose connection {@link #abort} cannot close. */
        boolean isSuspended() {
            return isSuspended;
        }

        @Override
        public void suspend() {
            isSuspended = true;
        }

        @Override
        public void resume() {
            isSuspended = false;
        }

        /** Whether the message is confirmed, even if a callback hangs or throws after the commit. */
        boolean isCommitted() {
            return isCommitted;
        }

        @Override
        public void afterCommit() {
            isCommitted = true;
        }

        /** The commit must be noted before the handler's callbacks run. */
        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        private synchronized void begin() {
            Assert.state(!aborted, "The transaction got its connection after the timeout");
            Assert.state(
                    TransactionSynchronizationManager.hasResource(database),
                    "The primary transaction manager must manage the primary DataSource");
            connection = DataSourceUtils.getConnection(database);
            TransactionSynchronizationManager.registerSynchronization(this);
        }

        /**
         * A connection that is back in the pool must not be aborted. This callback is registered after those of the
         * handler, because they may hang too, and still hold the connection.
         */
        private void forgetConnectionAfterCompletion() {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    synchronized (Transaction.this) {
                        connection = null;
                    }
                }
            });
        }

        /**
         * Ensures that the transaction does not commit any more, and interrupts its thread if the database allows it.
         */
        synchronized void abort() {
            aborted = true;
            closeConnection();
            if (allowsInterrupts && thread != null) {
                thread.interrupt();
            }
        }

        /** The database then rolls the transaction back, and the pool opens a new connection. */
        private void closeConnection() {
            if (connection == null) {
                return;
            }
            try (Connection pooled = DataSourceUtils.getTargetConnection(connection)) {
                Connection physical = pooled.unwrap(Connection.class);
                physical.abort(Runnable::run);
                if (!physical.isClosed()) { // H2 ignores abort
                    evictConnections();
                    physical.close();
                }
            } catch (SQLException e) {
                log.debug("The pool has noticed that the connection is closed", e);
            }
        }

        /** HikariCP does not recognise a closed connection of H2 by its errors, and would hand it out again. */
        private void evictConnections() {
            var pool = DataSourceUnwrapper.unwrap(database, HikariConfigMXBean.class, HikariDataSource.class);
            if (pool != null) {
                pool.getHikariPoolMXBean().softEvictConnections();
            }
        }
    }
}
