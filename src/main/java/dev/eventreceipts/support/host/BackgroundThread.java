package dev.eventreceipts.support.host;

import io.micrometer.observation.ObservationRegistry;

/**
 * A thread on which the receiver polls the database or does its own bookkeeping. No listener runs on it.
 *
 * <p>An application that observes its {@code DataSource} would start a trace for each statement of these threads. With
 * {@code datasource-micrometer}, that made 805 traces a minute in an idle application.
 */
public final class BackgroundThread extends Thread {

    public BackgroundThread(Runnable task, String name) {
        super(task, name);
    }

    /** Turns off all observations on these threads, except for those whose names begin with the prefix. */
    public static void excludeFrom(ObservationRegistry observations, String ownPrefix) {
        observations
                .observationConfig()
                .observationPredicate((name, _) ->
                        !(currentThread() instanceof BackgroundThread) || (name != null && name.startsWith(ownPrefix)));
    }
}
