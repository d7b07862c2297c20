package dev.eventreceipts.core.traffic;

import dev.eventreceipts.core.detection.IncidentKind;
import java.time.Instant;

/**
 * A period in which deliveries of a producer were not stored, because its secret was wrong, because they got an error
 * that it may not retry, or because they could not be redelivered automatically. It is an incident until somebody says
 * that its events have been redelivered.
 *
 * @param deliveries how many deliveries were turned away, including retries
 */
public record Gap(IncidentKind kind, String producer, Instant from, Instant until, long deliveries) {}
