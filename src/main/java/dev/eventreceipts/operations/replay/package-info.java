/**
 * Replays and dismisses rejections, and replays the stored events of a period for a consumer.
 *
 * <p>{@code Replayer} replays rejections, and {@code DryRun} decides whether a rejection may be closed.
 * {@code StoredEventReader} reads a period, and {@code EventReplayer} replays it. An operator's replay of many inputs
 * is a job ({@code ReplayService}, {@code ReplayJobKind}), which {@code ReplayPreviewService} predicts. Two periodic
 * tasks need no operator: {@code DeploymentReplay} replays what a listener has rejected and accepts after a deployment
 * ({@code ListenerRejectionReplayer}, {@code UnfitMessageRetrier}), and {@code RejectionResolver} closes the rejections
 * whose events the producer has sent again.
 */
@NullMarked
package dev.eventreceipts.operations.replay;

import org.jspecify.annotations.NullMarked;
