package dev.eventreceipts.outbound.sender;

import com.zaxxer.hikari.HikariConfigMXBean;
import com.zaxxer.hikari.HikariDataSource;
import java.lang.reflect.UndeclaredThrowableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;

/** One transaction of a handler. One thread runs it, and another one may abort it. */
final class HandlerTransaction implements TransactionSynchronization {

    private static final Logger log = LoggerFactory.getLogger(HandlerTransaction.class);

    private final TransactionTemplate template;
    private final DataSource database;
    private final @Nullable ClassLoader classLoader;
    private final boolean allowsInterrupts;

    /** Null before the transaction has begun, and after it has ended. */
    private @Nullable Connection connection;

    /** Null before {@link #startThread}. */
    private @Nullable Thread thread;

    private volatile boolean isAborted;
    private volatile boolean isSuspended;
    private volatile boolean isCommitted;

    /**
     * @param classLoader the application's, which becomes the context class loader of the handler's thread
     * @param allowsInterrupts whether the database survives the interrupt of a thread that uses it; H2 does not
     */
    HandlerTransaction(
            PlatformTransactionManager manager,
            TransactionDefinition definition,
            DataSource database,
            @Nullable ClassLoader classLoader,
            boolean allowsInterrupts) {
        this.template = new TransactionTemplate(manager, definition);
        this.database = database;
        this.classLoader = classLoader;
        this.allowsInterrupts = allowsInterrupts;
    }

    /**
     * Starts the thread that will {@link #run} this transaction. It is a new one and inherits nothing, so that no
     * transaction sees the login, the tenant or any other thread-local value of another one.
     */
    synchronized Future<?> startThread(Runnable work) {
        FutureTask<Boolean> call = new FutureTask<>(work, true);
        String name = Thread.currentThread().getName() + "-handler";
        thread = new Thread(null, call, name, /* default stack size */ 0, /* inherits no thread-locals */ false);
        thread.setContextClassLoader(classLoader);
        thread.setDaemon(true); // A handler that hangs must not keep the JVM alive.
        thread.start();
        return call;
    }

    /** Runs a handler's {@link #call} and then its confirmation. Commits both or neither; see {@link #isCommitted}. */
    void run(Runnable handler, Runnable confirmation) {
        Assert.state( // Joining an outer transaction would ignore our settings, and let the interceptor commit.
                !TransactionSynchronizationManager.isActualTransactionActive(),
                "The EventInterceptor must not run the transaction inside another one. Remove its @Transactional");
        template.executeWithoutResult(status -> {
            begin();
            try {
                handler.run();
            } finally {
                forgetConnectionAfterCompletion();
            }
            Assert.state(!isAborted, "The handler has returned after its timeout");
            status.flush();
            confirmation.run();
        });
    }

    /** Calls a handler with {@code NOT_SUPPORTED}. If it returns in time, that counts as the commit. */
    void runWithoutTransaction(Handler.Call call) {
        isSuspended = true;
        call(call);
        Assert.state(!isAborted, "The handler has returned after its timeout");
        isCommitted = true;
    }

    /** Calls the handler, unless the transaction has been aborted. */
    void call(Handler.Call call) {
        Assert.state(!isAborted, "The transaction has timed out before the handler was called");
        try {
            call.run();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) { // A checked exception must roll the transaction back too.
            throw new UndeclaredThrowableException(e);
        } finally {
            Thread.interrupted(); // Clears the interrupt flag, with which H2 would close its file.
        }
    }

    synchronized boolean isRunning() {
        return thread != null && thread.isAlive();
    }

    synchronized StackTraceElement[] stackTrace() {
        return thread == null ? new StackTraceElement[0] : thread.getStackTrace();
    }

    /**
     * Whether the handler runs outside this transaction, and so may hold a connection that {@link #abort} cannot close.
     */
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

    /** Runs this synchronization first, so that the commit is recorded before the handler's callbacks run. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    private synchronized void begin() {
        Assert.state(!isAborted, "The transaction got its connection after the timeout");
        Assert.state(
                TransactionSynchronizationManager.hasResource(database),
                "The primary transaction manager must manage the primary DataSource");
        connection = DataSourceUtils.getConnection(database);
        TransactionSynchronizationManager.registerSynchronization(this);
    }

    /**
     * Clears {@link #connection} when the transaction completes, so that {@link #abort} cannot close a connection that
     * is back in the pool. This callback is registered after those of the handler, because they may hang while the
     * connection is still held.
     */
    private void forgetConnectionAfterCompletion() {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                synchronized (HandlerTransaction.this) {
                    connection = null;
                }
            }
        });
    }

    /** Ensures that the transaction does not commit any more, and interrupts its thread if the database allows it. */
    synchronized void abort() {
        isAborted = true;
        closeConnection();
        if (allowsInterrupts && thread != null) {
            thread.interrupt();
        }
    }

    /** Closes the physical connection. The database then rolls the transaction back, and the pool opens a new one. */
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

    /**
     * Makes the pool replace its connections. HikariCP does not recognise a closed H2 connection by its errors, and
     * would hand it out again.
     */
    private void evictConnections() {
        var pool = DataSourceUnwrapper.unwrap(database, HikariConfigMXBean.class, HikariDataSource.class);
        if (pool != null) {
            pool.getHikariPoolMXBean().softEvictConnections();
        }
    }
}
