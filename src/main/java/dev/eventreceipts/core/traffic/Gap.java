package dev.eventreceipts.core.traffic;

import dev.eventreceipts.core.detection.IncidentKind;
import java.time.Instant;

/**
 * A period in which deliveries of a producer were not stored, because its secret was wrong, because they got an error
 * that the producer might not retry, or because they could not be redelivered automatically. A gap is an open incident
 * until an operator or the automatic redelivery confirms that its events have arrived.
 *
 * @param deliveries how many deliveries were turned away, including retries
 */
public record Gap(IncidentKind kind, String producer, Instant from, Instant until, long deliveries) {}
