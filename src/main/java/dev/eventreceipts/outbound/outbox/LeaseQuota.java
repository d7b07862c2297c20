package dev.eventreceipts.outbound.outbox;

/** How many messages a lease may cover from one queue. */
public record LeaseQuota(Queue queue, int limit) {

    /** The pending messages of a consumer form two queues. In both, the message that was due first goes first. */
    public enum Queue {
        /** Messages without an attempt, and those that an operator has retried or resent. */
        NEW,
        /** Messages that wait after a failed attempt. */
        RETRIES
    }
}
