/**
 * The ways in which recorded events reach the code that acts on them. {@code outbox} stores messages, {@code worker}
 * leases and retries them, {@code sender} sends them to a URL, a topic or a handler, and {@code listener} makes
 * annotated methods both consumers and handlers. These packages do not use {@code inbound}.
 */
package dev.eventreceipts.outbound;
