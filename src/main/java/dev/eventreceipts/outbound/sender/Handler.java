package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.outbound.attempt.Backoff;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Code of the application that gets events: a listener's methods, or the method of an {@code EventHandler}. */
public interface Handler {

    /** Finds handlers in the application. Each handler is a target, even without settings. */
    interface Source {

        List<? extends Handler> handlers();
    }

    /** A call of the method, with its arguments. */
    @FunctionalInterface
    interface Call {

        void run() throws Exception;
    }

    record Input(Receipt receipt, ValidEvent event) {}

    /**
     * The limits that a listener declares; see {@link dev.eventreceipts.WebhookListener}.
     *
     * @param concurrency null for the default of all handlers
     * @param batchSize null unless the method takes lists
     * @param maxAttempts {@link Integer#MAX_VALUE} for no limit
     */
    record Limits(
            Duration timeout,
            @Nullable Integer concurrency,
            @Nullable Integer batchSize,
            int maxAttempts,
            Backoff backoff,
            Set<Class<? extends Throwable>> noRetryFor) {}

    /** @param beanClass the class of the bean behind its proxies */
    record BeanMethod(Class<?> beanClass, Method method) {

        /** The class and the name of the method. */
        public String name() {
            return ClassUtils.getQualifiedMethodName(method, beanClass);
        }

        /** The {@link #name} with the types of the parameters, which tell overloaded methods apart. */
        @Override
        public String toString() {
            return Stream.of(method.getParameterTypes())
                    .map(Class::getSimpleName)
                    .collect(Collectors.joining(", ", name() + "(", ")"));
        }
    }

    /** The name of its target: the listener's id, or the name of the bean. */
    String name();

    /** The methods that get events. There is at least one, and only a listener can have several. */
    List<BeanMethod> methods();

    /**
     * The limits that a listener declares. Null for an {@code EventHandler}, whose limits are the settings of its
     * target.
     */
    default @Nullable Limits limits() {
        return null;
    }

    /**
     * Whether this handler reads its values from the original event itself, as a listener does for its record.
     * Otherwise, it gets the projection, and the event with the contract's adapters and defaults applied.
     */
    default boolean readsValuesItself() {
        return limits() != null;
    }

    /**
     * Creates the arguments for one call. This happens before the transaction.
     *
     * @param inputs exactly one, unless the handler has a {@linkplain Limits#batchSize batch size}
     * @throws NonRetryableEventException if an event does not fit the method
     */
    Call prepare(List<Input> inputs);
}
