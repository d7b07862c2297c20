/**
 * The table of the transactional outbox: a message for each recorded event that must reach a consumer, with its states,
 * its order and the consumer's pause. All SQL for these tables is here. The package {@code worker} sends the messages,
 * and {@code operations.message} shows them to operators.
 *
 * <p>A message belongs to its consumer. Only its lease names a target, so it goes to whichever target the consumer's
 * active contract names when a worker leases it.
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
 *   <li>{@link ArrivalKeeper}: in strict order, a key's messages also wait for an earlier rejection, and the message
 *       that resolves it takes its arrival.
 *   <li>{@link KeyRenewer} moves unfinished messages to the keys of a changed contract.
 *   <li>{@link Poller} finds the consumers that have due messages.
 *   <li>{@link OutboxStore} leases messages, and stores each {@link Attempt}, whose {@code AttemptResult} decides the
 *       next {@code MessageState}.
 *   <li>{@link DecisionStore} changes the messages that an operator has decided about.
 *   <li>{@link MessageRetention}: unfinished messages keep their events from expiring.
 *   <li>{@link MessageRepository}, {@link MessageQueries}, {@link OrderQueries} and {@link ConsumerResultQueries} only
 *       read.
 * </ul>
 *
 * <p>Every update of a message is in {@link MessageUpdater} or {@link OrderUpdater}, which are private to this package.
 *
 * <h2>States and columns</h2>
 *
 * <p>Messages with the same ordering key are sent one at a time. The message that has its turn is the key's
 * <em>head</em>. Three columns say what happens next to a message:
 *
 * <ul>
 *   <li>{@code due_at} is the time of the next attempt while the message is pending, and the end of the lease while it
 *       is being sent.
 *   <li>{@code head_of} holds the ordering key while the message is its head. Only the head can be leased.
 *   <li>{@code check_at} asks the {@link Sequencer} to check the key at that time. The check ends this message's turn,
 *       if it was the head, and makes the oldest waiting message the head, if the key then has none.
 * </ul>
 *
 * <p>In a message without an ordering key, {@code head_of} and {@code check_at} are always null, and a pending message
 * can be leased as soon as it is due. The table shows a message with a key. "Until checked" means that the check sets
 * the column to null.
 *
 * <pre>
 * state                  due_at            head_of                 check_at
 * ---------------------  ----------------  ----------------------  ---------------------------------------------
 * waiting                not used          null                    now, until checked (4)
 * pending, the head      next attempt      the key                 null; after a failed attempt, now (1) (2)
 * pending, not the head  next attempt      null                    like due_at; that check makes it waiting
 * sending                end of the lease  the key                 null
 * failed, uncertain      null              the key, until checked  now, until checked (1) (2)
 * confirmed, dismissed   null              the key, until checked  now, until checked (3)
 *                                          (if it was the head)
 * superseded             null              null                    now, until checked
 * </pre>
 *
 * <ol>
 *   <li>In the modes {@code STRICT} and {@code ONCE}, {@code check_at} stays null, so the message remains the head and
 *       blocks its key.
 *   <li>If the target may still be working on the message, the check is delayed by the target's timeout.
 *   <li>If an erasure dismisses a message that is being sent, the check is delayed until the end of the lease.
 *   <li>While a rejection holds the key, its first message has a check in a thousand years; see {@link HeldKeyWatcher}.
 * </ol>
 *
 * <h2>An example</h2>
 *
 * <p>Three events of one key arrive together, for a consumer with the order {@code ONE_AT_A_TIME}. A is the oldest, and
 * its first attempt fails. "Head" means that {@code head_of} is set, and "check" that {@code check_at} is set.
 *
 * <pre>
 * step                                  A                     B                       C
 * ------------------------------------  --------------------  ----------------------  --------------
 *  1. The messages are inserted.        waiting, check        waiting, check          waiting, check
 *  2. The Sequencer chooses A.          pending, head         waiting                 waiting
 *  3. A worker leases A.                sending, head         waiting                 waiting
 *  4. A's attempt fails.                pending, head, check  waiting                 waiting
 *  5. The Sequencer chooses B.          pending, check later  pending, head           waiting
 *  6. A worker leases B.                pending, check later  sending, head           waiting
 *  7. A's backoff ends; A is checked.   waiting               sending, head           waiting
 *  8. B's attempt succeeds.             waiting               confirmed, head, check  waiting
 *  9. The Sequencer chooses A again.    pending, head         confirmed               waiting
 * 10. A is confirmed, and C is chosen.  confirmed             confirmed               pending, head
 * </pre>
 *
 * <p>In {@code STRICT} order, A would remain the head in step 4, and B would wait until A is confirmed or dismissed.
 * With {@code LATEST}, A would be superseded in step 9, because the newer B is confirmed. With {@code ONCE}, B and C
 * would wait as in {@code STRICT} order, and be superseded when A is confirmed.
 */
@NullMarked
package dev.eventreceipts.outbound.outbox;

import org.jspecify.annotations.NullMarked;
