package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.Contracts;
import java.lang.reflect.Method;
import java.util.List;

/** A method of the application that gets events: a listener, or the method of an {@code EventHandler}. */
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

    /** The name of its target: the listener's id, or the name of the bean. */
    String name();

    /** The class of the bean behind its proxies. */
    Class<?> beanClass();

    Method method();

    /**
     * Creates the arguments for an event. This happens before the transaction.
     *
     * @param contracts the active contracts, which may be newer than the receipt
     * @throws NonRetryableEventException if the event does not fit the method
     */
    Call prepare(Receipt receipt, ValidEvent event, Contracts contracts);
}
