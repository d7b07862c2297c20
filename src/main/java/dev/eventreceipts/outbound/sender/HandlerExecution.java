package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.outbox.MessageBatch;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/** One call of a handler, with or without a transaction. One thread runs it, and another one may abort it. */
abstract class HandlerExecution {

    private final ThreadSettings settings;

    /** Null before {@link #startThread}. */
    private @Nullable Thread thread;

    private volatile boolean isAborted;

    /**
     * @param classLoader the application's, which becomes the context class loader of the handler's thread
     * @param allowsInterrupts whether the database survives the interrupt of a thread that uses it; H2 does not
     * @param isVirtual whether the handler gets a virtual thread. Its timeout is always enforced by a platform thread
     */
    record ThreadSettings(@Nullable ClassLoader classLoader, boolean allowsInterrupts, boolean isVirtual) {}

    HandlerExecution(ThreadSettings settings) {
        this.settings = settings;
    }

    /** Calls the handler for a batch, on the thread from {@link #startThread}. */
    abstract void run(Handler.Call call, MessageBatch batch, AttemptResult success, Instant startedAt);

    /** Whether the handler's work has taken effect, even if a callback hangs or throws afterwards. */
    abstract boolean hasSucceeded();

    /**
     * Whether the handler runs outside our transaction, and so may hold a connection that {@link #abort} cannot close.
     */
    abstract boolean isOutsideTransaction();

    /** Undoes the handler's work as far as possible. It runs on the aborting thread. */
    abstract void rollBack();

    /**
     * Starts the thread that will {@link #run} the handler. It is a new one and inherits nothing, so that no call sees
     * the login, the tenant or any other thread-local value of another one.
     */
    synchronized Future<?> startThread(Runnable work) {
        FutureTask<Boolean> call = new FutureTask<>(work, true);
        String name = Thread.currentThread().getName() + "-handler";
        // It is a daemon, because a handler that hangs must not keep the JVM alive.
        Thread.Builder builder =
                settings.isVirtual() ? Thread.ofVirtual() : Thread.ofPlatform().daemon();
        thread = builder.name(name).inheritInheritableThreadLocals(false).unstarted(call);
        thread.setContextClassLoader(settings.classLoader());
        thread.start();
        return call;
    }

    /** Calls the handler, unless this execution has been aborted. */
    void callHandler(Handler.Call call) {
        requireNotAborted("The transaction has timed out before the handler was called");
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

    void requireNotAborted(String message) {
        Assert.state(!isAborted, message);
    }

    /** Ensures that the handler does not succeed any more, and interrupts its thread if the database allows it. */
    synchronized void abort() {
        isAborted = true;
        rollBack();
        if (settings.allowsInterrupts() && thread != null) {
            thread.interrupt();
        }
    }
}
