/**
 * The transactional outbox: it sends each recorded event to the target of its consumer, retries, and stores the
 * results. It knows no transport: the package {@code sender} supplies a {@link Sender} for each {@link Target}.
 *
 * <h2>How a message is sent</h2>
 *
 * <ol>
 *   <li>The transaction that records a receipt also inserts a {@code pending} message, if the contract names a target.
 *       {@link OutboxMessageTable} supplies that part of it.
 *   <li>{@link Outbox} runs a {@link TargetWorker} for each target, and wakes it up after that commit. Once a second,
 *       the {@link Poller} finds the targets with other work, such as retries and the messages of other instances.
 *   <li>The worker asks its {@link LeasePlanner} how many messages the target may get. New messages go before retries,
 *       and a target whose {@link CircuitBreaker} is open gets only probes.
 *   <li>{@link OutboxStore} leases that many due messages. They are {@code sending} now, so no other instance sends
 *       them.
 *   <li>{@link AttemptRunner} makes an {@link Attempt} for each message by calling the {@link Sender}, in one of the
 *       target's <em>slots</em>: a target has as many slots, each with a thread, as its {@code concurrency} allows.
 *   <li>The worker stores the result in its next round. That {@link AttemptResult} decides the message's next
 *       {@link MessageState}.
 * </ol>
 *
 * <pre>
 * pending --lease--&gt; sending --+--&gt; confirmed  the target has processed it
 *                              +--&gt; pending    it has not, or it may get the message twice: a retry follows
 *                              +--&gt; failed     it does not accept this message
 *                              +--&gt; uncertain  nobody knows, and it must not get the message twice
 * </pre>
 *
 * <p>For a handler, which is a listener or an {@code EventHandler}, the last step differs: {@code HandlerSender}
 * confirms the message in the handler's own transaction, so that the handler's changes happen exactly once. Several
 * messages may share that transaction as a {@link MessageBatch}. If an instance is killed between the lease and the
 * result, the lease expires, and any worker of that target stores that the attempt was lost.
 *
 * <h2>Around that</h2>
 *
 * <ul>
 *   <li>{@link Sequencer}: a message with an ordering key is inserted as {@code waiting}, and becomes pending when it
 *       is next.
 *   <li>{@link DecisionService}: an operator retries, resends, confirms or dismisses messages.
 *   <li>{@link MessageRouter}: messages follow their consumer when its contract names another target.
 *   <li>{@link MessageRetention}: unfinished messages keep their events from expiring.
 *   <li>{@link MessageSearch}, {@link TargetStatusService}, {@link OutboxDetector} and {@link OutboxMetrics} only read.
 * </ul>
 *
 * <p>This package owns the tables {@code event_receipts_outbox} and {@code event_receipts_sequencer}. Every update of a
 * message is in {@link MessageUpdater}.
 */
@NullMarked
package dev.eventreceipts.outbound.outbox;

import org.jspecify.annotations.NullMarked;
