/**
 * What operators see of the outbox's messages, and what they decide about them. Messages are sent without this package.
 *
 * <ul>
 *   <li>{@link MessageController} is the REST API, and {@link MessageSearch} lists messages.
 *   <li>{@link BacklogService} tells what each consumer has yet to get, and {@link BacklogMetrics} publishes its
 *       counts.
 *   <li>{@link DecisionService} retries, resends, confirms and dismisses messages.
 *   <li>{@link MessageDetector} finds the incidents of messages.
 * </ul>
 */
@NullMarked
package dev.eventreceipts.operations.message;

import org.jspecify.annotations.NullMarked;
