/**
 * The targets to which the outbox sends messages. {@link TargetProperties} describes them, and {@link SenderRegistry}
 * creates a {@link dev.eventreceipts.outbound.worker.Sender} for each of them:
 *
 * <ul>
 *   <li>{@link HttpSender} posts to a URL. For {@code forward-to}, a {@link Forwarder} re-signs the stored request.
 *   <li>{@link TopicSender} writes to a Kafka topic.
 *   <li>{@link HandlerSender} calls a {@link Handler}: a listener or an {@link dev.eventreceipts.EventHandler}. It
 *       confirms the message in the {@link HandlerTransaction}, so that the handler's changes happen exactly once,
 *       unless it has {@code NOT_SUPPORTED}.
 * </ul>
 *
 * <p>A sender makes one attempt and reports how it ended: see {@link AttemptResult} and {@link HttpResponseClassifier}.
 * The outbox decides whether and when the message is retried.
 */
@NullMarked
package dev.eventreceipts.outbound.sender;

import org.jspecify.annotations.NullMarked;
