/**
 * Works through many rows in the background: replays, dismissals, decisions about messages, erasures. A
 * {@link dev.eventreceipts.support.job.JobKind} says what one step does,
 * {@link dev.eventreceipts.support.job.JobService} starts and controls jobs, and {@code JobRunner} runs their steps.
 */
@NullMarked
package dev.eventreceipts.support.job;

import org.jspecify.annotations.NullMarked;
