/**
 * Reads deliveries from Kafka topics, and passes them to {@code DeliveryService} as the HTTP controllers do.
 *
 * <p>{@link dev.eventreceipts.inbound.kafka.TopicReaderManager} has one
 * {@link dev.eventreceipts.inbound.kafka.TopicReader} for each topic, and checks them periodically. Each instance
 * reports the topics that it cannot read with its heartbeat, from which
 * {@link dev.eventreceipts.inbound.kafka.TopicDetector} makes incidents.
 */
@NullMarked
package dev.eventreceipts.inbound.kafka;

import org.jspecify.annotations.NullMarked;
