package dev.eventreceipts.core.traffic;

/** The reason for a {@link Gap}: why deliveries that the producer might not retry were not stored. */
public enum GapCause {
    DATABASE_UNAVAILABLE("The database was unavailable or too slow (503)."),
    OVERLOADED("The receiver had no memory for more requests (503)."),
    RATE_EXCEEDED("The producer exceeded its rate (429)."),
    TOO_LARGE("A body was larger than event-receipts.max-event-size (413)."),
    MESSAGE_TOO_LARGE("A message was larger than event-receipts.max-event-size. If the broker requeues it, it returns"
            + " until you raise that limit or remove the message from its queue."),
    FOREIGN_SOURCE("An event had a source that the producer may not use (403). The log names it."),
    NOT_REDELIVERED("GitHub lists deliveries that have not arrived, and has not redelivered them."),
    REMOVED_BY_KAFKA("Kafka has removed records before they were read, usually because their retention had passed,"
            + " or it has lost the consumer group's offsets. The log has the partitions and offsets.");

    private final String explanation;

    GapCause(String explanation) {
        this.explanation = explanation;
    }

    /** Explains this cause in complete sentences, for the description of the incident. */
    String explanation() {
        return explanation;
    }
}
