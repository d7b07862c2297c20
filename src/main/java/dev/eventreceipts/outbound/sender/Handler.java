package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/** Code of the application that gets events: a listener's methods, or the method of an {@code EventHandler}. */
public interface Handler {

    /** The result of a message that has failed because {@link #prepare} could not bind its event. */
    String NO_LONGER_FITS = "the event no longer fits the listener";

    /** Finds handlers in the application. Each handler is a target, even without settings. */
    interface Source {

        List<? extends Handler> handlers();
    }

    /** A call of the method, with its arguments. */
    @FunctionalInterface
    interface Call {

        void run() throws Exception;
    }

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

    /** At least one. Only a listener can have several. */
    List<BeanMethod> methods();

    /**
     * Creates the arguments for an event. This happens before the transaction.
     *
     * @throws NonRetryableEventException if the event does not fit the method
     */
    Call prepare(Receipt receipt, ValidEvent event);
}
