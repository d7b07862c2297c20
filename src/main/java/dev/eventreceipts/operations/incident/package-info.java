/**
 * Reports incidents: what needs a person, such as rejected events or a producer that has gone silent.
 *
 * <p>An {@code Incident} is a row. {@code IncidentWatcher} asks each
 * {@link dev.eventreceipts.core.detection.IncidentDetector} which incidents should be open, and opens and closes the
 * rows. Everything else reads those rows: {@code IncidentService} for the console and the API, {@code IncidentLog}, the
 * metric, and {@code Notifier}. A notification is a CloudEvent that the receiver delivers to itself, so any consumer
 * can subscribe to it. This package owns the tables {@code incident} and {@code watcher}.
 */
@NullMarked
package dev.eventreceipts.operations.incident;

import org.jspecify.annotations.NullMarked;
