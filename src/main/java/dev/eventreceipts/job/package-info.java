/**
 * Works through many rows in the background: replays, dismissals, decisions about messages, erasures. A
 * {@link dev.eventreceipts.job.JobKind} says what one step does, {@link dev.eventreceipts.job.Jobs} starts and controls
 * jobs, and {@code JobRunner} runs their steps.
 */
@NullMarked
@ApplicationModule(allowedDependencies = {"database", "web"})
package dev.eventreceipts.job;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
