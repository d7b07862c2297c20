package dev.eventreceipts.support.host;

/**
 * The values of {@code @Scheduled(scheduler = …)}, for tasks that must not queue behind long ones such as a replay. All
 * other tasks share the default scheduler.
 */
public final class Schedulers {

    /** Only for the heartbeat, which must also run while all other tasks block on the connection pool. */
    public static final String HEARTBEAT = "heartbeatScheduler";

    /** For the short tasks on which due messages and the detection of incidents depend. */
    public static final String URGENT = "urgentScheduler";

    private Schedulers() {}
}
