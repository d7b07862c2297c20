/**
 * The table of the transactional outbox: a message for each recorded event that must reach a consumer, with its states,
 * its order and the consumer's pause. All SQL for these tables is here. The package {@code worker} sends the messages,
 * and {@code operations.message} shows them to operators.
 *
 * <p>The consumer is the outbox's only key. A message does not name its target, so it goes to whichever target the
 * consumer's active contract names when a worker leases it.
 *
 * <pre>
 * pending --lease--&gt; sending --+--&gt; confirmed  the target has processed it
 *                              +--&gt; pending    it has not, or it may get the message twice: a retry follows
 *                              +--&gt; failed     it does not accept this message
 *                              +--&gt; uncertain  nobody knows, and it must not get the message twice
 * </pre>
 *
 * <ul>
 *   <li>{@link OutboxMessageTable} inserts a message in the transaction that records its receipt.
 *   <li>{@link Sequencer}: a message with an ordering key is inserted as {@code waiting}, and becomes pending when it
 *       is next.
 *   <li>{@link Poller} finds the consumers that have due messages.
 *   <li>{@link OutboxStore} leases messages, and stores each {@link Attempt}, whose {@link AttemptResult} decides the
 *       next {@link MessageState}.
 *   <li>{@link DecisionStore} changes the messages that an operator has decided about.
 *   <li>{@link MessageRetention}: unfinished messages keep their events from expiring.
 *   <li>{@link MessageRepository}, {@link MessageQueries} and {@link ConsumerResultQueries} only read.
 * </ul>
 *
 * <p>Every update of a message is in {@link MessageUpdater}, which is private to this package.
 */
@NullMarked
package dev.eventreceipts.outbound.outbox;

import org.jspecify.annotations.NullMarked;
